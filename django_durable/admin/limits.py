"""The admin for limit keys: their concurrency and rate limits, and the keys that are on hold."""

from collections.abc import Callable
from contextlib import suppress
from types import SimpleNamespace
from typing import Any, cast

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.utils import unquote
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.crypto import salted_hmac
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_POST

from django_durable.admin.base import log, may, require
from django_durable.admin.display import NOTHING, LengthField, LinkedCount, back, chip, render_link
from django_durable.admin.editing import DeclarableAdmin, EditForm
from django_durable.core.states import Status
from django_durable.database import statements
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidIdentifier, InvalidLimit, UnknownWorkflow
from django_durable.models import Limit
from django_durable.models.limit import (
    NUMBERS,
    LimitQuerySet,
    count_pattern_usage,
    count_waiting_steps,
    inherit,
    looks_like_pattern,
    read_holds,
    read_limits,
    validate_key,
)
from django_durable.runs.reasons.causes import format_rate, format_time
from django_durable.runs.stats import Tally
lazy from django_durable.models.pause import check_names, read_pauses
lazy from django_durable.payloads.redaction import HIDDEN
lazy from django_durable.runs.shown_keys import hides_payloads, show_limit_key

MAX_QUEUED = 100_000  # At most this many queued runs are read to count the backlog of each limit key.
TOKEN_PREFIX = "redacted-"


class LimitForm(EditForm):
    groups = [("max_starts", "window")]

    asked_about = forms.CharField(required=False, widget=forms.HiddenInput)  # see `_offer_inherited()`

    def clean_pattern(self) -> bool:
        is_pattern: bool = self.cleaned_data["pattern"]
        key = self.cleaned_data.get("key", self.instance.key)  # Only the form for a new limit has the key.
        is_new_choice = self.instance._state.adding or self.instance.pattern
        if is_new_choice and not is_pattern and looks_like_pattern(key):
            raise forms.ValidationError(
                _(
                    "To limit each key with a prefix, end the prefix with * and select this option. To limit "
                    "only this exact key, use durable_limits set --no-pattern."
                )
            )
        return is_pattern

    def clean(self) -> None:
        super().clean()
        key = self.cleaned_data.get("key", "")
        is_unasked = key and not self.errors and key != self.cleaned_data["asked_about"]
        if is_unasked and (source := Limit.objects.find_source(key)):
            self._offer_inherited(key, source)

    def _offer_inherited(self, key: str, source: Limit) -> None:
        """Fill in the pattern's numbers that a new limit would lift, and ask whether to keep them."""
        given = {name: value for name in NUMBERS if (value := self.cleaned_data[name]) is not None}
        data: Any = self.data.copy()  # type: ignore[attr-defined]
        text = _(
            "The pattern %s sets this value today. Save again to keep it, or clear the field to lift it."
        )
        for name, value in inherit(source, given).items():
            if name not in given and value is not None:
                data[name] = self.fields[name].prepare_value(value)
                self.add_error(name, text % source.key)
        data["asked_about"] = key
        self.data = data


@admin.register(Limit)
class LimitAdmin(DeclarableAdmin):
    form = LimitForm
    list_display = ["key", "running", "starts", "queued", "waiting_steps", "owner"]
    change_list_template = "admin/durable/limit/change_list.html"
    search_fields = ["key"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        return cast("LimitQuerySet", super().get_queryset(request)).with_usage()

    def get_readonly_fields(self, request: HttpRequest, obj: Limit | None = None) -> Any:
        return () if obj is None else ("key",)

    def get_fieldsets(self, request: HttpRequest, obj: Limit | None = None) -> Any:
        fields = [*NUMBERS, "pattern", "key"] if obj else ["key", *NUMBERS, "pattern", "asked_about"]
        return [(None, {"fields": fields, "description": self.explain_read_only(obj)})]

    def get_changeform_initial_data(self, request: HttpRequest) -> dict[str, Any]:
        """If the URL names the key, start from the numbers that apply to it today."""
        initial: dict[str, Any] = super().get_changeform_initial_data(request)
        key = initial.get("key", "")
        source = Limit.objects.find_source(key) if statements.is_storable(key) else None
        return {**inherit(source, {}), **initial}

    def get_urls(self) -> list[Any]:
        view = require_POST(self._change_hold)
        return [
            self.build_route("hold", "hold/", view, change=self._hold),
            self.build_route("lift", "lift/", view, change=self._lift),
            *super().get_urls(),
        ]

    def _change_hold(self, request: HttpRequest, change: Callable[[HttpRequest, str], None]) -> HttpResponse:
        require(request, "change_limit")
        try:
            required = {"required": _("Enter a limit key.")}
            key = forms.CharField(error_messages=required).clean(request.POST.get("key"))
            validate_key(key)
            change(request, key)
        except forms.ValidationError as error:
            self.message_user(request, " ".join(error.messages), messages.ERROR)
        return redirect(back(request, self.links.to("limit")))

    def _hold(self, request: HttpRequest, key: str) -> None:
        required = {"required": _("Enter a duration that is longer than zero.")}
        length = LengthField(error_messages=required).clean(request.POST.get("duration"))
        before = read_holds(self.using).get(key)
        try:
            Limit.objects.using(self.using).hold(key, length)
        except InvalidLimit:
            text = _("A pattern cannot be put on hold. Enter one of its keys.")
            raise forms.ValidationError(text) from None
        if (until := read_holds(self.using).get(key)) is None:
            raise forms.ValidationError(_("The hold has already ended. Enter a longer duration."))
        words = {"key": key, "time": format_time(until)}
        if until == before:
            text = _("Limit key '%(key)s' is already on hold until %(time)s. To shorten that, lift it first.")
            raise forms.ValidationError(text % words)
        text = _("Limit key '%(key)s' is on hold until %(time)s.") % words
        log(request, [Limit(key=key)], text)
        doubt = self._find_doubt(key)
        self.message_user(request, f"{text} {doubt}".strip(), messages.WARNING if doubt else messages.SUCCESS)

    def _find_doubt(self, key: str) -> str:
        """Return why a hold on this key may stop nothing, or "" if the key is known to be in use."""
        if workflows.knows(key):
            return _("A hold applies only to a limit key. To stop this workflow, pause it from the overview.")
        if read_limits([key], self.using)[key].source or key in self._count_queued()[0]:
            return ""
        with suppress(InvalidIdentifier, UnknownWorkflow):
            if tasks := [pause.name for pause in read_pauses(self.using) if pause.limit_key == key]:
                check_names(tasks)
                return ""
        return _("This key has no limit and no queued runs, so check its spelling.")

    def _lift(self, request: HttpRequest, key: str) -> None:
        shown = key
        if held := next((each for each in read_holds(self.using) if _make_token(each) == key), None):
            key, shown = held, show_limit_key(held, self.using)
        elif key.startswith(TOKEN_PREFIX):
            shown = HIDDEN
        if not Limit.objects.using(self.using).lift(key):
            raise forms.ValidationError(_("Limit key '%(key)s' was not on hold.") % {"key": shown})
        text = _("Lifted the hold on limit key '%(key)s'.") % {"key": shown}
        log(request, [Limit(key=shown)], text)
        self.message_user(request, text, messages.SUCCESS)

    def build_list_context(self, request: HttpRequest) -> dict[str, Any]:
        """Show the holds above the list, because a key can be on hold without having a Limit row."""
        return self._describe_holds(request)

    def build_row_context(self, request: HttpRequest, row: Limit) -> dict[str, Any]:
        return self._describe_holds(request, row)

    def _describe_holds(self, request: HttpRequest, limit: Limit | None = None) -> dict[str, Any]:
        """Return the template context for all holds, or for those of the keys that `limit` applies to."""
        holds = read_holds(self.using)
        if holds and limit is not None:
            limits = read_limits(holds, self.using)
            holds = {key: until for key, until in holds.items() if limits[key].source == limit.key}
        queued, is_partial = self._count_queued() if holds else ({}, False)
        steps = count_waiting_steps(self.using) if holds else {}
        # Whoever may hold and lift keys has to read them, unless they are redacted.
        with hides_payloads.set(hides_payloads.get() and not may(request, "change_limit")):
            shown = {key: show_limit_key(key, self.using) for key in holds}
        rows = [
            SimpleNamespace(
                key=shown[key],
                is_hidden=shown[key] != key,
                value=key if shown[key] == key else _make_token(key),
                chip=chip(_("On hold until %(time)s") % {"time": format_time(until)}, "warn"),
                queued=self._link_to_queued(key, Tally(queued.get(key, 0), is_partial)),
                steps=steps.get(key, 0),
            )
            for key, until in holds.items()
        ]
        urls = {name: self.links.to("limit", page=name) for name in ("hold", "lift")}
        return {"holds": rows, "hold_urls": urls if may(request, "change_limit") else None}

    def change_view(self, request: HttpRequest, object_id: str, *args: Any, **kwargs: Any) -> HttpResponse:
        """Show a limit's form, or redirect to the wildcard limit or the pause that applies to its key."""
        key, links = unquote(object_id), self.links
        is_visit = request.method != "POST"  # The form of a deleted limit must not seem to have been saved.
        if is_visit and self.has_view_or_change_permission(request) and statements.is_storable(key):
            limit = read_limits([key], self.using)[key]
            if limit.is_limited and limit.source != key:
                # A key that is only on hold has no Limit row. Holds are shown above the list of limits.
                return redirect(links.to("limit", limit.source) if limit.source else links.to("limit"))
        return super().change_view(request, object_id, *args, **kwargs)

    def complete_rows(self, request: HttpRequest, rows: list[Any]) -> None:
        """Set each limit's `backlog` to its number of queued runs, and `steps` to its waiting steps.

        A wildcard limit, such as "customer:*", also gets the concurrency and rate usage of the busiest limit
        key that it matches.
        """
        (counts, is_partial), steps = self._count_queued(), count_waiting_steps(self.using, by_limit=True)
        of_patterns = count_pattern_usage({limit.key for limit in rows if limit.pattern}, counts, self.using)
        for limit in rows:
            own = limit.running, limit.starts, counts.get(limit.key, 0)
            limit.running, limit.starts, queued = of_patterns.get(limit.key, own)
            limit.backlog, limit.steps = Tally(queued, is_partial), steps.get(limit.key, 0)

    def _count_queued(self) -> tuple[dict[str, int], bool]:
        """Return {limit key: number of queued runs}, and whether counting stopped at MAX_QUEUED runs."""
        counts: dict[str, int] = dict(
            statements.fetch("select_queued_by_limit_key", {"most": MAX_QUEUED}, self.using)
        )
        return counts, sum(counts.values()) >= MAX_QUEUED

    def _link_to_queued(self, key: str, count: Tally) -> LinkedCount:
        return LinkedCount(count, self.links.runs(status=Status.ENQUEUED, q=f"limit:{key}"))

    @admin.display(description=gettext_lazy("running"), ordering="running")
    def running(self, limit: Any) -> SafeString:
        used = limit.running if limit.max_running is None else _render_use(limit.running, limit.max_running)
        if limit.pattern:  # The list of runs can't be filtered by a pattern.
            return format_html("{} ({})", used, _("busiest key"))
        return render_link(self.links.runs(status="in_flight", q=f"limit:{limit.key}"), used)

    @admin.display(description=gettext_lazy("rate"), ordering="starts")
    def starts(self, limit: Any) -> SafeString | str:
        rate = limit.as_limits.rate
        if rate is None:
            return NOTHING
        return _render_use(limit.starts, rate.limit, format_rate(rate.limit, rate.period))

    @admin.display(description=gettext_lazy("queued"))
    def queued(self, limit: Any) -> SafeString:
        if limit.pattern:
            return format_html("{}", limit.backlog)
        return self._link_to_queued(limit.key, limit.backlog).link

    @admin.display(description=gettext_lazy("waiting steps"))
    def waiting_steps(self, limit: Any) -> str:
        return f"{limit.steps:,}"


def _make_token(key: str) -> str:
    """Return what stands for a redacted key in the form that lifts its hold."""
    return TOKEN_PREFIX + salted_hmac(__name__, key, algorithm="sha256").hexdigest()


def _render_use(used: int, most: int, label: str = "") -> SafeString | str:
    words = _("%(used)s of %(most)s") % {"used": used, "most": label or most}
    return chip(words, "warn") if used >= most else words
