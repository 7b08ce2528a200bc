"""Listing and managing schedules with `durable_schedules`."""

import json
from datetime import UTC, datetime
from io import StringIO

import pytest
from django.core.management import CommandError, call_command
from django.utils import timezone

from django_durable import schedule, schedules, workflow
from django_durable.models import Schedule, WorkflowStatus
from django_durable.schedules.declare import declared
from django_durable.schedules.firing import Scheduler
from django_durable.testing import drain
from tests.support.commands import call_confirmed

pytestmark = pytest.mark.django_db


def command(*arguments):
    out = StringIO()
    call_confirmed("durable_schedules", *arguments, stdout=out, stderr=out)
    return out.getvalue()


@pytest.fixture(autouse=True)
def nightly():
    @workflow(name="shop.report", schedulable=True)
    def report(): ...

    declared.clear()
    Schedule.objects.all().delete()
    schedules.set("nightly", report, cron="0 2 * * *", timezone="Asia/Tokyo")


def test_list_shows_the_next_run_time_and_a_description_of_each_schedule():
    head, row = command("list").splitlines()
    assert head.split() == ["schedule", "next", "last", "outcome", "when"]
    assert row.endswith("At 02:00 every day (Asia/Tokyo)")
    (told,) = json.loads(command("list", "--format", "json"))
    assert (told["name"], told["cron"], told["problem"]) == ("nightly", "0 2 * * *", None)


def test_the_next_times_are_in_the_zone_of_the_schedule():
    lines = command("next", "nightly", "--count", "3").splitlines()
    assert [line.split()[2] for line in lines] == ["02:00:00"] * 3


def test_durable_schedules_can_pause_trigger_and_resume_a_schedule():
    assert command("pause", "nightly") == "nightly: paused\n"
    assert "paused" in command("list")
    assert "started sched-nightly-" in command("run", "nightly")
    assert command("resume", "nightly") == "nightly: goes on\n"
    run = WorkflowStatus.objects.get()
    out = StringIO()
    call_command("durable_runs", "show", run.pk, stdout=out)
    assert "schedule nightly, for 20" in out.getvalue()


def test_the_list_shows_the_outcome_of_the_latest_finished_run():
    schedules.run_now("nightly").cancel()
    schedules.run_now("nightly")
    assert "Cancelled" in command("list")
    drain()
    assert "Succeeded" in command("list")


def test_backfill_starts_only_occurrences_without_a_run():
    assert command("backfill", "nightly", "--since", "5d", "--dry-run").startswith("5 times")
    assert command("backfill", "nightly", "--since", "5d") == "5 started, 0 already existed\n"
    assert command("backfill", "nightly", "--since", "5d") == "0 started, 5 already existed\n"


def test_the_list_marks_a_schedule_that_was_removed_from_the_code():
    Schedule.objects.update(code_owned=True, next_at=timezone.now())
    assert "not in code" in command("list")
    out = StringIO()
    call_command("durable_status", stdout=out)
    assert "next schedule" not in out.getvalue()


def test_a_newly_declared_schedule_is_available_before_a_worker_starts():
    @schedule(every=60)
    @workflow(name="shop.count")
    def count(): ...

    assert command("pause", "shop.count") == "shop.count: paused\n"
    Schedule.objects.filter(pk="shop.count").delete()
    assert "Every 1 min" in command("list")


def test_the_list_shows_why_a_schedule_cannot_run():
    Schedule.objects.update(problem="no such workflow")
    assert "nightly is skipped: no such workflow" in command("list")


def test_a_misspelt_name_gets_a_suggestion_and_other_bad_input_gets_a_reason():
    with pytest.raises(CommandError, match="did you mean 'nightly'"):
        command("pause", "nightli")
    with pytest.raises(CommandError, match="did you mean 'nightly'"):
        command("backfill", "nightli", "--since", "1d")
    with pytest.raises(CommandError, match="not a time"):
        command("backfill", "nightly", "--since", "soon")
    with pytest.raises(CommandError, match="INSTALLED_APPS"):
        command("import-beat")


@pytest.mark.parametrize("use_tz", [True, False])
def test_the_list_shows_since_when_a_schedule_has_been_skipping(settings, use_tz):
    settings.USE_TZ = use_tz
    assert "skipped" not in command("list")
    schedules.set("nightly", catch_up="none")
    Schedule.objects.update(starts_after=datetime(2020, 3, 1, 3, tzinfo=UTC if use_tz else None))
    Scheduler("default").run_once()
    assert "since 2020-03-02 02:00" in command("list")
    (told,) = json.loads(command("list", "--format", "json"))
    assert told["last_fired_at"] is None
    assert datetime.fromisoformat(told["skipped_since"]) == datetime(2020, 3, 1, 17, tzinfo=UTC)
