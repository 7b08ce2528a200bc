"""Keeps the rows of the schedules that the code declares.

Workers do it at their start and once a minute: after a deploy that replaces them one by one, the new code has
the last word. No worker fires a schedule that its code does not declare; its row goes with the next migrate.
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
from django_durable.payloads import serializer as payloads
from django_durable.schedules.declare import DeclaredSchedule, Schedulable, declared
from django_durable.text import quoted


def sync(using: str, *, only_missing: bool = False) -> int:
    """Write what differs from the code, or only what is not there yet; returns how many rows did."""
    wanted = {name: columns(declared[name]) for name in sorted(declared.keys() - declared_elsewhere(using))}
    rows = Schedule.objects.using(using)
    found = {row.name: row for row in rows.filter(pk__in=wanted)} if wanted else {}
    missing = [Schedule(name=name, **values) for name, values in wanted.items() if name not in found]
    if missing:
        rows.bulk_create(missing, ignore_conflicts=True)  # other workers start now, too
    changed = len(missing)
    if only_missing:
        return changed
    for name, row in found.items():
        values = {field: value for field, value in wanted[name].items() if getattr(row, field) != value}
        if values:
            changed += rows.filter(pk=name).update(**values)
    return changed


def keep_schedules(*, using: str, apps: Any = installed, **_: object) -> None:
    """After migrate: write the declared schedules, and delete those that were declared once."""
    try:
        columns = {field.name for field in apps.get_model("durable", "Schedule")._meta.fields}
    except LookupError:
        return  # migrated back to nothing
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
    """What the row of a declared schedule holds."""
    target = schedule.target
    return {
        "workflow": target.declaration.name,
        "queue": own_queue(target),
        "cron": schedule.cron,
        "interval": schedule.every,
        "zone": schedule.timezone,
        "input": encoded_call(target, *schedule.call),
        "serialization": payloads.own().tag,
        "options": own_options(target),
        "catch_up": schedule.catch_up,
        "jitter": schedule.jitter,
        "code_owned": True,
    }


def encoded_call(target: Schedulable, args: Iterable[Any], kwargs: dict[str, Any]) -> str:
    """The arguments as each run gets them; raises TypeError for those that the function does not take."""
    given = tuple(args)
    target.declaration.check_call(given, kwargs)
    return payloads.encode_call(given, kwargs, names=target.declaration.parameters)


def own_queue(target: Schedulable) -> str | None:
    """The queue that `using()` names; None: that of the workflow."""
    queue = target.options.queue
    return None if queue == target.declaration.options.queue else queue


def own_options(target: Schedulable) -> dict[str, Any]:
    """What `using()` said beyond the workflow's own options, as JSON; raises InvalidOption."""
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
