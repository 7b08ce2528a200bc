"""Finds the tool calls of an agent that wait for a person's approval."""

import json
from typing import NamedTuple

from django_durable.inspection.payloads import Payload
from django_durable.models import Event, Message, WorkflowStatus
from django_durable.models.history import APPROVAL_EVENT, APPROVAL_MAILBOX
from django_durable.payloads.redaction import redacted

KEYS = {"id", "tool", "arguments"}


class OpenApproval(NamedTuple):
    """A tool call that is waiting for approval. A message on `topic` approves or denies it."""

    topic: str
    tool: str
    arguments: str


def read_approvals(run: WorkflowStatus, using: str) -> list[OpenApproval] | None:
    """Return the run's tool calls that nobody has answered, or None if no agent has asked for approval."""
    event = Event.objects.using(using).filter(workflow_id=run.pk, key=APPROVAL_EVENT).first()
    calls = Payload.from_text(event.value, event.serialization).decode().parse() if event else None
    if not isinstance(calls, list) or any(
        not isinstance(call, dict) or call.keys() != KEYS for call in calls
    ):
        return None  # The project may use this event key for something else.
    by_topic = {f"{APPROVAL_MAILBOX}{call['id']}": call for call in calls}
    sent = Message.objects.using(using).filter(workflow_id=run.pk, topic__in=by_topic)
    answered = set(sent.values_list("topic", flat=True))
    approvals = []
    for topic, call in by_topic.items():
        if topic not in answered:
            arguments = redacted(call["arguments"], run.name, "output", APPROVAL_EVENT)
            text = json.dumps(arguments, ensure_ascii=False) if arguments else ""
            approvals.append(OpenApproval(topic, call["tool"], text))
    return approvals
