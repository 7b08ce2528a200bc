"""How per-worker limits and rate limits apply to runs that wake up."""

from datetime import timedelta
from typing import Any

import pytest
from django.db import connection
from django.db.models.functions import Now

from django_durable import Status, sleep, workflow
from django_durable.claims.identity import WorkerIdentity
from django_durable.database import sql
from django_durable.models import Queue, RateStart, WorkflowStatus
from tests.factories import ExecutorFactory, WorkflowFactory
from tests.support.plan_budgets import WOKEN
from tests.support.worker_jobs import queue_woken

pytestmark = pytest.mark.django_db


class Worker:
    """One that claims what woke, and nothing else."""

    def __init__(self) -> None:
        self.executor = ExecutorFactory.create().id

    def takes(self, slots: int = 10, queue: str = "woken") -> list[str]:
        mine = WorkerIdentity.load(self.executor, "default").new_claim()
        woken_claim = WorkflowStatus.objects.claim(queue, mine)
        woken_claim.add_woken(slots)
        return sorted(run.id for run in woken_claim.fetch_woken().runs)


@pytest.fixture
def worker() -> Worker:
    return Worker()


def put(run: str, partition: str | None = None, seconds_ago: int = 5, **changes: Any) -> None:
    wake_at = Now() - timedelta(seconds=seconds_ago)
    row = {"status": Status.WAITING, "queue": "woken", "partition_key": partition, "wake_at": wake_at}
    WorkflowFactory.create(id=run, **{**row, **changes})


def end(*runs: str) -> None:
    changes = {
        "status": Status.SUCCESS,
        "completed_at": Now(),
        "claim_seq": None,
        "claim_token": None,
    }
    WorkflowStatus.objects.filter(id__in=runs).update(executor=None, **changes)


@pytest.mark.parametrize("partition", [None, "a"])
def test_each_partition_has_its_own_capacity_per_worker_including_the_null_partition(worker, partition):
    Queue.objects.set("woken", partition_worker_concurrency=1)
    for number in range(3):
        put(f"run{number}", partition, seconds_ago=9 - number)
    put("other", "other")
    assert worker.takes() == ["other", "run0"]
    assert worker.takes() == []
    end("run0")
    assert worker.takes() == ["run1"]
    assert Worker().takes() == ["run2"]


@pytest.mark.parametrize("slots", [1, 2])
def test_a_woken_run_is_claimed_even_if_earlier_woken_runs_are_in_a_full_partition(worker, slots):
    Queue.objects.set("woken", partition_worker_concurrency=1)
    for number in range(4):
        put(f"a{number}", "a", seconds_ago=50 - number)
    put("b", "b")
    taken = [worker.takes(slots), worker.takes(slots), worker.takes(slots)]
    assert taken == ([["a0"], ["b"], []] if slots == 1 else [["a0", "b"], [], []])


@pytest.mark.parametrize(("ahead", "is_seen"), [(9_999, True), (10_000, False)])
def test_a_claim_reads_at_most_10000_woken_runs_to_find_one_whose_partition_has_capacity(
    worker, execute, ahead, is_seen
):
    Queue.objects.set("woken", partition_worker_concurrency=1)
    put("running", "a", status=Status.PENDING, executor_id=worker.executor, wake_at=None)
    put("a", "a", seconds_ago=50)
    fields = [field for field in WorkflowStatus._meta.concrete_fields if not field.generated]
    copied = ", ".join(field.column for field in fields if field.column and not field.primary_key)
    execute(
        f"INSERT INTO durable_workflow_status (id, {copied}) SELECT 'a' || number, {copied} "
        "FROM durable_workflow_status AS w, generate_series(2, %s) AS number WHERE w.id = 'a'",
        ahead,
    )
    put("b", "b", seconds_ago=5)
    assert worker.takes() == (["b"] if is_seen else [])


def test_runs_are_claimed_in_wake_order_under_a_partition_limit(worker):
    Queue.objects.set("woken", partition_worker_concurrency=2)
    for number, partition in enumerate("abab"):
        put(f"run{number}", partition, seconds_ago=50 - number)
    assert worker.takes(2) == ["run0", "run1"]
    assert worker.takes(2) == ["run2", "run3"]


def test_worker_concurrency_counts_runs_from_all_partitions(worker):
    Queue.objects.set("woken", worker_concurrency=2, partition_worker_concurrency=2)
    put("running", "a", status=Status.PENDING, executor_id=worker.executor, wake_at=None)
    for number in range(3):
        put(f"run{number}", "b", seconds_ago=50 - number)
    assert worker.takes() == ["run0"]
    assert worker.takes() == []


def test_worker_concurrency_ignores_runs_of_other_queues_and_workers(worker):
    Queue.objects.set("woken", worker_concurrency=1, partition_worker_concurrency=1)
    running = {"status": Status.PENDING, "wake_at": None}
    put("elsewhere", **running, queue="default", executor_id=worker.executor)
    put("of-another", **running, executor_id=ExecutorFactory.create().id)
    put("run")
    assert worker.takes() == ["run"]


@pytest.mark.parametrize("limits", [{}, {"partition_worker_concurrency": 1}])
def test_a_claim_takes_no_run_that_still_sleeps_or_is_in_a_paused_queue(worker, limits):
    Queue.objects.set("woken", **limits)
    put("asleep", seconds_ago=-60)
    assert worker.takes() == []
    put("awake")
    Queue.objects.filter(name="woken").update(paused_at=Now())
    assert worker.takes() == []
    Queue.objects.filter(name="woken").update(paused_at=None)
    assert worker.takes() == ["awake"]


@pytest.mark.parametrize(
    ("limits", "counts"),
    [({}, False), ({"worker_concurrency": 1}, True), ({"partition_worker_concurrency": 1}, True)],
)
@pytest.mark.usefixtures("new_tables")
def test_the_runs_of_a_worker_are_counted_only_if_the_queue_has_a_limit_per_worker(
    worker, execute, limits, counts
):
    Queue.objects.set("woken", **limits)
    put("run")
    params = {"queue": "woken", "slots": 5, **WorkerIdentity.load(worker.executor, "default").new_claim()}
    with connection.cursor() as cursor:
        cursor.execute(
            "EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) " + sql.load("update_claimed_woken"),
            {**params, "is_ahead": False, "alone": True, "oldest": 0, **WOKEN},
        )
        plan = "\n".join(line for (line,) in cursor.fetchall())
    of_own = plan.partition("CTE own")[2].partition("CTE worker")[0]
    assert ("never executed" not in of_own) is counts, plan


def test_a_run_that_gave_up_its_slot_to_sleep_counts_toward_the_rate_limit_again_on_waking(drain):
    """A row in line does not say that it began before: the claim asks the rate for room, and counts it."""
    Queue.objects.create(name="loose", waiting_holds_slot=False, rate_limit=2, rate_period=timedelta(hours=1))
    sleeps = workflow(name="sleeps", queue="loose")(lambda: sleep(3600))
    run = sleeps.enqueue()
    for starts in (1, 2):
        drain()
        assert (run.status, RateStart.objects.count()) == (Status.WAITING, starts)
        WorkflowStatus.objects.filter(id=run.id).update(wake_at=Now())
        assert queue_woken() == {"loose": 1}
    assert drain() == 0
    assert run.status == Status.ENQUEUED


def test_a_run_that_keeps_its_slot_while_sleeping_counts_toward_the_rate_limit_only_once(drain):
    Queue.objects.create(name="tight", rate_limit=1, rate_period=timedelta(hours=1))
    sleeps = workflow(name="sleeps", queue="tight")(lambda: sleep(3600))
    run = sleeps.enqueue()
    for _ in range(3):
        drain()
        WorkflowStatus.objects.filter(id=run.id).update(wake_at=Now())
    assert (run.status, RateStart.objects.count()) == (Status.WAITING, 1)
