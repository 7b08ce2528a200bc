"""The admin for schedules. It shows when they run, and saves edits through `schedules.set()`."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.utils import unquote
from django.db import transaction
from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.formats import date_format
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.timezone import get_default_timezone_name
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop
from django.views.decorators.http import require_POST

from django_durable import schedules
from django_durable.admin.base import DurableAdmin, log, may, require
from django_durable.admin.display import NOTHING, ago, chip, moment, render_link, run_chip
from django_durable.database import routing
from django_durable.database.statements import ClockTimestamp
from django_durable.exceptions import DurableError
from django_durable.inspection.arguments import is_redacted
from django_durable.inspection.payloads import Payload, check_edited
from django_durable.models import WorkflowStatus
from django_durable.models.schedule import Schedule
from django_durable.payloads import serializer
from django_durable.runs.stats import select_last_outcome

if TYPE_CHECKING:
    Form = forms.ModelForm[Schedule]
else:
    Form = forms.ModelForm

EDITED = ["workflow", "arguments", ("cron", "interval"), "zone", "catch_up", "jitter"]
FOUND = ["state", "when", "coming", "last_fired", "last_run"]
DECLARED = gettext_lazy("This schedule is declared in the code with @schedule. Change it there.")


class ScheduleForm(Form):
    """The form for a schedule. It offers the workflows that have `schedulable=True`."""

    workflow = forms.ChoiceField(
        label=gettext_lazy("Workflow"),
        help_text=gettext_lazy("Only workflows and tasks with schedulable=True are listed."),
    )
    arguments = forms.JSONField(label=gettext_lazy("Keyword arguments (JSON)"), initial=dict, required=False)

    class Meta:
        model = Schedule
        fields = ["name", "workflow", "cron", "interval", "zone", "catch_up", "jitter"]
        help_texts = {
            "cron": gettext_lazy(
                "For example, 0 3 * * * means every day at 03:00. Leave it empty to use an interval."
            ),
            "interval": gettext_lazy("For example, 90s, 15m or 1h30m."),
            "jitter": gettext_lazy("Delays each run by a random time of up to this duration."),
        }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        from django_durable.schedules.firing import schedulable_names

        super().__init__(*args, **kwargs)
        workflow: Any = self.fields.get("workflow")
        if workflow is not None:
            names = {*schedulable_names(), self.instance.workflow} - {""}
            workflow.choices = [(name, name) for name in sorted(names)]
        if self.instance._state.adding and "zone" not in (kwargs.get("initial") or {}):
            self.initial["zone"] = get_default_timezone_name()
        stored = serializer.convert_to_json(self.instance.input, self.instance.serialization)
        self._stored = json.loads(stored) if stored else {}
        self.initial["arguments"] = self._stored.get("kwargs", {})

    def clean_arguments(self) -> Any:
        check_edited(self.cleaned_data["arguments"], self._stored)
        return self.cleaned_data["arguments"]

    def _post_clean(self) -> None:
        """Validate the schedule by saving it in a transaction that is rolled back."""
        super()._post_clean()  # type: ignore[misc]
        if not self.errors:
            try:
                with transaction.atomic(using=routing.current()):
                    self.set()
                    transaction.set_rollback(True, using=routing.current())
            except (DurableError, TypeError) as refusal:
                self.add_error(None, str(refusal))

    def _call(self) -> tuple[Any, Any]:
        """Return the (args, kwargs) for the scheduled workflow: the stored args and the form's kwargs.

        Return (None, None) if the form was submitted without the arguments field.
        """
        if "arguments" not in self.data:
            return None, None
        call = {"args": self._stored.get("args", []), "kwargs": self.cleaned_data["arguments"] or {}}
        return serializer.decode_call(json.dumps(call), "json")

    def set(self) -> Schedule:
        given = self.cleaned_data
        args, kwargs = self._call()
        return schedules.set(
            given.get("name") or self.instance.name,
            given["workflow"],
            cron=given["cron"] or None,
            every=given["interval"],
            timezone=given["zone"],
            args=args,
            kwargs=kwargs,
            catch_up=given["catch_up"],
            jitter=given["jitter"] or timedelta(),
        )


def _action(description: Any, done: str, name: str) -> Any:
    """Build an admin action that calls a function such as `schedules.pause()` on each selected schedule.

    `name` is the function's name, and `done` is the word for the success message, such as "paused".
    """

    @admin.action(description=description, permissions=["change_any"])
    def action(model_admin: Any, request: HttpRequest, rows: QuerySet[Schedule]) -> None:
        for row in rows:
            try:
                getattr(schedules, name)(row.name)
            except DurableError as refusal:
                model_admin.message_user(request, str(refusal), messages.ERROR)
            else:
                log(request, [row], done)
                model_admin.message_user(request, f"{row.name}: {_(done)}.", messages.SUCCESS)

    action.__name__ = name
    return action


pause = _action(gettext_lazy("Pause selected schedules"), gettext_noop("paused"), "pause")
resume = _action(gettext_lazy("Resume selected schedules"), gettext_noop("resumed"), "resume")
run_now = _action(gettext_lazy("Run selected schedules now"), gettext_noop("started"), "run_now")


@admin.register(Schedule)
class ScheduleAdmin(DurableAdmin):
    form = ScheduleForm
    list_display = ["name", "state", "when", "last_fired", "last_run", "next_run", "workflow", "runs"]
    search_fields = ["name", "workflow", "cron", "zone"]
    actions = [pause, resume, run_now]

    def get_urls(self) -> list[Any]:
        """Add the URLs that the buttons on a schedule's page post to."""
        view = require_POST(self._apply_action)
        own = [
            self.build_route(action.__name__, f"<path:key>/{action.__name__}/", view, action=action)
            for action in (pause, resume, run_now)
        ]
        return own + super().get_urls()

    def _apply_action(self, request: HttpRequest, key: str, action: Any) -> HttpResponse:
        require(request, "change_schedule")
        row = self.get_object(request, unquote(key))
        if row is None:
            raise Http404
        action(self, request, [row])
        return redirect(self.links.to("schedule", row.pk))

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        rows: QuerySet[Any] = super().get_queryset(request).annotate(latest_id=select_last_outcome("pk"))
        return rows

    def complete_rows(self, request: HttpRequest, rows: list[Any]) -> None:
        """Set `latest` on each schedule to its newest finished run, or None."""
        runs = WorkflowStatus.objects.using(self.using).only("status", "completed_at", "deadline")
        ids = [row.latest_id for row in rows if row.latest_id]
        found = runs.annotate(clock=ClockTimestamp()).in_bulk(ids)
        for row in rows:
            row.latest = found.get(row.latest_id)

    def render_change_form(
        self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any
    ) -> HttpResponse:
        row, links = kwargs.get("obj"), self.links
        if row is not None:
            self.complete_rows(request, [row])
            switch = ("pause", _("Pause")) if row.paused_at is None else ("resume", _("Resume"))
            buttons = [switch, ("run_now", _("Run now"))] if self.has_change_any_permission(request) else []
            context["durable"] = {
                "buttons": [(label, links.to("schedule", row.pk, page=name)) for name, label in buttons],
                "runs": links.runs(schedule=row.name),
            }
        return super().render_change_form(request, context, *args, **kwargs)

    def has_change_any_permission(self, request: HttpRequest) -> bool:
        """Return whether the user may pause and start schedules, including those declared in code."""
        return super().has_change_permission(request)

    def has_change_permission(self, request: HttpRequest, obj: Schedule | None = None) -> bool:
        return not (obj is not None and obj.code_owned) and super().has_change_permission(request, obj)

    def has_delete_permission(self, request: HttpRequest, obj: Schedule | None = None) -> bool:
        return not (obj is not None and obj.code_owned) and super().has_delete_permission(request, obj)

    def get_fieldsets(self, request: HttpRequest, obj: Schedule | None = None) -> Any:
        if obj is None:
            return [(None, {"fields": ["name", *EDITED]})]
        stored = Payload.from_text(obj.input, obj.serialization).decode().parse()
        fields = [name for name in EDITED if name != "arguments"]
        may_edit = self.has_change_permission(request, obj) and may(request, "view_payload")
        if may_edit and isinstance(stored, dict):
            fields.insert(1, "redacted_arguments" if is_redacted(stored, obj.workflow) else "arguments")
        return [
            (None, {"fields": FOUND, "description": DECLARED if obj.code_owned else ""}),
            ("", {"fields": fields}),
        ]

    def get_readonly_fields(self, request: HttpRequest, obj: Schedule | None = None) -> Any:
        return () if obj is None else [*FOUND, "redacted_arguments"]

    def save_model(self, request: HttpRequest, obj: Schedule, form: ScheduleForm, change: bool) -> None:
        form.set()

    @admin.display(description=gettext_lazy("Arguments"))
    def redacted_arguments(self, row: Schedule) -> str:
        return Payload.from_text(row.input, row.serialization).format_arguments(row.workflow)

    @admin.display(description=gettext_lazy("state"))
    def state(self, row: Schedule) -> SafeString:
        from django_durable.schedules.management import is_in_code

        if row.problem:
            return format_html("{} {}", chip(_("Cannot run"), "bad"), row.problem)
        if not is_in_code(row):
            return chip(_("Not in code"), "bad")
        if skipped := row.skipped_since:
            since = format_html(_("since {time}"), time=moment(skipped))
            return format_html('{}<span class="durable-below">{}</span>', chip(_("Skipping"), "warn"), since)
        return chip(_("Active"), "good") if row.paused_at is None else chip(_("Paused"), "warn")

    @admin.display(description=gettext_lazy("last run"), ordering="last_fired_at")
    def last_fired(self, row: Schedule) -> SafeString | str:
        return moment(row.last_fired_at)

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
        return moment(None if row.paused_at else row.next_at)

    @admin.display(description=gettext_lazy("upcoming runs"))
    def coming(self, row: Schedule) -> SafeString | str:
        try:
            return format_html_join(
                "", "{}<br>", ((_render_in_its_zone(time),) for time in schedules.next_times(row.name))
            )
        except DurableError as fault:
            return str(fault)

    @admin.display(description=gettext_lazy("runs"))
    def runs(self, row: Schedule) -> SafeString:
        return render_link(self.links.runs(schedule=row.name), _("View runs"))


def _render_in_its_zone(time: datetime) -> SafeString | str:
    """Render a time in its own zone, which is that of the schedule, with the local time as its tooltip."""
    return moment(time, f"{date_format(time.date())}, {time:%H:%M:%S %Z}")
