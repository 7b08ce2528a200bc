"""Imports the periodic tasks of django-celery-beat, and disables them there so that none runs twice.

A task is imported only if a schedule can do what beat would have done (see `ModelEntry` in beat's source).
Any other task stays enabled, and its result gives the reason.
"""

import json
import re
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from importlib import import_module
from typing import Any, NamedTuple

from django.apps import apps
from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import transaction
from django.utils.timezone import get_default_timezone

from django_durable.core.cron_lines import CELERY_FIELDS, list_celery_fields
from django_durable.core.instants import format_instant
from django_durable.database import routing
from django_durable.database.statements import aware
from django_durable.declarations.registry import Call, workflows
from django_durable.exceptions import DurableError, InvalidOption
from django_durable.models.schedule import Schedule
from django_durable.schedules.declare import ScheduleTarget, declared, resolve_target
from django_durable.schedules.management import explain_not_schedulable, set_schedule, upcoming

APP = "django_celery_beat"
CELERY_CLEANUP_TASK = "celery.backend_cleanup"
BROKER_OPTIONS = {
    "exchange": "set its queue instead",
    "routing_key": "set its queue instead",
    "priority": "brokers order priorities differently, so set one on the workflow instead",
}


class ImportResult(NamedTuple):
    """The result of importing one periodic task."""

    name: str
    is_imported: bool
    message: str


def import_tasks(using: str, *, dry_run: bool = False) -> list[ImportResult]:
    """Create a schedule for each enabled periodic task.

    Raise InvalidOption if django-celery-beat is not installed.
    """
    if not apps.is_installed(APP):
        raise InvalidOption(
            f"{APP!r} is not in INSTALLED_APPS; keep it installed until its tasks are imported"
        )
    rows = apps.get_model(APP, "PeriodicTask").objects.filter(enabled=True).order_by("name")
    return [_import_task(row, using, dry_run) for row in rows]


def _import_task(row: Any, using: str, dry_run: bool) -> ImportResult:
    # The schedule is saved in the database of its queue, which may differ from `using`.
    databases = dict.fromkeys((using, *routing.visible()))
    try:
        with ExitStack() as transactions:
            for alias in databases:
                transactions.enter_context(transaction.atomic(using=alias))
            if row.name in declared or routing.find_rows(Schedule, [row.name], routing.aliases()):
                raise InvalidOption("a schedule already has this name; rename one of them")
            message = _describe(_create_schedule(row))
            if dry_run:
                for alias in databases:
                    transaction.set_rollback(True, using=alias)
            else:
                row.enabled = False
                row.save(update_fields=["enabled"])
    except (DurableError, TypeError, ValueError, ValidationError) as error:
        return ImportResult(row.name, False, f"not imported: {error}")
    return ImportResult(row.name, True, message)


def _create_schedule(row: Any) -> Schedule:
    args, kwargs = call = _read_call(row)
    target = _read_target(row, call)
    _check_broker_options(row)
    schedule = set_schedule(row.name, target, args=args, kwargs=kwargs, **_read_times(row))
    if last_run := _read_last_run(row):
        if schedule.interval is not None:
            schedule.origin = last_run.replace(microsecond=0)
            schedule.save(update_fields=["origin"])
        # Save `starts_after` separately, because the table's trigger resets it whenever the timing changes.
        schedule.starts_after = last_run
        schedule.save(update_fields=["starts_after"])
    return schedule


def _describe(schedule: Schedule) -> str:
    now = datetime.now(UTC)
    is_overdue = schedule.times.after(aware(schedule.starts_after)) <= now
    overdue = "now (overdue), then " if is_overdue else ""
    following = next(upcoming(schedule, now))
    when = f"{overdue}{following:%a} {format_instant(following, following.tzinfo)}"
    return f"{schedule.workflow}, {schedule.in_words}; next run: {when}"


def _read_call(row: Any) -> Call:
    args, kwargs = _load(row.args or "[]"), _load(row.kwargs or "{}")
    if not isinstance(args, list) or not isinstance(kwargs, dict):
        raise InvalidOption("its args must be a JSON array, and its kwargs a JSON object")
    return tuple(args), kwargs


def _load(text: str) -> Any:
    """Decode JSON as beat does. kombu marks dates, decimals, UUIDs and bytes with `__type__`."""
    return import_module("kombu.utils.json").loads(text) if "__type__" in text else json.loads(text)


def _read_target(row: Any, call: Call) -> ScheduleTarget:
    if row.task == CELERY_CLEANUP_TASK:
        raise InvalidOption("it only cleans up Celery's results; use DURABLE['RETENTION'] instead")
    if not workflows.knows(row.task):
        raise InvalidOption(
            f"no workflow is named {row.task!r}; declare the workflow that replaces it "
            f'with @workflow(aliases=["{row.task}"], schedulable=True)'
        )
    if not workflows.get(row.task).schedulable:
        raise InvalidOption(explain_not_schedulable(row.task))
    target = resolve_target(row.task, call)
    if row.expire_seconds:  # Beat treats 0 as no expiry.
        target.options = target.options.changed(expires_in=timedelta(seconds=row.expire_seconds))
    if row.queue:
        target.options = target.options.changed(queue=row.queue)
    return target


def _check_broker_options(row: Any) -> None:
    if _load(row.headers or "{}"):
        raise InvalidOption("its headers would be lost; pass them as arguments, and clear the field")
    for column, advice in BROKER_OPTIONS.items():
        if getattr(row, column):
            raise InvalidOption(f"its {column} would be lost: {advice}, and clear the field")


def _read_times(row: Any) -> dict[str, Any]:
    if row.one_off or row.clocked is not None:
        raise InvalidOption("it runs once; enqueue it with run_at instead")
    if row.solar is not None:
        raise InvalidOption("solar schedules are not supported")
    if row.start_time is not None or row.expires is not None:
        raise InvalidOption("schedules with a start or end date are not supported")
    if row.interval is not None:
        return {"every": timedelta(**{row.interval.period: row.interval.every})}
    if row.crontab is None:
        raise InvalidOption("it has neither an interval nor a crontab")
    return {"cron": _read_cron(row.crontab), "timezone": _read_zone(row.crontab)}


def _read_cron(crontab: Any) -> str:
    celery = import_module("celery.schedules")
    texts = {name: getattr(crontab, name).replace(" ", "") for name in CELERY_FIELDS}
    try:
        fields = list_celery_fields(celery.crontab(**texts))
    except (celery.ParseException, ValueError) as error:
        raise InvalidOption(f"its crontab cannot be read: {error}") from None
    # A field such as `*/2` stays as it is. If one of the days begins with `*`, cron requires both to match.
    minutes, hours, days, months, weekdays = (
        text if re.fullmatch(r"\*/\d+", text) else field
        for text, field in zip(texts.values(), fields, strict=True)
    )
    if not days.startswith("*") and not weekdays.startswith("*"):
        raise InvalidOption(
            "it sets both a day of the month and a weekday; Celery requires both to match, cron only one"
        )
    return f"{minutes} {hours} {days} {months} {weekdays}"


def _is_zone_aware() -> bool:
    return getattr(settings, "DJANGO_CELERY_BEAT_TZ_AWARE", True)


def _read_zone(crontab: Any) -> str:
    """Return the crontab's time zone, or Celery's if beat is configured to ignore the crontab's."""
    if _is_zone_aware():
        return str(crontab.timezone)
    zone = getattr(settings, "CELERY_TIMEZONE", None) or import_module("celery").current_app.conf.timezone
    if not zone:
        raise InvalidOption(
            "with DJANGO_CELERY_BEAT_TZ_AWARE = False it runs in Celery's time zone; set CELERY_TIMEZONE"
        )
    return str(zone)


def _read_last_run(row: Any) -> datetime | None:
    """Return the instant from which beat computes the next run: the last run, or else the last edit."""
    if row.last_run_at is None:
        edited = getattr(row, "date_changed", None)
        return edited and aware(edited)
    last_run = aware(row.last_run_at)
    if _is_zone_aware():
        return last_run
    # Beat saved a naive UTC time, which Django interpreted as local time.
    return last_run.astimezone(get_default_timezone()).replace(tzinfo=UTC)
