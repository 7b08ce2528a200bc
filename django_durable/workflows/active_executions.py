"""Follows each claimed run until its outcome is written, and stops the runs that this process has lost."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

from django_durable.claimed_run import Failed, Fence, NoLongerOwned, Outcome, Run
from django_durable.exceptions import Superseded
from django_durable.instrumentation import Span, report
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.witnesses import track
from django_durable.workflows import telemetry
from django_durable.workflows.call_body import due_of
from django_durable.workflows.context import WorkflowContext


class Execution:
    """One claim of a run. `on_written` learns whether the claim still held when the outcome was written."""

    outcome: Outcome  # set when the body has ended

    def __init__(
        self,
        run: Run,
        on_written: Callable[[Execution, bool], None] = lambda execution, held: None,
        history: dict[int, StoredCheckpoint] | None = None,
    ) -> None:
        self.run = run
        self.fence = run.fence
        self.witnesses = track(self.fence)  # kept for the outcome, which is written after the body has ended
        self.history = history if run.has_history else {}  # None: it has yet to be read
        self.due = due_of(run)
        self.is_stopped = False
        self.span = Span("workflow", {"workflow": run.name, "id": run.id, "queue": run.queue})
        self._on_written = on_written
        self._context: WorkflowContext | None = None
        self._task: asyncio.Task[Any] | None = None
        self._is_cancelled = False
        self._sentry_scope: Any = None

    def enter_body(self, context: WorkflowContext) -> None:
        """Let `stop` reach the body that is called next, until `leave_body`."""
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
            with suppress(RuntimeError):  # the loop is closed, and the body over
                task.get_loop().call_soon_threadsafe(self._cancel)

    def written(self, held: bool) -> None:
        """Report the outcome. Logs get it only now, so that they never show one that was not written."""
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
