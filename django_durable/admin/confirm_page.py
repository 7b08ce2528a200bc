"""The page that asks for confirmation before a command is applied to all runs of a list."""

from __future__ import annotations

from collections import Counter
from datetime import datetime
from typing import Any

from django import forms
from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin import bulk_changes
from django_durable.admin.base import log, log_once
from django_durable.admin.chosen_runs import ChosenRuns, instant
from django_durable.admin.command_definitions import (
    COMMANDS,
    CommandInput,
    RunCommand,
    carry_out,
    result_messages,
)
from django_durable.admin.links import Links
from django_durable.admin.permissions import require
from django_durable.database import routing, statements
from django_durable.models import WorkflowStatus

MOST_COUNTED = 10_000


class FromStep(forms.Form):
    """Asks for the step at which a fork starts."""

    from_step = forms.IntegerField(min_value=1, initial=1, label=gettext_lazy("From step number"))


class ConfirmPage:
    """Confirms and applies a command to the runs that a list showed at one moment."""

    def __init__(self, admin: Any, request: HttpRequest, name: str) -> None:
        if name not in COMMANDS:
            raise Http404
        self.command: RunCommand = COMMANDS[name]
        require(request, "view_workflowstatus", self.command.permission)
        self.admin, self.request = admin, request
        self.using = routing.current()
        self.links = Links(admin.admin_site.name)
        at = instant(request.GET.get("at", "")) or _now(self.using)
        self.chosen = ChosenRuns.of(request.GET, at, self.using)
        self.form = FromStep(request.POST or None) if name == "fork" else None

    def answer(self) -> HttpResponse:
        """Show the confirmation page, or apply the command after a valid POST."""
        if not self.chosen.filters:
            text = _("Filter the list first: a command cannot be applied to all runs.")
            messages.error(self.request, text)
            return redirect(self.links.runs())
        if self.request.method != "POST" or (self.form is not None and not self.form.is_valid()):
            return self._render()
        return self._do(self.form.cleaned_data["from_step"] if self.form is not None else 1)

    def _render(self) -> HttpResponse:
        statuses = self._counted()
        fit = sum(count for status, count in statuses.items() if self.command.allows(status))
        context = {
            **self.admin.admin_site.each_context(self.request),
            "title": _("%(command)s these runs?") % {"command": self.command.label},
            "opts": WorkflowStatus._meta,
            "command": self.command,
            "words": self.chosen.in_words(self.using),
            "at": self.chosen.at,
            "fit": fit,
            "others": statuses.total() - fit,
            "is_more": statuses.total() > MOST_COUNTED,
            "form": self.form,
            "address": self.links.to(
                "workflowstatus",
                self.command.name,
                page="ask",
                **self.chosen.filters,
                at=self.chosen.at.isoformat(),
            ),
            "list": self.links.runs(**self.chosen.filters),
            "media": self.admin.media,
        }
        return TemplateResponse(self.request, "admin/durable/workflowstatus/question.html", context)

    def _do(self, from_step: int) -> HttpResponse:
        ids = bulk_changes.ids_if_few(self.chosen, self.using)
        order = CommandInput(by=str(self.request.user), from_step=from_step)
        title = f"{self.command.label}: {self.chosen.in_words(self.using)}"
        if ids is not None:
            self._do_at_once(ids, order, title)
            return redirect(self.links.runs(**self.chosen.filters))
        count = self._counted().total()
        handle = bulk_changes.start(self.command.name, self.chosen, order, count)
        run = WorkflowStatus.objects.using(self.using).get(pk=handle.id)
        log(self.request, [run], title)
        return redirect(self.links.run(handle.id))

    def _do_at_once(self, ids: list[str], order: CommandInput, title: str) -> None:
        result = carry_out(self.command, ids, order, self.using)
        if result.ids:
            log_once(self.request, WorkflowStatus, title, f"{title}: {', '.join(result.ids)}")
        for level, text in result_messages(self.command, result):
            self.admin.message_user(self.request, text, level)

    def _counted(self) -> Counter[str]:
        rows = self.chosen.rows(self.using).order_by()
        return Counter(rows.values_list("status", flat=True)[: MOST_COUNTED + 1])


def _now(using: str) -> datetime:
    ((now,),) = statements.fetch("select_time", {}, using)
    found: datetime = now
    return found
