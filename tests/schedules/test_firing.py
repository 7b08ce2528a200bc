"""A due schedule starts exactly one run, and a broken schedule doesn't block the others."""

import random
import re
from datetime import UTC, datetime, timedelta

import pytest
from django.db import IntegrityError, connection, transaction
from django.test.utils import CaptureQueriesContext

from django_durable import control, schedule, schedules, workflow
from django_durable.exceptions import (
    Deduplicated,
    DurableError,
    InvalidOption,
    InvalidSchedule,
    UnknownWorkflow,
)
from django_durable.models import Queue, Schedule, WorkflowStatus
from django_durable.runs import enqueue
from django_durable.schedules.declare import declared
from django_durable.schedules.firing import Scheduler
from django_durable.schedules.sync import sync, sync_after_migrate
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.services.maintenance import MaintenanceTimer
from tests.support.sent_statements import texts
from tests.support.throttles import allow_notifications
from tests.support.waiting import until

pytestmark = pytest.mark.django_db

HOURLY = "0 * * * *"


@pytest.fixture
def report():
    @workflow(name="shop.report", schedulable=True, priority=3)
    def report(team: str = "all") -> str:
        return f"{team} {schedules.occurrence()}"

    return report


def ago(**length: float) -> datetime:
    return datetime.now(UTC) - timedelta(**length)


def due_since(name: str, instant: datetime) -> None:
    """As if no worker had looked since then."""
    Schedule.objects.filter(pk=name).update(next_at=instant)


def ids() -> list[str]:
    return list(WorkflowStatus.objects.order_by("seq").values_list("id", flat=True))


def hours(since: datetime) -> list[datetime]:
    first = since.replace(minute=0, second=0, microsecond=0)
    return [
        first + timedelta(hours=hour) for hour in range((datetime.now(UTC) - first) // timedelta(hours=1) + 1)
    ]


def test_a_scheduled_run_gets_its_schedule_name_and_scheduled_time(report, drain):
    schedules.set("nightly", report.using(queue="default"), cron=HOURLY, timezone="UTC", args=["ops"])
    Scheduler("default").run_once()
    assert ids() == []  # the first occurrence is still to come
    [*_, hour] = hours(ago(hours=0))
    due_since("nightly", hour)
    assert Scheduler("default").run_once() == 1
    run = WorkflowStatus.objects.get()
    assert run.id == f"sched-nightly-{hour:%Y-%m-%dT%H:%M:%SZ}"
    assert (run.schedule_name, run.name, run.priority) == ("nightly", "shop.report", 3)
    drain()
    run.refresh_from_db()
    assert run.output == f'"ops {hour}"'
    row = Schedule.objects.get()
    assert (row.last_fired_at, row.next_at) == (hour, hour + timedelta(hours=1))


def test_schedules_work_when_use_tz_is_false(report, settings):
    settings.USE_TZ, settings.TIME_ZONE = False, "Asia/Kolkata"
    schedules.set("nightly", report, cron="0 3 * * *")
    Scheduler("default").run_once()
    assert f"{Schedule.objects.get().next_at:%H:%M}" == "03:00"
    due_since("nightly", ago(days=1, minutes=1))
    Scheduler("default").run_once()
    assert len(ids()) == 1
    assert f"{schedules.next_times('nightly')[0]:%H:%M %Z}" == "03:00 IST"


def test_an_occurrence_creates_only_one_run_even_if_it_becomes_due_again(report):
    schedules.set("nightly", report, cron=HOURLY)
    [*_, hour] = hours(ago(hours=0))
    for _ in range(2):
        due_since("nightly", hour)
        Scheduler("default").run_once()
    assert len(ids()) == 1


@pytest.mark.parametrize(("catch_up", "late"), [("none", 0), ("latest", 1), ("all", 6)])
def test_missed_occurrences_follow_the_catch_up_option(report, catch_up, late):
    latest = ago(minutes=30).replace(second=0, microsecond=0)  # so that none is on time
    schedules.set("nightly", report, cron=f"{latest.minute} * * * *", timezone="UTC", catch_up=catch_up)
    missed = [latest - timedelta(hours=hours) for hours in range(5, -1, -1)]
    due_since("nightly", missed[0])
    Scheduler("default").run_once()
    wanted = {"none": [], "latest": missed[-1:], "all": missed}[catch_up]
    assert ids() == [f"sched-nightly-{occurrence:%Y-%m-%dT%H:%M:%SZ}" for occurrence in wanted]
    assert len(wanted) == late
    assert Schedule.objects.get().next_at > datetime.now(UTC)


def test_updating_a_schedule_keeps_the_options_and_arguments_that_are_not_given(report):
    schedules.set("nightly", report.using(priority=9), cron=HOURLY, args=["ops"])
    row = schedules.set("nightly", "shop.report", cron="30 * * * *")
    assert (row.options, row.input) == ({"priority": 9}, Schedule.objects.get().input)
    assert "ops" in row.input


def test_updating_a_schedules_time_zone_moves_its_times_and_keeps_its_catch_up_option(report):
    schedules.set("nightly", report, cron="0 19 * * *", timezone="America/New_York")
    schedules.set("nightly", catch_up="all")
    schedules.set("nightly", timezone="Asia/Tokyo")
    (due_at,) = schedules.next_times("nightly", 1)
    assert (f"{due_at:%H:%M%z}", Schedule.objects.get().catch_up) == ("19:00+0900", "all")


def test_updating_a_schedules_args_keeps_its_kwargs_and_vice_versa(drain):
    report = workflow(name="test.team_report", schedulable=True)(lambda team="all", days=1: [team, days])
    schedules.set("weekly", report, every=60, args=["ops"])
    found = []
    for change in ({"kwargs": {"days": 7}}, {"args": ["web"]}, {"args": []}):
        schedules.set("weekly", **change)
        run = schedules.run_now("weekly")
        drain()
        found.append(run.result())
    assert found == [["ops", 7], ["web", 7], ["all", 7]]


@pytest.mark.parametrize(
    ("given", "why"),
    [
        ({"every": "5M"}, "ambiguous"),
        ({"every": 0.5}, "from one second"),
        ({"every": 60, "catch_up": "some"}, "none, latest, all"),
        ({"cron": "0 25 * * *"}, "Bad hour"),
    ],
)
def test_setting_an_invalid_schedule_raises_an_error_that_gives_the_reason(report, given, why):
    with pytest.raises(DurableError, match=why):
        schedules.set("nightly", report, **given)


def test_a_schedule_creates_the_queue_of_its_runs_if_it_is_missing(report, settings):
    settings.DURABLE = {"QUEUES": {"slow": {"concurrency": 1}}}
    for queue in ("slow", "new"):
        schedules.set(queue, report.using(queue=queue), cron=HOURLY)
        schedules.run_now(queue)
    assert dict(Queue.objects.exclude(name="default").values_list("name", "concurrency")) == {
        "slow": 1,
        "new": None,
    }


def test_occurrences_missed_during_a_pause_are_not_caught_up(report):
    schedules.set("nightly", report, cron=HOURLY, catch_up="all")
    due_since("nightly", ago(days=3))
    assert schedules.pause("nightly")
    assert not schedules.pause("nightly")
    assert Scheduler("default").run_once() == 0
    assert schedules.resume("nightly")
    Scheduler("default").run_once()
    assert ids() == []
    assert Schedule.objects.get().next_at > datetime.now(UTC)


@pytest.mark.django_db(transaction=True)
def test_setting_or_resuming_a_schedule_notifies_workers(report, monkeypatch):
    allow_notifications(monkeypatch)
    for change in (
        lambda: schedules.set("nightly", report, cron=HOURLY),
        lambda: schedules.pause("nightly") and schedules.resume("nightly"),
    ):
        with CaptureQueriesContext(connection) as sent:
            change()
        assert [text for text in texts(sent) if "pg_notify" in text]


def test_the_scheduler_recomputes_the_next_run_time_after_a_queryset_update_of_the_cron(report):
    schedules.set("nightly", report, cron=HOURLY)
    Scheduler("default").run_once()
    Schedule.objects.filter(pk="nightly").update(cron="0 0 1 1 *", zone="Asia/Tokyo")
    assert MaintenanceTimer("default").next_due().schedule <= 0
    Scheduler("default").run_once()
    assert f"{Schedule.objects.get().next_at:%m-%d %H:%M}" == "12-31 15:00"


def test_the_scheduler_skips_an_invalid_schedule_until_it_is_fixed_and_still_runs_the_others(report, caplog):
    [*_, hour] = hours(ago(hours=0))
    for name in ("bad", "good"):
        schedules.set(name, report, cron=HOURLY)
    Schedule.objects.filter(pk="bad").update(cron="0 0 31 2 *")
    due_since("good", hour)
    Scheduler("default").run_once()
    assert [run.schedule_name for run in WorkflowStatus.objects.all()] == ["good"]
    assert "cannot be read" in Schedule.objects.get(pk="bad").problem
    assert "'bad' is invalid" in caplog.text
    assert Scheduler("default").run_once() == 0
    schedules.set("bad", cron=HOURLY)
    assert Scheduler("default").run_once() == 1
    assert Schedule.objects.get(pk="bad").problem is None


def test_a_schedule_whose_enqueue_raises_is_postponed_without_blocking_others(report, monkeypatch, caplog):
    @workflow(name="shop.other", schedulable=True)
    def other() -> None: ...

    [*_, hour] = hours(ago(hours=0))
    schedules.set("a-bad", other, cron=HOURLY)
    schedules.set("good", report, cron=HOURLY)
    Schedule.objects.update(next_at=hour)
    insert = enqueue._insert

    def fail(statement, params, *more, **kept):
        if params["name"] == "shop.other":
            raise RuntimeError("the hook of a project")
        return insert(statement, params, *more, **kept)

    monkeypatch.setattr(enqueue, "_insert", fail)
    scheduler = Scheduler("default")
    scheduler.run_once()
    assert [run.schedule_name for run in WorkflowStatus.objects.all()] == ["good"]
    assert "'a-bad'" in caplog.text
    assert scheduler.run_once() == 0
    assert MaintenanceTimer("default").next_due().schedule < 0  # another worker tries
    monkeypatch.undo()
    Scheduler("default").run_once()
    assert len(ids()) == 2


def test_a_schedule_starts_only_workflows_that_are_marked_schedulable():
    @workflow(name="shop.closed")
    def closed() -> None: ...

    for name, error in {"shop.closed": InvalidSchedule, "os.system": UnknownWorkflow}.items():
        with pytest.raises(error):
            schedules.set("sly", name, cron=HOURLY)
        Schedule.objects.create(name=name, workflow=name, cron=HOURLY, input="{}", next_at=ago(hours=1))
    assert MaintenanceTimer("default").next_due().schedule is None
    assert Scheduler("default").run_once() == 0
    assert ids() == []


def test_a_database_constraint_rejects_a_next_run_time_in_the_year_9999(report):
    schedules.set("nightly", report, cron=HOURLY)
    with pytest.raises(IntegrityError), transaction.atomic():
        Schedule.objects.filter(pk="nightly").update(next_at=datetime(9999, 1, 1, tzinfo=UTC))


def test_a_scheduled_run_is_delayed_by_at_most_its_jitter(report):
    random.seed(0)  # A very short delay would already be over.
    schedules.set("nightly", report, cron=HOURLY, jitter=timedelta(days=9))
    [*_, hour] = hours(ago(hours=0))
    due_since("nightly", hour)
    Scheduler("default").run_once()
    assert hour < WorkflowStatus.objects.get().delay_until < hour + timedelta(days=9)


def test_a_deduplication_id_keeps_runs_of_a_slow_schedule_from_piling_up(report):
    schedules.set("nightly", report.using(deduplication_id="nightly"), cron=HOURLY)
    schedules.run_now("nightly")
    due_since("nightly", ago(hours=3))
    Scheduler("default").run_once()
    assert len(ids()) == 1


def test_running_a_schedule_manually_raises_with_the_id_of_an_unfinished_duplicate(report):
    schedules.set("nightly", report.using(deduplication_id="nightly"), cron=HOURLY)
    first = schedules.run_now("nightly")
    with pytest.raises(Deduplicated, match=re.escape(first.id)):
        schedules.run_now("nightly")
    first.cancel()
    assert schedules.run_now("nightly").status == "ENQUEUED"


def test_a_declared_schedule_of_a_workflow_has_the_deduplication_id_from_using(report):
    schedule(every=300)(report.using(deduplication_id="report"))
    schedules.run_now("shop.report")
    with pytest.raises(Deduplicated):
        schedules.run_now("shop.report")


def test_declared_schedules_are_synced_with_the_code(report):
    schedule(cron=HOURLY, name="one", args=["ops"])(report)
    schedule(every=timedelta(minutes=5), name="two")(report)
    assert sync("default") == 2
    assert sync("default") == 0
    schedules.pause("one")
    del declared["one"]
    schedule(cron="0 3 * * *", name="one", timezone="Asia/Tokyo")(report)
    assert sync("default") == 1
    row = Schedule.objects.get(pk="one")
    assert (row.cron, row.zone, row.code_owned) == ("0 3 * * *", "Asia/Tokyo", True)
    assert row.paused_at is not None
    with pytest.raises(InvalidSchedule, match="@schedule"):
        schedules.set("one", cron=HOURLY)


def test_a_schedule_removed_from_the_code_stops_and_is_deleted_by_the_next_migrate(report):
    schedule(cron=HOURLY)(report)
    sync("default")
    due_since("shop.report", ago(hours=1))
    declared.clear()
    assert Scheduler("default").run_once() == 0
    assert MaintenanceTimer("default").next_due().schedule is None
    sync_after_migrate(using="default")
    assert not Schedule.objects.exists()


def test_a_declared_schedule_can_be_deleted_only_after_it_is_removed_from_the_code(report):
    schedule(cron=HOURLY)(report)
    sync("default")
    with pytest.raises(InvalidSchedule, match="@schedule"):
        schedules.delete("shop.report")
    declared.clear()
    assert schedules.delete("shop.report")


def test_a_worker_can_be_configured_not_to_fire_schedules(report):
    schedules.set("nightly", report, cron=HOURLY)
    assert MaintenanceTimer("default").next_due().schedule <= 0
    assert MaintenanceTimer("default", schedules=False).next_due().schedule is None


def test_a_scheduled_run_replays_without_a_mismatch(report, drain):
    schedules.set("nightly", report, cron=HOURLY)
    due_since("nightly", hours(ago(hours=0))[-1])
    Scheduler("default").run_once()
    drain()
    assert control.replay(WorkflowStatus.objects.get().id).fits


def test_a_declared_schedule_delays_its_run_by_at_most_its_jitter(report):
    random.seed(0)  # A very short delay would already be over.
    schedule(name="nightly", cron=HOURLY, jitter=timedelta(days=9))(report)
    sync("default")
    [*_, hour] = hours(ago(hours=0))
    due_since("nightly", hour)
    Scheduler("default").run_once()
    assert hour < WorkflowStatus.objects.get().delay_until < hour + timedelta(days=9)


def test_pause_resume_and_delete_return_whether_they_changed_the_schedule(report):
    schedules.set("nightly", report, cron=HOURLY)
    for change in (schedules.pause, schedules.resume, schedules.delete):
        assert [change("nightly"), change("nightly")] == [True, False]


def test_deleting_a_schedule_keeps_its_runs(report, drain):
    schedules.set("nightly", report, cron=HOURLY)
    run = schedules.run_now("nightly")
    schedules.delete("nightly")
    drain()
    assert run.status == "SUCCESS"


def test_a_declared_schedule_cannot_be_deleted(report):
    schedule(name="nightly", cron=HOURLY)(report)
    sync("default")
    with pytest.raises(InvalidSchedule):
        schedules.delete("nightly")
    assert Schedule.objects.filter(name="nightly").exists()


def test_an_interval_refuses_a_time_zone_that_it_would_ignore(report):
    schedules.set("hourly", report, every=3600, timezone="UTC")
    for refused in (
        lambda: schedules.set("daily", report, every=86400, timezone="Asia/Tokyo"),
        lambda: schedules.set("hourly", timezone="Asia/Tokyo"),
        lambda: schedule(every=86400, timezone="Asia/Tokyo")(report),
    ):
        with pytest.raises(InvalidOption, match="doesn't follow a time zone"):
            refused()
    assert list(Schedule.objects.values_list("name", "zone")) == [("hourly", "UTC")]


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize(
    "times",
    [
        ["2025-03-29T01:30", "2025-03-30T01:00", "2025-03-31T00:30"],  # The second day has no 02:30.
        ["2025-10-25T00:30", "2025-10-26T00:30", "2025-10-27T01:30"],  # The second day has it twice.
    ],
)
def test_a_worker_fires_a_schedule_once_a_day_across_a_change_of_the_clocks(report, times):
    expected = [datetime.fromisoformat(f"{time}Z") for time in times]
    schedules.set("nightly", report, cron="30 2 * 3,10 *", timezone="Europe/Berlin", catch_up="all")
    due_since("nightly", expected[0])
    runs = WorkflowStatus.objects.filter(pk__lte=f"sched-nightly-{times[-1][:10]}T99").order_by("pk")
    worker = BackgroundWorker(slots=1)
    worker.start()
    try:
        until(lambda: runs.exists() and not runs.filter(completed_at=None).exists())
    finally:
        worker.stop()
    assert [run.output for run in runs] == [f'"all {time}"' for time in expected]
