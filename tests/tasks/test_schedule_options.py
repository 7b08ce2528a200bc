"""What `using()` has changed in a task's schedule outlasts deploys. tests/promises/ covers the decorator."""

from __future__ import annotations

import sys

import pytest

from django_durable import schedules
from django_durable.models import Schedule
from django_durable.registry import schedulable_tasks
from django_durable.testing import drain
from tests.support.declarations import undeclare

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")
pytestmark = pytest.mark.django_db


@pytest.fixture
def deploy(settings, monkeypatch):
    from django_durable.tasks import task

    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "QUEUES": []}}

    def bill(customer):
        pass

    def deploy(**options):
        undeclare(f"{__name__}.bill")
        declared = task(schedulable=True, **options)(bill)
        monkeypatch.setattr(sys.modules[__name__], "bill", declared, raising=False)
        return declared

    bill.__qualname__ = "bill"
    yield deploy
    schedulable_tasks.discard(f"{__name__}.bill")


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
