from unittest.mock import AsyncMock, Mock

import pytest

from django_durable import send
from django_durable.testing import drain, shift

pytestmark = pytest.mark.slow

PRICES = {"dhl": 7, "ups": 5}


@pytest.fixture
def page(load_page):
    quote = AsyncMock(side_effect=lambda carrier, parcel: PRICES[carrier])
    return load_page("reference/asyncio.md", after="workflows/async.md", carriers=Mock(quote=quote))


def test_steps_can_be_called_from_a_task_group(page):
    run = page.lowest_quote.enqueue("parcel")
    drain()
    assert run.result() == 5


def test_two_asyncio_tasks_can_wait_for_messages(page):
    run = page.get_signatures_in_time.enqueue()
    drain()
    assert run.status == "WAITING"
    send(run.id, "Grace", "seller")
    send(run.id, "Ada", "buyer")
    drain()
    assert run.result() == ["Ada", "Grace"]


def test_keyed_calls_can_be_replayed_in_a_different_order(page, monkeypatch):
    monkeypatch.setattr("shop.workflows.set", list, raising=False)
    run = page.compare_carriers.enqueue(["dhl", "ups"], "parcel")
    drain()
    monkeypatch.setattr("shop.workflows.set", reversed)
    send(run.id, "dhl", "choice")
    drain()
    assert (run.result(), page.carriers.quote.await_count) == (7, 2)


def test_a_timeout_fires_while_the_run_is_suspended(page):
    run = page.get_signatures_in_time.enqueue()
    send(run.id, "Ada", "buyer")
    drain()
    assert run.status == "WAITING"
    shift(3 * 24 * 3600)
    drain()
    assert run.result() is None
