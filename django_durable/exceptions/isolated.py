"""Errors of steps that run in a process of their own."""

from __future__ import annotations

from django_durable.exceptions.errors import DurableError


class StepOutOfMemory(DurableError, MemoryError):
    """An isolated step exceeded `max_memory`, and its process was stopped."""

    def __init__(self, step: str, megabytes: int) -> None:
        super().__init__(f"step {step!r} needed more memory than its {megabytes} MB")
        self.step = step
        self.megabytes = megabytes


class StepProcessDied(DurableError):
    """The process of an isolated step ended too early; a negative exit code is the number of a signal."""

    def __init__(self, step: str, exit_code: int) -> None:
        super().__init__(f"the process of step {step!r} ended too early, with exit code {exit_code}")
        self.step = step
        self.exit_code = exit_code
