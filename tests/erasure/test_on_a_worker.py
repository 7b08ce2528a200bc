"""Erasures on a real worker, which executes them at the same time as the runs that they affect."""

import pytest

from django_durable import gather, recv, send, step, workflow
from django_durable.erasure import erase
from django_durable.models import StepOutput
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.waiting import LONGEST, until
from tests.testapp.models import Customer

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("worker"), pytest.mark.rotating]


@pytest.fixture
def worker(transactional_db):
    worker = BackgroundWorker(slots=10, poll_interval=0.05)
    worker.start()
    yield
    worker.stop()


@pytest.fixture
def customers(transactional_db):
    return [Customer.objects.create() for _ in range(5)]


def test_erasing_customers_undoes_each_of_their_runs_once_and_leaves_other_customers_runs_alone(customers):
    charged, refunded = [], []

    @step
    def refund(customer):
        refunded.append(Customer.objects.get(pk=customer.pk).pk)

    @step(undo=refund)
    def charge(customer):
        charged.append(customer.pk)

    @workflow(about="customer")
    def buy(customer):
        charge(customer)
        return recv("go")

    ids, runs = [each.pk for each in customers], [buy.enqueue(each) for each in customers]
    until(lambda: len(charged) == len(customers))

    for erasure in [erase(each) for each in customers[1:]]:
        assert erasure.result(timeout=LONGEST) == {"erased": 2, "kept": {}, "row_deleted": True}

    send(runs[0], "shipped", "go")
    assert runs[0].result(timeout=LONGEST) == "shipped"
    assert sorted(refunded) == sorted(ids[1:])
    assert Customer.objects.get() == customers[0]


def test_a_parent_finishes_while_all_its_children_are_being_erased(customers):
    started = set()

    @workflow(about="customer")
    def bill(customer):
        started.add(customer.pk)
        return f"Invoice for {customer}"

    @workflow
    def bill_all(customers):
        children = [bill.enqueue(each) for each in customers]
        recv("go")
        return len(gather(*children))

    parent = bill_all.enqueue(customers)
    until(lambda: len(started) == len(customers))
    erasures = [erase(each) for each in customers]
    send(parent, True, "go")

    assert parent.result(timeout=LONGEST) == len(customers)
    assert {each.result(timeout=LONGEST)["erased"] for each in erasures} == {1}
    assert not StepOutput.objects.filter(output__contains="Invoice").exists()
    assert not Customer.objects.exists()
