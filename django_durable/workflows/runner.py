"""Executes one claimed run to its outcome, and hands the outcome to the recorder."""

from __future__ import annotations

import logging
import time
from functools import partial
from typing import Any

from asgiref.sync import async_to_sync

from django_durable.claimed_run import (
    Deferred,
    NoLongerOwned,
    Outcome,
    Parked,
    Run,
    Waiting,
)
from django_durable.conf import settings
from django_durable.database import routing
from django_durable.database.outages import note_connection, through_outages
from django_durable.exceptions import (
    Refused,
    UnknownPatch,
    UnknownSerialization,
    UnknownWorkflow,
    WorkflowParked,
)
from django_durable.payloads import serializer
from django_durable.registry import WorkflowDeclaration, workflows
from django_durable.runs.checkpoints import Ending, Recorder, StoredCheckpoint
from django_durable.workflows.active_executions import Execution, Executions
from django_durable.workflows.blocking_calls import in_thread
from django_durable.workflows.calls_that_write import depth
from django_durable.workflows.context import AwaitOnLoop, WorkflowContext
from django_durable.workflows.execute_once import aexecute_once, execute_once
from django_durable.workflows.history import HistoryCache, read_topics
from django_durable.workflows.missing_code import Deferrals
from django_durable.workflows.steps import call_step
from django_durable.workflows.task_outcomes import afinish_task, finish_task, finishes_task

DELAY_AFTER_CRASH = 5.0  # seconds to defer a run whose execution crashed without an outcome
DELAY_AFTER_REFUSAL = 5.0  # and one whose change of status a signal receiver refused
NOT_NOW = (UnknownPatch, UnknownWorkflow, UnknownSerialization, Refused)

logger = logging.getLogger("django_durable.outcomes")
worker_logger = logging.getLogger("django_durable.worker")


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
        """Execute a run that the caller need not follow."""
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
        """Call the body until it has an outcome. Only a wait for a message, event or run is written here.

        Raises UnknownSerialization, or Refused if a signal receiver rejects a suspend or a retry.
        """
        run = execution.run
        note_connection(self.using)
        if declaration.is_async:
            return async_to_sync(self._acall)(execution, declaration)
        history = self._history(run) if execution.history is None else execution.history
        open_blocks = depth(self.using) if self.recorder.blocks else 0  # a worker's thread begins with none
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
        return through_outages(lambda: self._histories.read(run.id), self.using)

    def _history_and_topics(
        self, run: Run, known: dict[int, StoredCheckpoint] | None = None
    ) -> tuple[dict[int, StoredCheckpoint], frozenset[str]]:
        history = known or self._history(run)
        # read the topics last: a later message wakes the run, and an earlier one is in this result
        return history, through_outages(lambda: read_topics(run.id, self.using), self.using)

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
        if isinstance(reason, Refused):  # a signal receiver rejected a suspend or a retry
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
