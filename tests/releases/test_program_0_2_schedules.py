"""The program against 0.2.0, continued: schedules and tasks. Leave it as it is."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest
from django.test import override_settings

from django_durable import (
    control,
    exceptions,
    models,
    registry,
    retrieve,
    schedule,
    schedules,
    sleep,
    workflow,
)
from django_durable.tasks import DummyBackend, DurableBackend, DurableTask, ImmediateBackend, task
from django_durable.testing import drain, shift

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
HOUR, DAY = timedelta(hours=1), timedelta(days=1)
NEW_YEAR = datetime(2024, 1, 1, tzinfo=UTC)  # a Monday
TASKS = {
    "default": {"BACKEND": "django_durable.tasks.DurableBackend"},
    "at once": {"BACKEND": "django_durable.tasks.ImmediateBackend"},
    "never": {"BACKEND": "django_durable.tasks.DummyBackend"},
}
tries: list[int] = []

with override_settings(TASKS=TASKS):

    @task(
        max_attempts=3, backoff=1, retry_on=OSError, unique=True, limit_key="a:{account}", partition_key="p"
    )
    def bill(account):
        tries.append(account)
        if len(tries) == 1:
            raise ConnectionError
        return account

    @task(backend="default", timeout=60, takes_context=True)
    def dawdle(context):
        tries.append(context.attempt)
        sleep(DAY)


@pytest.fixture(autouse=True)
def _backends(settings):
    settings.TASKS = TASKS
    tries.clear()
    yield
    registry.schedulable_tasks.discard(bill.module_path)


@pytest.fixture
def report():
    @workflow(name="program.report", schedulable=True)
    def report(team, days=1):
        return team, days, schedules.occurrence()

    return report


def results_of(name):
    return sorted(retrieve(row.id).result() for row in control.list_workflows(schedule=name))


def test_a_declared_schedule_starts_its_workflow_for_each_of_its_times(report):
    times = {"cron": "0 9 * * mon-fri", "timezone": "Europe/Berlin", "catch_up": "none"}
    schedule(name="mornings", args=["ops"], kwargs={"days": 7}, jitter=60, **times)(report)
    assert {f"{time:%H:%M} {time.tzinfo}" for time in schedules.next_times("mornings", 3)} == {
        "09:00 Europe/Berlin"
    }
    assert [schedules.backfill("mornings", NEW_YEAR, NEW_YEAR + 7 * DAY) for _ in range(2)] == [5, 0]
    drain()
    assert results_of("mornings") == [("ops", 7, NEW_YEAR + day * DAY + 8 * HOUR) for day in range(5)]
    with pytest.raises(exceptions.InvalidSchedule):
        schedules.delete("mornings")


def test_a_schedule_in_the_database_can_be_changed_paused_and_deleted(report):
    schedules.set("team", report, every=6 * HOUR, args=["ops"], kwargs={"days": 2}, catch_up="all")
    first, second = schedules.next_times("team", 2)
    assert second - first == 6 * HOUR
    row = schedules.set("team", cron="@daily", timezone="Asia/Tokyo", jitter=1)
    assert (row.catch_up, f"{schedules.next_times('team')[0]:%H:%M %z}") == ("all", "00:00 +0900")
    assert [schedules.pause("team"), schedules.pause("team")] == [True, False]
    run = schedules.run_now("team")
    shift(1), drain()
    assert run.result()[:2] == ("ops", 2)
    assert [schedules.resume("team"), schedules.resume("team")] == [True, False]
    assert [schedules.delete("team"), schedules.delete("team"), run.status] == [True, False, "SUCCESS"]


def test_only_what_the_code_has_opened_can_be_scheduled_at_run_time():
    with pytest.raises(exceptions.InvalidSchedule, match="schedulable"):
        schedules.set("closed", workflow(name="program.closed")(lambda: None), every=60)
    with pytest.raises(exceptions.InvalidSchedule, match="schedulable"):
        schedules.set("bills", bill, every=DAY, args=[7])
    schedules.set("bills", bill.using(schedulable=True), every=DAY, args=[7])
    run = schedules.run_now("bills")
    drain(), shift(HOUR), drain()
    assert bill.get_result(run.id).return_value == 7


def test_a_task_is_enqueued_once_and_tried_again():
    assert (type(bill), type(bill.get_backend())) == (DurableTask, DurableBackend)
    result = bill.using(priority=5).enqueue(7)
    assert (bill.enqueue(7).id, result.status) == (result.id, "READY")
    row = retrieve(result.id).record
    assert (row.priority, row.limit_key, row.partition_key) == (5, "a:7", "p")
    drain(), shift(HOUR), drain(), result.refresh()
    assert (result.status, result.return_value, tries) == ("SUCCESSFUL", 7, [7, 7])


def test_a_task_starts_at_its_time_and_fails_at_its_timeout(settings):
    settings.TASKS = {"default": {**TASKS["default"], "QUEUES": []}}
    models.Queue.objects.set("slow")
    result = dawdle.using(queue_name="slow", run_after=datetime.now(UTC) + HOUR).enqueue()
    assert (drain(), retrieve(result.id).record.queue, result.task.func) == (0, "slow", dawdle.func)
    shift(HOUR)
    drain(), shift(61), drain(), result.refresh()
    assert (result.status, tries[0]) == ("FAILED", 1)


def test_the_backends_for_tests_take_the_options_and_store_no_run():
    at_once, never = bill.using(backend="at once"), bill.using(backend="never")
    assert (type(at_once.get_backend()), type(never.get_backend())) == (ImmediateBackend, DummyBackend)
    assert [each.enqueue(7).status for each in (at_once, at_once, never)] == ["FAILED", "SUCCESSFUL", "READY"]
    assert (tries, control.list_workflows()) == ([7, 7], [])
