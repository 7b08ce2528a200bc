"""Ensures that only the worker that owns a run writes to it.

The run's own row is normally locked first, so that a superseded execution does nothing. Other rows are locked
first if a transaction that holds them may be waiting for this run's row. The receiver of a message can be in
that position when it is about to suspend.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

from django_durable.database.retry import retry_on_outage, run_in_transaction
from django_durable.exceptions import Superseded
from django_durable.runs.ownership import fetch_as_owner, lock_own_run
from django_durable.workflows.runtime.context import WorkflowContext, current, enclosing_workflow, step_number

R = TypeVar("R")


def fetch_own_run(context: WorkflowContext, statement: str, **values: object) -> tuple[Any, ...]:
    """Run a statement that is guarded by the run's claim, retrying after outages.

    Return its row, or raise Superseded if the run is no longer owned.
    """
    using = context.using
    rows = retry_on_outage(lambda: fetch_as_owner(context.fence, statement, using, **values), using)
    if not rows:
        raise Superseded(context.fence)
    return rows[0]


def write_own_run(context: WorkflowContext, statement: str, **values: object) -> None:
    """Run a statement that changes the run's records.

    The statement must return the server's start time, which is kept as the witness of the write.
    """
    (server,) = fetch_own_run(context, statement, **values)
    context.witnesses.confirm_write(server)


def fenced(do: Callable[[int], Any]) -> Any:
    """Call `do` with the current step number in a transaction that checks ownership. Record nothing."""
    context = enclosing_workflow()
    assert context is not None
    number = step_number() or context.numbering.last
    return _while_owned(context, lambda: do(number), own_row_first=True)


def guarded(act: Callable[[], R], *, own_row_first: bool = True) -> R:
    """Call `act`. Inside a step, do so in a transaction that commits only if the run is still owned.

    Raises Superseded only inside a step. In a body, writing the checkpoint checks ownership.
    """
    context = enclosing_workflow()
    if context is None or current() is not None:
        return act()
    return _while_owned(context, act, own_row_first=own_row_first)


def _while_owned(context: WorkflowContext, act: Callable[[], R], *, own_row_first: bool) -> R:
    def transact() -> tuple[R, tuple[int, int]]:
        if own_row_first:
            witness = lock_own_run(context.fence, context.using)
            return act(), witness
        return act(), lock_own_run(context.fence, context.using)

    value, witness = run_in_transaction(transact, context.using, waits_for_locks=True)
    if current() is None:  # No record depends on the progress that a body reports.
        context.witnesses.confirm_write(*witness)
    return value
