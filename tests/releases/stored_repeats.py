"""The runs that must not repeat a request or restart a timer, in the dumps from 0.7.0 on.

Leave them as they are.
"""

import asyncio

from django.test import override_settings

from django_durable import arecv, recv, send, set_event, step, workflow
from django_durable.tasks import task
from tests.releases.stored_features import HOUR, hold_turn, perform, record
from tests.releases.stored_schedules import TASKS

QUEUE = "repeats"
DURABLE = {"QUEUES": {QUEUE: {}}}


@step(max_attempts=2, interval=HOUR)
def debit(account, *, idempotency_key=""):
    set_event("key", idempotency_key)  # This keeps the key of the failed attempt in the dump.
    perform(f"debit {account}")
    return idempotency_key


@workflow(name="stored.settle")
def settle(account):
    record(f"open {account}")
    return debit(account)


@workflow(name="stored.sign")
async def sign(contract, seconds):
    try:
        async with asyncio.timeout(seconds):
            await arecv("buyer")
            await arecv("seller")
    except TimeoutError:
        outcome = await record.acall(f"expire {contract}")
    else:
        outcome = await record.acall(f"sign {contract}")
    await arecv("archive")
    return outcome


@workflow(name="stored.listen")
def listen():
    """Return the messages that arrive before None."""
    return list(iter(recv, None))


with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE, max_attempts=2, interval=HOUR)
    def notify(run, parcel):
        send(run, parcel)
        return perform(f"notify {parcel}")

    @task(queue_name=QUEUE)
    def pack(parcel):
        return perform(f"pack {parcel}")


@workflow(name="stored.dispatch")
def dispatch(parcel):
    packing = pack.enqueue(parcel)
    delivery = hold_turn.using(queue=QUEUE).enqueue(parcel)
    recv()
    return [packing.id, delivery.id, delivery.result()]
