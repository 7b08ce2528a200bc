from unittest.mock import Mock

import pytest

from django_durable import Status, retrieve, workflow
from django_durable.exceptions import InvalidLimit
from django_durable.models import Limit, Queue
from django_durable.testing import advance, drain, shift

pytestmark = pytest.mark.slow


class TooManyRequests(Exception):
    retry_after = 600


@pytest.fixture
def page(load_page):
    payments = Mock(TooManyRequests=TooManyRequests)
    return load_page("flow/limits.md", payments=payments, crm=Mock())


def test_a_rate_limit_delays_runs_until_it_is_raised_or_cleared(page):
    Limit.objects.set("stripe", rate_limit=4, rate_period=60)
    for order_id in range(8):
        page.charge.enqueue(order_id)
    assert drain() == 4
    Limit.objects.set("stripe", rate_limit=6)
    assert drain() == 2
    assert Limit.objects.clear("stripe") is True
    assert drain() == 2
    assert Limit.objects.clear("stripe") is False


def test_the_declared_limits_apply_to_their_keys_and_to_each_customer(page, settings):
    settings.DURABLE = page.DURABLE
    drain()
    limits = Limit.objects.in_use(["customer:3", "customer:7", "stripe"])
    assert [(use.max_running, use.max_starts) for use in limits] == [(1, None), (5, None), (3, 100)]


def test_queues_come_from_the_settings_or_from_code(page, settings):
    settings.DURABLE = page.DURABLE
    page.run_snippet("Queue.objects.set")
    drain()
    mail, exports = Queue.objects.get(name="mail"), Queue.objects.get(name="exports")
    assert (mail.concurrency, mail.worker_concurrency, mail.rate_limit) == (20, 5, 10)
    assert (exports.concurrency, exports.partition_concurrency) == (20, 2)


@pytest.mark.parametrize(
    ("model", "limits", "word"),
    [
        (Limit, {"max_running": 2.5}, "max_running"),
        (Limit, {"max_starts": 5}, "rate"),
        (Queue, {"concurrency": 20, "worker_concurrency": 50}, "worker"),
        (
            Queue,
            {"rate_limit": 10, "rate_period": 1, "partition_rate_limit": 601, "partition_rate_period": 60},
            "partition",
        ),
    ],
)
def test_invalid_limits_are_rejected(db, model, limits, word):
    with pytest.raises(InvalidLimit, match=word):
        model.objects.set("mail", **limits)


def test_a_429_pauses_the_steps_of_other_runs(page):
    @workflow
    def checkout(order_id):
        page.charge_card(order_id)

    page.payments.charge.side_effect = [None, TooManyRequests, None, None]
    runs = [checkout.enqueue(order_id) for order_id in range(3)]
    drain()
    assert page.payments.charge.call_count == 2
    shift(601)
    drain()
    assert {run.status for run in runs} == {Status.SUCCEEDED}


def test_a_key_comes_from_the_arguments_or_from_using(page):
    results = [page.sync_contacts.enqueue(7), page.charge.using(limit_key="customer:7").enqueue(42)]
    assert {retrieve(result.id).record.limit_key for result in results} == {"customer:7"}


def test_a_task_can_use_a_queue_from_the_database_once_it_is_listed(page, settings):
    page.run_snippet("Queue.objects.set")
    with pytest.raises(Exception, match="exports"):
        page.charge.using(queue_name="exports").enqueue(42)
    settings.TASKS = {"default": {**settings.TASKS["default"], "QUEUES": ["default", "exports"]}}
    page.charge.using(queue_name="exports").enqueue(42)
    assert drain() == 1


def test_the_retry_of_a_task_counts_as_a_start(page):
    Limit.objects.set("stripe", rate_limit=1, rate_period=60)
    page.payments.charge.side_effect = [ConnectionError, None]
    page.charge.using(max_attempts=2).enqueue(42)
    advance(30)
    assert page.payments.charge.call_count == 1
    advance(31)
    assert page.payments.charge.call_count == 2
