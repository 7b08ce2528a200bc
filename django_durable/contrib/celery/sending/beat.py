"""Replaces `celery beat` by declaring a django_durable schedule for each entry of `beat_schedule`.

When a schedule fires, it sends the entry's task through Celery, so task routes apply as usual.
"""

import logging
from concurrent.futures import Future
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from typing import Any

from celery import schedules
from celery.app.defaults import DEFAULTS
from celery.beat import ScheduleEntry, Scheduler, SchedulingError

from django_durable import schedule, step, workflow
from django_durable.contrib.celery.executing import runs
from django_durable.contrib.celery.messages import HIGHEST_PRIORITY
from django_durable.contrib.celery.project import get_app, has_transport
from django_durable.contrib.integration import CELERY_FIELDS, clock, get_run_context, list_celery_fields
from django_durable.schedules import occurrence

CLEANUP = "celery.backend_cleanup"
LONGEST_NAME = 150  # bytes. Celery names an unnamed entry after its signature, which can be much longer.
SECOND_SCHEDULER = (
    "`run_queues` already starts the tasks of beat_schedule, so they would run twice. Stop `celery beat`, or "
    "set CELERY_BEAT_SCHEDULER to a scheduler of your own to leave all entries to it."
)
TOO_LATE = "Skipped the periodic task %r for %s, because beat_cron_starting_deadline has passed."

logger = logging.getLogger("django_durable.celery")


def replaces_beat(app: Any) -> bool:
    """Return whether `run_queues` fires the app's `beat_schedule` in place of `celery beat`.

    It doesn't if the app has a custom scheduler, which may add or change entries.
    """
    return has_transport(app) and app.conf.beat_scheduler == DEFAULTS["beat_scheduler"]


def refuse_second_scheduler(sender: Any, **_: Any) -> None:
    if replaces_beat(sender.app):
        raise SystemExit(SECOND_SCHEDULER)  # Celery's signals only log other exceptions.


def list_entries(app: Any) -> dict[str, dict[str, Any]]:
    """Return the entries of `beat_schedule`, and the one that beat would add to delete old results."""
    entries = dict(app.conf.beat_schedule)
    if app.conf.result_backend and app.conf.result_expires and not app.backend.supports_autoexpire:
        entries.setdefault(CLEANUP, {"task": CLEANUP, "schedule": schedules.crontab("0", "4")})
    return entries


def get_times(entry: dict[str, Any]) -> dict[str, Any] | None:
    """Convert the timing of a `beat_schedule` entry to keyword arguments for `@schedule`.

    Return None if the entry uses neither an interval nor a crontab.
    """
    when = schedules.maybe_schedule(entry["schedule"])
    if type(when) is schedules.schedule:
        return {"every": when.run_every}
    if type(when) is not schedules.crontab:
        return None
    fields = list_celery_fields(when)
    if _has_both_days(when):
        fields[-1] = "*"
    return {"cron": " ".join(fields), "timezone": str(get_app().timezone)}


def _has_both_days(when: Any) -> bool:
    """Return whether a crontab restricts both the day of the month and the day of the week.

    Celery then fires only when both match, whereas cron fires when either does.
    """
    days = ("day_of_month", "day_of_week")
    return isinstance(when, schedules.crontab) and all(
        len(getattr(when, each)) < CELERY_FIELDS[each] for each in days
    )


def declare_schedules(app: Any) -> None:
    """Declare a schedule for each interval or crontab entry in the Celery app's `beat_schedule`.

    Other kinds of entries are skipped here, and reported by the system checks.
    """
    for name, entry in list_entries(app).items():
        if (times := get_times(entry)) is None:
            continue
        task = app.tasks.get(entry["task"])
        options = {option: getattr(task, option, None) for option in ("queue", "expires")}
        options.update(entry.get("options") or {})
        route = app.amqp.router.route(
            {key: value for key, value in options.items() if value is not None},
            entry["task"],
            entry.get("args") or (),
            entry.get("kwargs"),
            task,
        )
        # The task's own queue is the only one that is sure to have a worker.
        expires = options.get("expires")
        sender = send_entry.using(
            queue=getattr(route.get("queue"), "name", app.conf.task_default_queue),
            expires_in=expires if isinstance(expires, int | float) else None,
        )
        schedule(name=_shorten(name), args=(name,), **times)(sender)


def _shorten(name: str) -> str:
    text = name.encode()
    suffix = f" {sha256(text).hexdigest()[:12]}" if len(text) > LONGEST_NAME else ""
    return text[:LONGEST_NAME].decode(errors="ignore") + suffix


class _Sender(Scheduler):  # type: ignore[misc]
    """A Celery beat scheduler that only sends the task of one `beat_schedule` entry.

    It goes through beat's `apply_entry()`, because tools such as Sentry's cron monitors hook into that
    method.
    """

    def send(self, entry: ScheduleEntry) -> str | None:
        self.outcome: Future[str | None] = Future()
        self.apply_entry(entry)
        return self.outcome.result(timeout=0)

    def apply_async(self, *args: Any, **kwargs: Any) -> None:
        """Send the task, and save its id or the error in `self.outcome` for `send()`.

        Celery's `apply_entry()`, which calls this method, would only log them.
        """
        try:
            # A task's own apply_async() may decide to send nothing.
            task_id = getattr(super().apply_async(*args, **kwargs), "id", None)
        except SchedulingError as error:  # The engine needs the original error to recognize an outage.
            self.outcome.set_exception(error.__context__ or error)
        else:
            self.outcome.set_result(task_id)


@step(name="send", atomic=True)
def _send_entry(name: str) -> str | None:
    app = get_app()
    entry = ScheduleEntry(**{**list_entries(app)[name], "name": name, "app": app})
    if isinstance(entry.schedule, schedules.crontab) and not _is_crontab_due(entry):
        return None
    # The headers are copied, because Sentry changes them.
    headers = {**(entry.options.get("headers") or {}), "celery_beat_task": True}
    # Beat would have sent the task when the schedule fired, so `expires` and `countdown` count from then.
    context = get_run_context()
    waited = timedelta(seconds=clock.read(context.using) - context.run.created_at.timestamp())
    entry.options = {**entry.options, "headers": headers, "now": app.now().astimezone(UTC) - waited}
    return _Sender(app, lazy=True).send(entry)


def _is_crontab_due(entry: ScheduleEntry) -> bool:
    """Return whether a crontab entry whose schedule has just fired should actually send its task.

    This applies two rules of Celery's that this package's schedules lack. Both the weekday and the day of the
    month must match, and the entry must not be more than `beat_cron_starting_deadline` seconds late.
    """
    due_at = (occurrence() or datetime.now(UTC)).astimezone(entry.app.timezone)
    if _has_both_days(entry.schedule) and due_at.isoweekday() % 7 not in entry.schedule.day_of_week:
        return False
    if (deadline := entry.app.conf.beat_cron_starting_deadline) is None:
        return True
    fired_at = get_run_context().run.created_at  # The time in the queue doesn't count.
    if fired_at.timestamp() - due_at.timestamp() > deadline:
        logger.warning(TOO_LATE, entry.name, due_at, extra={"event": "celery_beat_skipped"})
        return False
    return True


# It goes ahead of a backlog, or the task would wait behind that twice, and might expire.
@workflow(name="celery.beat", priority=HIGHEST_PRIORITY, keep=runs.KEEP_OWN_RUNS)
def send_entry(name: str) -> str | None:
    """Send the task of the named `beat_schedule` entry. Return the task's id, or None if it was skipped."""
    return _send_entry(name)
