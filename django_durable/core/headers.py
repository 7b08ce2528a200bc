"""A run's headers, which are its JSON metadata: their keys, and the class that reads them.

The keys must never change, because they appear in existing rows, SQL statements and triggers. In addition,
each hook in DURABLE["CONTEXT"] uses its dotted path as a key. `runs.headers` builds the headers of a new run.
"""

import json
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from functools import cached_property
from typing import Any

# The oldest format of a worker that may claim the run; see `core.formats`.
FORMAT_HEADER = "min_format"

# The caller's context, which `runs.caller_context` captures at enqueue. A run's undo and failure handler
# inherit these headers, and every header with a dot in its name.
LANGUAGE_HEADER = "language"
TIMEZONE_HEADER = "timezone"

# Written by the enqueue
ABOUT_HEADER = "durable.about"  # the keys of the rows that the run is about
KEEP_HEADER = "keep"  # the seconds for which the run is kept after a success
PARAMETERS_HEADER = "parameters"  # the names that the positional arguments had, such as ["user", "*rest"]
TASK_HEADER = "task"  # a task's backend and `run_after`
CALL_HEADER = "unique_call"  # the hash of a task's arguments, if equal calls are deduplicated
DEADLINE_HEADER = "deadline"  # the deadline that the caller has asked for, which a timeout may bring forward
# Marks a child that its parent's timeout stops. It isn't a column, because a project's migration may enqueue
# a run before the package's last migration.
PARENT_TIMEOUT_HEADER = "times_out_with_parent"
TEMPLATES_HEADER = "templates"  # the options from which keys were derived, such as "user:{user_id}"
SCHEDULE_TEMPLATES_HEADER = "schedule_templates"  # those that `using()` has given the schedule of a task
FROM_SQL_HEADER = "from_sql"  # marks a run of the SQL function durable_enqueue, which can't read decorators
SHARED_HEADER = "shared"  # marks a run that has absorbed a duplicate call about other rows
OTHER_CALLERS_HEADER = "has_other_callers"  # marks a child that has absorbed a duplicate from elsewhere
OCCURRENCE_HEADER = "occurrence"  # the time for which a schedule has started the run
BACKFILL_HEADER = "is_backfill"  # marks a run that a migration has started
BOUNCES_HEADER = "bounces"  # marks a debounced run. Only SQL uses "bounces_until", its latest start.

# Written by the enqueue, or by triggers, for runs that wait in line to execute one at a time
TURN_HEADER = "turn"  # identifies the line that the run waits in (`Turn.key`)
AFTER_HEADER = "after"  # the run that this one cleans up after. This one goes to the front of the line.

# Follow-ups: the runs to enqueue if this run doesn't succeed. Written at enqueue or while the run executes
# (`workflows.follow_ups`).
HANDLER_HEADER = "on_failure"
UNDO_HEADER = "undo"

# Written by the trigger that enqueues follow-ups
FOLLOW_UPS_HEADER = "follow_ups"  # on the run that ended: the ids of its follow-ups
FOLLOWS_HEADER = "follows"  # on a follow-up: the id of the run that ended
VERSION_HEADER = "preferred_version"  # on a follow-up: the app version of that run

# Written by continue_as_new()
RESTARTS_HEADER = "restarts"
RESTARTED_AT_HEADER = "restarted_at"
USAGE_HEADER = "earlier_usage"  # what agents have used before the restart

LOST_ROWS_HEADER = "lost_rows"  # written by `workflows.lost_rows`: the arguments that were gone at the start
# Written by a stopping worker: the start times of the latest executions that shutdowns interrupted
INTERRUPTIONS_HEADER = "interruptions"
# Written by a worker that is stopping or has been through an outage: the ids of the workers whose loss
# doesn't count toward early quarantine
EXEMPT_CRASHES_HEADER = "excused"
# Written by a task that must not be repeated, just before its code starts: which attempt it is. It is removed
# when an operator restarts the run, and when the task ends its attempt with a retry or a snooze.
BEGUN_HEADER = "begun"
# Written with it by a Celery task
BEGUN_BY_HEADER = "begun_by"  # a random id of the call that has written the mark
# Written by a Celery task whose run has been interrupted: the attempt that has started last, by run id
DELIVERED_HEADER = "delivered"
# Written when the code inside an asyncio.wait_for() starts a task, if wait_for() has no task of its own
TASKLESS_HEADER = "taskless_wait_for"
# Written by `workflows.concurrency.lock_waits`: where a run was suspended behind a lock, and for how long
LOCK_WAIT_HEADER = "lock_wait"
RETRY_HEADER = "retry_state"  # written when an async workflow fails: its `RetryState`
# Written when a workflow fails: the successful calls that its retry must not repeat. A rewind removes it.
FINISHED_HEADER = "finished_calls"
# Written with it: the names of its cleanup steps, which an operator's retry may discard; see `runs.cleanups`
CLEANUPS_HEADER = "cleanups"
# Written by `workflows.steps.changed_arguments`: the call that was refused. A rewind removes it.
CHANGED_ARGUMENT_HEADER = "changed_argument"

SHIFTED_HEADER = "shifted"  # written by `testing.shift()`: the seconds by which it has moved the run's times


class Headers(Mapping[str, Any]):
    """The headers of a run, given as a dict or as the JSON text that a claim returns.

    The text is parsed only if it has a key that is asked for. It can be large, and most runs need none of it.
    """

    def __init__(self, stored: str | Mapping[str, Any]) -> None:
        self._stored = stored

    @cached_property
    def _values(self) -> Mapping[str, Any]:
        return json.loads(self._stored) if isinstance(self._stored, str) else self._stored

    def __getitem__(self, key: str) -> Any:
        return self._values[key]

    def __iter__(self) -> Iterator[str]:
        return iter(self._values)

    def __len__(self) -> int:
        return len(self._values)

    def __contains__(self, key: Any) -> bool:
        return key in self._stored and key in self._values

    def __repr__(self) -> str:
        return f"Headers({self._stored!r})"

    def get(self, key: str, default: Any = None) -> Any:
        return self._values.get(key, default) if key in self._stored else default

    @property
    def restarts(self) -> int:
        """How many times the run has called continue_as_new()."""
        return int(self.get(RESTARTS_HEADER, 0))

    @property
    def restarted_at(self) -> datetime | None:
        """When the run last called continue_as_new(). An invalid time, as after an import, counts as none."""
        try:
            time = self._get_time(RESTARTED_AT_HEADER)
            return time and time.astimezone(UTC)
        except OverflowError, TypeError, ValueError:
            return None

    @property
    def follow_ups(self) -> list[str]:
        """The ids of the runs that were enqueued to undo this run or to handle its failure, oldest first."""
        ids = self.get(FOLLOW_UPS_HEADER)
        return ids if isinstance(ids, list) else []

    @property
    def follows(self) -> str | None:
        """If this run is another run's failure handler or undoes its steps, that run's id."""
        run_id: str | None = self.get(FOLLOWS_HEADER)
        return run_id

    @property
    def takes_turns(self) -> bool:
        """Whether the run is in a line of runs that execute one at a time."""
        return TURN_HEADER in self

    @property
    def occurrence(self) -> datetime | None:
        """The time for which a schedule has started the run."""
        return self._get_time(OCCURRENCE_HEADER)

    @property
    def shifted(self) -> float:
        """The seconds by which a test has moved the run's times."""
        seconds: float = self.get(SHIFTED_HEADER, 0)
        return seconds

    def get_lost_rows(self, restarts: int) -> list[int]:
        """Return the positions of the instances in a round's arguments that were gone at its start."""
        positions: list[int] = self.get(LOST_ROWS_HEADER, {}).get(str(restarts), [])
        return positions

    def _get_time(self, key: str) -> datetime | None:
        text = self.get(key)
        return None if text is None else datetime.fromisoformat(text)
