"""The page of a run: its reasons, buttons, fields, events, streams and messages."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from django.contrib import admin
from django.contrib.admin.models import LogEntry
from django.contrib.contenttypes.models import ContentType
from django.http import HttpRequest
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin.base import may
from django_durable.admin.display import NOTHING, Links, ReasonsOnPage, exact, length, moment, status_chip
from django_durable.admin.runs.actions import COMMANDS, MessageForm, cannot_run_again
from django_durable.admin.runs.bulk import progress
from django_durable.admin.runs.filters import calls_to_approve
from django_durable.admin.runs.payloads import HIDDEN, INDENTED, Payload
from django_durable.admin.runs.steps import Steps, time_of
from django_durable.core.states import FINAL
from django_durable.diagnostics.waiting import why_waiting
from django_durable.models import Message, WorkflowStatus
from django_durable.models.history import Event, StreamEntry
from django_durable.registry import workflows
from django_durable.runs import enqueue
from django_durable.workflows.calls.events import SET_EVENT
from django_durable.workflows.calls.messages import RECV
from django_durable.workflows.calls.streams import WRITE

MOST_SHOWN = 20  # events, streams and messages shown
MOST_OF_STREAM = 5
VALUE_CHARACTERS = 2_000

REFRESH = 5  # seconds between reloads while a bulk change runs
MOST_ENTRIES = 5
MESSAGE_CHARACTERS = 300  # characters of the error message shown at the top of the page
BUTTONS = ("retry", "resume", "start_now", "cancel")

SHORT = 300  # A payload with more characters than this is collapsed.
LONGEST_SUMMARY = 80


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
        """Yield the last entries of each stream.

        This skips from one stream to the next in the primary key index, because a window function would read
        all of their entries.
        """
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
    return topic == enqueue.DROPPED_ARGUMENTS


def _sent(topic: str) -> str:
    if _is_dropped(topic):
        return _("Arguments of a later call with the same id: they were dropped")
    return _("Message on topic '%(topic)s'") % {"topic": topic} if topic else _("Message without a topic")


@dataclass(frozen=True, slots=True)
class Button:
    """A button on a run's page. `why_not` explains why it is disabled, and is empty if it is enabled."""

    name: str
    label: str
    address: str
    why_not: str


class RunPage:
    def __init__(self, run: Any, request: HttpRequest, links: Links, using: str) -> None:
        self.run, self.request, self.links, self.using = run, request, links, using

    def context(self) -> dict[str, Any]:
        run, request = self.run, self.request
        may_see = may(request, "view_payload")
        reasons = ReasonsOnPage(self.links, may_pause=may(request, "pause_queue"))
        change = progress(run, self.using)
        steps = Steps(run, self.using, self.links, with_results=may_see)
        values = PublishedValues(run, self.using, with_payloads=may_see)
        message = self._message()
        return {
            "status": status_chip(run.status),
            "error": error_of(run, may_see=may_see),
            "reasons": reasons.shown(why_waiting(run.pk, self.using)),
            "buttons": self._buttons(),
            "again": self._again(),
            "progress": change,
            "refresh": REFRESH if change is not None and not change.is_over else 0,
            "steps": steps.page(self._number(), only_failed="failed" in request.GET),
            "may_see_payloads": may_see,
            "fork": self._fork(),
            "message": message,
            "approvals": calls_to_approve(run, self.using) if message and may_see else [],
            "published": values.published(),
            "unread": values.unread(),
            "history": self._history(),
            "whole_history": self.links.to("workflowstatus", self.run.pk, page="history"),
        }

    def _number(self) -> int:
        page = self.request.GET.get("steps", "")
        return max(int(page), 1) if page.isdecimal() and len(page) < 7 else 1

    def _buttons(self) -> list[Button]:
        return [
            Button(name, str(command.label), self._do(name), command.why_not(self.run.status))
            for name in BUTTONS
            if may(self.request, (command := COMMANDS[name]).permission)
        ]

    def _do(self, name: str) -> str:
        return self.links.to("workflowstatus", self.run.pk, name, page="do")

    def _again(self) -> Button | None:
        if not (may(self.request, "fork_workflow") and may(self.request, "view_payload")):
            return None
        address = self.links.to("workflowstatus", self.run.pk, page="again")
        return Button("again", "", address, cannot_run_again(self.run))

    def _fork(self) -> str:
        return self._do("fork") if may(self.request, COMMANDS["fork"].permission) else ""

    def _message(self) -> dict[str, Any] | None:
        if self.run.status in FINAL or not may(self.request, "send_message"):
            return None
        topic = (self.run.wait_topic or "").partition(" ")
        form = MessageForm(initial={"topic": topic[2] if topic[0] == "message" else ""})
        return {"form": form, "address": self.links.to("workflowstatus", self.run.pk, page="send")}

    def _history(self) -> list[LogEntry]:
        kind = ContentType.objects.get_for_model(WorkflowStatus)
        entries = LogEntry.objects.filter(content_type=kind, object_id=self.run.pk).select_related("user")
        return list(entries.order_by("-action_time")[:MOST_ENTRIES])


def error_of(run: Any, *, may_see: bool) -> SafeString | str:
    """Render the type of the run's error and, if permitted, the beginning of its message."""
    error = Payload.of(run, "error")
    if error is None:
        return ""
    kind, message, _traceback = error.failure(run.name)
    return format_html(
        "<strong>{}</strong> {}", kind.rpartition(":")[2], message[:MESSAGE_CHARACTERS] if may_see else ""
    )


class RunPageFields:
    """A ModelAdmin mixin with the read-only fields of a run's page."""

    admin_site: Any

    @admin.display(description=gettext_lazy("id"))
    def workflow_id(self, run: WorkflowStatus) -> SafeString:
        return format_html("<code>{}</code>", run.id)

    @admin.display(description=gettext_lazy("workflow"))
    def function(self, run: WorkflowStatus) -> SafeString | str:
        if run.name in workflows:
            return run.name
        return format_html('{} <span class="durable-quiet">{}</span>', run.name, _("no code here"))

    @admin.display(description=gettext_lazy("status"))
    def state(self, run: WorkflowStatus) -> SafeString:
        return status_chip(run.status)

    @admin.display(description=gettext_lazy("failed attempts"))
    def attempts(self, run: WorkflowStatus) -> str:
        return _("%(count)s of %(most)s") % {"count": run.attempt, "most": run.max_attempts}

    @admin.display(description=gettext_lazy("took"))
    def duration(self, run: Any) -> str:
        """Show the time from the run's first start to its end (or now), and the part not spent waiting."""
        whole, at_work = time_of(run, run._state.db) or (None, None)
        if at_work == whole:
            return length(whole)
        return _("%(time)s, %(work)s of it at work") % {"time": length(whole), "work": length(at_work)}

    @admin.display(description=gettext_lazy("worker"))
    def executor_id(self, run: WorkflowStatus) -> SafeString:
        return Links(self.admin_site.name).link("executor", run.executor_id)

    @admin.display(description=gettext_lazy("parent"))
    def parent_id(self, run: WorkflowStatus) -> SafeString:
        return Links(self.admin_site.name).link("workflowstatus", run.parent_id)

    @admin.display(description=gettext_lazy("input"))
    def given(self, run: WorkflowStatus) -> SafeString | str:
        return _block(run, "input")

    @admin.display(description=gettext_lazy("output"))
    def result(self, run: WorkflowStatus) -> SafeString | str:
        return _block(run, "output")

    @admin.display(description=gettext_lazy("error"))
    def failure(self, run: WorkflowStatus) -> SafeString | str:
        error = Payload.of(run, "error")
        if error is None:
            return NOTHING
        kind, message, traceback = error.failure(run.name)
        return format_html("<strong>{}</strong>{}{}", kind, _folded(message), _folded(traceback))

    @admin.display(description=gettext_lazy("attributes"))
    def notes(self, run: WorkflowStatus) -> SafeString:
        return _folded(INDENTED.encode(run.attributes))

    @admin.display(description=gettext_lazy("input, output and error"))
    def hidden_data(self, run: WorkflowStatus) -> str:
        return HIDDEN


def filled(run: Any, names: tuple[str, ...]) -> list[str]:
    return [name for name in names if getattr(run, name, None)]


def exactly(name: str) -> Callable[[WorkflowStatus], SafeString | str]:
    """Build a read-only field that shows a datetime with milliseconds, like the times of steps."""

    field: Any = WorkflowStatus._meta.get_field(name)

    @admin.display(description=field.verbose_name)
    def instant(run: WorkflowStatus) -> SafeString | str:
        return exact(getattr(run, name))

    return instant


def _block(run: WorkflowStatus, name: str) -> SafeString | str:
    payload = Payload.of(run, name)
    if payload is None:
        return NOTHING
    return _folded(payload.text(run.name, name))


def _folded(text: str) -> SafeString:
    """Render a block of text. Long text is collapsed to a summary that expands when it is clicked."""
    shown = format_html('<pre class="durable-payload">{}</pre>', text)
    if len(text) <= SHORT:
        return shown
    summary = _("%(beginning)s… (%(count)s characters)") % {
        "beginning": " ".join(text[:SHORT].split())[:LONGEST_SUMMARY],
        "count": f"{len(text):,}",
    }
    return format_html('<details class="durable-fold"><summary>{}</summary>{}</details>', summary, shown)
