"""Chooses the app version that undoes a run's steps or calls its failure handler.

That is the run's own version as long as it has a live worker, and the latest version otherwise.
"""

from __future__ import annotations

from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.maintenance.timers import BATCH
from django_durable.models.workflow import UNDO_WORKFLOW


def move_follow_ups(using: str) -> int:
    """Move a batch of undo and failure-handler runs to an app version that has a worker. Return how many.

    These runs normally use the version of the run that they clean up after. While that version has no live
    worker, they use the latest version instead. They move back if such a worker appears again.
    """
    moved = statements.change("update_follow_up_versions", {"undo": UNDO_WORKFLOW, "batch": BATCH}, using)
    if moved:
        notify_workers(using)
    return moved
