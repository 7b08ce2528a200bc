"""Tracks the executions in this process, and stops those whose runs it no longer owns."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterable
from contextlib import suppress
from types import TracebackType
from typing import Any

from django_durable.claimed_run import Fence, Run
from django_durable.exceptions import ControlFlow, Superseded
from django_durable.instrumentation import Span, report
from django_durable.workflows.context import WorkflowContext


class Stop:
    """Stops a body from outside: its durable calls raise `reason`, and an async body is also cancelled.

    Call the body inside `with stop.reaches(context)`.
    """

    __slots__ = ("_context", "_is_cancelled", "_loop", "_task", "reason")

    def __init__(self) -> None:
        self.reason: ControlFlow | None = None
        self._context: WorkflowContext | None = None
        self._task: asyncio.Task[Any] | None = None
        self._loop: asyncio.AbstractEventLoop | None = None
        self._is_cancelled = False

    def now(self, reason: ControlFlow) -> None:
        """Stop the body. Thread-safe."""
        self.reason = self.reason or reason
        context, loop = self._context, self._loop
        if context is not None:
            context.broken_by = context.broken_by or reason
        if loop is not None:
            with suppress(RuntimeError):  # the loop is closed, and the body over
                loop.call_soon_threadsafe(self._cancel)

    def reaches(self, context: WorkflowContext) -> Stop:
        self._context = context
        if context.is_async:
            self._task, self._loop = asyncio.current_task(), asyncio.get_running_loop()
        return self

    def __enter__(self) -> None:
        if self.reason is not None:  # stopped before the body began
            self.now(self.reason)

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if self._is_cancelled and self._task is not None:
            self._task.uncancel()
        self._context = self._task = self._loop = None
        self._is_cancelled = False

    def _cancel(self) -> None:
        """Cancel the body's task. Call this only on its loop."""
        if self._task is not None and not self._is_cancelled:
            self._is_cancelled = True
            self._task.cancel()


class Executions:
    """The active executions of a runner, by fence."""

    def __init__(self) -> None:
        self._stops: dict[Fence, Stop] = {}

    @property
    def fences(self) -> set[Fence]:
        return set(self._stops)

    def expect(self, run: Run) -> Stop:
        """Register a run that is about to start, so that `stop` can reach it."""
        return self._stops.setdefault(run.fence, Stop())

    def ended(self, run: Run) -> None:
        del self._stops[run.fence]

    def stop(self, fences: Iterable[Fence]) -> None:
        """Stop these executions at their next await or durable call."""
        for fence in fences:
            stop = self._stops.get(fence)
            if stop is not None:
                stop.now(Superseded(fence))


class Execution:
    """A context manager around one execution: `stop` ends it from outside, and `span` times it.

    The span is reported here only if the execution crashes; otherwise after the outcome is written.
    """

    __slots__ = ("_executions", "_run", "_started", "span", "stop")

    def __init__(self, run: Run, executions: Executions) -> None:
        self._run = run
        self._executions = executions
        self.span = Span("workflow", {"workflow": run.name, "id": run.id, "queue": run.queue})

    def __enter__(self) -> Execution:
        self.stop = self._executions.expect(self._run)
        self._started = time.monotonic()
        return self

    def __exit__(self, kind: object, fault: BaseException | None, traceback: object) -> None:
        self._executions.ended(self._run)
        self.span.seconds = time.monotonic() - self._started
        if fault is not None:
            self.span.error = fault
            report(self.span)
