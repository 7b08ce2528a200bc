"""Finds the time limits and the rate limit that Celery would apply to a task."""

import math
from collections.abc import Sequence
from functools import lru_cache
from typing import Any

from celery.utils.time import rate

from django_durable.contrib import integration
from django_durable.contrib.celery.project import get_app

KEY_PREFIX = "celery:"

TimeLimits = tuple[float | None, float | None]  # hard and soft


def get_time_limits(task: Any, given: Sequence[float | None] | None = None) -> TimeLimits:
    """Return a task's (hard, soft) time limits in seconds, with None for a limit that doesn't apply.

    `given` holds the limits passed to `apply_async()`, which override the task's and the app's.
    """
    hard, soft = given or (None, None)
    default_hard, default_soft = _get_default_limits(get_app() if task is None else task.app)
    hard = hard or getattr(task, "time_limit", None) or default_hard or None
    soft = soft or getattr(task, "soft_time_limit", None) or default_soft or None
    return hard, soft if soft and soft < (hard or math.inf) else None


def _get_default_limits(app: Any) -> TimeLimits:
    worker = integration.process_pool.prefork
    if worker is None:  # A test may change the settings between two tasks.
        return app.conf.task_time_limit, app.conf.task_soft_time_limit
    return _get_worker_limits(app, worker)


@lru_cache(maxsize=1)
def _get_worker_limits(app: Any, worker: integration.Prefork) -> TimeLimits:
    """Read the default time limits once for each prefork worker, as Celery does. Its settings are slow."""
    return app.conf.task_time_limit, app.conf.task_soft_time_limit


def get_limit_key(task: Any) -> str | None:
    """Return the limit key that enforces a Celery task's `rate_limit`, or None if no rate limit applies."""
    is_limited = rate(task.rate_limit) and not get_app().conf.worker_disable_rate_limits
    return f"{KEY_PREFIX}{task.name}" if is_limited else None


def list_rate_limits() -> dict[str, dict[str, Any]]:
    limits = {}
    for task in list(get_app().tasks.values()):
        if key := get_limit_key(task):
            per_second = rate(task.rate_limit)
            starts = max(int(per_second), 1)  # Celery spreads the starts evenly, so the window must be short.
            limits[key] = {"rate_limit": starts, "rate_period": starts / per_second}
    return limits
