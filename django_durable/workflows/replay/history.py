"""Reads the checkpoints of a run and the topics of its pending messages."""

from __future__ import annotations

import threading
from collections.abc import Sequence
from functools import partial
from typing import NamedTuple

from django_durable.database import statements
from django_durable.database.retry import retry_on_outage
from django_durable.database.statements import Rows, text_array
from django_durable.runs.checkpoints import StoredCheckpoint

LARGE_RESULT = 100_000  # bytes; larger results are loaded on demand
# A short history has at most FEW_STEPS checkpoints, of at most SMALL bytes each.
FEW_STEPS = 20
SMALL = 2_000
START = -(1 << 31)  # lower than any step number, including the negative ones of failed attempts
# This many of the latest checkpoints are never cached, because waits among them may not be recorded yet.
UNSETTLED = 100
CACHE_SIZE = 32 * 1024 * 1024  # bytes, approximately
CACHED_RUNS = 500
CHECKPOINT_SIZE = 400  # bytes, without its payloads


def read_history(workflow_id: str, using: str) -> dict[int, StoredCheckpoint]:
    """Return all checkpoints of a run, by step number."""
    return _build_checkpoints(_fetch_rows_after(START, workflow_id, using), workflow_id, using)


def _fetch_rows_after(mark: int, workflow_id: str, using: str) -> Rows:
    return statements.fetch("select_steps", {"id": workflow_id, "mark": mark, "large": LARGE_RESULT}, using)


def _build_checkpoints(rows: Rows, workflow_id: str, using: str) -> dict[int, StoredCheckpoint]:
    def load(step: int) -> StoredCheckpoint:
        return retry_on_outage(lambda: read_step(workflow_id, step, using), using)

    return {
        row[0]: StoredCheckpoint(*row[:-2], later=partial(load, row[0]) if row[-2] else None)  # type: ignore[misc]
        for row in rows
    }


class CachedHistory(NamedTuple):
    """A cache entry with a run's checkpoints up to step number `mark`, and a checksum to detect changes."""

    checkpoints: dict[int, StoredCheckpoint]
    mark: int = START
    checksum: int = 0
    size: int = 0


class HistoryCache:
    """Caches recently read long histories, so that a run that wakes up again reads only its new checkpoints.

    Another worker, a rewind or a retry may have changed a history in the meantime, so the cached part is
    first checked against a checksum that the server computes.
    """

    def __init__(self, using: str) -> None:
        self.using = using
        self._histories: dict[str, CachedHistory] = {}  # the least recently used first
        self._lock = threading.Lock()

    def read(self, workflow_id: str) -> dict[int, StoredCheckpoint]:
        """Return all checkpoints of a run, by step number."""
        cached = self._take(workflow_id)
        rows = _fetch_rows_after(cached.mark, workflow_id, self.using)
        if settled := rows[:-UNSETTLED]:
            new = _build_checkpoints(settled, workflow_id, self.using)
            size = sum(CHECKPOINT_SIZE + len(row.output or row.error or "") for row in new.values())
            checksum = cached.checksum + sum(row[-1] for row in settled)
            cached = CachedHistory(cached.checkpoints | new, max(new), checksum, cached.size + size)
        if 0 < cached.size <= CACHE_SIZE:
            self._keep(workflow_id, cached)
        return cached.checkpoints | _build_checkpoints(rows[-UNSETTLED:], workflow_id, self.using)

    def _take(self, workflow_id: str) -> CachedHistory:
        """Remove and return the run's cache entry. Return an empty one if it is missing or out of date."""
        with self._lock:
            cached = self._histories.pop(workflow_id, None)
        if cached is not None:
            params = {"id": workflow_id, "mark": cached.mark}
            if statements.fetch("select_steps_checksum", params, self.using) == [(cached.checksum,)]:
                return cached
        return CachedHistory({})

    def _keep(self, workflow_id: str, cached: CachedHistory) -> None:
        with self._lock:
            self._histories[workflow_id] = cached
            size = sum(each.size for each in self._histories.values())
            while size > CACHE_SIZE or len(self._histories) > CACHED_RUNS:
                oldest_id = next(iter(self._histories))
                evicted = self._histories.pop(oldest_id)
                size -= evicted.size


def read_short_histories(workflow_ids: Sequence[str], using: str) -> dict[str, dict[int, StoredCheckpoint]]:
    """Return {run id: checkpoints by step} with one query, omitting runs with many or large checkpoints."""
    params = {"ids": text_array(workflow_ids), "most": FEW_STEPS + 1, "large": SMALL}
    histories: dict[str, dict[int, StoredCheckpoint]] = {}
    long = set()
    for workflow_id, is_large, step, *rest in statements.fetch("select_steps_of_runs", params, using):
        history = histories.setdefault(workflow_id, {})
        history[step] = StoredCheckpoint(step, *rest)
        if is_large or len(history) > FEW_STEPS:
            long.add(workflow_id)
    return {workflow_id: history for workflow_id, history in histories.items() if workflow_id not in long}


def read_topics(workflow_id: str, using: str) -> frozenset[str]:
    """Return the topics of the messages that the run has not received yet."""
    rows = statements.fetch("select_topics_of_messages", {"id": workflow_id}, using)
    return frozenset(topic for (topic,) in rows)


def read_step(workflow_id: str, number: int, using: str) -> StoredCheckpoint:
    """Return one checkpoint, which must exist."""
    (row,) = statements.fetch("select_step", {"id": workflow_id, "step": number}, using)
    return StoredCheckpoint(*row)
