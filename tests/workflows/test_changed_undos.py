"""Each step is undone exactly once, although a deploy changes its undo or its arguments' classes."""

from dataclasses import dataclass

import pytest

from django_durable import Status, arecv, recv, send, step, workflow
from django_durable.testing import advance, drain
from tests.support.lenient_runs import make_lenient

pytestmark = pytest.mark.django_db

undone = []


@pytest.fixture(autouse=True)
def _clear_undone():
    undone.clear()


@step
def undo(what):
    undone.append(what)


@step(undo=undo)
def charge(what):
    pass


def reserve(what):
    pass


@dataclass
class Order:
    number: int


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("atomic", [False, True])
def test_a_replay_stores_the_undo_that_a_step_has_gained_in_the_order_of_the_steps(atomic, is_async):
    def body():
        charge("deposit")
        reserving("stock")
        charge("rest")
        for _ in range(3):
            recv()

    async def async_body():
        await charge.acall("deposit")
        await reserving.acall("stock")
        await charge.acall("rest")
        for _ in range(3):
            await arecv()

    reserving = step(atomic=atomic)(reserve)
    run = workflow(async_body if is_async else body).enqueue()
    drain()
    reserving = step(atomic=atomic, undo=undo)(reserve)
    for _ in range(2):
        send(run, None)
        drain()
    run.cancel()
    drain()
    assert undone == ["rest", "stock", "deposit"]


def test_a_run_of_an_earlier_release_gains_no_undo():
    reserving = step(reserve)
    run = workflow(name="reserves")(lambda: (reserving("stock"), recv(), recv())).enqueue()
    drain()
    reserving = step(undo=undo)(reserve)
    send(make_lenient(run), None)
    drain()
    run.cancel()
    drain()
    assert undone == []


def test_a_fork_does_not_undo_a_step_that_it_has_copied():
    reserving = step(reserve)
    run = workflow(name="reserves")(lambda: (reserving("stock"), recv())).enqueue()
    drain()
    reserving = step(undo=undo)(reserve)
    copy = run.fork(from_step=None)
    drain()
    assert copy.status == Status.WAITING
    copy.cancel()
    drain()
    assert undone == []


def test_a_new_field_between_two_attempts_does_not_double_the_undo(monkeypatch):
    @step(undo=undo, max_attempts=3, interval=3600)
    def pay(order):
        raise ConnectionError

    run = workflow(name="pays")(lambda: pay(Order(7))).enqueue()
    drain()
    fields = {"__annotations__": {"number": int, "is_gift": bool}, "is_gift": False, "__module__": __name__}
    monkeypatch.setitem(globals(), "Order", dataclass(type("Order", (), fields)))
    advance(4000)
    run.cancel()
    drain()
    assert undone == [Order(7)]
