"""Warns about an open transaction that keeps runs from starting because it has changed their limit."""

from __future__ import annotations

import logging
import time
from collections.abc import Set

from django_durable.claims.limited_queue import ClaimResult
from django_durable.database import statements

LONG = 2.0  # seconds; a claim of another worker holds a limit for some milliseconds

logger = logging.getLogger("django_durable.worker")
Held = tuple[str, str]  # "queue" or "limit key", and its name
TABLES = {"queue": "durable_queue", "limit key": "durable_limit"}


class LongLocks:
    """Tracks which limits the claims of one worker found locked, by queue, and since when."""

    def __init__(self, using: str) -> None:
        self.using = using
        self._since: dict[str, dict[Held, float]] = {}

    def note(self, queue: str, claims: ClaimResult) -> None:
        """Record the locks that a claim met, and warn once about each limit that stays locked."""
        held: Set[Held] = {("limit key", key) for key in claims.held_keys}
        if claims.peer_at_work and claims.planner is None:
            held = {("queue", queue)}
        if not held:
            self._since.pop(queue, None)
            return
        now = time.monotonic()
        known = self._since.get(queue, {})
        self._since[queue] = since = {each: known.get(each, now) for each in held}
        long = [each for each in held if now - since[each] > LONG]
        if long:
            since.update(dict.fromkeys(long, float("inf")))  # do not warn again until it is unlocked
            for each in long:
                self._warn(each)

    def _warn(self, held: Held) -> None:
        kind, name = held
        logger.warning(
            "%s %r has been locked for %.0f s by a transaction%s; its runs start when that transaction ends",
            kind,
            name,
            LONG,
            self._holder(TABLES[kind]),
            extra={"event": "limit_locked", "limit": name},
        )

    def _holder(self, table: str) -> str:
        """Describe the transaction that holds the lock; return "" if this role cannot see it."""
        found = statements.fetch("select_long_locks", {"table": table, "seconds": LONG}, self.using)
        for pid, application, state, seconds in found:
            return f" (server process {pid}, application {application!r}, {state}, open for {seconds:.0f} s)"
        return ""
