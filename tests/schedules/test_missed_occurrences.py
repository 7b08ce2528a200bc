"""Occurrences and pauses survive late workers, deploys, backfills and jitter."""

from datetime import UTC, datetime, timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.db.models import F

from django_durable import control, schedule, schedules, workflow
from django_durable.models import Queue, Schedule, WorkflowStatus
from django_durable.schedules.declare import declared
from django_durable.schedules.firing import Scheduler
from django_durable.schedules.sync import sync
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory
from tests.support.declarations import undeclare

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

DAY = timedelta(days=1)


@pytest.fixture
def report():
    @workflow(name="shop.report", schedulable=True)
    def report(team="all"):
        return schedules.occurrence()

    return report


def migrate():
    out = StringIO()
    call_command("migrate", "durable", stdout=out, skip_checks=True)
    return out.getvalue()


def fire_after(delay):
    """Let the first worker see the schedules this much later, and return the number of runs."""
    Schedule.objects.update(starts_after=F("starts_after") - delay)
    Scheduler("default").run_once()
    return WorkflowStatus.objects.count()


def paused():
    return {row.name: row.paused_at is not None for row in Schedule.objects.all()}


@pytest.mark.parametrize(("catch_up", "runs"), [("all", 3), ("latest", 1), ("none", 0)])
def test_occurrences_missed_before_any_worker_started_follow_the_catch_up_option(report, catch_up, runs):
    schedules.set("daily", report, every=DAY, catch_up=catch_up)
    assert fire_after(3 * DAY) == runs


def test_a_schedule_declared_in_code_catches_up_on_occurrences_missed_since_migrate(report):
    schedule(every=DAY, catch_up="all")(report)
    migrate()
    assert fire_after(3 * DAY) == 3


@pytest.mark.parametrize(
    ("change", "runs"),
    [
        (lambda: schedules.set("daily", every=DAY), 2),
        (lambda: Schedule.objects.update(interval=DAY), 2),
        (lambda: schedules.pause("daily") and schedules.resume("daily"), 4),
        (lambda: schedules.set("daily", args=["ops"]), 24),
    ],
    ids=["set", "update", "resume", "arguments"],
)
def test_catch_up_covers_only_occurrences_since_the_schedules_timing_last_changed(report, change, runs):
    schedules.set("daily", report, every=DAY / 2, catch_up="all")
    Schedule.objects.update(starts_after=F("starts_after") - 10 * DAY)
    change()
    assert fire_after(2 * DAY) == runs


def test_a_schedule_stays_paused_after_migrate_runs_from_code_that_does_not_declare_it(report):
    schedule(every=DAY)(report)
    schedules.pause("shop.report")
    declared.clear()
    assert "shop.report" in migrate()
    schedule(every=DAY)(report)
    assert "shop.report" not in migrate()
    assert paused() == {"shop.report": True}


def test_the_migrate_of_another_service_loses_no_occurrence_of_a_running_workers_schedule(report):
    schedule(every=DAY, catch_up="all")(report)
    migrate()
    ExecutorFactory()
    own = dict(declared)
    declared.clear()
    assert "a running worker may declare it" in migrate()
    declared.update(own)
    assert fire_after(3 * DAY) == 3


def deploy_without_the_schedule(report):
    """Migrate from code that lacks a daily schedule, while a worker that declares it is running."""
    schedule(every=DAY, catch_up="all")(report)
    migrate()
    Scheduler("default").run_once()
    ExecutorFactory()
    own = dict(declared)
    declared.clear()
    migrate()
    declared.update(own)


def let_pass(time):
    columns = ("next_at", "starts_after", "removed_at")
    Schedule.objects.update(**{column: F(column) - time for column in columns})


def start_worker():
    """Act as a worker that starts, and return the number of runs."""
    sync("default")
    Scheduler("default").run_once()
    return WorkflowStatus.objects.count()


@pytest.mark.parametrize("name", ["shop.report", "renamed"])
def test_a_restored_schedule_does_not_catch_up_on_the_time_in_which_it_was_removed(report, name):
    deploy_without_the_schedule(report)
    let_pass(timedelta(minutes=30))
    sync("default")  # The old workers overlap with the new ones.
    let_pass(21 * DAY)
    declared.clear()
    schedule(name=name, every=DAY, catch_up="all")(report)
    assert "'shop.report'" in migrate()
    assert start_worker() == 0
    let_pass(3 * DAY)  # Now it exists, but no worker runs.
    migrate()
    assert start_worker() == 3


def test_a_restored_schedule_stays_paused_if_it_was_paused_after_its_removal(report):
    deploy_without_the_schedule(report)
    schedules.pause("shop.report")
    let_pass(21 * DAY)
    migrate()
    assert paused() == {"shop.report": True}


def test_workers_catch_up_on_an_outage_that_began_with_the_migrate_of_another_service(report):
    deploy_without_the_schedule(report)
    let_pass(3 * DAY)
    assert start_worker() == 3


def test_a_deploy_loses_no_occurrence_just_after_the_migrate_of_another_service(report):
    deploy_without_the_schedule(report)
    Schedule.objects.update(next_at=F("next_at") - 2 * DAY, starts_after=F("starts_after") - 2 * DAY)
    migrate()
    assert start_worker() == 2


@pytest.mark.parametrize("sign_of_life", ["migrate", "worker"])
def test_a_deploy_that_ends_an_outage_catches_up_although_another_service_has_migrated(report, sign_of_life):
    deploy_without_the_schedule(report)
    if sign_of_life == "migrate":
        migrate()
    else:
        Schedule.objects.update(removed_at=F("removed_at") - DAY)
        sync("default")
    let_pass(3 * DAY)
    migrate()
    assert start_worker() == 3


@pytest.mark.parametrize("change", ["renamed", "abandoned", "never seen"])
def test_migrate_deletes_an_obsolete_schedule_although_workers_are_running(report, change):
    schedule(name="old", every=DAY)(report)
    migrate()
    ExecutorFactory()
    declared.clear()
    if change == "renamed":
        schedule(name="new", every=DAY)(report)
    elif change == "abandoned":
        Schedule.objects.update(next_at=datetime.now(UTC) - DAY)
    else:  # No worker has had its code, so it has no next time.
        Schedule.objects.update(starts_after=F("starts_after") - DAY)
    assert "Deleted the schedule 'old'" in migrate()


def remind(): ...


def fire_as(name):
    """Act as a worker whose code has the scheduled workflow under the name "old" or "new"."""
    declared.clear()
    undeclare("old")
    undeclare("new")
    schedule(every=DAY, catch_up="all")(workflow(name=name, aliases=["old"] if name == "new" else [])(remind))
    sync("default")
    Scheduler("default").run_once()


def turn_back(name, by):
    Schedule.objects.filter(pk=name).update(next_at=F("next_at") - by, starts_after=F("starts_after") - by)


@pytest.mark.parametrize("order", [("old", "new"), ("new", "old")])
def test_an_occurrence_gets_one_run_while_workers_with_both_names_of_its_workflow_overlap(order):
    fire_as("old")
    fire_as("new")
    turn_back("old", DAY)
    turn_back("new", DAY)
    for name in order:
        fire_as(name)
    assert WorkflowStatus.objects.get().name == order[0]
    assert all(row.next_at > datetime.now(UTC) for row in Schedule.objects.all())


def test_a_renamed_schedule_catches_up_on_the_occurrences_before_an_old_worker_restored_its_row():
    fire_as("new")
    turn_back("new", 3 * DAY)
    fire_as("old")
    turn_back("old", 2 * DAY)
    for name in ("old", "new", "old"):
        fire_as(name)
    assert sorted(WorkflowStatus.objects.values_list("name", flat=True)) == ["new", "old", "old"]
    assert Schedule.objects.get(pk="old").last_fired_at > datetime.now(UTC) - DAY


def fire_under(name, target, **options):
    """Act as a worker whose code gives the schedule this name."""
    declared.clear()
    schedule(name=name, every=DAY, catch_up="all", **options)(target)
    start_worker()


def started_by():
    return sorted(WorkflowStatus.objects.values_list("schedule_name", flat=True))


@pytest.mark.parametrize("queue", ["default", "reports"])
@pytest.mark.parametrize("order", [("old", "new"), ("new", "old")])
def test_an_occurrence_gets_one_run_while_workers_with_both_names_of_its_schedule_overlap(order, queue):
    Queue.objects.get_or_create(name=queue)
    target = workflow(name="shop.remind", queue=queue)(remind)
    fire_under("old", target)
    fire_under("new", target)
    let_pass(DAY)
    for name in order:
        fire_under(name, target)
    assert started_by() == [order[0]]
    assert {(row.last_fired_at, row.skipped_since) for row in Schedule.objects.all()} == {(today(), None)}


def test_a_schedule_with_a_new_name_starts_only_the_occurrences_that_old_workers_have_missed(report):
    fire_under("new", report)
    let_pass(DAY)
    fire_under("old", report)
    let_pass(2 * DAY)
    fire_under("old", report)
    fire_under("new", report)
    assert started_by() == ["new", "old", "old"]


@pytest.mark.parametrize("difference", ["arguments", "queue", "options"])
def test_the_schedules_of_two_services_each_get_their_run_if_the_runs_differ(difference):
    def fire_in(region):
        undeclare("shop.sync")
        queue = region if difference == "queue" else "default"
        Queue.objects.get_or_create(name=queue)
        target = workflow(name="shop.sync", queue=queue)(synchronize)
        if difference == "options":
            target = target.using(attributes={"region": region})
        fire_under(region, target, args=[region if difference == "arguments" else "all"])

    def synchronize(region): ...

    for delay in (DAY, timedelta()):
        fire_in("eu")
        fire_in("us")
        let_pass(delay)
    assert started_by() == ["eu", "us"]


def test_two_equal_schedules_in_the_same_code_each_get_their_run(report):
    for name in ("first", "second"):
        schedule(name=name, every=DAY)(report)
    start_worker()
    let_pass(DAY)
    assert start_worker() == 2


def test_a_schedule_stays_paused_or_resumed_each_time_its_workflow_is_renamed():
    def deploy(name, *aliases):
        declared.clear()
        schedule(every=DAY * (1 + len(aliases)))(workflow(name=name, aliases=aliases)(remind))
        migrate()

    def remind(): ...

    deploy("first")
    schedules.pause("first")
    deploy("second", "first")
    assert paused() == {"first": True, "second": True}
    schedules.resume("second")
    deploy("third", "first", "second")
    assert paused() == {"first": True, "third": False}


def test_renaming_a_paused_schedule_keeps_it_paused_and_does_not_pause_other_schedules(report):
    schedule(name="old", every=DAY, args=["ops"])(report)
    schedules.pause("old")
    declared.clear()
    schedule(name="new", every=DAY, args=["ops"])(report)
    schedule(name="other", every=DAY, args=["web"])(report)
    migrate()
    assert paused() == {"old": True, "new": True, "other": False}


@pytest.mark.parametrize(
    ("option", "status"), [({"deduplication_id": "report"}, "SUCCESS"), ({"expires_in": 60}, "CANCELLED")]
)
def test_a_backfill_gives_every_occurrence_a_run_with_the_options_of_the_schedule(report, option, status):
    schedules.set("daily", report.using(**option), every=DAY)
    end = datetime.now(UTC)
    assert [schedules.backfill("daily", end - 7 * DAY, end) for _ in range(2)] == [7, 0]
    shift(3600)
    drain()
    assert len(control.list_workflows(schedule="daily", status=status)) == 7


def test_the_expiry_of_a_scheduled_run_starts_after_its_jitter(report):
    schedules.set("daily", report.using(expires_in=60), every=DAY, jitter=100 * DAY, catch_up="all")
    assert fire_after(5 * DAY) == 5
    for run in WorkflowStatus.objects.all():
        assert 60 <= (run.expires_at - (run.delay_until or run.created_at)).total_seconds() < 120


def fire_again():
    """Let a worker handle the schedule once more, from its second occurrence on."""
    row = Schedule.objects.get()
    Schedule.objects.update(next_at=row.last_fired_at + DAY)
    Scheduler("default").run_once()


def list_skips(caplog):
    return [each.getMessage() for each in caplog.records if getattr(each, "event", "") == "schedule_skipped"]


def today():
    return datetime.now(UTC).replace(hour=0, minute=0, second=0, microsecond=0)


def block_schedule(report):
    """Create a daily schedule whose run of the day before yesterday is unfinished."""
    schedules.set("daily", report.using(deduplication_id="report"), every=DAY)
    schedules.backfill("daily", today() - 2 * DAY, today() - DAY)
    Schedule.objects.update(starts_after=today() - 3 * DAY, last_fired_at=today() - 2 * DAY)


def test_deduplicated_occurrences_are_logged_and_are_not_the_last_run(report, caplog):
    block_schedule(report)
    fire_again()
    fire_again()
    row = Schedule.objects.get()
    assert (row.last_fired_at, row.skipped_since) == (today() - 2 * DAY, today() - DAY)
    assert (row.next_at, WorkflowStatus.objects.count()) == (today() + DAY, 1)
    assert sum("'daily'" in line and "deduplication" in line for line in list_skips(caplog)) == 2


def test_a_schedule_stops_skipping_when_the_blocking_run_has_ended(report):
    block_schedule(report)
    fire_again()
    drain()
    fire_again()
    row = Schedule.objects.get()
    assert (row.last_fired_at, row.skipped_since) == (today(), None)


def test_an_extra_run_that_blocks_a_schedule_is_not_its_last_run(report):
    schedules.set("daily", report.using(deduplication_id="report"), every=DAY)
    schedules.run_now("daily")
    assert fire_after(DAY) == 1
    row = Schedule.objects.get()
    assert (row.last_fired_at, row.skipped_since) == (None, today())
    schedules.pause("daily")
    assert Schedule.objects.get().skipped_since is None


def test_an_occurrence_that_already_has_its_run_is_not_skipped(report, caplog):
    schedules.set("daily", report, every=DAY)
    schedules.backfill("daily", today(), datetime.now(UTC))
    assert fire_after(DAY) == 1
    row = Schedule.objects.get()
    assert (row.last_fired_at, row.skipped_since, list_skips(caplog)) == (today(), None, [])


@pytest.mark.parametrize(
    ("catch_up", "is_logged", "is_skipping"),
    [("all", False, False), ("latest", True, False), ("none", True, True)],
)
def test_occurrences_that_are_not_caught_up_are_logged(report, caplog, catch_up, is_logged, is_skipping):
    schedules.set("daily", report, every=DAY, catch_up=catch_up)
    fire_after(3 * DAY)
    first = today() - 2 * DAY
    assert [str(first) in line for line in list_skips(caplog)] == [True] * is_logged
    assert Schedule.objects.get().skipped_since == (first if is_skipping else None)


def test_the_last_run_of_a_schedule_is_remembered_after_the_run_is_deleted(report):
    schedules.set("daily", report, every=DAY)
    fire_after(DAY)
    drain()
    control.delete(WorkflowStatus.objects.get().pk)
    row = Schedule.objects.get()
    assert (row.last_fired_at, row.skipped_since) == (today(), None)
