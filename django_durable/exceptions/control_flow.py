"""Exceptions that end a workflow's body on purpose; `except Exception` does not catch them."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from django_durable.core.run import Fence, Wait


class ControlFlow(BaseException):
    """The base class of exceptions that unwind a body; they are never recorded as a step's outcome."""


class Superseded(ControlFlow):
    """Another claim, a cancel or a takeover ended this execution's ownership."""

    def __init__(self, fence: Fence) -> None:
        super().__init__(f"claim {fence.token} of workflow {fence.workflow_id!r} was superseded")
        self.fence = fence


class Suspended(ControlFlow):
    """The run leaves its worker and waits in the database for what `wait` describes."""

    def __init__(self, wait: Wait) -> None:
        super().__init__(f"suspended: {wait}")
        self.wait = wait


class DeadlinePassed(ControlFlow):
    """The run's deadline went by while its body ran."""

    def __init__(self, workflow_id: str) -> None:
        super().__init__(f"the deadline of workflow {workflow_id!r} has passed")
        self.workflow_id = workflow_id


class ContinuedAsNew(ControlFlow):
    """The body has asked by continue_as_new() to begin again, with these arguments."""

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
    """An async body was cancelled while it awaited this call; the call's result is not recorded."""


class Snooze(ControlFlow):
    """Raise it in a workflow body: run again after `delay`, without spending an attempt."""

    def __init__(self, delay: timedelta | float) -> None:
        super().__init__(f"snoozed for {delay}")
        self.delay = delay


class Fail(ControlFlow):
    """Raise it in a workflow body: end in ERROR now, whatever attempts are left. The reason is str()ed."""

    def __init__(self, reason: object = "") -> None:
        self.reason = "" if reason is None else str(reason)
        super().__init__(self.reason)


class Cancel(ControlFlow):
    """Raise it in a workflow body: end in CANCELLED with this reason, which is str()ed."""

    def __init__(self, reason: object = "") -> None:
        self.reason = "" if reason is None else str(reason)
        super().__init__(self.reason)
