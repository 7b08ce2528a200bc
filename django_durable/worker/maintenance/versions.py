"""Chooses the app version that undoes a run's steps or calls its failure handler.

That is the run's own version as long as it has a live worker, and the latest version otherwise.
"""

from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.worker.maintenance.timers import BATCH


def move_follow_ups(using: str) -> int:
    """Move a batch of undo and failure-handler runs to an app version that has a worker. Return how many."""
    moved = statements.change("update_follow_up_versions", {"undo": UNDO_WORKFLOW, "batch": BATCH}, using)
    if moved:
        notify_workers(using)
    return moved
