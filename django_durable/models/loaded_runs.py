"""Keeps runs that `loaddata` brings from another database ahead of new runs in their queues."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db import transaction
from django.db.models.signals import post_save

from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.models.workflow import WorkflowStatus


def register() -> None:
    post_save.connect(_note, sender=WorkflowStatus, dispatch_uid="django_durable.loaded_runs")


def _note(raw: bool, using: str, **_: Any) -> None:
    """Schedule `take_over()` for the commit when a run is loaded from a fixture (`raw`)."""
    connection = transaction.get_connection(using)
    if raw and not any(isinstance(call, _FollowUp) for _, call, *_ in connection.run_on_commit):
        transaction.on_commit(_FollowUp(take_over, using), using=using)


class _FollowUp(partial[None]):
    """A commit callback with its own type, so that it is registered only once per transaction."""


def take_over(using: str) -> None:
    """Advance the sequences past the loaded runs, update their transaction ids and notify the workers."""
    statements.fetch("select_raised_sequences", {}, using)
    statements.change("update_enqueued_xids", {}, using)
    give_notice(using)
