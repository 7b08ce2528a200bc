"""Reads Celery's settings for its prefork pool, and decides where an attempt of a task is executed."""

from contextlib import suppress
from typing import Any

from celery.concurrency import ALIASES
from celery.utils.imports import qualname
from django.core.exceptions import ImproperlyConfigured

from django_durable.contrib import integration
from django_durable.contrib.celery.project import get_app, is_set, uses_adapter

PREFORK = "celery.concurrency.prefork.TaskPool"
THREADS = "celery.concurrency.thread.TaskPool"
NO_POOL = (
    "Choose one of the two pools that `run_queues` has for Celery tasks. Set CELERY_WORKER_POOL = 'prefork' "
    "to give each slot a process, as Celery does by default, or 'threads' if your tasks are thread-safe. In "
    "place of 'solo', use either with --slots 1."
)
NO_FORK = (
    "The prefork pool needs fork(). Run the workers on Linux or in WSL, or set CELERY_WORKER_POOL = "
    "'threads', and use --slots 1 unless your tasks are thread-safe."
)


def _read_pool(app: Any) -> str | None:
    """Return the dotted path of the class that `worker_pool` names, without importing it."""
    # Ignore Celery's default, which is prefork, or `--slots 200` would unexpectedly start 200 processes.
    if not is_set(app, "worker_pool"):
        return None
    pool = app.conf.worker_pool
    path: str = (ALIASES.get(pool) or pool) if isinstance(pool, str) else qualname(pool)
    return path.replace(":", ".")


def asks_for_prefork(app: Any) -> bool:
    """Return whether the project explicitly sets Celery's `worker_pool` to prefork."""
    return _read_pool(app) == PREFORK


def read_prefork() -> integration.Prefork | None:
    """Return the settings of the prefork pool, or None for threads. The project has to choose one of them."""
    app = get_app()
    if not uses_adapter(app) or _read_pool(app) == THREADS:
        return None
    if not asks_for_prefork(app):
        raise ImproperlyConfigured(NO_POOL)
    if not integration.can_fork():
        raise ImproperlyConfigured(NO_FORK)
    kilobytes = _read_count(app, "worker_max_memory_per_child")
    recycling = integration.Recycling(
        _read_count(app, "worker_max_tasks_per_child"), kilobytes and kilobytes << 10
    )
    return integration.Prefork(_read_count(app, "worker_concurrency"), recycling)


def _read_count(app: Any, name: str) -> int | None:
    """Return a Celery setting as a positive integer, or None if it is unset or 0.

    Numeric strings are accepted, as they may come from the environment. Raise ImproperlyConfigured for an
    invalid value.
    """
    value = app.conf[name] or 0
    with suppress(TypeError, ValueError):
        if int(value) >= 0:
            return int(value) or None
    raise ImproperlyConfigured(f"Celery's setting {name} must be a positive integer, got {value!r}.")


def is_prefork_worker() -> bool:
    """Return whether this is a worker that runs all Celery tasks in child processes, as prefork does."""
    return integration.process_pool.prefork is not None


def get_isolation(has_time_limit: bool) -> integration.Isolation:
    """Return where to execute a Celery task: a pooled process ("reuse"), a new one (True) or here (False)."""
    if is_prefork_worker():
        return "reuse"
    if not (has_time_limit and integration.can_fork()):
        return False  # Time limits aren't enforced in this process.
    return "reuse" if asks_for_prefork(get_app()) else True
