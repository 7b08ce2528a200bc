"""The program against 0.2.0, continued: workers, and the views that watch them. Leave it as it is."""

from __future__ import annotations

import asyncio
import json
import os
import socket
import subprocess
import sys
import time
from contextlib import closing
from datetime import UTC, datetime, timedelta
from http.client import HTTPConnection

import pytest
from asgiref.sync import async_to_sync
from django.core.exceptions import PermissionDenied
from django.core.management import call_command, load_command_class
from django.db import connection

from django_durable import control, health, models, schedules, step, workflow
from django_durable.views import HealthView, MetricsView
from django_durable.worker.in_web_server import BackgroundWorker, with_worker

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.filterwarnings("default::DeprecationWarning"),
]
DAY = timedelta(days=1)


@pytest.fixture
def echo():
    return workflow(name="program.echo", schedulable=True)(lambda value=1: value)


def until(fact):
    end = time.monotonic() + 60
    while not fact():
        assert time.monotonic() < end
        time.sleep(0.05)


def test_a_worker_makes_up_for_missed_times_unless_it_leaves_schedules_to_others(echo):
    schedules.set("daily", echo, every=DAY, catch_up="all")
    today = datetime.now(UTC).replace(hour=0, minute=0, second=0, microsecond=0)
    models.Schedule.objects.update(next_at=today - 2 * DAY)  # no worker ran since
    call_command("run_queues", "--burst", "--no-scheduler", "-v0")
    assert control.list_workflows() == []
    call_command("run_queues", "--burst", "-v0")
    assert len(control.list_workflows(schedule="daily", status="SUCCESS")) >= 3


def test_a_worker_runs_no_more_async_bodies_than_it_has_slots_for():
    order = []

    @step
    async def note(what):
        order.append(what)

    @workflow(name="program.turns")
    async def turns():
        await note("begins"), await note("ends")

    turns.enqueue_many([((), {})] * 3)
    call_command("run_queues", "--burst", "--async-slots", "1", "-v0")
    assert order == ["begins", "ends"] * 3


def test_the_health_view_follows_a_worker_on_a_thread(echo, rf, settings):
    settings.DURABLE = {"APP_VERSION": "1"}

    def asked(**options):
        view = HealthView.as_view(max_age=DAY, token="word", **options)
        response = view(rf.get("/", headers={"Authorization": "Bearer word"}))
        return response.status_code, json.loads(response.content).get("problems", [])

    assert asked() == (503, health.problems(max_age=DAY))
    worker = BackgroundWorker(database="default", slots=2)
    worker.start()
    try:
        assert echo.enqueue(5).result(timeout=60) == 5
        assert (asked(app_version="1"), asked(app_version="2")[0]) == ((200, []), 503)
    finally:
        worker.stop()
    assert asked()[0] == 503


def test_a_worker_lives_as_long_as_the_asgi_application(echo):
    run, heard = echo.enqueue(5), []

    async def application(scope, receive, send):
        heard.append(scope["type"])

    async def server():
        serve, inbox, outbox = with_worker(application, slots=2), asyncio.Queue(), asyncio.Queue()
        life = asyncio.create_task(serve({"type": "lifespan"}, inbox.get, outbox.put))
        await inbox.put({"type": "lifespan.startup"})
        try:
            heard.append((await outbox.get())["type"])
            await serve({"type": "http"}, None, None)
            heard.append(await run.aresult(timeout=60))
        finally:
            await inbox.put({"type": "lifespan.shutdown"}), await life
        heard.append((await outbox.get())["type"])

    async_to_sync(server)()
    assert heard == ["lifespan.startup.complete", "http", 5, "lifespan.shutdown.complete"]


def test_the_metrics_view_answers_only_to_its_token(echo, rf):
    echo.enqueue()
    view = MetricsView.as_view(token="word")
    text = view(rf.get("/", headers={"Authorization": "Bearer word"})).content.decode()
    assert 'durable_queue_waiting_runs{queue="default"} 1.0' in text
    with pytest.raises(PermissionDenied):
        view(rf.get("/"))


def test_a_worker_serves_metrics_on_its_port(tmp_path):
    name = connection.settings_dict["NAME"]
    (tmp_path / "deployed.py").write_text(
        f"from tests.settings import *\nDATABASES['default']['NAME'] = {name!r}"
    )
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    env = {**os.environ, "PYTHONPATH": os.pathsep.join([str(tmp_path), *sys.path])}
    command = [sys.executable, "-m", "django", "run_queues", "--metrics-port", str(port), "-v0"]
    with subprocess.Popen(command, env=env | {"DJANGO_SETTINGS_MODULE": "deployed"}) as worker:
        try:
            until(lambda: worker.poll() is not None or not health.problems())
            with closing(HTTPConnection("127.0.0.1", port, timeout=60)) as scraper:
                scraper.request("GET", "/metrics")
                assert b"durable_" in scraper.getresponse().read()
        finally:
            worker.terminate()
    assert worker.returncode == 0


def test_reloading_can_be_turned_on_and_off():
    parser = load_command_class("django_durable", "run_queues").create_parser("manage.py", "run_queues")
    assert [parser.parse_args([flag]).reload for flag in ("--reload", "--no-reload")] == [True, False]
