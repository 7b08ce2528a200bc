"""progress() and cancelled(): a long step reports its progress, and checks whether it should stop."""

from __future__ import annotations

import time

from django_durable.database.outages import through_outages
from django_durable.exceptions import DeadlinePassed, Superseded
from django_durable.runs.ownership import still_owned
from django_durable.workflows.context import WorkflowContext, enclosing_workflow
from django_durable.workflows.durable_call import Operation, at_once
from django_durable.workflows.events import set_from_step
from django_durable.workflows.sync_and_async import is_on_loop

PROGRESS = "progress"  # the key of the event
INTERVAL = 1.0  # minimum seconds between writes of a fraction, and between polls for cancellation


def progress(done: float | str) -> Operation:
    """Publish the progress as an event. Does nothing outside a run, or in a dry run."""
    return at_once(lambda: _report(done))


def _report(done: float | str) -> None:
    context = enclosing_workflow()
    if context is None or context.is_dry_run:
        return
    now = time.monotonic()
    if isinstance(done, str) or done >= 1 or now - context.reported_at >= INTERVAL:
        context.reported_at = now
        set_from_step(PROGRESS, done)


def is_cancelled() -> bool:
    """Whether the run should stop. A worker polls for its runs; elsewhere, sync code polls here."""
    context = enclosing_workflow()
    if context is None or context.is_dry_run:
        return False
    if context.recorder.blocks and not is_on_loop():
        _ask(context)
    if context.broken_by is None and context.is_due:
        context.broken_by = DeadlinePassed(context.run.id)
    context.was_told_to_stop = context.broken_by is not None
    return context.was_told_to_stop


def _ask(context: WorkflowContext) -> None:
    now = time.monotonic()
    if now - context.cancel_checked_at >= INTERVAL:
        context.cancel_checked_at = now
        if not through_outages(lambda: still_owned({context.fence}, context.using), context.using):
            context.broken_by = context.broken_by or Superseded(context.fence)
