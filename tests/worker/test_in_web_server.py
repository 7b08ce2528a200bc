"""A worker on a thread of the web server."""

import asyncio
import gc
import sys

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import connections

from django_durable.exceptions import InvalidOption
from django_durable.models import Executor, Queue
from django_durable.signals import process_started, process_stopping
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


def test_a_worker_sends_process_started_and_process_stopping_even_if_a_receiver_raises():
    Queue.objects.get_or_create(name="default")
    run, seen = echo.enqueue("here"), []

    def record(signal, isolated, **kwargs):
        seen.append((signal, isolated, run.status))
        raise ConnectionError

    process_started.connect(record)
    process_stopping.connect(record)
    worker = BackgroundWorker(slots=1)
    try:
        worker.start()
        run.result(timeout=30)
    finally:
        worker.stop()
        process_started.disconnect(record)
        process_stopping.disconnect(record)
    assert seen == [(process_started, False, "ENQUEUED"), (process_stopping, False, "SUCCESS")]


def enqueue_and_wait(value):
    try:
        return echo.enqueue(value).result(timeout=30)
    finally:
        connections.close_all()


def test_asgi_lifespan_starts_and_stops_the_worker_and_requests_reach_the_application():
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


@pytest.mark.parametrize("options", [{"queue": "mail"}, {"queues": "mail"}, {"queues": ["mail", "mail"]}])
def test_a_background_worker_accepts_the_queue_options_of_the_command(options):
    assert BackgroundWorker(**options).options.queues == ("mail",)


def test_a_background_worker_accepts_the_flags_of_the_command():
    options = BackgroundWorker(
        no_listen=True, no_maintenance=False, no_scheduler=True, exclude="mail"
    ).options
    assert (options.listens, options.maintains, options.schedules) == (False, True, False)
    assert options.exclude == ("mail",)


@pytest.mark.parametrize(
    ("options", "error", "word"),
    [
        ({"slot": 2}, TypeError, "slots"),
        ({"processes": 2}, TypeError, "run_queues"),
        ({"slots": 0}, InvalidOption, "slots"),
        ({"database": "missing"}, ImproperlyConfigured, "missing"),
        ({"max_memory": 500}, TypeError, "run_queues"),
        ({"queue": "mail", "exclude": "mail"}, ImproperlyConfigured, "exclude"),
    ],
)
def test_invalid_options_keep_the_application_from_loading(options, error, word):
    with pytest.raises(error, match=word):
        with_worker(None, **options)


def test_a_background_worker_does_not_tune_the_interpreter():
    Queue.objects.get_or_create(name="default")
    frozen, interval, worker = gc.get_freeze_count(), sys.getswitchinterval(), BackgroundWorker(slots=1)
    worker.start()
    try:
        echo.enqueue("here").result(timeout=30)
        assert sys.getswitchinterval() == interval
    finally:
        worker.stop()
    assert gc.get_freeze_count() <= frozen
