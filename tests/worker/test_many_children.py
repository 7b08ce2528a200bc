"""A parent isn't replayed for each of many children, and gives up its slot when they make no progress."""

import asyncio
import threading

import pytest

from django_durable import Status, arecv, control, send, workflow, workflow_id
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.workflows.calls import suspension
from tests.support.parents import ASYNC_WAYS, SAMPLED_WAYS
from tests.support.waiting import LONGEST, until

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

SIZE = 40


class Family:
    """A parent whose children execute until their gates are opened."""

    def __init__(self, way):
        self.gates = {f"child-{number}": threading.Event() for number in range(SIZE)}
        self.executions = 0

        @workflow
        def child():
            return self.gates[workflow_id()].wait(LONGEST)

        def parent():
            self.executions += 1
            return way([child.using(id=each) for each in self.gates])

        async def async_parent():
            return await parent()

        self.parent = workflow(async_parent if way in ASYNC_WAYS else parent).enqueue()
        self.worker = BackgroundWorker(slots=10, poll_interval=0.05)

    def count_results(self):
        return sum(step.name == "durable.result" for step in self.parent.steps())

    def finish_children(self, count):
        for number in range(count):
            self.gates[f"child-{number}"].set()
            until(lambda number=number: self.count_results() > number)

    def open_gates(self):
        for gate in self.gates.values():
            gate.set()


@pytest.fixture(params=SAMPLED_WAYS)
def family(request, transactional_db):
    family = Family(request.param)
    family.worker.start()
    yield family
    family.open_gates()
    family.worker.stop()


@pytest.fixture
def endless_patience(monkeypatch):
    """However slow the machine is, the next child ends in time."""
    monkeypatch.setattr(suspension, "SECONDS_PER_CALL", LONGEST)
    monkeypatch.setattr(suspension, "MAX_SECONDS", 2 * LONGEST)


def test_a_parent_is_not_replayed_for_each_child_if_they_finish_in_quick_succession(endless_patience, family):
    family.finish_children(10)
    assert family.executions < 5
    family.open_gates()
    assert family.parent.result(timeout=LONGEST) == [True] * SIZE


def test_a_parent_is_suspended_if_none_of_its_children_finishes_for_a_while(family):
    family.finish_children(1)
    until(lambda: family.parent.status == Status.WAITING)
    family.open_gates()
    assert family.parent.result(timeout=LONGEST) == [True] * SIZE


def test_a_parent_is_suspended_when_its_worker_stops(endless_patience, family):
    family.finish_children(2)
    stopping = threading.Thread(target=family.worker.stop)
    stopping.start()
    until(lambda: family.parent.status == Status.WAITING)
    family.open_gates()
    stopping.join()


def test_cancelling_a_parent_that_is_waiting_for_its_children_frees_its_worker_slot(endless_patience, family):
    family.finish_children(2)
    control.cancel(family.parent, cascade=False)
    until(lambda: family.parent.record.claim_seq is None)
    assert family.parent.status == Status.CANCELLED


def test_results_that_are_recorded_together_are_replayed_in_the_same_order(transactional_db):
    @workflow
    def echo(number):
        return number

    children = [echo.enqueue(number) for number in range(SIZE)]
    drain()
    orders = []

    @workflow
    async def parent():
        order = []
        for size in (2, 3, 5, SIZE) * 3:  # The plan of the insert depends on its size and its repetitions.
            tasks = [asyncio.create_task(child.aresult()) for child in children[:size]]
            order += [await task for task in asyncio.as_completed(tasks)]
        orders.append(order)
        await arecv()

    run = parent.enqueue()
    worker = BackgroundWorker(poll_interval=0.05)
    worker.start()
    try:
        until(lambda: run.status == Status.WAITING)
        send(run, None)
        run.result(timeout=LONGEST)
    finally:
        worker.stop()
    first, replayed = orders
    assert replayed == first
