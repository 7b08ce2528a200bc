"""Does what a Celery worker does when it starts and stops."""

from __future__ import annotations

import logging
import os
from functools import cache
from typing import Any

from celery import current_app, signals
from celery.fixups.django import DjangoFixup
from celery.utils.nodenames import gethostname

from django_durable.conf import settings
from django_durable.contrib.celery import beat, checks, runs
from django_durable.models import Limit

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
        _write_rate_limits()


def _write_rate_limits() -> None:
    for task in current_app.tasks.values():
        if per_second := runs.get_rate(task):
            starts = max(int(per_second), 1)  # Celery spreads the starts evenly, so the window must be short.
            for limits in (Limit.objects.all(), *map(Limit.objects.using, settings().extra_databases)):
                limits.set(runs.get_limit_key(task), max_starts=starts, per=starts / per_second)


def stop_process(**_: Any) -> None:
    signals.worker_process_shutdown.send(sender=gethostname(), pid=os.getpid(), exitcode=0)
