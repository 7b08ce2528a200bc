"""Runs of a workflow that a worker doesn't know don't block the rest of the queue."""

import pytest

from django_durable import workflow
from django_durable.models import Queue, WorkflowStatus
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

BACKLOG = 3000


@pytest.mark.parametrize("limits", [{}, {"concurrency": 50}], ids=["unlimited", "limited"])
def test_a_worker_leaves_a_backlog_of_an_unknown_workflow_in_the_queue(start, limits):
    Queue.objects.create(name="shared", **limits)
    workflow(name="elsewhere", queue="shared")(lambda: None).enqueue_many([((), {})] * BACKLOG)
    behind = echo.using(queue="shared").enqueue(1)
    worker = start("--burst")
    assert worker.wait() == 0
    assert behind.result() == 1
    assert WorkflowStatus.objects.filter(status="ENQUEUED", error=None).count() > BACKLOG / 2
    assert worker.lines.count("stops claiming") == 1
