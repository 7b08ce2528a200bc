"""Recognizes the time limits of tenacity, backoff and anyio on the stack, so that `guards` can warn.

These libraries read the clock, which a replay doesn't reproduce. Their limits are guessed from their local
variables. If that is wrong, as after a library renames something, a warning is missing or needless.
"""

import sys
from types import FrameType

from django_durable.core import compat

TENACITY_MODULES = {"tenacity", "tenacity.asyncio", "tenacity._asyncio"}
BACKOFF_MODULES = {"backoff._async", "backoff._sync"}
RETRY_MODULES = TENACITY_MODULES | BACKOFF_MODULES


def has_retry_library() -> bool:
    return "tenacity" in sys.modules or "backoff" in sys.modules


def find_retry_limit(frame: FrameType) -> str | None:
    """Return the name of the time limit of a retry loop that this frame executes, if there is one."""
    module = frame.f_globals.get("__name__")
    if module in TENACITY_MODULES:
        return _find_delay_stop(getattr(frame.f_locals.get("self"), "stop", None))
    if module in BACKOFF_MODULES and frame.f_locals.get("max_time") is not None:
        return "backoff's max_time"
    return None


def _find_delay_stop(stop: object) -> str | None:
    if hasattr(stop, "max_delay"):
        return f"tenacity's {type(stop).__name__}()"
    combined = getattr(stop, "stops", ())
    return next(filter(None, map(_find_delay_stop, combined)), None)


def find_deadline_setter(caller: FrameType) -> FrameType | None:
    """If `caller` starts the timer of an anyio deadline, return the frame that has set the deadline."""
    if caller.f_code.co_qualname != "CancelScope._timeout":
        return None
    for frame in compat.walk_stack(caller):
        if not compat.get_module_name(frame).startswith(("anyio.", "contextlib")):
            return frame
    return None
