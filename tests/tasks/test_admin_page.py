"""A task's pages in the admin speak of a task, and leave out what it doesn't have."""

from __future__ import annotations

import pytest
from django.utils.html import strip_tags

from django_durable import control, recv, send, step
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


def test_a_task_shows_its_steps(enqueue_task, read):
    run = enqueue_task(lambda attempt: step(name="reserve")(lambda: 7)())
    drain()
    assert "reserve" in read(run)
    assert "every step" in read(run, "again")


def test_a_task_that_waits_for_a_message_can_be_sent_one(enqueue_task, read):
    run = enqueue_task(lambda attempt: recv("approval", timeout=3600))
    drain()
    assert "send a message" in read(run)


def test_a_task_shows_its_pending_messages(enqueue_task, read):
    run = enqueue_task(fail)
    send(run.id, "teapot")
    assert "teapot" in read(run)


def test_the_traceback_of_a_failed_step_does_not_speak_of_a_replay(enqueue_task, read):
    run = enqueue_task(step(fail))
    drain()
    text = read(run)
    assert "most recent call last" in text
    assert "raised again" not in text
