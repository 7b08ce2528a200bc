"""A task's pages in the admin speak of a task, and leave out what it doesn't have."""

import pytest
from django.utils.html import strip_tags

from django_durable import control, send, step
from django_durable.exceptions import Fail
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@pytest.fixture
def read(admin_client):
    def read(run, page="change"):
        html = admin_client.get(f"/admin/durable/workflowstatus/{run.id}/{page}/").text
        return strip_tags(html[html.index('<div id="content"') :]).lower()

    return read


def fail(attempt):
    raise Fail("no stock")


@pytest.mark.parametrize("state", ["queued", "paused", "failed"])
def test_a_plain_tasks_pages_mention_no_workflow_step_or_message(enqueue_task, read, state):
    run = enqueue_task(fail)
    if state == "paused":
        control.pause_workflows(run.record.name)
    if state == "failed":
        drain()
    text = read(run) + read(run, "again") + read(run, "do/cancel")
    assert ("resume task" if state == "paused" else "pause task") in text
    assert [word for word in ("workflow", "step", "message", "does not have") if word in text] == []


def test_a_task_shows_its_pending_messages(enqueue_task, read):
    run = enqueue_task(fail)
    send(run.id, "teapot")
    assert "teapot" in read(run)


def test_the_traceback_of_a_failed_step_does_not_speak_of_a_replay(enqueue_task, read):
    run = enqueue_task(step(fail).call)
    drain()
    text = read(run)
    assert "most recent call last" in text
    assert "raised again" not in text
