"""Lets a schedule enqueue a task with the same options as a direct call."""

from __future__ import annotations

from typing import Any

from django_durable.options import Options
from django_durable.registry import WorkflowDeclaration, get_signature, workflows
from django_durable.tasks.contract import AnyTask


class ScheduledTask:
    """A task with its schedule's arguments. Lookups are lazy, as its module may still be loading."""

    def __init__(self, task: AnyTask, args: tuple[Any, ...], kwargs: dict[str, Any]) -> None:
        self.name = self.origin = task.module_path
        self.function = task.func
        self._task = task
        self._call = list(args), kwargs
        try:
            get_signature(task.func).bind(*["context"] * task.takes_context, *args, **kwargs)
        except TypeError as error:
            raise TypeError(f"task {self.name!r} cannot be called with these arguments: {error}") from None

    @property
    def declaration(self) -> WorkflowDeclaration:
        return workflows.get(self.name)

    @property
    def options(self) -> Options:
        """The enqueue options that the task and its backend set for this call."""
        backend: Any = self._task.get_backend()  # a DurableBackend, as only its tasks come here
        options: Options = backend.options_of(self._task, *self._call)
        return options.changed(id=None, on_duplicate="reject")
