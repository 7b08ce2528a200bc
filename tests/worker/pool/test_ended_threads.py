"""The threads that a job starts give their pooled connections back."""

import asyncio
import gc
from concurrent.futures import ThreadPoolExecutor
from threading import Barrier

import pytest
from asgiref.sync import sync_to_async
from django.db import connection, connections

from django_durable import step, workflow
from django_durable.models import Queue
from django_durable.worker.in_web_server import BackgroundWorker

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

THREADS, JOBS = 4, 6


@pytest.fixture(autouse=True)
def _worker_with_pool(monkeypatch):
    connections.close_all()
    with monkeypatch.context() as patch:
        patch.setitem(connection.settings_dict, "OPTIONS", {"pool": {"max_size": 14, "timeout": 10}})
        patch.setitem(connection.settings_dict, "CONN_MAX_AGE", 0)
        worker = BackgroundWorker(slots=1, async_slots=1)
        worker.start()
        yield
        worker.stop()
        connections.close_all()
        connection.close_pool()


def count():
    return Queue.objects.count()


def in_threads(query):
    barrier = Barrier(THREADS)
    with ThreadPoolExecutor(THREADS) as threads:
        return list(threads.map(lambda _: (barrier.wait(), query())[1], range(THREADS)))


async def in_threads_of_asyncio():
    calls = [asyncio.to_thread(count), sync_to_async(count, thread_sensitive=False)()]
    await asyncio.gather(*calls, asyncio.to_thread(in_threads, count), sync_to_async(in_threads)(count))


WORK = {
    "ended": lambda: in_threads(count),
    "collected": lambda: (in_threads(count), gc.collect()),
    "with server cursors": lambda: in_threads(lambda: list(Queue.objects.iterator())),
    "of its own event loop": lambda: asyncio.run(in_threads_of_asyncio()),
}


@pytest.mark.parametrize("kind", WORK)
def test_each_step_runs_once_however_many_threads_have_queried(kind):
    started = []

    @step
    def work(number):
        started.append(number)
        WORK[kind]()

    @workflow
    def job(number):
        work(number)

    for number in range(JOBS):
        job.enqueue(number).result(timeout=30)
    assert started == list(range(JOBS))


def test_the_threads_of_an_async_step_give_their_connections_back():
    started = []

    @step
    async def work(number):
        started.append(number)
        await in_threads_of_asyncio()

    @workflow
    async def job(number):
        await work(number)

    for number in range(JOBS):
        job.enqueue(number).result(timeout=30)
    assert started == list(range(JOBS))


def test_no_later_code_gets_the_session_of_an_ended_thread(caplog):
    def read_and_set():
        with connection.cursor() as cursor:
            cursor.execute("SELECT current_setting('shop.user', true), set_config('shop.user', 'ada', false)")
            return cursor.fetchone()[0]

    @step
    def work():
        return [user for _ in range(JOBS) for user in in_threads(read_and_set)]

    @workflow
    def job():
        return work()

    assert job.enqueue().result(timeout=30) == [None] * THREADS * JOBS
    assert "discarding closed connection" not in caplog.text


def test_a_step_can_finish_an_iterator_that_an_ended_thread_has_begun():
    Queue.objects.bulk_create(Queue(name=f"mail{number}") for number in range(3))

    @step
    def work():
        rows = Queue.objects.filter(name__startswith="mail").iterator(chunk_size=1)
        with ThreadPoolExecutor(1) as thread:
            first = thread.submit(next, rows).result()
        in_threads(count)
        return len([first, *rows])

    @workflow
    def job():
        return work()

    assert job.enqueue().result(timeout=30) == 3
