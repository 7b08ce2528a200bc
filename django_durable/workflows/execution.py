"""Tracks one execution of a run. The worker's other threads watch and stop the run through it."""

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from django_durable.core.run import Failed, NoLongerOwned, Outcome, Run
from django_durable.database.retry import UserCodeRetries
from django_durable.declarations.registry import WorkflowDeclaration, workflows
from django_durable.exceptions import Superseded
from django_durable.instrumentation import Span, get_sentry_scope, report, use_sentry_scope
from django_durable.runs.history import History
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.modes import create_body
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.state.activity import Activity
from django_durable.workflows.state.host import Host

IDLE = Activity()  # that of an execution whose code isn't running


class Execution:
    """One execution of a run, from when a worker claims it until its outcome is written.

    Use it as a context manager around the workflow function, so that `stop()` can interrupt that function.
    """

    outcome: Outcome  # set when the body has ended
    declaration: WorkflowDeclaration | None = None  # set once the function is about to be called
    atomic_depth = 0  # how many atomic blocks are open around it, as in a test

    def __init__(
        self,
        run: Run,
        on_written: Callable[[Execution, bool], None] = lambda execution, was_owned: None,
        history: History | None = None,
    ) -> None:
        self.run = run
        self.fence = run.fence
        self.history = history  # None unless it was read together with the claim
        self.claimed_at = time.monotonic()
        self.due = None  # the run's deadline on this process's monotonic clock
        if run.deadline_us is not None:
            self.due = self.claimed_at + (run.deadline_us - run.started_us) / 1_000_000
        self.started_at: float | None = None  # on the monotonic clock; None if it isn't running
        self.ended_at = self.claimed_at
        self.seconds = 0.0  # how long it has executed, once it has ended
        self.context: WorkflowContext | None = None  # that of the latest call of the workflow function
        self.is_in_body = False
        self.is_stopped = False
        self._is_cancelled = False
        self._has_crashed = False
        self._task: asyncio.Task[Any] | None = None
        self._retries: UserCodeRetries | None = None
        self._sentry_scope: Any = None
        self._on_written = on_written

    @property
    def activity(self) -> Activity:
        context = self.context
        return IDLE if context is None else context.activity

    @property
    def is_stuck(self) -> bool:
        """Whether the run's code is still executing after a request to stop or the end of its function."""
        context = self.context
        return self.is_in_body and context is not None and (self.is_stopped or context.stop.has_returned)

    @property
    def has_begun(self) -> bool:
        """Whether the run has made a durable call, in this execution or an earlier one."""
        context = self.context
        return self.run.has_history or self.run.was_woken or bool(context and context.journal.calls)

    def begin(self, history: History, host: Host) -> Body:
        """Choose and create the `Body` for the next call of the run's function."""
        previous = self.context
        if previous is not None and previous.run.was_interrupted:
            self.run = self.run._replace(was_interrupted=True)
        started_at = self.started_at or self.claimed_at  # A busy worker claims runs before it has slots.
        run = self.run._replace(started_us=self.run.started_us + int((started_at - self.claimed_at) * 1e6))
        self.declaration = workflows.get(run.name)  # This imports a task, the first time.
        body = create_body(self.declaration, run, history, host)
        context = body.context
        context.started_at = started_at
        context.stop.due = self.due
        context.atomic_depth = self.atomic_depth
        if previous is not None:
            host.writer.resume(self.fence)
            context.continue_from(previous)
        self.context = context
        self.is_in_body = True
        return body

    def get_retries(self, using: str) -> UserCodeRetries:
        """Return what counts the outages that have interrupted this execution."""
        if self._retries is None:
            self._retries = UserCodeRetries(using, f"run {self.run.name} {self.run.id}")
        return self._retries

    def __enter__(self) -> None:
        assert self.context is not None, "begin() has been called"
        self._sentry_scope = get_sentry_scope()
        if self.is_stopped:
            self.__exit__()
            raise self.context.stop.set(Superseded(self.fence))

    def __exit__(self, *_: object) -> None:
        if self._is_cancelled and self._task is not None:
            self._task.uncancel()
        self.is_in_body = False
        self._task = None
        self._is_cancelled = False

    async def __aenter__(self) -> None:
        self._task = asyncio.current_task()
        self.__enter__()

    async def __aexit__(self, *_: object) -> None:
        self.__exit__()

    def stop(self) -> None:
        """Stop the workflow function by making its durable calls raise Superseded.

        An async function is also cancelled. Any thread may call this.
        """
        self.is_stopped = True
        context = self.context
        task = self._task
        if context is not None:
            context.stop.set(Superseded(self.fence))
        if task is not None:
            with suppress(RuntimeError):  # The loop is closed, so the body has already ended.
                task.get_loop().call_soon_threadsafe(self._cancel)

    def end(self, crash: BaseException | None = None) -> None:
        """Record how long the run executed, and report `crash` if an unexpected exception ended it."""
        task_began = self.activity.task_began
        self.context = None
        self.is_in_body = False
        if self.started_at is not None:
            self.ended_at = time.monotonic()
            self.seconds = self.ended_at - (task_began or self.started_at)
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
        report(Span("workflow", facts, self.seconds, error))

    def _cancel(self) -> None:
        """Cancel the workflow function's task. Call this only on its loop."""
        if self._task is not None and not self._is_cancelled:
            self._is_cancelled = True
            self._task.cancel()
