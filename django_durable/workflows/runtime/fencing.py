"""Runs code in a transaction of its own that commits only if the execution still owns its run.

This is for work that can't be described as a write of a batch, because it is the project's code or may
have to wait for a lock: commands such as `cancel()`, and enqueues whose id or deduplication id may be in use.

The run's own row is normally locked first, so that a superseded execution does nothing. Other rows are locked
first if a transaction that holds them may be waiting for this run's row.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from django_durable.database.retry import run_in_transaction
from django_durable.runs.writes import Change
from django_durable.workflows.runtime.context import current, enclosing_workflow

R = TypeVar("R")


def guarded(act: Callable[[], R], *, own_row_first: bool = True) -> R:
    """Call `act`. Inside a step, do so in a transaction that raises Superseded if the run is lost."""
    context = enclosing_workflow()
    if context is None or current() is not None:
        return act()

    def transact() -> R:
        if own_row_first:
            write(Change(context.fence))
        value = act()
        if not own_row_first:
            write(Change(context.fence))
        return value

    with context.writer.joining() as write:
        return run_in_transaction(transact, context.using, waits_for_locks=True)
