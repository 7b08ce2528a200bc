"""Asks for confirmation, then applies a command to many runs in a background workflow.

The selection is fixed at the time of the request: runs that change later are left alone.
"""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import Q, QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable import step, workflow
from django_durable.admin.base import log, log_once, require
from django_durable.admin.display import Links
from django_durable.admin.runs.actions import (
    BATCH,
    COMMANDS,
    CommandInput,
    RunCommand,
    by_status,
    carry_out,
    failures_in_words,
    result_messages,
)
from django_durable.admin.runs.filters import ChosenRuns, instant
from django_durable.core.states import FINAL
from django_durable.core.validators import PRIORITIES
from django_durable.database import routing, statements
from django_durable.diagnostics.reasons import AbleWorkers
from django_durable.models import DEFAULT_QUEUE, Queue, WorkflowStatus
from django_durable.models.history import StepOutput
from django_durable.runs import enqueue
from django_durable.workflows.calls.handle import Handle

NAME = "django_durable.change_runs"
# Up to this many runs are changed during the request. A larger selection is changed in the background.
AT_ONCE = 100

MOST_COUNTED = 10_000


@dataclass(frozen=True, slots=True)
class BulkProgress:
    """The progress of a bulk change. `of` is the initial number of runs, counted up to MOST_COUNTED + 1."""

    title: str
    changed: int
    left: Counter[str]
    failed: int
    of: int
    is_over: bool

    @property
    def done(self) -> int:
        return self.changed + self.left.total() + self.failed

    @property
    def percent(self) -> int:
        return 100 if self.is_over else min(100 * self.done // max(self.of, 1), 99)

    @property
    def left_in_words(self) -> str:
        return by_status(self.left)

    @property
    def failed_in_words(self) -> str:
        return failures_in_words(self.failed)


def ids_if_few(chosen: ChosenRuns, using: str) -> list[str] | None:
    """Return the ids of the chosen runs, or None if there are too many to change during the request."""
    ids = list(ordered(chosen.rows(using)).values_list("pk", flat=True)[: AT_ONCE + 1])
    return ids if len(ids) <= AT_ONCE else None


def start(command: str, chosen: ChosenRuns, order: CommandInput, count: int) -> Handle:
    """Enqueue the bulk change, preferably in a queue that a worker serves."""
    using = routing.current()
    change = f"{COMMANDS[command].label}: {chosen.in_words(using)}"
    words = {"change": change, "count": count, "by": order.by}
    line = change_runs.using(queue=_queue(using), priority=PRIORITIES[-1], attributes=words)
    given = enqueue.encoded(NAME, ((command, dict(chosen.filters), chosen.at, order.by, order.from_step), {}))
    # Bypass database routing. The change acts on the database that it runs in, which must be the one that the
    # user was shown.
    run = enqueue.enqueue_one(NAME, line.options, given, using=using, makes_queue=routing.has_several())
    return Handle(run.id, using)


@workflow(name=NAME)
def change_runs(command: str, filters: dict[str, str], at: datetime, by: str, from_step: int) -> str:
    """Apply a command to every run that an admin list showed."""
    so_far: dict[str, Any] = {"changed": 0, "left": {}, "after": None}
    while True:
        so_far = change_batch(command, [filters, at, by, from_step], so_far)
        if so_far["after"] is None:
            return _("%(count)s changed.") % {"count": so_far["changed"]}


@step(atomic=True, name="django_durable.change_batch")
def change_batch(command: str, selection: list[Any], so_far: dict[str, Any]) -> dict[str, Any]:
    """Change the next batch of runs, oldest first. Return the totals and the position to continue from."""
    filters, at, by, from_step = selection
    rows = ordered(ChosenRuns(filters, at).rows(routing.current()), so_far["after"])
    found = list(rows.values_list("pk", "created_at")[:BATCH])
    order = CommandInput(by=by, from_step=from_step)
    changed = carry_out(COMMANDS[command], [pk for pk, _created in found], order, routing.current())
    return {
        "changed": so_far["changed"] + len(changed.ids),
        "left": dict(Counter(so_far["left"]) + changed.left),
        "failed": so_far.get("failed", 0) + len(changed.failed),
        "after": [found[-1][1], found[-1][0]] if len(found) == BATCH else None,
    }


def ordered(rows: QuerySet[Any], after: list[Any] | None = None) -> QuerySet[Any]:
    """Sort runs oldest first, so that they keep their order when they are queued again."""
    if after is not None:
        created, pk = after
        rows = rows.filter(Q(created_at__gt=created) | Q(pk__gt=pk), created_at__gte=created)
    return rows.order_by("created_at", "pk")


def progress(run: WorkflowStatus, using: str) -> BulkProgress | None:
    """Return the progress of a bulk change, or None for any other run."""
    if run.name != NAME:
        return None
    steps = StepOutput.objects.using(using).filter(workflow_id=run.pk, output__isnull=False)
    last = steps.order_by("-step").values_list("output", flat=True).first()
    found: dict[str, Any] = json.loads(last) if last else {"changed": 0, "left": {}}
    of = run.attributes.get("count", 0)
    title = run.attributes.get("change", "")
    failed = found.get("failed", 0)  # Steps recorded by an older release lack this count.
    return BulkProgress(title, found["changed"], Counter(found["left"]), failed, of, run.status in FINAL)


def _queue(using: str) -> str:
    """Choose an unpaused queue that a worker serves, preferably the default one."""
    names = list(Queue.objects.using(using).filter(paused_at=None).values_list("name", flat=True))
    workers = AbleWorkers(using)
    served = [name for name in sorted(names, key=lambda name: name != DEFAULT_QUEUE) if workers.serving(name)]
    if served:
        return served[0]
    return DEFAULT_QUEUE if routing.holds_queue(using, DEFAULT_QUEUE) or not names else names[0]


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
        self.chosen = ChosenRuns.from_request(request, at, self.using)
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
        ids = ids_if_few(self.chosen, self.using)
        order = CommandInput(by=str(self.request.user), from_step=from_step)
        title = f"{self.command.label}: {self.chosen.in_words(self.using)}"
        if ids is not None:
            self._do_at_once(ids, order, title)
            return redirect(self.links.runs(**self.chosen.filters))
        count = self._counted().total()
        handle = start(self.command.name, self.chosen, order, count)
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
