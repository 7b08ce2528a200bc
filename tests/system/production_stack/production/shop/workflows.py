"""The workload. Each workflow of an order returns the schemas that its steps saw."""

import asyncio
import time
from pathlib import Path

import sentry_sdk
from asgiref.sync import sync_to_async
from django.db import connection
from opentelemetry import trace

from django_durable import arecv, asleep, recv, schedule, sleep, step, step_context, workflow
from django_durable.tasks import task
from tests.system.production_stack.production.shop.models import Entry


class CardDeclined(Exception):
    pass


def current_schema():
    with connection.cursor() as cursor:
        cursor.execute("SELECT current_schema()")
        return cursor.fetchone()[0]


@step(atomic=True)
def record(order, action):
    Entry.objects.create(order=order, action=action)
    return current_schema()


@step(atomic=True, max_attempts=5, interval=0.1)
def charge(order):
    Entry.objects.create(order=order, action="charge")
    if step_context().attempt == 1:
        raise ConnectionError("The bank did not answer.")
    return current_schema()


@step
def look_up():
    return current_schema()


@step
async def quote(order):
    await Entry.objects.aget(order=order, action="reserve")
    return await sync_to_async(current_schema)()


@step(isolated=True, timeout=120)
def render(order):
    with trace.get_tracer("shop").start_as_current_span("draw"):
        sentry_sdk.capture_message(f"A font is missing for {order}.")
    return current_schema()


@step
def decline(order):
    raise CardDeclined(order)


@step
def pass_gate(name):
    """Wait for a file, which the test can create whatever the state of the database."""
    Path(f"{name}.reached").touch()
    while not Path(f"{name}.open").exists():
        time.sleep(0.05)


@task
def send_receipt(order):
    return [current_schema()]


@workflow(name="book", queue="ledger")
def book(order):
    return record(order, "book")


@workflow(name="checkout")
def checkout(order):
    seen = [record(order, "reserve"), look_up(), quote(order), charge(order), book(order)]
    recv("approval")
    sleep(1)
    send_receipt.enqueue(order)
    return [*seen, record(order, "ship")]


@workflow(name="async_checkout")
async def async_checkout(order):
    seen = [await record.acall(order, "reserve")]
    seen += await asyncio.gather(look_up.acall(), quote(order), charge.acall(order), book.acall(order))
    await arecv("approval")
    await asleep(1)
    await send_receipt.aenqueue(order)
    return [*seen, await record.acall(order, "ship")]


@workflow(name="invoice")
def invoice(order):
    return [render(order), record(order, "invoice")]


@workflow(name="declined")
def declined(order):
    record(order, "reserve")
    decline(order)


@workflow(name="transfer")
def transfer(order):
    """The test lets a failover lose the debit while this waits at the second gate."""
    pass_gate(f"{order}-debit")
    seen = [record(order, "debit")]
    pass_gate(f"{order}-credit")
    return [*seen, record(order, "credit")]


@schedule(every=2)
@workflow(name="tick")
def tick():
    return look_up()
