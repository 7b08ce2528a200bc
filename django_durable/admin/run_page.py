"""Builds the top of a run's page: why it waits, its buttons, its steps and its history."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.contrib.admin.models import LogEntry
from django.contrib.contenttypes.models import ContentType
from django.http import HttpRequest
from django.utils.html import format_html
from django.utils.safestring import SafeString

from django_durable.admin.approvals import calls_to_approve
from django_durable.admin.bulk_changes import progress
from django_durable.admin.command_definitions import COMMANDS
from django_durable.admin.display import status_chip
from django_durable.admin.events_streams_messages import PublishedValues
from django_durable.admin.links import Links
from django_durable.admin.payloads import Payload
from django_durable.admin.permissions import may
from django_durable.admin.reasons import ReasonsOnPage
from django_durable.admin.run_action_views import MessageForm, cannot_run_again
from django_durable.admin.steps import Steps
from django_durable.claims.why_waiting import why_waiting
from django_durable.models import WorkflowStatus
from django_durable.statuses import FINAL

REFRESH = 5  # seconds between reloads while a bulk change runs
MOST_ENTRIES = 5
MESSAGE_CHARACTERS = 300  # characters of an error's message on top
BUTTONS = ("retry", "resume", "start_now", "cancel")


@dataclass(frozen=True, slots=True)
class Button:
    """A button on a run's page. `why_not` says why it is disabled, and is empty otherwise."""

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
