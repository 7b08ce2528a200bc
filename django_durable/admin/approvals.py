"""Finds the tool calls of agents that wait for a person's approval."""

from __future__ import annotations

import json
from typing import Any, NamedTuple

from django.db.models import Exists, OuterRef, Q

from django_durable.admin.search import LAST_LETTER
from django_durable.models import Event, Message
from django_durable.payloads.redaction import redacted
from django_durable.statuses import Status

EVENT = "approval"  # as django_durable.agents.Approvals publishes it
KEYS = {"id", "tool", "arguments"}


class OpenApproval(NamedTuple):
    """A tool call that waits for approval. A message on `topic` decides it."""

    topic: str
    tool: str
    arguments: str


def waits_for_approval() -> Q:
    """Build a filter for runs that wait for approval.

    It uses a range because the topic index cannot serve LIKE. A wait for several topics is stored as `any`.
    """
    topic = f"message {EVENT} "
    one = Q(wait_topic__gte=topic, wait_topic__lt=topic + LAST_LETTER, wait_topic__startswith=topic)
    asks = Exists(Event.objects.filter(workflow_id=OuterRef("pk"), key=EVENT).exclude(value="[]"))
    return Q(status=Status.WAITING) & (one | Q(asks, wait_topic="any"))


def calls_to_approve(run: Any, using: str) -> list[OpenApproval]:
    """Return the run's tool calls that nobody has approved or refused yet."""
    events = Event.objects.using(using).filter(workflow_id=run.pk, key=EVENT, serialization="json")
    event = events.first() if run.status == Status.WAITING else None
    calls = json.loads(event.value) if event else None
    if not isinstance(calls, list) or any(
        not isinstance(call, dict) or call.keys() != KEYS for call in calls
    ):
        return []  # the project uses this event key for something else
    sent = Message.objects.using(using).filter(workflow_id=run.pk, consumed_step__isnull=True)
    answered = set(sent.values_list("topic", flat=True))
    by_topic = [(f"{EVENT} {call['id']}", call) for call in calls]
    return [
        OpenApproval(topic, call["tool"], _text(redacted(call["arguments"], run.name, "output", EVENT)))
        for topic, call in by_topic
        if topic not in answered
    ]


def _text(arguments: Any) -> str:
    return json.dumps(arguments, ensure_ascii=False) if arguments else ""
