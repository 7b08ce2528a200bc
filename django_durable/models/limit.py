"""Limits that apply to all runs with the same limit key, across queues and workers."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta
from typing import Any, NamedTuple, Self

from asgiref.sync import sync_to_async
from django.core.exceptions import ValidationError
from django.core.validators import MinValueValidator
from django.db import models
from django.db.models import Count, OuterRef, Q, Value
from django.db.models.functions import Concat, Now
from django.utils.translation import gettext_lazy as _

from django_durable.core.validators import check_identifier, mark_alters_data
from django_durable.database.statements import Seconds
from django_durable.exceptions import InvalidIdentifier, InvalidLimit
from django_durable.exceptions.messages import quoted
from django_durable.models.base import (
    OnPostgreSQL,
    Settable,
    SettableQuerySet,
    at_least_one,
    counted,
    valid_period,
)
from django_durable.models.fields import KeyField
from django_durable.models.workflow import WorkflowStatus
from django_durable.planner.limits import ScopeLimits, limit_bucket, validate_period


def validate_key(value: str) -> None:
    try:
        check_identifier("limit key", value)
    except InvalidIdentifier as error:
        raise ValidationError(str(error)) from error


class LimitInUse(NamedTuple):
    """A limit and its current usage. `waiting` is the number of queued runs with its key."""

    key: str
    max_running: int | None
    running: int
    max_starts: int | None
    window: timedelta | None
    starts: int
    waiting: int


class LimitQuerySet(SettableQuerySet["Limit"]):
    def set(self, key: str, /, **limits: Any) -> Limit:
        """Create or update the limit of a key.

        `max_running` limits the runs in flight. `max_starts` limits the starts in each window of length
        `per`, which is a timedelta or a number of seconds. Omitted values are left unchanged, and None
        removes a value.

        The change applies from the first claim after it commits. Raise InvalidLimit if a value is invalid.
        """
        check_identifier("limit key", key)
        if "per" in limits and "window" in limits:
            raise InvalidLimit(f"limit {key!r}", "per and window are mutually exclusive; pass only one")
        if "per" in limits:
            limits["window"] = limits.pop("per")
        return self.upsert(key, limits)

    async def aset(self, key: str, /, **limits: Any) -> Limit:
        """The async version of `set()`."""
        return await sync_to_async(self.set)(key, **limits)

    def clear(self, key: str) -> bool:
        """Remove the limit of a key, and return whether it had one."""
        return bool(self.here.filter(pk=check_identifier("limit key", key)).delete()[0])

    async def aclear(self, key: str) -> bool:
        """The async version of `clear()`."""
        return await sync_to_async(self.clear)(key)

    def with_rate(self) -> Self:
        return self.filter(max_starts__isnull=False)

    def with_usage(self) -> models.QuerySet[Any]:
        """Annotate each limit with its runs in flight (`running`) and the `starts` in its window."""
        runs = WorkflowStatus.objects.filter(limit_key=OuterRef("pk"), claim_seq__isnull=False)
        starts = RateStart.objects.filter(
            bucket=Concat(Value(limit_bucket("")), OuterRef("pk"), output_field=models.TextField()),
            started_at__gt=Now() - Seconds(OuterRef("window")),
        )
        return self.annotate(running=counted(runs, "limit_key"), starts=counted(starts, "bucket"))

    def in_use(self, keys: Iterable[str] | None = None) -> list[LimitInUse]:
        """Return the limits of these keys, or of all keys, with their usage, sorted by key.

        This scans all queued runs to count them. Raise InvalidIdentifier for an invalid key.
        """
        limits = Limit.objects.using(self.here.db).with_usage()
        if keys is not None:
            limits = limits.filter(pk__in=_check_keys(keys))
        queued = WorkflowStatus.objects.using(limits.db).filter(line__isnull=False, limit_key__isnull=False)
        waiting = dict(queued.order_by().values_list("limit_key").annotate(Count("pk")))
        return [LimitInUse(**row, waiting=waiting.get(row["key"], 0)) for row in limits.values()]

    async def ain_use(self, keys: Iterable[str] | None = None) -> list[LimitInUse]:
        """The async version of `in_use()`."""
        return await sync_to_async(self.in_use)(keys)


mark_alters_data(LimitQuerySet, "set", "clear")


def _check_keys(keys: Iterable[str]) -> list[str]:
    if isinstance(keys, str):
        raise InvalidIdentifier(
            "limit keys", f"must be a list of strings; for one key, pass [{quoted(keys)}]"
        )
    return [check_identifier("limit key", key) for key in keys]


class Limit(Settable):
    """The limit of one key. A key without a row is unlimited."""

    key = KeyField(_("key"), primary_key=True, validators=[validate_key])
    max_running = models.IntegerField(
        _("max running"),
        null=True,
        blank=True,
        validators=[MinValueValidator(1)],
        help_text=_("The maximum number of concurrent runs across all queues."),
    )
    max_starts = models.IntegerField(
        _("max starts"),
        null=True,
        blank=True,
        validators=[MinValueValidator(1)],
        help_text=_("The maximum number of runs that can start in one window."),
    )
    window = models.DurationField(
        _("window"), null=True, blank=True, help_text=_("For example, 90s, 15m or 1h30m.")
    )

    objects = LimitQuerySet.as_manager()

    class Meta(OnPostgreSQL):
        db_table = "durable_limit"
        verbose_name = _("limit")
        verbose_name_plural = _("limits")
        ordering = ["key"]
        constraints = [
            *at_least_one("durable_limit", "max_running", "max_starts"),
            valid_period("durable_limit", "window"),
            models.CheckConstraint(
                condition=Q(max_running__isnull=False) | Q(max_starts__isnull=False),
                name="durable_limit_limits_something",
            ),
            models.CheckConstraint(
                condition=Q(max_starts__isnull=True, window__isnull=True)
                | Q(max_starts__isnull=False, window__isnull=False),
                name="durable_limit_whole_rate",
            ),
        ]

    def __str__(self) -> str:
        return self.key

    @property
    def as_limits(self) -> ScopeLimits:
        return ScopeLimits(self.max_running, None, self.max_starts, self.window)

    def clean(self) -> None:
        if all(number is None for number in self.as_limits):
            raise ValidationError({"max_running": "Set max running, max starts with a window, or both."})
        if (self.max_starts is None) != (self.window is None):
            missing = "window" if self.window is None else "max_starts"
            message = "A rate needs both max starts and a window."
            raise ValidationError({missing: message})
        if self.window is not None and (fault := validate_period(self.window)):
            raise ValidationError({"window": f"The window {fault}."})


class RateStart(models.Model):
    """One start that counts toward the rate limit of a limit key, a queue or a partition."""

    id = models.BigAutoField(primary_key=True)
    bucket = models.TextField()
    started_at = models.DateTimeField()

    class Meta(OnPostgreSQL):
        db_table = "durable_rate_start"
        indexes = [models.Index(fields=["bucket", "started_at"], name="durable_rate_window")]

    def __str__(self) -> str:
        return f"{self.bucket} {self.started_at}"
