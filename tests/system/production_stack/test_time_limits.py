"""The time limits of tenacity, backoff and anyio are refused in a workflow function, and nowhere else."""

import asyncio
import linecache
import re
from contextlib import suppress

import anyio
import backoff
import pytest
from tenacity import (
    AsyncRetrying,
    RetryError,
    retry,
    stop_after_attempt,
    stop_after_delay,
    stop_before_delay,
    wait_fixed,
)

from django_durable import Status, step, workflow
from django_durable.exceptions import NeedsStep
from django_durable.tasks import task
from django_durable.testing import drain

pytestmark = [
    pytest.mark.django_db,
    pytest.mark.filterwarnings(
        "ignore:.asyncio.iscoroutinefunction. is deprecated:DeprecationWarning:backoff"
    ),
]


@step
async def is_ready():
    return True


@step
def is_done():
    return True


async def poll():
    return await is_ready()


async def with_a_delay():
    await retry(stop=stop_after_delay(60))(poll)()


async def with_combined_stops():
    await retry(stop=stop_after_attempt(3) | stop_before_delay(60))(poll)()


async def in_an_asyncio_task():
    await asyncio.gather(retry(stop=stop_after_delay(60))(poll)())


async def poll_twice():
    await asyncio.gather(poll(), poll())


async def around_asyncio_tasks():
    await retry(stop=stop_after_delay(60))(poll_twice)()


async def with_a_loop():
    with suppress(RetryError):
        async for attempt in AsyncRetrying(
            stop=stop_after_delay(60) | stop_after_attempt(2), wait=wait_fixed(0.01)
        ):
            with attempt:
                assert not await is_ready()


@retry(stop=stop_after_delay(60))
async def decorated():
    await is_ready()


def in_sync_code():
    retry(stop=stop_after_delay(60))(lambda: is_done())()


async def with_backoff():
    await backoff.on_predicate(backoff.expo, max_time=60)(poll)()


async def with_fail_after():
    with anyio.fail_after(60):
        await is_ready()


async def with_move_on_after():
    with anyio.move_on_after(60):
        await is_ready()


@pytest.mark.parametrize(
    ("function", "line"),
    [
        (with_a_delay, "await retry("),
        (with_combined_stops, "await retry("),
        (in_an_asyncio_task, "await asyncio.gather("),
        (around_asyncio_tasks, "await retry("),
        (with_a_loop, "async for attempt"),
        (decorated, "@retry("),
        (in_sync_code, "retry("),
        (with_backoff, "await backoff."),
        (with_fail_after, "with anyio.fail_after("),
        (with_move_on_after, "with anyio.move_on_after("),
    ],
)
def test_the_first_execution_names_the_line(function, line):
    run = workflow(function).enqueue()
    assert drain() == 1
    with pytest.raises(NeedsStep, match=r"time limit.*asyncio.timeout\(\)") as raised:
        run.result(timeout=0)
    path, number = re.search(r"\((\S+):(\d+)\)", str(raised.value)).groups()
    assert linecache.getline(path, int(number)).strip().startswith(line)
    assert not run.steps()


def test_limits_that_a_replay_reproduces_are_accepted():
    @step
    async def use_time_limits():
        await with_a_loop()
        await with_backoff()
        await with_fail_after()

    @workflow
    async def careful():
        async with asyncio.timeout(60):
            await use_time_limits()
            await retry(stop=stop_after_attempt(3))(poll)()
            await backoff.on_predicate(backoff.expo, max_tries=3)(poll)()
            await anyio.sleep(0.01)

    run = careful.enqueue()
    retry(stop=stop_after_delay(60))(drain)()
    assert run.status == Status.SUCCEEDED


@task
async def without_steps():
    with anyio.fail_after(60):
        await retry(stop=stop_after_delay(60))(asyncio.sleep)(0.01)


def test_a_task_may_use_them(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    without_steps.enqueue()
    assert drain(raise_errors=True) == 1
