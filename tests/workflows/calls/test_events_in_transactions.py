"""get_event() inside the transaction that enqueued the run."""

import pytest

from django_durable import get_event, set_event, workflow
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


def test_get_event_warns_when_it_times_out_inside_a_transaction(caplog):
    @workflow(name="checkout")
    def checkout():
        set_event("payment", 7)

    run = checkout.enqueue()
    assert get_event(run, "payment") is None
    assert not caplog.messages
    assert get_event(run, "payment", timeout=0.01) is None
    drain()
    assert get_event(run, "payment", timeout=0.01) == 7
    assert len([message for message in caplog.messages if "inside a transaction" in message]) == 1
