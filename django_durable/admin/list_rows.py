"""Adds to each row of the run list why the run waits, how it failed, and a button."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from django.db.models import F, Func, TextField
from django.db.models.functions import Left
from django.http import HttpRequest
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from django_durable.admin.command_definitions import COMMANDS
from django_durable.admin.links import Links
from django_durable.admin.permissions import may
from django_durable.admin.reasons import explain
from django_durable.admin.steps import first_starts
from django_durable.models import WorkflowStatus
from django_durable.models.fields import ErrorType
from django_durable.payloads.redaction import redacts
from django_durable.statuses import Status
from django_durable.text import legible

READ = 4000  # characters read from a recorded error
MESSAGE_CHARACTERS = 120  # characters shown of its message
OFFERED = ("retry", "resume", "start_now", "cancel")  # a row offers the first that its status allows


class ErrorMessage(Func):
    """Extracts the first message from a recorded error, still escaped as JSON."""

    template = r"""substring(%(expressions)s FROM '"message": ?"((?:[^"\\]|\\.)*)')"""
    output_field = TextField()


class ListRows:
    """Loads the extra data for all rows of a page at once."""

    def __init__(self, request: HttpRequest, links: Links, using: str) -> None:
        self.request, self.links, self.using = request, links, using
        self.commands = [COMMANDS[name] for name in OFFERED if may(request, COMMANDS[name].permission)]

    def complete(self, runs: Sequence[Any]) -> None:
        """Give each run `reasons`, `first_start`, `error_summary` and `button`."""
        explain(runs, self.using)
        starts = first_starts(runs, self.using)
        errors = self._errors([run.pk for run in runs if run.status == Status.ERROR])
        for run in runs:
            run.first_start = starts.get(run.pk)
            run.error_summary = errors.get(run.pk, "")
            run.button = self._button(run)

    def _errors(self, failed: Sequence[str]) -> dict[str, SafeString]:
        if not failed:
            return {}
        rows = WorkflowStatus.objects.using(self.using).filter(pk__in=failed)
        error = Left(F("error"), READ)
        found = rows.annotate(kind=ErrorType(error), message=ErrorMessage(error)).values_list(
            "pk", "kind", "message"
        )
        may_see = may(self.request, "view_payload") and not redacts()
        return {pk: _error_summary(kind or "", message if may_see else None) for pk, kind, message in found}

    def _button(self, run: Any) -> SafeString | str:
        """Render a button that posts the list's form to the command's URL, which redirects back."""
        command = next((command for command in self.commands if command.allows(run.status)), None)
        if command is None:
            return ""
        address = self.links.to(
            "workflowstatus", run.pk, command.name, page="do", list=self.request.GET.urlencode()
        )
        return format_html(
            '<button class="durable-button durable-small" formaction="{}" aria-label="{} {}">{}</button>',
            address,
            command.label,
            run.pk,
            command.label,
        )


def why(run: Any) -> SafeString | str:
    """Render the first reason why the run waits, or its error."""
    if not run.reasons:
        return (
            _("It starts when a worker has a free slot.")
            if run.status == Status.ENQUEUED
            else run.error_summary
        )
    return format_html_join(
        "",
        '<span class="durable-reason{}">{}</span>',
        ((" durable-alarm" if reason.needs_you else "", reason.text) for reason in run.reasons[:1]),
    )


def _error_summary(kind: str, message: str | None) -> SafeString:
    name = kind.rpartition(":")[2]
    if not message:
        return format_html("<strong>{}</strong>", name)
    try:
        text = json.loads(f'"{message}"')
    except ValueError:  # the text was cut inside an escape sequence
        text = message
    return format_html("<strong>{}</strong> {}", name, legible(text[:MESSAGE_CHARACTERS]))
