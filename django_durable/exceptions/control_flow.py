"""Exceptions that deliberately unwind a workflow body. `except Exception` does not catch them."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from django_durable.core.run import Fence, Wait


class ControlFlow(BaseException):
    """The base class of exceptions that unwind a body. They are never recorded as a step's outcome."""


class Superseded(ControlFlow):
    """This execution no longer owns its run, which was cancelled, taken over or claimed again."""

    def __init__(self, fence: Fence) -> None:
        super().__init__(f"claim {fence.token} of workflow {fence.workflow_id!r} was superseded")
        self.fence = fence


class Suspended(ControlFlow):
    """The run leaves its worker and waits in the database for what `wait` describes."""

    def __init__(self, wait: Wait, *, is_written: bool = False) -> None:
        super().__init__(f"suspended: {wait}")
        self.wait = wait
        self.is_written = is_written  # whether the run has already been suspended


class DeadlinePassed(ControlFlow):
    """The run's deadline passed while its body was executing."""

    def __init__(self, workflow_id: str) -> None:
        super().__init__(f"the deadline of workflow {workflow_id!r} has passed")
        self.workflow_id = workflow_id


class ContinuedAsNew(ControlFlow):
    """The body called continue_as_new() to restart with these arguments."""

    def __init__(self, workflow_id: str, input: str, serialization: str) -> None:
        super().__init__(f"workflow {workflow_id!r} begins anew")
        self.input = input
        self.serialization = serialization


class UnknownPatch(ControlFlow):
    """The run has recorded a patch that this code lacks, so it is left to workers with newer code."""

    def __init__(self, workflow: str, number: int, mark: str, called: str) -> None:
        name = mark.partition(":")[2]
        super().__init__(
            f"workflow {workflow!r} was marked by patch({name!r}) as its call {number}, and the code here "
            f"{called}; it is left to workers with newer code. If there are none, put patch({name!r}) back, "
            f"or deprecate_patch({name!r}) in its place"
        )


class GivenUp(ControlFlow):
    """An async body was cancelled while it awaited this call. The call's result is not recorded."""


class SoftTimeout(ControlFlow):
    """Raised inside an isolated step or task when its `soft_timeout` passes, so that it can clean up.

    If it propagates, the attempt fails with StepTimeout.
    """


class Snooze(ControlFlow):
    """Raise this in a workflow body to execute the run again after `delay`, without using up an attempt."""

    def __init__(self, delay: timedelta | float) -> None:
        super().__init__(f"snoozed for {delay}")
        self.delay = delay


class Fail(ControlFlow):
    """Raise this in a workflow body to fail the run immediately, even if it has attempts left.

    The run ends in ERROR. The reason is converted to a string.
    """

    def __init__(self, reason: object = "") -> None:
        self.reason = "" if reason is None else str(reason)
        super().__init__(self.reason)


class Cancel(ControlFlow):
    """Raise this in a workflow body to cancel the run. The reason is converted to a string."""

    def __init__(self, reason: object = "") -> None:
        self.reason = "" if reason is None else str(reason)
        super().__init__(self.reason)
