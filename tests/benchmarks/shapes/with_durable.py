"""The loads on this package. They also run on earlier commits, so they use only the public API."""

import os
import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import django
from django.apps import apps
from django.conf import settings
from django.core.management import call_command
from django.db import connection, transaction
from django.db.models import Max

from django_durable import gather, recv, send, sleep, step, workflow, workflow_id
from django_durable.payloads.lazy_instances import unsealed
from django_durable.signals import transition
from example_project.database import database
from tests.benchmarks.crew import rest
from tests.benchmarks.shapes import measures
from tests.benchmarks.shapes.measures import BATCH, STEPS, Result, execute, stop_clock
from tests.support.waiting import until

settings.configure(
    SECRET_KEY="for benchmarks only",
    INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth", "django_durable"],
    DATABASES={"default": database(os.environ["DATABASE_URL"])},
)
django.setup()

from django_durable.models import Executor, Limit, Queue, WorkflowStatus  # noqa: E402

Group = apps.get_model("auth.Group")
FLEET = 16
LOGGED_STATEMENT = re.compile(rb"LOG:  (?:statement|execute [^:]*):")


def start_clock() -> None:
    if not measures.starts:
        with unsealed():
            measures.start_clock()


@step
def echo(value: int) -> int:
    return value


@step
async def echo_async(value: int) -> int:
    return value


@step
def read() -> bool:
    return Group.objects.filter(pk=1).exists()


@step(atomic=True)
def write(name: str) -> None:
    Group.objects.create(name=name)


@workflow
def empty(key: str = "") -> None:
    start_clock()


@workflow
async def empty_async() -> None:
    start_clock()


@workflow(partition_key="{key}")
def by_partition(key: str) -> None:
    start_clock()


@workflow(limit_key="{key}")
def by_key(key: str) -> None:
    start_clock()


@workflow
def five_steps(text: str = "") -> None:
    start_clock()
    for number in range(STEPS):
        echo(number)


@workflow
async def five_steps_async() -> None:
    start_clock()
    for number in range(STEPS):
        await echo_async(number)


@workflow
def reader() -> None:
    start_clock()
    read()


@workflow
def writer(name: str) -> None:
    start_clock()
    write(name)


@workflow
def parent(children: int) -> None:
    start_clock()
    gather(*[empty.enqueue() for _ in range(children)])


@workflow
def call_child() -> None:
    start_clock()
    empty()


@workflow
def answer(times: int) -> None:
    start_clock()
    for _ in range(times):
        send(recv(), "pong")


@workflow
def ask(other: str, times: int) -> None:
    start_clock()
    for _ in range(times):
        send(other, workflow_id())
        recv()


@workflow
def sleeper() -> None:
    start_clock()
    sleep(3600)


@workflow
def sleep_briefly(seconds: float) -> float:
    """Return the time at which the body continued."""
    sleep(seconds)
    with unsealed():  # A step would add its own delay.
        return time.time()


@workflow
def report_delay(since: float) -> None:
    with unsealed():
        measures.report_delay(since)


def install() -> None:
    call_command("migrate", verbosity=0)


def work(*arguments: str) -> None:
    call_command("run_queues", *arguments)


def drain(count: int, status: str = "SUCCESS") -> Result:
    """Run a worker until it has nothing left to do. By then, every run must have `status`."""
    measures.settle_database()
    work("--burst")
    last_change = "completed_at" if status == "SUCCESS" else "updated_at"
    result = stop_clock(count, WorkflowStatus.objects.aggregate(at=Max(last_change))["at"].timestamp())
    assert not WorkflowStatus.objects.exclude(status=status).exists(), f"some runs are not {status}"
    return result


def drain_many(function: Any, count: int, *, args: tuple[str, ...] = (), status: str = "SUCCESS") -> Result:
    function.enqueue_many([(args, {})] * count)
    return drain(count, status)


def drain_keyed(function: Any, keys: int, count: int, **queue_limits: Any) -> Result:
    Queue.objects.set("default", **queue_limits)
    function.enqueue_many([((f"k{number % keys}",), {}) for number in range(count)])
    return drain(count)


def drain_with_key_limits(count: int, **limit: int) -> Result:
    with transaction.atomic():
        for number in range(min(count, 1_000)):
            Limit.objects.set(f"k{number}", **limit)
    return drain_keyed(by_key, 1_000, count)


def drain_with_receiver(count: int) -> Result:
    transition.connect(lambda **kwargs: None, weak=False)
    return drain_many(empty, count)


def fan_out(children: int) -> Result:
    parent.enqueue(children)
    return drain(children)


def ping_pong(messages: int) -> Result:
    times = messages // 2
    ask.enqueue(answer.enqueue(times).id, times)
    return drain(2 * times)


def enqueue(count: int) -> Result:
    empty.enqueue()
    start_clock()
    for _ in range(count):
        empty.enqueue()
    return stop_clock(count)


def enqueue_many(count: int) -> Result:
    empty.enqueue()
    start_clock()
    for start in range(0, count, BATCH):
        empty.enqueue_many([((), {})] * min(BATCH, count - start))
    return stop_clock(count)


@contextmanager
def start_workers(count: int) -> Iterator[None]:
    Queue.objects.set("default")
    connection.close()
    with measures.fork_workers(work, count):
        until(lambda: Executor.objects.count() == count, 120, 0.1)
        yield


def pickup(count: int) -> Result:
    with start_workers(1):
        return measures.measure_pickup(report_delay.enqueue, count)


def wait_for_results(count: int) -> Result:
    with start_workers(1):
        empty.enqueue().result(60)  # This imports modules in both processes.
        start_clock()
        for _ in range(count):
            empty.enqueue().result(60)
        return stop_clock(count)


def wake(count: int) -> Result:
    """Measure how late runs continue whose sleeps end 10 ms apart and are long enough to suspend them."""
    with start_workers(1):
        runs = sleep_briefly.enqueue_many([((2.5 + number / 100,), {}) for number in range(count)])
        rest(3 + count / 100)
        # The record of a sleep holds the time at which it should end.
        return measures.summarize_delays([run.result(60) - run.steps()[0].value() for run in runs])


@contextmanager
def log_statements(workers: int) -> Iterator[Callable[[float, int], int]]:
    """Start idle workers, and yield a function that counts the statements in the server's log."""
    log = Path(execute("SHOW data_directory"), "server.log")
    name = settings.DATABASES["default"]["NAME"]

    def count_statements(seconds: float, enqueues: int) -> int:
        start = log.stat().st_size
        for _ in range(enqueues):
            empty.enqueue()
            rest(seconds / enqueues)
        if not enqueues:
            rest(seconds)
        return len(LOGGED_STATEMENT.findall(log.read_bytes(), start))

    execute(f"ALTER DATABASE {name} SET log_statement = 'all'")
    with start_workers(workers):
        yield count_statements
        until(lambda: not WorkflowStatus.objects.exclude(status="SUCCESS").exists(), 60, 0.1)


def idle(seconds: int) -> Result:
    with log_statements(1) as count_statements:
        rest(seconds / 2)  # A new worker polls more often.
        return {"idle statements per second": count_statements(seconds, 0) / seconds}


def trickle(seconds: int) -> Result:
    """Count the statements that each enqueue causes in an idle fleet, beyond those that it sends anyway."""
    with log_statements(FLEET) as count_statements:
        rest(seconds)  # New workers poll more often.
        baseline = count_statements(seconds, 0)
        result = {"idle statements per second": baseline / seconds}
        for rate in (1, 5):
            enqueues = rate * seconds
            result[f"statements per enqueue, {rate} a second"] = (
                count_statements(seconds, enqueues) - baseline
            ) / enqueues
        return result


LOADS: dict[str, Callable[[int], Result]] = {
    "child": partial(drain_many, call_child),
    "ping-pong": ping_pong,
    "fan-out": fan_out,
    "plain": partial(drain_many, empty),
    "plain-async": partial(drain_many, empty_async),
    "receiver": drain_with_receiver,
    "concurrency-100": partial(drain_keyed, empty, 1, concurrency=100),
    "concurrency-1": partial(drain_keyed, empty, 1, concurrency=1),
    "rate": partial(drain_keyed, empty, 1, rate_limit=1_000_000, rate_period=3_600),
    "fair-1000": partial(drain_keyed, by_partition, 1_000, fair=True),
    "one-by-one-1000": partial(drain_keyed, by_partition, 1_000, partition_concurrency=1),
    "one-by-one-10": partial(drain_keyed, by_partition, 10, partition_concurrency=1),
    "keys-1000": partial(drain_with_key_limits, max_running=10),
    "keys-rate-1000": partial(drain_with_key_limits, max_starts=1_000, per=3_600),
    "five-steps": partial(drain_many, five_steps),
    "five-steps-async": partial(drain_many, five_steps_async),
    "five-steps-20kB": partial(drain_many, five_steps, args=(os.urandom(10_000).hex(),)),
    "orm-read": partial(drain_many, reader),
    "atomic-write": lambda count: drain_keyed(writer, count, count),
    "sleep": partial(drain_many, sleeper, status="WAITING"),
    "wake": wake,
    "enqueue": enqueue,
    "enqueue-many": enqueue_many,
    "pickup": pickup,
    "result": wait_for_results,
    "idle": idle,
    "trickle": trickle,
}
