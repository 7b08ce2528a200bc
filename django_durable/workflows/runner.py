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
    # read the topics last: a later message wakes the run, and an earlier one is in this result
    return _history(run, using, again=True), through_outages(lambda: read_topics(run.id, using), using)


def _history(run: Run, using: str, *, again: bool = False) -> dict[int, Recorded]:
    if not (run.has_history or again):
        return {}
    return through_outages(lambda: read_history(run.id, using), using)


def _execute_once(context: WorkflowContext, declaration: WorkflowDeclaration, stop: Stop) -> Outcome | None:
    """Call the body once. Returns None to call it again, after an outage or a wait that is already over."""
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
        del error  # its traceback holds this frame


class Arguments(NamedTuple):
    """The arguments of a body. They are decoded for each call, as the body may mutate them."""

    args: tuple[Any, ...]
    kwargs: dict[str, Any]


def _arguments(context: WorkflowContext, declaration: WorkflowDeclaration) -> Arguments | Outcome | None:
    """Decode the run's arguments. Returns `Failed` if they are invalid, or None after an outage."""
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
        await_database(context.using)  # loading a model instance among them failed
        return None
    return given


def _conclude(
    context: WorkflowContext,
    declaration: WorkflowDeclaration,
    value: Any = None,
    error: BaseException | None = None,
) -> Outcome | None:
    """Turn the body's value or error into an outcome. Returns None to call the body again."""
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
    """Reset the run and suspend it for no time, so that other runs or a shutdown can come first."""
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
    """Executes claimed runs; every write goes through `recorder`."""

    def __init__(self, recorder: Recorder, using: str, event_loop: EventLoop | None = None) -> None:
        self.recorder = recorder
        self.using = using
        self._event_loop = event_loop
        self._deferrals = Deferrals()
        self.executions = Executions()

    def run(self, run: Run, then: Told = lambda outcome, held: None) -> Outcome:
        """Execute `run` and hand its outcome to the recorder. Errors of the body are not raised.

        `then` receives the outcome, and whether this execution still owned the run at the write. The span is
        reported after that, so that logs never show an outcome that was not written.
        """
        with Execution(run, self.executions) as execution, routing.DatabaseScope(self.using):
            try:
                outcome = _parked(run) or self._execute(run, workflows.get(run.name), execution.stop)
            except NOT_NOW as reason:
                outcome = self._put_off(run, reason)
        self._end(run, outcome, then, execution.span)
        return outcome

    async def arun(self, run: Run, then: Told = lambda outcome, held: None) -> Outcome:
        """Execute an async run on the shared event loop; see `run`."""
        with Execution(run, self.executions) as execution, routing.DatabaseScope(self.using):
            try:
                outcome = _parked(run) or await self._aexecute(run, workflows.get(run.name), execution.stop)
            except NOT_NOW as reason:
                outcome = self._put_off(run, reason)
        self._end(run, outcome, then, execution.span)
        return outcome

    def _execute(self, run: Run, declaration: WorkflowDeclaration, stop: Stop) -> Outcome:
        """Call the body until it has an outcome. Only a wait for a message, event or run is written here.

        Raises UnknownSerialization, or Refused if a signal receiver rejects a suspend or a retry.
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
        """Call an async body until it has an outcome. Database work runs on a thread."""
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
        if isinstance(reason, Refused):  # a signal receiver rejected a suspend or a retry
            return _tried_later(run, reason)
        return self._left_to_others(run, reason)

    def _left_to_others(self, run: Run, not_here: BaseException) -> Outcome:
        """Defer a run for a worker that has its code. The back-off is a tenth of the run's age."""
        with instrument("workflow.unknown", workflow=run.name, id=run.id, problem=str(not_here)):
            age = (run.started_at - run.created_at).total_seconds()
        seconds = self._deferrals.after(max(age / 10, SHORTEST_DEFERRAL), time.monotonic())
        error = serializer.encode_error(not_here)
        return Deferred(min(seconds, LONGEST_DEFERRAL), forgiven=1, keeps_place=True, error=error)


def _parked(run: Run) -> Outcome | None:
    """Return `Parked` if the run was claimed too often, else None."""
    if run.claims <= settings().max_recovery_attempts + 1:
        return None
    return Parked(serializer.encode_error(WorkflowParked(run.id)))


def _tried_later(run: Run, refusal: Refused) -> Outcome:
    extra = {"event": "refused", "workflow_id": run.id, "verb": refusal.verb}
    logger.error("%s; it is tried again later", refusal, exc_info=refusal, extra=extra)
    return Deferred(SHORTEST_DEFERRAL, forgiven=1)
