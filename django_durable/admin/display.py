"""Formats times, statuses, links and the reasons why runs are waiting, for the admin pages."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache, lru_cache
from types import SimpleNamespace
from typing import Any
from urllib.parse import quote as percent_encode
from urllib.parse import quote_plus

from django import forms
from django.contrib.admin.utils import quote
from django.contrib.admin.views.main import ChangeList
from django.core.exceptions import ValidationError
from django.http import HttpRequest
from django.urls import reverse
from django.utils.formats import date_format
from django.utils.html import escape, format_html
from django.utils.http import RFC3986_SUBDELIMS, url_has_allowed_host_and_scheme
from django.utils.safestring import SafeString
from django.utils.text import capfirst
from django.utils.timezone import get_current_timezone, is_aware, localtime
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.core.durations import in_brief, in_whole_units, in_words, read
from django_durable.core.states import FINAL, PARKED, RETRYING, TIMED_OUT, UNDO_FAILED, WITHOUT_CODE, Status
from django_durable.database import routing
from django_durable.database.statements import aware
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidOption
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.models.limit import read_limits
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.runs.reasons.causes import PAUSES, Cause, Reason, format_time, get_ending, get_label
from django_durable.runs.stats import Tally
lazy from django_durable.payloads.redaction import HIDDEN
lazy from django_durable.runs.reasons.waiting import reasons_in_brief
lazy from django_durable.runs.refusals import RunFacts

NOTHING = "-"  # the admin's placeholder for an empty value

DATABASE = "database"  # the query parameter that names the database of a page
# A browser removes these segments from a path, even if they are percent-encoded. Django's `quote` never
# produces their replacements, because it escapes each underscore.
DOT_SEGMENTS = {".": "_2E", "..": "_2E_2E"}
SAFE_IN_PATHS = RFC3986_SUBDELIMS + "/~:@"  # the characters that reverse() does not percent-encode

MAX_COUNTED = 10_000  # Larger counts are shown as "10,000+".

LIMITS = frozenset(
    {Cause.LIMIT_FULL, Cause.LIMIT_IS_ZERO, Cause.LIMIT_BLOCKS_ITSELF, Cause.LIMIT_HELD, Cause.RATE_FULL}
)


def length(span: timedelta | None) -> str:
    return NOTHING if span is None else in_brief(span)


class TimeFormat:
    """Renders datetimes. The active time zone and language are slow to look up, so a page does that once."""

    def __init__(self) -> None:
        self._zone, self._ago = get_current_timezone(), _("%(time)s ago")
        self._format_date = cache(date_format)

    def render(self, instant: datetime, shown: str = "") -> SafeString:
        """Render `instant` as a `<time>` element, with the full date and time as its tooltip.

        The element's text is `shown`, if given, and otherwise the same as the tooltip.
        """
        local = aware(instant).astimezone(self._zone)
        full = f"{self._format_date(local.date())}, {local:%H:%M:%S %Z}"
        return format_html('<time datetime="{}" title="{}">{}</time>', local.isoformat(), full, shown or full)

    def render_age(self, instant: datetime, now: datetime) -> SafeString:
        return self.render(instant, self._ago % {"time": format_age(now - instant)})

    def render_clock(self, instant: datetime) -> SafeString:
        """Render the time of day with milliseconds."""
        return self.render(instant, _time_of_day(aware(instant).astimezone(self._zone)))


def moment(instant: datetime | None, shown: str = "") -> SafeString | str:
    return NOTHING if instant is None else TimeFormat().render(instant, shown)


def format_age(age: timedelta | None) -> str:
    """Format an age or a wait coarsely: "40 s", "12 min" or "3 h 5 min". None becomes an empty string."""
    if age is None:
        return ""
    return in_whole_units(age, most=1 if age < timedelta(hours=1) else 2)


def ago(instant: datetime, now: datetime) -> SafeString | str:
    """Render how long ago a time was, with the time as its tooltip."""
    return TimeFormat().render_age(instant, now)


def exact(instant: datetime) -> SafeString | str:
    """Render the localized date and the time of day with milliseconds."""
    local = localtime(instant) if is_aware(instant) else instant
    return moment(instant, f"{date_format(local, 'DATE_FORMAT')}, {_time_of_day(local)}")


def _time_of_day(local: datetime) -> str:
    return f"{local:%H:%M:%S}.{local.microsecond // 1000:03}"


@lru_cache(maxsize=1024)
def render_name(name: str) -> SafeString:
    """Render a dotted name as HTML that can wrap across lines.

    Lines break after a dot if possible, and otherwise between the words of a snake_case or CamelCase part.
    """
    parts = (
        re.sub("(?<=_)|(?<=[a-z])(?=[A-Z])", "<wbr>", escape(part)) for part in re.split(r"(?<=\.)", name)
    )
    return SafeString("".join(f'<span class="durable-word">{part}</span>' for part in parts))


def short(key: str) -> str:
    """Shorten a long id to its last characters, because ids generated at the same time differ at the end."""
    kept = 20 if key.endswith("Z") else 8  # The id of a scheduled run ends with its date and time.
    return f"…{key[-kept:]}" if len(key) >= 32 else key


LABELS: dict[str, Any] = {
    Status.DELAYED: gettext_lazy("Delayed"),
    Status.ENQUEUED: gettext_lazy("Queued"),
    Status.PENDING: gettext_lazy("Running"),
    Status.WAITING: gettext_lazy("Waiting"),
    Status.SUCCESS: gettext_lazy("Succeeded"),
    Status.ERROR: gettext_lazy("Failed"),
    Status.CANCELLED: gettext_lazy("Cancelled"),
    PARKED: gettext_lazy("Quarantined"),
    RETRYING: gettext_lazy("Retrying"),
    TIMED_OUT: gettext_lazy("Timed out"),
    WITHOUT_CODE: gettext_lazy("Missing code"),
    UNDO_FAILED: gettext_lazy("Unsuccessful undos"),
}
TONES: dict[str, str] = {
    Status.DELAYED: "wait",
    Status.ENQUEUED: "idle",
    Status.PENDING: "busy",
    Status.WAITING: "wait",
    Status.SUCCESS: "good",
    Status.ERROR: "bad",
    Status.CANCELLED: "quiet",
    PARKED: "bad",
    RETRYING: "warn",
    TIMED_OUT: "warn",
    WITHOUT_CODE: "bad",
    UNDO_FAILED: "bad",
}


def render_link(address: str, text: object) -> SafeString:
    return format_html('<a href="{}">{}</a>', address, text)


def chip(word: Any, tone: str) -> SafeString:
    return format_html('<span class="durable-chip durable-{}">{}</span>', tone, word)


def status_chip(status: str) -> SafeString:
    """Render a coloured badge for a run's status, or for a more specific label such as "Retrying"."""
    return chip(LABELS.get(status, status), TONES.get(status, "quiet"))


def undo_chip(run: RunFacts) -> SafeString | str:
    """Render a badge with the state of the run's undo, such as "Undo failed". Return "" if it has no undo."""
    if not run.is_undone:
        return ""
    if run.has_failed_undo:
        return chip(_("Undo cancelled") if run.undo_status == Status.CANCELLED else _("Undo failed"), "bad")
    return chip(_("Being undone"), "busy") if run.is_being_undone else chip(_("Undone"), "quiet")


def describe_follow_up(run: RunFacts, links: Links) -> SafeString | str:
    """Render "Undo of" or "Failure handler of" with a link to the original run. Return "" for other runs."""
    if run.follows is None:
        return ""
    text = _("Undo of {}") if run.name == UNDO_WORKFLOW else _("Failure handler of {}")
    return format_html(text, render_link(links.run(run.follows), short(run.follows)))


def run_chip(run: WorkflowStatus, reasons: Sequence[Reason] = ()) -> SafeString:
    """Render the badge for a run. It can say "Retrying" only if it gets the reasons why the run waits."""
    return status_chip(get_label(run, reasons))


class LengthField(forms.DurationField):
    """A field for a positive duration, such as `1m`, `1h30m`, `01:30:00` or `PT90M`."""

    may_be_zero = False

    def prepare_value(self, value: Any) -> Any:
        return in_words(value) if isinstance(value, timedelta) else value

    def to_python(self, value: Any) -> timedelta | None:
        if value in self.empty_values:
            return None
        if isinstance(value, timedelta):
            return value
        text = str(value).strip()
        try:
            return -read(text[1:]) if text.startswith("-") else read(text)
        except InvalidOption as fault:
            raise ValidationError(f"{capfirst(str(fault))}.") from None

    def validate(self, value: timedelta | None) -> None:
        super().validate(value)
        if value is None or (self.may_be_zero and not value):
            return
        if value <= timedelta():
            raise ValidationError(_("Enter a duration that is longer than zero."))


def read_number(text: str) -> int | None:
    """Parse a count or a step number from a request. Return None if it isn't one."""
    return int(text) if text.isdecimal() and len(text) < 11 else None


def with_query(address: str, query: str) -> str:
    """Append an encoded query string to a URL, which may already have one."""
    return f"{address}{'&' if '?' in address else '?'}{query}"


@dataclass(frozen=True, slots=True)
class LinkedCount:
    """A count that links to the list of what it counts."""

    tally: Tally
    url: str
    alarms: bool = False  # whether to highlight a nonzero count

    @property
    def number(self) -> int:
        return self.tally.number

    def __str__(self) -> str:
        return str(self.tally)

    @property
    def link(self) -> SafeString:
        css_class = "durable-none" if not self.number else "durable-alarm" if self.alarms else ""
        return format_html('<a href="{}" class="{}">{}</a>', self.url, css_class, self)


class Links:
    """Builds URLs within the AdminSite named `site`, since a project may have several sites."""

    def __init__(self, site: str) -> None:
        self.site = site
        self._routes: dict[tuple[str, str], list[str]] = {}
        self._encode = cache(quote_plus)  # A page has hundreds of links, which share most of their values.

    def to(self, model: str, *keys: object, page: str = "", **query: object) -> str:
        """Return the admin URL of a model's change list, or of one row if its primary key is given.

        `page` names another of the model's admin views. Other keyword arguments become query parameters.
        """
        address = self.build_path(model, page or ("change" if keys else "changelist"), *keys)
        if alias := routing.pinned():
            query = {**query, DATABASE: alias}
        pairs = [f"{name}={self._encode(str(value))}" for name, value in query.items()]
        return f"{address}?{'&'.join(pairs)}" if pairs else address

    def resume(self, cause: str, queue: str | None, workflow: str | None) -> str:
        """Return the URL that resumes the paused queue or workflow that keeps a run waiting.

        `cause` says why the run is waiting. Return "" if it is not a pause.
        """
        if cause == Cause.WORKFLOW_PAUSED:
            return self.to("queue", page="pauses", resume=workflow)
        return self.to("queue", queue, page="unpause") if cause == Cause.PAUSED else ""

    def build_path(self, model: str, page: str, *keys: object) -> str:
        """Return the URL path of a model's admin page, with `keys` as the URL's arguments.

        For speed, reverse() is called only once per URL pattern, and the keys are substituted into its
        result.
        """
        if (model, page) not in self._routes:
            name = f"admin:{WorkflowStatus._meta.app_label}_{model}_{page}"
            route = reverse(name, args=["\0"] * len(keys), current_app=self.site)
            self._routes[model, page] = route.split("%00")
        address, *parts = self._routes[model, page]
        for key, part in zip(map(str, keys), parts, strict=True):
            address += percent_encode(DOT_SEGMENTS.get(key) or quote(key), safe=SAFE_IN_PATHS) + part
        return address

    def runs(self, **filters: object) -> str:
        return self.to("workflowstatus", **filters)  # type: ignore[arg-type]

    def run(self, workflow_id: object) -> str:
        return self.to("workflowstatus", workflow_id)

    def link(self, model: str, key: object) -> SafeString:
        """Render a primary key as a link to the admin page of its row."""
        return format_html('<a href="{}"><code>{}</code></a>', self.to(model, key), key)


class RowLinks(ChangeList):
    """The ChangeList for this app's admin pages, which lets the ModelAdmin load extra data for each page."""

    own_parameters: tuple[str, ...] = ("refresh",)  # URL parameters that Django must not treat as lookups

    def get_filters_params(self, params: Any = None) -> Any:
        found = super().get_filters_params(params)
        return {name: value for name, value in found.items() if name not in self.own_parameters}

    def get_results(self, request: HttpRequest) -> None:
        super().get_results(request)
        if not (self.query or self.get_filters_params()):
            self.full_result_count = self.result_count  # Otherwise, Django offers to "Show all".
        self.result_list = self.load_page()
        model_admin: Any = self.model_admin
        self.links: Links = model_admin.links
        model_admin.complete_rows(request, self.result_list)

    def load_page(self) -> list[Any]:
        return list(self.result_list)

    def url_for_result(self, result: Any) -> str:
        if result.pk in DOT_SEGMENTS:
            return self.links.to(f"{self.opts.model_name}", result.pk)
        return self.links.build_path(f"{self.opts.model_name}", "change", result.pk)


def back(request: HttpRequest, otherwise: str) -> str:
    """Return the URL in the form's `back` field if it is on this site, or else `otherwise`."""
    url = request.POST.get("back", "")
    is_here = url_has_allowed_host_and_scheme(url, {request.get_host()}, require_https=request.is_secure())
    return url if is_here else otherwise


def show_reasons(reasons: Sequence[Reason], links: Links, *, may_pause: bool) -> list[SimpleNamespace]:
    """Prepare the explanations of why a run is waiting for display, adding links and an unpause button."""

    def show(reason: Reason) -> SimpleNamespace:
        since = [_("Since %(time)s.") % {"time": format_time(reason.since)}] if reason.since else []
        return SimpleNamespace(
            text=" ".join([reason.text, *since]),
            ending=get_ending(reason, reasons),
            needs_you=reason.needs_you and reason.cause not in PAUSES,
            links=tuple(_list_links(reason, links)),
            unpause=links.resume(reason.cause, reason.queue, reason.workflow) if may_pause else "",
            workflow=reason.workflow,
            because=tuple(map(show, reason.because)),
            is_task=bool(reason.workflow and workflows.is_task(reason.workflow)),
        )

    return list(map(show, reasons))


def _list_links(reason: Reason, links: Links) -> Iterator[tuple[str, str]]:
    """Yield (label, URL) pairs for what keeps a run waiting: other runs, a limit or a lack of workers."""
    for run in (*reason.holders, *reason.runs):
        yield short(run), links.run(run)
    if reason.cause == Cause.NO_WORKER:
        yield _("View workers"), links.to("executor")
    elif reason.cause in LIMITS:
        key = reason.limit_key
        if key and HIDDEN in key:
            yield _("View limits"), links.to("limit")
            return
        counted = {"q": f"limit:{key}"} if key else {"queue": reason.queue}
        if reason.cause == Cause.RATE_FULL:  # The runs that used up a rate limit may have finished since.
            yield _("View runs"), links.runs(**counted)
        else:
            yield _("View running"), links.runs(status="in_flight", **counted)
        label = _("View limit") if _is_declared(reason) else _("Edit limit")
        yield label, links.to("limit", key) if key else links.to("queue", reason.queue)


def _is_declared(reason: Reason) -> bool:
    """Return whether the settings declare the limit that a run waits for."""
    using = routing.current()
    if key := reason.limit_key:
        source = read_limits([key], using)[key].source
        return any(limit.declared_in for limit in Limit.objects.using(using).filter(pk=source))
    return any(queue.declared_in for queue in Queue.objects.using(using).filter(pk=reason.queue))


def explain(runs: Sequence[WorkflowStatus], using: str) -> dict[str, Sequence[Reason]]:
    """Map the id of each run to the reasons why it is waiting."""
    found = reasons_in_brief([run.pk for run in runs if run.status not in FINAL], using)
    return {run.pk: found.get(run.pk, ()) for run in runs}
