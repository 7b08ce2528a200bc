"""Derives the async variant of each durable function from the sync one."""

from collections.abc import Callable, Coroutine
from contextvars import ContextVar
from functools import wraps
from typing import Any

from asgiref.sync import markcoroutinefunction

wants_coroutine: ContextVar[bool] = ContextVar("durable_as_coroutine", default=False)


def twin[**P, R](function: Callable[P, R], name: str = "") -> Callable[P, Coroutine[Any, Any, R]]:
    """Return the async variant of a durable function, such as `asleep` for `sleep`.

    In an async workflow, the variant takes its step number when it is called, and runs when it is awaited.
    """

    @wraps(function)
    def call(*args: P.args, **kwargs: P.kwargs) -> Any:
        with wants_coroutine.set(True):
            return function(*args, **kwargs)

    call.__name__ = name or f"a{function.__name__}"
    call.__qualname__ = call.__name__
    return markcoroutinefunction(call)
