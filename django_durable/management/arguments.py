"""Parses the filters, times and durations that the commands share."""

from __future__ import annotations

import json
from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

from django.core.management.base import CommandError
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.dateparse import parse_date, parse_datetime

from django_durable.core.durations import LARGEST_FIRST, is_written_as_length, read
from django_durable.core.states import LABELS, Status, sources
from django_durable.database.statements import aware
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted
from django_durable.models import WorkflowStatus
from django_durable.workflows.filters import Filters, fitting

BATCH = 500  # runs in one transaction
NAMES = {label.lower(): status for status, label in LABELS.items()} | {
    status.lower(): status for status in Status
}
TEXTS = {
    "name": "name of the workflow",
    "queue": "queue",
    "schedule": "schedule that started them",
    "limit_key": "limit key",
    "partition_key": "partition key",
    "app_version": "the app version that they are bound to",
}
TIMES = {"created_after": "--since", "created_before": "--until"}


def length(text: str) -> timedelta:
    """Parse a duration argument such as 90m or 7d."""
    try:
        return read(text)
    except InvalidOption as error:
        raise ArgumentTypeError(str(error)) from None


def instant(text: str) -> datetime:
    """Parse a time argument.

    It can be `now`, a duration before now, or a date or datetime in the project's time zone.
    """
    if text == "now":
        return datetime.now(UTC)
    if is_written_as_length(text):
        return datetime.now(UTC) - length(text)
    try:
        found = parse_datetime(text)
        if found is None and (day := parse_date(text)):
            found = datetime(day.year, day.month, day.day)
    except ValueError:
        found = None
    if found is None:
        raise ArgumentTypeError(
            f"{quoted(text)} is not a time; write 7d (ago), 2027-03-01 or 2027-03-01T09:30"
        )
    return aware(found)


def shown(moment: datetime | None) -> str | None:
    """Format a datetime to the second, in the project's time zone."""
    return None if moment is None else f"{timezone.localtime(aware(moment)):%Y-%m-%d %H:%M:%S}"


def ago(since: timedelta | None) -> str | None:
    """Format a duration in its largest unit only, such as `3 h`, so that a column is easy to scan."""
    if since is None:
        return None
    for name, unit in LARGEST_FIRST:
        if since >= unit:
            return f"{since // unit} {name}"
    return f"{max(int(since.total_seconds()), 0)} s"


def add_filters(parser: ArgumentParser) -> None:
    add = parser.add_argument
    words = ", ".join(label.lower() for label in LABELS.values())
    add("--status", type=status_named, action="append", metavar="STATUS", help=f"{words}; repeatable")
    for name, text in TEXTS.items():
        add(f"--{name.replace('_', '-')}", action="append", metavar="TEXT", help=f"{text}; repeatable")
    add("--attribute", type=_attribute, action="append", metavar="KEY=VALUE", help="an attribute; repeatable")
    add(
        "--since",
        dest="created_after",
        type=instant,
        metavar="TIME",
        help="enqueued since 7d (ago), or a day",
    )
    add("--until", dest="created_before", type=instant, metavar="TIME", help="enqueued before")


def filters(options: dict[str, Any]) -> dict[str, Any]:
    """Return the given filters as keyword arguments for `control.list_workflows`."""
    given = {name: options[name] for name in ("status", *TEXTS, *TIMES) if options[name] is not None}
    return {**given, "attributes": dict(options["attribute"])} if options["attribute"] else given


class SelectedRuns:
    """The runs that a subcommand would change. Raises CommandError unless it gets either ids or filters."""

    def __init__(self, verb: str, options: dict[str, Any], using: str) -> None:
        self.ids: list[str] = options["ids"]
        given = filters(options)
        if bool(self.ids) == bool(given):
            raise CommandError(
                f"say which runs to {verb}: by their ids, or by filters such as --status failed"
            )
        self._verb = verb
        self._filters = Filters(ids=self.ids or None, limit=None, **given)
        self._using = using

    def rows(self) -> QuerySet[WorkflowStatus]:
        rows: QuerySet[WorkflowStatus] = fitting(self._filters, self._using)
        if self._verb != "fork":
            rows = rows.filter(status__in=sources(self._verb))
        return rows

    def batches(self) -> Iterator[list[str]]:
        """Yield the ids in batches. Each appears once, even if the subcommand changes a filtered column."""
        given = self.ids
        if self._verb == "fork" and not given:
            # Read all of the ids first, because the forks will match the filters too.
            given = list(self.rows().order_by("pk").values_list("pk", flat=True))
        if given or self._verb == "fork":
            yield from (given[start : start + BATCH] for start in range(0, len(given), BATCH))
            return
        last = ""
        while ids := list(
            self.rows().filter(pk__gt=last).order_by("pk").values_list("pk", flat=True)[:BATCH]
        ):
            yield ids
            last = ids[-1]


def status_named(text: str) -> Status:
    try:
        return NAMES[text.lower()]
    except KeyError:
        known = ", ".join(label.lower() for label in LABELS.values())
        raise ArgumentTypeError(f"there is no status {text!r}; there are {known}") from None


def _attribute(text: str) -> tuple[str, Any]:
    key, equals, value = text.partition("=")
    if not (key and equals):
        raise ArgumentTypeError(f"{text!r} is not KEY=VALUE")
    return key, plain(value)


def plain(text: str) -> Any:
    """Parse JSON such as 7, true or [1, 2]. Return any other string unchanged."""
    try:
        return json.loads(text)
    except ValueError:
        return text
