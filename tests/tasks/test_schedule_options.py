"""What `using()` has changed in a task's schedule outlasts deploys.

`tests/system/options_under_operations` covers the decorator.
"""

# ruff: noqa: F811 - the fixture is imported

import pytest
from django.contrib.admin.utils import quote

from django_durable import schedule, schedules
from django_durable.models import Schedule, WorkflowStatus
from django_durable.testing import drain
from tests.support.billing import deploy  # noqa: F401
from tests.testapp.models import Customer, Order

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def start():
    run = schedules.run_now("bill").record
    return run.queue, run.priority, run.max_attempts, run.limit_key


def test_only_the_options_of_using_outlast_a_deploy_and_new_arguments(deploy):
    bill = deploy(max_attempts=3, limit_key="customer:{customer}", queue_name="bank")
    schedules.set("bill", bill.using(priority=9), every=60, args=[7])
    deploy(priority=1, limit_key="account:{customer}")
    assert start() == ("default", 9, 1, "account:7")
    schedules.set("bill", args=[8])
    deploy(queue_name="mail", max_attempts=2)
    assert start() == ("mail", 9, 2, None)


@pytest.mark.parametrize("declared", [{}, {"limit_key": "account:{customer}", "unique": "all"}])
@pytest.mark.parametrize(
    "unique", [{"unique": True}, {"unique": "{customer}"}, {"unique": True, "on_duplicate": "follow"}]
)
@pytest.mark.parametrize("by_name", [False, True])
def test_the_templates_of_using_follow_new_arguments(deploy, declared, unique, by_name):
    bill = deploy(**declared).using(limit_key="customer:{customer}", partition_key="shop", **unique)
    schedules.set("bill", bill, every=60, args=[6])
    for customer in (7, 8):
        schedules.set("bill", bill.module_path if by_name else None, args=[customer])
    run = schedules.run_now("bill")
    assert (run.record.limit_key, run.record.partition_key) == ("customer:8", "shop")
    assert [bill.enqueue(customer).id == run.id for customer in (6, 7, 8)] == [False, False, True]


@pytest.mark.parametrize("is_declared", [False, True])
@pytest.mark.parametrize("unique", [True, "{customer}"])
def test_a_copy_of_a_scheduled_run_gets_the_keys_of_its_own_arguments(
    deploy, admin_client, unique, is_declared
):
    bill = deploy().using(limit_key="customer:{customer}", unique=unique)
    if is_declared:
        schedule(every=60, args=[7], name="bill")(bill)
    else:
        schedules.set("bill", bill, every=60, args=[7])
    original = schedules.run_now("bill")
    drain()
    Schedule.objects.all().delete()
    admin_client.post(
        f"/admin/durable/workflowstatus/{quote(original.id)}/again/", {"arguments": '{"args": [8]}'}
    )
    copy = WorkflowStatus.objects.active().get()
    assert copy.limit_key == "customer:8"
    assert [bill.enqueue(customer).id == copy.pk for customer in (7, 8)] == [False, True]


def test_a_schedule_that_is_set_again_without_using_loses_its_templates(deploy):
    bill = deploy()
    schedules.set("bill", bill.using(limit_key="customer:{customer}"), every=60, args=[7])
    schedules.set("bill", bill)
    schedules.set("bill", args=[8])
    assert start()[-1] is None


def test_a_schedule_can_turn_options_off(deploy):
    bill = deploy(unique=True, ordered=True, limit_key="books")
    schedules.set("bill", bill.using(unique=False, ordered=False), every=60, args=[7])
    schedules.set("bill", args=[8])
    assert [schedules.run_now("bill").status for _ in range(2)] == ["ENQUEUED"] * 2


def test_the_row_has_every_option_for_workers_of_earlier_releases(deploy):
    bill = deploy(max_attempts=3, ordered=True, limit_key="customer:{customer}", queue_name="bank")
    row = schedules.set("bill", bill, every=60, args=[7])
    assert (row.queue, row.options) == ("bank", {"priority": 0, "limit_key": "customer:7", "max_attempts": 3})


def test_a_row_of_an_earlier_release_keeps_its_options_until_it_is_set_again(deploy):
    schedules.set("bill", deploy(max_attempts=3).using(priority=9), every=60, args=[7])
    Schedule.objects.update(inherited=None)
    bill = deploy(limit_key="bank")
    assert start() == ("default", 9, 3, None)
    schedules.set("bill", bill.using(priority=9))
    assert start() == ("default", 9, 1, "bank")
    assert drain() == 2


def test_new_arguments_get_new_keys_after_an_earlier_release_has_changed_the_row(deploy):
    row = schedules.set("bill", deploy(limit_key="customer:{customer}"), every=60, args=[7])
    schedules.set("bill", args=[8])
    Schedule.objects.update(inherited=row.inherited)
    schedules.set("bill", args=[9])
    assert start()[-1] == "customer:9"


def test_a_schedule_still_starts_runs_when_the_row_behind_its_key_is_gone(deploy):
    order = Order.objects.create(customer=Customer.objects.create())
    schedules.set("bill", deploy(limit_key="customer:{customer.customer_id}"), every=60, args=[order])
    Order.objects.all().delete()
    assert start()[-1] == f"customer:{order.customer_id}"
