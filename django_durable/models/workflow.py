"""One durable run of a workflow function, from enqueue to outcome."""

from __future__ import annotations

from django.db import models
from django.db.models.functions import Coalesce
from django.utils.translation import gettext_lazy as _

from django_durable.models.executor import Executor
from django_durable.models.fields import (
    Joined,
    KeyField,
    TextsField,
    Xid8Field,
)
from django_durable.models.only_postgresql import OnPostgreSQL
from django_durable.models.workflow_indexes import CONSTRAINTS, INDEXES
from django_durable.models.workflow_manager import WorkflowManager
from django_durable.statuses import LABELS, Status


class WorkflowStatus(models.Model):
    """One run of a workflow function. Only the engine's SQL statements may change these rows."""

    id = KeyField(primary_key=True)
    name = models.TextField(db_comment="Registered name of the workflow function")
    status = models.TextField(choices=[(status.value, LABELS[status]) for status in Status])
    queue = models.TextField(_("queue"))
    priority = models.SmallIntegerField(_("priority"), default=0, db_comment="Higher first")
    rank = models.GeneratedField(
        expression=-models.F("priority"), output_field=models.SmallIntegerField(), db_persist=True
    )

    seq = models.BigIntegerField(null=True, editable=False, db_comment="Place in line, kept for life")
    line = models.BigIntegerField(null=True, editable=False, db_comment="seq while ENQUEUED, else null")
    group_line = models.BigIntegerField(null=True, editable=False, db_comment="seq while ENQUEUED, else null")
    enqueued_xid = Xid8Field(
        null=True, editable=False, db_comment="Transaction that enqueued the row; null unless ENQUEUED"
    )
    arrival = models.BigIntegerField(
        null=True, editable=False, db_comment="Order of entering the line; null unless ENQUEUED"
    )

    partition_key = models.TextField(_("partition key"), null=True)
    limit_key = models.TextField(_("limit key"), null=True)
    group_key = models.GeneratedField(
        expression=Coalesce(
            Joined("p:", "partition_key"),
            Joined("k:", "limit_key"),
            models.Value("", output_field=models.TextField()),
        ),
        output_field=models.TextField(),
        db_persist=True,
        db_comment="What fairness is fair between",
    )
    deduplication_id = models.TextField(_("deduplication id"), null=True)
    app_version = models.TextField(_("app version"), null=True)

    attempt = models.IntegerField(default=0, db_comment="Failed runs of the body")
    max_attempts = models.IntegerField(default=1)
    claims = models.IntegerField(_("claims"), default=0, db_comment="Dispatches since the last reset")
    claim_token = models.UUIDField(null=True, editable=False)
    cancelled_claim = models.UUIDField(
        null=True, editable=False, db_comment="Cancelled under a body that may still work, on `executor`"
    )
    executor = models.ForeignKey(
        Executor,
        null=True,
        on_delete=models.DO_NOTHING,
        db_constraint=False,
        db_index=False,
        related_name="runs",
    )
    last_executor = models.UUIDField(
        null=True, editable=False, db_comment="Executor that ran it last, kept after the end"
    )
    failed_attempts = models.JSONField(
        null=True, editable=False, db_comment="Attempts that a retry followed: executor, started_at, error"
    )
    claim_seq = models.BigIntegerField(
        null=True, editable=False, db_comment="Order of claims; null unless it takes a place in limits"
    )
    deadline_before_claim = models.DateTimeField(
        null=True, editable=False, db_comment="Restored if the worker releases the run unstarted"
    )
    version_before_claim = models.TextField(
        null=True, editable=False, db_comment="Restored if the worker releases the run unstarted"
    )

    created_at = models.DateTimeField(_("created at"))
    updated_at = models.DateTimeField()
    delay_until = models.DateTimeField(_("delay until"), null=True)
    expires_at = models.DateTimeField(
        _("expires at"), null=True, db_comment="Cancelled if not started by then"
    )
    started_at = models.DateTimeField(_("started at"), null=True, db_comment="Last claim")
    completed_at = models.DateTimeField(_("completed at"), null=True)
    timeout = models.DurationField(null=True, db_comment="From the claim")
    deadline = models.DateTimeField(_("deadline"), null=True)
    wake_at = models.DateTimeField(_("wake at"), null=True)
    wait_topic = models.TextField(_("wait topic"), null=True)
    wait_topics = TextsField(null=True, editable=False, db_comment="What ends a wait for several things")

    input = models.TextField()
    output = models.TextField(null=True)
    error = models.TextField(null=True)
    serialization = models.TextField(default="json")

    parent = models.ForeignKey(
        "self",
        null=True,
        on_delete=models.DO_NOTHING,
        db_constraint=False,
        db_index=False,
        related_name="children",
    )
    parent_step = models.IntegerField(null=True)
    forked_from = models.TextField(_("forked from"), null=True)
    schedule_name = models.TextField(_("schedule name"), null=True)
    attributes = models.JSONField(default=dict)
    headers = models.JSONField(default=dict)
    awaited = models.BooleanField(default=False, db_comment="Somebody waits for the outcome")

    objects = WorkflowManager()

    class Meta(OnPostgreSQL):
        db_table = "durable_workflow_status"
        verbose_name = _("run")
        verbose_name_plural = _("runs")
        default_permissions = ("view", "delete")  # nobody adds or edits a run: the engine does
        permissions = [
            ("cancel_workflow", "Can cancel runs"),
            ("resume_workflow", "Can resume cancelled and parked runs"),
            ("retry_workflow", "Can retry failed runs"),
            ("fork_workflow", "Can fork runs, and start them again"),
            ("send_message", "Can send messages to runs"),
            ("view_payload", "Can see arguments, results and errors of runs"),
        ]
        indexes = INDEXES
        constraints = CONSTRAINTS

    def __str__(self) -> str:
        return f"{self.name} {self.id}"
