"""Locks the row of a run, as a competing transaction would."""

from django_durable.models import WorkflowStatus


def lock(workflow_id: str) -> None:
    list(WorkflowStatus.objects.select_for_update().filter(pk=workflow_id))
