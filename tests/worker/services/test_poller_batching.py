"""A busy worker batches the outcomes of finished runs with its next claim."""

import math

import pytest

from django_durable import Status
from django_durable.models import Queue, WorkflowStatus
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writes import Ending
from django_durable.signals import transition
from django_durable.worker.pool.slots import MAX_WAIT_FOR_SLOT, STALLED, ClaimAhead
from django_durable.worker.services.loop import WorkerLoop
from django_durable.worker.services.writer import OUTCOME_INTERVAL
from tests.support.still_clock import StillClock
from tests.support.still_poller import POLLING, Watch, ready
from tests.support.worker_jobs import claim_ready, submit

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
SLOTS = 10


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    return StillClock(monkeypatch, *POLLING)


class Full(Watch):
    """Every slot taken, and more in line."""

    def __init__(self) -> None:
        ready(3 * SLOTS)
        super().__init__(slots=SLOTS)
        self.writer = self.pool.writer
        self.loop = WorkerLoop(self.writer, self.poller, self.pool)
        self.loop.wake = self._wake
        self.writer.wake = self.poller.wake = self.loop.request_tick
        assert self.tick() == math.inf

    def tick(self) -> float:
        return self.loop.tick()

    def end(self, count: int) -> None:
        for execution in self.pool.threads.executions[:count]:
            self.pool.end_body(execution)
            self.writer.end(Ending(execution.fence, execution.outcome), execution.written)


@pytest.fixture
def full() -> Full:
    return Full()


def test_one_query_writes_a_result_and_claims_the_next_run(full, django_assert_num_queries):
    full.end(1)
    with django_assert_num_queries(1):
        assert full.tick() == pytest.approx(1.0, rel=0.05)  # the time of the next poll
    assert len(full.taken) == SLOTS
    assert WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == 1
    assert WorkflowStatus.objects.filter(status=Status.PENDING).count() == SLOTS


def test_the_worker_is_woken_once_for_the_results_that_arrive_before_its_next_round(full):
    full.wakes = 0
    full.end(2)
    assert full.wakes == 1


def ahead(full: Full, monkeypatch, clock) -> None:
    """Let runs end fast enough, twice in a row, for more to be claimed than there are slots."""
    monkeypatch.setattr("django_durable.worker.pool.slots.BATCH", 100.0)
    for _ in range(3):
        full.end(SLOTS // 2)
        clock.now += 0.15
        full.tick()


def test_the_worker_claims_more_runs_than_it_has_slots_when_runs_are_quick(full, monkeypatch, clock):
    ahead(full, monkeypatch, clock)
    assert len(full.taken) > SLOTS


def test_results_are_collected_while_runs_wait_for_slots_until_a_step_needs_its_commit(
    full, monkeypatch, django_assert_num_queries
):
    monkeypatch.setattr(ClaimAhead, "keeps_slots_busy", True)
    full.end(1)
    with django_assert_num_queries(0):
        assert full.tick() == OUTCOME_INTERVAL
    full.wakes = 0
    full.end(1)
    assert full.wakes == 0
    run = full.pool.owned[-1]
    submit(full.writer, Checkpoint(run.id, run.token, 1, "step", "1", None, "json"))
    assert full.wakes == 1
    full.tick()
    assert WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == 2


def test_runs_are_claimed_ahead_from_a_fair_queue_until_it_gets_a_limit(monkeypatch, clock, settings):
    settings.DURABLE = {"CURSORS": "never"}
    Queue.objects.set("default", fair=True)
    full = Full()
    ahead(full, monkeypatch, clock)
    assert len(full.taken) > SLOTS

    ready(3 * SLOTS)
    Queue.objects.set("default", concurrency=1000)
    full.poller.expect_work("default")
    while full.pool.unstarted:
        full.end(1)
    for _ in range(3):
        full.end(SLOTS // 2)
        full.tick()
        full.tick()
    assert len(full.taken) == SLOTS


@pytest.mark.parametrize("sender", [WorkflowStatus, None])
def test_a_transition_signal_receiver_does_not_keep_the_worker_from_claiming_ahead(
    full, monkeypatch, clock, sender
):
    def receiver(**_):
        pass

    transition.connect(receiver, sender=sender)
    try:
        ahead(full, monkeypatch, clock)
    finally:
        transition.disconnect(receiver, sender=sender)
    assert len(full.taken) > SLOTS


@pytest.fixture
def given_back(full, monkeypatch, clock):
    """Runs are claimed ahead and wait for a slot; those that are released come here."""
    given_back = []
    monkeypatch.setattr(full.pool.writer, "release", given_back.extend)
    ahead(full, monkeypatch, clock)
    assert full.pool.unstarted
    return given_back


def test_runs_that_were_claimed_ahead_are_released_if_no_run_ends(full, given_back, clock):
    unstarted = full.pool.owned[SLOTS:]
    assert 0 < full.tick() < 2 * STALLED
    assert not given_back
    clock.now += 2 * STALLED
    full.tick()
    assert given_back == unstarted
    assert len(full.taken) == SLOTS


def test_a_worker_keeps_a_newly_claimed_run_after_requeueing_runs_that_waited_too_long(
    full, given_back, clock
):
    """Or the worker would claim and release for ever, each time before a slot could begin the run."""
    clock.now += 2 * STALLED
    full.tick()
    given_back.clear()
    ready(1)
    full.pool.submit(*claim_ready(1))
    full.tick()
    assert (given_back, full.pool.unstarted) == ([], 1)


def test_runs_claimed_ahead_return_to_the_queue_after_waiting_too_long_for_a_slot(
    full, given_back, clock, monkeypatch
):
    monkeypatch.setattr("django_durable.worker.pool.slots.STALLED", 30.0)
    clock.now += 2 * MAX_WAIT_FOR_SLOT
    full.tick()
    assert given_back


def test_another_queue_gets_its_turn_while_runs_are_claimed_ahead(full, given_back):
    Queue.objects.set("other")
    ready(1, "other")
    full.poller.served_queues.tick()
    full.poller.notify()
    full.tick()
    assert full.poller.choose_claim(SLOTS).state.queue.name == "other"
