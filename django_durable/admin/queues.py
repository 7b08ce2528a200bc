"""The admin for queues."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.contrib import admin
from django.http import HttpRequest, HttpResponse
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from django_durable.admin.base import may
from django_durable.admin.display import MAX_COUNTED, NOTHING, LinkedCount, chip, format_age, show_reasons
from django_durable.admin.editing import DeclarableAdmin, EditForm
from django_durable.core.states import BACKLOG, Status
from django_durable.database import routing
from django_durable.declarations.registry import workflows
from django_durable.models import DEFAULT_QUEUE, Queue, Schedule, WorkflowStatus
from django_durable.planner.limits import COUNTS, PERIODS
from django_durable.runs.reasons.causes import AbleWorkers, format_rate
from django_durable.runs.stats import Tally, queues_at_work
lazy from django_durable.admin.pauses import pauses_view
lazy from django_durable.control import pause, unpause
lazy from django_durable.runs.reasons.waiting import count_stranded_runs, why_queue_waits

PARTITION_LIMITS = [name for name in COUNTS if name.startswith("partition_")]
QUEUE_LIMITS = [name for name in COUNTS if name not in PARTITION_LIMITS]
SHORT_FORMS = {
    "concurrency": gettext_lazy("Concurrency %(count)s"),
    "worker_concurrency": gettext_lazy("%(count)s per worker"),
}
OPTIONS = ("fair", "polling_interval", "waiting_holds_slot")
MAX_VERSIONS = 5


class QueueForm(EditForm):
    groups = list(PERIODS.items())

    def clean_name(self) -> str:
        """Reject a queue that is routed to another database, because it would never get a run here."""
        name: str = self.cleaned_data["name"]
        if not routing.holds_queue(routing.current(), name):
            text = _("This queue is routed to the database %(alias)s. Switch to it and add the queue there.")
            raise forms.ValidationError(text, params={"alias": routing.routed(name)})
        return name


@admin.register(Queue)
class QueueAdmin(DeclarableAdmin):
    form = QueueForm
    list_display = ["name", "state", "queued", "running", "workers", "limits", "order", "owner"]
    search_fields = ["name"]
    change_list_template = "admin/durable/queue/change_list.html"
    actions = ["pause", "unpause"]
    buttons = ["pause", "unpause"]
    button_permission = "pause_queue"

    def get_urls(self) -> list[Any]:
        return [self.build_route("pauses", "pauses/", self._pauses_view), *super().get_urls()]

    def _pauses_view(self, request: HttpRequest) -> HttpResponse:
        return pauses_view(request, self.admin_site)

    @admin.action(description=gettext_lazy("Pause selected queues"), permissions=["button"])
    def pause(self, request: HttpRequest, rows: Iterable[Queue]) -> None:
        done, unchanged = _("Queue '%(name)s' is paused."), _("Queue '%(name)s' was already paused.")
        self.change_rows(request, rows, pause, gettext_noop("paused"), done, unchanged)

    @admin.action(description=gettext_lazy("Resume selected queues"), permissions=["button"])
    def unpause(self, request: HttpRequest, rows: Iterable[Queue]) -> None:
        done, unchanged = _("Queue '%(name)s' is no longer paused."), _("Queue '%(name)s' was not paused.")
        self.change_rows(request, rows, unpause, gettext_noop("resumed"), done, unchanged)

    def build_list_context(self, request: HttpRequest) -> dict[str, Any]:
        may_pause = self.has_button_permission(request)
        return {"pauses_url": self.links.to("queue", page="pauses") if may_pause else ""}

    def has_delete_permission(self, request: HttpRequest, obj: Queue | None = None) -> bool:
        is_default = obj is not None and obj.name == DEFAULT_QUEUE
        return not is_default and super().has_delete_permission(request, obj)

    def find_reason_to_keep(self, row: Queue) -> str:
        """Keep a queue that is in use. Its next run would create it again, without its pause and limits."""
        if row.declared_in:
            return self.explain_read_only(row)
        if row.name == DEFAULT_QUEUE:
            return _("This is the default queue.")
        if WorkflowStatus.objects.using(self.using).active().filter(queue=row.name).exists():
            return _("This queue has unfinished runs.")
        for schedule in Schedule.objects.using(self.using).only("workflow", "queue", "inherited"):
            if schedule.queue_of_runs == row.name:
                return _("Schedule '%(name)s' uses this queue.") % {"name": schedule.name}
        for declaration in workflows:
            if declaration.options.queue == row.name:
                return _("The code of '%(name)s' uses this queue.") % {"name": declaration.name}
        return ""

    def get_fieldsets(self, request: HttpRequest, obj: Queue | None = None) -> Any:
        described = self.explain_read_only(obj) or _("Leave a field empty for no limit.")
        named = [] if obj else [(None, {"fields": ["name"]})]
        return [
            *named,
            (_("Limits"), {"fields": _group_fields(QUEUE_LIMITS), "description": described}),
            (_("Limits per partition key"), {"fields": _group_fields(PARTITION_LIMITS)}),
            (_("Options"), {"fields": OPTIONS}),
        ]

    def build_row_context(self, request: HttpRequest, row: Queue) -> dict[str, Any]:
        """Show the queue's state and its buttons above the form."""
        self.complete_rows(request, [row])
        name, word = ("pause", _("Pause")) if row.paused_at is None else ("unpause", _("Resume"))
        switch = word, self.links.to("queue", row.pk, page=name)
        shown = {
            "state": self.state(row),
            "switch": switch if self.has_button_permission(request) else None,
            "pauses": self.links.to("queue", page="pauses"),
            **(self._describe_runs(row) if may(request, "view_workflowstatus") else {}),
        }
        return {"durable": shown}

    def _describe_runs(self, queue: Queue) -> dict[str, Any]:
        """Return the template context for the queue's load, and for why its first run does not start."""
        return {
            "numbers": [
                (_("Backlog"), self.queued(queue)),
                (_("Running"), self.running(queue)),
                (_("Workers"), self.workers(queue)),
            ],
            # The page has its own unpause button.
            "reasons": show_reasons(why_queue_waits(queue.pk, self.using), self.links, may_pause=False),
            "left": count_stranded_runs(queue.pk, self.using).most_common(MAX_VERSIONS),
            "runs": self.links.runs(queue=queue.pk),
            "workers": self.links.to("executor", serves=queue.pk),
        }

    def save_model(self, request: HttpRequest, obj: Queue, form: Any, change: bool) -> None:
        """Save only the edited fields, so that a concurrent pause is not overwritten."""
        obj.save(using=self.using, update_fields=[*form.changed_data, "updated_at"] if change else None)

    def complete_rows(self, request: HttpRequest, rows: list[Any]) -> None:
        """Set `load` (its backlog and running runs) and `worker_count` on each queue."""
        loads = queues_at_work(self.using, MAX_COUNTED + 1, names=[queue.name for queue in rows])
        by_name, workers = {load.name: load for load in loads}, AbleWorkers(self.using)
        for queue in rows:
            queue.load, queue.worker_count = by_name[queue.name], len(workers.serving(queue.name))

    @admin.display(description=gettext_lazy("state"))
    def state(self, queue: Any) -> SafeString:
        if queue.paused_at is not None:
            return chip(_("Paused"), "warn")
        if not queue.worker_count:
            return chip(_("No worker"), "bad" if queue.load.waiting else "quiet")
        return chip(_("Active"), "good")

    @admin.display(description=gettext_lazy("Backlog"))
    def queued(self, queue: Any) -> SafeString:
        waited = queue.load.waited
        oldest = "" if waited is None else _("oldest %(time)s") % {"time": format_age(waited)}
        return self._render_count(queue, queue.load.waiting, BACKLOG, oldest)

    @admin.display(description=gettext_lazy("running"))
    def running(self, queue: Any) -> SafeString:
        words = {"held": queue.load.in_flight, "limit": queue.concurrency}
        use = "" if queue.concurrency is None else _("%(held)s/%(limit)s concurrency") % words
        return self._render_count(queue, queue.load.running, Status.PENDING, use)

    def _render_count(self, queue: Queue, count: int, status: str, below: str) -> SafeString:
        address = self.links.runs(status=status, queue=queue.name)
        link = LinkedCount(Tally.capped(count, MAX_COUNTED), address).link
        return format_html('{} <span class="durable-below">{}</span>', link, below)

    @admin.display(description=gettext_lazy("workers"))
    def workers(self, queue: Any) -> SafeString:
        return LinkedCount(Tally(queue.worker_count), self.links.to("executor", serves=queue.name)).link

    @admin.display(description=gettext_lazy("limits"))
    def limits(self, queue: Queue) -> str:
        own, per_partition = _describe_limits(queue, QUEUE_LIMITS), _describe_limits(queue, PARTITION_LIMITS)
        per_partition = per_partition and _("Per partition: %(limits)s") % {"limits": per_partition}
        return "; ".join(filter(None, [own, per_partition])) or NOTHING

    @admin.display(description=gettext_lazy("order"))
    def order(self, queue: Queue) -> str:
        return _("Fair") if queue.fair else "FIFO"


def _group_fields(limits: list[str]) -> list[str | tuple[str, str]]:
    return [(name, PERIODS[name]) if name in PERIODS else name for name in limits]


def _describe_limits(queue: Queue, limits: list[str]) -> str:
    words = []
    for name in limits:
        if (count := getattr(queue, name)) is None:
            continue
        if name in PERIODS:
            words.append(format_rate(count, getattr(queue, PERIODS[name])))
        else:
            words.append(SHORT_FORMS[name.removeprefix("partition_")] % {"count": count})
    return ", ".join(words)
