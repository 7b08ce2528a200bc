"""Finds and counts runs by status, name, queue, time, attributes and related model instances."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, fields
from datetime import datetime
from functools import reduce
from operator import or_
from typing import Any

from django.db.models import Count, Q, QuerySet
from django.db.models.functions import TruncDay, TruncHour

from django_durable.core.header_keys import BOUNCES_HEADER
from django_durable.core.options import Options
from django_durable.core.states import STATUSES, Status, find_status
from django_durable.core.validators import check_aware_datetime, check_boolean, check_integer, invalid
from django_durable.database import statements
from django_durable.diagnostics.stats import has_status
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import quoted, suggestion
from django_durable.models.about import is_about
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.row_keys import Rows, build_row_keys
from django_durable.runs.refusals import STAND_IN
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


@dataclass(frozen=True, slots=True, kw_only=True)
class Filters:
    """Criteria for selecting runs.

    None matches every run, and a collection matches any of its values. Datetimes must be aware.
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
    has_parent: bool | None = None
    is_fork: bool | None = None  # forked from another run
    is_debounced: bool | None = None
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
        for name in (*COLUMNS, "status", "id_prefix"):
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
    if name in set(Status):
        return name
    if (status := find_status(name)) is None:
        raise InvalidOption(
            f"unknown status {quoted(name)}; choose from {', '.join(STATUSES)}, or pass a Status"
        )
    return status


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
    "name": "name",
    "app_version": "app_version",
    "executor": "executor_id",
    "partition_key": "partition_key",
    "limit_key": "limit_key",
    "deduplication_id": "deduplication_id",
    "parent": "parent_id",
    "forked_from": "forked_from",
    "schedule": "schedule_name",
}
RUN_FILTERS = ("ids", "parent", "forked_from")
KINDS = {
    "has_parent": Q(parent__isnull=False),
    "is_fork": Q(forked_from__isnull=False),
    "is_debounced": Q(headers__has_key=BOUNCES_HEADER),
}
TIMESTAMPS = {"created": "created_at", "started": "started_at", "completed": "completed_at"}


def find(filters: Filters, using: str) -> list[WorkflowStatus]:
    order = ("-created_at", "-id") if filters.newest_first else ("created_at", "id")
    end = None if filters.limit is None else filters.offset + filters.limit
    return list(build_queryset(filters, using).defer(*HEAVY).order_by(*order)[filters.offset : end])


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
    return {row[0] if len(by) == 1 else row[:-1]: row[-1] for row in rows}


def build_queryset(filters: Filters, using: str) -> QuerySet[WorkflowStatus]:
    runs: QuerySet[WorkflowStatus] = WorkflowStatus.objects.using(using).exclude(name=STAND_IN)
    for name, column in COLUMNS.items():
        value = getattr(filters, name)
        if value is not None:
            runs = runs.filter(**{f"{column}__in": _storable(value)})
    for name, column in TIMESTAMPS.items():
        after, before = getattr(filters, f"{name}_after"), getattr(filters, f"{name}_before")
        runs = runs.filter(**{f"{column}__gte": after}) if after is not None else runs
        runs = runs.filter(**{f"{column}__lt": before}) if before is not None else runs
    if filters.status is not None:
        runs = runs.filter(reduce(or_, map(has_status, filters.status), Q(pk__in=[])))
    if filters.id_prefix is not None:
        begins = [Q(pk__startswith=prefix) for prefix in _storable(filters.id_prefix)]
        runs = runs.filter(reduce(or_, begins)) if begins else runs.none()
    for name, kind in KINDS.items():
        value = getattr(filters, name)
        if value is not None:
            runs = runs.filter(kind) if value else runs.exclude(kind)
    if filters.about is not None:
        runs = runs.filter(is_about(build_row_keys(filters.about)))
    if filters.attributes is not None:
        runs = runs.filter(attributes__contains=filters.attributes)
        # This redundant condition lets PostgreSQL use the partial index.
        runs = runs.exclude(attributes={}) if filters.attributes else runs
    return runs


def _storable(strings: Collection[str]) -> list[str]:
    """Drop the strings that PostgreSQL cannot store, because no row can match them."""
    return list(filter(statements.is_storable, strings))
