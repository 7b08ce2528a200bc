from dataclasses import replace
from unittest.mock import Mock

import pytest

from django_durable import control, enqueue_by_name, workflow
from django_durable.testing import advance, assert_enqueued, drain

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    return load_page("integrating/other-queues.md", crm=Mock())


def test_a_ported_task_is_retried(page):
    page.crm.sync.side_effect = [ConnectionError, None]
    result = page.sync_customer.enqueue(7)
    assert_enqueued(page.sync_customer, 7)
    advance(60)
    result.refresh()
    assert (result.status, page.crm.sync.call_count) == ("SUCCESSFUL", 2)


def deadlines():
    return [run.deadline for run in control.list_workflows()]


def test_a_task_enqueued_by_another_task_gets_its_own_deadline(page):
    limited = replace(page.sync_customer, timeout=60)
    page.crm.sync.side_effect = lambda left: left and limited.enqueue(left - 1)
    limited.enqueue(1)
    drain()
    assert len(set(deadlines())) == 2


def test_a_workflow_can_be_enqueued_by_its_former_celery_task_name(db):
    @workflow(aliases=["shop.tasks.clean_up"], schedulable=True)
    def clean_up():
        return "clean"

    run = enqueue_by_name("shop.tasks.clean_up")
    drain()
    assert run.result() == "clean"
