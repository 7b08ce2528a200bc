"""Functions that manage runs and queues, used by the admin, the management commands and operators.

A command such as `cancel()` takes one or more run ids or handles. It changes the runs whose status allows the
change, and returns their ids. Given a single run, it raises WorkflowNotFound or TransitionRefused rather than
skipping it. Inside a workflow function, each command is a recorded step. A task can use all of these
functions as a view does.

Some runs start again only if you name them: an interrupted task with `at_most_once`, a run that its deadline
or expiry has cancelled, an ordered run that a later one has passed, and a child whose parent stays cancelled.
Ids and handles name a run, but the rows of `list_workflows()` don't. For interrupted tasks, the filter
`was_interrupted=True` is enough.

The async variants have names that begin with `a`, such as `acancel()`.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from django_durable.core.options import Options
from django_durable.core.validators import check_identifier, check_priority
from django_durable.database import routing
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import closest, did_you_mean, quoted
from django_durable.inspection import dry_run
from django_durable.inspection.dry_run import Replay
from django_durable.inspection.filters import Counts, Filters, build_filters, count, find
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.executor import set_latest
from django_durable.models.pause import add_pause, check_names, remove_pause
from django_durable.models.queue import QueueQuerySet
from django_durable.runs import commands
from django_durable.runs.enqueue import attributes_text
from django_durable.runs.reasons import waiting
from django_durable.runs.reasons.causes import Cause, Reason
from django_durable.runs.refusals import Intent
from django_durable.runs.stats import QueueAtWork, queues_at_work
from django_durable.workflows.calls import commands as calls
from django_durable.workflows.calls.events import read_events
from django_durable.workflows.calls.handle import (
    AnyRun,
    Handle,
    RecordedStep,
    get_addresses,
    read_steps,
    to_list,
)
from django_durable.workflows.replay.records import at_once
from django_durable.workflows.runtime.context import check_outside_workflow
from django_durable.workflows.runtime.driver import perform
from django_durable.workflows.runtime.twins import twin

Runs = AnyRun | Iterable[AnyRun]


def cancel(ids: Runs, *, reason: str = "", cascade: bool = True) -> list[str]:
    """Cancel unfinished or quarantined runs, and their descendants unless you pass `cascade=False`.

    If a workflow cancels its own run, the other runs are cancelled first, and this call doesn't return.

    Raises:
        TransitionRefused: Only one run was given, even in a list, and nothing could be cancelled. Among
            several runs, those that have ended are skipped.

    Example::

        control.cancel("order-42", reason="The customer withdrew the order.")
    """
    return calls.cancel(get_addresses(ids), reason=reason, cascade=cascade)


def resume(ids: Runs, *, queue: str | None = None) -> list[str]:
    """Resume cancelled, quarantined or queued runs, and move them to `queue` if it is given.

    A run that is queued already only goes to the end of the queue. A delayed run keeps its start time. The
    descendants that were cancelled with a run are resumed too, in their own queues.
    """
    return _restart("resume", ids, commands.resume, queue=queue)


def retry(ids: Runs) -> list[str]:
    """Retry failed runs. A workflow continues from the step that failed, and a task starts again.

    If you pass the records of runs, those that have executed steps after their failure are skipped, because
    such a step may have reversed an earlier one. To retry them all the same, pass their ids.

    Example::

        failed = control.list_workflows(status="failed", name=fulfil.name, limit=None)
        retried_ids = control.retry(failed)
    """
    return _restart("retry", ids, commands.retry)


def rewind(ids: Runs, *, to_step: int | None = None) -> list[str]:
    """Execute finished runs again from step `to_step`. If it is `None`, reuse all their recorded steps."""
    return _restart("rewind", ids, commands.rewind, to_step=to_step)


def fork(
    ids: Runs, *, from_step: int | None = 1, new_id: str | None = None, app_version: str | None = None
) -> list[str]:
    """Start copies of runs, and return the ids of the copies.

    The options are those of `Handle.fork()`. You can pass `new_id` only for a single run.

    Example::

        control.fork("order-42", from_step=2, new_id="order-42-again")
    """
    if new_id is not None and len(ids := to_list("run id", ids)) != 1:
        raise InvalidOption("new_id can only be used to fork a single run")
    return _restart("fork", ids, commands.fork, from_step=from_step, new_id=new_id, app_version=app_version)


def delete(ids: Runs) -> list[str]:
    """Delete runs that have ended, with all their records."""
    return _change("delete", ids, commands.delete)


def set_delay(
    ids: Runs, *, delay: timedelta | float | str | None = None, run_at: datetime | None = None
) -> list[str]:
    """Reschedule runs that have yet to start, or whose step is waiting for its next attempt.

    `delay=0` also starts a task or step that was refused for breaking a rule.

    Example::

        control.set_delay("order-42", delay=timedelta(hours=2))
    """
    options = Options(delay=delay, run_at=run_at)
    return _change("set_delay", ids, commands.postpone, options=options)


def accept_arguments(ids: Runs) -> list[str]:
    """Let unfinished runs continue although the code makes their recorded calls with other arguments.

    For a run that has stopped with `ArgumentsChanged`, this accepts the parameters that the error names, in
    all its calls of that step. For any other, it accepts the changes that `replay()` finds.

    The step doesn't execute again, so its recorded results stand. A call of it that had begun but not
    finished is attempted with the new arguments and the same idempotency key.
    """

    def accept(ids: Sequence[str], using: str) -> commands.Changes:
        found = dry_run.find_changed_calls(ids, using, skips_stopped=True)
        return commands.accept(ids, found=found, using=using)

    return _change("accept_arguments", ids, accept)


def set_priority(ids: Runs, priority: int) -> list[str]:
    """Change the priority of runs that have not ended. Runs of equal priority stay in enqueue order."""
    wanted = check_priority(priority)
    return _change("set_priority", ids, commands.edit, priority=wanted, attributes=None)


def set_attributes(ids: Runs, attributes: Mapping[str, Any]) -> list[str]:
    """Replace the attributes of runs."""
    text = attributes_text(Options(attributes=attributes))
    return _change("set_attributes", ids, commands.edit, priority=None, attributes=text)


def list_workflows(filters: Filters | None = None, **given: Any) -> list[WorkflowStatus]:
    """Return the `WorkflowStatus` rows of the runs that match all the filters, newest first.

    Pass the arguments of `Filters` as keywords, or a `Filters` object. At most 100 runs are returned unless
    you pass another `limit`. Their arguments and results are loaded only when you access them.

    Example::

        runs = control.list_workflows(status="queued", id_prefix="order-")
        assert [run.id for run in runs] == ["order-42"]
    """
    wanted = build_filters(filters, given)
    return _read("list_workflows()", partial(find, wanted))


def counts(filters: Filters | None = None, *, by: str | Iterable[str] = ("status",), **given: Any) -> Counts:
    """Count the runs that match all the filters, and return a dict with the number in each group.

    Args:
        filters: The same as for `list_workflows()`. You can pass keywords here too.
        by: What to group by: `"status"`, `"queue"`, `"name"`, `"app_version"`, `"partition_key"`,
            `"limit_key"`, `"priority"`, `"executor_id"`, or a period such as `"created_day"`,
            `"started_hour"` or `"completed_hour"`. If you pass several, the dict's keys are tuples. A status
            is given as it is stored, such as `"ENQUEUED"`, so look it up with `Status.QUEUED`.

    Example::

        assert control.counts(by="queue", status="queued") == {"default": 1}
    """
    wanted, columns = build_filters(filters, given), tuple(to_list("what to count by", by))
    return _read("counts()", partial(count, wanted, columns))


def queues() -> list[QueueAtWork]:
    """Return a `QueueAtWork` for each queue, which describes its load. Counting stops at 100,000 runs.

    Example::

        backlog = sum(queue.waiting for queue in control.queues())
    """
    return _read("queues()", queues_at_work)


def steps(run: AnyRun) -> list[RecordedStep]:
    """Return a run's recorded steps in order, or an empty list if the run does not exist."""
    return _read_run("steps()", read_steps, run)


def events(run: AnyRun) -> dict[str, Any]:
    """Return the events that a run has set, as a dict of values by key."""
    return _read_run("events()", read_events, run)


def why_waiting(workflow_id: AnyRun) -> tuple[Reason, ...]:
    """Return a tuple of `Reason` objects that explain why a run is not executing.

    Reasons that require action come first. The tuple is empty if the run has ended, or if it is running and
    is neither paused nor in trouble.

    Raises:
        WorkflowNotFound: The run doesn't exist.

    Example::

        for reason in control.why_waiting("order-42"):
            print(reason)
    """
    return _read_run("why_waiting()", waiting.why_waiting, workflow_id)


def why_queue_waits(queue: str) -> tuple[Reason, ...]:
    """Return the reasons why a queue's next run has not started, or an empty tuple without a backlog."""
    name = check_identifier("queue name", queue)
    using = Queue.objects.for_queue(name).db
    return _read("why_queue_waits()", partial(waiting.why_queue_waits, name), using)


def pause(queues: str | Iterable[str]) -> int:
    """Pause queues, and return how many of them were not already paused.

    A paused queue doesn't start new runs or wake waiting ones. Runs that are executing continue. If any of
    the queues does not exist, none is paused, and `Queue.DoesNotExist` is raised.

    Example::

        control.pause("default")
    """
    return _change_queues("pause", queues, QueueQuerySet.pause)


def unpause(queues: str | Iterable[str]) -> int:
    """Unpause queues, and return how many of them were paused. Unknown names are handled as in `pause()`."""
    return _change_queues("unpause", queues, QueueQuerySet.unpause)


def pause_workflows(names: str | Iterable[str]) -> int:
    """Pause workflows or tasks by name, and return how many of them were not already paused.

    Within a few seconds, none of their runs starts, wakes or begins another step.

    Raises:
        UnknownWorkflow: A name has no code in this process and no unfinished run. Nothing is paused.

    Example::

        control.pause_workflows("shop.workflows.fulfil")
    """
    return _change_pauses("pause_workflows", names, add_pause)


def unpause_workflows(names: str | Iterable[str]) -> int:
    """Unpause workflows or tasks by name, and return how many of them were paused.

    Raises:
        UnknownWorkflow: A name is unknown. Nothing is changed.
    """
    return _change_pauses("unpause_workflows", names, remove_pause)


def set_latest_version(name: str) -> None:
    """Mark an app version as the latest. Its workers execute the runs that aren't tied to any version.

    This raises `AppVersion.DoesNotExist` if the version is not registered.
    """
    version = check_identifier("app version", name)
    # The result is None, or an awaitable for the async variant.
    return calls.change_setting("set_latest_version", version, lambda: set_latest(version))


def replay(workflow_id: AnyRun) -> Replay:
    """Check the current code against a run's history, and return a `Replay`.

    No step is executed, and nothing is written.

    Example::

        replay = control.replay("order-42")
        assert replay.fits, replay.divergence
    """
    run = Handle(workflow_id)
    with routing.DatabaseScope(run.using):
        return dry_run.replay(run.id, run.using)


def handle(workflow_id: AnyRun) -> Handle:
    """Return a handle for a run, without checking that the run exists."""
    return Handle(workflow_id)


def databases() -> list[str]:
    """Return the aliases of the databases that hold queues, the main one first."""
    return routing.aliases()


def use_database(alias: str) -> AbstractContextManager[None]:
    """Return a context manager that restricts listings, lookups and changes to one database.

    Runs that are enqueued inside the block are still routed as usual, and an existing handle still uses its
    run's database. The package's SQL functions always act on the database in which they are called.
    """
    check_outside_workflow("control.use_database()")
    if alias not in (known := routing.aliases()):
        raise InvalidOption(f"The database {quoted(alias)} holds no queues. Choose from {', '.join(known)}.")
    return routing.DatabaseScope(alias, pinned=True)


def _read_run[T](call: str, read: Callable[[str, str], T], given: AnyRun) -> T:
    run = Handle(given)
    return _read(call, lambda _: read(run.id, run.using))


def _read[T](call: str, read: Callable[[str], T], alias: str | None = None) -> T:
    """Call `read` with a database alias and return its result. `call` names the public function in errors.

    Raise InsideWorkflow in a workflow function, because a replay could read different data.
    """
    check_outside_workflow(f"control.{call}")
    using = alias or routing.current()
    return perform(call, lambda: at_once(lambda: read(using)))


def _change(verb: str, ids: Runs, command: Callable[..., commands.Changes], **options: Any) -> list[str]:
    return calls.change_runs(verb, get_addresses(ids), command, **options)


def _restart(verb: str, ids: Runs, command: Callable[..., commands.Changes], **options: Any) -> list[str]:
    runs = to_list("run id", ids)
    rows = [run for run in runs if isinstance(run, WorkflowStatus)]
    as_interrupted = all(getattr(row, "is_listed_as_interrupted", False) for row in rows)
    intent = Intent(by_id=not rows, as_interrupted=as_interrupted, skips_cleanups=bool(rows))
    return _change(verb, runs, partial(command, intent=intent), **options)


def _change_pauses(verb: str, given: str | Iterable[str], change: Callable[[str, str], bool]) -> int:
    names = [check_identifier("workflow name", name) for name in to_list("workflow name", given)]

    def change_all() -> int:
        check_names(names)
        count = 0
        for name in names:
            changes = [change(name, using) for using in routing.visible()]
            count += any(changes)
        return count

    return calls.change_setting(verb, names, change_all)


def _change_queues(verb: str, given: str | Iterable[str], change: Callable[[QueueQuerySet], int]) -> int:
    names = [check_identifier("queue name", name) for name in to_list("queue name", given)]
    return calls.change_setting(verb, names, lambda: sum(map(change, _get_queues(names))))


def _get_queues(names: list[str]) -> list[QueueQuerySet]:
    groups: dict[str, list[str]] = {}
    for name in names:
        groups.setdefault(Queue.objects.for_queue(name).db, []).append(name)
    rows = [Queue.objects.using(using).filter(pk__in=group) for using, group in groups.items()]
    missing = sorted(set(names).difference(*(each.values_list("pk", flat=True) for each in rows)))
    if missing:
        known = Queue.objects.for_queue(missing[0]).values_list("pk", flat=True)
        shown, hint = ", ".join(map(repr, missing)), did_you_mean(closest(missing[0], known))
        raise Queue.DoesNotExist(f"there is no queue {shown}; no queue was changed{hint}")
    return rows


acancel = twin(cancel)
aresume = twin(resume)
aretry = twin(retry)
arewind = twin(rewind)
afork = twin(fork)
adelete = twin(delete)
aset_delay = twin(set_delay)
aaccept_arguments = twin(accept_arguments)
aset_priority = twin(set_priority)
aset_attributes = twin(set_attributes)
alist_workflows = twin(list_workflows)
acounts = twin(counts)
aqueues = twin(queues)
asteps = twin(steps)
aevents = twin(events)
awhy_waiting = twin(why_waiting)
awhy_queue_waits = twin(why_queue_waits)
apause = twin(pause)
aunpause = twin(unpause)
apause_workflows = twin(pause_workflows)
aunpause_workflows = twin(unpause_workflows)
aset_latest_version = twin(set_latest_version)

__all__ = [
    "Cause",
    "Counts",
    "Filters",
    "QueueAtWork",
    "Reason",
    "RecordedStep",
    "Replay",
    "aaccept_arguments",
    "acancel",
    "accept_arguments",
    "acounts",
    "adelete",
    "aevents",
    "afork",
    "alist_workflows",
    "apause",
    "apause_workflows",
    "aqueues",
    "aresume",
    "aretry",
    "arewind",
    "aset_attributes",
    "aset_delay",
    "aset_latest_version",
    "aset_priority",
    "asteps",
    "aunpause",
    "aunpause_workflows",
    "awhy_queue_waits",
    "awhy_waiting",
    "cancel",
    "counts",
    "databases",
    "delete",
    "events",
    "fork",
    "handle",
    "list_workflows",
    "pause",
    "pause_workflows",
    "queues",
    "replay",
    "resume",
    "retry",
    "rewind",
    "set_attributes",
    "set_delay",
    "set_latest_version",
    "set_priority",
    "steps",
    "unpause",
    "unpause_workflows",
    "use_database",
    "why_queue_waits",
    "why_waiting",
]
