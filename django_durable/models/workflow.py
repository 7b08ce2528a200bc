"""The table of runs, its indexes, and the manager that claims them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import timedelta
from operator import itemgetter
from typing import TYPE_CHECKING, Any
from uuid import UUID

from django.db import models
from django.db.models import Q
from django.db.models.fields.json import KeyTextTransform, KeyTransform
from django.db.models.functions import Coalesce
from django.utils.translation import gettext_lazy as _

from django_durable.core.durations import LONGEST_DURATION
from django_durable.core.header_keys import ABOUT_HEADER, CALL_HEADER, KEEP_HEADER, VERSION_HEADER
from django_durable.core.options import EARLIEST, LATEST
from django_durable.core.run import Run
from django_durable.core.states import ACTIVE, FINAL, LABELS, Status
from django_durable.database import statements
from django_durable.database.statements import Rows, Statement, text_array, uuid_array
from django_durable.models.base import OnPostgreSQL
from django_durable.models.executor import Executor
from django_durable.models.fields import (
    ContentsIndex,
    ElementsIndex,
    ErrorCause,
    Joined,
    KeyField,
    StatusField,
    TextsField,
    UniqueIndex,
    Xid8Field,
)
from django_durable.planner.bounds import Exclusions
from django_durable.planner.capacity import HEAD, Candidate, Position, get_limit_key, get_partition
from django_durable.planner.cursors import GroupCursor
from django_durable.planner.limits import SEPARATOR

UNDO_WORKFLOW = "django_durable.undo"  # the name of the runs that undo the steps of others
ONLY_WHILE_QUEUED = ("line", "group_line", "enqueued_xid")
# The parameters for a plan without limited keys.
NO_KEYS = {"keys": "", "oldest": "", "oldest_waiters": "{}", "wanted": "{}", "counts_starts": "{}"}


if TYPE_CHECKING:
    from typing import Self

    BaseQuerySet = models.QuerySet["WorkflowStatus"]
else:
    BaseQuerySet = models.QuerySet


class WorkflowQuerySet(BaseQuerySet):
    def active(self) -> Self:
        return self.filter(status__in=sorted(ACTIVE))


class WorkflowManager(models.Manager.from_queryset(WorkflowQuerySet)):  # type: ignore[misc]
    """Builds and sends the statements that claim runs. See docs/claim.md."""

    def claim(self, queue: str, worker: Mapping[str, Any], batch: Sequence[Statement] = ()) -> Claim:
        """Begin a claim from a queue. `worker` has the executor, the claim's token and the app version.

        The statements of `batch` are sent first, in the claim's first round trip.
        """
        return Claim(queue, worker, batch, self.db)

    def mark_claimed(self, params: Mapping[str, Any]) -> list[Run]:
        """Claim all the runs in `params["ids"]`, or none if one of them is locked or no longer queued."""
        return self.claim(params["queue"], params).take_planned(params["ids"])

    def adopt(self, executor: UUID, known: Sequence[Run]) -> list[Run]:
        """Claim again, under new tokens, the runs that an executor owns but that are not in `known`."""
        ids, tokens = text_array(run.id for run in known), uuid_array(run.token for run in known)
        params = {"executor": executor, "ids": ids, "tokens": tokens}
        return _to_runs(statements.fetch("update_adopted", params, self.db))


class Claim:
    """The statements of one claim: windows that read a queue, and SKIP LOCKED updates that take its runs.

    To save round trips, the `add` methods only add a statement to the next one. They return an empty list,
    which receives the statement's rows when it is sent. All other methods send at once.
    """

    def __init__(self, queue: str, worker: Mapping[str, Any], batch: Sequence[Statement], using: str) -> None:
        self.queue = queue
        self.using = using
        self._params = {**worker, "queue": queue, "alone": not batch}
        self._unsent: list[tuple[Statement, Rows]] = []
        self.batch_rows = self.add_all(batch)
        self._woken: Rows | None = None

    def add(self, statement: str, /, **params: Any) -> Rows:
        return self.add_all([(statement, self._params | params)])[0]

    def add_all(self, queries: Sequence[Statement]) -> list[Rows]:
        results: list[Rows] = [[] for _ in queries]
        self._unsent += zip(queries, results, strict=True)
        return results

    def send(self) -> None:
        """Send the added statements. Outside atomic(), they are one transaction."""
        unsent, self._unsent = self._unsent, []
        if unsent:
            answers = statements.fetch_all([statement for statement, _ in unsent], self.using)
            for (_statement, rows), answer in zip(unsent, answers, strict=True):
                rows.extend(answer)

    def _fetch(self, statement: str, **params: Any) -> Rows:
        rows = self.add(statement, **params)
        self.send()
        return rows

    # Claims that need no plan

    def add_woken(
        self, slots: int, *, ahead: bool = False, lookback: float | None = None, oldest: int = 0
    ) -> None:
        """Claim suspended runs that are due. `take_first` and `take_after` then fill only the slots left.

        `lookback` comes from `TimerCursors`, and `oldest` from `OldestInFlight`. Both skip dead rows.
        """
        self._woken = self.add(
            "update_claimed_woken", slots=slots, ahead=ahead, lookback=lookback, oldest=oldest
        )

    @property
    def woken(self) -> list[Run]:
        """The runs that `add_woken` has claimed, by priority and then by position."""
        if self._woken is None:
            return []
        self.send()
        return _sort_runs(self._woken)

    def take_first(self, slots: int) -> list[Run] | None:
        """Claim the first unlocked runs of the queue. Return None if the claim needs a plan."""
        rows = self._fetch("update_claimed_from_front", slots=slots if self._woken is None else None)
        return _sort_runs(rows) if rows else None

    def take_after(self, cursor: GroupCursor, slots: int) -> tuple[list[Run], list[Candidate]]:
        """Claim the first unlocked runs after a cursor. Return them, and all the rows that were read."""
        position = {"rank": cursor.rank, "line": cursor.line, "most": cursor.limit}
        rows = self._fetch(
            "update_claimed_after_cursor", slots=slots if self._woken is None else None, **position
        )
        rows.sort(key=itemgetter(1, 2))
        return _to_runs([row[3:] for row in rows]), [Candidate(*row[:3]) for row in rows]

    # Windows, which take no locks

    def add_first_window(self, size: int) -> Rows:
        """Read the first rows of the queue."""
        return self.add("select_waiting_runs", rank=HEAD[0], line=HEAD[1], size=size)

    def read_window(
        self, after: Position, size: int, stretch: int, excluded: Exclusions
    ) -> tuple[list[Candidate], Position | None]:
        """Read up to `size` rows that are not excluded, among the next `stretch` rows after a position.

        Also return where the stretch ended, if it had too few such rows and the queue continues.
        """
        # In SQL, '' stands for the null partition and the null key.
        partitions = [name or "" for name in excluded.partitions]
        partitions += [name for name in map(get_partition, excluded.groups) if name is not None]
        key_groups = [get_limit_key(group) or "" for group in excluded.groups if get_partition(group) is None]
        bounds = {"rank": after[0], "line": after[1], "size": size, "stretch": stretch}
        skipped = {"partitions": text_array(partitions), "key_groups": text_array(key_groups)}
        rows = self._fetch(
            "select_waiting_except_full", keys=SEPARATOR.join(excluded.keys), **bounds, **skipped
        )
        reached = rows.pop()[1:3] if rows and rows[-1][0] is None else None
        return [Candidate(*row) for row in rows], reached

    def list_groups(self, after: str | None, count: int, full: Sequence[str]) -> Rows:
        """List the next `count` groups by name, with the position of each one's first row."""
        return self._fetch("select_waiting_groups", after=after, groups=count, full=SEPARATOR.join(full))

    def read_groups(self, starts: Sequence[GroupCursor], excluded_keys: Sequence[str]) -> Rows:
        """Read the next rows of each of these groups, at the given rank and all later ones."""
        return self._fetch(
            "select_waiting_of_groups", keys=SEPARATOR.join(excluded_keys), **_to_columns(starts)
        )

    def add_cursor_window(
        self, cursors: Sequence[GroupCursor], excluded_keys: list[str], *, by_group: bool
    ) -> Rows:
        """Read the rows after each cursor, at the cursor's rank only."""
        statement = "select_waiting_of_groups_after_cursor" if by_group else "select_waiting_after_cursor"
        return self.add(statement, keys=excluded_keys, **_to_columns(cursors))

    # Planned claims

    def take_planned(
        self,
        ids: list[str],
        starts: Sequence[tuple[str, str]] = (),
        keys: Mapping[str, str] = NO_KEYS,
        *,
        commits: bool = False,
    ) -> list[Run]:
        """Claim all these runs, or none if one is locked or gone, or if a limit key has no room for them.

        `starts` pairs ids with rate buckets, and `keys` is the result of `UsageCounter.build_check`.
        """
        rows = self.add("update_claimed_planned", ids=text_array(ids), **keys)
        if starts:
            started, buckets = zip(*starts, strict=True)
            self.add("insert_starts_of_claim", ids=text_array(started), buckets=text_array(buckets))
        if commits:
            self.add_all([("commit", {})])
        self.send()
        runs = {run.id: run for run in _to_runs(rows)}
        return [runs[run_id] for run_id in ids if run_id in runs]

    def lock_runs(self, ids: list[str]) -> tuple[set[str], set[str]]:
        """Lock queued runs. Return the ids that were locked, and those that other transactions hold."""
        locked = self.add("lock_planned_runs", ids=text_array(ids))
        queued = self._fetch("select_still_waiting", ids=text_array(ids))
        ours = {run_id for (run_id,) in locked}
        return ours, {run_id for (run_id,) in queued} - ours


def _to_runs(rows: Rows) -> list[Run]:
    return [Run(*row) for row in rows if row[0] is not None]


def _sort_runs(rows: Rows) -> list[Run]:
    """Return the claimed runs by priority, and then by position."""
    return sorted(_to_runs(rows), key=lambda run: (run.rank, run.seq or 0))


def _to_columns(cursors: Sequence[GroupCursor]) -> dict[str, str]:
    groups, *numbers = zip(*cursors, strict=True)
    ranks, lines, limits = map(statements.plain_array, numbers)
    return {"groups": text_array(groups), "ranks": ranks, "lines": lines, "limits": limits}


def _exactly_while(statuses: frozenset[Status], columns: tuple[str, ...]) -> Q:
    filled = Q(status__in=sorted(statuses))
    empty = ~Q(status__in=sorted(statuses))
    for column in columns:
        filled &= Q(**{f"{column}__isnull": False})
        empty &= Q(**{f"{column}__isnull": True})
    return filled | empty


def _readable() -> Q:
    """Restrict times to those that Python can read.

    A single infinite value would break every claim or listing that includes its row.
    """
    instants = ("created_at", "delay_until", "expires_at", "deadline", "wake_at")
    within = Q(timeout__range=(timedelta(0), LONGEST_DURATION))
    for instant in instants:
        within &= Q(**{f"{instant}__range": (EARLIEST, LATEST)})
    return within


INDEXES = [
    models.Index(
        fields=["queue", "rank", "line"],
        include=["id", "partition_key", "limit_key", "app_version", "expires_at"],
        condition=Q(line__isnull=False),
        name="durable_line",
    ),
    models.Index(
        fields=["queue", "group_key", "rank", "group_line"],
        include=["id", "partition_key", "limit_key", "app_version", "expires_at"],
        condition=Q(group_line__isnull=False),
        name="durable_group_line",
    ),
    models.Index(fields=["enqueued_xid"], condition=Q(enqueued_xid__isnull=False), name="durable_tail"),
    models.Index(
        fields=["queue", "claim_seq"],
        include=["partition_key", "limit_key", "group_key", "executor", "status"],
        # The condition on `queue` keeps PostgreSQL from choosing this index for counts by limit key.
        condition=Q(claim_seq__isnull=False, queue__isnull=False),
        name="durable_in_flight",
    ),
    models.Index(
        fields=["limit_key", "claim_seq"],
        include=["queue", "status"],
        condition=Q(limit_key__isnull=False, claim_seq__isnull=False),
        name="durable_limit_in_flight",
    ),
    models.Index(fields=["executor"], condition=Q(executor__isnull=False), name="durable_owned"),
    models.Index(fields=["delay_until"], condition=Q(status=Status.DELAYED), name="durable_due"),
    models.Index(
        fields=["queue", "wake_at"],
        condition=Q(status=Status.WAITING, claim_seq__isnull=False),
        name="durable_wake",
    ),
    models.Index(
        fields=["queue", "wake_at"],
        condition=Q(status=Status.WAITING, claim_seq__isnull=True),
        name="durable_wake_into_line",
    ),
    models.Index(
        fields=["wait_topic"],
        condition=Q(status=Status.WAITING, wait_topic__isnull=False),
        name="durable_waiters",
    ),
    ElementsIndex(
        fields=["wait_topics"],
        condition=Q(status=Status.WAITING, wait_topics__isnull=False),
        name="durable_wait_topics",
    ),
    models.Index(
        fields=["deadline"],
        condition=Q(deadline__isnull=False, status__in=sorted(ACTIVE)),
        name="durable_deadline",
    ),
    models.Index(
        fields=["expires_at"],
        condition=Q(expires_at__isnull=False, status__in=[Status.DELAYED, Status.ENQUEUED]),
        name="durable_expiry",
    ),
    models.Index(fields=["completed_at"], condition=Q(completed_at__isnull=False), name="durable_settled"),
    models.Index(fields=["parent"], condition=Q(parent__isnull=False), name="durable_children"),
    # Lists read this index backward. A descending one would grow at its left edge, and stay half empty.
    # It has no `id`, or PostgreSQL could scan all of it for a lookup by id.
    models.Index(fields=["created_at"], name="durable_created_at"),
    models.Index(
        fields=["status", "-created_at", "-id"],
        condition=Q(status__in=sorted(FINAL - {Status.SUCCESS})),
        name="durable_unsuccessful",
    ),
    models.Index(
        fields=["status", "-completed_at", "-id"],
        condition=Q(status__in=sorted(FINAL - {Status.SUCCESS})),
        name="durable_failed",
    ),
    models.Index(
        ErrorCause("error"),
        models.F("completed_at").desc(),
        models.F("id").desc(),
        "name",
        condition=Q(status=Status.ERROR),
        name="durable_failed_cause",
    ),
    models.Index(
        fields=["-completed_at", "-id"],
        condition=Q(status=Status.CANCELLED, deadline__lte=models.F("completed_at")),
        name="durable_timed_out",
    ),
    models.Index(
        fields=["partition_key", "-created_at", "-id"],
        condition=Q(partition_key__isnull=False),
        name="durable_partition",
    ),
    models.Index(
        fields=["limit_key", "-created_at", "-id"],
        condition=Q(limit_key__isnull=False),
        name="durable_limit_key",
    ),
    models.Index(
        fields=["schedule_name", "-created_at", "-id"],
        condition=Q(schedule_name__isnull=False),
        name="durable_of_schedule",
    ),
    models.Index(
        fields=["-completed_at", "-id"],
        condition=Q(name=UNDO_WORKFLOW, status__in=sorted(FINAL - {Status.SUCCESS})),
        name="durable_failed_undo",
    ),
    models.Index(
        fields=["app_version"],
        condition=Q(completed_at__isnull=True, headers__has_key=VERSION_HEADER),
        name="durable_versioned_follow_ups",
    ),
    models.Index(
        models.F("headers__keep"),
        models.F("completed_at"),
        condition=Q(status=Status.SUCCESS, headers__has_key=KEEP_HEADER),
        name="durable_kept",
    ),
    ElementsIndex(
        KeyTransform(ABOUT_HEADER, "headers"),
        condition=Q(headers__has_key=ABOUT_HEADER),
        name="durable_about",
    ),
    ContentsIndex(
        fields=["attributes"],
        opclasses=["jsonb_path_ops"],
        condition=~Q(attributes={}),
        name="durable_attributes",
    ),
    UniqueIndex(
        KeyTextTransform(CALL_HEADER, "headers"),
        models.F("queue"),
        condition=Q(deduplication_id__isnull=False, headers__has_key=CALL_HEADER),
        name="durable_unique_call",
    ),
]
CONSTRAINTS = [
    models.UniqueConstraint(
        fields=["queue", "deduplication_id"],
        condition=Q(deduplication_id__isnull=False),
        name="durable_deduplication",
    ),
    models.CheckConstraint(condition=Q(status__in=sorted(Status)), name="durable_status_known"),
    models.CheckConstraint(condition=~Q(id=""), name="durable_id_not_empty"),
    models.CheckConstraint(condition=_readable(), name="durable_times_readable"),
    models.CheckConstraint(
        condition=_exactly_while(frozenset({Status.ENQUEUED}), ONLY_WHILE_QUEUED),
        name="durable_in_line",
    ),
    models.CheckConstraint(
        condition=(
            Q(status=Status.PENDING, claim_token__isnull=False, executor__isnull=False)
            | (~Q(status=Status.PENDING) & Q(claim_token__isnull=True))
        ),
        name="durable_owned_while_running",
    ),
    models.CheckConstraint(
        condition=_exactly_while(FINAL, ("completed_at",)), name="durable_completed_when_final"
    ),
    models.CheckConstraint(
        condition=~Q(status=Status.DELAYED) | Q(delay_until__isnull=False),
        name="durable_delay_has_an_end",
    ),
]


class WorkflowStatus(models.Model):
    """One run of a workflow function. Only the engine's SQL statements may change these rows."""

    id = KeyField(primary_key=True)
    name = models.TextField(db_comment="Registered name of the workflow function")
    status = StatusField(choices=[(status.value, LABELS[status]) for status in Status])
    queue = models.TextField(_("queue"))
    priority = models.SmallIntegerField(_("priority"), default=0, db_comment="Higher first")
    rank = models.GeneratedField(
        expression=-models.F("priority"), output_field=models.SmallIntegerField(), db_persist=True
    )

    seq = models.BigIntegerField(
        null=True, editable=False, db_comment="Position in the queue, kept after the claim"
    )
    line = models.BigIntegerField(null=True, editable=False, db_comment="seq while ENQUEUED, else null")
    group_line = models.BigIntegerField(null=True, editable=False, db_comment="seq while ENQUEUED, else null")
    enqueued_xid = Xid8Field(
        null=True, editable=False, db_comment="Transaction that enqueued the row; null unless ENQUEUED"
    )
    arrival = models.BigIntegerField(
        null=True, editable=False, db_comment="Order of entering the line; null unless ENQUEUED"
    )

    partition_key = models.TextField(_("partition key"), null=True)
    limit_key = models.TextField(_("limit key"), null=True)
    group_key = models.GeneratedField(
        expression=Coalesce(
            Joined("p:", "partition_key"),
            Joined("k:", "limit_key"),
            models.Value("", output_field=models.TextField()),
        ),
        output_field=models.TextField(),
        db_persist=True,
        db_comment="Group used for fair ordering",
    )
    deduplication_id = models.TextField(_("deduplication id"), null=True)
    app_version = models.TextField(_("app version"), null=True)

    attempt = models.IntegerField(default=0, db_comment="Number of failed attempts")
    max_attempts = models.IntegerField(default=1)
    claims = models.IntegerField(_("claims"), default=0, db_comment="Claims since the last restart")
    claim_token = models.UUIDField(null=True, editable=False)
    cancelled_claim = models.UUIDField(
        null=True, editable=False, db_comment="Token of a cancelled claim whose code may still be running"
    )
    executor = models.ForeignKey(
        Executor,
        null=True,
        on_delete=models.DO_NOTHING,
        db_constraint=False,
        db_index=False,
        related_name="runs",
    )
    last_executor = models.UUIDField(
        null=True, editable=False, db_comment="Executor that ran it last, kept after the end"
    )
    failed_attempts = models.JSONField(
        null=True, editable=False, db_comment="Attempts that a retry followed: executor, started_at, error"
    )
    activity = models.JSONField(
        null=True, editable=False, db_comment="Latest commands and recoveries, oldest first: event, at, ..."
    )
    claim_seq = models.BigIntegerField(
        null=True, editable=False, db_comment="Order of claims; null unless it takes a place in limits"
    )
    deadline_before_claim = models.DateTimeField(
        null=True, editable=False, db_comment="Restored if the worker releases the run unstarted"
    )
    version_before_claim = models.TextField(
        null=True, editable=False, db_comment="Restored if the worker releases the run unstarted"
    )

    created_at = models.DateTimeField(_("created at"))
    updated_at = models.DateTimeField()
    delay_until = models.DateTimeField(_("delay until"), null=True)
    due_at = models.DateTimeField(null=True, editable=False, db_comment="When its last delay ended")
    expires_at = models.DateTimeField(
        _("expires at"), null=True, db_comment="Cancelled if not started by then"
    )
    started_at = models.DateTimeField(_("started at"), null=True, db_comment="Last claim")
    completed_at = models.DateTimeField(_("completed at"), null=True)
    timeout = models.DurationField(null=True, db_comment="From the claim")
    deadline = models.DateTimeField(_("deadline"), null=True)
    wake_at = models.DateTimeField(_("wake at"), null=True)
    wait_topic = models.TextField(_("wait topic"), null=True)
    wait_topics = TextsField(null=True, editable=False, db_comment="Topics of a wait for several things")

    input = models.TextField()
    output = models.TextField(null=True)
    error = models.TextField(null=True)
    serialization = models.TextField(default="json")

    parent = models.ForeignKey(
        "self",
        null=True,
        on_delete=models.DO_NOTHING,
        db_constraint=False,
        db_index=False,
        related_name="children",
    )
    parent_step = models.IntegerField(null=True)
    forked_from = models.TextField(_("forked from"), null=True)
    schedule_name = models.TextField(_("schedule name"), null=True)
    attributes = models.JSONField(default=dict)
    headers = models.JSONField(default=dict)
    awaited = models.BooleanField(default=False, db_comment="Whether anything waits for its outcome")

    objects = WorkflowManager()

    class Meta(OnPostgreSQL):
        db_table = "durable_workflow_status"
        verbose_name = _("run")
        verbose_name_plural = _("runs")
        default_permissions = ("view", "delete")  # Only the engine adds or changes runs.
        permissions = [
            ("cancel_workflow", "Can cancel runs"),
            ("resume_workflow", "Can resume cancelled and quarantined runs"),
            ("retry_workflow", "Can retry failed runs"),
            ("fork_workflow", "Can fork runs and start them again"),
            ("send_message", "Can send messages to runs"),
            ("view_payload", "Can see arguments, results and errors of runs"),
        ]
        indexes = INDEXES
        constraints = CONSTRAINTS

    def __str__(self) -> str:
        return f"{self.name} {self.id}"
