"""Schedules start workflows at set times. Declare them with `@schedule`, or create them at run time.

To manage schedules at run time, use `from django_durable import schedules` and call `schedules.set()`,
`schedules.pause()` and so on.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

from django_durable.schedules.declare import occurrence, schedule

if TYPE_CHECKING:
    from django_durable.schedules.management import backfill, delete, next_times, pause, resume, run_now
    from django_durable.schedules.management import set_schedule as set

__all__ = ["backfill", "delete", "next_times", "occurrence", "pause", "resume", "run_now", "schedule", "set"]


def __getattr__(name: str) -> Any:
    """Import `set()`, `pause()` and the other management functions on first use.

    They need the models, which may not be loaded yet when a project imports `@schedule`.
    """
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    rows = import_module("django_durable.schedules.management")
    return rows.set_schedule if name == "set" else getattr(rows, name)
