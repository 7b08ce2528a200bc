"""Turns the URL parameters and the search term of the run list into a query."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Value
from django.db.models.lookups import Exact
from django.http import HttpRequest
from django.utils.dateparse import parse_datetime
from django.utils.timezone import get_current_timezone, is_aware
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin.base import may
from django_durable.admin.display import LABELS, WORDS
from django_durable.admin.runs.search import has_argument, has_text, list_workflow_names
from django_durable.core.header_keys import FOLLOWS_HEADER
from django_durable.core.options import EARLIEST, LATEST, Options
from django_durable.core.states import (
    ACTIVE,
    APPROVAL,
    IN_FLIGHT,
    PARKED,
    RETRYING,
    TIMED_OUT,
    UNDO_FAILED,
    WITHOUT_CODE,
    Status,
)
from django_durable.database import statements
from django_durable.database.statements import LAST_LETTER
from django_durable.diagnostics.payloads import Payload
from django_durable.diagnostics.reasons import format_error_type, format_time
from django_durable.diagnostics.stats import IsRetryingStep, has_status
from django_durable.exceptions import InvalidOption
from django_durable.models import Event, Message, Queue, WorkflowStatus
from django_durable.models.about import is_about
from django_durable.models.fields import ErrorCause, ErrorType
from django_durable.models.history import APPROVAL_EVENT, APPROVAL_TOPIC
from django_durable.payloads.errors import RETRIES_EXHAUSTED
from django_durable.payloads.redaction import redacted, redacts
from django_durable.payloads.row_keys import build_row_keys

MAX_QUEUES = 1000  # queues in which a deduplication id is searched
INDEXED = ("exact", "prefix", "key", "partition", "limit")  # tried in this order
# These reveal payloads, so they need the permission to view them.
IN_PAYLOADS = ("argument", "text", "anywhere")
SCANNED = ("name", "queue", "error", "contains", *IN_PAYLOADS)
CHEAP = frozenset({"queue", "name", "version", "level"})  # These filters only compare a column.
KINDS = (*INDEXED, "attribute", "about", *SCANNED)
UPPERCASE_UUID = re.compile(r"[0-9A-F][0-9A-F-]{7,35}")

KEYS = {"id", "tool", "arguments"}

STATUS_NAMES: dict[str, Any] = {
    **{status.value: word for status, word in WORDS.items()},
    **LABELS,
    APPROVAL: gettext_lazy("Waiting for approval"),
    IN_FLIGHT: gettext_lazy("Counts toward limits"),
}
# The stored statuses that each derived status, such as "retrying", can correspond to.
STATUSES_OF_LABELS = {
    RETRYING: {Status.DELAYED, Status.PENDING, Status.WAITING},
    TIMED_OUT: {Status.CANCELLED},
    WITHOUT_CODE: {Status.DELAYED},
    UNDO_FAILED: {Status.ERROR, Status.CANCELLED, PARKED},
    APPROVAL: {Status.WAITING},
    IN_FLIGHT: {Status.PENDING, Status.WAITING},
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
# These conditions match those of the partial indexes, so that each index can be used to find a queue's runs.
NOT_ENDED = (
    Q(line__isnull=False)
    | Q(claim_seq__isnull=False, queue__isnull=False)
    | Q(status=Status.WAITING, claim_seq__isnull=True)
    | Q(status=Status.DELAYED)
)
TOP_LEVEL = Q(parent=None) & ~Q(headers__has_key=FOLLOWS_HEADER)
# The maximum number of ended runs to scan for a rare queue or workflow name. The scan takes 10 ms.
MAX_SCANNED = 50_000
MAX_SEARCHED = 5_000  # the same for text, which costs more per row


class SearchResult(NamedTuple):
    """A parsed search term: `words` describes the search to the user, and `runs` is its query condition."""

    words: str
    runs: Q


def with_kind(term: str, using: str, *, payloads: bool = False, attributes: bool = True) -> str:
    """Return the search term with a prefix that says what to search, such as "queue:mail" for "mail".

    The prefix ensures that the term means the same when the search is repeated. The flags say whether the
    user may search the `payloads` (arguments and error messages) and `attributes` of runs.
    """
    term = term.strip()
    named, colon, rest = term.partition(":")
    if colon and named in KINDS:
        is_allowed = attributes if named == "attribute" else payloads or named not in IN_PAYLOADS
        return term if is_allowed else f"contains:{rest}"
    if colon and named == "id":
        return _first_match(rest, ("exact",), using) or f"prefix:{rest}"
    if attributes and term.find("=") > 0:
        found = _first_match(term, ("exact",), using)
        return found or f"{'anywhere' if payloads else 'attribute'}:{term}"
    term = term.removeprefix("…")  # Links to other runs show only the end of an id.
    found = _first_match(term, INDEXED, using) or _guess_filter(term, using)
    if not found and UPPERCASE_UUID.fullmatch(term):
        found = _first_match(term.lower(), ("exact", "prefix"), using)
    if not any(map(str.isalnum, term)):
        return found or f"exact:{term}"
    return found or f"{'text' if payloads else 'contains'}:{term}"


def _first_match(text: str, kinds: tuple[str, ...], using: str) -> str | None:
    runs = WorkflowStatus.objects.using(using)
    terms = (f"{kind}:{text}" for kind in kinds)
    return next((term for term in terms if runs.filter(parse_search(term, using).runs).exists()), None)


def _guess_filter(text: str, using: str) -> str | None:
    """Guess the prefix for a bare search term, for example turning "mail" into "queue:mail".

    Return None unless the text names a model instance, a workflow, a queue or an exception class.
    """
    with contextlib.suppress(InvalidOption):
        return f"about:{build_row_keys(text)[0]}"
    if text in list_workflow_names():
        return f"name:{text}"
    if Queue.objects.using(using).filter(pk=text).exists():
        return f"queue:{text}"
    return _first_match(text, ("error",), using) if text.isidentifier() else None


def parse_search(term: str, using: str) -> SearchResult:
    """Parse a search term into a query condition and a description for the user.

    A prefix says what to search: `id:`, `exact:`, `prefix:`, `key:`, `partition:`, `limit:`, `attribute:`,
    `about:`, `name:`, `queue:`, `error:`, `argument:`, `contains:` or `text:`. The last two are
    case-sensitive. `anywhere:` combines `attribute:`, `argument:` and `text:`. This function doesn't check
    permissions; see `may_search_payloads()`.
    """
    kind, text = map(str.strip, with_kind(term, using, payloads=True).split(":", 1))
    words = {"term": text}
    key, _equals, value = map(str.strip, text.partition("="))
    match kind:
        case "prefix" if text:  # An empty prefix would match every run.
            return SearchResult(_("id starts with '%(term)s'") % words, _begins(text))
        case "key":
            queues = list(Queue.objects.using(using).values_list("name", flat=True)[:MAX_QUEUES])
            runs = Q(queue__in=queues, deduplication_id=text)
            return SearchResult(_("deduplication id '%(term)s'") % words, runs)
        case "partition":
            return SearchResult(_("partition key '%(term)s'") % words, Q(partition_key=text))
        case "limit":
            return SearchResult(_("limit key '%(term)s'") % words, Q(limit_key=text))
        case "name" | "queue":
            return SearchResult(FILTERS[kind].words(text, using), Q((kind, text)))
        case "error":
            return SearchResult(FILTERS[kind].words(text, using), _has_error(text))
        case "about":
            return SearchResult(FILTERS[kind].words(text, using), is_about([text]))
        case "attribute":
            return SearchResult(_("attribute %(term)s") % words, _has_attribute(text))
        case "argument":
            return SearchResult(_("argument %(term)s") % words, has_argument(key, value))
        case "anywhere" if text:
            runs = _has_attribute(text) | has_argument(key, value) | _has_name_or_topic(text) | has_text(text)
            return SearchResult(_("attribute, argument or text '%(term)s'") % words, runs)
        case "contains" if text:
            return SearchResult(
                _("id, workflow or topic contains '%(term)s'") % words, _has_name_or_topic(text)
            )
        case "text" if text:
            described = _("id, workflow, topic, arguments, attributes or error contain '%(term)s'")
            return SearchResult(described % words, _has_name_or_topic(text) | has_text(text))
    return SearchResult(_("id '%(term)s'") % words, Q(pk=text))


def _has_name_or_topic(text: str) -> Q:
    return Q(pk__contains=text) | Q(name__contains=text) | Q(status=Status.WAITING, wait_topic__contains=text)


def _has_error(name: str) -> Q:
    """Build a filter for the runs that failed with the given exception.

    A plain class name, such as "Declined", is compared with the error's root cause. A full path, such as
    "shop:Declined", must match the type of the stored error itself.
    """
    cause = Q(Exact(ErrorCause("error"), Value(format_error_type(name))))
    if ":" not in name:
        return cause & Q(status=Status.ERROR)
    stored = Q(Exact(ErrorType("error"), Value(name)))
    return stored if name == RETRIES_EXHAUSTED else cause & stored  # Only the cause has an index.


def _is_retrying(name: str) -> Q:
    """Build a filter for the runs that are being retried, where `name` is the failing step or error class."""
    # A retry record holds each error as a JSON string, in which the quotes are escaped.
    error = rf'"\{{\\"type\\": ?\\"([^"]*[:.])?{re.escape(name)}\\"'
    step = re.escape(f'"step": {json.dumps(name)}')
    in_step = IsRetryingStep("pk", Value(f"{error}|{step}"))
    return Q(Exact(ErrorCause("error"), Value(name)), status=Status.DELAYED) | Q(in_step)


def _begins(term: str) -> Q:
    """Match an id prefix with a range, because an index in the database's collation cannot serve LIKE."""
    return Q(pk__gte=term, pk__lt=term + LAST_LETTER, pk__startswith=term)


def _has_attribute(term: str) -> Q:
    """Build a filter for the runs whose `attributes` match a search term of the form `name=value`.

    `order=4711` finds either the number or the string, and `customer.id=7` looks inside a nested dict.
    """
    path, _equals, value = map(str.strip, term.partition("="))
    values = [value]
    with contextlib.suppress(ValueError, RecursionError):
        values.append(json.loads(value))
    wanted = Q(pk__in=[])
    for each in values:
        # No run can have a value that `using()` rejects, such as NaN.
        with contextlib.suppress(InvalidOption):
            wanted |= Q(attributes__contains=Options(attributes=_nested(path.split("."), each)).attributes)
    return wanted & ~Q(attributes={})


def _nested(keys: list[str], value: Any) -> Any:
    for key in reversed(keys):
        value = {key: value}
    return value


class OpenApproval(NamedTuple):
    """A tool call that is waiting for approval. A message on `topic` approves or denies it."""

    topic: str
    tool: str
    arguments: str


def waits_for_approval() -> Q:
    """Build a filter for the runs that are waiting for someone to approve an agent's tool call."""
    topic = APPROVAL_TOPIC
    # Match the prefix with a range, because the index on `wait_topic` cannot serve LIKE.
    one = Q(wait_topic__gte=topic, wait_topic__lt=topic + LAST_LETTER, wait_topic__startswith=topic)
    # A run that waits for several things has the topic "any", so look for its approval request instead.
    asks = Exists(Event.objects.filter(workflow_id=OuterRef("pk"), key=APPROVAL_EVENT).exclude(value="[]"))
    return Q(status=Status.WAITING) & (one | Q(asks, wait_topic="any"))


def calls_to_approve(run: Any, using: str) -> list[OpenApproval]:
    """Return the run's tool calls that have not been approved or denied yet."""
    events = Event.objects.using(using).filter(workflow_id=run.pk, key=APPROVAL_EVENT)
    event = events.first() if run.status == Status.WAITING else None
    calls = Payload(event.value, len(event.value), event.serialization).decode().parse() if event else None
    if not isinstance(calls, list) or any(
        not isinstance(call, dict) or call.keys() != KEYS for call in calls
    ):
        return []  # The project uses this event key for something else.
    sent = Message.objects.using(using).filter(workflow_id=run.pk, consumed_step__isnull=True)
    answered = set(sent.values_list("topic", flat=True))
    by_topic = [(f"{APPROVAL_EVENT} {call['id']}", call) for call in calls]
    return [
        OpenApproval(
            topic, call["tool"], _text(redacted(call["arguments"], run.name, "output", APPROVAL_EVENT))
        )
        for topic, call in by_topic
        if topic not in answered
    ]


def _text(arguments: Any) -> str:
    return json.dumps(arguments, ensure_ascii=False) if arguments else ""


@dataclass(frozen=True, slots=True)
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

        The restriction is an extra filter, `since`, which excludes old finished runs.
        """
        since = _find_scan_limit(filters, at, using)
        return cls(filters | {"since": since.isoformat()} if since else filters, at)

    @property
    def searches_anywhere(self) -> bool:
        return self.filters.get("q", "").startswith("anywhere:")

    @property
    def at_any_age(self) -> Q:
        """A query condition for the runs that a search includes even if it is limited to recent runs.

        These are the ones that an index finds cheaply: unfinished runs and, if the search term starts with
        `anywhere:`, runs with a matching attribute.
        """
        if self.searches_anywhere:
            return NOT_ENDED | _has_attribute(self.filters["q"].removeprefix("anywhere:"))
        return NOT_ENDED

    def rows(self, using: str) -> QuerySet[Any]:
        """Return the runs that match the filters and haven't changed since they were selected."""
        return self.filter(WorkflowStatus.objects.using(using).filter(updated_at__lte=self.at))

    def filter(self, rows: QuerySet[Any]) -> QuerySet[Any]:
        """Apply the filters to `rows`. A value that PostgreSQL cannot store matches nothing."""
        for name, value in self.filters.items():
            condition = self._build_condition(name, value, rows.db) if statements.is_storable(value) else None
            rows = rows.none() if condition is None else rows.filter(condition)
        return rows

    def _build_condition(self, name: str, value: str, using: str) -> Any:
        """Return the query condition for the URL filter `name=value`, or None if nothing can match."""
        condition = FILTERS[name].condition(value, self.at, using)
        if name == "since" and condition is not None:
            return condition | self.at_any_age
        if name != "q" or self.filters.get("status") != RETRYING:
            return condition
        # In the list of retrying runs, a text search also matches the failing step's name or error class.
        kind, _colon, text = value.partition(":")
        is_text = kind in ("error", "contains", "text") and text.strip()
        return condition | _is_retrying(text.strip()) if is_text else condition

    def in_words(self, using: str) -> str:
        """Describe the filters for the confirmation page and the admin history."""
        words = {name: FILTERS[name].words(value, using) for name, value in self.filters.items()}
        if self.searches_anywhere and "since" in words:
            words["since"] = _("%(recent)s or with that attribute") % {"recent": words["since"]}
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
    return filters.get("status") in BY_END or any(filters.get(name) for name in (*END_FILTERS, "error"))


def _find_scan_limit(filters: Mapping[str, str], at: datetime, using: str) -> datetime | None:
    """Return the creation time before which a slow search should ignore finished runs.

    Return None if an index can serve these filters, or if there are few enough runs to scan them all.
    """
    status, (kind, _colon, text) = filters.get("status"), filters.get("q", "").partition(":")
    error = text if kind == "error" else filters.get("error")
    slow = (filters.keys() | {kind}) & {*SCANNED, *CHEAP}
    if error and ":" not in error and slow <= {"error", *CHEAP}:
        return None  # The cause has an index, so a retry of all runs with one error leaves none out.
    is_indexed = filters.keys() & FOUND_BY_INDEX or kind in (*INDEXED, "attribute", "about")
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


@dataclass(frozen=True, slots=True)
class Filter:
    """Defines how one query parameter filters the run list.

    `condition(value, now, database)` returns the query condition for the parameter's value, or None if
    nothing can match. `words(value, database)` describes the filter to the user.
    """

    condition: Callable[[str, datetime, str], Any]
    words: Callable[[str, str], str]


def _status(value: str, at: datetime, using: str) -> Q | None:
    if value == IN_FLIGHT:
        return Q(claim_seq__isnull=False)
    if value == APPROVAL:
        return waits_for_approval()
    return has_status(value) if value in STATUS_NAMES else None


def _status_in_words(value: str, using: str) -> str:
    return _("status '%(status)s'") % {"status": STATUS_NAMES.get(value, value)}


def _within(column: str, words: Any) -> Filter:
    """Build a filter that matches if the time in `column` lies in a recent period, chosen from SPANS."""
    return Filter(
        lambda value, at, using: Q((f"{column}__gt", at - SPANS[value][0])) if value in SPANS else None,
        lambda value, using: f"{words} {SPANS[value][1] if value in SPANS else value}",
    )


def instant(text: str, *, assume_local: bool = False) -> datetime | None:
    """Parse a datetime from a URL. Return None if it is invalid, or naive without `assume_local`."""
    try:
        found = parse_datetime(text)
    except ValueError:
        return None
    if found is not None and assume_local and not is_aware(found):
        found = found.replace(tzinfo=get_current_timezone())
    return found if found is not None and is_aware(found) and EARLIEST <= found <= LATEST else None


def _bound(lookup: str, words: Any) -> Filter:
    """Build a URL filter that compares a column with a datetime, using a lookup such as `created_at__gte`."""

    def build_condition(value: str, at: datetime, using: str) -> Q | None:
        moment = instant(value)
        return None if moment is None else Q((lookup, moment))

    def describe(value: str, using: str) -> str:
        moment = instant(value)
        if moment is None:
            return _("invalid time '%(time)s'") % {"time": value}
        return str(words) % {"time": format_time(moment)}

    return Filter(build_condition, describe)


def _executor(value: str, at: datetime, using: str) -> Q | None:
    try:
        return Q(executor=UUID(value))
    except ValueError:
        return None


def _column(column: str, what: Any) -> Filter:
    return Filter(
        lambda value, at, using: Q((column, value)),
        lambda value, using: _("%(what)s '%(value)s'") % {"what": what, "value": value},
    )


FILTERS = {
    "status": Filter(_status, _status_in_words),
    "created": _within("created_at", gettext_lazy("created")),
    "created_after": _bound("created_at__gte", gettext_lazy("created since %(time)s")),
    "created_before": _bound("created_at__lt", gettext_lazy("created before %(time)s")),
    "ended": _within("completed_at", gettext_lazy("finished")),
    "ended_after": _bound("completed_at__gte", gettext_lazy("finished since %(time)s")),
    "ended_before": _bound("completed_at__lt", gettext_lazy("finished before %(time)s")),
    "queue": _column("queue", gettext_lazy("queue")),
    "name": _column("name", gettext_lazy("workflow")),
    "version": _column("app_version", gettext_lazy("version")),
    "error": Filter(
        lambda value, at, using: _has_error(value),
        lambda value, using: _("error '%(error)s'") % {"error": value},
    ),
    "schedule": _column("schedule_name", gettext_lazy("schedule")),
    "parent": _column("parent", gettext_lazy("started by")),
    "level": Filter(
        lambda value, at, using: TOP_LEVEL if value == "top" else None,
        lambda value, using: _("top-level runs"),
    ),
    "about": Filter(
        lambda value, at, using: is_about([value]),
        lambda value, using: _("about '%(row)s'") % {"row": value},
    ),
    "executor": Filter(_executor, lambda value, using: _("on worker '%(id)s'") % {"id": value}),
    "since": _bound("created_at__gte", gettext_lazy("created since %(time)s or unfinished")),
    "q": Filter(
        lambda value, at, using: parse_search(value, using).runs,
        lambda value, using: parse_search(value, using).words if statements.is_storable(value) else value,
    ),
}
FOUND_BY_INDEX = frozenset({"schedule", "parent", "about", "executor", "since"})
