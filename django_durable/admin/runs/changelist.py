"""The list of runs, which stays fast on large tables."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import cache, cached_property
from typing import TYPE_CHECKING, Any, cast

from django.contrib.admin import AdminSite
from django.contrib.admin.options import IncorrectLookupParameters
from django.contrib.admin.views.main import ORDER_VAR
from django.core.paginator import Paginator
from django.db.models import DateTimeField, F, Func, JSONField, Q, QuerySet
from django.db.models.fields.json import KeyTransform
from django.db.models.functions import Left
from django.http import HttpRequest
from django.utils.html import escape, format_html
from django.utils.safestring import SafeString
from django.utils.text import Truncator
from django.utils.timezone import localtime
from django.utils.translation import gettext

from django_durable.admin.base import may
from django_durable.admin.display import (
    TONES,
    Links,
    RowLinks,
    TimeFormat,
    describe_follow_up,
    explain,
    format_age,
    length,
    moment,
    render_link,
    short,
    status_chip,
    undo_chip,
)
from django_durable.admin.runs.actions import COMMANDS, find_next_command, list_permitted
from django_durable.admin.runs.filters import (
    NOT_ENDED,
    RANGE_FILTERS,
    SCAN_LIMITS,
    STATUS_NAMES,
    ChosenRuns,
    instant,
    is_sorted_by_end,
    may_search_payloads,
)
from django_durable.admin.runs.panel import RowPages
from django_durable.core.headers import ABOUT_HEADER, PARAMETERS_HEADER, RESTARTS_HEADER
from django_durable.core.record_names import WAITS
from django_durable.core.states import PARKED, RETRYING, TIMED_OUT, Status
from django_durable.exceptions.messages import legible
from django_durable.inspection.history import REPORTED_PROGRESS, describe_call, read_percent
from django_durable.inspection.names import find_unknown
from django_durable.inspection.payloads import Payload, format_value
from django_durable.models import WorkflowStatus
from django_durable.models.fields import ErrorCause
from django_durable.models.history import APPROVAL_TOPIC
from django_durable.payloads.errors import root_cause
from django_durable.payloads.redaction import redacted_failure
from django_durable.runs.reasons.causes import (
    PAUSES,
    Cause,
    Reason,
    describe_cancellation,
    describe_crashes,
    format_error_type,
    get_label,
)
from django_durable.runs.refusals import STAND_IN, RunFacts, read_facts
from django_durable.runs.stats import Tally, count_statuses

LONGEST_ERROR = 200_000  # A longer record is listed without its message.
LONGEST_INPUT = 4000  # Longer arguments are not listed.
SHOWN_CHARACTERS = 120  # of a message, or of the arguments
# The maximum number of rows that pagination can reach. Users filter the list to find the others.
MAX_ROWS = 1_000


# These two subqueries are raw SQL, because the ORM is slow to compile them.
class FirstStep(Func):
    """A subquery that, given a run's id, selects one `column` of the run's first recorded step."""

    arity = 1
    template = (
        "(SELECT s.%(column)s FROM durable_step_output AS s "
        "WHERE s.workflow_id = %(expressions)s AND s.step = 1)"
    )


class CurrentExecution(Func):
    """A subquery for what a run is doing: [worker's name, step in progress, last recorded step], as JSON."""

    arity = 2  # the ids of the run and its worker
    output_field = JSONField()
    template = """(
        SELECT jsonb_build_array(e.hostname || ':' || e.pid, e.steps -> run.id -> -1, (
            SELECT jsonb_build_array(s.step, s.name) FROM durable_step_output AS s
            WHERE s.workflow_id = run.id AND s.step > 0 ORDER BY s.step DESC LIMIT 1
        ))
        FROM (VALUES (%(expressions)s)) AS run (id, executor_id)
        JOIN durable_executor AS e ON e.id = run.executor_id
    )"""


# The fields to load for each row. ROW_EXCERPTS adds computed values and excerpts of the large fields.
ROW_FIELDS = (
    *("name", "status", "queue", "priority", "claims", "attempt", "wait_topic", "serialization", "parent"),
    *("created_at", "due_at", "started_at", "completed_at", "deadline", "timeout"),
)
ROW_EXCERPTS: dict[str, Any] = {
    "input_start": Left("input", LONGEST_INPUT),
    "error_start": Left("error", LONGEST_ERROR),
    "cause": ErrorCause("error"),
    "shown_attributes": F("attributes"),
    "row_keys": KeyTransform(ABOUT_HEADER, "headers"),
    "parameters": KeyTransform(PARAMETERS_HEADER, "headers"),
    "restarts": KeyTransform(RESTARTS_HEADER, "headers"),
    "first_step_at": FirstStep("pk", column="started_at", output_field=DateTimeField()),
    "first_step": FirstStep("pk", column="name"),
    "execution": CurrentExecution("pk", "executor"),
    "last_event": F("activity__-1__event"),
    "progress": REPORTED_PROGRESS,
}
MAX_LINKED = 2  # the maximum number of related model instances that a row links to
TABS = (
    *(Status.ENQUEUED, Status.PENDING, Status.WAITING, Status.DELAYED, RETRYING),
    *(Status.SUCCESS, Status.ERROR, TIMED_OUT, Status.CANCELLED, PARKED),
)

COUNTS_VAR = "counts"  # the URL parameter that asks for the counts of a filtered list
FURTHER = 20  # Each click on the link to older runs multiplies the time range by this factor.


@dataclass(frozen=True, slots=True)
class Cells:
    """What a run's row in the list shows. Strings that aren't marked as safe have yet to be escaped."""

    state: SafeString
    summary: str
    context: SafeString
    time: SafeString
    button: str


if TYPE_CHECKING:

    class ListedRun(WorkflowStatus):
        """A run with the annotations in ROW_EXCERPTS, and the `cells` that `ListRows` gives it."""

        input_start: str
        error_start: str | None
        cause: str | None
        shown_attributes: dict[str, Any]
        parameters: list[str] | None
        row_keys: list[str] | None
        restarts: int | None
        first_step_at: datetime | None
        first_step: str | None
        execution: list[Any] | None
        last_event: str | None
        cells: Cells

    Pages = Paginator[Any]
else:
    Pages = Paginator
    ListedRun = WorkflowStatus


@dataclass(frozen=True, slots=True)
class StatusTab:
    """A tab above the run list that filters it by a status, or by a state such as "Retrying".

    `runs` is the count shown on the tab, or None if the runs were not counted.
    """

    label: str
    tone: str
    runs: Tally | None
    url: str
    is_current: bool = False


class BoundedPaginator(Pages):
    """A paginator that fetches the ids of up to MAX_ROWS rows once, and then counts and slices that list."""

    @cached_property
    def ids(self) -> list[str]:
        ids: list[str] = []
        for rows in self._split_by_age():
            ids += rows.values_list("pk", flat=True)[: MAX_ROWS + 1 - len(ids)]
        return ids

    def _split_by_age(self) -> list[QuerySet[Any]]:
        """Split the queryset into recent and older runs if that lets each part use its own index."""
        rows: Any = self.object_list
        if "is_recent" not in rows.query.annotations or rows.query.order_by[:1] != ("-created_at",):
            return [rows]
        # A slow search covers only recent runs and a few older ones, such as those that are unfinished. In a
        # single query, PostgreSQL might scan all runs to find the older ones.
        return [rows.filter(is_recent=True), rows.filter(at_any_age=True, is_recent=False)]

    @cached_property
    def tally(self) -> Tally:
        return Tally.capped(len(self.ids), MAX_ROWS)

    @cached_property
    def count(self) -> int:
        return self.tally.number


class BoundedList(RowLinks):
    """The ChangeList for runs, which limits how much of a large table is scanned.

    It loads each page by the ids that the paginator found, so that a slow search isn't repeated.
    """

    # These filters have their controls above the list, and not in the sidebar.
    own_parameters = (*RowLinks.own_parameters, "status", *SCAN_LIMITS, COUNTS_VAR, *RANGE_FILTERS)

    def get_queryset(self, request: HttpRequest, *args: Any, **kwargs: Any) -> QuerySet[Any]:
        """Filter through ChosenRuns, so that the list and bulk commands select the same runs."""
        if any("__" in name and "\0" in value for name, value in request.GET.items()):
            raise IncorrectLookupParameters  # PostgreSQL rejects NUL, so treat this as an invalid lookup.
        rows: QuerySet[Any] = super().get_queryset(request, *args, **kwargs)
        self.chosen = ChosenRuns.from_request(request, datetime.now(UTC), rows.db)
        self.cutoffs = {
            name: at for name in SCAN_LIMITS if (at := instant(self.chosen.filters.get(name, "")))
        }
        self.shown_search = self.chosen.filters.get("q", "")
        if since := self.cutoffs.get("since"):
            # The paginator needs these.
            at_any_age = NOT_ENDED | self.chosen.find_by_index(rows.db)
            rows = rows.alias(is_recent=Q(created_at__gte=since), at_any_age=at_any_age)
        return self.chosen.filter(rows)

    def load_page(self) -> list[Any]:
        paginator: Any = self.paginator
        ids = paginator.ids[: self.result_count]
        if self.multi_page and not (self.show_all and self.can_show_all):
            ids = Paginator(ids, self.list_per_page).page(self.page_num).object_list
        rows = self.root_queryset.order_by().defer(None).only(*ROW_FIELDS).annotate(**ROW_EXCERPTS)
        runs = rows.in_bulk(ids)
        return [runs[pk] for pk in ids if pk in runs]

    @property
    def description(self) -> str:
        """A readable summary of the active filters, including how the search term was interpreted."""
        filters = {name: value for name, value in self.chosen.filters.items() if name not in SCAN_LIMITS}
        return ChosenRuns(filters, self.chosen.at).in_words()

    @property
    def suggestion(self) -> str:
        """A hint for an empty list, if its workflow, queue or schedule resembles one that exists."""
        if self.result_count:
            return ""
        given = {name: [value] for name, value in self.chosen.filters.items()}
        unknown = find_unknown(given.get("name"), given.get("queue"), given.get("schedule"), self.queryset.db)
        names = [each.meant for each in unknown if each.meant]
        return " ".join(gettext("Did you mean '%(name)s'?") % {"name": name} for name in names)

    @property
    def counts_url(self) -> str:
        """The query string that loads the run counts of the status tabs, or "" if they are already shown."""
        # With filters besides the status, each count needs a search, so the page's script loads them later.
        is_filtered = self.chosen.filters.keys() - {"status"}
        is_missing = is_filtered and COUNTS_VAR not in self.params
        return str(self.get_query_string({COUNTS_VAR: 1})) if is_missing else ""

    def _count_tabs(self) -> dict[str, Tally]:
        using, filters = self.queryset.db, self.chosen.filters
        if filters.keys() <= {"status"}:
            return count_statuses(using, MAX_ROWS)
        counts = {}
        # Like its link, each tab finds its own cutoff for finished runs, unless the user has chosen one.
        kept = {name: value for name, value in filters.items() if name != "since" or name in self.params}
        for status in () if self.counts_url else TABS:
            chosen = ChosenRuns.limit_scan(kept | {"status": status}, self.chosen.at, using)
            rows = chosen.filter(WorkflowStatus.objects.using(using))
            counts[status] = Tally.capped(rows[: MAX_ROWS + 1].count(), MAX_ROWS)
        return counts

    @property
    def tabs(self) -> list[StatusTab]:
        current, counts = self.chosen.filters.get("status"), self._count_tabs()
        if current and counts:
            counts[current] = cast(BoundedPaginator, self.paginator).tally
        statuses = [*TABS, current] if current in STATUS_NAMES and current not in TABS else TABS
        tabs = [StatusTab(gettext("All"), "", None, self._link_to_status(None), current is None)]
        for status in statuses:
            name, url = STATUS_NAMES[status], self._link_to_status(status)
            tabs.append(StatusTab(name, TONES.get(status, ""), counts.get(status), url, status == current))
        return tabs

    def _link_to_status(self, status: str | None) -> str:
        return str(self.get_query_string({"status": status, ORDER_VAR: None, COUNTS_VAR: None}))

    @property
    def time_range(self) -> dict[str, SafeString]:
        """The input of each end of the time range."""
        return {name: _render_time_input(name, self.chosen.filters.get(name, "")) for name in RANGE_FILTERS}

    @property
    def has_time_range(self) -> bool:
        return not self.chosen.filters.keys().isdisjoint(RANGE_FILTERS)

    @property
    def hidden_fields(self) -> list[tuple[str, str]]:
        """The (name, value) pairs for the search form's hidden inputs, which preserve the other filters."""
        shown = {"q", *SCAN_LIMITS, *RANGE_FILTERS}
        return [(name, value) for name, value in self.params.items() if name not in shown]

    @property
    def page_numbers(self) -> Iterable[int | str]:
        return list(self.paginator.get_elided_page_range(self.page_num))

    @property
    def scanned_back_to(self) -> dict[str, str]:
        """The cutoff of each filter in SCAN_LIMITS that some run is older than, as a `<time>` element."""
        runs = WorkflowStatus.objects.using(self.queryset.db)
        return {
            name: moment(at) for name, at in self.cutoffs.items() if runs.filter(created_at__lt=at).exists()
        }

    @property
    def further_back(self) -> str:
        """The query string that repeats this search with earlier cutoffs, to find older runs."""
        at = self.chosen.at
        longest = at - datetime.fromtimestamp(0, UTC)
        earlier = {name: at - min(FURTHER * (at - cutoff), longest) for name, cutoff in self.cutoffs.items()}
        return str(self.get_query_string({name: cutoff.isoformat() for name, cutoff in earlier.items()}))


def _render_time_input(name: str, value: str) -> SafeString:
    """Render a picker, or a text input if the value is invalid, or ambiguous without its offset."""
    local = ""
    if bound := instant(value):
        local = localtime(bound).replace(tzinfo=None).isoformat("T", "seconds" if bound.second else "minutes")
    if value and not instant(local, assume_local=True):
        return format_html('<input type="text" size="25" name="{}" value="{}">', name, value)
    return format_html('<input type="datetime-local" step="any" name="{}" value="{}">', name, local)


def format_message(error: str | None, workflow: str) -> str:
    """Return a short, redacted error message to show for a failed run in a list.

    The message is that of the stored error's root cause. Return "" if `error` can't be parsed.
    """
    failure = root_cause(error or "")
    message = "" if failure.type == "unknown" else redacted_failure(failure, workflow).message
    return _shorten(message)


def _shorten(text: str) -> str:
    if len(text) > SHOWN_CHARACTERS:
        text = Truncator(text[: 2 * SHOWN_CHARACTERS]).chars(SHOWN_CHARACTERS)
    return legible(text)


class ListRows:
    """Renders the cells of one page of the run list, loading the data for all of its rows together."""

    def __init__(self, request: HttpRequest, site: AdminSite, using: str) -> None:
        self.request, self.links, self.using = request, Links(site.name), using
        self.row_pages = RowPages(site, request)
        self.query = request.GET.urlencode()
        self.commands = list_permitted(request)
        self.name_command = cache(lambda name: str(COMMANDS[name].label))
        self.shows_payloads = may(request, "view_payload")
        self.times, self.gettext = TimeFormat(), cache(gettext)

    def complete(self, runs: Sequence[ListedRun]) -> None:
        """Render the table cells of each run, and store them in its `cells` for the list's columns."""
        reasons = explain(runs, self.using)
        facts = {each.id: each for each in read_facts([run.pk for run in runs], self.using)}
        column = "completed_at" if is_sorted_by_end(self.request.GET.dict()) else "created_at"
        render_state = cache(self._render_state)
        for run in runs:
            summary = self._summarize(run, reasons[run.pk])
            known = facts.get(run.pk)  # It is missing if the run has just been deleted.
            if known and (notes := self._list_notes(run, known)):
                summary = format_html(
                    '<span class="durable-notes">{}</span>{}', SafeString(" ".join(notes)), summary
                )
            run.cells = Cells(
                state=render_state(get_label(run, reasons[run.pk]), run.queue),
                summary=summary,
                context=self._render_context(run),
                time=self._render_time(run, getattr(run, column) or run.created_at),
                button=self._render_button(run, known) if known else "",
            )

    def _render_state(self, label: str, queue: str) -> SafeString:
        state = '{}<span class="durable-below" title="{}">{}</span>'
        return format_html(state, status_chip(label), self.gettext("Queue"), queue)

    def _render_context(self, run: ListedRun) -> SafeString:
        parts = []
        if arguments := self._format_arguments(run):
            parts.append(format_html('<code title="{0}">{0}</code>', arguments))
        if run.priority:
            parts.append(
                format_html("<span>{}</span>", gettext("priority %(priority)s") % {"priority": run.priority})
            )
        if run.parent_id:
            text = self.gettext("child of %(run)s") % {"run": short(run.parent_id)}
            parts.append(render_link(self.links.run(run.parent_id), text))
        for key in (run.row_keys or ())[:MAX_LINKED]:
            address = self.row_pages.find_url(key) or self.links.runs(about=key)
            parts.append(render_link(address, key))
        return SafeString(f'<span class="durable-below durable-context">{" ".join(parts)}</span>')

    def _list_notes(self, run: ListedRun, facts: RunFacts) -> list[str]:
        notes = [undo_chip(facts), describe_follow_up(facts, self.links)]
        if (percent := read_percent(run)) is not None:
            bar = '<progress max="100" value="{0}" aria-label="{1}"></progress> {0} %'
            notes.append(format_html(bar, percent, self.gettext("Progress")))
        return list(filter(None, notes))

    def _render_time(self, run: ListedRun, time: datetime) -> SafeString:
        """Render how long ago `time` was, how long the run was queued, and how long it has executed."""
        parts = []
        if run.started_at is not None:
            first_start = min(run.first_step_at or run.started_at, run.started_at)
            if (wait := _measure_wait(run, first_start)) is not None:
                parts.append(self.gettext("waited %(time)s") % {"time": length(wait)})
            if run.completed_at is not None:
                parts.append(self.gettext("took %(time)s") % {"time": length(run.completed_at - first_start)})
            elif run.status == Status.PENDING:
                parts.append(
                    self.gettext("running for %(time)s") % {"time": format_age(run.clock - run.started_at)}
                )
        below = SafeString(", ".join(f"<span>{escape(part)}</span>" for part in parts))
        return format_html(
            '{}<span class="durable-below">{}</span>', self.times.render_age(time, run.clock), below
        )

    def _summarize(self, run: ListedRun, reasons: Sequence[Reason]) -> SafeString | str:
        """Render the first reason why the run is waiting, or why it did not succeed."""
        if reasons:
            reason = reasons[0]
            has_next = reason.until and reason.cause == Cause.RETRY
            text = f"{reason.text} {reason.ending}" if has_next else reason.text
            is_fault = reason.needs_you and reason.cause not in PAUSES
            return format_html('<span class="durable-alarm">{}</span>', text) if is_fault else text
        error = run.error_start if self.shows_payloads else None
        match run.status:
            case Status.ENQUEUED:
                return self.gettext("Waiting for a free worker slot.")
            case Status.PENDING if run.execution:
                return self._describe_execution(*run.execution)
            case Status.ERROR:
                markup = '<span class="durable-two-lines" title="{1}"><strong>{0}</strong> {1}</span>'
                return format_html(markup, format_error_type(run.cause), format_message(error, run.name))
            case Status.CANCELLED if run.name == STAND_IN:
                return gettext("Deleted, but its code is still executing")
            case Status.CANCELLED:
                return _shorten(
                    describe_cancellation(run, error if may_search_payloads(self.request) else None)
                )
            case Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED:
                return describe_crashes(run.claims, run.last_event)
        return ""

    def _describe_execution(self, worker: str, running: list[Any] | None, last: list[Any] | None) -> str:
        # Each is [step number, name, ...]. `running` is from the worker's heartbeat, `last` from the history.
        if running and (last is None or running[0] > last[0]):
            text, step = gettext("Step %(step)s on %(worker)s"), running[1]
        elif last:
            text, step = gettext("After %(step)s on %(worker)s"), last[1]
        else:
            return gettext("On %(worker)s") % {"worker": worker}
        return text % {"step": describe_call(step)[0], "worker": worker}

    def _format_arguments(self, run: ListedRun) -> str:
        """Format the arguments and the attributes as `name=value`, which is what the search accepts."""
        if not self.shows_payloads:
            return ""
        stored, attributes = run.input_start, run.shown_attributes
        is_whole = len(stored) < LONGEST_INPUT
        payload = Payload.from_text(stored, run.serialization)
        arguments = payload.list_arguments(run.name, run.parameters) if is_whole else []
        given = [*arguments, *((name, format_value(value)) for name, value in attributes.items())]
        return _shorten(", ".join(f"{name}={text}" for name, text in dict.fromkeys(given) if name))

    def _render_button(self, run: ListedRun, facts: RunFacts) -> SafeString | str:
        """Render the button in a run's row: review an approval request, retry, resume, start or cancel."""
        if run.topic.startswith(APPROVAL_TOPIC):
            return _render_link_button(self.links.run(run.pk), gettext("Review"), run)
        command = find_next_command(facts, self.commands) or self.commands.get("cancel")
        if command is None or not command.allows(facts):
            return ""
        address = self.links.to("workflowstatus", run.pk, command.name, page="do", list=self.query)
        if command.asks_about(facts):
            return _render_link_button(address, f"{self.name_command(command.name)}…", run)
        button = (
            '<button class="durable-button durable-small" formaction="{0}" aria-label="{1} {2}">{1}</button>'
        )
        return format_html(button, address, self.name_command(command.name), run.pk)


def _measure_wait(run: ListedRun, first_start: datetime) -> timedelta | None:
    """Return how long the run was queued before it first started, or None if that is no longer known."""
    # A wait is recorded when it is over, and a restart overwrites the time of the first start.
    has_restarted = run.attempt > (run.status == Status.ERROR) or run.last_event or run.restarts
    due: datetime = run.due_at or run.created_at
    return None if has_restarted or run.first_step in WAITS or due > first_start else first_start - due


def _render_link_button(address: str, label: str, run: ListedRun) -> SafeString:
    link = '<a class="durable-button durable-small" href="{}" aria-label="{} {}">{}</a>'
    return format_html(link, address, label.rstrip("…"), run.pk, label)
