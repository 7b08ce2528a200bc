"""Tasks have failure handlers."""

import pytest
from django.core.management import call_command
from django.tasks.exceptions import InvalidTask

from django_durable import schedules
from django_durable.declarations.registry import workflows
from django_durable.testing import drain
from django_durable.workflows.calls.handle import Handle


@pytest.fixture
def overbook(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import undone

    workflows.add(undone.report.declaration)  # Each test forgets what it has imported.
    return undone.overbook


def test_a_worker_runs_the_failure_handler_of_a_failed_task(overbook, transactional_db):
    run = Handle(overbook.enqueue("3A").id)
    call_command("run_queues", "--burst", verbosity=0)
    (handler,) = run.follow_ups()
    assert handler.result_now == {"seat": "3A", "row": 1}


def test_a_scheduled_task_cancelled_before_it_starts_runs_its_failure_handler(overbook, db):
    schedules.set("hourly", overbook, cron="0 * * * *", args=["3A"])
    run = schedules.run_now("hourly")
    run.cancel()
    drain()
    assert run.follow_ups()[0].result() == {"seat": "3A", "row": 1}


def test_a_failure_handler_must_be_a_workflow(overbook):
    with pytest.raises(InvalidTask, match="on_failure"):
        overbook.using(on_failure=overbook)
