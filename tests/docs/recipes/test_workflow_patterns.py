from __future__ import annotations

from unittest.mock import Mock

import pytest
from django.db import connection, models
from django.test.utils import isolate_apps

from django_durable import control
from django_durable.testing import crash_at, drain, shift

WORKFLOWS = """
# shop/workflows.py
from django.db import transaction

from django_durable import (
    continue_as_new,
    recv,
    send,
    step,
    wait_first,
    workflow,
    workflow_id,
)
from django_durable.exceptions import Snooze
from shop import crm, devices, payments


@step
def post(run_id, message, topic, *, idempotency_key=""):
    send(run_id, message, topic, idempotency_key=idempotency_key)


@workflow
def issue_numbers(number=1):
    post(recv("request"), number, "reply")
    continue_as_new(number + 1)


@workflow
def get_number():
    post("numbers", workflow_id(), "request")
    return recv("reply", timeout=60)


@step
def pay_back(order_id):
    payments.refund(order_id)


@workflow
def refund_batch():
    while (order_id := recv("order", timeout=60)) is not None:
        pay_back(order_id)


def request_refund(order_id):
    next_batch = refund_batch.using(deduplication_id="refunds", on_duplicate="follow")
    with transaction.atomic():
        send(next_batch.enqueue(), order_id, "order")


@step(max_attempts=5)
def import_page(cursor):
    page = crm.fetch(cursor)
    crm.save(page.contacts)
    return page.next_cursor


@workflow
def import_contacts(cursor=None):
    for _ in range(100):
        cursor = import_page(cursor)
        if cursor is None:
            return
    continue_as_new(cursor)


from shop.models import Device


@step(atomic=True)
def release(owner):
    Device.objects.filter(owner=owner).update(owner="")


@step(atomic=True, undo=release)
def acquire(owner):
    device = Device.objects.select_for_update(skip_locked=True).filter(owner="").first()
    if device is None:
        raise Snooze(30)
    device.owner = owner
    device.save()
    return device.pk


@step
def run_tests(device_id, build):
    return devices.run_tests(device_id, build)


@workflow
def check_build(build):
    report = run_tests(acquire(workflow_id()), build)
    release(workflow_id())
    return report


@step
def push(customer_id):
    crm.push(customer_id)


@workflow
def sync_customer(customer_id):
    push(customer_id)


@workflow
def sync_customers(customer_ids, size=10):
    waiting, running = list(customer_ids), []
    while waiting or running:
        if waiting and len(running) < size:
            running.append(sync_customer.enqueue(waiting.pop(0)))
        else:
            finished = wait_first(*running)
            running.remove(finished)
            finished.result()  # Raises the child's error.
"""


@pytest.fixture
def shop(load_code):
    modules = {name: Mock() for name in ("crm", "devices", "payments")}
    return load_code(WORKFLOWS, models=Mock(Device=Device), **modules)


@pytest.fixture
def device(db):
    with connection.schema_editor() as editor:
        editor.create_model(Device)
    return Device.objects.create()


with isolate_apps("tests.testapp"):

    class Device(models.Model):
        owner = models.CharField(max_length=255, default="")

        class Meta:
            app_label = "testapp"

        def __str__(self):
            return self.owner


@pytest.mark.parametrize("crashes", [1, 3])
def test_the_request_and_reply_recipe_gives_each_caller_its_own_reply_despite_crashes(shop, crashes):
    shop.issue_numbers.using(id="numbers").enqueue()
    runs = [shop.get_number.enqueue() for _ in range(3)]
    with crash_at(shop.post, when="after", times=crashes):
        drain()
    assert sorted(run.result() for run in runs) == [1, 2, 3]


def test_the_refund_recipe_handles_a_second_request_sent_while_the_first_is_in_progress(shop):
    shop.request_refund(1)
    drain()
    shop.request_refund(2)
    for _ in range(2):
        shift(61)
        drain()
    assert [call.args for call in shop.payments.refund.call_args_list] == [(1,), (2,)]


def test_a_pagination_cursor_survives_a_crash_and_continue_as_new(shop, monkeypatch):
    monkeypatch.setattr("shop.workflows.range", lambda stop: range(2), raising=False)  # short rounds
    following = {None: "b", "b": "c", "c": None}
    shop.crm.fetch.side_effect = lambda cursor: Mock(contacts=cursor, next_cursor=following[cursor])
    run = shop.import_contacts.enqueue()
    with crash_at(shop.import_page, when="after"):
        drain()
    assert [call.args[0] for call in shop.crm.save.call_args_list] == [None, None, "b", "c"]
    assert (run.status, len(run.steps())) == ("SUCCESS", 1)


def test_the_device_recipe_waits_for_a_free_device_and_releases_it_even_on_failure(shop, device):
    shop.devices.run_tests.side_effect = [OSError, "passed"]
    Device.objects.update(owner="someone")
    runs = [shop.check_build.enqueue(build) for build in (1, 2)]
    drain()
    assert {run.status for run in runs} == {"WAITING"}
    Device.objects.update(owner="")
    for _ in range(2):
        shift(30)
        drain()
    assert {run.status for run in runs} == {"ERROR", "SUCCESS"}
    assert Device.objects.get().owner == ""


def test_the_sliding_window_recipe_limits_the_number_of_active_children(shop):
    unfinished = []
    filters = {"has_parent": True, "status": ["queued", "running"]}
    shop.crm.push.side_effect = lambda customer_id: unfinished.append(len(control.list_workflows(**filters)))
    run = shop.sync_customers.enqueue([1, 2, 3, 4, 5], size=2)
    drain()
    assert (run.status, len(unfinished), max(unfinished)) == ("SUCCESS", 5, 2)
