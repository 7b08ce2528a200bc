"""Deletes finished runs once their retention period has passed.

The period depends on the run's status, unless its `keep` option overrides it.
"""

import logging
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple

from django.db import connections
from django.db.models import ForeignKey, ManyToOneRel

from django_durable.core.states import FINAL, Status
from django_durable.database import statements
from django_durable.database.retry import bounded_transaction, transaction
from django_durable.database.statements import plain_array, text_array
from django_durable.models import WorkflowStatus

BATCH = 500
BUCKETS = 1000  # rate limits that one batch checks for expired timestamps
FULL_PASS_INTERVAL = 3600.0  # seconds between rechecks of the old runs that couldn't be deleted
REFERENCED = (
    "Old runs are kept because the foreign key %s refers to them. To let them be deleted, give that field "
    "db_constraint=False and on_delete=models.DO_NOTHING."
)

logger = logging.getLogger("django_durable.maintenance")


@dataclass(slots=True)
class Pruned:
    """The numbers of rows that `Pruner.run_once()` deleted."""

    runs: Counter[str] = field(default_factory=Counter)  # by status
    starts: int = 0  # timestamps that rate limits no longer needed
    is_cut_short: bool = False  # whether more rows may be left to delete

    @property
    def total(self) -> int:
        return sum(self.runs.values()) + self.starts


class Rule(NamedTuple):
    """A retention rule: delete the runs with this `status` that finished more than `age` ago."""

    status: str
    age: timedelta
    is_keep: bool = False  # whether the rule applies to the runs whose `keep` option equals `age`


@dataclass(eq=False)
class Pruner:
    """Deletes old finished runs, and the timestamps that rate limits no longer need, in batches."""

    using: str
    retention: Mapping[str, float | None]
    batch: int = BATCH
    # A successful run's `keep` option overrides `retention`. If this is false, such runs are left alone.
    applies_keep: bool = True

    def __post_init__(self) -> None:
        # Runs whose status has no retention period are kept forever.
        self.ages = {
            str(status): timedelta(seconds=seconds)
            for status in sorted(FINAL)
            if (seconds := self.retention.get(status)) is not None
        }
        self._reached: dict[Rule, datetime] = {}  # where each unfinished pass continues
        self._cutoffs: dict[Rule, datetime] = {}  # where each rule's latest pass ends
        self._released: list[str] = []  # old runs that deleted runs may have kept, such as their children
        self._full_pass_at = time.monotonic() + FULL_PASS_INTERVAL
        self._bucket = ""  # the last rate limit whose old timestamps were deleted
        self._reported: set[str] = set()  # foreign keys

    def list_rules(self) -> list[Rule]:
        # Each distinct value of the `keep` option among the stored runs gets its own rule.
        periods = statements.fetch("select_keep_periods", {}, self.using) if self.applies_keep else []
        rules = [Rule(status, age) for status, age in self.ages.items()]
        return rules + [
            Rule(Status.SUCCESS.value, timedelta(seconds=each), is_keep=True) for (each,) in periods
        ]

    def count(self) -> dict[Rule, int]:
        """Return the number of runs that each rule would delete."""
        rules = self.list_rules()
        referenced = text_array(run for _, found in find_references(None, self.using) for run in found)
        params = {**_build_params(rules), "referenced": referenced}
        with transaction(self.using):
            statements.fetch("set_no_jit", {}, self.using)
            counts: dict[int, int] = dict(statements.fetch("select_prunable_counts", params, self.using))
        return {rule: counts.get(position, 0) for position, rule in enumerate(rules, 1)}

    def run_once(self) -> Pruned:
        """Delete a batch of old runs for each retention rule, and a batch of old rate-limit timestamps.

        The runs that an earlier batch has kept go first, so that no pass has to start over to find them.
        """
        rules = self.list_rules()
        if self._released:
            return Pruned(self._prune_released(rules), is_cut_short=True)
        if time.monotonic() >= self._full_pass_at:
            self._full_pass_at = time.monotonic() + FULL_PASS_INTERVAL
            self._cutoffs.clear()
        done = Pruned()
        for rule in rules:
            start = self._reached.pop(rule, None) or self._begin_pass(rule)
            count, reached = self._prune(rule, start, rules) if start else (0, None)
            if reached is not None:
                self._reached[rule] = reached
                done.is_cut_short = True
            done.runs[rule.status] += count
        done.starts = self._prune_starts()
        done.is_cut_short |= bool(self._released) or done.starts >= self.batch or self._bucket != ""
        return done

    def _begin_pass(self, rule: Rule) -> datetime | None:
        """Return the completion time of the oldest candidate for deletion, or None if there is none."""
        # Some old runs can't be deleted yet. If there are many, resume where the previous search ended, so
        # that only an occasional full pass has to read past them.
        params = {"status": rule.status, "age": rule.age, "resume_at": self._cutoffs.get(rule), "many": BATCH}
        ((start, cutoff),) = statements.fetch("select_pruning_range", params, self.using)
        self._cutoffs[rule] = cutoff.replace(tzinfo=UTC)
        return start.replace(tzinfo=UTC) if start else None

    def _prune(self, rule: Rule, after: datetime, rules: list[Rule]) -> tuple[int, datetime | None]:
        """Delete a batch of the runs that are too old under `rule`.

        Return how many were deleted, and a cursor to pass as `after` next time, or None at the end.
        """
        params = {"status": rule.status, "age": rule.age, "after": after, "batch": self.batch}
        statement = "lock_runs_past_keep" if rule.is_keep else "lock_old_runs"
        with bounded_transaction(self.using):
            ended_at: dict[str, datetime] = dict(statements.fetch(statement, params, self.using))
            ids = self._delete(list(ended_at), rules)
        if len(ended_at) < self.batch:
            return len(ids), None
        # If nothing was deleted, the same runs must not come up again.
        return len(ids), max(ended_at.values()) + timedelta(microseconds=0 if ids else 1)

    def _prune_released(self, rules: list[Rule]) -> Counter[str]:
        """Delete a batch of the runs that deleted runs have kept. Return their numbers by status."""
        params = {**_build_params(rules), "ids": text_array(self._released[-self.batch :])}
        del self._released[-self.batch :]
        with bounded_transaction(self.using):
            statuses: dict[str, str] = dict(statements.fetch("lock_released_runs", params, self.using))
            return Counter(statuses[each] for each in self._delete(list(statuses), rules))

    def _delete(self, locked: list[str], rules: list[Rule]) -> list[str]:
        """Delete the runs that the project doesn't refer to, and return their ids."""
        if ids := sorted(set(locked) - self._find_referenced(locked)):
            params = {**_build_params(rules), "ids": text_array(ids)}
            dependents = statements.fetch("select_dependent_runs", params, self.using)
            self._released += [run for (run,) in dependents]
            statements.change("delete_runs", {"ids": ids}, self.using)
        return ids

    def _find_referenced(self, ids: list[str]) -> set[str]:
        """Return the runs that can't be deleted, because rows of the project refer to them."""
        referenced: set[str] = set()
        for key, found in find_references(ids, self.using):
            if found and str(key) not in self._reported:
                self._reported.add(str(key))
                logger.warning(REFERENCED, key, extra={"event": "referenced_runs", "field": str(key)})
            referenced |= found
        return referenced

    def _prune_starts(self) -> int:
        """Delete a batch of the timestamps that rate limits no longer need, and return how many."""
        params = {"after": self._bucket, "buckets": BUCKETS, "batch": self.batch}
        with bounded_transaction(self.using):
            ((count, buckets, last),) = statements.fetch("delete_old_starts", params, self.using)
        if count < self.batch:  # These rate limits are done, so the next call moves on to others.
            self._bucket = last if buckets == BUCKETS else ""
        return int(count)


def _build_params(rules: list[Rule]) -> dict[str, str]:
    return {
        "statuses": text_array(rule.status for rule in rules),
        "seconds": plain_array(rule.age.total_seconds() for rule in rules),
        "are_keep": plain_array(rule.is_keep for rule in rules),
    }


def find_references(ids: Sequence[str] | None, using: str) -> Iterator[tuple[ForeignKey[Any, Any], set[str]]]:
    """Yield each of the project's foreign keys to runs, with the runs that it refers to, among any `ids`."""
    for key in _list_foreign_keys(using) if ids is None or ids else ():
        wanted = {f"{key.attname}__isnull": False} if ids is None else {f"{key.attname}__in": ids}
        rows = key.model._base_manager.using(using).filter(**wanted)
        yield key, set(rows.order_by().values_list(key.attname, flat=True).distinct())


def _list_foreign_keys(using: str) -> list[ForeignKey[Any, Any]]:
    """Return the foreign keys to runs that this database enforces, including those of many-to-many fields."""
    relations = WorkflowStatus._meta.get_fields(include_hidden=True)
    fields: list[Any] = [each.field for each in relations if isinstance(each, ManyToOneRel)]
    keys = [key for key in fields if key.db_constraint]
    tables = connections[using].introspection.table_names() if keys else []
    return [key for key in keys if key.model._meta.db_table in tables]
