"""get_event() inside the transaction that enqueued the run."""

import pytest
from django.db import transaction

from django_durable import get_event, recv, set_event, workflow
from django_durable.exceptions import WaitInTransaction
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@pytest.fixture
def checkout():
    @workflow(name="checkout")
    def checkout():
        set_event("payment", 7)
        recv("paid")

    return checkout


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_get_event_refuses_to_wait_for_a_run_that_no_worker_can_see_yet(checkout):
    with transaction.atomic():
        run = checkout.enqueue()
        assert get_event(run, "payment") is None
        with pytest.raises(WaitInTransaction, match="later request"):
            get_event(run, "payment", timeout=60)
    drain()
    assert get_event(run, "payment", timeout=60) == 7


def test_a_test_case_may_poll_for_an_event_in_a_later_request(checkout):
    with transaction.atomic():
        run = checkout.enqueue()
    with transaction.atomic():
        assert get_event(run, "payment", timeout=0.01) is None


def test_get_event_warns_when_it_times_out_inside_a_transaction(checkout, caplog):
    run = checkout.enqueue()
    drain()
    assert get_event(run, "receipt") is None
    assert not caplog.messages
    assert get_event(run, "receipt", timeout=0.01) is None
    assert len([message for message in caplog.messages if "inside a transaction" in message]) == 1


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_get_event_may_wait_inside_a_later_transaction(checkout):
    run = checkout.enqueue()
    with transaction.atomic():
        checkout.enqueue()
        assert get_event(run, "payment", timeout=0.01) is None
