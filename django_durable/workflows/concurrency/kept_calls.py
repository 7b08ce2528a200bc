"""Tracks the calls that a retry has kept although they began after the failure, in other asyncio tasks.

Those tasks didn't see the error, but it may still have affected them. They may have got a semaphore from the
failed task, for example, or read a flag that it set. So the retry can reach these calls late, or not at all.
A replay therefore doesn't wait for them, and uses their records only if it makes the same calls. At a task's
first difference, its remaining records are discarded.

Whether the failure has affected a call is thus a guess from the call's arguments. If it is wrong, the retry
keeps a call that it should repeat, or repeats finished work.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping

from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.workflows.replay.call_summary import CallSummary
from django_durable.workflows.replay.numbering import get_branch_name, get_record_key


class KeptCalls:
    def __init__(self, hashes: Mapping[str, str | None]) -> None:
        # Maps the key of each kept call or timer to its hash, or to None once a replay has confirmed it.
        self.hashes = dict(hashes)
        self.discarded: list[int] = []  # the step numbers whose records have yet to be deleted
        self._by_branch: dict[str, list[str]] = defaultdict(list)
        for key in hashes:
            self._by_branch[get_branch_name(key)].append(key)

    def is_unconfirmed(self, row: StoredCheckpoint) -> bool:
        return self.hashes.get(get_record_key(row)) is not None

    def confirm(self, key: str) -> None:
        self.hashes[key] = None

    def check(self, key: str, call: CallSummary) -> list[str]:
        """Compare a call with the one that is kept under its key. Return the keys that must be discarded."""
        stored = self.hashes.get(key)
        if stored is None:
            return []
        if stored in call.iter_hashes(key):
            self.confirm(key)
            return []
        return self.remove_from_branch(key)

    def remove_from_branch(self, key: str) -> list[str]:
        """Remove the unconfirmed calls of the task to which this key belongs, and return their keys."""
        return self.remove_unconfirmed(self._by_branch.pop(get_branch_name(key)))

    def remove_unconfirmed(self, keys: Iterable[str]) -> list[str]:
        """Remove those of the keys that no replay has confirmed, and return them."""
        unconfirmed = [key for key in keys if self.hashes.get(key) is not None]
        for key in unconfirmed:
            del self.hashes[key]
        return unconfirmed
