"""Ctrl-C and a test's time limit end `drain()` and `advance()`, instead of only failing a run."""

import asyncio
import signal
import threading
from contextlib import suppress
from functools import partial

import pytest
from django.test import override_settings

from django_durable import Status, retrieve, step, workflow
from django_durable.models import Executor
from django_durable.tasks import task
from django_durable.testing import advance, drain

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
started = []
interrupted = threading.Event()


class TimeLimit(BaseException):
    """Like the exception of pytest-timeout."""


@pytest.fixture(autouse=True)
def handle(settings):
    """Handle Ctrl-C as in a terminal. Return a function that makes another signal raise an exception."""
    originals = {}

    def handle(number, error):
        def raise_once(*_):
            if not interrupted.is_set():
                interrupted.set()
                raise error

        originals[number] = signal.signal(number, raise_once)

    settings.TASKS = TASKS
    started.clear()
    interrupted.clear()
    handle(signal.SIGINT, KeyboardInterrupt)
    yield handle
    for number, original in originals.items():
        signal.signal(number, original)


def work(number):
    started.append(number)
    if number == 0:
        signal.raise_signal(signal.SIGINT)


async def work_async(number):
    started.append(number)
    while started == [0]:  # Python misses a signal that arrives just before it waits for a lock.
        if not interrupted.is_set():
            signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
        await asyncio.sleep(0.01)


with override_settings(TASKS=TASKS):

    @task
    def sync_task(number):
        work(number)

    @task(at_most_once=True)
    def sync_once_task(number):
        work(number)

    @task
    async def async_task(number):
        await work_async(number)

    @task(at_most_once=True)
    async def async_once_task(number):
        await work_async(number)

    @task
    def catching_task(number):
        with suppress(KeyboardInterrupt):
            work(number)

    @task
    def ring_alarm():
        with suppress(TimeoutError):
            signal.raise_signal(signal.SIGALRM)


@step
def sync_step(number):
    work(number)


@workflow
def sync_workflow(number):
    sync_step(number)


@workflow
async def async_workflow(number):
    await sync_step.acall(number)


@pytest.mark.parametrize("execute", [drain, partial(advance, 3600)], ids=["drain", "advance"])
@pytest.mark.parametrize(
    ("job", "repeated", "status"),
    [
        (sync_task, [], Status.ERROR),
        (sync_once_task, [], Status.ERROR),
        (catching_task, [], Status.SUCCESS),
        (sync_workflow, [], Status.ERROR),
        (async_workflow, [], Status.ERROR),
        # Async code never sees the exception, so it is cut off as in a crash, after a second.
        (async_task, [0], Status.SUCCESS),
        (async_once_task, [], Status.ERROR),
    ],
)
def test_ctrl_c_ends_the_call_and_leaves_the_other_runs_to_the_next_one(job, repeated, status, execute):
    runs = [retrieve(job.enqueue(number).id) for number in range(3)]
    with pytest.raises(KeyboardInterrupt):
        execute()
    assert started == [0]
    assert [run.status for run in runs[1:]] == [Status.ENQUEUED] * 2
    assert not Executor.objects.exists()
    execute()
    assert sorted(started) == [0, *repeated, 1, 2]
    assert [run.status for run in runs] == [status, Status.SUCCESS, Status.SUCCESS]


def test_a_tests_time_limit_ends_drain(handle):
    handle(signal.SIGALRM, TimeLimit)
    ring_alarm.enqueue()
    with pytest.raises(TimeLimit):
        drain()


def test_an_ordinary_exception_from_an_alarm_stays_with_the_task(handle):
    handle(signal.SIGALRM, TimeoutError)
    run = retrieve(ring_alarm.enqueue().id)
    drain()
    assert interrupted.is_set()
    assert run.status == Status.SUCCESS
