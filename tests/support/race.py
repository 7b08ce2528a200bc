"""Runs database sessions in separate threads, in an order that the test chooses.

Nothing depends on timing: one side continues only when PostgreSQL reports that the other is blocked. A writer
never waits in the server, so it counts as blocked once it pauses before another attempt.
"""

import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, TimeoutError, wait
from contextlib import contextmanager
from typing import Any

from django.db import connection, connections, transaction

from django_durable.runs.writer import Writer

LONGEST = 30  # seconds until a side that hangs fails its test
GLANCE = 0.002  # seconds between two looks at a side that is not blocked yet


class Side:
    """One thread with its connection; what it is given to do, it does in that order."""

    def __init__(self) -> None:
        self._thread = ThreadPoolExecutor(1)
        self._atomic: transaction.Atomic | None = None
        self._ident = self.do(threading.get_ident)
        self.pid: int = self.do(_own_pid)

    def start[T](self, call: Callable[..., T], *args: Any, **kwargs: Any) -> Future[T]:
        return self._thread.submit(call, *args, **kwargs)

    def do[T](self, call: Callable[..., T], *args: Any, **kwargs: Any) -> T:
        return self.start(call, *args, **kwargs).result(LONGEST)

    def blocked[T](self, call: Callable[..., T], *args: Any, **kwargs: Any) -> Future[T]:
        """Begin a call, and return once it waits for a lock that another session holds."""
        future = self.start(call, *args, **kwargs)
        for _ in range(int(LONGEST / GLANCE)):
            if _waits(self.pid) or is_backing_off(self._ident):
                return future
            if wait([future], GLANCE).done:
                raise AssertionError(
                    f"it was not blocked: it ended with {future.exception() or future.result()!r}"
                )
        raise AssertionError("it was neither blocked nor did it end")

    def begin(self) -> None:
        self._atomic = transaction.atomic()
        self.do(self._atomic.__enter__)

    def commit(self) -> None:
        self._end()

    def rollback(self) -> None:
        self.do(transaction.set_rollback, True)
        self._end()

    def close(self) -> None:
        if self._atomic is not None:
            self.rollback()
        self.do(connections.close_all)
        self._thread.shutdown()

    def _end(self) -> None:
        atomic, self._atomic = self._atomic, None
        assert atomic is not None, "no transaction was begun"
        self.do(atomic.__exit__, None, None, None)


class Race:
    """The sides of one test; `commits=False` where the side that came first takes its work back."""

    def __init__(self) -> None:
        self.sides: list[Side] = []

    def side(self) -> Side:
        self.sides.append(Side())
        return self.sides[-1]

    @contextmanager
    def holding[T](
        self, call: Callable[..., T], *args: Any, commits: bool = True, **kwargs: Any
    ) -> Iterator[T]:
        """Do it in a transaction that stays open until the block ends."""
        first = self.side()
        first.begin()
        yield first.do(call, *args, **kwargs)
        first.commit() if commits else first.rollback()

    def blocked[T](self, call: Callable[..., T], *args: Any, **kwargs: Any) -> Future[T]:
        return self.side().blocked(call, *args, **kwargs)

    def at_once[T](self, calls: list[Callable[[], T]]) -> list[T | BaseException]:
        """Let all sides go together; what each returned or raised."""
        sides = [self.side() for _ in calls]
        futures = [side.start(call) for side, call in zip(sides, calls, strict=True)]
        return [future.exception(LONGEST) or future.result() for future in futures]

    def close(self) -> None:
        for side in self.sides:
            side.close()


def _own_pid() -> int:
    connection.ensure_connection()
    pid: int = connection.connection.info.backend_pid
    return pid


def is_backing_off(thread: int) -> bool:
    """Return whether a writer on this thread has found a row locked, and is about to try again."""
    frame = sys._current_frames()[thread]
    return frame.f_code is Writer.submit.__code__ and bool(frame.f_locals.get("attempts"))


def _waits(pid: int) -> bool:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_blocking_pids(%s) <> '{}'", [pid])
        return bool(cursor.fetchone()[0])


__all__ = ["Future", "Race", "Side", "TimeoutError"]
