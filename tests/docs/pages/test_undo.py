from collections import Counter
from unittest.mock import ANY, Mock, call

import pytest

from django_durable import Status, sleep, workflow
from django_durable.testing import advance, drain

pytestmark = pytest.mark.slow


@pytest.fixture
def shop():
    return Mock(**{"payments.charge.side_effect": ValueError("declined")})


@pytest.fixture
def page(load_page, shop):
    return load_page(
        "workflows/undo.md", payments=shop.payments, warehouse=shop.warehouse, orders=shop.orders
    )


def test_a_failed_charge_is_refunded_and_the_stock_released(page, shop):
    page.buy.enqueue(7)
    drain()
    assert shop.mock_calls[2:] == [call.payments.refund_if_charged(7), call.warehouse.release(7)]


def test_the_example_failure_handler_closes_the_order_after_the_steps_are_undone(page, shop):
    page.fulfil.enqueue(order_id=7)
    drain()
    assert shop.mock_calls[-2:] == [call.warehouse.release(7), call.orders.mark_failed(7)]


class Charge(dict):
    """Stands for an object of a provider's library."""


@pytest.mark.parametrize(
    ("step_result", "run_result", "refunded"),
    [("recorded", Counter("a"), "recorded"), (Charge(), None, "found")],
)
def test_a_result_that_cannot_be_stored_fails_the_run_and_is_undone(
    page, shop, step_result, run_result, refunded
):
    @workflow
    def book():
        page.take_deposit(7)
        return run_result

    shop.payments.charge.side_effect = [Mock(id=step_result)]
    shop.payments.find_charge.return_value = "found"
    run = book.enqueue()
    drain()
    assert run.status == Status.FAILED
    shop.payments.refund.assert_called_once_with(refunded, idempotency_key=ANY)


@pytest.mark.parametrize(
    ("place", "status", "releases"), [("before", Status.DELAYED, 0), ("after", Status.FAILED, 1)]
)
def test_a_bug_in_the_workflow_function_starts_an_undo_only_after_the_recorded_calls(
    page, shop, place, status, releases
):
    @workflow
    def book():
        shop.before()
        page.reserve(7)
        sleep(60)
        shop.after()

    run = book.enqueue()
    drain()
    getattr(shop, place).side_effect = NameError
    advance(60)
    assert (run.status, shop.warehouse.release.call_count) == (status, releases)
