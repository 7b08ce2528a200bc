"""Lends a run's worker slot to other runs while its code waits for the result of a task.

If waiting runs held all the slots, the tasks that they wait for could never start. The slot is lent even if
the run still holds a database connection or a process.
"""

from __future__ import annotations

import logging
from contextlib import ExitStack
from typing import Protocol, runtime_checkable

from django_durable.compat import call_despite_loop
from django_durable.core.obstacles import Obstacle
from django_durable.database import locks
from django_durable.database.kept import close_spare_connections
from django_durable.workflows.runtime.context import WorkflowContext

# How many runs may wait without a slot if they keep a process or a connection, unless there are more slots.
MAX_COSTLY = 32
REFUSED = (
    "Run %s is waiting for a task and keeps its slot, because %d other runs are already waiting. The task "
    "may not start until you add a worker."
)

logger = logging.getLogger("django_durable.worker")


@runtime_checkable
class Places(locks.Pool, Protocol):
    """The methods of a worker's thread pool that let a thread give up its slot and get one back."""

    def is_full(self) -> bool: ...

    def leave_place(self) -> None: ...

    def take_place(self, timeout: float | None = None) -> None: ...


class Loan(Protocol):
    def offer(self) -> int:
        """Lend this run's worker slot to other runs if the worker has no free one.

        Call this regularly while waiting. Return 0 if the run keeps its slot. Otherwise return how many of
        the worker's runs are now waiting without one.
        """

    def end(self, timeout: float) -> None:
        """Wait to get a worker slot back. After `timeout` seconds, continue without one."""


class SlotLoan:
    """Lends the current thread's slot to other runs. Outside a worker, it does nothing."""

    def __init__(self, context: WorkflowContext | None, *, keeps_process: bool = False) -> None:
        self.was_lent = False
        self._context = context
        self._pool = locks.get_slot_pool()
        self._keeps_process = keeps_process
        self._lent_to: Places | None = None
        self._refusal: ExitStack | None = None

    def offer(self) -> int:
        pool = self._pool
        if self._context is None or not isinstance(pool, Places):
            return 0
        if self._lent_to is None and not pool.is_full():
            self._withdraw_refusal()
            return 0
        keeps_connection = not call_despite_loop(close_spare_connections)
        if self._lent_to is None:
            is_costly = keeps_connection or self._keeps_process
            max_waiting = max(MAX_COSTLY, pool.size) if is_costly else locks.MAX_BLOCKED
            if pool.aside >= max_waiting:
                self._report_refusal(self._context, pool.aside)
                return 0
            self._withdraw_refusal()
            pool.leave_place()
            self._lent_to = pool
            self.was_lent = True
        return pool.aside

    def end(self, timeout: float) -> None:
        self._withdraw_refusal()
        if self._lent_to is not None:
            self._lent_to.take_place(timeout)
            self._lent_to = None

    def _report_refusal(self, context: WorkflowContext, waiting: int) -> None:
        if self._refusal is None:
            self._refusal = ExitStack()
            self._refusal.enter_context(context.waiting_for(Obstacle.TASK))
            logger.warning(REFUSED, context.run.id, waiting, extra={"event": "too_many_waits"})

    def _withdraw_refusal(self) -> None:
        if self._refusal is not None:
            self._refusal.close()
            self._refusal = None
