"""Limits that apply to all runs with the same limit key, across queues and workers."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple

from asgiref.sync import sync_to_async
from django.core.exceptions import ValidationError
from django.core.validators import MinValueValidator
from django.db import connections, models, router
from django.db.models import Count, Exists, OuterRef, Q, Value
from django.db.models.functions import Concat, Now
from django.utils.translation import gettext_lazy as _

from django_durable.core import compat
from django_durable.core.adapters import adapters
from django_durable.core.durations import LONGEST_DURATION, in_seconds
from django_durable.core.validators import (
    check_aware_datetime,
    check_delay,
    check_identifier,
    is_number,
    list_placeholders,
    mark_alters_data,
    read_if_text,
)
from django_durable.database import routing, statements
from django_durable.database.statements import ClockTimestamp, Seconds, aware, text_array
from django_durable.exceptions import InvalidIdentifier, InvalidLimit, InvalidOption
from django_durable.exceptions.messages import quoted
from django_durable.models.base import (
    Declarable,
    OnPostgreSQL,
    SettableQuerySet,
    at_least_one,
    complete_rate,
    counted,
    refuse_if_declared,
    valid_period,
)
from django_durable.models.fields import KeyField
from django_durable.models.workflow import WorkflowStatus
from django_durable.planner.limits import Rate, ScopeLimits, ScopeUsage, limit_bucket, validate_period
lazy from django_durable.database.notifications import ANYTHING, RUNS_AND_TIMERS, notify_workers
lazy from django_durable.database.retry import after_attempt, retry_on_outage

INVALID_PATTERN = "A pattern must end with *, and contain no other *."
PATTERN_WITH_PLACEHOLDER = "A placeholder such as {id} matches no key. End the pattern with * before it."
AMBIGUOUS_KEY = (
    "this would limit only that exact key. To limit each key with a prefix, end the prefix with * and set "
    "pattern to True (--pattern). If you mean the exact key, set pattern to False (--no-pattern)"
)
NO_HOLD_ON_PATTERN = (
    "a pattern cannot be put on hold; pass one of its keys. If this is an exact key, first give it a limit "
    "with pattern=False"
)
UNIX_TIME = 1_000_000_000  # A hold this long (31 years) is probably a Unix timestamp passed by mistake.
# The holds with this prefix are pauses of workflows (see `pause`). No limit key can contain a tab.
PAUSE_PREFIX = "pause\t"
NUMBERS = ("max_running", "max_starts", "window")
LATE_WAITER = timedelta(minutes=1)


def validate_key(value: str) -> None:
    try:
        check_identifier("limit key", value)
    except InvalidIdentifier as error:
        raise ValidationError(str(error)) from error


def looks_like_pattern(key: str) -> bool:
    """Return whether a key seems to stand for many, like "customer:*" and "customer:{customer_id}"."""
    return "*" in key or re.search(r"\{[\w.]+\}", key) is not None


def find_pattern(key: str, patterns: Iterable[Limit]) -> Limit | None:
    """Return the pattern that would limit a key if the key had no limit of its own."""
    matching = [each for each in patterns if each.key != key and key.startswith(each.key[:-1])]
    return max(matching, key=lambda each: len(each.key), default=None)


def inherit(source: Limit | None, options: Mapping[str, Any]) -> Mapping[str, Any]:
    """Complete the options of a limit with the numbers of `source`, so that it lifts none by omitting it."""
    if source is None:
        return options
    given = {LimitQuerySet.fields_by_option.get(name, name): value for name, value in options.items()}
    has_rate = given.get("max_starts", source.max_starts) is not None
    names = NUMBERS if has_rate else ["max_running"]
    return {name: getattr(source, name) for name in names if name not in given} | dict(options)


class LimitInUse(NamedTuple):
    """A limit and its current usage. `waiting` is the number of queued runs with its key."""

    key: str
    max_running: int | None
    running: int
    max_starts: int | None
    window: timedelta | None
    starts: int
    waiting: int


class KeyLimit(NamedTuple):
    """The concurrency limit, rate limit and hold that apply to one limit key."""

    key: str
    source: str | None  # the key of the Limit row that applies, which may be a pattern
    max_running: int | None
    max_starts: int | None
    window: timedelta | None
    held_until: float | None  # a Unix timestamp, like `now`
    now: float

    @property
    def as_limits(self) -> ScopeLimits:
        return ScopeLimits(self.max_running, None, self.max_starts, self.window)

    @property
    def rate(self) -> Rate | None:
        return self.as_limits.rate

    @property
    def is_limited(self) -> bool:
        return self.source is not None or self.held_until is not None


def read_limits(keys: Iterable[str], using: str) -> dict[str, KeyLimit]:
    """Map each of these limit keys to its `KeyLimit`, even if the key is neither limited nor on hold."""
    rows = statements.fetch("select_limits_of_keys", {"keys": text_array(keys)}, using)
    return {row[0]: KeyLimit(*row) for row in rows}


def read_holds(using: str) -> dict[str, datetime]:
    """Return {limit key: end of its hold} for the keys that are on hold, sorted by key."""
    holds = LimitHold.objects.using(using).filter(until__gt=ClockTimestamp()).order_by("key")
    return {hold.key: aware(hold.until) for hold in holds.exclude(key__startswith=PAUSE_PREFIX)}


def count_usage(limits: Iterable[KeyLimit], using: str) -> dict[str, ScopeUsage]:
    """Map each limit key to its usage: its runs in progress, and how much of its rate limit is used."""
    windows = {limit.key: limit.window and limit.window.total_seconds() for limit in limits}
    params = {"keys": text_array(windows), "seconds": statements.plain_array(windows.values())}
    rows = statements.fetch("select_usage_of_keys", params, using)
    return {key: ScopeUsage(running, starts=starts) for key, running, starts in rows}


def count_pattern_usage(
    patterns: Collection[str], queued: Mapping[str, int], using: str
) -> dict[str, tuple[int, int, int]]:
    """Map each limit pattern, such as "user:*", to (runs in progress, rate limit used, queued runs).

    The first two describe the busiest matching key, and the last is the total of all matching keys.
    """
    if not patterns:
        return {}
    waiting: Counter[str | None] = Counter()
    for key, limit in read_limits(queued, using).items():
        waiting[limit.source] += queued[key]
    rows = statements.fetch("select_usage_of_patterns", {}, using)
    busiest = {pattern: (running, starts) for pattern, running, starts in rows}
    return {pattern: (*busiest.get(pattern, (0, 0)), waiting[pattern]) for pattern in patterns}


def count_waiting_steps(using: str, *, by_limit: bool = False) -> Counter[str]:
    """Return {limit key: number of steps that are waiting for permission to start}.

    If `by_limit` is true, the keys that match a pattern such as "user:*" are counted together, under that
    pattern.
    """
    run = WorkflowStatus.objects.filter(pk=OuterRef("workflow_id"), completed_at=None)
    # A step that was called outside a run may have lost its process.
    is_waiting = Q(Exists(run)) | Q(workflow_id=None, due_at__gt=Now() - LATE_WAITER)
    waiters = RateWaiter.objects.using(using).filter(is_waiting)
    counts = Counter(dict(waiters.values_list("key").annotate(Count("pk"))))
    if not (by_limit and counts):
        return counts
    of_limits: Counter[str] = Counter()
    for key, limit in read_limits(counts, using).items():
        of_limits[limit.source or key] += counts[key]
    return of_limits


def wake_waiters(keys: Collection[str], using: str) -> None:
    """Wake steps that wait for these limit keys, because a changed limit may let them start earlier."""
    prefixes = text_array(key[:-1] for key in keys if key.endswith("*"))
    woken = statements.fetch("update_woken_by_limit", {"keys": text_array(keys), "prefixes": prefixes}, using)
    if woken:
        notify_workers(using)


def _is_key_of_task(key: str) -> bool:
    """Return whether this is the limit key that is generated for a task of a library such as Celery."""
    return any(key.startswith(adapter.limit_key_prefix) for adapter in adapters)


def _write_hold(params: dict[str, Any], using: str) -> None:
    if not connections[using].in_atomic_block:
        retry_on_outage(partial(statements.change, "insert_hold", params, using), using)
    elif (postponed := after_attempt.get()) is not None:
        postponed.append(partial(_write_hold, params, using))
        return
    else:
        statements.change("insert_hold", params, using)
    if _is_key_of_task(params["key"]):
        notify_workers(using, ANYTHING)


class LimitQuerySet(SettableQuerySet["Limit"]):
    fields_by_option: ClassVar[Mapping[str, str]] = {
        "concurrency": "max_running",
        "rate_limit": "max_starts",
        "rate_period": "window",
        "per": "window",
    }

    def set(self, key: str, /, **limits: Any) -> Limit:
        """Create or update the concurrency limit and rate limit of a limit key.

        * `concurrency` (or `max_running`): how many runs may be in progress at once.
        * `rate_limit` (or `max_starts`): how many runs or steps may start in each period.
        * `rate_period` (or `per`): that period, as a timedelta or a number of seconds.

        Omitted values are left unchanged, so a new limit copies them from the pattern that has applied so
        far. None removes a value. Raise InvalidLimit if a value is invalid, or if the key is declared in
        `DURABLE["LIMITS"]`. `update()` and `bulk_create()` obey only the table's constraints.

        With `pattern=True`, the key must end with `*`. The limit then applies separately to each key with
        that prefix, unless that key has a limit of its own or matches a longer pattern. A new key that
        contains `*` or a placeholder such as `{id}` requires this option, even if it is False.

        Workers apply the change as soon as it is committed. If the key had no limit before, the runs that a
        worker is just taking are unaffected, and runs that have already started don't count toward the rate.

        Example::

            Limit.objects.set("stripe", rate_limit=100, rate_period=60)
            Limit.objects.set("account:*", pattern=True, concurrency=2)
        """
        key = check_identifier("limit key", key)
        return self.upsert(key, inherit(self.find_source(key), limits))

    def find_source(self, key: str) -> Limit | None:
        """Return the pattern that limits a key, or None if there is none or the key has its own limit."""
        rows = self.here
        return None if rows.filter(pk=key).exists() else find_pattern(key, rows.filter(pattern=True))

    def _fill(self, what: str, row: Limit, values: Mapping[str, Any]) -> None:
        super()._fill(what, row, values)
        if row._state.adding and "pattern" not in values and looks_like_pattern(row.key):
            raise InvalidLimit(what, AMBIGUOUS_KEY)

    async def aset(self, key: str, /, **limits: Any) -> Limit:
        """The async version of `set()`."""
        return await sync_to_async(self.set)(key, **limits)

    def clear(self, key: str) -> bool:
        """Remove the concurrency limit and rate limit of a limit key, and return whether it had any."""
        limit = self.here.filter(pk=check_identifier("limit key", key)).first()
        if limit is None:
            return False
        refuse_if_declared(limit)
        return bool(limit.delete()[0])

    async def aclear(self, key: str) -> bool:
        """The async version of `clear()`."""
        return await sync_to_async(self.clear)(key)

    def hold(self, key: str, until: datetime | timedelta | float | str) -> None:
        """Put a limit key on hold, so that no step or queued run with this key starts for a while.

        `until` is the datetime at which the hold ends, or its length. A negative length counts as zero, and
        an existing hold is never shortened. The key doesn't need to have a limit.

        Call this outside `atomic()`, or a rollback can undo the hold. Only a synchronous step that isn't
        isolated can safely call it in a transaction, because its hold is saved when the attempt ends.

        Example::

            Limit.objects.hold("stripe", timedelta(minutes=5))
        """
        params: dict[str, Any] = {"key": check_identifier("limit key", key), "until": None, "seconds": None}
        if looks_like_pattern(key) and not self.here.filter(pk=key, pattern=False).exists():
            raise InvalidLimit(f"limit {key!r}", NO_HOLD_ON_PATTERN)
        if isinstance(until, datetime):
            params["until"] = check_aware_datetime("until", until)
            if until - datetime.now(UTC) > LONGEST_DURATION:
                raise InvalidOption(f"until must be at most {LONGEST_DURATION.days} days away, got {until}")
        else:
            params["seconds"] = _check_hold_length(until)
        _write_hold(params, self.here.db)

    async def ahold(self, key: str, until: datetime | timedelta | float | str) -> None:
        """The async version of `hold()`."""
        await sync_to_async(self.hold)(key, until)

    def lift(self, key: str) -> bool:
        """End the hold on a limit key, and return whether there was one.

        If you call this in a transaction, steps with that key wait for it to end, and occupy their worker
        slots meanwhile.
        """
        key = check_identifier("limit key", key)
        using = self.here.db
        hold = LimitHold.objects.using(using).filter(pk=key, until__gt=ClockTimestamp())
        if connections[using].in_atomic_block:
            # Lock the limit before the hold, as steps do, or a later set() could deadlock with one of them.
            list(Limit.objects.using(using).filter(pk__in=hold).select_for_update(no_key=True))
        deleted = hold.delete()[0]
        if not deleted:
            return False
        wake_waiters([key], using)
        notify_workers(using, ANYTHING if _is_key_of_task(key) else RUNS_AND_TIMERS)
        return True

    async def alift(self, key: str) -> bool:
        """The async version of `lift()`."""
        return await sync_to_async(self.lift)(key)

    def update(self, **values: Any) -> int:
        keys, using = self._read_keys_to_change()
        changed = super().update(**values)
        wake_waiters(keys, using)
        return changed

    def delete(self) -> tuple[int, dict[str, int]]:
        keys, using = self._read_keys_to_change()
        deleted = super().delete()
        wake_waiters(keys, using)
        return deleted

    delete.queryset_only = True  # type: ignore[attr-defined]

    def _read_keys_to_change(self) -> tuple[list[str], str]:
        """Return (limit keys in this queryset, database alias), in preparation for an update or delete.

        The keys are read from the database that will be written to, never from a replica.
        """
        using = compat.get_explicit_database(self) or routing.pinned() or router.db_for_write(self.model)
        return list(self.using(using).values_list("pk", flat=True)), using

    def with_usage(self) -> models.QuerySet[Any]:
        """Annotate each limit with its current usage.

        `running` is the number of runs in progress. `starts` is how much of the rate limit was used in the
        last rate period.
        """
        runs = WorkflowStatus.objects.filter(limit_key=OuterRef("pk"), claim_seq__isnull=False)
        starts = RateStart.objects.filter(
            bucket=Concat(Value(limit_bucket("")), OuterRef("pk"), output_field=models.TextField()),
            started_at__gt=Now() - Seconds(OuterRef("window")),
        )
        return self.annotate(running=counted(runs, "limit_key"), starts=counted(starts, "bucket"))

    def in_use(self, keys: Iterable[str] | None = None) -> list[LimitInUse]:
        """Return the limits and current usage of these limit keys (by default, all), sorted by key.

        A pattern such as `"user:*"` reports the usage of its busiest key and the queued runs of all its keys.

        This scans all queued runs to count them. Raise InvalidIdentifier for an invalid key.
        """
        using = self.here.db
        rows = Limit.objects.using(using).values_list("pk", flat=True)
        wanted = list(rows) if keys is None else sorted(_check_keys(keys))
        limits = [limit for limit in read_limits(wanted, using).values() if limit.source is not None]
        queued = WorkflowStatus.objects.using(using).filter(line__isnull=False, limit_key__isnull=False)
        waiting = dict(queued.order_by().values_list("limit_key").annotate(Count("pk")))
        usage = {
            key: (use.fleet, use.starts, waiting.get(key, 0))
            for key, use in count_usage(limits, using).items()
        }
        usage |= count_pattern_usage(usage.keys() & rows.filter(pattern=True), waiting, using)
        return [
            LimitInUse(limit.key, limit.max_running, running, limit.max_starts, limit.window, starts, count)
            for limit in limits
            for running, starts, count in [usage[limit.key]]
        ]

    async def ain_use(self, keys: Iterable[str] | None = None) -> list[LimitInUse]:
        """The async version of `in_use()`."""
        return await sync_to_async(self.in_use)(keys)


mark_alters_data(LimitQuerySet, "set", "clear", "hold", "lift", "update", "delete")


def _check_hold_length(given: timedelta | float | str) -> float:
    seconds = in_seconds(read_if_text("until", given))
    if not isinstance(given, timedelta) and is_number(seconds) and seconds >= UNIX_TIME:
        raise InvalidOption(
            f"until={given!r} looks like a Unix time; pass datetime.fromtimestamp(until, UTC)"
        )
    return check_delay("until, unless it is a datetime,", given)


def _check_keys(keys: Iterable[str]) -> list[str]:
    if isinstance(keys, str):
        raise InvalidIdentifier(
            "limit keys", f"must be a list of strings; for one key, pass [{quoted(keys)}]"
        )
    return [check_identifier("limit key", key) for key in keys]


if TYPE_CHECKING:
    # pyright can't see the methods that from_queryset() copies.
    class LimitManager(models.Manager["Limit", LimitQuerySet], LimitQuerySet): ...  # type: ignore[misc]
else:

    class LimitManager(models.Manager.from_queryset(LimitQuerySet)):
        pass


class Limit(Declarable):
    """The concurrency limit and rate limit shared by all runs with one limit key.

    With `pattern=True`, the key is a wildcard such as "user:*". Each matching key is then limited separately,
    unless it has its own `Limit`.
    """

    key = KeyField(_("key"), primary_key=True, validators=[validate_key])
    max_running = models.IntegerField(
        _("concurrency"),
        null=True,
        blank=True,
        validators=[MinValueValidator(1)],
        help_text=_("The maximum number of concurrent runs across all queues."),
    )
    max_starts = models.IntegerField(
        _("rate limit"),
        null=True,
        blank=True,
        validators=[MinValueValidator(1)],
        help_text=_("The maximum number of runs that can start in one rate period."),
    )
    window = models.DurationField(
        _("rate period"), null=True, blank=True, help_text=_("For example, 90s, 15m or 1h30m.")
    )
    pattern = models.BooleanField(
        _("pattern"),
        default=False,
        db_default=False,
        help_text=_("Apply this limit to each key that begins with the text before the final *."),
    )
    code_owned = models.BooleanField(default=False, db_default=False, editable=False)

    objects = LimitManager()
    setting = "LIMITS"

    class Meta(OnPostgreSQL):
        db_table = "durable_limit"
        verbose_name = _("limit")
        verbose_name_plural = _("limits")
        ordering = ["key"]
        indexes = [models.Index(fields=["key"], condition=Q(pattern=True), name="durable_limit_patterns")]
        constraints = [
            *at_least_one("durable_limit", "max_running", "max_starts"),
            valid_period("durable_limit", "window"),
            models.CheckConstraint(
                condition=Q(max_running__isnull=False) | Q(max_starts__isnull=False),
                name="durable_limit_limits_something",
            ),
            complete_rate("durable_limit_whole_rate", "max_starts", "window"),
            models.CheckConstraint(
                condition=Q(pattern=False) | Q(key__regex="^[^*]*[*]$"),
                name="durable_limit_pattern_is_prefix",
                violation_error_message=INVALID_PATTERN,
            ),
        ]

    def __str__(self) -> str:
        return self.key

    def save(self, *, using: str | None = None, **options: Any) -> None:
        super().save(using=using, **options)
        wake_waiters([self.key], str(self._state.db))

    def delete(self, using: Any = None, keep_parents: bool = False) -> tuple[int, dict[str, int]]:
        key = self.key
        using = using or self._state.db or routing.current()
        deleted = super().delete(using, keep_parents)
        wake_waiters([key], using)
        return deleted

    @property
    def as_limits(self) -> ScopeLimits:
        return ScopeLimits(self.max_running, None, self.max_starts, self.window)

    @property
    def declared_in(self) -> str | None:
        is_rate_of_task = self.code_owned and _is_key_of_task(self.key) and not self.is_in_settings
        return "@task(rate_limit=…)" if is_rate_of_task else super().declared_in

    def clean(self) -> None:
        if self.pattern and not (self.key.endswith("*") and self.key.count("*") == 1):
            raise ValidationError({"pattern": INVALID_PATTERN})
        if self.pattern and any(map(str.isidentifier, list_placeholders(self.key))):
            raise ValidationError({"pattern": PATTERN_WITH_PLACEHOLDER})
        if all(number is None for number in self.as_limits):
            raise ValidationError({"max_running": "Set a concurrency limit, a rate limit, or both."})
        if (self.max_starts is None) != (self.window is None):
            missing = "window" if self.window is None else "max_starts"
            message = "A rate needs both a rate limit and a rate period."
            raise ValidationError({missing: message})
        if self.window is not None and (fault := validate_period(self.window)):
            raise ValidationError({"window": f"The rate period {fault}."})


class RateStart(models.Model):
    """Records that a run or a step has started, so that it counts toward a rate limit.

    `bucket` names the queue, partition or limit key that has the rate limit.
    """

    id = models.BigAutoField(primary_key=True)
    bucket = models.TextField()
    started_at = models.DateTimeField()

    class Meta(OnPostgreSQL):
        db_table = "durable_rate_start"
        indexes = [models.Index(fields=["bucket", "started_at"], name="durable_rate_window")]

    def __str__(self) -> str:
        return f"{self.bucket} {self.started_at}"


class LimitHold(models.Model):
    """Records that a limit key is on hold: no run or step with that key starts before `until`.

    This is separate from `Limit`, because a key without a limit can be on hold too.

    The pause of a workflow is also stored here, under its name with a prefix, until the year 9800. See
    `models.pause`.
    """

    key = models.TextField(primary_key=True)
    until = models.DateTimeField()

    class Meta(OnPostgreSQL):
        db_table = "durable_limit_hold"
        default_permissions = ()

    def __str__(self) -> str:
        return self.key


class RateWaiter(models.Model):
    """A step call that is waiting to start, because its limit key is at its rate limit or on hold.

    The calls that wait for one key start in the order of their ids. For a retry that waits for the rate of
    its run's queue or partition, `key` is the bucket of that rate.
    """

    id = models.BigAutoField(primary_key=True)
    key = models.TextField()
    call = models.TextField(db_comment="Identifies the call in every execution of its run")
    workflow_id = models.TextField(null=True)
    step = models.TextField()
    cost = models.BigIntegerField()
    due_at = models.DateTimeField(db_comment="When the call asks again")

    class Meta(OnPostgreSQL):
        db_table = "durable_rate_waiter"
        default_permissions = ()
        constraints = [models.UniqueConstraint(fields=["call"], name="durable_rate_waiter_call")]
        indexes = [
            models.Index(fields=["key", "id"], name="durable_rate_waiter_line"),
            models.Index(fields=["workflow_id"], name="durable_rate_waiter_run"),
        ]

    def __str__(self) -> str:
        return f"{self.key} {self.step}"
