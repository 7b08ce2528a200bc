"""continue_as_new() fills in the decorator's keys again, but never fails because of them."""

from io import StringIO

import pytest
from django.core.management import call_command

from django_durable import continue_as_new, workflow
from django_durable.testing import drain
from tests.testapp.models import Customer, Order

pytestmark = pytest.mark.django_db
BY_CUSTOMER = "customer:{order.customer_id}"


def create_order():
    return Order.objects.create(customer=Customer.objects.create())


@pytest.mark.django_db(transaction=True)
def test_a_worker_reads_the_key_of_an_async_run_from_its_new_row():
    @workflow(limit_key=BY_CUSTOMER)
    async def ship(order, following=None):
        if following is not None:
            continue_as_new(following)
        return "done"

    second = create_order()
    run = ship.enqueue(create_order(), second)
    call_command("run_queues", "--burst", stdout=StringIO())
    assert (run.result(timeout=0), run.record.limit_key) == ("done", f"customer:{second.customer_id}")


@pytest.mark.parametrize("case", ["no row", "deleted row", "own key"])
def test_the_key_stays_if_the_template_does_not_apply(case):
    @workflow(limit_key=BY_CUSTOMER)
    def ship(order, is_last=False):
        if not is_last:
            continue_as_new(order if case == "deleted row" else None, is_last=True)
        return "done"

    run = ship.using(limit_key="guest").enqueue(None) if case == "own key" else ship.enqueue(create_order())
    key = run.record.limit_key
    if case == "deleted row":
        Order.objects.all().delete()
    drain()
    assert (run.result(timeout=0), run.record.limit_key) == ("done", key)
