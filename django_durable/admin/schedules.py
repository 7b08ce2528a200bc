"""The admin for schedules. It shows when they run, and what keeps them from running."""

from collections.abc import Iterable
from datetime import datetime
from typing import Any

from django.contrib import admin, messages
from django.db.models import QuerySet
from django.http import HttpRequest
from django.utils.formats import date_format
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from django_durable.admin.base import may
from django_durable.admin.display import NOTHING, ago, chip, moment, render_link, run_chip
from django_durable.admin.editing import EditableAdmin
from django_durable.admin.schedule_form import ARGUMENTS, ScheduleForm
from django_durable.database.statements import ClockTimestamp
from django_durable.exceptions import DurableError
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.schedule import Schedule
from django_durable.runs.reasons.causes import AbleWorkers
from django_durable.runs.stats import select_last_outcome, select_last_start
lazy from django_durable import schedules
lazy from django_durable.health.survey import OVERDUE
lazy from django_durable.inspection.arguments import is_redacted
lazy from django_durable.inspection.payloads import Payload, format_value
lazy from django_durable.models.pause import list_paused_names, read_pauses
lazy from django_durable.runs.shown_keys import show_options
lazy from django_durable.schedules.management import is_in_code

TIMES = [("cron", "interval"), "zone", "catch_up", "jitter"]
FOUND = ["state", "when", "coming", "last_fired", "last_run"]
DECLARED = gettext_lazy("This schedule is declared in the code with @schedule. Change it there.")


@admin.register(Schedule)
class ScheduleAdmin(EditableAdmin):
    form = ScheduleForm
    list_display = ["name", "state", "when", "last_fired", "last_run", "next_run", "workflow", "runs"]
    search_fields = ["name", "workflow", "cron", "zone"]
    actions = ["pause", "resume", "run_now"]
    buttons = ["pause", "resume", "run_now"]
    button_permission = "change_schedule"

    @admin.action(description=gettext_lazy("Pause selected schedules"), permissions=["button"])
    def pause(self, request: HttpRequest, rows: Iterable[Schedule]) -> None:
        done, unchanged = _("Schedule '%(name)s' is paused."), _("Schedule '%(name)s' was already paused.")
        self.change_rows(request, rows, schedules.pause, gettext_noop("paused"), done, unchanged)

    @admin.action(description=gettext_lazy("Resume selected schedules"), permissions=["button"])
    def resume(self, request: HttpRequest, rows: Iterable[Schedule]) -> None:
        done = _("Schedule '%(name)s' is no longer paused.")
        unchanged = _("Schedule '%(name)s' was not paused.")
        self.change_rows(request, rows, schedules.resume, gettext_noop("resumed"), done, unchanged)

    @admin.action(description=gettext_lazy("Run selected schedules now"), permissions=["button"])
    def run_now(self, request: HttpRequest, rows: Iterable[Schedule]) -> None:
        done = _("A run of schedule '%(name)s' has been queued.")
        self.change_rows(request, rows, schedules.run_now, gettext_noop("started"), done)

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        facts = {"latest_id": select_last_outcome("pk"), "last_start": select_last_start()}
        rows: QuerySet[Any] = super().get_queryset(request).annotate(clock=ClockTimestamp(), **facts)
        return rows

    def complete_rows(self, request: HttpRequest, rows: list[Any]) -> None:
        """Set `latest` on each schedule to its newest finished run, or None, and set its `obstacle`."""
        runs = WorkflowStatus.objects.using(self.using).only("status", "completed_at", "deadline")
        ids = [row.latest_id for row in rows if row.latest_id]
        found = runs.annotate(clock=ClockTimestamp()).in_bulk(ids)
        for row in rows:
            row.latest = found.get(row.latest_id)
        self._find_obstacles(rows)

    def _find_obstacles(self, rows: list[Any]) -> None:
        """Set `obstacle` on each schedule to a badge that says why its next run wouldn't start, or None."""
        workers, paused_names = AbleWorkers(self.using), list_paused_names(read_pauses(self.using))
        paused_queues = Queue.objects.using(self.using).exclude(paused_at=None).in_bulk()
        for row in rows:
            queue, row.obstacle = row.queue_of_runs, None
            if row.workflow in paused_names:
                row.obstacle = chip(_("Workflow paused"), "warn")
            elif queue in paused_queues:
                row.obstacle = chip(_("Queue paused"), "warn")
            elif not workers.serving(queue):
                row.obstacle = chip(_("No worker"), "bad")
            elif row.measure_delay(row.clock) > OVERDUE:
                row.obstacle = chip(_("Overdue"), "bad")

    def build_row_context(self, request: HttpRequest, row: Schedule) -> dict[str, Any]:
        self.complete_rows(request, [row])
        switch = ("pause", _("Pause")) if row.paused_at is None else ("resume", _("Resume"))
        actions = [switch, ("run_now", _("Run now"))] if self.has_button_permission(request) else []
        buttons = [(label, self.links.to("schedule", row.pk, page=name)) for name, label in actions]
        return {"durable": {"buttons": buttons, "runs": self.links.runs(schedule=row.name)}}

    def has_delete_permission(self, request: HttpRequest, obj: Schedule | None = None) -> bool:
        return not (obj and self.find_reason_to_keep(obj)) and super().has_delete_permission(request, obj)

    def explain_read_only(self, row: Schedule | None) -> str:
        return str(DECLARED) if row and row.code_owned else ""

    def find_reason_to_keep(self, row: Schedule) -> str:
        return str(DECLARED) if row.code_owned and is_in_code(row) else ""

    def get_fieldsets(self, request: HttpRequest, obj: Schedule | None = None) -> Any:
        if obj is None:
            return [(None, {"fields": ["name", "workflow", *ARGUMENTS, *TIMES]})]
        may_change = self.has_change_permission(request, obj)
        fields: list[Any] = ["workflow"]
        if may(request, "view_payload"):
            stored = Payload.from_text(obj.input, obj.serialization).decode().parse()
            is_editable = (
                may_change
                and isinstance(stored, dict)
                and not is_redacted(stored, obj.workflow, obj.parameters)
            )
            fields += ARGUMENTS if is_editable else ["redacted_arguments"]
            fields += ["attributes"] if "attributes" in obj.options else []
        fields += ["run_options", *(name for name in TIMES if name != "zone" or may_change or obj.cron)]
        return [
            (None, {"fields": FOUND, "description": self.explain_read_only(obj)}),
            ("", {"fields": fields}),
        ]

    def get_readonly_fields(self, request: HttpRequest, obj: Schedule | None = None) -> Any:
        return () if obj is None else [*FOUND, "redacted_arguments", "attributes", "run_options"]

    def save_model(self, request: HttpRequest, obj: Schedule, form: ScheduleForm, change: bool) -> None:
        had_key = "limit_key" in obj.options
        if "limit_key" not in form.set().options and had_key:
            text = _("The limit key belonged to the previous task, so its limit no longer applies.")
            self.message_user(request, text, messages.WARNING)

    @admin.display(description=gettext_lazy("Arguments"))
    def redacted_arguments(self, row: Schedule) -> str:
        payload = Payload.from_text(row.input, row.serialization)
        return payload.format_arguments(row.workflow, row.parameters) or NOTHING

    @admin.display(description=gettext_lazy("Attributes"))
    def attributes(self, row: Schedule) -> str:
        return format_value(row.options["attributes"])

    @admin.display(description=gettext_lazy("Options"))
    def run_options(self, row: Schedule) -> str:
        options = {"queue": row.queue_of_runs, **show_options(row)}
        options.pop("attributes", None)  # They need the permission to view payloads.
        return ", ".join(f"{name} = {format_value(value)}" for name, value in options.items())

    @admin.display(description=gettext_lazy("state"))
    def state(self, row: Any) -> SafeString:
        if row.problem:
            return format_html("{} {}", chip(_("Cannot run"), "bad"), row.problem)
        if not is_in_code(row):
            return chip(_("Not in code"), "bad")
        if skipped := row.skipped_since:
            since = format_html(_("since {time}"), time=moment(skipped))
            return format_html('{}<span class="durable-below">{}</span>', chip(_("Skipping"), "warn"), since)
        return chip(_("Paused"), "warn") if row.paused_at else row.obstacle or chip(_("Active"), "good")

    @admin.display(description=gettext_lazy("last run"), ordering="last_start")
    def last_fired(self, row: Any) -> SafeString | str:
        return moment(row.last_start)

    @admin.display(description=gettext_lazy("last outcome"))
    def last_run(self, row: Any) -> SafeString | str:
        run = row.latest
        if run is None:
            return NOTHING
        link = render_link(self.links.run(run.pk), run_chip(run))
        return format_html('{}<span class="durable-below">{}</span>', link, ago(run.completed_at, run.clock))

    @admin.display(description=gettext_lazy("when"))
    def when(self, row: Schedule) -> str:
        return row.in_words

    @admin.display(description=gettext_lazy("next run"), ordering="next_at")
    def next_run(self, row: Schedule) -> SafeString | str:
        return moment(row.next_at if _will_fire(row) else None)

    @admin.display(description=gettext_lazy("upcoming runs"))
    def coming(self, row: Schedule) -> SafeString | str:
        if not _will_fire(row):
            return NOTHING
        try:
            return format_html_join(
                "", "{}<br>", ((_render_in_its_zone(time),) for time in schedules.next_times(row.name))
            )
        except DurableError as fault:
            return str(fault)

    @admin.display(description=gettext_lazy("runs"))
    def runs(self, row: Schedule) -> SafeString:
        return render_link(self.links.runs(schedule=row.name), _("View runs"))


def _will_fire(row: Schedule) -> bool:
    return row.paused_at is None and row.problem is None and is_in_code(row)


def _render_in_its_zone(time: datetime) -> SafeString | str:
    """Render a time in its own zone, which is that of the schedule, with the local time as its tooltip."""
    return moment(time, f"{date_format(time.date())}, {time:%H:%M:%S %Z}")
