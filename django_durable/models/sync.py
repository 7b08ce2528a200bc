"""Brings the tables up to date with the settings, and repairs them after `loaddata`.

DURABLE['QUEUES'] and DURABLE['LIMITS'] are written after each `migrate`, and when a worker or `drain()`
starts. A declared row is owned by the code, so its limits are reset each time. A row that is no longer
declared keeps its limits, and becomes editable again.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from django.apps import apps as installed
from django.core.exceptions import ImproperlyConfigured
from django.db import connections, router, transaction
from django.db.models import Q
from django.db.models.signals import post_save, pre_save

from django_durable.core import compat
from django_durable.core.conf import settings
from django_durable.core.validators import check_identifier
from django_durable.database import routing
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidIdentifier, InvalidLimit
from django_durable.exceptions.messages import closest, did_you_mean, quoted
from django_durable.models import DEFAULT_QUEUE, Limit, Queue
from django_durable.models.base import Declarable, SettableQuerySet
from django_durable.models.workflow import WorkflowStatus
lazy from django_durable.database.notifications import ANYTHING, notify_workers
lazy from django_durable.models.repair import repair_database

FOREIGN_XID = 2**63 - 1  # a transaction id that no server reaches


def declared_queues() -> list[Queue]:
    """Return the queues in DURABLE['QUEUES'], unsaved. Raise ImproperlyConfigured if one is invalid."""
    return [_build(Queue.objects.all(), "queue name", *each) for each in settings().queues.items()]


def declared_limits() -> list[Limit]:
    """Return the limits in DURABLE['LIMITS'], unsaved. Raise ImproperlyConfigured if one is invalid."""
    return [_build(Limit.objects.all(), "limit key", *each) for each in settings().limits.items()]


def sync_limits(using: str) -> None:
    """Write the default queue, the declared queues of this database, and the declared limits of keys."""
    queues, limits = _get_declared_queues(using), declared_limits()
    create_missing_queues(using)
    _write(Queue.objects.using(using), queues)
    _write(Limit.objects.using(using), limits)


def sync_limits_after_migrate(*, using: str, apps: Any = installed, **_: object) -> None:
    """Call `sync_limits()`, provided that this database has the tables in their current form."""
    try:
        columns = {field.name for field in apps.get_model("durable", "Limit")._meta.fields}
    except LookupError:
        return  # All of the app's migrations have been unapplied.
    is_current = columns == {field.name for field in Limit._meta.fields}
    if is_current and connections[using].vendor == "postgresql" and router.allow_migrate_model(using, Limit):
        sync_limits(using)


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


def _write[D: Declarable](rows: SettableQuerySet[D], declared: Sequence[D]) -> None:
    """Write only the rows that differ, because claims can't use a limit while its row is locked."""
    options = [each.name for each in rows.model._meta.fields if each.editable and not each.primary_key]
    stored = rows.filter(Q(code_owned=True) | Q(pk__in=[row.pk for row in declared])).in_bulk()
    for row in declared:
        values = {name: getattr(row, name) for name in (*options, "code_owned")}
        old = stored.pop(row.pk, None)
        if old is None or any(getattr(old, name) != value for name, value in values.items()):
            rows.update_or_create(pk=row.pk, defaults=values)
    if stored:
        rows.filter(pk__in=stored).update(code_owned=False)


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
    hooks = compat.list_commit_hooks(connections[using])
    if raw and not any(getattr(hook, "func", None) is adopt_loaded_runs for hook in hooks):
        transaction.on_commit(partial(adopt_loaded_runs, using), using=using)


def adopt_loaded_runs(using: str) -> None:
    """Repair the database after `loaddata` has inserted runs, and notify the workers of them."""
    repair_database(using)
    notify_workers(using, ANYTHING)
