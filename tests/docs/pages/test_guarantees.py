from unittest.mock import Mock

import pytest

from django_durable import control, recv, send, sleep, workflow
from django_durable.exceptions import WorkflowNotFound
from django_durable.testing import advance, crash_at, drain
from tests.testapp import models

pytestmark = pytest.mark.slow

WORKFLOWS = """
# shop/workflows.py
from django_durable import step, workflow
from shop.models import Ledger


@step(atomic=True)
def book(amount):
    Ledger.objects.create(amount=amount)


from shop import payments


@step
def charge(amount, *, idempotency_key=""):
    payments.charge(amount, idempotency_key=idempotency_key)


@workflow
def pay(amount):
    charge(amount)
    book(amount)
"""


@pytest.fixture
def shop(load_code):
    return load_code(WORKFLOWS, models=models, payments=Mock())


def test_an_atomic_step_writes_once_despite_crashes(shop):
    with crash_at(shop.book, when="after", times=3):
        run = shop.pay.enqueue(5)
        drain()
    assert (run.status, models.Ledger.objects.count()) == ("SUCCESS", 1)


def test_a_non_atomic_step_is_repeated_with_the_same_idempotency_key(shop):
    with crash_at(shop.charge, when="after"):
        shop.pay.enqueue(5)
        drain()
    first, second = (call.kwargs["idempotency_key"] for call in shop.payments.charge.call_args_list)
    assert first == second != ""


def test_send_reports_whether_the_run_has_ended_and_not_whether_it_receives_the_message(db):
    @workflow
    def approve():
        answer = recv("answer", timeout=60)
        sleep(600)
        return answer == "yes"

    early, late = approve.enqueue(), approve.enqueue()
    assert send(early, "yes", "answer") is True
    advance(120)
    assert send(late, "yes", "answer") is True
    advance(600)
    assert (early.result(), late.result()) == (True, False)
    assert send(late, "yes", "answer") is False
    control.delete(late)
    with pytest.raises(WorkflowNotFound):
        send(late, "yes", "answer")
