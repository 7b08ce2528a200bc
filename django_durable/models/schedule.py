"""The table of schedules, which start workflows at set times."""

from collections.abc import Callable, Mapping
from datetime import datetime, timedelta
from typing import Any

from django.core.exceptions import ValidationError
from django.db import models
from django.db.models import F, Q
from django.db.models.functions import Now
from django.utils.translation import gettext_lazy as _

from django_durable.core.options import EARLIEST, LATEST, CreatedVia, Options, list_options
from django_durable.core.validators import check_identifier, check_optional_duration, invalid, is_number
from django_durable.database.statements import aware
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.models.base import OnPostgreSQL, PinnedQuerySet, Settable
from django_durable.models.fields import KeyField
from django_durable.models.queue import DEFAULT_QUEUE
lazy from django_durable.core.cron import LONGEST_NAME, Times, build_times
lazy from django_durable.core.cron_lines import read_cron
lazy from django_durable.core.instants import time_zone

OPTIONS = tuple(name for name in list_options(CreatedVia.SCHEDULE) if name != "queue")  # It has a column.


class Schedule(Settable):
    """One schedule: a cron expression in a time zone, or an interval."""

    class CatchUp(models.TextChoices):
        NONE = "none", _("Skip what was missed")
        LATEST = "latest", _("Start the latest run that was missed")
        ALL = "all", _("Start every run that was missed")

    name = KeyField(_("name"), primary_key=True)
    workflow = models.TextField(_("workflow"), db_comment="Registered name of the workflow function")
    queue = models.TextField(null=True, blank=True)
    cron = models.TextField(_("cron"), null=True, blank=True)
    interval = models.DurationField(_("interval"), null=True, blank=True)
    origin = models.DateTimeField(
        null=True, editable=False, db_comment="Instant from which the interval counts; null: 1970"
    )
    zone = models.TextField(_("zone"), default="UTC")
    input = models.TextField()
    parameters = models.JSONField(
        null=True, editable=False, db_comment="Names of the positional arguments when the input was written"
    )
    serialization = models.TextField(default="json")
    options = models.JSONField(
        default=dict, blank=True, db_comment="Options of each run, as using() takes them; lengths in seconds"
    )
    inherited = models.JSONField(
        null=True,
        editable=False,
        db_comment="Of a task: its decorator's options when the row was written",
    )
    templates = models.JSONField(
        null=True,
        editable=False,
        db_comment="Of a task: the options of using() from which its keys were derived",
    )
    catch_up = models.TextField(_("catch up"), choices=CatchUp.choices, default=CatchUp.LATEST)
    jitter = models.DurationField(_("jitter"), null=True, blank=True)
    paused_at = models.DateTimeField(null=True, blank=True, editable=False)
    starts_after = models.DateTimeField(
        db_default=Now(),
        editable=False,
        db_comment="When its timing last changed; only later occurrences get a run",
    )
    next_at = models.DateTimeField(
        null=True, editable=False, db_comment="Next occurrence; null: to be worked out by the next worker"
    )
    last_fired_at = models.DateTimeField(
        _("last fired at"), null=True, editable=False, db_comment="Last occurrence with a run"
    )
    problem = models.TextField(_("problem"), null=True, editable=False, db_comment="Why it cannot fire")
    code_owned = models.BooleanField(default=False, editable=False)
    removed_at = models.DateTimeField(
        null=True,
        editable=False,
        db_comment="When migrate missed its declaration, but kept it for running workers",
    )
    created_at = models.DateTimeField(auto_now_add=True)
    updated_at = models.DateTimeField(auto_now=True)

    objects = PinnedQuerySet["Schedule"].as_manager()

    class Meta(OnPostgreSQL):
        db_table = "durable_schedule"
        verbose_name = _("schedule")
        verbose_name_plural = _("schedules")
        ordering = ["name"]
        indexes = [
            models.Index(
                F("next_at").asc(nulls_first=True),
                F("starts_after"),  # bounds the search for schedules whose `next_at` is not computed yet
                condition=Q(paused_at__isnull=True, problem__isnull=True),
                name="durable_schedule_next",
            ),
        ]
        constraints = [
            models.CheckConstraint(
                condition=Q(cron__isnull=False, interval__isnull=True)
                | Q(cron__isnull=True, interval__isnull=False),
                name="durable_schedule_cron_or_interval",
            ),
            models.CheckConstraint(
                condition=Q(next_at__range=(EARLIEST, LATEST)), name="durable_schedule_next_readable"
            ),
        ]

    def __str__(self) -> str:
        return self.name

    @property
    def times(self) -> Times:
        """The object that computes when the schedule is due. Raises InvalidOption for invalid fields."""
        return build_times(self.cron, self.interval, self.zone, self.origin and aware(self.origin))

    @property
    def in_words(self) -> str:
        """When the schedule runs, in plain English, or the error message if it is invalid."""
        try:
            times = self.times
        except InvalidOption as error:
            return str(error)
        return times.in_words()

    @property
    def queue_of_runs(self) -> str:
        """The queue that its runs go to. Unless `using()` has set one, it follows the decorator."""
        is_inherited = self.queue == (self.inherited or {}).get("queue") and workflows.knows(self.workflow)
        return (workflows.get(self.workflow).options.queue if is_inherited else self.queue) or DEFAULT_QUEUE

    @property
    def skipped_since(self) -> datetime | None:
        """The first occurrence that was skipped after the last run, or None if there is none.

        Pausing the schedule or changing its times resets this.
        """
        if self.next_at is None:
            return None
        last = max(self.starts_after, self.last_fired_at or self.starts_after)
        try:
            following = self.times.after(aware(last))
        except InvalidOption:
            return None
        # The scheduler has dealt with every occurrence before `next_at`.
        return following if following < aware(self.next_at) else None

    def measure_delay(self, now: datetime) -> timedelta:
        """Return how long before `now` the schedule should have started its next run."""
        try:
            # A new, edited or resumed schedule has no `next_at` until a worker processes it.
            last = max(self.starts_after, self.last_fired_at or self.starts_after)
            due = self.next_at or self.times.after(aware(last))
        except InvalidOption:  # The worker that finds it records the problem.
            return timedelta(0)
        return aware(now) - aware(due)

    def clean(self) -> None:
        self.cron, self.queue = self.cron or None, self.queue or None  # Forms submit empty strings.
        errors = {}
        for field, check in CHECKS.items():
            try:
                check(self)
            except (InvalidIdentifier, InvalidOption) as error:
                errors[field] = str(error)
        if errors:
            raise ValidationError(errors)


def _clean_times(row: Schedule) -> None:
    """Raise InvalidOption unless the schedule has either a valid cron expression or a valid interval."""
    if row.cron is None and row.interval is None:
        raise InvalidOption("a schedule needs a cron expression or an interval")
    if row.cron is not None and row.interval is not None:
        raise InvalidOption("a cron expression and an interval are mutually exclusive; set only one")
    row.cron = row.cron and read_cron(row.cron)
    build_times(row.cron, row.interval, "UTC")  # An invalid time zone is reported separately.


def _clean_zone(row: Schedule) -> None:
    row.zone = time_zone(row.zone).key


CHECKS: dict[str, Callable[[Schedule], object]] = {
    "name": lambda row: check_identifier("schedule name", row.name, max_bytes=LONGEST_NAME),
    "queue": lambda row: check_identifier("queue name", row.queue, optional=True),
    "cron": _clean_times,
    "zone": _clean_zone,
    "jitter": lambda row: check_optional_duration("jitter", row.jitter),
    "options": lambda row: run_options(row.options),
}


def run_options(given: object) -> Options:
    """Return the options for each run of a schedule. Raise InvalidOption if they are invalid."""
    if not isinstance(given, Mapping):
        raise invalid("options", "a dict", given)
    if unknown := sorted(given.keys() - OPTIONS):
        raise InvalidOption(
            f"a schedule has no option {', '.join(unknown)}. Its options are {', '.join(OPTIONS)}"
        )
    return Options(**load_options(given))


def load_options(stored: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the JSON of a schedule's options to keywords of `Options`, where `keep` can't be a number."""
    keep = stored.get("keep")
    return {**stored, "keep": check_optional_duration("keep", keep)} if is_number(keep) else {**stored}
