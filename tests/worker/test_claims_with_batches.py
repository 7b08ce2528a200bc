"""A claim shares its transaction with the batch of writes before it, with or without limits."""

from contextlib import suppress
from datetime import timedelta

import pytest
from django.db import Error, connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext

from django_durable import Status
from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.runs.writes import Ending
from django_durable.worker.services.loop import WorkerLoop
from django_durable.worker.services.writer import ResultWriter
from tests.factories import ExecutorFactory, WorkflowFactory
from tests.support.faults import CLAIMS, fault
from tests.support.still_clock import StillClock
from tests.support.still_poller import POLLING, Watch, ready
from tests.system.races.stage import held

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
BATCH = [("select_time", {})]
LIMITS = {
    "concurrency": lambda: Queue.objects.set("default", concurrency=1),
    "worker": lambda: Queue.objects.set("default", worker_concurrency=1),
    "partition": lambda: Queue.objects.set("default", partition_concurrency=1, rate_limit=9, rate_period=60),
    "key": lambda: Limit.objects.set("k", max_running=1),
}


@pytest.fixture(autouse=True)
def clock(monkeypatch, settings) -> StillClock:
    settings.DURABLE = {"CURSORS": "never"}
    return StillClock(monkeypatch, *POLLING, "claims.numbers", "claims.claimer")


class Worker(Watch):
    def __init__(self) -> None:
        ready(3, partition_key="p", limit_key="k")
        super().__init__(slots=5)
        self.loop = WorkerLoop(self.pool.writer, self.poller, self.pool)
        self.loop.wake = self._wake
        self.loop.tick()
        self.loop.tick()

    def end_run(self) -> None:
        (execution,) = self.pool.threads.executions
        self.pool.end_body(execution)
        self.loop.writer.end(Ending(execution.fence, execution.outcome), execution.written)


def count(status: Status) -> int:
    return WorkflowStatus.objects.filter(status=status).count()


@pytest.mark.parametrize("limit", LIMITS)
def test_saving_a_result_and_claiming_the_next_run_share_a_transaction_even_with_limits(limit):
    LIMITS[limit]()
    worker = Worker()
    worker.end_run()
    with CaptureQueriesContext(connection) as captured:
        worker.loop.tick()
    commits = ["COMMIT\n" in query["sql"] for query in captured]
    assert commits.index(True) + 1 == (3 if limit == "key" else 2)
    assert (count(Status.SUCCESS), count(Status.PENDING), len(worker.taken)) == (1, 1, 1)
    with connection.cursor() as cursor:
        cursor.execute("SELECT DISTINCT xmin::text FROM durable_workflow_status WHERE status <> 'ENQUEUED'")
        assert cursor.rowcount == 1


def test_a_pending_claim_counts_the_slots_that_were_freed_in_the_meantime():
    Queue.objects.set("default", fair=True)
    ready(12)
    worker = Worker()
    for execution in list(worker.pool.threads.executions):
        worker.pool.end_body(execution)
        worker.loop.writer.end(Ending(execution.fence, execution.outcome), execution.written)
    worker.poller.poll_and_claim()
    claim = worker.poller.choose_claim(0)
    assert claim.slots == 0
    for execution in list(worker.pool.threads.executions):
        worker.pool.end_body(execution)
    assert claim.count_slots() == 5


def test_a_claim_that_keeps_failing_does_not_keep_the_outcome_from_being_written():
    LIMITS["concurrency"]()
    worker = Worker()
    worker.end_run()
    with fault("P0001", times=99, condition=CLAIMS):
        with suppress(Error):
            worker.loop.tick()
        worker.loop.tick()
    assert (count(Status.SUCCESS), count(Status.PENDING)) == (1, 0)


def test_a_lock_on_the_queues_row_does_not_delay_writing_a_runs_outcome():
    LIMITS["concurrency"]()
    worker = Worker()
    worker.end_run()
    with held("SELECT FROM durable_queue FOR UPDATE"):
        worker.loop.tick()
        assert (count(Status.SUCCESS), count(Status.PENDING)) == (1, 0)


def test_a_finished_run_still_counts_toward_the_limit_if_saving_its_result_is_rolled_back(monkeypatch):
    monkeypatch.setattr("django_durable.claims.numbers.POLL_INTERVAL", 0.0)
    LIMITS["concurrency"]()
    worker = Worker()
    worker.end_run()
    with fault("53100", times=1, condition=CLAIMS), pytest.raises(Error):
        worker.loop.tick()
    worker.poller.poll_all()
    worker.poller.poll_and_claim()
    assert (count(Status.SUCCESS), count(Status.PENDING)) == (0, 1)


@pytest.mark.parametrize("limits", [{}, {"concurrency": 9}], ids=["unplanned", "planned"])
@pytest.mark.parametrize("slots", [1, 2, 3])
def test_a_claim_takes_woken_runs_first_and_fills_the_remaining_slots_with_queued_runs(limits, slots):
    Queue.objects.set("default", **limits)
    woken = WorkflowFactory.create_batch(2, status=Status.WAITING, wake_at=Now() - timedelta(seconds=1))
    ready(3)
    claimer = Claimer(ExecutorFactory.create().id, "default")
    claimer.queues_with_work(["default"])
    with CaptureQueriesContext(connection) as captured:
        result = claimer.claim("default", slots, batch=BATCH)
    assert [run.id in {row.id for row in woken} for run in result.runs] == [True, True, False][:slots]
    assert len(result.batch_rows[0]) == 1
    assert limits or len(captured) == 1


@pytest.mark.parametrize("limits", [{}, {"concurrency": 9}], ids=["unplanned", "planned"])
def test_a_claim_sent_with_a_batch_of_writes_does_not_turn_off_synchronous_commit(limits):
    Queue.objects.set("default", **limits)
    ready(1)
    claimer = Claimer(ExecutorFactory.create().id, "default")
    claimer.queues_with_work(["default"])
    is_asynchronous = f"{CLAIMS} AND current_setting('synchronous_commit') = 'off'"
    with connection.cursor() as cursor, fault("P0001", times=1, condition=is_asynchronous):
        cursor.execute("SET synchronous_commit = on")
        try:
            assert claimer.claim("default", 1, batch=BATCH).runs
        finally:
            cursor.execute("RESET synchronous_commit")


@pytest.mark.parametrize("cursors", ["never", "always"])
@pytest.mark.parametrize("limits", [{}, {"concurrency": 9}], ids=["unplanned", "planned"])
@pytest.mark.parametrize("is_empty", [False, True])
def test_a_run_requeued_in_the_same_transaction_as_a_claim_is_found_without_another_poll(
    settings, cursors, limits, is_empty
):
    """A released run, like a child, has the id of the claim's own transaction, and lies before the cursor."""
    settings.DURABLE = {"CURSORS": cursors}
    Queue.objects.set("default", **limits)
    ready(1 if is_empty else 3)
    claimer = Claimer(ExecutorFactory.create().id, "default")
    claimer.queues_with_work(["default"])
    (run,) = claimer.claim("default", 1).runs
    taken = []

    def send(batch):
        result = claimer.claim("default", 1, batch=batch)
        taken.extend(result.runs)
        return result.batch_rows

    writer = ResultWriter("default", expect_work=lambda queue, ready: claimer.expect_work(queue))
    writer.release([run])
    writer.write(send)
    assert cursors == "always" or [each.id for each in taken] == [run.id]
    taken += claimer.claim("default", 5).runs
    assert run.id in [each.id for each in taken]
    assert count(Status.ENQUEUED) == 0
