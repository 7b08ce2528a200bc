"""Makes sure that only the worker which owns a run writes to it.

The run's own row is normally locked first, so that a superseded execution does nothing. Other rows come first
if their holder may be waiting for this run's row, as a receiver that is about to suspend does.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

from django.db import transaction

from django_durable.database import statements
from django_durable.database.outages import through_outages
from django_durable.database.transactions import read_committed, through_conflicts
from django_durable.exceptions import Superseded
from django_durable.runs.ownership import lock_own_run
from django_durable.workflows.context import WorkflowContext, current, enclosing_workflow
from django_durable.workflows.step_context import step_number

R = TypeVar("R")


def write_own_run(context: WorkflowContext, statement: str, **values: object) -> statements.Rows:
    """Send a statement that the run's claim guards, through outages. Raises Superseded if it finds no row."""
    params = {"id": context.run.id, "token": context.run.token, **values}
    rows = through_outages(lambda: statements.fetch(statement, params, context.using), context.using)
    if not rows:
        raise Superseded(context.fence)
    return rows


def fenced(do: Callable[[int], Any]) -> Any:
    """Call `do` with the current step number, in a transaction that checks ownership. Records nothing."""
    context = enclosing_workflow()
    assert context is not None
    number = step_number() or context.numbering.last
    return guarded(lambda: do(number))


def guarded(act: Callable[[], R], *, own_row_first: bool = True) -> R:
    """Call `act`. Inside a step, do so in a transaction that commits only if the run is still owned.

    Raises Superseded only inside a step. In a body, writing the checkpoint checks ownership.
    """
    context = enclosing_workflow()
    if context is None or current() is not None:
        return act()
    return through_conflicts(
        lambda: _while_owned(context, act, own_row_first=own_row_first), context.using, waits_for_locks=True
    )


def _while_owned(context: WorkflowContext, act: Callable[[], R], *, own_row_first: bool) -> R:
    with read_committed(context.using), transaction.atomic(using=context.using):
        if own_row_first:
            lock_own_run(context.fence, context.using)
        value = act()
        if not own_row_first:
            lock_own_run(context.fence, context.using)
        return value
