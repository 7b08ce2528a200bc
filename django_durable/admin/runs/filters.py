"""Turns the URL parameters and the search term of the run list into a query."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Value
from django.db.models.lookups import Exact
from django.utils.dateparse import parse_datetime
from django.utils.formats import date_format
from django.utils.timezone import is_aware, localtime
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin.display import WORDS
from django_durable.core.options import Options
from django_durable.core.states import ACTIVE, PARKED, Status
from django_durable.database import statements
from django_durable.exceptions import InvalidOption
from django_durable.models import Event, Message, Queue, WorkflowStatus
from django_durable.models.fields import ErrorType
from django_durable.payloads.redaction import redacted

# In all common collations, this character sorts after any that may follow a prefix in an id.
LAST_LETTER = "\u9fa5"
MOST_QUEUES = 1000  # queues in which a deduplication id is searched
GUESSED = ("exact", "prefix", "key", "partition", "limit")  # tried in this order
KINDS = (*GUESSED, "attribute")

EVENT = "approval"  # the key of the event that django_durable.agents.Approvals publishes
KEYS = {"id", "tool", "arguments"}

IN_FLIGHT = "in_flight"
APPROVAL = "approval"
SPANS = {
    "hour": (timedelta(hours=1), gettext_lazy("in the last hour")),
    "day": (timedelta(days=1), gettext_lazy("in the last day")),
    "week": (timedelta(days=7), gettext_lazy("in the last week")),
}
# The table's constraints guarantee these conditions for each status. Adding them to a query lets PostgreSQL
# use a small partial index. The failure statuses have their own index.
BESIDE_STATUS = {
    Status.ENQUEUED: Q(line__isnull=False),
    Status.PENDING: Q(executor__isnull=False),
    Status.WAITING: Q(claim_seq__isnull=True) | Q(claim_seq__isnull=False),
}
BY_END = frozenset({Status.ERROR, Status.CANCELLED, PARKED})  # statuses whose runs are sorted by end time
# These conditions match those of the partial indexes, so that each index can be used to find a queue's runs.
NOT_ENDED = (
    Q(line__isnull=False)
    | Q(claim_seq__isnull=False, queue__isnull=False)
    | Q(status=Status.WAITING, claim_seq__isnull=True)
    | Q(status=Status.DELAYED)
)
# The maximum number of ended runs to scan for a rare queue or workflow name. The scan takes 10 ms.
MOST_SCANNED = 50_000


class SearchResult(NamedTuple):
    """A description of how a search term was understood, and the filter for its runs."""

    words: str
    runs: Q


def with_kind(term: str, using: str) -> str:
    """Return the search term as `kind:text`, so that its meaning does not change when the runs do.

    If the term does not name a kind, use the first kind that currently matches a run. `id:` stands for either
    a whole id or a prefix.
    """
    term = term.strip()
    named, colon, rest = term.partition(":")
    if colon and named in KINDS:
        return term
    if colon and named == "id":
        return _first_match(rest, ("exact",), using) or f"prefix:{rest}"
    if term.find("=") > 0:
        return _first_match(term, ("exact",), using) or f"attribute:{term}"
    return _first_match(term, GUESSED, using) or f"exact:{term}"


def _first_match(text: str, kinds: tuple[str, ...], using: str) -> str | None:
    runs = WorkflowStatus.objects.using(using)
    terms = (f"{kind}:{text}" for kind in kinds)
    return next((term for term in terms if runs.filter(found_by(term, using).runs).exists()), None)


def found_by(term: str, using: str) -> SearchResult:
    """Build the filter for a search term, and describe it."""
    kind, text = map(str.strip, with_kind(term, using).split(":", 1))
    words = {"term": text}
    match kind:
        case "prefix" if text:  # An empty prefix would match every run.
            return SearchResult(_("an id that begins with '%(term)s'") % words, _begins(text))
        case "key":
            queues = list(Queue.objects.using(using).values_list("name", flat=True)[:MOST_QUEUES])
            runs = Q(queue__in=queues, deduplication_id=text)
            return SearchResult(_("deduplication id '%(term)s'") % words, runs)
        case "partition":
            return SearchResult(_("partition key '%(term)s'") % words, Q(partition_key=text))
        case "limit":
            return SearchResult(_("limit key '%(term)s'") % words, Q(limit_key=text))
        case "attribute":
            path, _equals, value = text.partition("=")
            return _attribute(path.strip(), value.strip())
    return SearchResult(_("id '%(term)s'") % words, Q(pk=text))


def _begins(term: str) -> Q:
    """Match an id prefix with a range, because an index in the database's collation cannot serve LIKE."""
    return Q(pk__gte=term, pk__lt=term + LAST_LETTER, pk__startswith=term)


def _attribute(path: str, value: str) -> SearchResult:
    """Match an attribute.

    `order=4711` finds either the number or the string, and `customer.id=7` matches a nested key.
    """
    values = [value]
    with contextlib.suppress(ValueError, RecursionError):
        values.append(json.loads(value))
    wanted = Q(pk__in=[])
    for each in values:
        # No run can have a value that `using()` rejects, such as NaN.
        with contextlib.suppress(InvalidOption):
            wanted |= Q(attributes__contains=Options(attributes=_nested(path.split("."), each)).attributes)
    return SearchResult(f"{path} = {value}", wanted & ~Q(attributes={}))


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
    """Build a filter for runs that wait for approval.

    It uses a range because the topic index cannot serve LIKE. A wait for several topics is stored as `any`.
    """
    topic = f"message {EVENT} "
    one = Q(wait_topic__gte=topic, wait_topic__lt=topic + LAST_LETTER, wait_topic__startswith=topic)
    asks = Exists(Event.objects.filter(workflow_id=OuterRef("pk"), key=EVENT).exclude(value="[]"))
    return Q(status=Status.WAITING) & (one | Q(asks, wait_topic="any"))


def calls_to_approve(run: Any, using: str) -> list[OpenApproval]:
    """Return the run's tool calls that have not been approved or denied yet."""
    events = Event.objects.using(using).filter(workflow_id=run.pk, key=EVENT, serialization="json")
    event = events.first() if run.status == Status.WAITING else None
    calls = json.loads(event.value) if event else None
    if not isinstance(calls, list) or any(
        not isinstance(call, dict) or call.keys() != KEYS for call in calls
    ):
        return []  # The project uses this event key for something else.
    sent = Message.objects.using(using).filter(workflow_id=run.pk, consumed_step__isnull=True)
    answered = set(sent.values_list("topic", flat=True))
    by_topic = [(f"{EVENT} {call['id']}", call) for call in calls]
    return [
        OpenApproval(topic, call["tool"], _text(redacted(call["arguments"], run.name, "output", EVENT)))
        for topic, call in by_topic
        if topic not in answered
    ]


def _text(arguments: Any) -> str:
    return json.dumps(arguments, ensure_ascii=False) if arguments else ""


@dataclass(frozen=True, slots=True)
class ChosenRuns:
    """The filters from a list's URL, fixed at one moment."""

    filters: Mapping[str, str]
    at: datetime

    @classmethod
    def of(cls, query: Mapping[str, str], at: datetime, using: str) -> ChosenRuns:
        """Read the filters from URL parameters, ignoring empty ones.

        If no index can serve the filters, a `since` filter is added so that only the newest ended runs are
        scanned. A search term is prefixed with its kind, so that it cannot start to match different runs once
        those that it found have ended.
        """
        filters = {name: query[name] for name in FILTERS if query.get(name)}
        if "q" in filters and statements.is_storable(filters["q"]):
            filters["q"] = with_kind(filters["q"], using)
        since = _within_reach(filters, using)
        return cls(filters | {"since": since.isoformat()} if since else filters, at)

    def rows(self, using: str) -> QuerySet[Any]:
        """Return the matching runs that have not changed since `at`."""
        return self.of_these(WorkflowStatus.objects.using(using).filter(updated_at__lte=self.at))

    def of_these(self, rows: QuerySet[Any]) -> QuerySet[Any]:
        """Apply the filters to `rows`. A value that PostgreSQL cannot store matches nothing."""
        for name, value in self.filters.items():
            known = statements.is_storable(value)
            condition = FILTERS[name].condition(value, self.at, rows.db) if known else None
            rows = rows.none() if condition is None else rows.filter(condition)
        return rows

    def in_words(self, using: str) -> str:
        """Describe the filters for the confirmation page and the admin history."""
        return ", ".join(FILTERS[name].words(value, using) for name, value in self.filters.items())


def _within_reach(filters: Mapping[str, str], using: str) -> datetime | None:
    """Return a lower bound for `created_at` if these filters would otherwise scan all ended runs."""
    is_slow = filters.keys() & {"queue", "name", "error", "version"} and not filters.keys() & FOUND_BY_INDEX
    status = filters.get("status")
    if (
        not is_slow
        or status in ACTIVE | {IN_FLIGHT, APPROVAL}
        or (status == Status.ERROR and "name" in filters)
    ):
        return None
    rows = WorkflowStatus.objects.using(using).order_by("-created_at", "-pk")
    rows = rows.filter(status=status) if status in BY_END else rows
    created: QuerySet[Any, datetime] = rows.values_list("created_at", flat=True)
    return created[MOST_SCANNED : MOST_SCANNED + 1].first()


@dataclass(frozen=True, slots=True)
class Filter:
    """One URL filter. `condition(value, at, using)` returns its condition, or None if nothing can match."""

    condition: Callable[[str, datetime, str], Any]
    words: Callable[[str, str], str]


def _status(value: str, at: datetime, using: str) -> Q | None:
    if value == IN_FLIGHT:
        return Q(claim_seq__isnull=False)
    if value == APPROVAL:
        return waits_for_approval()
    known = value in WORDS
    return Q(status=value) & BESIDE_STATUS.get(Status(value), Q()) if known else None


def _status_in_words(value: str, using: str) -> str:
    if value == IN_FLIGHT:
        return _("runs or keeps a place")
    if value == APPROVAL:
        return _("waits for approval")
    return _("status '%(status)s'") % {"status": WORDS[Status(value)] if value in WORDS else value}


def _within(column: str, words: Any) -> Filter:
    """Build a filter that limits a time column to one of SPANS."""
    return Filter(
        lambda value, at, using: Q((f"{column}__gt", at - SPANS[value][0])) if value in SPANS else None,
        lambda value, using: f"{words} {SPANS[value][1] if value in SPANS else value}",
    )


def instant(text: str) -> datetime | None:
    """Parse an aware datetime from a URL parameter. Return None if it is invalid or naive."""
    try:
        found = parse_datetime(text)
    except ValueError:
        return None
    return found if found is not None and is_aware(found) else None


def _since(value: str, at: datetime, using: str) -> Q | None:
    moment = instant(value)
    return None if moment is None else Q(created_at__gte=moment) | NOT_ENDED


def _since_in_words(value: str, using: str) -> str:
    moment = instant(value)
    shown = value if moment is None else date_format(localtime(moment), "DATETIME_FORMAT")
    return _("created since %(time)s, or not ended") % {"time": shown}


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
    "ended": _within("completed_at", gettext_lazy("ended")),
    "queue": _column("queue", gettext_lazy("queue")),
    "name": _column("name", gettext_lazy("workflow")),
    "version": _column("app_version", gettext_lazy("version")),
    "error": Filter(
        lambda value, at, using: Exact(ErrorType("error"), Value(value)),
        lambda value, using: _("error '%(error)s'") % {"error": value},
    ),
    "schedule": _column("schedule_name", gettext_lazy("schedule")),
    "parent": _column("parent", gettext_lazy("started by")),
    "executor": Filter(_executor, lambda value, using: _("on worker '%(id)s'") % {"id": value}),
    "since": Filter(_since, _since_in_words),
    "q": Filter(
        lambda value, at, using: found_by(value, using).runs,
        lambda value, using: found_by(value, using).words if statements.is_storable(value) else value,
    ),
}
FOUND_BY_INDEX = frozenset({"q", "schedule", "parent", "executor", "created", "ended", "since"})
