"""The models for queues, and for the order of runs that must execute one at a time."""

from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

from asgiref.sync import sync_to_async
from django.core.exceptions import ValidationError
from django.core.validators import MaxValueValidator, MinValueValidator
from django.db import models
from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from django_durable.core import compat
from django_durable.core.validators import check_identifier, mark_alters_data
from django_durable.database import routing
from django_durable.database.statements import ClockTimestamp
from django_durable.exceptions import InvalidIdentifier
from django_durable.models.base import (
    Declarable,
    OnPostgreSQL,
    SettableQuerySet,
    at_least_one,
    complete_rate,
    valid_period,
)
from django_durable.models.fields import KeyField
from django_durable.models.limit import wake_waiters
from django_durable.planner.limits import (
    COUNTS,
    LIMITS,
    PERIODS,
    QueueLimits,
    partition_bucket,
    queue_bucket,
    validate_queue_limits,
)

DEFAULT_QUEUE = "default"
SHORTEST_POLL, LONGEST_POLL = 0.01, 86_400  # seconds

BY_LIMIT_KEY = "limit"  # A trigger appends the run's limit key to this value of TURN_HEADER.
AWAITING_TURN = datetime(9800, 1, 1, tzinfo=UTC)  # the `delay_until` of a run that waits for its turn


def _at_least_one(verbose_name: Any, help_text: Any) -> models.IntegerField[int | None, int | None]:
    return models.IntegerField(
        verbose_name, null=True, blank=True, validators=[MinValueValidator(1)], help_text=help_text
    )


def validate_name(value: str) -> None:
    try:
        check_identifier("queue name", value)
    except InvalidIdentifier as error:
        raise ValidationError(str(error)) from error


class QueueQuerySet(SettableQuerySet["Queue"]):
    def for_queue(self, name: str) -> QueueQuerySet:
        """Return this queryset on the queue's database, unless the caller has chosen a database."""
        check_identifier("queue name", name)
        return self.using(compat.get_explicit_database(self) or routing.pinned() or routing.for_enqueue(name))

    def set(self, name: str, /, **limits: Any) -> Queue:
        """Create a queue, or update the given limits and options. Pass None to remove a limit.

        Periods are timedeltas or numbers of seconds. Workers apply the change as soon as it is committed.

        Raises:
            InvalidLimit: A value is invalid, or the queue is declared in `DURABLE["QUEUES"]`.

        Example::

            Queue.objects.set("exports", concurrency=2)
        """
        return self.for_queue(name).upsert(name, limits)

    async def aset(self, name: str, /, **limits: Any) -> Queue:
        """The async version of `set()`."""
        return await sync_to_async(self.set)(name, **limits)

    def clear(self, name: str) -> bool:
        """Remove a queue's limits, keeping its other options. Return whether it had any limits."""
        row = self.for_queue(name).filter(pk=name).first()
        had_limits = row is not None and row.has_limits
        if had_limits:
            self.for_queue(name).upsert(name, dict.fromkeys(LIMITS))
        return had_limits

    async def aclear(self, name: str) -> bool:
        """The async version of `clear()`."""
        return await sync_to_async(self.clear)(name)

    def pause(self) -> int:
        return self.filter(paused_at__isnull=True).update(paused_at=ClockTimestamp())

    def unpause(self) -> int:
        return self.filter(paused_at__isnull=False).update(paused_at=None)


mark_alters_data(QueueQuerySet, "set", "clear", "pause", "unpause")


if TYPE_CHECKING:
    # pyright can't see the methods that from_queryset() copies.
    class QueueManager(models.Manager["Queue", QueueQuerySet], QueueQuerySet): ...  # type: ignore[misc]
else:

    class QueueManager(models.Manager.from_queryset(QueueQuerySet)):
        pass


class Queue(Declarable):
    """One queue. If a run's queue has no row, the run waits until the row is created."""

    name = KeyField(_("name"), primary_key=True, validators=[validate_name])
    concurrency = _at_least_one(
        _("concurrency"), _("The maximum number of concurrent runs across all workers.")
    )
    worker_concurrency = _at_least_one(
        _("worker concurrency"), _("The maximum number of concurrent runs on each worker.")
    )
    rate_limit = _at_least_one(
        _("rate limit"), _("The maximum number of runs that can start in one rate period.")
    )
    rate_period = models.DurationField(
        _("rate period"), null=True, blank=True, help_text=_("For example, 90s, 15m or 1h30m.")
    )
    partition_concurrency = _at_least_one(
        _("partition concurrency"), _("The maximum number of concurrent runs for each partition key.")
    )
    partition_worker_concurrency = _at_least_one(
        _("partition worker concurrency"),
        _("The maximum number of concurrent runs for each partition key on each worker."),
    )
    partition_rate_limit = _at_least_one(
        _("partition rate limit"),
        _("The maximum number of runs that can start in one period for each partition key."),
    )
    partition_rate_period = models.DurationField(_("partition rate period"), null=True, blank=True)
    fair = models.BooleanField(
        _("fair"),
        default=False,
        help_text=_(
            "Share the queue evenly among partition keys or limit keys, so that no key holds up the others."
        ),
    )
    paused_at = models.DateTimeField(null=True, blank=True, editable=False)
    polling_interval = models.FloatField(
        _("polling interval"),
        null=True,
        blank=True,
        validators=[MinValueValidator(SHORTEST_POLL), MaxValueValidator(LONGEST_POLL)],
        help_text=_("In seconds. Leave it empty to use the default."),
    )
    waiting_holds_slot = models.BooleanField(
        _("waiting holds slot"),
        default=True,
        help_text=_("Runs that are sleeping or waiting for a message still count toward the limits."),
    )
    code_owned = models.BooleanField(default=False, editable=False)
    created_at = models.DateTimeField(auto_now_add=True)
    updated_at = models.DateTimeField(auto_now=True)

    objects = QueueManager()
    setting = "QUEUES"

    class Meta(OnPostgreSQL):
        db_table = "durable_queue"
        verbose_name = _("queue")
        verbose_name_plural = _("queues")
        ordering = ["name"]
        constraints = [
            *at_least_one("durable_queue", *COUNTS),
            *(complete_rate(f"durable_queue_whole_{rate}", rate, period) for rate, period in PERIODS.items()),
            *(valid_period("durable_queue", period) for period in PERIODS.values()),
            models.CheckConstraint(
                condition=models.Q(polling_interval__range=(SHORTEST_POLL, LONGEST_POLL)),
                name="durable_queue_polls_at_times",
            ),
        ]
        permissions = [("pause_queue", "Can pause and unpause queues")]

    def __str__(self) -> str:
        return self.name

    def save(self, *, using: str | None = None, **options: Any) -> None:
        is_new = self._state.adding
        super().save(using=using, **options)
        if not is_new:
            wake_waiters([queue_bucket(self.name), partition_bucket(self.name, "*")], str(self._state.db))

    @property
    def as_limits(self) -> QueueLimits:
        """The queue's limits and options, for the code that chooses which runs to claim."""
        limits = {limit: getattr(self, limit) for limit in LIMITS}
        return QueueLimits(**limits, fair=self.fair, paused=self.paused_at is not None)

    @property
    def has_limits(self) -> bool:
        return any(getattr(self, limit) is not None for limit in LIMITS)

    def clean(self) -> None:
        if faults := validate_queue_limits(self.as_limits):
            raise ValidationError(faults)


class Turn(models.Model):
    """A run's position in a line of runs that must execute one at a time, such as one customer's jobs.

    See docs/adr/0011-turns.md.
    """

    # Triggers write these rows. A stopped run's row remains until a worker has let the next run start.
    pk = models.CompositePrimaryKey("workflow_id", "key")
    workflow_id = models.TextField()
    key = models.TextField(db_comment="The runs of one key execute one at a time")
    state = models.TextField(db_comment="waiting, current or left")
    position = models.BigIntegerField(db_comment="The lowest waiting one is next")
    change_seq = models.BigIntegerField(
        null=True, db_comment="Order of changes; null once a worker has checked the key"
    )
    granted_at = models.DateTimeField(null=True, db_comment="When a worker gave it the turn")

    class Meta(OnPostgreSQL):
        db_table = "durable_turn"
        default_permissions = ()
        indexes = [
            models.Index(
                fields=["key", "state", "position"], condition=~Q(state="left"), name="durable_turn_order"
            ),
            models.Index(
                fields=["change_seq"], condition=Q(change_seq__isnull=False), name="durable_turn_changed"
            ),
        ]

    def __str__(self) -> str:
        return f"{self.key} {self.workflow_id}"
