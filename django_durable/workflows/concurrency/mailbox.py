"""The mailbox of an async workflow, whose asyncio tasks may all be waiting for messages."""

import time
from functools import partial

from django_durable.database.retry import retry_on_outage
from django_durable.workflows.replay.history import read_topics
from django_durable.workflows.state.caches import Mailbox

TOPICS_CACHE_SECONDS = 0.1


class SharedMailbox(Mailbox):
    """Caches which topics have messages, so that the tasks don't each need a query."""

    def __init__(self, run_id: str, using: str) -> None:
        super().__init__()
        self._read = partial(retry_on_outage, partial(read_topics, run_id, using), using)
        self._expires_at = 0.0  # on the monotonic clock

    def note_send(self, calls: int) -> None:
        """Do nothing. Waiting for a reply in place would hold up the other tasks."""

    def refresh(self) -> None:
        if time.monotonic() >= self._expires_at:
            self.topics = self._read()
            self._expires_at = time.monotonic() + TOPICS_CACHE_SECONDS

    def forget_topics(self) -> None:
        super().forget_topics()
        self._expires_at = 0.0
