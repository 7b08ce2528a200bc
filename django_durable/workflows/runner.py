"""Executes one claimed run to its outcome, and hands the outcome to the recorder."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial
from typing import Any, NamedTuple

from asgiref.sync import async_to_sync

from django_durable.claimed_run import (
    Completed,
    Deferred,
    Failed,
    Outcome,
    Overtaken,
    Parked,
    Run,
    Wait,
    Waiting,
)
from django_durable.conf import settings
from django_durable.database import routing, statements
from django_durable.database.outages import await_database, is_outage, note_connection, through_outages
from django_durable.exceptions import (
    BegunAnew,
    Refused,
    Suspended,
    UnknownPatch,
    UnknownSerialization,
    UnknownWorkflow,
    WorkflowParked,
)
from django_durable.instrumentation import Span, instrument, report
from django_durable.payloads import serializer
from django_durable.payloads.model_references import looked_up_at_once
from django_durable.registry import WorkflowDeclaration, workflows
from django_durable.runs.step_record import Ending, Recorded, Recorder
from django_durable.runs.suspend_and_wake import SuspendResult, suspend, warn_of_starvation
from django_durable.workflows.blocking_calls import in_thread
from django_durable.workflows.call_body import acall_body, call_body, due_of
from django_durable.workflows.calls_that_write import depth
from django_durable.workflows.context import EventLoop, WorkflowContext
from django_durable.workflows.history import read_history, read_topics
from django_durable.workflows.lost_connections import LostConnections
from django_durable.workflows.missing_code import Deferrals
from django_durable.workflows.outcome import outcome_of
from django_durable.workflows.steps import call_step
from django_durable.workflows.stop import Execution, Executions, Stop


def _history_and_topics(run: Run, using: str) -> tuple[dict[int, Recorded], frozenset[str]]:
    # the topics last: a message that comes meanwhile wakes the run, and one that is known is looked for
    return _history(run, using, again=True), through_outages(lambda: read_topics(run.id, using), using)


def _history(run: Run, using: str, *, again: bool = False) -> dict[int, Recorded]:
    if not (run.has_history or again):
        return {}
    return through_outages(lambda: read_history(run.id, using), using)


def _execute_once(context: WorkflowContext, declaration: WorkflowDeclaration, stop: Stop) -> Outcome | None:
    """None: the body runs again at once, since the database was away or what it waits for is there."""
    given = _arguments(context, declaration)
    if not isinstance(given, Arguments):
        return given
    try:
        with stop.reaches(context):
            value = call_body(context, declaration, *given)
    except BaseException as error:
        return _conclude(context, declaration, error=error)
    return _conclude(context, declaration, value)


async def _aexecute_once(
    context: WorkflowContext, declaration: WorkflowDeclaration, stop: Stop
) -> Outcome | None:
    run = context.run
    read = partial(_arguments, context, declaration)
    given = read() if serializer.is_plain_text(run.input, run.serialization) else await in_thread(read)
    if not isinstance(given, Arguments):
        return given
    value, error = None, None
    try:
        with stop.reaches(context):
            value = await acall_body(context, declaration, *given)
    except BaseException as raised:
        error = raised
    try:
        if error is None and serializer.is_plain(value, run.serialization):
            return _conclude(context, declaration, value)
        return await in_thread(partial(_conclude, context, declaration, value, error))
    finally:
        del error  # whose traceback holds this frame


class Arguments(NamedTuple):
    """What the body is called with; read anew for each call, as a body may change what it is given."""

    args: tuple[Any, ...]
    kwargs: dict[str, Any]


def _arguments(context: WorkflowContext, declaration: WorkflowDeclaration) -> Arguments | Outcome | None:
    """Or the outcome of a run whose arguments cannot be read; None if the database was away meanwhile."""
    run = context.run
    try:
        with looked_up_at_once() if declaration.is_async else nullcontext():
            given = Arguments(*serializer.decode_call(run.input, run.serialization))
        declaration.check_call(*given)
    except UnknownSerialization:
        raise
    except BaseException as unreadable:
        if not is_outage(unreadable, context.using):
            return Failed(serializer.encode_error(unreadable), unreadable)
        await_database(context.using)  # a row that they refer to was looked up
        return None
    return given


def _conclude(
    context: WorkflowContext,
    declaration: WorkflowDeclaration,
    value: Any = None,
    error: BaseException | None = None,
) -> Outcome | None:
    """What the end of the body makes of its run."""
    run = context.run
    if error is None:
        try:
            return Completed(
                serializer.encode(value, f"the result of workflow {run.name!r}", run.serialization)
            )
        except BaseException as refused:
            error = refused
    if isinstance(error, Suspended):
        return _leave(run, error.wait, context.using)
    if isinstance(error, UnknownPatch):
        raise error
    if isinstance(error, BegunAnew):
        return _begin_anew(run, error, context.using)
    if not is_outage(error, context.using) or not context.lost_connections.allow_again(error):
        return outcome_of(error, context, declaration)
    return None


def _begin_anew(run: Run, given: BegunAnew, using: str) -> Outcome:
    """The run wakes at once, in whatever worker: other runs, and a worker that stops, come in between."""
    params = {**run.fence._asdict(), "id": run.id, "input": given.input, "serialization": given.serialization}
    held = through_outages(lambda: statements.fetch("update_begun_anew", params, using), using)
    return Waiting(Wait(until=run.started_at)) if held else Overtaken()


def _leave(run: Run, wait: Wait, using: str) -> Outcome | None:
    if wait.is_sleep:
        return Waiting(wait)
    match through_outages(lambda: suspend(run.fence, wait, using), using):
        case SuspendResult.HAS_COME:
            return None
        case SuspendResult.SUPERSEDED:
            return Overtaken()
    through_outages(lambda: warn_of_starvation(run, wait.runs, using), using)
    return Waiting(wait, is_written=True)


Told = Callable[[Outcome, bool], None]

SHORTEST_DEFERRAL = 5.0
LONGEST_DEFERRAL = 600.0
NOT_NOW = (UnknownPatch, UnknownWorkflow, UnknownSerialization, Refused)

logger = logging.getLogger("django_durable.outcomes")


class Runner:
    """Runs what a claim took; every write goes through `recorder`."""

    def __init__(self, recorder: Recorder, using: str, event_loop: EventLoop | None = None) -> None:
        self.recorder = recorder
        self.using = using
        self._event_loop = event_loop
        self._deferrals = Deferrals()
        self.executions = Executions()

    def run(self, run: Run, then: Told = lambda outcome, held: None) -> Outcome:
        """Execute `run` to its outcome and hand that to the recorder; raises nothing of the body's.

        `then` learns the outcome, and whether the run was still this execution's when it was written.
        The span of the execution is reported after that, so that no log calls an outcome one that is not.
        """
        with Execution(run, self.executions) as execution, routing.DatabaseScope(self.using):
            try:
                outcome = _parked(run) or self._execute(run, workflows.get(run.name), execution.stop)
            except NOT_NOW as reason:
                outcome = self._put_off(run, reason)
        self._end(run, outcome, then, execution.span)
        return outcome

    async def arun(self, run: Run, then: Told = lambda outcome, held: None) -> Outcome:
        """The same for a run with an async body, on the event loop that it shares with others."""
        with Execution(run, self.executions) as execution, routing.DatabaseScope(self.using):
            try:
                outcome = _parked(run) or await self._aexecute(run, workflows.get(run.name), execution.stop)
            except NOT_NOW as reason:
                outcome = self._put_off(run, reason)
        self._end(run, outcome, then, execution.span)
        return outcome

    def _execute(self, run: Run, declaration: WorkflowDeclaration, stop: Stop) -> Outcome:
        """The outcome, of which nothing is written but a wait for others.

        Raises UnknownSerialization, or Refused by a receiver that keeps the run from leaving or a retry.
        """
        note_connection(self.using)
        if declaration.is_async:
            return async_to_sync(self._aexecute)(run, declaration, stop)
        history, due = _history(run, self.using), due_of(run)
        lost = LostConnections(f"the body of {run.name}", run.id, self.using)
        while not stop.reason:
            context = WorkflowContext(run, history, self.recorder, self.using, call_step, lost, due=due)
            context.event_loop = self._event_loop
            if self.recorder.blocks:  # else this is a worker's thread, which begins outside of transactions
                context.atomic_depth = depth(self.using)
            outcome = _execute_once(context, declaration, stop)
            if outcome is not None:
                return outcome
            history = _history(run, self.using, again=True)
        return Overtaken()

    async def _aexecute(self, run: Run, declaration: WorkflowDeclaration, stop: Stop) -> Outcome:
        """The same for an async body. What may ask the database leaves the event loop for a thread."""
        due, read = due_of(run), partial(_history_and_topics, run, self.using)
        history, topics = await in_thread(read) if run.has_history else ({}, None)
        lost = LostConnections(f"the body of {run.name}", run.id, self.using)
        begun = partial(WorkflowContext, run, is_async=True, due=due, lost_connections=lost)
        while not stop.reason:
            context = begun(history, self.recorder, self.using, call_step, topics=topics)
            outcome = await _aexecute_once(context, declaration, stop)
            if outcome is not None:
                return outcome
            history, topics = await in_thread(read)
        return Overtaken()

    def _end(self, run: Run, outcome: Outcome, then: Told, span: Span) -> None:
        def written(held: bool) -> None:
            span.facts["outcome"] = outcome if held else Overtaken()
            try:
                then(outcome, held)
            finally:
                report(span)

        if isinstance(outcome, Waiting) and outcome.is_written:
            written(True)
        else:
            self.recorder.end(Ending(run.fence, outcome), written)

    def _put_off(self, run: Run, reason: BaseException) -> Outcome:
        if isinstance(reason, Refused):  # by a receiver: that the run leaves to wait, or goes on
            return _tried_later(run, reason)
        return self._left_to_others(run, reason)

    def _left_to_others(self, run: Run, not_here: BaseException) -> Outcome:
        """Another worker may have the code; each deferral is a tenth of the run's age, so it is never hot."""
        with instrument("workflow.unknown", workflow=run.name, id=run.id, problem=str(not_here)):
            age = (run.started_at - run.created_at).total_seconds()
        seconds = self._deferrals.after(max(age / 10, SHORTEST_DEFERRAL), time.monotonic())
        error = serializer.encode_error(not_here)
        return Deferred(min(seconds, LONGEST_DEFERRAL), forgiven=1, keeps_place=True, error=error)


def _parked(run: Run) -> Outcome | None:
    """The outcome of a run that was claimed too often."""
    if run.claims <= settings().max_recovery_attempts + 1:
        return None
    return Parked(serializer.encode_error(WorkflowParked(run.id)))


def _tried_later(run: Run, refusal: Refused) -> Outcome:
    extra = {"event": "refused", "workflow_id": run.id, "verb": refusal.verb}
    logger.error("%s; it is tried again later", refusal, exc_info=refusal, extra=extra)
    return Deferred(SHORTEST_DEFERRAL, forgiven=1)
