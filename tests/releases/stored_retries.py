"""The runs with concurrent calls, and those that await a retry, in the dumps from 0.8.0 on.

Leave them as they are.
"""

import asyncio

from django.test import override_settings

from django_durable import agather, arecv, keyed, recv, send, step, workflow
from django_durable.tasks import Retry, task
from tests.releases.stored_features import HOUR, OUT_OF_ORDER, perform, record
from tests.releases.stored_schedules import TASKS

QUEUE = "retries"
DURABLE = {"QUEUES": {QUEUE: {}}}


@step
def book(part, *, idempotency_key=""):
    return perform(f"book {part}")


@workflow(name="stored.book_in_tasks")
async def book_in_tasks(parts):
    async def arrange(part):
        return await book.acall(part)

    bookings = await asyncio.gather(*map(arrange, parts))
    await arecv()
    return [*bookings, await book.acall("taxi")]


@workflow(name="stored.book_in_blocks")
def book_in_blocks(parts):
    bookings = []
    for part in parts:
        with keyed(part):
            bookings.append(book(part))
    recv()
    return [*bookings, book("taxi")]


@step
def needs_approval():
    return "approvals" in OUT_OF_ORDER


@workflow(name="stored.bill", queue=QUEUE)
async def bill(customer):
    if await needs_approval.acall():  # This sets the order in which the children of the dump end.
        await arecv()
    return await record.acall(f"bill {customer}")


@workflow(name="stored.bill_by_handles")
async def bill_by_handles(customers):
    await asyncio.gather(record.acall("load prices"), record.acall("load customers"))
    return await agather(*[await bill.aenqueue(customer) for customer in customers])


@workflow(name="stored.bill_by_calls")
async def bill_by_calls(customers):
    return await asyncio.gather(*map(bill, customers))


@workflow(name="stored.greet")
def greet(guest):
    return record(f"greet {guest}")


with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE, takes_context=True, max_attempts=3, interval=HOUR, backoff=1)
    def invite(context, attempts):
        """Invite other guests in each attempt. Only the third succeeds."""
        for guest in attempts[context.attempt - 1]:
            send(f"guest {guest}", "invitation")
            greet.using(queue=QUEUE).enqueue(guest)
        if context.attempt == 1:
            raise Retry(after=0)
        if context.attempt == 2:
            raise ConnectionError
        return "invited"
