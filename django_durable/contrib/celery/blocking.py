"""Runs database calls on a separate thread and connection, outside the caller's event loop or transaction."""

from collections.abc import Callable
from functools import partial, wraps

from django_durable.contrib.integration import call_on_thread, call_package_code, get_running_loop


def allow_on_event_loop[**P, R](function: Callable[P, R]) -> Callable[P, R]:
    """Wrap a function so that calls from an event loop run on a thread where Django allows queries."""

    @wraps(function)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
        return call_package_code(_call_off_event_loop, partial(function, *args, **kwargs))

    return wrapper


def _call_off_event_loop[R](function: Callable[[], R]) -> R:
    return call_on_thread(function) if get_running_loop() else function()
