"""Executes a claimed run and tracks it until its outcome is written.

Receivers of `task_finished` are called where the task ran, never on the thread that writes the results of all
runs.
"""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import Callable, Iterable
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from typing import Any

from asgiref.sync import async_to_sync

from django_durable.conf import settings
from django_durable.core.run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    Fence,
    NoLongerOwned,
    Outcome,
    Parked,
    Run,
    Wait,
    Waiting,
)
from django_durable.database import routing
from django_durable.database.retry import is_outage, retry_on_outage, wait_for_database, watch_connection
from django_durable.diagnostics.starvation import warn_of_starvation
from django_durable.exceptions import (
    ContinuedAsNew,
    Refused,
    Superseded,
    Suspended,
    UnknownPatch,
    UnknownSerialization,
    UnknownWorkflow,
    WorkflowParked,
)
from django_durable.instrumentation import Span, report
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.registry import WorkflowDeclaration, workflows
from django_durable.runs.checkpoints import Ending, Recorder, StoredCheckpoint
from django_durable.runs.ownership import track
from django_durable.runs.tasks import find_task, send_finished_for_row
from django_durable.runs.waits import SuspendResult, suspend
from django_durable.workflows.body import Arguments, acall_body, call_body, due_of
from django_durable.workflows.calls.base import depth
from django_durable.workflows.calls.enqueues import mark_suspended
from django_durable.workflows.calls.versioning import restart
from django_durable.workflows.outcome import Deferrals, outcome_of
from django_durable.workflows.replay.history import HistoryCache, read_topics
from django_durable.workflows.runtime import telemetry
from django_durable.workflows.runtime.context import AwaitOnLoop, WorkflowContext
from django_durable.workflows.runtime.threads import in_thread
from django_durable.workflows.steps.call import call_step

DELAY_AFTER_CRASH = 5.0  # seconds to defer a run whose execution crashed without an outcome
DELAY_AFTER_REFUSAL = 5.0  # seconds to defer a run whose transition a signal receiver rejected
NOT_NOW = (UnknownPatch, UnknownWorkflow, UnknownSerialization, Refused)

logger = logging.getLogger("django_durable.outcomes")
worker_logger = logging.getLogger("django_durable.worker")


class Execution:
    """One claim of a run.

    After the outcome's write, `on_written` is called with the execution and whether it still owned the run.
    """

    outcome: Outcome  # set when the body has ended

    def __init__(
        self,
        run: Run,
        on_written: Callable[[Execution, bool], None] = lambda execution, held: None,
        history: dict[int, StoredCheckpoint] | None = None,
    ) -> None:
        self.run = run
        self.fence = run.fence
        # Keep the witnesses alive for the outcome, which is written after the body has ended.
        self.witnesses = track(self.fence)
        self.history = history if run.has_history else {}  # None if it hasn't been read yet
        self.due = due_of(run)
        self.is_stopped = False
        self.span = Span("workflow", {"workflow": run.name, "id": run.id, "queue": run.queue})
        self._on_written = on_written
        self._context: WorkflowContext | None = None
        self._task: asyncio.Task[Any] | None = None
        self._is_cancelled = False
        self._sentry_scope: Any = None

    def enter_body(self, context: WorkflowContext) -> None:
        """Register the body that is called next, so that `stop()` can reach it until `leave_body()`."""
        self._sentry_scope = telemetry.get_sentry_scope()
        self._context = context
        self._task = asyncio.current_task() if context.is_async else None
        if self.is_stopped:
            self.stop()

    def leave_body(self) -> None:
        if self._is_cancelled and self._task is not None:
            self._task.uncancel()
        self._context = self._task = None
        self._is_cancelled = False

    def stop(self) -> None:
        """Make the body's durable calls raise Superseded, and cancel it if it is async. Thread-safe."""
        self.is_stopped = True
        context, task = self._context, self._task
        if context is not None:
            context.broken_by = context.broken_by or Superseded(self.fence)
        if task is not None:
            with suppress(RuntimeError):  # The loop is closed, so the body has already ended.
                task.get_loop().call_soon_threadsafe(self._cancel)

    def written(self, held: bool) -> None:
        """Report the outcome after its write. `held` says whether the execution still owned the run.

        The outcome isn't logged any earlier, so that the logs never show one that was not written.
        """
        self.span.facts["outcome"] = self.outcome if held else NoLongerOwned()
        try:
            self._on_written(self, held)
        finally:
            if self.span.error is None and isinstance(self.outcome, Failed):
                with telemetry.use_sentry_scope(self._sentry_scope):
                    report(self.span)
            elif self.span.error is None:
                report(self.span)

    def crashed(self, error: BaseException, seconds: float) -> None:
        """Report that the execution ended without an outcome."""
        self.span.error, self.span.seconds = error, seconds
        report(self.span)

    def _cancel(self) -> None:
        """Cancel the body's task. Call this only on its loop."""
        if self._task is not None and not self._is_cancelled:
            self._is_cancelled = True
            self._task.cancel()


class Executions(set[Execution]):
    """The executions whose bodies are running. Other threads change the set, so its methods read a copy."""

    @property
    def fences(self) -> set[Fence]:
        return {execution.fence for execution in self.copy()}

    def stop(self, fences: Iterable[Fence]) -> None:
        """Stop these executions at their next await or durable call."""
        lost = set(fences)
        for execution in self.copy():
            if execution.fence in lost:
                execution.stop()


def execute_once(
    context: WorkflowContext, declaration: WorkflowDeclaration, execution: Execution
) -> Outcome | None:
    """Call the body once and return the outcome.

    Return None if the body must be called again, because of an outage or because its wait is already over.
    """
    arguments = Arguments(context.run, declaration.check_call)
    execution.enter_body(context)
    try:
        value = call_body(context, declaration, arguments)
    except BaseException as error:
        execution.leave_body()
        if error is arguments.error:
            return _reject_arguments(context, error)
        return _conclude(context, declaration, error=error)
    execution.leave_body()
    return _conclude(context, declaration, value)


async def aexecute_once(
    context: WorkflowContext, declaration: WorkflowDeclaration, execution: Execution
) -> Outcome | None:
    arguments = Arguments(context.run, declaration.check_call)
    value, error = None, None
    execution.enter_body(context)
    try:
        value = await acall_body(context, declaration, arguments)
    except BaseException as raised:
        error = raised
    execution.leave_body()
    try:
        if error is None and serializer.is_plain(value, context.run.serialization):
            return _conclude(context, declaration, value)
        if error is not None and error is arguments.error:
            return await in_thread(partial(_reject_arguments, context, error))
        return await in_thread(partial(_conclude, context, declaration, value, error))
    finally:
        del error  # Break the reference cycle between this frame and the traceback.


def _reject_arguments(context: WorkflowContext, error: BaseException) -> Outcome | None:
    """Fail a run whose arguments are unusable, without a retry.

    Return None instead if an outage prevented a model instance from loading.
    """
    if isinstance(error, UnknownSerialization):
        raise error
    if not is_outage(error, context.using):
        return Failed(serializer.encode_error(error), error)
    wait_for_database(context.using)
    return None


def _conclude(
    context: WorkflowContext,
    declaration: WorkflowDeclaration,
    value: Any = None,
    error: BaseException | None = None,
) -> Outcome | None:
    """Turn the body's value or error into an outcome. Return None if the body must be called again."""
    run = context.run
    if error is None:
        try:
            return Completed(
                serializer.encode(value, f"the result of workflow {run.name!r}", run.serialization)
            )
        except BaseException as refused:
            error = refused
    if isinstance(error, Suspended):
        mark_suspended(context)
        return _leave(run, error.wait, context.using)
    if isinstance(error, UnknownPatch):
        raise error
    if isinstance(error, ContinuedAsNew):
        return restart(run, error, context.using)
    if not context.lost_connections.wait(error):
        return outcome_of(error, context, declaration)
    return None


def _leave(run: Run, wait: Wait, using: str) -> Outcome | None:
    if wait.is_sleep:
        return Waiting(wait)
    match retry_on_outage(lambda: suspend(run.fence, wait, using), using):
        case SuspendResult.HAS_COME:
            return None
        case SuspendResult.SUPERSEDED:
            return NoLongerOwned()
    retry_on_outage(lambda: warn_of_starvation(run, wait.runs, using), using)
    return Waiting(wait, is_written=True)


def finishes_task(execution: Execution, outcome: Outcome) -> bool:
    """Return whether the run is a task and this outcome is its final one."""
    is_final = isinstance(outcome, Completed | Failed | Cancelled | Parked)
    return is_final and find_task(execution.run.name) is not None


def finish_task(execution: Execution, outcome: Outcome, recorder: Recorder, using: str) -> Outcome:
    """Write the final outcome of a task and send `task_finished`."""
    if (written := _write(execution, outcome, recorder)) is not None:
        _notify(execution, written.result(), using)
    return outcome


async def afinish_task(execution: Execution, outcome: Outcome, recorder: Recorder, using: str) -> Outcome:
    """Finish an async task without blocking the event loop; see `finish_task`."""
    if (written := _write(execution, outcome, recorder)) is not None:
        held = await asyncio.wrap_future(written)
        await in_thread(partial(_notify, execution, held, using))
    return outcome


def _write(execution: Execution, outcome: Outcome, recorder: Recorder) -> Future[bool] | None:
    """Hand the outcome to the recorder. Return a future for the write, or None if no wait is needed."""
    execution.outcome = outcome
    ending, task = Ending(execution.fence, outcome), find_task(execution.run.name)
    assert task is not None

    def log_and_report(held: bool) -> None:
        try:
            if held:
                task.log_finished(execution.run)
        finally:
            execution.written(held)

    if task.only_logs(execution.run, outcome):
        recorder.end(ending, log_and_report)
        return None
    written: Future[bool] = Future()
    # Mark the future as running, so that a cancelled waiter can't cancel it before the recorder sets it.
    written.set_running_or_notify_cancel()
    recorder.end(ending, written.set_result)
    return written


def _notify(execution: Execution, held: bool, using: str) -> None:
    """Send `task_finished`, then report the run as done, so that an exiting worker waits for receivers."""
    stored = WorkflowStatus.objects.using(using).filter(pk=execution.run.id)
    try:
        if held and (row := retry_on_outage(stored.first, using)) is not None:
            cause = execution.outcome.cause if isinstance(execution.outcome, Failed) else None
            send_finished_for_row(row, cause)
    finally:
        execution.written(held)


class Runner:
    """Executes claimed runs; every write goes through `recorder`."""

    def __init__(self, recorder: Recorder, using: str, await_on_loop: AwaitOnLoop | None = None) -> None:
        self.recorder = recorder
        self.using = using
        self._await_on_loop = await_on_loop
        self.deferrals = Deferrals()
        self._histories = HistoryCache(using)
        self.executions = Executions()

    def run(self, run: Run) -> Outcome:
        """Execute a run without a completion callback."""
        with routing.DatabaseScope(self.using):
            return self.execute(Execution(run))

    def execute(self, execution: Execution) -> Outcome:
        """Execute the run and hand its outcome to the recorder. Errors of the body are not raised.

        The run's database must be the current one.
        """
        run, began = execution.run, time.monotonic()
        self.executions.add(execution)
        try:
            outcome = _parked(run) or self._call(execution, workflows.get(run.name))
        except NOT_NOW as reason:
            outcome = self._put_off(run, reason)
        except BaseException as error:
            execution.crashed(error, time.monotonic() - began)
            raise
        finally:
            self.executions.discard(execution)
            execution.span.seconds = time.monotonic() - began
        if finishes_task(execution, outcome):
            return finish_task(execution, outcome, self.recorder, self.using)
        return self._end(execution, outcome)

    async def aexecute(self, execution: Execution) -> Outcome:
        """Execute an async run on the shared event loop; see `execute`."""
        run, began = execution.run, time.monotonic()
        self.executions.add(execution)
        try:
            outcome = _parked(run) or await self._acall(execution, workflows.get(run.name))
        except NOT_NOW as reason:
            outcome = self._put_off(run, reason)
        except BaseException as error:
            execution.crashed(error, time.monotonic() - began)
            raise
        finally:
            self.executions.discard(execution)
            execution.span.seconds = time.monotonic() - began
        if finishes_task(execution, outcome):
            return await afinish_task(execution, outcome, self.recorder, self.using)
        return self._end(execution, outcome)

    def defer_crashed(self, execution: Execution, error: BaseException) -> None:
        """Log an execution that crashed without an outcome, and defer its run."""
        run = execution.run
        extra = {"event": "slot_error", "workflow_id": run.id, "workflow": run.name}
        worker_logger.critical(
            "the execution of workflow %r crashed: %r", run.id, error, exc_info=error, extra=extra
        )
        self._end(execution, Deferred(DELAY_AFTER_CRASH, keeps_position=True))

    def _call(self, execution: Execution, declaration: WorkflowDeclaration) -> Outcome:
        """Call the body until it has an outcome.

        The only outcome written here is a wait for a message, an event or another run. This may raise
        UnknownSerialization, or Refused if a signal receiver rejects a suspension or a retry.
        """
        run = execution.run
        watch_connection(self.using)
        if declaration.is_async:
            return async_to_sync(self._acall)(execution, declaration)
        history = self._history(run) if execution.history is None else execution.history
        # A worker's thread starts with no open atomic block, so it needn't be checked.
        open_blocks = depth(self.using) if self.recorder.blocks else 0
        context = None
        while not execution.is_stopped:
            context = self._context(
                execution, history, context, await_on_loop=self._await_on_loop, atomic_depth=open_blocks
            )
            outcome = execute_once(context, declaration, execution)
            if outcome is not None:
                return outcome
            history = self._history(run)
        return NoLongerOwned()

    async def _acall(self, execution: Execution, declaration: WorkflowDeclaration) -> Outcome:
        """Call an async body until it has an outcome. Database work runs on a thread."""
        run = execution.run
        read = partial(self._history_and_topics, run)
        history, topics = await in_thread(partial(read, execution.history)) if run.has_history else ({}, None)
        context = None
        while not execution.is_stopped:
            context = self._context(execution, history, context, is_async=True, topics=topics)
            outcome = await aexecute_once(context, declaration, execution)
            if outcome is not None:
                return outcome
            history, topics = await in_thread(read)
        return NoLongerOwned()

    def _history(self, run: Run) -> dict[int, StoredCheckpoint]:
        return retry_on_outage(lambda: self._histories.read(run.id), self.using)

    def _history_and_topics(
        self, run: Run, known: dict[int, StoredCheckpoint] | None = None
    ) -> tuple[dict[int, StoredCheckpoint], frozenset[str]]:
        history = known or self._history(run)
        # Read the topics last. A message that arrived earlier shows up in this result, and one that arrives
        # later wakes the run.
        return history, retry_on_outage(lambda: read_topics(run.id, self.using), self.using)

    def _context(
        self,
        execution: Execution,
        history: dict[int, StoredCheckpoint],
        last: WorkflowContext | None,
        **fields: Any,
    ) -> WorkflowContext:
        context = WorkflowContext(
            execution.run, history, self.recorder, self.using, call_step, execution.due, **fields
        )
        if last is not None:
            context.lost_connections = last.lost_connections
        return context

    def _end(self, execution: Execution, outcome: Outcome) -> Outcome:
        execution.outcome = outcome
        if isinstance(outcome, Waiting) and outcome.is_written:
            execution.written(True)
        else:
            self.recorder.end(Ending(execution.fence, outcome), execution.written)
        return outcome

    def _put_off(self, run: Run, reason: BaseException) -> Outcome:
        if isinstance(reason, Refused):  # A signal receiver rejected a suspension or a retry.
            return _tried_later(run, reason)
        return self.deferrals.leave_to_others(run, reason)


def _parked(run: Run) -> Outcome | None:
    """Return `Parked` if the run was claimed too often, else None."""
    if run.claims <= settings().max_recovery_attempts + 1:
        return None
    return Parked(serializer.encode_error(WorkflowParked(run.id)))


def _tried_later(run: Run, refusal: Refused) -> Outcome:
    extra = {"event": "refused", "workflow_id": run.id, "verb": refusal.verb}
    logger.error("%s; it is tried again later", refusal, exc_info=refusal, extra=extra)
    return Deferred(DELAY_AFTER_REFUSAL, forgiven=1)
