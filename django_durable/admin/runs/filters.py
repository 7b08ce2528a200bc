"""Translates the run list's URL parameters into the filters of `inspection`, and describes them."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any

from django.db.models import Q, QuerySet
from django.http import HttpRequest
from django.utils.dateparse import parse_datetime
from django.utils.timezone import is_aware
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin.base import may
from django_durable.admin.display import LABELS
from django_durable.core.instants import read_instant
from django_durable.core.options import EARLIEST, LATEST
from django_durable.core.states import (
    ACTIVE,
    APPROVAL,
    AWAITS_TURN,
    BACKLOG,
    EXTRA_ATTEMPT,
    IN_FLIGHT,
    PARKED,
    RETRYING,
    TIMED_OUT,
    UNDO_FAILED,
    UNFINISHED,
    WITHOUT_CODE,
    Status,
)
from django_durable.database import routing, statements
from django_durable.exceptions import InvalidOption
from django_durable.inspection.attribute_search import Families
from django_durable.inspection.filters import Filters, build_condition
from django_durable.inspection.search import (
    BROAD,
    INDEXED,
    SCANNED,
    has_error,
    matches_by_index,
    matches_search,
    search_families,
    split_search,
    with_kind,
)
from django_durable.models import WorkflowStatus
from django_durable.payloads.redaction import redacts
from django_durable.payloads.row_keys import RowKey
from django_durable.runs.reasons.causes import format_time

# These filters read only one short column of each run, so they may scan more runs than a search does.
CHEAP = frozenset({"queue", "name", "version", "level", "interrupted"})

STATUS_NAMES: dict[str, Any] = {
    **{str(status): label for status, label in LABELS.items()},
    APPROVAL: gettext_lazy("Waiting for approval"),
    AWAITS_TURN: gettext_lazy("Awaits turn"),
    EXTRA_ATTEMPT: gettext_lazy("Extra attempt"),
    IN_FLIGHT: gettext_lazy("Counts toward limits"),
    BACKLOG: gettext_lazy("Backlog"),
    UNFINISHED: gettext_lazy("Unfinished"),
}
# The stored statuses that each derived status, such as "retrying", can correspond to.
STATUSES_OF_LABELS = {
    RETRYING: {Status.DELAYED, Status.PENDING, Status.WAITING},
    EXTRA_ATTEMPT: {Status.PENDING, Status.WAITING},
    TIMED_OUT: {Status.CANCELLED},
    WITHOUT_CODE: {Status.DELAYED},
    UNDO_FAILED: {Status.ERROR, Status.CANCELLED, PARKED},
    APPROVAL: {Status.WAITING},
    AWAITS_TURN: {Status.DELAYED},
    IN_FLIGHT: {Status.PENDING, Status.WAITING},
    BACKLOG: {Status.ENQUEUED, Status.WAITING},
    UNFINISHED: set(ACTIVE),
}
SEARCH_WORDS = {
    "exact": gettext_lazy("id '%(term)s'"),
    "prefix": gettext_lazy("id starts with '%(term)s'"),
    "key": gettext_lazy("deduplication id '%(term)s'"),
    "partition": gettext_lazy("partition key '%(term)s'"),
    "limit": gettext_lazy("limit key '%(term)s'"),
    "stopped": gettext_lazy("stopped at '%(term)s'"),
    "attribute": gettext_lazy("attribute %(term)s"),
    "argument": gettext_lazy("argument %(term)s"),
    "contains": gettext_lazy("'%(term)s' in the id, workflow, queue, keys, topic or class of error"),
    "unredacted": gettext_lazy("'%(term)s' anywhere but in arguments and error messages"),
    "anywhere": gettext_lazy("'%(term)s' anywhere"),
    "text": gettext_lazy("'%(term)s' in the arguments, attributes or error"),
}
SPANS = {
    "hour": (timedelta(hours=1), gettext_lazy("in the last hour")),
    "day": (timedelta(days=1), gettext_lazy("in the last day")),
    "week": (timedelta(days=7), gettext_lazy("in the last week")),
}
# These have an index by end time.
BY_END = frozenset({Status.ERROR, Status.CANCELLED, PARKED, TIMED_OUT, UNDO_FAILED})
END_FILTERS = ("ended", "ended_after", "ended_before")
RANGE_FILTERS = ("ended_after", "ended_before", "created_after", "created_before")
SCAN_LIMITS = ("since", "unfinished_since")
# These conditions match those of the partial indexes, so that each index can be used to find a queue's runs.
NOT_ENDED = (
    Q(line__isnull=False)
    | Q(claim_seq__isnull=False, queue__isnull=False)
    | Q(status=Status.WAITING, claim_seq__isnull=True)
    | Q(status=Status.DELAYED)
)
# The maximum number of ended runs to scan for a rare queue or workflow name. The scan takes 10 ms.
MAX_SCANNED = 50_000
MAX_SEARCHED = 5_000  # the same for text, which costs more per row
MAX_FAMILY = 5_000  # the most runs to collect by an attribute's value, with their descendants


@dataclass(frozen=True)
class ChosenRuns:
    """The runs that a list's URL filters select, excluding those that changed after the time `at`."""

    filters: Mapping[str, str]
    at: datetime

    @classmethod
    def from_request(cls, request: HttpRequest, at: datetime, using: str) -> ChosenRuns:
        """Build a ChosenRuns from the request's query parameters, ignoring empty ones.

        A worker may apply the filters later, so they are made unambiguous: the search term gets a prefix such
        as `queue:`, and naive datetimes get the current time zone.
        """
        filters = {name: request.GET[name] for name in FILTERS if request.GET.get(name)}
        if "q" in filters and statements.is_storable(filters["q"]):
            filters["q"] = with_kind(
                filters["q"],
                using,
                payloads=may_search_payloads(request),
                attributes=may(request, "view_payload"),
            )
        for name in filters.keys() & RANGE_FILTERS:
            if moment := instant(filters[name], assume_local=True):
                filters[name] = moment.isoformat()
        return cls.limit_scan(filters, at, using)

    @classmethod
    def limit_scan(cls, filters: dict[str, str], at: datetime, using: str) -> ChosenRuns:
        """Return a ChosenRuns for `filters`, restricted to recent runs if the search would be too slow.

        The restrictions are extra filters: `since` excludes old finished runs, and `unfinished_since` the
        older part of a large backlog.
        """
        limits = {
            "since": _find_scan_limit(filters, at, using),
            "unfinished_since": _find_backlog_limit(filters, using),
        }
        return cls(filters | {name: limit.isoformat() for name, limit in limits.items() if limit}, at)

    @property
    def searches_broadly(self) -> bool:
        return self.filters.get("q", "").partition(":")[0] in BROAD

    @cached_property
    def families(self) -> Families:
        return search_families(self._term, routing.current(), most=MAX_FAMILY, until=self.at)

    @property
    def _term(self) -> str:
        term = self.filters.get("q", "")
        return term if statements.is_storable(term) else ""

    def find_by_index(self, using: str) -> Q:
        """Return a query condition for the runs that a limited search finds at any age, through an index."""
        return matches_by_index(self._term, using) | self.families.condition

    def rows(self, using: str) -> QuerySet[Any]:
        """Return the runs that match the filters and haven't changed since they were selected."""
        # Workers keep trying a stopped run, which updates it although it stops at the same place again.
        column = "created_at" if self.filters.get("q", "").startswith("stopped:") else "updated_at"
        return self.filter(WorkflowStatus.objects.using(using).filter(Q((f"{column}__lte", self.at))))

    def filter(self, rows: QuerySet[Any]) -> QuerySet[Any]:
        """Apply the filters to `rows`. A value that PostgreSQL cannot store matches nothing."""
        for name, value in self.filters.items():
            condition = self._build_condition(name, value, rows.db) if statements.is_storable(value) else None
            rows = rows.none() if condition is None else rows.filter(condition)
        return rows

    def _build_condition(self, name: str, value: str, using: str) -> Q | None:
        """Return the query condition for the URL filter `name=value`, or None if nothing can match."""
        retrying = self.filters.get("status") == RETRYING
        if name == "error":
            return has_error(value, retrying=retrying)
        if name == "q":
            # from_request() has already restricted the term to what the user may search.
            return matches_search(value, using, retrying=retrying) | self.families.condition
        if (parsed := FILTERS[name].parse(value, self.at)) is None:
            return None
        condition = build_condition(Filters(**{FILTERS[name].argument: parsed}), using)
        if name in SCAN_LIMITS:
            unaffected = NOT_ENDED if name == "since" else Q(completed_at__isnull=False)
            return condition | unaffected | self.find_by_index(using)
        return condition

    def in_words(self) -> str:
        """Describe the filters for the confirmation page and the admin history."""
        words = {name: FILTERS[name].words(value) for name, value in self.filters.items()}
        for name in words.keys() & SCAN_LIMITS if self.searches_broadly else ():
            words[name] = _("%(recent)s or an exact match") % {"recent": words[name]}
        if not self.families.is_complete:
            words["q"] += " " + _("(too many matches to include all older runs and children)")
        return ", ".join(words.values())


def may_search_payloads(request: HttpRequest) -> bool:
    """Return whether this request may search the arguments and error messages of runs.

    The user needs `view_payload`, and redaction must be off, because a search could reveal redacted text.
    """
    return may(request, "view_payload") and not redacts()


def is_sorted_by_end(filters: Mapping[str, str]) -> bool:
    """Return whether to sort the run list by finish time instead of creation time.

    That is the case if it is filtered by finish time, by error, or by an unsuccessful status (see BY_END).
    """
    status = filters.get("status") or (Status.ERROR if filters.get("error") else None)
    return status in BY_END or any(filters.get(name) for name in END_FILTERS)


def _find_scan_limit(filters: Mapping[str, str], at: datetime, using: str) -> datetime | None:
    """Return the creation time before which a slow search should ignore finished runs.

    Return None if an index can serve these filters, or if there are few enough runs to scan them all.
    """
    status, (kind, _colon, text) = filters.get("status"), filters.get("q", "").partition(":")
    error = text if kind == "error" else filters.get("error")
    slow = (filters.keys() | {kind}) & {*SCANNED, *CHEAP}
    if error and ":" not in error and slow <= {"error", *CHEAP}:
        return None  # The cause has an index, so a retry of all runs with one error leaves none out.
    is_indexed = filters.keys() & FOUND_BY_INDEX or kind in INDEXED
    is_active = STATUSES_OF_LABELS.get(status or "", {status}) <= ACTIVE
    if not slow or is_indexed or is_active or (status == Status.ERROR and "name" in filters):
        return None
    indexed = {name: filters[name] for name in filters.keys() & {"created", *END_FILTERS, *RANGE_FILTERS}}
    if status in BY_END or "error" in slow:
        indexed["status"] = status or Status.ERROR
    rows = ChosenRuns(indexed, at).filter(WorkflowStatus.objects.using(using))
    rows = rows.order_by("-completed_at" if indexed.keys() & END_FILTERS else "-created_at")
    most = MAX_SCANNED if slow <= CHEAP else MAX_SEARCHED
    created: QuerySet[Any, datetime] = rows.values_list("created_at", flat=True)
    return created[most : most + 1].first()


def _find_backlog_limit(filters: Mapping[str, str], using: str) -> datetime | None:
    """Return the creation time before which a search for text should ignore unfinished runs, if any."""
    reads_text = filters.get("q", "").partition(":")[0] in ("argument", "text", *BROAD)
    if not reads_text or filters.keys() & {*FOUND_BY_INDEX, "unfinished_since"} - {"since"}:
        return None
    runs = WorkflowStatus.objects.using(using).filter(NOT_ENDED).order_by()
    if not runs[MAX_SCANNED:].exists():
        return None
    created: QuerySet[Any, datetime] = runs.order_by("-created_at").values_list("created_at", flat=True)
    return created[MAX_SCANNED : MAX_SCANNED + 1].first()


@dataclass(frozen=True, slots=True)
class Filter:
    """Translates one query parameter of the run list into an argument of `Filters`.

    `words(value)` describes the filter to the user. `parse(value, now)` returns the argument's
    value, or None if nothing can match.
    """

    argument: str
    words: Callable[[str], str]
    parse: Callable[[str, datetime], Any] = lambda value, at: value


def _status_in_words(value: str) -> str:
    return _("status '%(status)s'") % {"status": STATUS_NAMES.get(value, value)}


def _search_in_words(term: str) -> str:
    if not statements.is_storable(term):
        return term
    kind, text = split_search(term)
    return FILTERS[kind].words(text) if kind in FILTERS else SEARCH_WORDS[kind] % {"term": text}


def _within(argument: str, words: Any) -> Filter:
    return Filter(
        argument,
        lambda value: f"{words} {SPANS[value][1] if value in SPANS else value}",
        lambda value, at: statements.aware(at) - SPANS[value][0] if value in SPANS else None,
    )


def instant(text: str, *, assume_local: bool = False) -> datetime | None:
    """Parse an aware ISO datetime, or with `assume_local` any time that a user types. None if invalid."""
    try:
        found = read_instant(text, deletes=True) if assume_local else parse_datetime(text)
    except ValueError:
        return None
    return found if found is not None and is_aware(found) and EARLIEST <= found <= LATEST else None


def _bound(argument: str, words: Any) -> Filter:

    def describe(value: str) -> str:
        if moment := instant(value):
            return str(words) % {"time": format_time(moment)}
        text = _("invalid time '%(time)s'") % {"time": value}
        try:
            read_instant(value, deletes=True)
        except InvalidOption as error:
            return f"{text} ({error})"
        return text

    return Filter(argument, describe, lambda value, at: instant(value))


def _column(argument: str, what: Any) -> Filter:
    return Filter(argument, lambda value: _("%(what)s '%(value)s'") % {"what": what, "value": value})


FILTERS = {
    "status": Filter("status", _status_in_words, lambda value, at: value if value in STATUS_NAMES else None),
    "created": _within("created_after", gettext_lazy("created")),
    "created_after": _bound("created_after", gettext_lazy("created since %(time)s")),
    "created_before": _bound("created_before", gettext_lazy("created before %(time)s")),
    "ended": _within("completed_after", gettext_lazy("finished")),
    "ended_after": _bound("completed_after", gettext_lazy("finished since %(time)s")),
    "ended_before": _bound("completed_before", gettext_lazy("finished before %(time)s")),
    "queue": _column("queue", gettext_lazy("queue")),
    "name": _column("name", gettext_lazy("workflow")),
    "version": _column("app_version", gettext_lazy("version")),
    "error": Filter("error", lambda value: _("error '%(error)s'") % {"error": value}),
    "schedule": _column("schedule", gettext_lazy("schedule")),
    "parent": _column("parent", gettext_lazy("started by")),
    "level": Filter(
        "is_top_level", lambda value: _("top-level runs"), lambda value, at: value == "top" or None
    ),
    "interrupted": Filter(
        "was_interrupted", lambda value: _("interrupted runs"), lambda value, at: value == "1" or None
    ),
    "about": Filter(
        "about",
        lambda value: _("about '%(row)s'") % {"row": value},
        lambda value, at: RowKey(value),  # A link has the stored key, whose model may no longer exist.
    ),
    "executor": Filter("executor", lambda value: _("on worker '%(id)s'") % {"id": value}),
    "since": _bound("created_after", gettext_lazy("created since %(time)s or unfinished")),
    "unfinished_since": _bound("created_after", gettext_lazy("created since %(time)s or finished")),
    "q": Filter("search", _search_in_words),
}
FOUND_BY_INDEX = frozenset({"schedule", "parent", "about", "executor", "since"})
