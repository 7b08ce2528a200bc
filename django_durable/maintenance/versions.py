"""Keeps a run's undo and failure handler on that run's app version while the version has a worker."""

from __future__ import annotations

from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.maintenance.timers import BATCH
from django_durable.models.workflow import UNDO_WORKFLOW


def move_follow_ups(using: str) -> int:
    """Change the app version of a batch of runs that undo steps or call failure handlers; return how many.

    Such a run belongs on the version of the run that caused it. It is moved off that version when no worker
    has it, so that it isn't stuck, and moved back when a worker has it again.
    """
    moved = statements.change("update_follow_up_versions", {"undo": UNDO_WORKFLOW, "batch": BATCH}, using)
    if moved:
        notify_workers(using)
    return moved
