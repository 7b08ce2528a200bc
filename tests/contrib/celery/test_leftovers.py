"""The adapter keeps working whatever a task does to its thread or its session."""

import asyncio
from functools import cache

import pytest
from celery import chord
from django.core.management import call_command
from django.db import connection

from tests.contrib.celery.project import echo, fail, total

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow]


@pytest.mark.parametrize("leftover", ["loop", "path"])
def test_sending_tasks_and_storing_results_work_when_a_task_leaves_an_event_loop_running(
    app, request, leftover
):
    loop, sent = asyncio.new_event_loop(), []
    request.addfinalizer(loop.close)
    start_browser = cache(lambda: asyncio._set_running_loop(loop))  # as Playwright's sync API does

    @app.task(bind=True, shared=False, lazy=False)
    def render(self):
        start_browser() if leftover == "loop" else connection.cursor().execute("SET search_path = acme")
        self.update_state(state="RENDERING")
        if not self.request.retries:
            raise self.retry(countdown=0)
        sent.append(echo.apply_async([3], queue="uploads"))
        assert leftover != "loop" or asyncio.get_running_loop() is loop
        return 1

    request.addfinalizer(lambda: app.tasks.unregister(render.name))
    result, failed = chord([render.s(), render.s()], total.s()).delay(), (render.s() | fail.si()).delay()
    for _ in range(2):  # The first worker may not have noticed the new queue.
        call_command("run_queues", "--burst", "--slots=1")
    assert (result.result, failed.parent.result, failed.state) == (2, 1, "FAILURE")
    assert [each.result for each in sent] == [3] * 3
