"""Keeps an event loop from logging the exceptions that are only meant to stop a run's asyncio tasks."""

import asyncio
from typing import Any

from django_durable.exceptions import DeadlinePassed, GivenUp, Superseded, Suspended, WorkerStopping

ENDS_THE_EXECUTION = (DeadlinePassed, GivenUp, Superseded, Suspended, WorkerStopping)


class IgnoreControlFlow:
    """An event loop exception handler that ignores exceptions meant to stop a workflow, such as Suspended.

    It passes all others to the loop's previous handler.
    """

    def __init__(self, before: Any) -> None:
        self.before = before

    def __call__(self, loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
        error = context.get("exception")
        is_group = isinstance(error, BaseExceptionGroup) and error.split(ENDS_THE_EXECUTION)[1] is None
        if is_group or isinstance(error, ENDS_THE_EXECUTION):
            return
        if self.before is None:
            loop.default_exception_handler(context)
        else:
            self.before(loop, context)


def ignore_control_flow(loop: asyncio.AbstractEventLoop) -> None:
    before = loop.get_exception_handler()
    if not isinstance(before, IgnoreControlFlow):
        # The handler stays for good. asyncio logs "never retrieved" when a task is garbage collected, which
        # is often after the execution has ended.
        loop.set_exception_handler(IgnoreControlFlow(before))
