"""Prevents deadlocks when code waits for a Celery result, as in `AsyncResult.get()`.

A deadlock is possible if the caller enqueued the task in a transaction that is still open, or if the caller
occupies the worker slot that the task needs.
"""

import math
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, Self

from celery import exceptions
from celery.local import Proxy
from django.db import connections
from django.db.models import Func

from django_durable import control
from django_durable.contrib import integration
from django_durable.contrib.celery.models import has_atomic_block
from django_durable.models import WorkflowStatus

# Code that was written for Redis expects a result at once. The pause between two reads is therefore a share
# of the time that has passed, between these numbers of seconds.
SHORTEST_PAUSE = 0.001
LONGEST_PAUSE = 0.1
PAUSE_SHARE = 0.25
# A task that has released its slot opens a connection for each read. This limits them for the whole worker.
CONNECTIONS_PER_SECOND = 50
# After this many seconds a task continues without a slot, because the borrower may be waiting for its lock.
MAX_WAIT_FOR_SLOT = 5.0
WAIT_IN_TRANSACTION = (
    "The task has not finished, and this wait is inside a transaction. A task that was sent in it can't "
    "start before the commit, and a wait for any other needs a timeout. Wait after the atomic block. In a "
    "TestCase, call django_durable.testing.drain() first."
)


class TimeoutInTransaction(exceptions.TimeoutError, RuntimeError):  # type: ignore[misc]
    """Waiting for a Celery result inside a transaction timed out, or was refused because it could hang."""


def is_uncommitted(task_ids: Sequence[str]) -> bool:
    """Return whether one of the caller's open transactions has queued any of these tasks."""
    current_xid = Func(function="pg_current_xact_id_if_assigned")
    runs = WorkflowStatus.objects.filter(pk__in=task_ids, enqueued_xid=current_xid)
    return any(runs.using(alias).exists() for alias in control.databases() if _has_transaction(alias))


def keeps_snapshot(using: str) -> bool:
    """Return whether the caller is in a REPEATABLE READ or SERIALIZABLE transaction."""
    return _has_transaction(using) and not integration.fetch("select_read_committed", {}, using)[0][0]


def _has_transaction(using: str) -> bool:
    return connections[using].in_atomic_block and connections[using].vendor == "postgresql"


class ResultWait:
    """A context manager for one wait for a Celery result, as in `AsyncResult.get()`.

    It tracks the timeout. If the caller is a task, other runs may use its worker slot until the block ends.
    """

    def __init__(self, timeout: float | None, on_interval: Callable[[], object] | None) -> None:
        self._began = time.monotonic()
        self._deadline = self._began + (math.inf if timeout is None else timeout)
        self._on_interval = on_interval
        self._is_in_transaction = has_atomic_block()
        self._slot = integration.create_task_slot()
        # How many of the worker's runs have released their slots. It is 0 unless this one has.
        self._blocked_runs = 0

    def __enter__(self) -> Self:
        return self

    def __exit__(self, error_class: type[BaseException] | None, *_: object) -> None:
        self._take_slot(is_urgent=error_class in (exceptions.SoftTimeLimitExceeded, SystemExit))

    @property
    def seconds_left(self) -> float:
        return max(self._deadline - time.monotonic(), 0)

    def release_slot(self) -> None:
        """Let other runs use the waiting task's worker slot, unless the wait has only just begun.

        Celery calls this between polls for the result, as its `on_interval` callback.
        """
        if self._on_interval is not None:
            self._on_interval()
        if time.monotonic() - self._began >= LONGEST_PAUSE:
            self._blocked_runs = self._slot.leave()
            self._close_connections()

    def pause(self) -> None:
        """Sleep until the next poll for a Celery result, or raise an error if the timeout has passed.

        Unlike Celery's fixed polling interval, the sleep grows longer during the wait. Meanwhile, other runs
        may use the waiting task's worker slot.
        """
        self.release_slot()
        if not self.seconds_left:
            if self._is_in_transaction:
                raise TimeoutInTransaction(WAIT_IN_TRANSACTION)
            raise exceptions.TimeoutError("The operation timed out.")
        waited = time.monotonic() - self._began
        seconds = min(max(waited * PAUSE_SHARE, SHORTEST_PAUSE), LONGEST_PAUSE)
        time.sleep(min(seconds + self._blocked_runs / CONNECTIONS_PER_SECOND, self.seconds_left))

    def iterate[T](self, results: Iterable[T]) -> Iterator[T]:
        """Yield the results of a Celery group as they arrive.

        If the calling task released its worker slot while waiting, reclaim it before each yield.
        """
        with self:
            for each in results:
                self._take_slot(is_urgent=False)
                yield each

    def _take_slot(self, *, is_urgent: bool) -> None:
        try:
            self._close_connections()
        finally:
            self._blocked_runs = 0
            self._slot.come_back(0 if is_urgent else min(self.seconds_left, MAX_WAIT_FOR_SLOT))

    def _close_connections(self) -> None:
        if self._blocked_runs:  # The run that has the slot needs the connection too.
            integration.call_despite_loop(integration.close_spare_connections)


class OtherBackend(Proxy):  # type: ignore[misc]
    """Wraps another result backend, so that other runs can use a task's slot while it awaits a result."""

    def wait_for_pending(self, awaited: Any, on_interval: Any = None, **options: Any) -> Any:
        with ResultWait(options.get("timeout"), on_interval) as wait:
            return self._get_current_object().wait_for_pending(
                awaited, on_interval=wait.release_slot, **options
            )

    def iter_native(self, awaited: Any, on_interval: Any = None, **options: Any) -> Iterator[Any]:
        wait = ResultWait(options.get("timeout"), on_interval)
        results = self._get_current_object().iter_native(awaited, on_interval=wait.release_slot, **options)
        return wait.iterate(results)


def adapt_results(app: Any) -> None:
    """Make a task free its worker slot while it waits for a result from another backend, such as Redis.

    This replaces the Celery app's `AsyncResult` and `GroupResult` with subclasses that use `OtherBackend`.
    """

    class AsyncResult(app.AsyncResult):  # type: ignore[misc]
        backend: Any

        def __init__(self, *args: Any, **kwargs: Any) -> None:
            super().__init__(*args, **kwargs)
            backend = self.backend
            self.backend = OtherBackend(lambda: backend)

    class GroupResult(app.GroupResult):  # type: ignore[misc]
        backend = OtherBackend(lambda: app.backend)

    app.AsyncResult = AsyncResult
    app.GroupResult = GroupResult
