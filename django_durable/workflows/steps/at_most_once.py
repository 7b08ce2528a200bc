"""Keeps an attempt of a task with `at_most_once=True` from starting twice.

Just before the task's code, a mark that identifies the attempt is committed to the run's headers. Whoever
finds that mark later fails the task instead of starting it. Django tasks and Celery tasks both work this way.
"""

from __future__ import annotations

import json

from django_durable.core.formats import BEGUN_FORMAT
from django_durable.core.header_keys import BEGUN_HEADER, FORMAT_HEADER
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import TaskInterrupted
from django_durable.models import WorkflowStatus
from django_durable.runs.writes import Change, CommitCheck
from django_durable.workflows.current_run import get_run_context
from django_durable.workflows.processes.process import pausing_timeouts
from django_durable.workflows.runtime.context import step_number
from django_durable.workflows.runtime.hosting import call_package_code


def mark_as_begun(min_format: int = BEGUN_FORMAT) -> None:
    """Record that the code of the current attempt is starting, so that `has_begun()` can detect a repeat.

    Raise Superseded if this worker no longer owns the run.
    """
    context = get_run_context()
    headers = json.dumps({BEGUN_HEADER: _identify_attempt(), FORMAT_HEADER: min_format})
    # If a failover loses the mark, the attempt must go on. Revoking its claim would start it again.
    change = Change(context.fence, "update_added_headers", {"headers": headers}, CommitCheck.NONE)
    with pausing_timeouts():
        call_package_code(context.journal.commit, change)


def has_begun() -> bool:
    """Return whether `mark_as_begun()` was called for the current attempt, even by a worker that crashed."""
    context = get_run_context()
    runs = WorkflowStatus.objects.using(context.using)
    return bool(
        runs.filter(pk=context.run.id, headers__contains={BEGUN_HEADER: _identify_attempt()}).exists()
    )


def refuse_repeat(cause: BaseException | None = None) -> None:
    """Stop the current Django task with TaskInterrupted if this attempt has already begun."""
    context = get_run_context()
    with pausing_timeouts():
        is_repeat = retry_on_outage(has_begun, context.using)
    if is_repeat:
        context.note_interruption()
        error = TaskInterrupted(context.run.id)
        context.stop.set(error)
        raise error from cause


def _identify_attempt() -> str:
    run = get_run_context().run
    # Each attempt of a Celery task is a step. A Django task's mark is removed when another attempt is due.
    return f"{run.id}/{run.restarts}/{step_number() or 0}"  # A fork has the same headers, but another id.
