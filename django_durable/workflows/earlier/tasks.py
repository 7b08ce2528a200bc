"""Reads the history of a task that began before 0.12.0, when a task's calls were recorded.

If it has called a step or has waited, it is replayed like a workflow. Any other starts at its first line like
a new task, and its history only says which workflows and messages it must not repeat.
"""

import json
from collections import Counter
from collections.abc import Iterator
from functools import cached_property
from typing import Any

from django_durable.core.headers import RESTARTS_HEADER
from django_durable.core.record_names import (
    CLOSE_STREAM,
    ENQUEUES,
    GIVEN_UP,
    SEND,
    SET_EVENT,
    WRITE_STREAM,
    build_record_name,
)
from django_durable.core.run import Run
from django_durable.declarations.registry import workflows
from django_durable.models import Message, WorkflowStatus
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.fingerprints import (
    LENGTH,
    hash_text,
    iter_fingerprints,
    iter_secrets,
    rehash_with_secret,
)
from django_durable.runs.history import History
from django_durable.runs.marks import read_marks
from django_durable.workflows.replay.records import replayed

# The calls that a new task may make too, apart from those whose marks have `calls`, such as a send.
PLAIN_CALLS = {
    *ENQUEUES,
    *(SET_EVENT, WRITE_STREAM, CLOSE_STREAM, GIVEN_UP),
    *map(build_record_name, ("now", "random")),
}


def needs_replay(run: Run, history: History) -> bool:
    """Return whether a lenient task has begun a step or a wait."""
    return run.was_woken or not all(map(_is_plain, history.iter_records()))


def _is_plain(row: StoredCheckpoint) -> bool:
    marks = read_marks(row)
    has_waited = marks.get("is_fixed") or "suspended_seq" in marks
    return not has_waited and (row.name in PLAIN_CALLS or "calls" in marks)


def _iter_hashes(name: str, call: str) -> Iterator[str]:
    """Yield the hashes under which an enqueue of this workflow may be recorded, the current one first."""
    if name in workflows:  # A renamed workflow keeps its fingerprints.
        name = next(iter(workflows.get(name).aliases), name)
    for fingerprint in iter_fingerprints(name, call):
        yield fingerprint
        # An encrypted fork stores only the HMACs, but must still recognize the original run's calls.
        yield from (rehash_with_secret(fingerprint, secret) for secret in iter_secrets() if secret)


class EarlierCalls:
    """The workflows that a task has enqueued under an earlier release, and the messages that it has sent."""

    def __init__(self, history: History, using: str) -> None:
        self._using = using
        self._rows = [row for _, row in sorted(history.items()) if row.error is None]
        self._earlier_calls = history.earlier_calls
        self._seen: Counter[str] = Counter()

    def find_run(self, name: str, call: str) -> str | None:
        """Return the id of the run that this enqueue has created, if any. `call` has its arguments."""
        if not self._runs:
            return None
        for fingerprint in _iter_hashes(name, call):
            if fingerprint in self._runs:
                return self._runs.get(self._count(fingerprint))
        return None

    def has_sent(self, recipient: str, topic: str, payload: str, tag: str) -> bool:
        """Return whether the task has sent this message. `tag` names the serializer of its payload."""
        effect = hash_text(json.dumps([SEND, [recipient, topic, None]]), None)[:LENGTH]
        if effect not in self._effects:
            return False
        # The history doesn't have the payloads. The recipient does, unless it has dropped its messages.
        messages = Message.objects.using(self._using).filter(workflow_id=recipient, topic=topic)
        stored = list(messages.values_list("payload", "serialization"))
        is_known = not stored or any(serializer.is_same(*each, payload, tag) for each in stored)
        return is_known and self._count(effect) in self._effects

    def _count(self, fingerprint: str, seen: Counter[str] | None = None) -> str:
        """Return the key of the next call with this hash. Repeats have a suffix, such as ".2"."""
        seen = self._seen if seen is None else seen
        seen[fingerprint] += 1
        return fingerprint if seen[fingerprint] == 1 else f"{fingerprint}.{seen[fingerprint]}"

    @cached_property
    def _set_aside(self) -> Any:
        """The calls of earlier attempts, which a retry that made others has moved into one record."""
        row = self._earlier_calls
        output = row and (row if row.later is None else row.later()).output
        return json.loads(output or '{"calls": [], "runs": {}}')

    @cached_property
    def _effects(self) -> set[str]:
        recorded = {each for row in self._rows for each in read_marks(row).get("calls", ())}
        return recorded.union(*(call[0] for call in self._set_aside["calls"]))

    @cached_property
    def _runs(self) -> dict[str, str]:
        """Maps the key of each enqueue to the id of its run."""
        runs: dict[str, str] = dict(self._set_aside["runs"])
        seen: Counter[str] = Counter()
        for row in self._rows:
            if row.name in ENQUEUES:
                marks = read_marks(row)
                ids = [row.child] if row.child else replayed(row)
                keys = marks.get("keys") or [self._count(each, seen) for each in self._hash_runs(ids)]
                runs |= marks.get("earlier", {}) | dict(zip(keys, ids, strict=False))
        return runs

    def _hash_runs(self, ids: list[str]) -> Iterator[str]:
        """Compute the hashes that the earliest releases didn't record, by reading the enqueued runs."""
        # continue_as_new() has replaced the arguments of restarted runs.
        rows = WorkflowStatus.objects.using(self._using).exclude(headers__has_key=RESTARTS_HEADER)
        found = rows.only("name", "input", "serialization").in_bulk(ids)
        for run in map(found.get, ids):
            text = run and serializer.convert_to_json(run.input, run.serialization)
            yield next(_iter_hashes(run.name, text)) if run and text else ""
