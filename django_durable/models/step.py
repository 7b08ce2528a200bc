"""The recorded result of one durable call of a run."""

from __future__ import annotations

from django.db import models

from django_durable.models.only_postgresql import OnPostgreSQL
from django_durable.models.workflow import WorkflowStatus


class StepOutput(models.Model):
    """One checkpoint: the result or error of a run's durable call number `step`."""

    pk = models.CompositePrimaryKey("workflow_id", "step")
    workflow = models.ForeignKey(
        WorkflowStatus, on_delete=models.CASCADE, db_constraint=False, db_index=False, related_name="steps"
    )
    step = models.IntegerField(db_comment="Number of the durable call, from 1")
    name = models.TextField()
    output = models.TextField(null=True)
    error = models.TextField(null=True)
    serialization = models.TextField(default="json")
    child = models.TextField(null=True, db_comment="Id of the workflow this step started or awaited")
    key = models.TextField(
        null=True, db_comment="Which task called, or the key given; null: the number tells"
    )
    fingerprints = models.TextField(null=True, db_comment="Of an enqueue: hashes of its arguments, as JSON")
    attempts = models.IntegerField(default=1)
    started_at = models.DateTimeField()
    completed_at = models.DateTimeField()

    class Meta(OnPostgreSQL):
        db_table = "durable_step_output"

    def __str__(self) -> str:
        return f"{self.workflow_id} {self.step} {self.name}"
