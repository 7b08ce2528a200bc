"""Gives an adapter, such as the one for Celery, access to the run that is executing its task."""

import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from itertools import count
from typing import Any, Protocol

from django.conf import settings as django_settings
from django.utils import timezone, translation

from django_durable.core.headers import LANGUAGE_HEADER, TIMEZONE_HEADER
from django_durable.core.options import Options
from django_durable.database.locks import BACKOFF
from django_durable.database.retry import check_login, remember_outage
from django_durable.database.statements import Rows
from django_durable.declarations.registry import WorkflowDeclaration
from django_durable.exceptions import OutsideWorkflow, Superseded, WorkflowCancelled
from django_durable.runs.enqueue import encoded, enqueue_one
from django_durable.runs.ownership import still_owned
from django_durable.runs.reports import Query
from django_durable.workflows.calls.results import read_results
from django_durable.workflows.faults import Fault, blame
from django_durable.workflows.processes.process import pausing_timeouts
from django_durable.workflows.runtime.context import WorkflowContext, enclosing_workflow


class WorkflowWithOptions(Protocol):
    """What `Workflow.using()` returns, whose class belongs to an outer layer."""

    declaration: WorkflowDeclaration
    options: Options


def get_run_context() -> WorkflowContext:
    if (context := enclosing_workflow()) is None:
        raise OutsideWorkflow("get_run_context()")
    return context


def is_owned() -> bool:
    """Return whether the current run has been neither cancelled nor taken over by another worker."""
    context = get_run_context()
    return bool(still_owned({context.fence}, context.using))


def fetch_outside_transaction(
    statement: str, params: Mapping[str, Any], using: str, *, if_owned: bool = False
) -> Rows:
    """Execute and commit an SQL statement on the connection that stores progress, and return its rows.

    With `if_owned`, do nothing if the current run has been cancelled or taken over. While a row is locked or
    the database is down, keep trying, with the task's time limits paused.
    """
    context = get_run_context()
    query = Query(statement, params, using, context.fence if if_owned else None)
    with ExitStack() as interruption:
        for failures in count(1):
            rows = context.host.writer.reporter.fetch(query)
            if rows is not None:
                return rows
            context.stop.check(Superseded)
            if failures == 1:
                interruption.enter_context(pausing_timeouts())
            time.sleep(BACKOFF.delay(failures))
    raise AssertionError("unreachable")


def insert_run(workflow: WorkflowWithOptions, /, **kwargs: Any) -> None:
    """Enqueue a run from inside a step. The caller must have checked that this worker still owns the step."""
    name = workflow.declaration.name
    enqueue_one(name, workflow.options, encoded(name, ((), kwargs)))


def is_repeated(error: BaseException) -> bool:
    """Return whether raising `error` would repeat the current step without counting as a failed attempt.

    That applies to errors caused by a deploy or an outage.
    """
    context = get_run_context()
    remember_outage(error, context.using)  # A later blame() of this error must reach the same verdict.
    return blame(error, context.run, context.using, context.host).fault is not Fault.CODE


def release_if_locked_out(error: BaseException) -> None:
    """Leave the current run to another worker if the database now refuses this worker's login.

    `error` is the database error that the run's code has raised.
    """
    if (context := enclosing_workflow()) is not None:
        check_login(error, context.using)


def read_error(run_id: str) -> BaseException | None:
    """Return the error that `result()` would raise for a run, or None if it is active or succeeded."""
    found = read_results([run_id], get_run_context().using).get(run_id)
    return found.failure(WorkflowCancelled) if found is not None and found.has_ended else None


@contextmanager
def default_locale() -> Iterator[None]:
    """Within the block, use the project's default language and time zone instead of the run's own."""
    headers = get_run_context().run.headers
    with ExitStack() as stack:
        if LANGUAGE_HEADER in headers:
            stack.enter_context(translation.override(django_settings.LANGUAGE_CODE))
        if TIMEZONE_HEADER in headers:
            stack.enter_context(timezone.override(None))
        yield
