"""A worker on a thread of the web server."""

from __future__ import annotations

import asyncio

import pytest
from django.db import connections

from django_durable.models import Executor, Queue
from django_durable.worker.in_web_server import BackgroundWorker, with_worker
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db(transaction=True)


def test_a_background_worker_executes_runs_between_start_and_stop():
    Queue.objects.get_or_create(name="default")
    worker = BackgroundWorker(slots=1)
    worker.start()
    try:
        assert echo.enqueue("here").result(timeout=30) == "here"
    finally:
        worker.stop()
    assert not Executor.objects.exists()


def enqueue_and_wait(value):
    try:
        return echo.enqueue(value).result(timeout=30)
    finally:
        connections.close_all()


def test_an_asgi_server_starts_and_stops_it_and_requests_go_to_the_application():
    Queue.objects.get_or_create(name="default")
    seen = []

    async def application(scope, receive, send):
        seen.append(scope["type"])

    async def serve():
        application_with_worker = with_worker(application, slots=1)
        said, told = asyncio.Queue(), asyncio.Queue()
        life = asyncio.create_task(application_with_worker({"type": "lifespan"}, said.get, told.put))
        await said.put({"type": "lifespan.startup"})
        assert (await told.get())["type"] == "lifespan.startup.complete"
        await application_with_worker({"type": "http"}, said.get, told.put)
        result = await asyncio.to_thread(enqueue_and_wait, "there")
        await said.put({"type": "lifespan.shutdown"})
        assert (await told.get())["type"] == "lifespan.shutdown.complete"
        await life
        return result

    assert asyncio.run(serve()) == "there"
    assert seen == ["http"]
    assert not Executor.objects.exists()
