"""Finds and counts runs for the admin, the management commands and `control`."""

import logging
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, fields
from datetime import datetime
from functools import reduce
from operator import and_, or_
from typing import Any
from uuid import UUID

from django.db.models import Count, Q, QuerySet, Value
from django.db.models.functions import TruncDay, TruncHour

from django_durable.core.headers import BEGUN_HEADER, BOUNCES_HEADER, FOLLOWS_HEADER
from django_durable.core.options import Options
from django_durable.core.states import ALL_STATUSES, RETRYING, Status, find_status
from django_durable.core.validators import check_aware_datetime, check_boolean, check_integer, invalid
from django_durable.database import statements
from django_durable.declarations import discovery
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import quoted, suggestion
from django_durable.inspection.attribute_search import has_attributes
from django_durable.inspection.names import find_unknown
from django_durable.inspection.payload_search import NO_RUNS
from django_durable.inspection.search import has_error, matches_search, search_families, with_kind
from django_durable.models.about import is_about
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.redaction import redacts
from django_durable.payloads.row_keys import Rows, build_row_keys
from django_durable.runs.refusals import INTERRUPTIONS, STAND_IN
from django_durable.runs.stats import WasInterrupted, has_status
from django_durable.runs.tenant_keys import add_tenant
from django_durable.workflows.calls.handle import AnyRun, get_run_ids, to_list

HEAVY = ("input", "output", "error", "headers")
TIME_GROUPS = {
    f"{instant}_{part}": truncate(f"{instant}_at")
    for instant in ("created", "started", "completed")
    for part, truncate in (("hour", TruncHour), ("day", TruncDay))
}
GROUPS = (
    *("status", "queue", "name", "app_version", "partition_key", "limit_key", "priority", "executor_id"),
    *TIME_GROUPS,
)

Counts = dict[Any, int]
LARGEST_NUMBER = 10**18  # the largest offset or limit; well within PostgreSQL's range
Strings = str | Collection[str] | None
ChosenIds = AnyRun | Collection[AnyRun] | None

logger = logging.getLogger("django_durable")


@dataclass(frozen=True, slots=True, kw_only=True)
class Filters:
    """Criteria for selecting runs. A run has to match all that you give.

    `queue`, `name`, `app_version`, `partition_key`, `limit_key` and `deduplication_id` match the options of
    the same names. `created_after`, `created_before`, `started_after`, `started_before`, `completed_after`
    and `completed_before` take aware datetimes. In place of a string, you can pass a list to match any of its
    values. `name` also matches the runs that are stored under a workflow's aliases.

    Args:
        ids: Run ids or handles.
        id_prefix: The beginning of the id.
        status: A `Status`, or any name that `durable_runs list --status` accepts, such as `"failed"`.
        error: The class of the run's error, as a name or as a path such as `"shop.payments:Declined"`.
        attributes: A dict of attributes that the run must have.
        about: A model instance that the run is linked to.
        search: What you would type into the admin's search box. All the terms of a list must match.
        schedule: The name of the schedule that started the run.
        executor: The id of the run's worker.
        parent: The run that started it.
        forked_from: The run that it is a copy of.
        has_parent: Whether it was started by another run.
        is_top_level: Whether it is neither a child, an undo nor a failure handler.
        is_fork: Whether it is a copy of another run.
        is_debounced: Whether it was enqueued with `debounce()`.
        was_interrupted: Whether a crash, a shutdown or an outage has ever cut it off. This also finds the
            tasks with `at_most_once` that a filter would otherwise skip.
        newest_first: Whether to list the newest runs first. Defaults to `True`.
        offset: The number of runs to skip. Defaults to `0`.
        limit: The maximum number of runs to list, or `None` for all. Defaults to `100`.
    """

    ids: ChosenIds = None
    id_prefix: Strings = None
    status: Strings = None
    queue: Strings = None
    name: Strings = None
    app_version: Strings = None
    executor: Strings = None
    partition_key: Strings = None
    limit_key: Strings = None
    deduplication_id: str | None = None
    parent: ChosenIds = None
    forked_from: ChosenIds = None
    schedule: Strings = None
    error: Strings = None
    search: Strings = None
    has_parent: bool | None = None
    is_top_level: bool | None = None
    is_fork: bool | None = None
    is_debounced: bool | None = None
    was_interrupted: bool | None = None
    attributes: dict[str, Any] | None = None
    about: Rows = None
    created_after: datetime | None = None
    created_before: datetime | None = None
    started_after: datetime | None = None
    started_before: datetime | None = None
    completed_after: datetime | None = None
    completed_before: datetime | None = None
    newest_first: bool = True
    offset: int = 0
    limit: int | None = 100

    def __post_init__(self) -> None:
        for name in (*COLUMNS, *CONDITIONS, "error", "search"):
            object.__setattr__(self, name, _check_strings(name, getattr(self, name)))
        for name in (f"{event}_{side}" for event in TIMESTAMPS for side in ("after", "before")):
            if getattr(self, name) is not None:
                check_aware_datetime(name, getattr(self, name))
        for name in KINDS:
            if getattr(self, name) is not None:
                check_boolean(name, getattr(self, name))
        check_boolean("newest_first", self.newest_first)
        check_integer("offset", self.offset, 0, LARGEST_NUMBER)
        if self.limit is not None:
            check_integer("limit", self.limit, 0, LARGEST_NUMBER)
        Options(attributes=self.attributes or {})
        if self.about is not None:
            object.__setattr__(self, "about", build_row_keys(self.about))
        if self.status is not None:
            object.__setattr__(self, "status", tuple(map(parse_status, self.status)))


FILTERS = tuple(each.name for each in fields(Filters))


def build_filters(filters: object, given: Mapping[str, Any]) -> Filters:
    for name in given:
        if name not in FILTERS:
            raise InvalidOption(f"unknown filter {name!r}{suggestion(name, FILTERS, 'filters')}")
    if filters is None:
        return Filters(**given)
    if not isinstance(filters, Filters):
        raise InvalidOption(f"expected a Filters instance or keyword arguments, got {quoted(filters)}")
    if given:
        raise InvalidOption(f"pass a Filters instance or keyword arguments ({', '.join(given)}), not both")
    return filters


def parse_status(name: str) -> str:
    """Convert a name such as "ERROR", "failed" or "Timed out" to a status value, or raise InvalidOption."""
    if (status := find_status(name)) is None:
        raise InvalidOption(f"unknown status {quoted(name)}; choose from {', '.join(list_status_names())}")
    return status


def list_status_names() -> list[str]:
    """Return the usual name of each status and label."""
    names: dict[str, str] = {}
    for name, status in ALL_STATUSES.items():
        names.setdefault(status, name)
    return list(names.values())


def _check_strings(name: str, value: Any) -> tuple[str, ...] | None:
    if value is None:
        return None
    with suppress(InvalidIdentifier, TypeError):
        values = tuple(get_run_ids(value) if name in RUN_FILTERS else to_list(name, value))
        if all(isinstance(each, str) for each in values):
            return values
    raise invalid(name, f"a string{' or a handle' * (name in RUN_FILTERS)}, or a list of them", value)


COLUMNS = {
    "ids": "pk",
    "queue": "queue",
    "app_version": "app_version",
    "partition_key": "partition_key",
    "limit_key": "limit_key",
    "parent": "parent_id",
    "forked_from": "forked_from",
    "schedule": "schedule_name",
}
RUN_FILTERS = ("ids", "parent", "forked_from")
# A task's activity doesn't show that only its process has died, or that it was cancelled halfway.
ENDED_HALFWAY = Q(headers__has_key=BEGUN_HEADER) & reduce(
    or_, map(has_error, INTERRUPTIONS), Q(status=Status.CANCELLED)
)
KINDS = {
    "has_parent": Q(parent__isnull=False),
    "is_top_level": Q(parent=None) & ~Q(headers__has_key=FOLLOWS_HEADER),
    "is_fork": Q(forked_from__isnull=False),
    "is_debounced": Q(headers__has_key=BOUNCES_HEADER),
    "was_interrupted": Q(WasInterrupted("activity")) | ENDED_HALFWAY,
}
TIMESTAMPS = {"created": "created_at", "started": "started_at", "completed": "completed_at"}


def _has_executor(executor: str) -> Q:
    try:
        return Q(executor=UUID(executor))
    except ValueError:
        return NO_RUNS


# The other filters that match any of several strings, with the function that builds the condition for one.
CONDITIONS: dict[str, Callable[[str], Q]] = {
    "name": lambda name: Q(name__in=workflows.list_names(name)),
    "status": has_status,
    "executor": _has_executor,
    "deduplication_id": lambda key: Q(deduplication_id=add_tenant(key)),
    "id_prefix": lambda prefix: Q(pk__startswith=prefix),
}


def find(filters: Filters, using: str) -> list[WorkflowStatus]:
    order = ("-created_at", "-id") if filters.newest_first else ("created_at", "id")
    end = None if filters.limit is None else filters.offset + filters.limit
    # This tells a command such as retry() that the caller has asked for interrupted runs.
    runs = build_queryset(filters, using).annotate(
        is_listed_as_interrupted=Value(bool(filters.was_interrupted))
    )
    found: list[WorkflowStatus] = list(runs.defer(*HEAVY).order_by(*order)[filters.offset : end])
    if not found:
        _warn_about_typos(filters, using)
    return found


def _warn_about_typos(filters: Filters, using: str) -> None:
    """Log the names that resemble known ones. It's no error, because another service may declare them."""
    for unknown in find_unknown(filters.name, filters.queue, filters.schedule, using):
        if unknown.meant and not unknown.has_runs(using):
            logger.warning("No run matches, and %s", unknown)


def count(filters: Filters, by: tuple[str, ...], using: str) -> Counts:
    """Return the number of matching runs, grouped by the columns in `by`.

    The dict's keys are plain values when grouping by one column, and tuples when grouping by several.
    """
    if not by:
        raise InvalidOption(f"specify what to count by: one or more of {', '.join(GROUPS)}")
    for column in by:
        if column not in GROUPS:
            raise InvalidOption(f"cannot count by {quoted(column)}; choose from {', '.join(GROUPS)}")
    times = {name: TIME_GROUPS[name] for name in by if name in TIME_GROUPS}
    runs = build_queryset(filters, using).order_by().annotate(**times)
    rows = runs.values_list(*by).annotate(runs=Count("*"))
    if not rows:
        _warn_about_typos(filters, using)
    return {row[0] if len(by) == 1 else row[:-1]: row[-1] for row in rows}


def build_queryset(filters: Filters, using: str) -> QuerySet[WorkflowStatus]:
    runs: QuerySet[WorkflowStatus] = WorkflowStatus.objects.using(using).exclude(name=STAND_IN)
    return runs.filter(build_condition(filters, using))


def build_condition(filters: Filters, using: str) -> Q:
    """Build the query condition for the runs that match all the filters."""
    wanted = Q()
    for name, column in COLUMNS.items():
        if (value := getattr(filters, name)) is not None:
            wanted &= Q((f"{column}__in", _storable(value)))
    for name, column in TIMESTAMPS.items():
        for side, lookup in (("after", "gte"), ("before", "lt")):
            if (value := getattr(filters, f"{name}_{side}")) is not None:
                wanted &= Q((f"{column}__{lookup}", value))
    for name, build in CONDITIONS.items():
        if (value := getattr(filters, name)) is not None:
            wanted &= reduce(or_, map(build, _storable(value)), NO_RUNS)
    for name, kind in KINDS.items():
        if (value := getattr(filters, name)) is not None:
            wanted &= kind if value else ~kind
    if filters.about is not None:
        wanted &= is_about(build_row_keys(filters.about))
    if filters.attributes is not None:
        wanted &= has_attributes(filters.attributes)
    retrying = RETRYING in (filters.status or ())
    if filters.error is not None:
        wanted &= reduce(
            or_, (has_error(name, retrying=retrying) for name in _storable(filters.error)), NO_RUNS
        )
    if filters.search is not None:
        found = [_matches_term(term, using, retrying=retrying) for term in filters.search]
        wanted &= reduce(and_, found) if found else NO_RUNS
    return wanted


def _matches_term(term: str, using: str, *, retrying: bool) -> Q:
    """Build a filter for the runs that the admin finds for a user who has every permission."""
    if not statements.is_storable(term):
        return NO_RUNS
    discovery.import_available()  # A search needs the names of the workflows and of their parameters.
    term = with_kind(term, using, payloads=not redacts())
    return matches_search(term, using, retrying=retrying) | search_families(term, using).condition


def _storable(strings: Collection[str]) -> list[str]:
    """Drop the strings that PostgreSQL cannot store, because no row can match them."""
    return list(filter(statements.is_storable, strings))
