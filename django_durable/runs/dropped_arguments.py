"""Keeps the arguments of calls whose id was taken: the run has others, and people wonder."""

from __future__ import annotations

import logging

from django_durable.database.statements import ClockTimestamp
from django_durable.models.message import Message

TOPIC = "durable.dropped_arguments"  # of messages that nobody receives
MOST = 3  # of a run; a call that is repeated adds none
LONGEST = 20_000  # characters
SAID = (
    "workflow %r exists with other arguments, and keeps them; those of this call are dropped. Choose another "
    "id, or pass on_conflict='reject' to using() to get an error"
)

logger = logging.getLogger("django_durable.enqueue")


def tell(workflow_id: str, given: str, using: str) -> None:
    """Say it in the log, and on the run's page in the admin."""
    logger.warning(SAID, workflow_id)
    messages = Message.objects.using(using).filter(workflow_id=workflow_id, topic=TOPIC)
    known = list(messages.values_list("payload", flat=True)[:MOST])
    if len(known) < MOST and given[:LONGEST] not in known:
        messages.create(
            workflow_id=workflow_id, topic=TOPIC, payload=given[:LONGEST], sent_at=ClockTimestamp()
        )
