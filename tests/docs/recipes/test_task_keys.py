from __future__ import annotations

from unittest.mock import Mock, patch

import pytest

from django_durable import retrieve, schedules
from django_durable.exceptions import Deduplicated
from django_durable.testing import assert_enqueued, assert_not_enqueued

TASKS = """
# shop/tasks.py
from django_durable.tasks import task
from shop import billing


@task(unique="{account_id}", limit_key="account:{account_id}")
def bill(account_id, note=""):
    billing.charge(account_id, note)
"""
WORKFLOWS = """
# shop/workflows.py
from django_durable import schedule, step, workflow
from shop import billing


@step
def fetch_rates():
    billing.fetch_rates()


@workflow
def update_rates():
    fetch_rates()


schedule(every=300)(update_rates.using(deduplication_id="rates"))
"""


@pytest.fixture
def shop(load_code):
    return load_code(TASKS, WORKFLOWS, billing=Mock())


def test_key_templates_are_filled_from_the_task_arguments(shop):
    first, second = shop.bill.enqueue(7), shop.bill.enqueue(account_id=7, note="again")
    assert first.id == second.id != shop.bill.enqueue(8).id
    assert retrieve(first.id).record.limit_key == "account:7"


def test_a_patch_of_enqueue_does_not_affect_the_result_of_using(shop):
    with patch("shop.tasks.bill.enqueue"):
        shop.bill.enqueue(7)
        assert_not_enqueued(shop.bill)
        shop.bill.using(priority=1).enqueue(7)
    assert_enqueued(shop.bill, 7)


def test_the_scheduled_runs_of_the_workflow_do_not_overlap(shop):
    schedules.run_now("shop.workflows.update_rates")
    with pytest.raises(Deduplicated):
        schedules.run_now("shop.workflows.update_rates")


def test_assert_enqueued_and_assert_not_enqueued_accept_a_django_task(shop):
    assert_not_enqueued(shop.bill)
    shop.bill.enqueue(7)
    assert_enqueued(shop.bill, 7)
    with pytest.raises(AssertionError, match="No run"):
        assert_enqueued(shop.bill, 8)
    with pytest.raises(AssertionError, match="are enqueued"):
        assert_not_enqueued(shop.bill)
