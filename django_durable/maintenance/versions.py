"""Keeps follow-ups on their run's app version for as long as that version has a worker."""

from __future__ import annotations

from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.maintenance.timers import BATCH
from django_durable.models.workflow import UNDO_WORKFLOW


def move_follow_ups(using: str) -> int:
    """Move a batch of follow-ups whose version has lost or regained its workers. Return how many moved."""
    moved = statements.change("update_follow_up_versions", {"undo": UNDO_WORKFLOW, "batch": BATCH}, using)
    if moved:
        notify_workers(using)
    return moved
