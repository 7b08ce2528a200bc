"""Performs a Celery worker's startup and shutdown in `run_queues`: loads the tasks and sends the signals."""

import logging
import os
from functools import cache
from typing import Any

from celery import signals
from celery.utils.nodenames import gethostname
from django.core.exceptions import ImproperlyConfigured

from django_durable.contrib import integration
from django_durable.contrib.celery import checks, support
from django_durable.contrib.celery.executing import pool, runs
from django_durable.contrib.celery.project import get_app, get_bootsteps, import_tasks, uses_adapter
from django_durable.contrib.celery.results import waits
from django_durable.contrib.celery.results.backend import Backend
from django_durable.contrib.celery.sending import beat

logger = logging.getLogger("django_durable.celery")


def load_project(**_: Any) -> None:
    load_app(get_app())


@cache
def load_app(app: Any) -> None:
    """Import the app's tasks, and declare their workflows and schedules."""
    reported = checks.check_celery()
    app.set_default()  # The current app is local to a thread.
    import_tasks(app)
    app.set_current()  # A module of tasks may have created another app.
    if uses_adapter(app) and not issubclass(checks.get_backend_class(app), Backend):
        waits.adapt_results(app)
    for name in list(app.tasks):
        runs.declare(name)
        integration.task_modules.add(app.tasks[name].__module__)
    if beat.replaces_beat(app):
        beat.declare_schedules(app)
    for problem in checks.check_celery():
        if problem in reported or problem.is_silenced():
            continue
        if problem.is_serious():
            raise ImproperlyConfigured(f"({problem.id}) {problem.msg} {problem.hint}")
        logger.warning("%s %s", problem.msg, problem.hint, extra={"event": "celery_check"})


@cache
def _create_bootsteps(app: Any) -> list[Any]:
    """Instantiate those of the Celery app's worker bootsteps that the adapter supports.

    The result is cached to prevent garbage collection, because signals hold only weak references to them.
    """
    return [step(None) for name, step in get_bootsteps(app).items() if name in support.BOOTSTEPS]


def start_process(**_: Any) -> None:
    app = get_app()
    _create_bootsteps(app)
    if not pool.is_prefork_worker():  # As on Celery, only a process that executes tasks sends the signals.
        app.loader.init_worker_process()
        signals.worker_process_init.send(sender=gethostname())


def stop_process(**_: Any) -> None:
    if not pool.is_prefork_worker():
        signals.worker_process_shutdown.send(sender=gethostname(), pid=os.getpid(), exitcode=0)
