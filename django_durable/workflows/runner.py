"""Executes a claimed run and tracks it until its outcome is written.

Receivers of `task_finished` are called where the task ran, never on the thread that writes the results of all
runs.
"""

from __future__ import annotations

import asyncio
import logging
import math
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, wait
from contextlib import suppress
from functools import partial
from typing import Any
from weakref import WeakValueDictionary

from asgiref.sync import async_to_sync

from django_durable import compat
from django_durable.conf import settings
from django_durable.core.run import (
    ANOTHER_WORKER,
    END_OF_PAUSE,
    Cancelled,
    Completed,
    Deferred,
    Failed,
    NoLongerOwned,
    Outcome,
    Parked,
    Run,
    Waiting,
)
from django_durable.database import routing
from django_durable.database.locks import wait_for_write
from django_durable.database.logins import LockedOut
from django_durable.database.losses import forget_losses
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import Refused, Superseded, Suspended, WorkerStopping, WorkflowParked
from django_durable.instrumentation import Span, get_sentry_scope, report, use_sentry_scope
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.registry import workflows
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.tasks import BaseTaskDeclaration, find_task, send_finished_for_row
from django_durable.runs.writer import Writer
from django_durable.runs.writes import ChildrenRejected, Ending
from django_durable.workflows.body import Body
from django_durable.workflows.calls.base import depth
from django_durable.workflows.faults import is_deploy_error
from django_durable.workflows.follow_ups import bring_up_to_date, is_outdated
from django_durable.workflows.outcome import Deferrals, conclude
from django_durable.workflows.replay.history import HistoryCache, read_topics
from django_durable.workflows.runtime.context import AwaitOnLoop, WorkflowContext
from django_durable.workflows.runtime.event_loop import OwnLoopNeeded, WorkflowLoop, call_on_new_loop
from django_durable.workflows.runtime.guards import watch_connections
from django_durable.workflows.runtime.threads import in_thread
from django_durable.workflows.steps.call import call_step

DELAY_AFTER_CRASH = 5.0  # seconds to defer a run whose execution crashed without an outcome
DELAY_AFTER_REFUSAL = 5.0  # seconds to defer a run whose transition a signal receiver rejected
FINAL = (Completed, Failed, Cancelled, Parked)

Checkpoints = dict[int, StoredCheckpoint]

logger = logging.getLogger("django_durable.outcomes")
worker_logger = logging.getLogger("django_durable.worker")


class Execution:
    """One execution of a run, from when a worker claims it until its outcome is written.

    Use it as a context manager around the workflow function, so that `stop()` can interrupt that function.
    """

    outcome: Outcome  # set when the body has ended

    def __init__(
        self,
        run: Run,
        on_written: Callable[[Execution, bool], None] = lambda execution, was_owned: None,
        history: Checkpoints | None = None,
        *,
        has_spare_slot: bool = False,
    ) -> None:
        self.run = run
        self.has_spare_slot = has_spare_slot  # whether its claim left a slot free, in which a child could run
        self.fence = run.fence
        self.history = history if run.has_history else {}  # None if it hasn't been read yet
        self.due = None  # the run's deadline on this process's monotonic clock
        if run.deadline_us is not None:
            self.due = time.monotonic() + (run.deadline_us - run.started_us) / 1_000_000
        self.started_at: float | None = None  # on the monotonic clock; None if it isn't running
        self.is_stopped = False
        self._is_cancelled = False
        self._has_crashed = False
        self.context: WorkflowContext | None = None
        self.last_context: WorkflowContext | None = None  # outlasts its body, for the wait after an outage
        self._task: asyncio.Task[Any] | None = None
        self._seconds = 0.0
        self._sentry_scope: Any = None
        self._on_written = on_written

    def __enter__(self) -> None:
        self._sentry_scope = get_sentry_scope()
        if self.context is not None and self.context.is_async:
            self._task = asyncio.current_task()
        if self.is_stopped:
            self.stop()

    def __exit__(self, *_: object) -> None:
        if self._is_cancelled and self._task is not None:
            self._task.uncancel()
        self.context = None
        self._task = None
        self._is_cancelled = False

    def stop(self) -> None:
        """Stop the workflow function by making its durable calls raise Superseded.

        An async function is also cancelled. Any thread may call this.
        """
        self.is_stopped = True
        context = self.last_context
        task = self._task
        if context is not None:
            context.broken_by = context.broken_by or Superseded(self.fence)
        if task is not None:
            with suppress(RuntimeError):  # The loop is closed, so the body has already ended.
                task.get_loop().call_soon_threadsafe(self._cancel)

    def end(self, crash: BaseException | None = None) -> None:
        """Record how long the run executed, and report `crash` if an unexpected exception ended it."""
        self.last_context = None
        if self.started_at is not None:
            self._seconds = time.monotonic() - self.started_at
            self.started_at = None
        if crash is not None:
            self._has_crashed = True
            self._report(None, crash)

    def written(self, was_owned: bool) -> None:
        """Call `on_written`, and report the run's outcome to the logs and metrics.

        `was_owned` is False if the outcome wasn't stored because this worker had lost the run.
        """
        try:
            self._on_written(self, was_owned)
        finally:
            if self._has_crashed:
                pass  # The crash has been reported in place of the outcome.
            elif was_owned and isinstance(self.outcome, Failed):
                with use_sentry_scope(self._sentry_scope):
                    self._report(self.outcome)
            else:
                self._report(self.outcome if was_owned else NoLongerOwned())

    def _report(self, outcome: Outcome | None, error: BaseException | None = None) -> None:
        facts = {"workflow": self.run.name, "id": self.run.id, "queue": self.run.queue, "outcome": outcome}
        report(Span("workflow", facts, self._seconds, error))

    def _cancel(self) -> None:
        """Cancel the workflow function's task. Call this only on its loop."""
        if self._task is not None and not self._is_cancelled:
            self._is_cancelled = True
            self._task.cancel()


class Runner:
    """Executes the runs that a worker has claimed. `writer` stores their checkpoints and outcomes."""

    def __init__(
        self, writer: Writer, using: str, await_on_loop: AwaitOnLoop | None = None, *, in_worker: bool = False
    ) -> None:
        self.writer = writer
        self.using = using
        self.in_worker = in_worker
        self.deferrals = Deferrals()
        self.stopping = threading.Event()  # set once the worker shuts down
        self.steps_begin_until = math.inf  # the monotonic time after which a stopping worker begins no step
        self.paused_names: tuple[str, ...] = ()  # A worker keeps these up to date.
        self._await_on_loop = await_on_loop
        self._histories = HistoryCache(using)
        self._executions: WeakValueDictionary[str, Execution] = WeakValueDictionary()  # the last of each run
        self._end_futures: dict[str, Future[None]] = {}

    def run(self, run: Run) -> Outcome:
        """Execute a claimed run on this runner's database, and return its outcome."""
        with routing.DatabaseScope(self.using):
            return self.execute(Execution(run))

    def execute(self, execution: Execution) -> Outcome:
        """Execute the run, submit its outcome to be stored, and return that outcome.

        An error of the workflow function becomes an outcome instead of being raised. The run's database must
        be the current one.
        """
        try:
            outcome: Outcome | None = self._begin(execution)
            if outcome is None:
                outcome = self._call(execution)
        except BaseException as error:
            outcome = self._defer_or_raise(execution, error)
        written = self._end(execution, outcome)
        if written is not None:
            wait_for_write(
                lambda seconds: wait([written], seconds).done, lambda: execution.fence in self.writer.blocked
            )
            self._send_task_finished(execution, written.result())
        return outcome

    async def aexecute(self, execution: Execution) -> Outcome:
        """Execute an async run on the shared event loop; see `execute`."""
        try:
            outcome: Outcome | None = self._begin(execution)
            if outcome is None:
                outcome = await self._acall(execution)
        except BaseException as error:
            outcome = self._defer_or_raise(execution, error)
        if _is_stored(outcome):
            # The worker learns of the end at once, and may send a query to notify other workers.
            await in_thread(partial(self._end, execution, outcome))
            return outcome
        written = self._end(execution, outcome)
        if written is not None:
            was_owned = await asyncio.wrap_future(written)
            await in_thread(partial(self._send_task_finished, execution, was_owned))
        return outcome

    def defer_crashed(self, execution: Execution, error: BaseException) -> None:
        """Log an unexpected error that left a run without an outcome, and requeue the run with a delay."""
        run = execution.run
        extra = {"event": "slot_error", "workflow_id": run.id, "workflow": run.name}
        worker_logger.critical(
            "The execution of run %r crashed: %r", run.id, error, exc_info=error, extra=extra
        )
        self._end(execution, Deferred(DELAY_AFTER_CRASH, keeps_position=True))

    def _begin(self, execution: Execution) -> Parked | Deferred | None:
        """Note the start time, and check whether the claimed run may execute. Return None if it may.

        Otherwise return the run's outcome: `Deferred` if this worker is still executing it from an earlier
        claim, or `Parked` (quarantined) if it has crashed too often.
        """
        execution.started_at = time.monotonic()
        run = execution.run
        previous = self._executions.get(run.id) if run.crashes else None
        if previous is not None and previous.started_at is not None:
            # This worker was presumed dead, perhaps while its machine slept, but is still executing the run.
            return Deferred(DELAY_AFTER_CRASH, forgiven=1, keeps_position=True, is_short_sleep=True)
        self._executions[run.id] = execution
        if run.crashes and run.crashes > settings().max_recovery_attempts:
            return Parked(serializer.encode_error(WorkflowParked(run.id)))
        return None

    def _call(self, execution: Execution) -> Outcome:
        """Call the workflow function, repeatedly if necessary, and return the run's outcome."""
        declaration = workflows.get(execution.run.name)
        forget_losses(self.using)
        if declaration.is_async:
            return self._call_on_loop(execution)
        history = self._read_history(execution.run) if execution.history is None else execution.history
        context = None
        open_blocks = 0 if self.in_worker else depth(self.using)
        while not execution.is_stopped:
            context = self._create_context(execution, history, context)
            context.await_on_loop = self._await_on_loop
            context.atomic_depth = open_blocks
            body = Body(context, declaration)
            try:
                if is_outdated(context, declaration):
                    bring_up_to_date(context, declaration)
                with execution:
                    value = body.call()
            except BaseException as error:
                outcome = conclude(body, error=error)
            else:
                outcome = conclude(body, value)
            if outcome is not None:
                return outcome
            # Replay at once: an outage interrupted the function, its wait ended before the run could be
            # suspended, or its children were rejected because their ids already exist.
            history = self._read_history(execution.run)
        return NoLongerOwned()

    def _call_on_loop(self, execution: Execution) -> Outcome:
        """Call an async workflow from sync code, as `drain()` does. Its queries run on this thread."""
        watch_connections()
        if compat.get_waiting_loop() is not None:
            # Use the loop of the async test if possible, because the project's clients may be bound to it.
            with suppress(OwnLoopNeeded):
                return async_to_sync(self._acall)(execution)
            execution.run = execution.run._replace(has_history=True)
            execution.history = None
        return call_on_new_loop(partial(self._acall, execution))

    async def _acall(self, execution: Execution) -> Outcome:
        """Call an async workflow until it has an outcome; see `_call`. Database work runs on a thread."""
        run = execution.run
        declaration = workflows.get(execution.run.name)
        read = partial(self._read_history_and_topics, run)
        history: Checkpoints = {}
        topics = None
        if run.has_history:
            history, topics = await in_thread(partial(read, execution.history))
        context = None
        while not execution.is_stopped:
            context = self._create_context(execution, history, context)
            context.is_async = True
            context.is_on_other_loop = not isinstance(asyncio.get_running_loop(), WorkflowLoop)
            if context.is_on_other_loop and context.deliveries.timers.has_expired_record():
                raise OwnLoopNeeded
            if topics is not None:
                context.mailbox.topics = topics
            body = Body(context, declaration)
            value = None
            error = None
            try:
                if is_outdated(context, declaration):
                    await in_thread(partial(bring_up_to_date, context, declaration))
                with execution:
                    value = await body.acall()
            except BaseException as raised:
                error = raised
            try:
                if context.branches.has_other_timers and isinstance(error, Suspended):
                    raise OwnLoopNeeded
                if error is None and serializer.is_plain(value, context.run.serialization):
                    outcome = conclude(body, value)
                else:
                    outcome = await in_thread(partial(conclude, body, value, error))
            finally:
                del error  # Break the reference cycle between this frame and the traceback.
            if outcome is not None:
                return outcome
            history, topics = await in_thread(read)
        return NoLongerOwned()

    def _read_history(self, run: Run) -> Checkpoints:
        return retry_on_outage(lambda: self._histories.read(run.id), self.using)

    def _read_history_and_topics(
        self, run: Run, known: Checkpoints | None = None
    ) -> tuple[Checkpoints, frozenset[str]]:
        history = known
        if not history:
            history = self._read_history(run)
        # Read the topics last. A message that arrived earlier shows up in this result, and one that arrives
        # later wakes the run.
        return history, retry_on_outage(lambda: read_topics(run.id, self.using), self.using)

    def _create_context(
        self, execution: Execution, history: Checkpoints, previous: WorkflowContext | None
    ) -> WorkflowContext:
        context = WorkflowContext(execution.run, history, self.writer, self.using, call_step)
        if previous is not None:
            self.writer.resume(execution.fence)
            context.lost_connections = previous.lost_connections
            context.numbering.is_taskless = previous.numbering.is_taskless
            is_rejected = isinstance(previous.broken_by, ChildrenRejected)
            context.batches_children = previous.batches_children and not is_rejected
        context.claimed_at = execution.started_at or context.began
        context.due = execution.due
        context.stopping = self.stopping
        context.in_worker = self.in_worker
        context.get_gate_wait = partial(self._get_gate_wait, execution.run.name)
        context.end_futures = self._end_futures if execution.has_spare_slot else None
        execution.context = context
        execution.last_context = context
        return context

    def _get_gate_wait(self, name: str) -> str | None:
        if name in self.paused_names:
            return END_OF_PAUSE
        return ANOTHER_WORKER if time.monotonic() >= self.steps_begin_until else None

    def _defer_or_raise(self, execution: Execution, error: BaseException) -> Outcome:
        """Return an outcome that defers the run if `error` means that it can continue later or elsewhere.

        Report any other error as a crash, and raise it.
        """
        if isinstance(error, LockedOut):
            return Deferred(0, forgiven=1, keeps_position=True)
        if isinstance(error, WorkerStopping):
            return Deferred(0, keeps_position=True)  # This counts as a crash: the run may be the cause.
        if is_deploy_error(error, execution.run):
            return self.deferrals.leave_to_others(execution.run, error)
        if isinstance(error, Refused):  # A signal receiver rejected a suspension or a retry.
            extra = {"event": "refused", "workflow_id": execution.run.id, "verb": error.verb}
            logger.error("%s; the run will be retried later", error, exc_info=error, extra=extra)
            return Deferred(DELAY_AFTER_REFUSAL, forgiven=1)
        execution.end(crash=error)
        raise error

    def _end(self, execution: Execution, outcome: Outcome) -> Future[bool] | None:
        """Submit the run's outcome to be written to the database.

        If the caller must send `task_finished` afterwards, return a future that says whether the outcome was
        stored. Otherwise return None.
        """
        execution.end()
        execution.outcome = outcome
        ending = Ending(execution.fence, outcome)
        task = find_task(execution.run.name) if isinstance(outcome, FINAL) else None
        written: Future[bool] | None = None
        if _is_stored(outcome):
            execution.written(True)
        elif task is None:
            self.writer.end(ending, execution.written)
        elif task.only_logs(execution.run, outcome):
            self.writer.end(ending, partial(_log_task_finished, task, execution))
        else:
            written = Future()
            written.set_running_or_notify_cancel()  # Now a waiter that is cancelled can't cancel the future.
            self.writer.end(ending, written.set_result)
        ended = self._end_futures.pop(execution.run.id, None)
        if ended is not None:
            ended.set_result(None)
        return written

    def _send_task_finished(self, execution: Execution, was_owned: bool) -> None:
        """Send `task_finished` if the run's outcome was stored, then tell the worker that the run is done.

        The signal is sent first so that a worker that is shutting down waits for its receivers to return.
        """
        stored = WorkflowStatus.objects.using(self.using).filter(pk=execution.run.id)
        try:
            if not was_owned:
                return
            row = retry_on_outage(stored.first, self.using)
            if row is not None:
                cause = execution.outcome.cause if isinstance(execution.outcome, Failed) else None
                send_finished_for_row(row, cause)
        except LockedOut:
            logger.error("Could not send task_finished for %s without a connection", execution.run.id)
        finally:
            execution.written(was_owned)


def _is_stored(outcome: Outcome) -> bool:
    """Return whether the outcome is a suspension that has already been committed."""
    return isinstance(outcome, Waiting) and outcome.is_written


def _log_task_finished(task: BaseTaskDeclaration, execution: Execution, was_owned: bool) -> None:
    try:
        if was_owned:
            task.log_finished(execution.run)
    finally:
        execution.written(was_owned)
