"""Writes the queues and limits that the code declares.

Declared limits belong to `migrate`. A starting worker can't tell whether its settings are newer than the
database or older, or whether another service declares a row. So it only creates the rows that are missing.
"""

import logging
import sys
from collections.abc import Iterator, Mapping
from datetime import timedelta
from typing import Any, TextIO

from django.apps import apps as installed
from django.core.exceptions import ImproperlyConfigured
from django.db import connections, router
from django.db.models import QuerySet

from django_durable.core.adapters import adapters
from django_durable.core.conf import settings
from django_durable.core.durations import in_words
from django_durable.core.validators import check_identifier
from django_durable.database import routing
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidIdentifier, InvalidLimit
from django_durable.exceptions.messages import closest, did_you_mean, quoted
from django_durable.models import DEFAULT_QUEUE, Limit, Queue
from django_durable.models.base import Declarable, SettableQuerySet
from django_durable.models.limit import find_pattern, inherit
lazy from django_durable.database.notifications import ANYTHING, notify_workers

NOT_APPLIED = (
    "The database has other values for the %s than this worker declares, and they stay in force. Unless this "
    "worker has older code, run `manage.py migrate` to change %s."
)

logger = logging.getLogger("django_durable.worker")


def declared_queues() -> list[Queue]:
    """Return the queues in DURABLE['QUEUES'], unsaved. Raise ImproperlyConfigured if one is invalid."""
    return [_build(Queue.objects.all(), "queue name", *each) for each in settings().queues.items()]


def declared_limits() -> list[Limit]:
    """Return the limits in DURABLE['LIMITS'], unsaved. Raise ImproperlyConfigured if one is invalid."""
    return [_build(Limit.objects.all(), "limit key", *each) for each in settings().limits.items()]


def sync_limits(using: str) -> list[str]:
    """Write the declared queues and limits, and release those that are no longer declared.

    Return a sentence about each existing row that has changed. The others aren't written, because claims
    can't use a limit while its row is locked.
    """
    create_missing_queues(using)
    reports = []
    for row, stored in _pair_with_stored(using):
        if stored is None:
            if row.is_in_settings:  # Only a worker creates the limit of a Celery task, so tests have none.
                row.save(using=using)
            continue
        if changes := _list_changes(stored, row):
            reports.append(f"Changed the {_name(row)}: {changes}.")
        if changes or not stored.code_owned:
            values = {field.name: getattr(row, field.name) for field in row.list_options()}
            rows: QuerySet[Any] = type(row)._default_manager.using(using)
            rows.update_or_create(pk=row.pk, defaults={**values, "code_owned": True})
    reports += _release_others(Queue.objects.using(using), [each.pk for each in _get_declared_queues(using)])
    reports += _release_others(Limit.objects.using(using), [*settings().limits, *_list_task_rates()])
    return reports


def _release_others(rows: SettableQuerySet[Any], declared: list[str]) -> list[str]:
    """Make the rows that aren't declared editable again, and return a sentence about each."""
    released = list(rows.filter(code_owned=True).exclude(pk__in=declared))
    if released:
        rows.filter(pk__in=[row.pk for row in released]).update(code_owned=False)
    return [f"This code doesn't declare the {_name(row)}, which keeps its values." for row in released]


def sync_limits_after_migrate(
    *, using: str, apps: Any = installed, verbosity: int = 1, stdout: TextIO | None = None, **_: object
) -> None:
    """Call `sync_limits()`, provided that this database has the tables in their current form."""
    try:
        columns = {field.name for field in apps.get_model("durable", "Limit")._meta.fields}
    except LookupError:
        return  # All of the app's migrations have been unapplied.
    is_current = columns == {field.name for field in Limit._meta.fields}
    if is_current and connections[using].vendor == "postgresql" and router.allow_migrate_model(using, Limit):
        for report in sync_limits(using):
            if verbosity:
                (stdout or sys.stdout).write(f"{report}\n")


def check_limits(using: str) -> None:
    """Create the declared queues and limits that are missing, and log an error for each that differs."""
    for row, stored in _pair_with_stored(using):
        if stored is None:
            type(row)._default_manager.using(using).bulk_create([row], ignore_conflicts=True)
            notify_workers(using, ANYTHING)
            logger.info("Created the declared %s", _name(row), extra={"event": "limit_created"})
        elif changes := _list_changes(stored, row):
            logger.error(NOT_APPLIED, _name(row), changes, extra={"event": "limit_not_applied"})
    create_missing_queues(using)


def create_missing_queues(using: str) -> None:
    """Create the default and declared queues that are missing, and leave the others as they are."""
    existing = set(Queue.objects.using(using).values_list("name", flat=True))
    missing = [queue for queue in _get_declared_queues(using) if queue.name not in existing]
    if DEFAULT_QUEUE not in existing and routing.holds_queue(using, DEFAULT_QUEUE):
        missing.append(Queue(name=DEFAULT_QUEUE))
    Queue.objects.using(using).bulk_create(missing, ignore_conflicts=True)
    if missing:
        notify_workers(using, ANYTHING)


def find_unknown_queues(using: str) -> Iterator[str]:
    """Describe each queue that a workflow uses, but that is neither declared nor in the database."""
    if Queue._meta.db_table not in connections[using].introspection.table_names():
        return  # The database has not been migrated yet.
    known = {DEFAULT_QUEUE, *settings().queues, *Queue.objects.using(using).values_list("name", flat=True)}
    for function in workflows:
        name = function.options.queue
        if name is not None and name not in known and routing.holds_queue(using, name):
            hint = did_you_mean(closest(name, known))
            yield (
                f"workflow {function.name!r} uses the queue {name!r}, which does not exist, so its runs "
                f"would wait{hint or '.'}"
            )


def _get_declared_queues(using: str) -> list[Queue]:
    return [queue for queue in declared_queues() if routing.holds_queue(using, queue.name)]


def _build[D: Declarable](rows: SettableQuerySet[D], kind: str, key: str, limits: Mapping[str, Any]) -> D:
    setting = f"DURABLE[{rows.model.setting!r}][{quoted(key)}]"
    if not isinstance(limits, Mapping):
        raise ImproperlyConfigured(f"{setting} must be a dict of limits, got {quoted(limits)}")
    try:
        row = rows.build(setting, check_identifier(kind, key), limits)
    except InvalidIdentifier as error:
        raise ImproperlyConfigured(f"{setting}: {error}") from None
    except InvalidLimit as error:
        raise ImproperlyConfigured(str(error)) from None
    row.code_owned = True
    return row


def _pair_with_stored(using: str) -> list[tuple[Declarable, Declarable | None]]:
    """Return each declared queue and limit of this database, with its stored row if it has one."""
    queues, limits = _get_declared_queues(using), Limit.objects.using(using)
    stored_queues = Queue.objects.using(using).in_bulk([queue.name for queue in queues])
    pairs: list[tuple[Declarable, Declarable | None]] = [(q, stored_queues.get(q.name)) for q in queues]

    task_rates = _list_task_rates()
    keys = {*(limit.key for limit in declared_limits()), *task_rates}
    stored_limits = limits.in_bulk(keys)
    patterns = limits.filter(pattern=True).in_bulk() if keys else {}
    # A limit inherits from patterns that are shorter than itself, so those have to be complete first.
    for key in sorted(keys, key=lambda key: (len(key.removesuffix("*")), "*" not in key)):
        source = find_pattern(key, patterns.values())
        if key in settings().limits:
            options = inherit(source, settings().limits[key])
        else:
            options = inherit(stored_limits.get(key, source), task_rates[key])
        row = _build(limits, "limit key", key, options)
        if row.pattern:
            patterns[key] = row
        pairs.append((row, stored_limits.get(key)))
    return pairs


def _list_task_rates() -> dict[str, dict[str, Any]]:
    return {key: rate for adapter in adapters for key, rate in adapter.list_rate_limits().items()}


def _list_changes(old: Declarable, new: Declarable) -> str:
    """Return text such as "concurrency from 4 to 1", or "" if the rows have the same options."""
    return ", ".join(
        f"{field.verbose_name} from {_format(before)} to {_format(after)}"
        for field in new.list_options()
        if (before := getattr(old, field.name)) != (after := getattr(new, field.name))
    )


def _format(value: object) -> str:
    return in_words(value) if isinstance(value, timedelta) else str(value)


def _name(row: Declarable) -> str:
    return f"{row._meta.model_name} {row.pk!r}"
