"""Logs repeated failures sparingly: the first of each kind in full, and then the recovery."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Hashable

from django_durable.database.error_codes import ErrorKind, code_of, kind_of
from django_durable.text import first_line

LOST = "lost the database %r; all work waits for it: %s"
CAUSES: dict[ErrorKind | None, str] = {
    ErrorKind.READ_ONLY: "the database %r takes no writes; all work waits for it: %s",
    ErrorKind.SERVER_FULL: "the database %r is out of disk or memory; all work waits for it: %s",
}

logger = logging.getLogger("django_durable.worker")


class FailureLog:
    """Counts and logs the failures of one job since its last success."""

    def __init__(self, what: str) -> None:
        self.what = what
        self.failures = 0
        self._since = 0.0
        self._logged: set[Hashable] = set()

    def failed(self, error: BaseException) -> None:
        if not self.failures:
            self._since = time.monotonic()
        self.failures += 1
        kind = (type(error), code_of(error))
        if kind not in self._logged:
            self._logged.add(kind)
            extra = {"event": "failure", "duty": self.what, "sqlstate": kind[1]}
            logger.error("%s failed; it is tried again: %s", self.what, error, exc_info=error, extra=extra)

    def succeeded(self) -> None:
        if not self.failures:
            return
        if self._logged:
            seconds = time.monotonic() - self._since
            extra = {"event": "recovered", "duty": self.what, "seconds": seconds, "failures": self.failures}
            logger.info(
                "%s works again after %d failures, %.1f s", self.what, self.failures, seconds, extra=extra
            )
        self.failures = 0
        self._logged.clear()

    def excused(self) -> None:
        """Count a failure that is logged elsewhere."""
        self._since = self._since if self.failures else time.monotonic()
        self.failures += 1


class OutageLog:
    """Logs an outage once for all threads that notice it, and again when its cause changes.

    After a failover the connections are lost first, and the new ones may lead to a read-only server.
    """

    def __init__(self) -> None:
        self._away: set[object] = set()
        self._logged: set[str] = set()
        self._since = 0.0
        self._lock = threading.Lock()

    def began(self, part: object, alias: str, error: BaseException) -> None:
        message = CAUSES.get(kind_of(error), LOST)
        with self._lock:
            if not self._away:
                self._since = time.monotonic()
                self._logged.clear()
            self._away.add(part)
            if message in self._logged:
                return
            self._logged.add(message)
        logger.warning(message, alias, first_line(error), extra={"event": "outage", "database": alias})

    def ended(self, part: object, alias: str) -> None:
        with self._lock:
            if part not in self._away:
                return
            self._away.discard(part)
            if self._away:
                return
            seconds = time.monotonic() - self._since
        extra = {"event": "outage_over", "database": alias, "seconds": seconds}
        logger.info("the database %r is back after %.1f s", alias, seconds, extra=extra)
