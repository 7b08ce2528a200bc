"""Lets async code call Celery's blocking API, as it can with a broker."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from functools import wraps
from typing import ParamSpec, TypeVar

from django.db import connections

P = ParamSpec("P")
R = TypeVar("R")


def allow_on_event_loop(function: Callable[P, R]) -> Callable[P, R]:
    """On an event loop, where Django refuses queries, call the function on a thread and wait for it."""

    def call_and_disconnect(*args: P.args, **kwargs: P.kwargs) -> R:
        try:
            return function(*args, **kwargs)
        finally:
            connections.close_all()

    @wraps(function)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
        if not _is_on_event_loop():
            return function(*args, **kwargs)
        with ThreadPoolExecutor(1) as thread:
            return thread.submit(copy_context().run, lambda: call_and_disconnect(*args, **kwargs)).result()

    return wrapper


def _is_on_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
