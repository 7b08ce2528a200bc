"""Takes over the periodic tasks of django-celery-beat, and turns them off there so that none runs twice."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from contextlib import ExitStack
from datetime import timedelta
from typing import Any, NamedTuple

from django.apps import apps
from django.db import transaction

from django_durable.database import routing
from django_durable.exceptions import DurableError, InvalidOption
from django_durable.registry import Call, workflows
from django_durable.schedules.set_pause_backfill import set_schedule, why_not_schedulable
from django_durable.schedules.targets import Target, target_of

APP = "django_celery_beat"
CELERY_CLEANUP_TASK = "celery.backend_cleanup"
LONG_DAY = re.compile(r"([a-z]{3})[a-z]+", re.IGNORECASE)  # Celery reads "monday", cron "mon"


class PeriodicTask(NamedTuple):
    """The result of importing one periodic task."""

    name: str
    is_taken: bool
    says: str


def take_over(using: str, *, dry_run: bool = False) -> list[PeriodicTask]:
    """Create a schedule for each enabled periodic task. Raises InvalidOption if the app is missing."""
    if not apps.is_installed(APP):
        raise InvalidOption(f"{APP!r} is not in INSTALLED_APPS; keep it there until its tasks are taken over")
    rows = apps.get_model(APP, "PeriodicTask").objects.filter(enabled=True).order_by("name")
    return take_over_rows(rows, using, dry_run=dry_run)


def take_over_rows(rows: Iterable[Any], using: str, *, dry_run: bool) -> list[PeriodicTask]:
    return [_taken(row, using, dry_run) for row in rows]


def _taken(row: Any, using: str, dry_run: bool) -> PeriodicTask:
    databases = dict.fromkeys((using, *routing.visible()))  # the schedule is saved in its queue's database
    try:
        with ExitStack() as transactions:
            for alias in databases:
                transactions.enter_context(transaction.atomic(using=alias))
            args, kwargs = call = tuple(json.loads(row.args or "[]")), json.loads(row.kwargs or "{}")
            made = set_schedule(row.name, _target(row, call), args=args, kwargs=kwargs, **_times(row))
            if dry_run:
                for alias in databases:
                    transaction.set_rollback(True, using=alias)
            else:
                row.enabled = False
                row.save(update_fields=["enabled"])
    except (DurableError, TypeError, ValueError) as error:
        return PeriodicTask(row.name, False, f"stays there: {error}")
    priority = "" if row.priority is None else f"; without its priority, {row.priority}"  # brokers differ
    return PeriodicTask(row.name, True, f"{made.workflow}, {made.in_words}{priority}")


def _target(row: Any, call: Call) -> Target:
    if row.task == CELERY_CLEANUP_TASK:
        raise InvalidOption("it cleans up after Celery; here workers delete old runs by DURABLE['RETENTION']")
    if not workflows.knows(row.task):
        raise InvalidOption(
            f"no workflow is called {row.task!r}; give the one that does its work this name too, "
            f'by @workflow(aliases=["{row.task}"], schedulable=True)'
        )
    if not workflows.get(row.task).schedulable:
        raise InvalidOption(why_not_schedulable(row.task))
    target = target_of(row.task, call)
    if row.expire_seconds is not None:
        target.options = target.options.changed(expires_in=timedelta(seconds=row.expire_seconds))
    if row.queue:
        target.options = target.options.changed(queue=row.queue)
    return target


def _times(row: Any) -> dict[str, Any]:
    if row.one_off or row.clocked is not None:
        raise InvalidOption("it runs once; enqueue it with run_at instead")
    if row.solar is not None:
        raise InvalidOption("solar schedules are not supported")
    if row.start_time is not None or row.expires is not None:
        raise InvalidOption("schedules with a start or end date are not supported")
    if row.interval is not None:
        return {"every": timedelta(**{row.interval.period: row.interval.every})}
    return {"cron": _cron(row.crontab), "timezone": str(row.crontab.timezone)}


def _cron(crontab: Any) -> str:
    days, weekdays = crontab.day_of_month, LONG_DAY.sub(r"\1", crontab.day_of_week)
    if not days.startswith("*") and not weekdays.startswith("*"):
        raise InvalidOption(
            "it names days of the month and of the week: Celery runs it where both fit, cron where one does"
        )
    fields = (crontab.minute, crontab.hour, days, crontab.month_of_year, weekdays)
    return " ".join(field.replace(" ", "") for field in fields)
