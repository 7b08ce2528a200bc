"""Repairs the tables after `loaddata` has inserted runs."""

from functools import partial
from typing import Any

from django.db import connections, transaction
from django.db.models.signals import post_save, pre_save

from django_durable.core import compat
from django_durable.models.workflow import WorkflowStatus
lazy from django_durable.database.notifications import ANYTHING, notify_workers
lazy from django_durable.models.repair import repair_database

FOREIGN_XID = 2**63 - 1  # a transaction id that no server reaches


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
