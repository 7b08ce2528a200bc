"""Celery tasks in a project that keeps the queue `bulk` in a second database."""

import pytest
from celery import chord, signals
from django.core.management import call_command

from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.contrib.celery.project import add, calls, echo, replace_with, report_progress, total
from tests.support.crashes import die
from tests.system.several_databases.conftest import _second_alias  # noqa: F401 (a fixture)
from tests.system.several_databases.project import ROUTERS, SETTING

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"])]


@pytest.fixture(autouse=True)
def _routed(settings):
    settings.DURABLE, settings.DATABASE_ROUTERS = SETTING, ROUTERS


def test_a_chord_can_span_databases():
    result = chord([add.s(1, 1).set(queue="bulk"), add.s(2, 2)], total.s().set(queue="bulk")).delay()
    drain()
    assert (result.get(), WorkflowStatus.objects.using("second").count()) == (6, 2)


def test_queue_declare_and_revoke_find_a_task_in_a_second_database(app):
    result = echo.apply_async([1], queue="bulk")
    with app.connection() as connection:
        assert connection.default_channel.queue_declare("bulk", passive=True).message_count == 1
    result.revoke()
    assert WorkflowStatus.objects.using("second").get(pk=result.id).status == "CANCELLED"


def test_a_replacement_task_routed_to_another_database_is_sent_only_once_despite_a_crash():
    def crash_once(**_):
        signals.task_postrun.disconnect(crash_once)
        die()

    signals.task_postrun.connect(crash_once)
    result = replace_with.delay(echo.s(1).set(queue="bulk") | echo.s())
    drain()
    assert calls == [1, 1]
    assert WorkflowStatus.objects.using("default").get(pk=result.id).status == "SUCCESS"


@pytest.mark.django_db(databases=["default", "second"], transaction=True)
def test_a_worker_of_another_database_stores_a_state_outside_the_tasks_transaction():
    report_progress.apply_async(queue="bulk")
    call_command("run_queues", "--burst", "--queue=bulk")
    assert calls == [("PROGRESS", {"done": 1})]
