"""Decodes a run's history, as a replay needs it.

A record with a positive step number holds the result of a call. The "side records" have negative numbers:

* The failed attempts of step n are in the RETRIES record -n. A step whose idempotency key is generated writes
  that record before its first attempt, with marks that identify the call. The key depends on the step number,
  so a replay that gave the number to another call would change it, and the step could repeat its effect.
* The asyncio timers of an async workflow have numbers of their own, far from those of its calls.
* A task of an earlier release may have set aside its calls in a single EARLIER_CALLS record.

SQL relies on this too: deleting step n from a history also deletes -n.
"""

from collections.abc import Iterable, Iterator
from itertools import chain

from django_durable.core.record_names import ASYNCIO_TIMER, EARLIER_CALLS
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.marks import has_begun_mark, read_begun_mark

# The output of a RETRIES record until an attempt fails, and after a retry of the run. SQL looks for the mark.
FIRST_ATTEMPT_MARK = '"is_first_attempt": true'
FIRST_ATTEMPT = f'{{{FIRST_ATTEMPT_MARK}, "until": 0, "errors": []}}'
AFTER_RETRY = f'{{{FIRST_ATTEMPT_MARK}, "is_retried_run": true, "until": 0, "errors": []}}'


def get_side_number(number: int) -> int:
    """Return the number under which the failed attempts of this step, or this timer, are stored."""
    return -number


class History(dict[int, StoredCheckpoint]):
    """The results of a run's calls, by step number. Side records are attributes, with positive numbers."""

    def __init__(self, rows: Iterable[StoredCheckpoint] = ()) -> None:
        self.attempts: dict[int, StoredCheckpoint] = {}  # the RETRIES records, by the number of their step
        self.begun_steps: dict[
            int, StoredCheckpoint
        ] = {}  # They have no result, but a replay must call them.
        self.timers: list[StoredCheckpoint] = []
        self.earlier_calls: StoredCheckpoint | None = None
        for row in rows:
            if row.step >= 0:
                self[row.step] = row
            elif row.name == ASYNCIO_TIMER:
                self.timers.append(row._replace(step=-row.step))
            elif row.name == EARLIER_CALLS:
                self.earlier_calls = row
            else:
                self.attempts[-row.step] = row._replace(step=-row.step)
        if self.attempts:
            self._find_begun_steps()

    def __bool__(self) -> bool:
        """Return whether any call has recorded a result or an attempt."""
        return bool(len(self) or self.attempts)

    def _find_begun_steps(self) -> None:
        """Fill in `begun_steps`, and the `key` of each record that was written before a first attempt."""
        numbers = {row.key: row.step for row in self.iter_records() if row.key is not None}
        for row in [*filter(has_begun_mark, self.attempts.values())]:
            if row.step in self:  # Without a key, the record would pass for one of the function itself.
                self.attempts[row.step] = row._replace(key=self[row.step].key)
                continue
            name, key = read_begun_mark(row)
            if numbers.get(key or f":{row.step}", row.step) == row.step:
                self.attempts[row.step] = row._replace(key=key)
                self.begun_steps[row.step] = row._replace(key=key, name=name)
            else:  # The step has got another number since.
                del self.attempts[row.step]

    def iter_records(self) -> Iterator[StoredCheckpoint]:
        """Iterate over the failed attempts and the results. A step may have both."""
        return chain(self.attempts.values(), self.values())

    def iter_calls(self) -> Iterator[StoredCheckpoint]:
        """Iterate over the calls that a replay has to make: those that have ended, and the begun steps."""
        return chain(self.values(), self.begun_steps.values())

    @property
    def highest(self) -> int:
        """The highest step number that has a record, or 0."""
        return max(chain(self, self.attempts), default=0)

    @property
    def size(self) -> int:
        """The number of results, records of attempts and timers."""
        return len(self) + len(self.attempts) + len(self.timers)

    def count_first_attempts(self) -> int:
        """Return how many records only say that a step has begun."""
        return sum(FIRST_ATTEMPT_MARK in (row.output or "") for row in self.attempts.values())
