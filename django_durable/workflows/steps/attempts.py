"""Calls a step until it succeeds or its retry policy gives up."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, NamedTuple
from uuid import uuid4

from django.db import transaction

from django_durable.database import routing
from django_durable.exceptions import ControlFlow, StepRetriesExhausted, StepTimeout
from django_durable.instrumentation import Span, report
from django_durable.payloads.errors import describe, restore
from django_durable.registry import StepDeclaration
from django_durable.workflows.replay.records import AwaitAttempt, Operation, Pause, Raised
from django_durable.workflows.runtime.context import StepContext, enclosing_workflow, running_step
from django_durable.workflows.runtime.driver import perform
from django_durable.workflows.runtime.guards import warn_if_thread_of_body
from django_durable.workflows.steps.isolated import call_isolated

KEPT_ERRORS = 10  # how many of a step's latest errors are kept

Body = Callable[[], Any]
Result = tuple[Any, BaseException | None]


class StepOutcome(NamedTuple):
    """The value or error that a step's caller gets; `seconds` covers all attempts."""

    value: Any
    error: BaseException | None
    attempts: int
    seconds: float


class Attempts:
    """Counts the failed attempts of one step, keeps the last few errors, and decides when to stop."""

    def __init__(
        self, step: StepDeclaration, workflow_id: str | None = None, number: int | None = None
    ) -> None:
        self.step = step
        self.workflow_id = workflow_id
        self.number = number
        self.failures = 0
        self.errors: list[BaseException] = []
        self._records: list[str] = []
        self.started = time.monotonic()

    def start(self) -> None:
        """Restart the step's clock, because an async call may be awaited long after it was made."""
        self.started = time.monotonic()

    @property
    def seconds(self) -> float:
        return time.monotonic() - self.started

    def count(self, error: BaseException | None) -> int:
        """Return the number of attempts of a step that ended with `error`, which is None on success."""
        return self.failures + (error is None)

    def context(self, limit: asyncio.Timeout | None = None) -> StepContext:
        """Return the context of the next attempt; `limit` is the timeout of an async step."""
        due = None if self.step.timeout is None else time.monotonic() + self.step.timeout
        number = None if self.number is None else int(self.number)
        return StepContext(self.workflow_id, number, self.step.name, self.failures + 1, due, limit)

    def record_last_error(self) -> list[str]:
        """Serialize the latest error, and return all the serialized errors that are kept."""
        self._records = [*self._records, describe(self.errors[-1])][-KEPT_ERRORS:]
        return self._records

    def go_on(self, records: Sequence[str], failures: int | None) -> None:
        """Restore the failures of an earlier execution. Older releases kept all errors and no count."""
        self.failures = len(records) if failures is None else failures
        self._records = list(records[-KEPT_ERRORS:])
        self.errors = [restore(record) for record in self._records]

    def failed(self, error: BaseException, *, again: bool = True) -> StepOutcome | float:
        """Count a failure. Return the step's outcome, or the seconds until the next attempt."""
        self.errors = [*self.errors, error][-KEPT_ERRORS:]
        self.failures += 1
        tries = self.failures
        if again and self.step.retries.should_retry(tries, error):
            pause = self.step.retries.delay(tries, error)
            self._report(error, pause)
            return pause
        self._report(error, None)
        spent = again and tries > 1 and tries >= self.step.retries.max_attempts
        return self._end(None, StepRetriesExhausted(self.step.name, self.errors, tries) if spent else error)

    def _report(self, error: BaseException, pause: float | None) -> None:
        """Report a failed attempt. `pause` is None if it was the last one.

        Outside a run, the last attempt isn't reported, because its error is raised to the caller.
        """
        run = enclosing_workflow()
        if pause is not None or run is not None:
            facts = {"step": self.step.name, "attempt": self.failures, "next_in": pause}
            facts |= {"max_attempts": self.step.retries.max_attempts}
            facts |= {} if run is None else {"id": run.run.id, "workflow": run.run.name}
            report(Span("step.failed", facts, self.seconds, error))

    def succeeded(self, value: Any) -> StepOutcome:
        return self._end(value, None)

    def ended(self, result: Result) -> StepOutcome | float:
        value, error = result
        return self._end(value, None) if error is None else self.failed(error)

    def _end(self, value: Any, error: BaseException | None) -> StepOutcome:
        return StepOutcome(value, error, self.count(error), self.seconds)


def body_of(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Body:
    """Bind the step's function to its arguments. For an isolated step, the call must be awaited."""
    if step.isolated:
        return partial(call_isolated, step, args, kwargs)
    return partial(step.function, *args, **kwargs)


def try_once(attempts: Attempts, body: Body) -> Operation:
    """Make one attempt and return (value, error). An async body is yielded for the caller to await."""
    if attempts.step.is_async or attempts.step.isolated:
        result: Result = yield AwaitAttempt(acall_once(attempts, body))
        return result
    return call_once(attempts, body)


def call_once(attempts: Attempts, body: Body) -> Result:
    try:
        with running_step(attempts.context()):
            return body(), None
    except ControlFlow:
        raise
    except BaseException as error:  # Even SystemExit fails the step instead of ending the worker.
        return None, error


async def acall_once(attempts: Attempts, body: Body) -> Result:
    step = attempts.step
    limit = None if step.isolated or step.timeout is None else asyncio.timeout(step.timeout)
    try:
        with running_step(attempts.context(limit)):
            if limit is None:
                return await body(), None
            async with limit:
                return await body(), None
    except ControlFlow:
        raise
    except BaseException as error:
        if limit is not None and limit.expired() and isinstance(error, TimeoutError):
            return None, StepTimeout(step.name, step.timeout or 0)
        if isinstance(error, asyncio.CancelledError) and _is_being_cancelled():
            raise
        return None, error


def _is_being_cancelled() -> bool:
    task = asyncio.current_task()
    return task is not None and task.cancelling() > 0


def call_plainly(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Call a step outside a workflow or inside another step, with retries but without recording it.

    Each call gets a new idempotency key, unless the function has a default for that parameter.
    """
    if step.needs_idempotency_key and step.lacks_idempotency_key(args, kwargs):
        kwargs = {**kwargs, "idempotency_key": str(uuid4())}
    warn_if_thread_of_body()
    body = body_of(step, args, kwargs)
    return _acall_plainly(step, body) if step.is_async else perform(step.name, lambda: _plainly(step, body))


async def _acall_plainly(step: StepDeclaration, body: Body) -> Any:
    attempts = Attempts(step)
    while isinstance(ended := attempts.ended(await acall_once(attempts, body)), float):
        await asyncio.sleep(ended)
    if ended.error is not None:
        raise ended.error
    return ended.value


def _plainly(step: StepDeclaration, body: Body) -> Operation:
    attempts = Attempts(step)
    once = _try_in_transaction if step.atomic else try_once
    while isinstance(ended := attempts.ended((yield from once(attempts, body))), float):
        yield Pause(ended)
    return ended.value if ended.error is None else Raised(ended.error)


def _try_in_transaction(attempts: Attempts, body: Body) -> Operation:
    """Make one attempt of an atomic step, and roll it back if it fails."""
    try:
        with transaction.atomic(using=routing.current()), running_step(attempts.context()):
            return body(), None
    except ControlFlow:
        raise
    except BaseException as error:
        return None, error
    yield
