"""Gives a call its own thread and connection, where a broker would not be affected by the caller's."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from functools import partial, wraps
from typing import ParamSpec, TypeVar

from django_durable import integration

P = ParamSpec("P")
R = TypeVar("R")


def call_on_thread(function: Callable[[], R]) -> R:
    """Call the function with a new connection, and wait for it."""

    def call_and_disconnect() -> R:
        try:
            return function()
        finally:
            integration.close_all()

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(copy_context().run, call_and_disconnect).result()


def allow_on_event_loop(function: Callable[P, R]) -> Callable[P, R]:
    """Let async code call the function, although Django refuses queries on an event loop."""

    @wraps(function)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
        call = partial(function, *args, **kwargs)
        return call_on_thread(call) if _is_on_event_loop() else call()

    return wrapper


def _is_on_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
