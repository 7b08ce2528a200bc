"""Brings the tables up to date after `migrate` and `loaddata`.

After each `migrate`, the default queue and the queues in DURABLE['QUEUES'] are written to the database. A
declared queue is owned by the code, so its limits are reset each time. A queue that is no longer declared
keeps its limits and its runs, and becomes editable again.

After `loaddata` has loaded runs, the database is repaired as after any other restore.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from django.apps import apps as installed
from django.core.exceptions import ImproperlyConfigured, ValidationError
from django.db import connections, models, router, transaction
from django.db.models.signals import post_save, pre_save

from django_durable import compat
from django_durable.conf import settings
from django_durable.core.validators import check_identifier
from django_durable.database import routing
from django_durable.database.notifications import ANYTHING, notify_workers
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import closest, did_you_mean, quoted, suggestion
from django_durable.models import DEFAULT_QUEUE, Queue
from django_durable.models.base import to_field_type
from django_durable.models.repair import repair_database
from django_durable.models.workflow import WorkflowStatus
from django_durable.registry import workflows

FOREIGN_XID = 2**63 - 1  # a transaction id that no server reaches
DECLARABLE_FIELDS = {
    field.name: field for field in Queue._meta.concrete_fields if field.editable and field.name != "name"
}


def declared_queues() -> list[Queue]:
    """Return the queues in DURABLE['QUEUES'] as unsaved instances.

    Raise ImproperlyConfigured, naming the queue and the limit, if a declaration is invalid.
    """
    return [_build_queue(name, limits) for name, limits in settings().queues.items()]


def sync_queues(*, using: str, apps: Any = installed, **_: object) -> None:
    """Write the default queue and the declared queues, provided that this database has their table."""
    try:
        table = apps.get_model(Queue._meta.app_label, "Queue")
    except LookupError:
        return  # All of the app's migrations have been unapplied.
    if connections[using].vendor == "postgresql" and router.allow_migrate_model(using, table):
        _write(table._default_manager.using(using), _get_declared(using))


def create_missing_queues(using: str) -> None:
    """Create the default and declared queues that are missing, as after a flush or a settings override."""
    existing = set(Queue.objects.using(using).values_list("name", flat=True))
    missing = [queue for queue in _get_declared(using) if queue.name not in existing]
    for queue in missing:
        queue.code_owned = True
    if DEFAULT_QUEUE not in existing and routing.holds_queue(using, DEFAULT_QUEUE):
        missing.append(Queue(name=DEFAULT_QUEUE))
    Queue.objects.using(using).bulk_create(missing, ignore_conflicts=True)
    if missing:
        notify_workers(using, ANYTHING)


def find_queue_mismatches(using: str) -> Iterator[str]:
    """Describe each queue that differs from the settings, or that a workflow uses but that is missing."""
    if Queue._meta.db_table not in connections[using].introspection.table_names():
        return  # The database has not been migrated yet.
    rows = {queue.name: queue for queue in Queue.objects.using(using)}
    declared = _get_declared(using)
    for queue in declared:
        row = rows.get(queue.name)
        limits = [
            limit for limit in DECLARABLE_FIELDS if row and getattr(row, limit) != getattr(queue, limit)
        ]
        if row is None:
            yield f"queue {queue.name!r} of DURABLE['QUEUES'] is not in the database {using!r}"
        elif limits:
            shown = ", ".join(f"{name}={getattr(row, name)}, not {getattr(queue, name)}" for name in limits)
            yield f"queue {queue.name!r} differs from DURABLE['QUEUES']: it has {shown}"
    known = {DEFAULT_QUEUE, *rows, *(queue.name for queue in declared)}
    for function in workflows:
        name = function.options.queue
        if name is not None and name not in known and routing.holds_queue(using, name):
            hint = did_you_mean(closest(name, known))
            yield (
                f"workflow {function.name!r} uses the queue {name!r}, which does not exist, so its runs "
                f"would wait{hint or '.'} To create the queue, declare it in DURABLE['QUEUES']"
            )


def _get_declared(using: str) -> list[Queue]:
    return [queue for queue in declared_queues() if routing.holds_queue(using, queue.name)]


def _write(rows: models.QuerySet[Any], declared: list[Queue]) -> None:
    with transaction.atomic(using=rows.db):
        if routing.holds_queue(rows.db, DEFAULT_QUEUE):
            rows.get_or_create(name=DEFAULT_QUEUE)
        for queue in declared:
            limits = {limit: getattr(queue, limit) for limit in DECLARABLE_FIELDS}
            rows.update_or_create(name=queue.name, defaults={**limits, "code_owned": True})
        left = rows.filter(code_owned=True).exclude(name__in=[queue.name for queue in declared])
        left.update(code_owned=False)


def _build_queue(name: str, limits: Mapping[str, Any]) -> Queue:
    setting = f"DURABLE['QUEUES'][{quoted(name)}]"
    if not isinstance(limits, Mapping):
        raise ImproperlyConfigured(f"{setting} must be a dict of limits, got {quoted(limits)}")
    queue = Queue(
        name=name, **{limit: _convert_limit(setting, limit, value) for limit, value in limits.items()}
    )
    try:
        check_identifier("queue name", name)
        queue.full_clean(validate_unique=False, validate_constraints=False)
    except ValidationError as error:
        raise ImproperlyConfigured(f"{setting}: {_format_errors(error)}") from None
    except InvalidIdentifier as error:
        raise ImproperlyConfigured(f"{setting}: {error}") from None
    return queue


def _convert_limit(setting: str, limit: str, value: object) -> Any:
    if limit not in DECLARABLE_FIELDS:
        hint = suggestion(limit if isinstance(limit, str) else "", DECLARABLE_FIELDS, "limits")
        raise ImproperlyConfigured(f"{setting} has no limit {quoted(limit)}{hint}")
    try:
        return to_field_type(f"{setting}[{limit!r}]", DECLARABLE_FIELDS[limit], value)
    except InvalidOption as error:
        raise ImproperlyConfigured(str(error)) from None


def _format_errors(error: ValidationError) -> str:
    return " ".join(f"{field}: {' '.join(messages)}" for field, messages in error.message_dict.items())


def register() -> None:
    pre_save.connect(_mark_loaded_run, sender=WorkflowStatus, dispatch_uid="django_durable.loaded_runs")
    post_save.connect(_on_run_saved, sender=WorkflowStatus, dispatch_uid="django_durable.loaded_runs")


def _mark_loaded_run(instance: WorkflowStatus, raw: bool, **_: Any) -> None:
    """Mark a queued run from a fixture, so that `repair_database()` gives it a new transaction id.

    With the fixture's old id, a running worker would not notice that the run is new.
    """
    if raw and instance.enqueued_xid is not None:
        instance.enqueued_xid = FOREIGN_XID


def _on_run_saved(raw: bool, using: str, **_: Any) -> None:
    """Call `adopt_loaded_runs()` once on commit if runs were loaded from a fixture (`raw`)."""
    hooks = compat.list_commit_hooks(connections[using])
    if raw and not any(getattr(hook, "func", None) is adopt_loaded_runs for hook in hooks):
        transaction.on_commit(partial(adopt_loaded_runs, using), using=using)


def adopt_loaded_runs(using: str) -> None:
    """Repair the database after `loaddata` has inserted runs, and notify the workers of them."""
    repair_database(using)
    notify_workers(using, ANYTHING)
