"""The cases about what enforces the rules: observed calls, and the comparison of arguments.

Each job times its own work, and returns the seconds.
"""

import json
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from hashlib import sha256
from statistics import median
from typing import Any

from django.contrib.auth.models import Group
from django.db import transaction

from django_durable import step, workflow
from tests.benchmarks.breadth_project.timing import WORKER, build_dicts, manage, time_call

REPEATS = 5


def format_price(cents: int) -> str:
    return str(round(cents / 100, 2))


def format_prices(count: int) -> None:
    assert len([format_price(cents) for cents in range(count)]) == count


def save_rows(count: int) -> None:
    with transaction.atomic():
        for group in Group.objects.all()[:count]:
            group.name += "!"
            group.save()


def read_rows(count: int) -> None:
    assert len([group.name for group in Group.objects.all()]) == count


def use_pool(count: int) -> None:
    with ThreadPoolExecutor(4) as pool:
        assert len(list(pool.map(abs, range(count)))) == count


WORK = {each.__name__: each for each in (format_prices, save_rows, read_rows, use_pool)}


def time_repeats(function: Callable[..., object], *args: object) -> float:
    return median(time_call(function, *args) for _ in range(REPEATS))


@workflow
def work_in_function(name: str, count: int) -> float:
    return time_repeats(WORK[name], count)


@step
def work(name: str, count: int) -> float:
    return time_repeats(WORK[name], count)


@workflow
def work_in_step(name: str, count: int) -> float:
    return work(name, count)


@step
def count_items(items: list[Any]) -> int:
    return len(items)


@step
async def count_items_async(items: list[Any]) -> int:
    return len(items)


@workflow
def pass_items(kilobytes: int) -> float:
    items = build_dicts(kilobytes)
    return median(time_call(count_items, [*items, number]) for number in range(REPEATS))


@workflow
def pass_same_items(kilobytes: int) -> float:
    items = build_dicts(kilobytes)
    return median(time_call(count_items, items) for _ in range(2 * REPEATS))


@workflow
async def pass_items_async(kilobytes: int) -> float:
    items, seconds = build_dicts(kilobytes), []
    for number in range(REPEATS):
        began = time.perf_counter()
        await count_items_async([*items, number])
        seconds.append(time.perf_counter() - began)
    return median(seconds)


@workflow
def pass_checksum(kilobytes: int) -> float:
    items = build_dicts(kilobytes)
    return time_repeats(lambda: count_items([sha256(json.dumps(items, sort_keys=True).encode()).hexdigest()]))


def time_job(job: Any, *args: object) -> float:
    run = job.enqueue(*args)
    manage(*WORKER)
    return float(run.result(0))


def time_work(function: Callable[[int], None], job: Any, count: int) -> float:
    """Time the function in a job, or else in this process, which executes no runs and so observes nothing."""
    if function in (read_rows, save_rows):
        Group.objects.bulk_create(Group(name=f"group {number}") for number in range(count))
    return time_job(job, function.__name__, count) if job else time_repeats(function, count)


CASES: dict[str, Callable[[int], float]] = {
    "observed-calls": partial(time_work, format_prices, work_in_function),
    "calls": partial(time_work, format_prices, None),
    "observed-reads": partial(time_work, read_rows, work_in_step),
    "reads": partial(time_work, read_rows, None),
    "observed-saves": partial(time_work, save_rows, work_in_step),
    "saves": partial(time_work, save_rows, None),
    "observed-pool": partial(time_work, use_pool, work_in_step),
    "pool": partial(time_work, use_pool, None),
    "arguments": partial(time_job, pass_items),
    "arguments-again": partial(time_job, pass_same_items),
    "arguments-async": partial(time_job, pass_items_async),
    "checksum": partial(time_job, pass_checksum),
}
