"""Takes a dry run past a call that differs from its record, so that it can find the later mismatches too.

From there on, a call gets the next unused record with its name. A worker never does this.
"""

from django_durable.core.record_names import BATCH_POSITION, TIMERS, WAITS
from django_durable.declarations.registry import RESERVED_PREFIX, steps
from django_durable.payloads.serializer import NATIVE
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.history import History
from django_durable.runs.marks import read_enqueued_name


class Realignment:
    """Holds the records that a replay hasn't reached, and puts them back under the numbers of its calls."""

    def __init__(self, history: History, number: int) -> None:
        self._history = history
        self._last = 0  # the number of the record that was matched last
        self._unused = [history.pop(each) for each in sorted(history) if each >= number]
        history.attempts.clear()
        history.begun_steps.clear()

    def find_next(self) -> StoredCheckpoint | None:
        """Return the first of the calls that the replay has yet to make, or None."""
        return next(iter(self.list_unused()), None)

    def list_unused(self) -> list[StoredCheckpoint]:
        return [
            row for row in self._unused if row.name not in TIMERS and not row.name.startswith(BATCH_POSITION)
        ]

    def find_patch(self, marker: str) -> StoredCheckpoint | None:
        return next((row for row in self._unused if row.name == marker), None) or self.find_next()

    def place(self, number: int, name: str, called: str) -> bool:
        """Give the call a record. Return False if it is one that the history lacks."""
        # The records before the last match have probably been skipped.
        for row in sorted(self._unused, key=lambda row: row.step < self._last):
            if row.name == name and read_enqueued_name(row) in (None, called):
                self._unused.remove(row)
                self._history[number], self._last = row, row.step
                return True
        following = self.find_next()
        if following is None or name in (*WAITS, *TIMERS):  # A wait is recorded only when it is over.
            return True
        # A new call has no result, unless it replaces a step that no longer exists.
        if _is_gone(following.name) and not name.startswith(RESERVED_PREFIX):
            self._unused.remove(following)
            self._history[number] = following._replace(name=name, digest=None)
        else:
            self._history[number] = StoredCheckpoint(number, name, None, None, NATIVE, None, 0.0)
        return False


def _is_gone(name: str) -> bool:
    return not name.startswith(RESERVED_PREFIX) and all(step.name != name for step in steps.values())
