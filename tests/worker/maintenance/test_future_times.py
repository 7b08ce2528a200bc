"""Work resumes after the database's clock was set back, or after the worker's machine has slept."""

import threading
from datetime import UTC, datetime, timedelta

import pytest
from django.core.management import call_command

from django_durable import Status, health, schedules, step, workflow
from django_durable.models import AppVersion, Executor, Limit, Queue, Schedule, WorkflowStatus
from django_durable.models.executor import get_latest_version
from django_durable.schedules.firing import Scheduler
from django_durable.testing import drain, shift
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.maintenance.future_times import correct_future_times
from django_durable.worker.maintenance.recovery import Recovery, requeue_runs
from tests.factories import ExecutorFactory
from tests.support.waiting import until
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.rotating]

YEAR = timedelta(days=365)
TIME_COLUMNS = """
SELECT table_name, array_agg(column_name::text) FROM information_schema.columns
WHERE table_name ~ '^durable' AND data_type = 'timestamp with time zone' GROUP BY 1
"""


@pytest.fixture
def set_clock_back(execute):
    """Move all stored times ahead, which is how they look after the clock was set back."""

    def move(by):
        for table, columns in execute(TIME_COLUMNS):
            changes = ", ".join(f"{column} = {column} + '{by.total_seconds()} s'" for column in columns)
            execute(f"SET LOCAL session_replication_role = replica; UPDATE {table} SET {changes}")

    return move


@pytest.fixture
def worker(settings):
    settings.DURABLE = {"LEASE": 3}
    worker = BackgroundWorker(slots=3)
    yield worker
    worker.stop()


@pytest.fixture
def tick():
    @workflow(schedulable=True)
    def tick():
        pass

    return tick


def correct():
    return sum(correct_future_times("default"))


@pytest.mark.slow
def test_a_schedule_resumes_on_a_live_worker_after_the_clock_is_set_back(tick, worker, set_clock_back):
    schedules.set("tick", tick, every=1)
    worker.start()
    until(WorkflowStatus.objects.exists)
    set_clock_back(YEAR)
    now = datetime.now(UTC)
    new_runs = WorkflowStatus.objects.filter(created_at__range=(now, now + timedelta(days=1)))
    until(lambda: new_runs.count() >= 2)


@pytest.mark.parametrize("columns", [["next_at"], ["next_at", "starts_after"], ["next_at", "last_fired_at"]])
def test_a_schedule_restarts_from_now_after_the_clock_is_set_far_back(tick, columns):
    schedules.set("tick", tick, cron="0 3 * * *")
    Schedule.objects.update(**dict.fromkeys(columns, datetime.now(UTC) + YEAR))
    assert correct() == 1
    Scheduler("default").run_once()
    assert Schedule.objects.get().next_at < datetime.now(UTC) + timedelta(hours=25)
    assert correct() == 0


@pytest.mark.parametrize(("every", "correction"), [(1, 20), (60, 280), (86400, 7200)])
def test_a_small_clock_correction_does_not_repeat_an_occurrence_whose_run_was_deleted(
    tick, every, correction
):
    schedules.set("tick", tick, every=every)
    fired_at = datetime.now(UTC) + timedelta(seconds=correction)
    Schedule.objects.update(origin=fired_at)
    Schedule.objects.update(last_fired_at=fired_at, next_at=fired_at + timedelta(seconds=every))
    correct()
    Scheduler("default").run_once()
    assert Schedule.objects.get().next_at > fired_at
    assert not WorkflowStatus.objects.exists()


def test_a_rate_limit_resumes_one_period_after_the_clock_is_set_back(set_clock_back):
    Queue.objects.set("default", rate_limit=2, rate_period=600)
    echo.enqueue_many([((), {})] * 5)
    assert len(claim_ready(10)) == 2
    set_clock_back(YEAR)
    correct()
    assert claim_ready(10) == []
    shift(601)
    assert len(claim_ready(10)) == 2


def test_a_rate_limited_step_resumes_after_the_clock_is_set_back(set_clock_back):
    @step(limit_key="api")
    def call():
        pass

    @workflow
    def sync():
        call()

    Limit.objects.create(key="api", max_starts=1, window=timedelta(seconds=600))
    sync.enqueue()
    second = sync.enqueue()
    drain()
    set_clock_back(YEAR)
    correct()
    drain()
    assert second.status == Status.WAITING
    shift(602)
    drain()
    assert second.status == Status.SUCCESS


def test_all_future_start_times_stored_for_rate_limits_are_corrected(execute):
    execute("""
        INSERT INTO durable_rate_start (bucket, started_at)
        SELECT 'bucket ' || least(n, 1100), now() + '1 year' FROM generate_series(1, 1800) AS n
    """)
    assert correct() == 1800


def test_all_schedules_are_corrected_if_they_take_several_batches(tick, monkeypatch):
    monkeypatch.setattr("django_durable.worker.maintenance.future_times.BATCH", 2)
    for number in range(5):
        schedules.set(f"tick-{number}", tick, every=60)
    Schedule.objects.update(next_at=datetime.now(UTC) + YEAR)
    assert correct() == 5


def test_checking_a_small_database_for_future_times_takes_one_query(tick, django_assert_num_queries):
    schedules.set("tick", tick, every=60)
    with django_assert_num_queries(1):
        assert correct() == 0


def test_a_lease_far_in_the_future_is_cut_to_one_lease_period(set_clock_back):
    ExecutorFactory.create()
    set_clock_back(YEAR)
    assert "clock" in " ".join(health.problems())
    correct()
    assert Recovery("default", 30).run_once().executors == []
    set_clock_back(timedelta(seconds=-31))
    assert len(Recovery("default", 30).run_once().executors) == 1


def test_the_deep_health_check_reports_a_run_that_was_delayed_before_the_clock_was_set_back(set_clock_back):
    late = echo.using(delay=60).enqueue()
    set_clock_back(YEAR)
    intended = echo.using(delay=YEAR).enqueue()
    correct()
    found = " ".join(health.problems(deep=True))
    assert late.id in found
    assert intended.id not in found


@pytest.mark.slow
def test_a_new_version_becomes_the_latest_after_the_clock_is_set_back(settings):
    future = datetime.now(UTC) + YEAR
    AppVersion.objects.create(name="old", registered_at=future, promoted_at=future)
    settings.DURABLE = {"APP_VERSION": "new"}
    call_command("run_queues", "--burst")
    assert get_latest_version("default") == "new"


def test_a_worker_does_not_declare_itself_dead_after_system_sleep():
    own = ExecutorFactory.create(lost=True)
    recovery = Recovery("default", 30, grace=9, get_executor=lambda: own.id)
    assert recovery.run_once().executors == []


def test_a_worker_gives_others_time_to_renew_their_leases_after_system_sleep():
    now = 8 * 3600.0
    recovery = Recovery("default", 30, grace=9, clock=lambda: now)
    recovery.run_once()
    other = ExecutorFactory.create(lost=True)
    recovered = []
    for now in (0, 10, 20):  # noqa: B007 (the monotonic clock falls eight hours behind the database's)
        recovered.append(recovery.run_once().executors)
    assert recovered == [[], [], [other.id]]


@pytest.mark.slow
def test_a_worker_that_reclaims_its_own_run_does_not_execute_a_step_twice_concurrently(worker):
    events = []
    may_end = threading.Event()

    @step
    def work():
        events.append("start")
        may_end.wait(60)
        events.append("end")

    @workflow
    def export():
        work()

    run = export.enqueue()
    worker.start()
    until(lambda: events)
    until(lambda: requeue_runs(Executor.objects.get().id, 10, "default"))
    until(lambda: run.status == Status.DELAYED or len(events) > 1)
    may_end.set()
    run.result(timeout=60)
    assert events == ["start", "end", "start", "end"]
