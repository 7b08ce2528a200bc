"""A locked run delays only its own checkpoints, which stay in order."""

import math
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from django_durable import Status
from django_durable.core.run import Completed, Deferred, Failed, Outcome, Run, Wait, Waiting
from django_durable.exceptions import Superseded
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writes import Ending
from django_durable.worker.services.base import ServiceThread
from django_durable.worker.services.writer import ResultWriter
from tests.factories import ExecutorFactory
from tests.support.race import LONGEST
from tests.support.row_locks import lock
from tests.support.worker_jobs import submit
from tests.support.writers import StandaloneWriter
from tests.system.races.executions import running, status

pytestmark = pytest.mark.slow

SLEEP = Waiting(Wait(until=datetime.now(UTC) + timedelta(hours=1)))
OUTCOMES: list[Outcome] = [Completed("1"), Failed("{}"), Deferred(60.0, failures=1), SLEEP]


class Desk:
    """A writer on a connection of its own, which writes when it is told to."""

    def __init__(self, race: Any) -> None:
        self.side = race.side()
        self.writer = StandaloneWriter("default")
        self.told: list[tuple[str, bool]] = []
        self.slots = ThreadPoolExecutor(20)

    def checkpoint(self, run: Run, step: int = 1) -> Future[None]:
        row = Checkpoint(run.id, run.token, step, "step", "1", None, "json")
        before = self.writer.backlog
        future = self.slots.submit(write, self.writer, row)
        while self.writer.backlog == before and not future.done():
            pass
        return future

    def end(self, run: Run, outcome: Outcome = OUTCOMES[0]) -> None:
        self.writer.end(Ending(run.fence, outcome), lambda held: self.told.append((run.id, held)))

    def tick(self) -> float:
        """All that can be done now; returns how long it rests then."""
        while not (rest := self.side.do(self.writer.tick)):
            pass
        return rest

    def tick_until_all_is_written(self) -> None:
        while self.writer.backlog:
            self.tick()


@pytest.fixture
def desk(race: Any) -> Iterator[Desk]:
    desk = Desk(race)
    yield desk
    for side in race.sides:
        side.close()
    desk.writer.finish()
    desk.slots.shutdown()
    race.sides.clear()


def write(writer: ResultWriter, checkpoint: Checkpoint) -> None:
    submit(writer, checkpoint).wait()


def steps() -> list[tuple[str, int]]:
    return list(StepOutput.objects.order_by("workflow_id", "step").values_list("workflow_id", "step"))


def test_a_checkpoint_for_a_locked_run_does_not_block_other_checkpoints(race, desk):
    held, free = running("held"), running("free")
    with race.holding(lock, "held"):
        waiting = desk.checkpoint(held), desk.checkpoint(free)
        desk.tick()
        waiting[1].result(LONGEST)
        assert steps() == [("free", 1)]
        assert not waiting[0].done()
    desk.tick_until_all_is_written()
    waiting[0].result(LONGEST)
    assert steps() == [("free", 1), ("held", 1)]


@pytest.mark.parametrize("outcome", OUTCOMES, ids=lambda outcome: type(outcome).__name__)
def test_an_outcome_for_a_locked_run_does_not_block_other_outcomes(race, desk, outcome):
    held, free = running("held"), running("free")
    with race.holding(lock, "held"):
        desk.end(held, outcome)
        desk.end(free, outcome)
        desk.tick()
        assert desk.told == [("free", True)]
    desk.tick_until_all_is_written()
    assert desk.told == [("free", True), ("held", True)]
    assert status("held") == status("free") != Status.PENDING


def test_an_outcome_that_wakes_a_locked_run_does_not_block_other_outcomes(race, desk):
    parent, held, free = running("parent"), running("held"), running("free")
    WorkflowStatus.objects.filter(pk__in=["held", "free"]).update(awaited=True)
    desk.end(parent, Waiting(Wait(runs=("held",))))
    desk.tick_until_all_is_written()
    with race.holding(lock, "parent"):
        desk.end(held)
        desk.end(free)
        desk.tick()
        assert desk.told[1:] == [("free", True)]
        assert status("held") == Status.PENDING
    desk.tick_until_all_is_written()
    assert desk.told[2:] == [("held", True)]
    assert WorkflowStatus.objects.get(pk="parent").wake_at is not None


def test_an_outcome_does_not_overtake_a_checkpoint_that_waits_for_a_lock(race, desk):
    run = running()
    with race.holding(lock, run.id):
        waiting = desk.checkpoint(run)
        desk.tick()
        desk.end(run)
    desk.tick_until_all_is_written()
    waiting.result(LONGEST)
    assert (desk.told, steps()) == ([(run.id, True)], [(run.id, 1)])


def test_a_later_checkpoint_does_not_overtake_one_that_waits_for_a_lock(race, desk):
    run = running()
    with race.holding(lock, run.id):
        first = desk.checkpoint(run, 1)
        desk.tick()
        second = desk.checkpoint(run, 2)
        desk.tick()
        assert not second.done()
    desk.tick_until_all_is_written()
    first.result(LONGEST)
    second.result(LONGEST)


@pytest.mark.parametrize("commits", [True, False])
def test_pending_writes_to_a_locked_run_are_rejected_if_another_worker_takes_it_over(race, desk, commits):
    run, also = running("w"), running("also")

    def take_over() -> None:
        token = ExecutorFactory.create().id
        WorkflowStatus.objects.filter(pk__in=["w", "also"]).update(claim_token=token)

    with race.holding(take_over, commits=commits):
        waiting = desk.checkpoint(run)
        desk.end(also)
        desk.tick()
        assert not waiting.done()
        assert desk.told == []
    desk.tick_until_all_is_written()
    assert isinstance(waiting.exception(LONGEST), Superseded) is commits
    assert desk.told == [("also", not commits)]


def test_the_writer_pauses_when_only_locked_rows_are_left(race, desk):
    run = running()
    with race.holding(lock, run.id):
        desk.end(run)
        assert 0 < desk.tick() < math.inf
    desk.tick_until_all_is_written()


def test_a_writer_that_is_shutting_down_gives_up_on_writes_to_rows_that_stay_locked(race, desk):
    held, late, free = running("held"), running("late"), running("free")
    with race.holding(lock, "held"), race.holding(lock, "late"):
        waiting = desk.checkpoint(held)
        desk.end(late)
        desk.end(free)
        desk.writer.give_up_at(time.monotonic())
        desk.side.do(desk.writer.finish)
        assert isinstance(waiting.exception(LONGEST), Superseded)
        assert desk.told == [("free", True), ("late", False)]
    assert status("late") == Status.PENDING


def test_the_writer_thread_writes_unlocked_rows_first_and_locked_rows_later(race):
    writer = StandaloneWriter("default")
    service_thread = ServiceThread("writer", writer, using="default")
    writer.wake = lambda: service_thread.wake(writer)
    runs = [running(name) for name in "abc"]
    service_thread.start()
    with ThreadPoolExecutor(3) as slots:
        with race.holding(lock, "b"):
            futures = {
                run.id: slots.submit(
                    write, writer, Checkpoint(run.id, run.token, 1, "step", "1", None, "json")
                )
                for run in runs
            }
            for name in "ac":
                futures[name].result(LONGEST)
            assert not futures["b"].done()
        futures["b"].result(LONGEST)
    assert service_thread.stop(LONGEST)


def test_releasing_a_locked_run_does_not_block_other_releases(race):
    side, returns = race.side(), StandaloneWriter("default")
    held, free = running("held"), running("free")
    with race.holding(lock, "held"):
        returns.release([held, free])
        assert 0 < side.do(returns.tick) < math.inf
        assert (status("free"), status("held")) == (Status.ENQUEUED, Status.PENDING)
        assert returns.backlog == 1
    side.do(returns.finish)
    assert status("held") == Status.ENQUEUED


def test_the_writer_gives_up_releasing_a_run_that_is_still_locked_at_shutdown(race):
    side, returns = race.side(), StandaloneWriter("default")
    held = running("held")
    with race.holding(lock, "held"):
        returns.release([held])
        returns.give_up_at(time.monotonic())
        side.do(returns.finish)
    assert status("held") == Status.PENDING
