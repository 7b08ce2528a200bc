"""Shows a run's events and streams, and the messages that it has not received."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from django_durable.admin.display import moment
from django_durable.admin.payloads import Payload
from django_durable.models import Message
from django_durable.models.event import Event
from django_durable.models.stream import StreamEntry
from django_durable.runs import duplicates
from django_durable.workflows.events import SET_EVENT
from django_durable.workflows.messages import RECV
from django_durable.workflows.streams import WRITE

MOST_SHOWN = 20  # events, streams and messages shown
MOST_OF_STREAM = 5
VALUE_CHARACTERS = 2_000


@dataclass(frozen=True, slots=True)
class PublishedValue:
    """An event, stream entry or message. `text` is None if the user may not see it."""

    what: str
    at: SafeString | str
    text: str | None


class PublishedValues:
    """Loads the events, streams and unread messages for the page of one run."""

    def __init__(self, run: Any, using: str, *, with_payloads: bool) -> None:
        self.run, self.using, self.with_payloads = run, using, with_payloads

    def published(self) -> list[PublishedValue]:
        """Return the run's events and the last entries of each stream."""
        events = [
            self._value(_("Event '%(key)s'") % {"key": row.key}, row.updated_at, row, SET_EVENT)
            for row in self._rows(Event, "value", "key")
        ]
        return events + [
            self._value(_("Stream '%(key)s'") % {"key": row.key}, row.written_at, row, WRITE)
            for row in self._ends_of_streams()
        ]

    def _ends_of_streams(self) -> Iterator[Any]:
        """Jump from stream to stream in the primary key: a window function would read all their entries."""
        wanted: dict[str, Any] = {"closes": False}
        for _stream in range(MOST_SHOWN):
            rows = list(self._rows(StreamEntry, "value", "-key", "-position", **wanted)[:MOST_OF_STREAM])
            if not rows:
                return
            yield from (row for row in rows if row.key == rows[0].key)
            wanted["key__lt"] = rows[0].key

    def unread(self) -> list[PublishedValue]:
        """Return unread messages, and the dropped arguments of later enqueues with the same id."""
        return [
            self._value(_sent(row.topic), row.sent_at, row, None if _is_dropped(row.topic) else RECV)
            for row in self._rows(Message, "payload", "-id", consumed_step__isnull=True)
        ]

    def _rows(self, model: Any, column: str, *order: str, **wanted: Any) -> Any:
        rows = model.objects.using(self.using).filter(workflow_id=self.run.pk, **wanted).order_by(*order)
        return rows.defer(column).annotate(**Payload.columns(column, VALUE_CHARACTERS))[:MOST_SHOWN]

    def _value(self, what: str, at: Any, row: Any, step: str | None) -> PublishedValue:
        """Build one value, redacted as the output of `step`, or as the run's input if `step` is None."""
        column = "payload" if isinstance(row, Message) else "value"
        payload = Payload.of(row, column) if self.with_payloads else None
        kind = "output" if step else "input"
        return PublishedValue(what, moment(at), payload and payload.text(self.run.name, kind, step))


def _is_dropped(topic: str) -> bool:
    return topic == duplicates.DROPPED_ARGUMENTS


def _sent(topic: str) -> str:
    if _is_dropped(topic):
        return _("Arguments of a later call with the same id: they were dropped")
    return _("Message on topic '%(topic)s'") % {"topic": topic} if topic else _("Message without a topic")
