"""Records the outcome of each attempt of a Celery task exactly once, before Celery acts on it.

On success, one transaction records the attempt's step, stores the result, enqueues the next tasks and updates
the chord's counter.

A failure can't be handled in one transaction, because Celery calls some errbacks synchronously. So the step
is recorded first, and a row in `Result` marks the failure as unreported until Celery has stored it and sent
the errbacks. If that row remains when the run ends, `runs.report_ending` reports the failure.
"""

import logging
import time
from collections.abc import Callable
from contextlib import nullcontext, suppress
from functools import partial
from typing import Any

from billiard.einfo import ExceptionInfo
from celery import signals, states
from celery.app import trace
from celery.app.task import Context
from celery.backends.base import DisabledBackend
from celery.exceptions import Retry, TimeLimitExceeded, WorkerLostError
from celery.local import Proxy
from celery.utils.saferepr import saferepr
from django.db import Error

from django_durable.contrib import integration
from django_durable.contrib.celery.blocking import allow_on_event_loop
from django_durable.contrib.celery.context import (
    Attempt,
    AttemptRecord,
    current_attempt,
    describe_retry,
    keep_trying,
    result_transaction,
)
from django_durable.contrib.celery.executing.redelivery import NOT_REPEATED, refuses_repeats
from django_durable.contrib.celery.models import Result, get_results_alias, get_rows
from django_durable.contrib.celery.results.backend import Backend, reporting_state
from django_durable.contrib.integration import get_running_loop
from django_durable.exceptions import Superseded

UNREPORTED = "unreported-"  # a key prefix, followed by the run's id. The value is the attempt's key.
FAILED_CLEANUP = "The task %s %s raised an exception after it was terminated"

logger = logging.getLogger("django_durable.celery")


def commit(
    attempt: Attempt,
    outcome: AttemptRecord | BaseException,
    *,
    result: dict[str, Any] | None = None,
    writes: list[Callable[[], object]] | None = None,
) -> None:
    """Save the outcome of a Celery task's attempt, its result backend row and other `writes` atomically."""
    context = integration.get_run_context()
    seconds = time.monotonic() - attempt.started
    error = outcome if isinstance(outcome, BaseException) else None
    value = outcome if error is None else None
    checkpoint = integration.OwnCheckpoint(value, error, seconds)

    def write() -> None:
        if not attempt.began_in_transaction and integration.is_in_transaction(context.using):
            attempt.uncommitted = write_when_unlocked
        with result_transaction(context.using) if writes else nullcontext():
            statement = "insert_own_step_and_result" if result else "insert_own_step"
            is_new = checkpoint.write(statement, result or {})
            if is_new:
                for each in writes or ():
                    each()
        attempt.outcome = outcome

    write_when_unlocked = partial(integration.retry_while_locked, write, context.using, context.run.id)
    keep_trying(write_when_unlocked)


def rewrite_if_uncommitted(attempt: Attempt) -> None:
    """Save a Celery task's outcome again if it was written in a transaction that the task left open."""
    if attempt.uncommitted is not None:
        # Roll back, then store the result and enqueue the next tasks again, without calling the task's hooks.
        # Nothing is duplicated if one of those hooks has committed the transaction.
        integration.call_package_code(integration.reset_connections)
        if isinstance(attempt.outcome, dict) or attempt.uncommitted_reports:
            keep_trying(attempt.uncommitted)


def describe_success(attempt: Attempt, value: Any) -> AttemptRecord:
    if attempt.retry is not None:  # The task has called retry(throw=False).
        return describe_retry(Retry(), attempt.retry)
    task = attempt.task
    is_ignored = attempt.message.headers.get("ignore_result") or task.ignore_result
    return {
        "state": states.SUCCESS,
        "result": None if is_ignored else saferepr(value, task.resultrepr_maxsize),
    }


def _commit_success(attempt: Attempt, backend: Any, value: Any, request: Any, store_result: bool) -> None:
    ending, writes, result = describe_success(attempt, value), list(attempt.postponed), None
    store_result = store_result and not isinstance(backend, DisabledBackend)
    if not (store_result or writes or request.chord or request.errbacks):
        attempt.outcome = ending  # Nothing depends on it, so the worker records it in its next batch.
        return
    attempt.begin_concluding()
    context = integration.get_run_context()
    if isinstance(backend, Backend) and get_results_alias() == context.using:
        if store_result:
            result = backend.build_success(request, value)
        if request.chord:
            writes.append(partial(backend.on_chord_part_return, request, states.SUCCESS, value))
    elif store_result or request.chord:  # These writes can't be part of the transaction.
        if not keep_trying(integration.is_owned):
            raise Superseded(context.fence)
        keep_trying(partial(backend.mark_as_done, request.id, value, request, store_result))
    try:
        commit(attempt, ending, result=result, writes=writes)
    except Error as error:
        if writes or not integration.is_refused_write(error):
            raise
        # Leave the checkpoint to the worker, which keeps it until the database accepts it.
        if result is not None:
            _store_if_owned(partial(backend.mark_as_done, request.id, value, request, store_result))
        attempt.outcome = ending


def commit_failure(attempt: Attempt, error: BaseException) -> None:
    attempt.begin_concluding()
    if type(attempt.task.backend) is TaskBackend:  # Only TaskBackend would delete the marker again.
        note_unreported(attempt)
    commit(attempt, error, writes=attempt.uncommitted_reports)


def note_unreported(attempt: Attempt) -> None:
    key = UNREPORTED + integration.get_run_context().run.id
    keep_trying(partial(Result.write, [key], attempt.key.encode(), None))


def find_unreported(run_id: str) -> str | None:
    """Look for a failure of this run that Celery hasn't stored or sent errbacks for yet.

    Return the idempotency key of the attempt that failed, or None if there is no such failure.
    """
    return next((value.decode() for value in Result.read([UNREPORTED + run_id]).values()), None)


def forget_unreported(run_id: str) -> None:
    keep_trying(get_rows(Result).filter(key=UNREPORTED + run_id).delete)


class TraceInfo(trace.TraceInfo):  # type: ignore[misc]
    """Extends Celery's TraceInfo to record a task's failure in its run before Celery handles it."""

    def handle_failure(self, task: Any, req: Any, *args: Any, **kwargs: Any) -> Any:
        if (attempt := current_attempt.get()) is None:
            return super().handle_failure(task, req, *args, **kwargs)
        if attempt.outcome is not None:  # A hook has failed, which the tracer has warned about.
            return None
        if integration.is_terminated():  # The task stays revoked.
            logger.error(FAILED_CLEANUP, task.name, req.id, exc_info=self.retval)
            return None
        error = self.retval
        is_cut_off = attempt.retry is None and integration.is_repeated(error)
        if attempt.retry is not None or (is_cut_off and not refuses_repeats(task)):
            self.state = states.RETRY
            return None
        if is_cut_off:  # Celery gets the task's own error, but the run must show the interruption.
            error = WorkerLostError(NOT_REPEATED)
            error.__cause__ = self.retval
        commit_failure(attempt, error)
        return super().handle_failure(task, req, *args, **kwargs)


class TaskBackend(Proxy):  # type: ignore[misc]
    """A proxy for Celery's result backend that keeps a task's stored state consistent with its run.

    For example, it ignores state updates from a worker that no longer owns the run.
    """

    @staticmethod
    def install(task: Any) -> None:
        given, app = task.backend, task.app
        if type(given) is not TaskBackend:  # The app has a backend for each thread.
            with suppress(AttributeError):  # The task's class has made it read-only.
                task.backend = TaskBackend((lambda: app.backend) if given is app.backend else (lambda: given))

    def mark_as_done(
        self,
        task_id: str,
        result: Any,
        request: Any = None,
        store_result: bool = True,
        *args: Any,
        **kwargs: Any,
    ) -> None:
        backend, attempt = self._get_current_object(), _find_attempt(request)
        if attempt is None or args or kwargs:
            backend.mark_as_done(task_id, result, request, store_result, *args, **kwargs)
        elif attempt.outcome is None:
            _commit_success(attempt, backend, result, request, store_result and not request.ignore_result)

    def mark_as_failure(self, *args: Any, **kwargs: Any) -> None:
        keep_trying(report := partial(self._get_current_object().mark_as_failure, *args, **kwargs))
        if (attempt := _find_attempt(kwargs.get("request"))) is not None:
            if attempt.uncommitted is not None:
                attempt.uncommitted_reports.append(report)
            run = integration.get_run_context().run
            forget_unreported(run.headers.follows or run.id)

    def mark_as_retry(self, *args: Any, **kwargs: Any) -> Any:
        if (attempt := _find_attempt(kwargs.get("request"))) is not None:
            attempt.begin_concluding()
        return _store_if_owned(partial(self._get_current_object().mark_as_retry, *args, **kwargs))

    def store_result(self, *args: Any, **kwargs: Any) -> Any:
        backend, attempt = self._get_current_object(), current_attempt.get()
        store = partial(backend.store_result, *args, **kwargs)
        if isinstance(backend, Backend) and attempt is not None and not _can_use_connection(attempt):
            with reporting_state():
                return store()
        return _store_if_owned(store)


def _can_use_connection(attempt: Attempt) -> bool:
    """Return whether the caller's own connection can store a state so that it is visible at once."""
    return integration.call_package_code(lambda: not (get_running_loop() or attempt.has_opened_transaction))


def _find_attempt(request: Any) -> Attempt | None:
    attempt = current_attempt.get()
    if attempt is None or request is None or request.id != attempt.message.id or request.is_eager:
        return None
    return attempt


@allow_on_event_loop
def _store_if_owned(store: Callable[[], Any]) -> Any:
    """Call `store` to save a task's state, unless this worker no longer owns the task's run.

    For example, this keeps a terminated task whose code is still running from overwriting its REVOKED state.
    """
    if current_attempt.get() is None or keep_trying(integration.is_owned):
        return keep_trying(store)
    return None


def stores_errors(task: Any, request: Any) -> bool:
    is_ignored = task.ignore_result if request.ignore_result is None else request.ignore_result
    return not is_ignored or bool(task.store_errors_even_if_ignored)


def report_failure(task: Any, request: Context, error: BaseException) -> None:
    """Tell Celery about a failure that it didn't handle while executing the task, such as a killed process.

    Like a Celery worker, mark the task as failed, call its hooks and send the `task_failure` signal.
    """
    call = (request.id, request.args, request.kwargs)
    task.request_stack.push(request)
    try:
        raise error
    except type(error):
        info = ExceptionInfo()
        is_stored = stores_errors(task, request)
        task.backend.mark_as_failure(
            request.id, error, info.traceback, request=request, store_result=is_stored
        )
        task.on_failure(error, *call, info)
        if isinstance(error, TimeLimitExceeded):
            task.after_return(states.FAILURE, error, *call, None)
        signals.task_failure.send(
            task,
            task_id=request.id,
            exception=error,
            args=request.args,
            kwargs=request.kwargs,
            traceback=error.__traceback__,
            einfo=info,
        )
    finally:
        task.request_stack.pop()
