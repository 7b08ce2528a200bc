"""Key templates in the decorator are filled from the arguments of each call."""

from __future__ import annotations

from datetime import timedelta

import pytest

from django_durable import schedules, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.support.worker_jobs import fire_schedules

pytestmark = pytest.mark.django_db


@pytest.fixture
def bill():
    @workflow(limit_key="account:{account_id}", partition_key="{region}", schedulable=True)
    def bill(account_id, region="eu"):
        return None

    return bill


def keys():
    return list(WorkflowStatus.objects.order_by("seq").values_list("limit_key", "partition_key"))


def test_enqueue_and_enqueue_many_fill_limit_and_partition_keys_from_each_runs_arguments(bill):
    bill.enqueue(7)
    bill.enqueue_many([((8,), {}), ((9,), {"region": "us"})])
    assert keys() == [("account:7", "eu"), ("account:8", "eu"), ("account:9", "us")]


def test_the_limit_key_of_a_child_is_filled_from_its_own_arguments(bill):
    @workflow
    def parent():
        bill.enqueue(1)
        bill.enqueue_many([((2,), {}), ((3,), {})])

    parent.enqueue()
    drain()
    assert [limit for limit, _ in keys()] == [None, "account:1", "account:2", "account:3"]


def test_the_limit_and_partition_keys_of_a_scheduled_run_are_filled_from_its_arguments(bill):
    schedules.set("bills", bill, every=timedelta(hours=1), args=[5])
    schedules.run_now("bills")
    assert keys() == [("account:5", "eu")]
    assert fire_schedules() == 1


def test_a_key_passed_to_using_is_not_treated_as_a_template(bill):
    bill.using(limit_key="{account_id}").enqueue(7)
    assert keys() == [("{account_id}", "eu")]


@pytest.mark.parametrize(
    ("key", "warns"),
    [("customer:{account_id}", True), ("account:{account_id}", False), ('{"id": 7}', False), ("a{", False)],
)
def test_the_using_method_warns_if_a_limit_key_looks_like_a_template(bill, caplog, key, warns):
    bill.using(limit_key=key)
    assert any(key in message for message in caplog.messages) == warns


@pytest.mark.parametrize(
    ("key", "why"),
    [("{account}", "not an argument"), ("{account_id", "not a valid template"), ("{}", "not an argument")],
)
def test_a_key_template_with_an_unknown_argument_is_rejected_at_declaration(key, why):
    with pytest.raises(InvalidOption, match=why):

        @workflow(limit_key=key)
        def bill(account_id): ...
