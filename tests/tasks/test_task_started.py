"""`task_started` reaches the project's receivers and Django's log."""

import logging

import pytest
from django.tasks.signals import task_started

from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import jobs

    return jobs


def test_the_task_started_signal_is_sent_even_if_the_log_level_is_error(jobs, caplog):
    received = []

    def receive(task_result, **kwargs):
        received.append((task_result.id, task_result.status, task_result.args))

    caplog.set_level(logging.ERROR, "django.tasks")
    result = jobs.end.enqueue("message")
    task_started.connect(receive)
    drain()
    task_started.disconnect(receive)
    assert received == [(result.id, "RUNNING", ["message"])]


def test_django_logs_the_start_of_a_task_even_if_the_project_has_no_receiver(jobs, caplog):
    caplog.set_level(logging.INFO, "django.tasks")
    result = jobs.end.enqueue("message")
    drain()
    assert any(result.id in line and "RUNNING" in line for line in caplog.messages)


def test_a_task_receives_its_task_context_even_if_the_log_level_is_error(jobs, caplog):
    caplog.set_level(logging.ERROR, "django.tasks")
    result = jobs.fail_once.enqueue()
    drain()
    result.refresh()
    assert (result.status, result.attempts) == ("SUCCESSFUL", 2)


def test_a_receiver_may_query_the_database_when_an_async_task_starts(jobs):
    statuses = []

    def receive(task_result, **kwargs):
        statuses.append(task_result.task.get_result(task_result.id).status)

    jobs.end_async.enqueue("return")
    task_started.connect(receive)
    drain()
    task_started.disconnect(receive)
    assert statuses == ["RUNNING"]
