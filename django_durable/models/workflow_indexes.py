"""The indexes and constraints of the table of runs."""

from __future__ import annotations

from datetime import timedelta

from django.db import models
from django.db.models import Q
from django.db.models.fields.json import KeyTextTransform

from django_durable.durations import LONGEST_DURATION
from django_durable.models.fields import (
    ContentsIndex,
    ElementsIndex,
    ErrorType,
    UniqueIndex,
)
from django_durable.options import EARLIEST, LATEST
from django_durable.statuses import ACTIVE, FINAL, Status

CALL_HEADER = "unique_call"  # the run header with the hash of a call of a task that has unique=True
ONLY_WHILE_QUEUED = ("line", "group_line", "enqueued_xid")


def _exactly_while(statuses: frozenset[Status], columns: tuple[str, ...]) -> Q:
    filled = Q(status__in=sorted(statuses))
    empty = ~Q(status__in=sorted(statuses))
    for column in columns:
        filled &= Q(**{f"{column}__isnull": False})
        empty &= Q(**{f"{column}__isnull": True})
    return filled | empty


def _readable() -> Q:
    """Limit times to what Python can read: one infinite value would break every claim or list with it."""
    instants = ("created_at", "delay_until", "expires_at", "deadline", "wake_at")
    within = Q(timeout__range=(timedelta(0), LONGEST_DURATION))
    for instant in instants:
        within &= Q(**{f"{instant}__range": (EARLIEST, LATEST)})
    return within


INDEXES = [
    models.Index(
        fields=["queue", "rank", "line"],
        include=["id", "partition_key", "limit_key", "app_version", "expires_at"],
        condition=Q(line__isnull=False),
        name="durable_line",
    ),
    models.Index(
        fields=["queue", "group_key", "rank", "group_line"],
        include=["id", "partition_key", "limit_key", "app_version", "expires_at"],
        condition=Q(group_line__isnull=False),
        name="durable_group_line",
    ),
    models.Index(fields=["enqueued_xid"], condition=Q(enqueued_xid__isnull=False), name="durable_tail"),
    models.Index(fields=["arrival"], condition=Q(arrival__isnull=False), name="durable_arrival"),
    models.Index(
        fields=["queue", "claim_seq"],
        include=["partition_key", "limit_key", "group_key", "executor", "status"],
        condition=Q(claim_seq__isnull=False, queue__isnull=False),  # unusable for counts by key
        name="durable_in_flight",
    ),
    models.Index(
        fields=["limit_key", "claim_seq"],
        include=["queue", "status"],
        condition=Q(limit_key__isnull=False, claim_seq__isnull=False),
        name="durable_limit_in_flight",
    ),
    models.Index(fields=["executor"], condition=Q(executor__isnull=False), name="durable_owned"),
    models.Index(fields=["delay_until"], condition=Q(status=Status.DELAYED), name="durable_due"),
    models.Index(
        fields=["queue", "wake_at"],
        condition=Q(status=Status.WAITING, claim_seq__isnull=False),
        name="durable_wake",
    ),
    models.Index(
        fields=["queue", "wake_at"],
        condition=Q(status=Status.WAITING, claim_seq__isnull=True),
        name="durable_wake_into_line",
    ),
    models.Index(
        fields=["wait_topic"],
        condition=Q(status=Status.WAITING, wait_topic__isnull=False),
        name="durable_waiters",
    ),
    ElementsIndex(
        fields=["wait_topics"],
        condition=Q(status=Status.WAITING, wait_topic="any"),
        name="durable_waiters_for_several",
    ),
    models.Index(
        fields=["deadline"],
        condition=Q(deadline__isnull=False, status__in=sorted(ACTIVE)),
        name="durable_deadline",
    ),
    models.Index(
        fields=["expires_at"],
        condition=Q(expires_at__isnull=False, status__in=[Status.DELAYED, Status.ENQUEUED]),
        name="durable_expiry",
    ),
    models.Index(fields=["completed_at"], condition=Q(completed_at__isnull=False), name="durable_settled"),
    models.Index(fields=["parent"], condition=Q(parent__isnull=False), name="durable_children"),
    models.Index(models.F("created_at").desc(), models.F("id").desc(), name="durable_newest"),
    models.Index(
        fields=["status", "-created_at", "-id"],
        condition=Q(status__in=sorted(FINAL - {Status.SUCCESS})),
        name="durable_unsuccessful",
    ),
    models.Index(
        fields=["status", "-completed_at", "-id"],
        condition=Q(status__in=sorted(FINAL - {Status.SUCCESS})),
        name="durable_failed",
    ),
    models.Index(
        "name",
        ErrorType("error"),
        models.F("completed_at").desc(),
        models.F("id").desc(),
        condition=Q(status=Status.ERROR),
        name="durable_failed_alike",
    ),
    models.Index(
        fields=["partition_key", "-created_at", "-id"],
        condition=Q(partition_key__isnull=False),
        name="durable_partition",
    ),
    models.Index(
        fields=["limit_key", "-created_at", "-id"],
        condition=Q(limit_key__isnull=False),
        name="durable_limit_key",
    ),
    models.Index(
        fields=["schedule_name", "-created_at", "-id"],
        condition=Q(schedule_name__isnull=False),
        name="durable_of_schedule",
    ),
    ContentsIndex(
        fields=["attributes"],
        opclasses=["jsonb_path_ops"],
        condition=~Q(attributes={}),
        name="durable_attributes",
    ),
    UniqueIndex(
        KeyTextTransform(CALL_HEADER, "headers"),
        models.F("queue"),
        condition=Q(deduplication_id__isnull=False, headers__has_key=CALL_HEADER),
        name="durable_unique_call",
    ),
]
CONSTRAINTS = [
    models.UniqueConstraint(
        fields=["queue", "deduplication_id"],
        condition=Q(deduplication_id__isnull=False),
        name="durable_deduplication",
    ),
    models.CheckConstraint(condition=Q(status__in=sorted(Status)), name="durable_status_known"),
    models.CheckConstraint(condition=~Q(id=""), name="durable_id_not_empty"),
    models.CheckConstraint(condition=_readable(), name="durable_times_readable"),
    models.CheckConstraint(
        condition=_exactly_while(frozenset({Status.ENQUEUED}), ONLY_WHILE_QUEUED),
        name="durable_in_line",
    ),
    models.CheckConstraint(
        condition=(
            Q(status=Status.PENDING, claim_token__isnull=False, executor__isnull=False)
            | (~Q(status=Status.PENDING) & Q(claim_token__isnull=True))
        ),
        name="durable_owned_while_running",
    ),
    models.CheckConstraint(
        condition=_exactly_while(FINAL, ("completed_at",)), name="durable_completed_when_final"
    ),
    models.CheckConstraint(
        condition=~Q(status=Status.DELAYED) | Q(delay_until__isnull=False),
        name="durable_delay_has_an_end",
    ),
]
