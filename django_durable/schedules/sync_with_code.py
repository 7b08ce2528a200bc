"""Keeps the schedule table in sync with the schedules that the code declares.

Workers sync at startup and once a minute, so the new code wins after a rolling deploy. A worker does not fire
a declared schedule that its own code lacks; the next migrate deletes the row.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta
from typing import Any

from django.apps import apps as installed
from django.db import connections, router

from django_durable.database import routing
from django_durable.exceptions import InvalidOption
from django_durable.models.schedule import OPTIONS, Schedule
from django_durable.options import NAMES
from django_durable.payloads import serializer
from django_durable.schedules.declare import DeclaredSchedule, Schedulable, declared
from django_durable.text import quoted


def sync(using: str, *, only_missing: bool = False) -> int:
    """Create missing declared schedules and, unless `only_missing`, update the rest; count the changes."""
    wanted = {name: columns(declared[name]) for name in sorted(declared.keys() - declared_elsewhere(using))}
    rows = Schedule.objects.using(using)
    found = {row.name: row for row in rows.filter(pk__in=wanted)} if wanted else {}
    missing = [Schedule(name=name, **values) for name, values in wanted.items() if name not in found]
    if missing:
        rows.bulk_create(missing, ignore_conflicts=True)  # other workers may be starting at the same time
    changed = len(missing)
    if only_missing:
        return changed
    for name, row in found.items():
        values = {field: value for field, value in wanted[name].items() if getattr(row, field) != value}
        if values:
            changed += rows.filter(pk=name).update(**values)
    return changed


def sync_after_migrate(*, using: str, apps: Any = installed, **_: object) -> None:
    """Write the declared schedules after migrate, and delete those that are no longer declared."""
    try:
        columns = {field.name for field in apps.get_model("durable", "Schedule")._meta.fields}
    except LookupError:
        return  # all migrations of the app were reversed
    is_current = columns == {field.name for field in Schedule._meta.fields}
    if (
        is_current
        and connections[using].vendor == "postgresql"
        and router.allow_migrate_model(using, Schedule)
    ):
        sync(using)
        Schedule.objects.using(using).filter(code_owned=True).exclude(pk__in=list(declared)).delete()
        if moved := declared_elsewhere(using):
            Schedule.objects.using(using).filter(pk__in=moved).delete()


def declared_elsewhere(using: str) -> list[str]:
    """The declared schedules whose queues are in other databases; they must not fire in this one."""
    if not routing.has_several():
        return []
    return [
        name for name in list(declared) if not routing.holds_queue(using, declared[name].target.options.queue)
    ]


def columns(schedule: DeclaredSchedule) -> dict[str, Any]:
    """Return the column values of a declared schedule."""
    target = schedule.target
    return {
        "workflow": target.declaration.name,
        "queue": own_queue(target),
        "cron": schedule.cron,
        "interval": schedule.every,
        "zone": schedule.timezone,
        "input": encoded_call(target, *schedule.call),
        "serialization": serializer.own().tag,
        "options": own_options(target),
        "catch_up": schedule.catch_up,
        "jitter": schedule.jitter,
        "code_owned": True,
    }


def encoded_call(target: Schedulable, args: Iterable[Any], kwargs: dict[str, Any]) -> str:
    """Serialize the arguments for the runs; raises TypeError if the function does not accept them."""
    given = tuple(args)
    target.declaration.check_call(given, kwargs)
    return serializer.encode_call(given, kwargs, names=target.declaration.parameters)


def own_queue(target: Schedulable) -> str | None:
    """Return the queue that `using()` set, or None if it is the workflow's own."""
    queue = target.options.queue
    return None if queue == target.declaration.options.queue else queue


def own_options(target: Schedulable) -> dict[str, Any]:
    """Return the options that `using()` changed, as JSON values; raises InvalidOption."""
    defaults = target.declaration.options
    given = {
        name: getattr(target.options, name)
        for name in NAMES
        if name != "queue" and getattr(target.options, name) != getattr(defaults, name)
    }
    if refused := sorted(given.keys() - set(OPTIONS)):
        raise InvalidOption(
            f"a schedule makes many runs, which cannot share {', '.join(map(quoted, refused))}; "
            f"it takes {', '.join(OPTIONS)}"
        )
    return {
        name: value.total_seconds() if isinstance(value, timedelta) else value
        for name, value in given.items()
    }
