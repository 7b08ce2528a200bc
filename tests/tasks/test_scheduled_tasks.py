"""A schedule starts a task as if somebody had enqueued it."""

from datetime import UTC, datetime, timedelta

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command
from django.tasks import task_backends

from django_durable import schedule, schedules
from django_durable.declarations.registry import workflows
from django_durable.exceptions import Deduplicated, InvalidSchedule
from django_durable.models import Schedule, WorkflowStatus
from django_durable.schedules.declare import declared
from django_durable.schedules.sync import sync
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp import jobs

    return jobs


def test_a_scheduled_task_has_a_task_result_and_keeps_its_options(jobs):
    task = jobs.add.using(priority=7)
    schedule(every=timedelta(hours=1), args=[1], kwargs={"other": 2})(task)
    assert list(declared) == ["tests.testapp.jobs.add"]
    sync("default")
    run = schedules.run_now("tests.testapp.jobs.add")
    drain()
    result = task_backends["default"].get_result(run.id)
    assert (result.return_value, result.task.priority, result.args) == (3, 7, [1])
    assert result.task.func is jobs.add.func


@pytest.mark.parametrize("function", [schedules.run_now, schedules.next_times, schedules.pause])
def test_a_task_in_place_of_a_schedules_name_is_rejected_with_advice(jobs, function):
    schedule(every=3600, args=[1])(jobs.add)
    with pytest.raises(TypeError, match="schedule's name"):
        function(jobs.add)


def test_a_schedule_that_is_named_after_a_number_is_found_by_that_number(jobs):
    schedules.set("42", jobs.remind, every=3600, args=[42])
    assert schedules.pause(42)


def test_a_schedule_of_a_schedulable_task_can_be_set_at_run_time(jobs):
    row = schedules.set("ada", jobs.remind.using(priority=7), every=timedelta(hours=1), args=[1])
    first = row.options["deduplication_id"]
    row = schedules.set("ada", args=[2])
    assert row.options["priority"] == 7
    assert row.options["deduplication_id"] != first  # the task is unique for each account
    run = schedules.run_now("ada")
    drain()
    assert jobs.calls[-1] == 2
    result = task_backends["default"].get_result(run.id)
    assert (result.args, result.task.priority) == ([2], 7)
    by_name = schedules.set("ben", "tests.testapp.jobs.remind", cron="@daily", args=[3])
    assert by_name.options["priority"] == 0


def test_scheduling_rejects_unschedulable_tasks_and_wrong_arguments(jobs):
    with pytest.raises(InvalidSchedule, match=r"not schedulable.* schedulable=True"):
        schedules.set("sum", jobs.add, cron="@daily", args=[1])
    with pytest.raises(TypeError, match="cannot be called with these arguments"):
        schedules.set("ada", jobs.remind, cron="@daily")


def test_the_schedule_decorator_refuses_wrong_arguments_and_plain_functions(jobs):
    with pytest.raises(TypeError, match="cannot be called with these arguments"):
        schedule(every=timedelta(hours=1), args=[1, 2, 3, 4])(jobs.add)
    with pytest.raises(TypeError, match="above @workflow"):
        schedule(every=timedelta(hours=1))(print)


@pytest.fixture
def bill(jobs):
    from tests.tasks.jobs import bill

    return bill


@pytest.mark.parametrize("is_instance", [False, True])
def test_a_scheduled_call_of_a_unique_task_equals_the_same_call_by_keyword(bill, is_instance):
    account = User.objects.create(username="ada") if is_instance else 7
    schedule(every=3600, args=[account], name="bills")(bill)
    assert schedules.run_now("bills").id == bill.enqueue(account=account).id
    drain()

    bill.enqueue(account=account, times=1)
    with pytest.raises(Deduplicated):
        schedules.run_now("bills")
    start = datetime(2025, 1, 1, 0, 30, tzinfo=UTC)
    assert schedules.backfill("bills", start, start + timedelta(hours=2)) == 2


@pytest.mark.django_db(transaction=True)
def test_a_worker_skips_an_occurrence_while_the_same_call_by_keyword_is_unfinished(bill):
    schedule(every=3600, args=[7], name="bills")(bill)
    sync("default")
    Schedule.objects.update(next_at=datetime.now(UTC) - timedelta(hours=1))
    result = bill.using(run_after=datetime.now(UTC) + timedelta(days=1)).enqueue(account=7)
    call_command("run_queues", "--burst")
    assert Schedule.objects.get().next_at > datetime.now(UTC) - timedelta(minutes=1)
    assert WorkflowStatus.objects.get().id == result.id


def test_a_schedule_with_its_own_unique_key_is_not_compared_by_arguments(bill):
    schedule(every=3600, args=[7], name="bills")(bill.using(unique="hourly"))
    assert schedules.run_now("bills").id != bill.enqueue(7).id


def test_a_process_that_has_not_used_the_task_can_start_its_schedule(jobs, monkeypatch):
    row = schedules.set("ada", jobs.remind, every=3600, args=[1])
    monkeypatch.delitem(workflows._declared, row.workflow)
    run = schedules.run_now("ada")
    assert jobs.remind.get_result(run.id).args == [1]
