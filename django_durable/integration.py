"""The internals that the apps in `contrib/` may use. They are not public, and any release may change them."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, ExitStack, contextmanager
from typing import Any

from django.conf import settings as django_settings
from django.utils import timezone, translation

from django_durable.conf import settings
from django_durable.core.adapters import Dependents, PlainCall, adapters
from django_durable.core.header_keys import BEGUN_HEADER, FORMAT_HEADER, LANGUAGE_HEADER, TIMEZONE_HEADER
from django_durable.core.prefork import Prefork, Recycling, prefork_sources
from django_durable.core.retry import Backoff
from django_durable.core.run import Deferred
from django_durable.database import clock
from django_durable.database.connections import discard_connection, discard_if_lost
from django_durable.database.errors import get_sqlstate, is_own_timeout, is_unavailable
from django_durable.database.kept import (
    close_spare_connections,
    discard_unusable_transactions,
    expire_set_up,
    reset_connections,
)
from django_durable.database.locks import retry_while_locked
from django_durable.database.prepared import MISSING
from django_durable.database.retry import (
    OUTAGE_BACKOFF,
    check_login,
    is_conflict,
    is_in_transaction,
    remember_outage,
    transaction,
)
from django_durable.database.statements import fetch, text_array
from django_durable.decorators import Enqueuer, Step
from django_durable.diagnostics.arguments import HIDDEN, redact_arguments
from django_durable.discovery import task_modules
from django_durable.exceptions import OutsideWorkflow, Superseded, WorkflowCancelled
from django_durable.instrumentation import Span, report
from django_durable.logs import mark_as_expected
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.redaction import redacted, redacts
from django_durable.payloads.serializer import decode_call, encode_error
from django_durable.registry import Isolation
from django_durable.runs.checkpoints import Checkpoint, StoredCheckpoint
from django_durable.runs.enqueue import encoded, enqueue_one
from django_durable.runs.headers import capture_without_locale, inheriting_context
from django_durable.runs.ownership import still_owned
from django_durable.runs.writes import Change, CommittedBefore, Deferral
from django_durable.workflows.calls.results import read_results
from django_durable.workflows.calls.sleep import to_seconds
from django_durable.workflows.faults import Fault, blame
from django_durable.workflows.processes.fork_server import is_supported as can_fork
from django_durable.workflows.processes.process import create_loan, is_task_process, pausing_timeouts
from django_durable.workflows.processes.process_pool import pool as process_pool
from django_durable.workflows.replay.history import read_step
from django_durable.workflows.replay.records import Operation, raised, replayed
from django_durable.workflows.runtime.context import (
    WorkflowContext,
    enclosing_workflow,
    required,
    step_context,
    step_here,
)
from django_durable.workflows.runtime.driver import is_draining, perform
from django_durable.workflows.runtime.hosting import call_despite_loop, call_on_thread, call_package_code
from django_durable.workflows.steps.call import RecordedStepCall

__all__ = [
    "HIDDEN",
    "OUTAGE_BACKOFF",
    "RETRIED_ERROR",
    "Backoff",
    "Dependents",
    "Isolation",
    "OwnCheckpoint",
    "PlainCall",
    "Prefork",
    "Recycling",
    "adapters",
    "call_despite_loop",
    "call_on_thread",
    "call_package_code",
    "call_self_recording",
    "can_fork",
    "clock",
    "close_spare_connections",
    "create_loan",
    "decode_call",
    "default_locale",
    "discard_connection",
    "discard_if_lost",
    "discard_unusable_transactions",
    "encode_error",
    "expire_set_up",
    "fetch",
    "get_run_context",
    "has_begun",
    "insert_run",
    "is_draining",
    "is_in_transaction",
    "is_owned",
    "is_repeated",
    "is_task_process",
    "is_transient",
    "mark_as_begun",
    "omitting_locale",
    "pausing_timeouts",
    "prefork_sources",
    "process_pool",
    "read_error",
    "redact_arguments",
    "redacted",
    "redacts",
    "release_if_locked_out",
    "reset_connections",
    "retry_later",
    "retry_while_locked",
    "settings",
    "task_modules",
    "text_array",
    "transaction",
]

# In the value of a self-recording step, the key of an encoded error that makes it a failed attempt.
RETRIED_ERROR = "exception"
BEGUN_FORMAT = 6  # An older worker would repeat the step.


def get_run_context() -> WorkflowContext:
    if (context := enclosing_workflow()) is None:
        raise OutsideWorkflow("get_run_context()")
    return context


def is_owned() -> bool:
    """Return whether the current run has been neither cancelled nor taken over by another worker."""
    context = get_run_context()
    return bool(still_owned({context.fence}, context.using))


def is_repeated(error: BaseException, *, after_outage: bool = True) -> bool:
    """Return whether the engine would repeat the current step if it raised this error.

    Without `after_outage`, an outage counts as the step's own failure, which the step has to record itself.
    """
    context = get_run_context()
    remember_outage(error, context.using)  # The engine must get the same answer.
    fault = blame(error, context.run, context.using, context.stopping).fault
    return after_outage if fault is Fault.INFRASTRUCTURE else fault is not Fault.CODE


def mark_as_begun() -> None:
    """Record that the current step's code is starting. Raise Superseded if the run is no longer owned."""
    context = get_run_context()
    headers = json.dumps({BEGUN_HEADER: _identify_step(), FORMAT_HEADER: BEGUN_FORMAT})
    with pausing_timeouts():
        call_package_code(context.commit, Change(context.fence, "update_added_headers", {"headers": headers}))


def has_begun() -> bool:
    """Return whether this or an earlier execution of the run has marked the current step as begun."""
    context = get_run_context()
    runs = WorkflowStatus.objects.using(context.using)
    return bool(runs.filter(pk=context.run.id, headers__contains={BEGUN_HEADER: _identify_step()}).exists())


def _identify_step() -> str:
    run = get_run_context().run
    return f"{run.id}/{run.restarts}/{step_context().number}"  # A fork has the same headers, but another id.


def is_transient(error: BaseException) -> bool:
    """Return whether a database error is temporary, so that the same work may succeed later."""
    has_lost_plans = get_sqlstate(error) == MISSING  # as after a task's DISCARD ALL
    return is_unavailable(error) or is_conflict(error) or is_own_timeout(error) or has_lost_plans


def release_if_locked_out(error: BaseException) -> None:
    """After a database error, leave the current run to another worker if this one can no longer log in."""
    if (context := enclosing_workflow()) is not None:
        check_login(error, context.using)


def read_error(run_id: str) -> BaseException | None:
    """Return the error that `result()` would raise for a run, or None if it is active or succeeded."""
    found = read_results([run_id], get_run_context().using).get(run_id)
    return found.failure(WorkflowCancelled) if found is not None and found.has_ended else None


def insert_run(job: Enqueuer[..., Any], /, **kwargs: Any) -> None:
    """Enqueue a run from a step, without an ownership check. The caller must have made one."""
    name = job.declaration.name
    enqueue_one(name, job.options, encoded(name, ((), kwargs)))


def omitting_locale() -> AbstractContextManager[None]:
    """Enqueue the block's runs without the caller's language and time zone."""
    return inheriting_context(capture_without_locale())


@contextmanager
def default_locale() -> Iterator[None]:
    """Ignore the language and time zone that the current run has inherited, if any."""
    headers = json.loads(get_run_context().run.headers)
    with ExitStack() as stack:
        if LANGUAGE_HEADER in headers:
            stack.enter_context(translation.override(django_settings.LANGUAGE_CODE))
        if TIMEZONE_HEADER in headers:
            stack.enter_context(timezone.override(None))
        yield


class OwnCheckpoint:
    """The checkpoint of the current step, which the step writes itself. See `call_self_recording()`."""

    def __init__(self, value: Any, error: BaseException | None, seconds: float) -> None:
        self._context = get_run_context()
        step = step_context()
        run = self._context.run
        title = f"the result of step {step.name!r}"
        self._params: dict[str, Any] = {
            "id": run.id,
            "token": run.token,
            "step": int(step.number or 0),
            "name": step.name,
            "output": serializer.encode(value, title, run.serialization) if error is None else None,
            "error": None if error is None else encode_error(error),
            "serialization": run.serialization,
            "seconds": seconds,
        }

    def write(self, statement: str = "insert_own_step", more: Mapping[str, Any] = {}) -> bool:
        """Insert the checkpoint and lock the run. Return False if an earlier call has committed it.

        Raise Superseded if the run is no longer ours, and CommittedBefore if the step has another outcome.
        """
        context = self._context
        params = self._params
        rows = fetch(statement, {**params, **more}, context.using)
        if not rows:
            raise Superseded(context.fence)
        is_new = rows[0][0]
        if is_new:
            return True
        stored = read_step(context.run.id, params["step"], context.using)
        if (stored.output, stored.error) != (params["output"], params["error"]):
            raise CommittedBefore
        return False


def call_self_recording(
    step: Step[..., Any],
    argument: Any,
    *,
    on_error: Callable[..., Any],
    expected: tuple[type[BaseException], ...],
) -> Any:
    """Call a step that returns a dict. An `OwnCheckpoint` that it writes overrides any later error.

    If it fails without one, `on_error` is called with the error and the step's arguments. It may return a
    value to record instead. Errors that are `expected` are logged as information.
    """
    context = required("call_self_recording()")
    declaration = step.declaration
    if context.is_dry_run or context.numbering.next in context.history:
        return step(argument)

    def begin() -> Operation:
        number, _ = context.begin_call(declaration.name, declaration.title)
        call = _SelfRecordingCall(context, number, declaration, (argument,), {})
        call.on_error = on_error
        call.expected = expected
        return call.execute()

    try:
        return perform(declaration.title, begin)
    except expected as error:  # This is a copy of the step's error.
        mark_as_expected(error)
        raise


class _SelfRecordingCall(RecordedStepCall):
    on_error: Callable[..., Any]
    expected: tuple[type[BaseException], ...]
    _stored: StoredCheckpoint | None = None

    def recover(self, error: BaseException) -> Operation:
        remember_outage(error, self.context.using)  # The lookup may replace the connection.
        rows = self.context.commit(self.build_lookup())
        if rows:
            self._stored = StoredCheckpoint(*rows[0])
            return False
        return (yield from super().recover(error))

    def report_failure(self, error: BaseException, delay: float | None) -> None:
        """Leave the report to `finish()`, because the error may not be the step's outcome."""

    def finish(self, value: Any, error: BaseException | None) -> Any:
        if error is None:
            return self._return(value)
        stored = self._stored
        args, kwargs = self.arguments
        if stored is None:
            token = step_here.set(self.build_context())
            try:
                value = self.on_error(error, *args, **kwargs)
            finally:
                step_here.reset(token)
            if value is not None:
                return self._return(value)
        if isinstance(error, self.expected):
            mark_as_expected(error)
        super().report_failure(error, None)
        if stored is None:
            return super().finish(None, error)
        return replayed(stored) if stored.error is None else raised(error, stored.error, self.number)

    def submit_checkpoint(self, checkpoint: Checkpoint) -> None:
        self.context.record(checkpoint, is_last=checkpoint.error is None and not self.has_recorded_attempts)

    def _return(self, value: Mapping[str, Any]) -> Any:
        if RETRIED_ERROR in value:
            self.record_single_failure(value[RETRIED_ERROR])
        self.failures = 0
        return super().finish(value, None)


def retry_later(step: str, due: float, error: str) -> None:
    """Delay the run until the Unix time `due`, and then put it at the back of its queue.

    In a replay, return at once, because the run is due or an operator has started it early. After a crash,
    the delay may not have been stored, so the rest of it is applied.
    """
    context = required("retry_later()")
    run = context.run
    seconds = to_seconds("the delay of a retry", max(due - time.time(), 0))
    is_replay = context.numbering.last in context.history
    context.take_number()  # A worker of version 0.4.0 records a sleep here.
    if not is_replay:
        facts = {"step": step, "attempt": run.attempt + 1, "max_attempts": None, "next_in": seconds}
        cause = serializer.decode_error(error)
        report(Span("step.failed", facts | {"id": run.id, "workflow": run.name}, 0.0, cause))
    elif not (run.crashes and seconds) or context.is_dry_run or context.numbering.next in context.history:
        return
    is_short = seconds <= settings().suspend_after
    if is_short and not context.in_worker:  # drain() waits for a short sleep.
        time.sleep(seconds)
        seconds = 0.0
    raise Deferral(Deferred(seconds, failures=1, forgiven=run.claims, error=error, is_short_sleep=is_short))
