"""Does what a Celery worker does when it starts and stops."""

from __future__ import annotations

import logging
import os
from functools import cache
from typing import Any

from celery import current_app, signals
from celery.fixups.django import DjangoFixup
from celery.utils.nodenames import gethostname

from django_durable.contrib.celery import beat, checks, limits, runs

logger = logging.getLogger("django_durable.celery")


def load_project(**_: Any) -> None:
    load_app(current_app._get_current_object())


@cache
def load_app(app: Any) -> None:
    """Import the app's tasks, and declare their workflows and schedules."""
    reported = checks.check_celery()
    for receiver in checks.list_receivers(signals.import_modules):
        # It would call django.setup() again, which resets the worker's logging, and repeat all checks.
        if isinstance(getattr(receiver, "__self__", None), DjangoFixup):
            signals.import_modules.disconnect(receiver, sender=app)
            signals.import_modules.disconnect(receiver)
    app.set_default()  # The current app is local to a thread.
    app.loader.init_worker()
    for name in list(app.tasks):
        runs.declare(name)
    if beat.replaces_beat(app):
        beat.declare_schedules(app)
    for problem in checks.check_celery():
        if problem not in reported and not problem.is_silenced():
            logger.log(problem.level, "%s %s", problem.msg, problem.hint, extra={"event": "celery_check"})


def start_process(isolated: bool, **_: Any) -> None:
    current_app.loader.init_worker_process()
    signals.worker_process_init.send(sender=gethostname())
    if not isolated:
        limits.write_rate_limits()


def stop_process(**_: Any) -> None:
    signals.worker_process_shutdown.send(sender=gethostname(), pid=os.getpid(), exitcode=0)
