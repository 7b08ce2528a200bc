"""`@task` with this backend's options on every version of Django; Django's own takes them from 6.1 on."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import fields
from typing import Any, overload

from django_durable.tasks.contract import AnyTask, task_backends

Function = Callable[..., Any]
DEFAULTS = {"priority": 0, "queue_name": "default", "run_after": None}  # Django 6.0 requires these


@overload
def task(function: Function, /) -> AnyTask: ...


@overload
def task(*, backend: str = "default", **options: Any) -> Callable[[Function], AnyTask]: ...


def task(
    function: Function | None = None, /, *, backend: str = "default", **options: Any
) -> AnyTask | Callable[[Function], AnyTask]:
    """Declare a function of a module as a task, with or without parentheses."""
    if "run_after" in options:
        raise TypeError("run_after is for one call, as in my_task.using(run_after=...).enqueue()")

    def declare(function: Function) -> AnyTask:
        given = {**DEFAULTS, **options}
        named = task_backends[backend]
        task_class = named.task_class
        if unknown := given.keys() - {field.name for field in fields(task_class)}:
            names = ", ".join(map(repr, sorted(unknown)))
            raise TypeError(
                f"tasks of {type(named).__name__} have no option {names}; TASKS in the settings says which "
                f"backend {backend!r} is"
            )
        return task_class(func=function, backend=backend, **given)

    return declare if function is None else declare(function)
