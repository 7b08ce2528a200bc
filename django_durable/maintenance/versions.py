"""Keeps a run's undo and failure handler on that run's app version while the version has a worker."""

from __future__ import annotations

from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.maintenance.timers import BATCH
from django_durable.models.workflow import UNDO_WORKFLOW


def move_follow_ups(using: str) -> int:
    """Reassign a batch of undo and failure-handler runs whose app version has lost or regained its workers.

    Return how many were changed.
    """
    moved = statements.change("update_follow_up_versions", {"undo": UNDO_WORKFLOW, "batch": BATCH}, using)
    if moved:
        notify_workers(using)
    return moved
