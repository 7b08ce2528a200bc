"""Finds recorded calls that a replay did not make, which means that the code has changed."""

from __future__ import annotations

import logging

from django_durable.exceptions import CallLeftBehind, UnknownPatch
from django_durable.registry import workflows
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.replay import ENQUEUES, PATCH

FEWER_CALLS = (
    "the body of workflow %s %s ended without a call of %r, which its history holds as number %d: was the "
    "code changed while it was under way?"
)

logger = logging.getLogger("django_durable.bodies")


def refuse_left_behind(context: WorkflowContext) -> None:
    """Mark the run as diverged if the body skipped a recorded call of a task or key.

    After a task was cancelled this is not checked: it may have got further the first time.
    """
    if context.broken_by is not None or context.branches.was_one_cancelled:
        return
    row = context.numbering.left_behind()
    if row is not None:
        context.broken_by = CallLeftBehind(context.run.id, row.step, row.name, row.key or "")


def refuse_to_end(context: WorkflowContext) -> None:
    """Check at the end of the body for recorded calls that it skipped, which means the code changed."""
    if not context.history:
        return
    refuse_left_behind(context)
    if context.broken_by is not None or context.branches.was_one_cancelled:
        return
    left = [
        row for row in context.history.values() if row.step > 0 and not context.numbering.has_taken(row.step)
    ]
    if workflows.get(context.run.name).may_do_without_steps:  # a retried task may have fewer jobs to enqueue
        left = [row for row in left if row.name not in ENQUEUES]
    marks = [row for row in left if row.name.startswith(PATCH)]
    if marks:
        context.broken_by = UnknownPatch(context.run.id, marks[0].step, marks[0].name, "ends before that")
    elif left and not context.is_dry_run:
        logger.warning(FEWER_CALLS, context.run.name, context.run.id, left[0].name, left[0].step)
