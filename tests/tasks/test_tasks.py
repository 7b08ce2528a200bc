"""Django tasks execute as runs. Django's own backend tests are run by tests/system/upstream_suites."""

from datetime import timedelta
from typing import Any

import pytest

from django_durable import control
from django_durable.testing import drain, shift

pytestmark = pytest.mark.django_db

BACKEND = {"BACKEND": "django_durable.tasks.DurableBackend"}


@pytest.fixture(autouse=True)
def backend(settings: Any) -> None:
    settings.TASKS = {"default": BACKEND}


@pytest.fixture
def jobs() -> Any:
    from tests.testapp import jobs

    jobs.calls.clear()
    return jobs


def test_a_task_runs_as_a_workflow_named_after_its_dotted_path(jobs):
    result = jobs.add.enqueue(1, other=2)
    drain()
    result.refresh()
    assert result.return_value == 3
    assert control.handle(result.id).result() == 3
    assert control.handle(result.id).record.name == "tests.testapp.jobs.add"


def test_an_async_task_executes_and_stores_its_return_value(jobs):
    result = jobs.add_later.enqueue(1)
    drain()
    result.refresh()
    assert result.return_value == 2


def test_the_result_of_a_retried_task_lists_its_attempts_errors_and_workers(jobs):
    result = jobs.succeed_at.enqueue(3)
    drain()
    result.refresh()
    assert (result.status, result.attempts, len(result.errors)) == ("READY", 1, 1)
    for _ in range(2):
        shift(timedelta(hours=1))
        drain()
    result.refresh()
    assert (result.status, result.attempts, len(result.errors)) == ("SUCCESSFUL", 3, 2)
    assert jobs.calls == [(1, 0), (2, 1), (3, 2)]
    assert result.return_value == result.worker_ids[2]
    assert result.errors[0].exception_class is LookupError
    assert result.started_at < result.last_attempted_at
