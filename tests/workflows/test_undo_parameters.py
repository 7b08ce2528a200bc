"""An undo can ask for the result and the idempotency key of its step."""

import asyncio
from contextlib import suppress
from decimal import Decimal
from itertools import chain, repeat

import pytest

from django_durable import Status, continue_as_new, control, recv, step, workflow
from django_durable.models import Undo
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@pytest.fixture
def refunds():
    return []


@pytest.fixture
def keys():
    return {}


@pytest.fixture
def charge(refunds, keys):
    @step
    def refund(order, *, step_idempotency_key, step_result="nothing"):
        refunds.append((order, step_result, step_idempotency_key))

    @step(undo=refund)
    def charge(order, *, idempotency_key):
        keys[order] = idempotency_key
        if order == "declined":
            raise ValueError(order)
        return {"order": order, "amount": Decimal("9.90")}

    return charge


def charged(order):
    return {"order": order, "amount": Decimal("9.90")}


@pytest.mark.parametrize("stored_by", ["this release", "0.3.0"])
def test_an_undo_gets_the_result_and_idempotency_key_of_the_step_call_that_it_undoes(
    charge, refunds, keys, stored_by
):
    @workflow
    def buy(is_first_round=True):
        if is_first_round:
            continue_as_new(False)
        charge("a")
        charge("b")
        with suppress(ValueError):
            charge("declined")
        recv()

    run = buy.enqueue()
    drain()
    if stored_by == "0.3.0":
        Undo.objects.update(idempotency_key=None)
    control.cancel(run.id)
    drain()
    assert refunds == [
        ("declined", "nothing", keys["declined"]),
        ("b", charged("b"), keys["b"]),
        ("a", charged("a"), keys["a"]),
    ]


def test_undos_of_concurrent_step_calls_each_get_the_result_of_their_own_call(charge, refunds, keys):
    async def pay(order):
        await charge.acall(order)

    @workflow
    async def buy():
        await asyncio.gather(*map(pay, "abc"))
        raise ValueError

    buy.enqueue()
    drain()
    assert sorted(refunds) == [(order, charged(order), keys[order]) for order in "abc"]


def test_the_undo_of_a_failed_step_gets_no_result_even_if_a_later_attempt_succeeded(charge, refunds):
    orders = chain(["declined"], repeat("a"))

    @workflow(max_attempts=2, backoff=lambda attempt, error: 0)
    def buy():
        charge(next(orders))
        recv()

    run = buy.enqueue()
    drain()
    control.accept_arguments(run.id)
    drain()
    control.cancel(run.id)
    drain()
    assert [refund[:2] for refund in refunds] == [("a", charged("a")), ("declined", "nothing")]


def test_a_step_argument_named_step_result_reaches_the_undo_unchanged():
    seen = []

    @step
    def forget(step_result):
        seen.append(step_result)

    @step(undo=forget)
    def remember(step_result):
        return "the result"

    @workflow
    def fails():
        remember("the argument")
        raise ValueError

    run = fails.enqueue()
    drain()
    assert (run.status, seen) == (Status.ERROR, ["the argument"])
