"""Workflows that wait three times, so that a different release can execute each stretch."""

import asyncio
import enum
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path

from django.db import connection
from django.utils import timezone

import django_durable
from django_durable import (
    arecv,
    continue_as_new,
    patch,
    recv,
    set_event,
    step,
    workflow,
    workflow_id,
    write_stream,
)

TOPICS = ("first", "second", "third")


class Currency(enum.Enum):
    EUR = "EUR"


@dataclass
class Price:
    amount: Decimal
    currency: Currency


class Declined(Exception):
    def __init__(self, price):
        super().__init__(f"{price.amount} was declined")
        self.price = price


def write(entry):
    with connection.cursor() as cursor:
        insert = "INSERT INTO testapp_ledger (run_id, step, amount) VALUES (%s, %s, 1)"
        cursor.execute(insert, [workflow_id(), entry])
    return django_durable.__version__


book = step(name="book", atomic=True)(write)
note = step(name="note")(write)


@step
def charge(price, entry):
    write(entry)
    raise Declined(price)


@workflow(name="mixed.echo")
def echo(value):
    return [django_durable.__version__, value]


@workflow(name="mixed.echo_message")
def echo_message():
    return [django_durable.__version__, recv()]


@workflow(name="mixed.once")
def once(entry="once"):
    return book(entry)


@workflow(name="mixed.chain")
def chain():
    note("first")
    once("child")
    book("last")


@workflow(name="mixed.blocking")
def blocking(price):
    releases = []
    for topic in TOPICS:
        releases.append(book(f"book {topic}"))
        note(f"note {topic}")
        try:
            charge(price, f"charge {topic}")
        except Declined as declined:
            set_event(topic, declined.price)
        write_stream("topics", topic)
        patch(topic)
        once(f"child {topic}")
        recv(topic)
    return releases


@workflow(name="mixed.timed")
async def timed():
    async with asyncio.timeout(3600):
        await arecv()
    return await book.acall("timed")


@workflow(name="mixed.branches")
async def branches():
    async def branch(topic):
        await book.acall(f"before {topic}")
        await arecv(topic)
        return await book.acall(f"after {topic}")

    return await asyncio.gather(*map(branch, TOPICS))


@workflow(name="mixed.rounds")
def rounds(releases):
    topic = TOPICS[len(releases)]
    releases = [*releases, once(f"round {topic}")]
    recv(topic)
    if len(releases) < len(TOPICS):
        continue_as_new(releases)
    return releases


@workflow(name="mixed.hand_out")
def hand_out():
    releases = []
    for topic in TOPICS:
        releases.append(book(f"hand out {topic}"))
        once.enqueue(f"job {topic}")
        recv(topic)
    return releases


@workflow(name="mixed.waits")
def waits():
    recv()
    return book("woken")


@step(atomic=True)
def release():
    write("release")


@step(atomic=True, undo=release)
def reserve():
    write("reserve")


@workflow(name="mixed.close")
def close(run):
    return book("close")


@workflow(name="mixed.buy_twice")
def buy_twice():
    reserve()
    recv()
    reserve()
    recv()
    raise LookupError("out of stock")


@workflow(name="mixed.buy", on_failure=close)
def buy():
    reserve()
    recv()
    raise LookupError("out of stock")


@step(max_attempts=3, interval=600)
def pay_provider(idempotency_key):
    write(idempotency_key)
    raise TimeoutError


@workflow(name="mixed.pay")
def pay():
    pay_provider()


@step
def write_if_exists(path):
    Path(path).stat()
    return write("exists")


@workflow(name="mixed.fan_out")
async def fan_out(path, slots):
    limit = asyncio.Semaphore(slots)

    async def call(function):
        async with limit:
            return await function.acall(path)

    tasks = [asyncio.create_task(call(each)) for each in (write_if_exists, note)]
    await asyncio.wait(tasks)
    return [task.result() for task in tasks]


@step
def open_file(path):
    Path(path).stat()


@workflow(name="mixed.open_all")
def open_all(paths):
    """Go on after an error, and raise it at the end."""
    errors = []
    for path in paths:
        try:
            open_file(path)
        except OSError as error:
            errors.append(error)
    if errors:
        raise errors[0]


@workflow(name="mixed.stamped")
def stamped():
    recv("first")
    timezone.now()
    return recv("second")
