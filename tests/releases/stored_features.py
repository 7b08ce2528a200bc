"""The workflows and the task that are in the dumps from 0.3.0 on. Leave them as they are."""

import asyncio
from datetime import timedelta

from django.db.models import F
from django.test import override_settings

from django_durable import Snooze, arecv, in_batches, now, random, recv, step, uuid4, workflow
from django_durable.tasks import task
from tests.releases.stored_schedules import TASKS
from tests.testapp.models import Ledger

HOUR = timedelta(hours=1)
QUEUE = "shop"
DURABLE = {"QUEUES": {QUEUE: {}}}
OUT_OF_ORDER: set[str] = set()  # the effects that fail while the dump is made
effects: list[str] = []  # what the steps have done in this process


def perform(effect):
    if effect in OUT_OF_ORDER:
        raise ConnectionError(effect)
    effects.append(effect)
    return effect


@step
def record(effect):
    return perform(effect)


@step(atomic=True)
def release(order):
    perform(f"release {order}")


@step(atomic=True, undo=release)
def reserve(order):
    perform(f"reserve {order}")


@step
def refund(order):
    perform(f"refund {order}")


@step(undo=refund)
def charge(order):
    perform(f"charge {order}")


@workflow(name="stored.close")
def close(run):
    return record(f"close {run.arguments()['order']}")


@workflow(name="stored.buy", on_failure=close)
def buy(order, fails=False):
    reserve(order)
    charge(order)
    if fails:
        raise ValueError(order)
    recv()
    return record(f"ship {order}")


@workflow(name="stored.hold_turn")
def hold_turn(name):
    record(f"begin {name}")
    recv()
    return record(f"end {name}")


@step(limit_key="{key}")
def post(name, key):
    return perform(f"post {name}")


@workflow(name="stored.announce")
def announce(name, key):
    return post(name, key)


def create_rows():
    """Create five rows for each run that works in batches. The dump doesn't include them."""
    groups = [group for group in ("paused", "failed", "selected", "selected later") for _ in range(5)]
    Ledger.objects.bulk_create(Ledger(pk=pk, step=group, amount=0) for pk, group in enumerate(groups, 1))


@step(atomic=True)
def increment(rows):
    rows.update(amount=F("amount") + 1)


@workflow(name="stored.count_rows")
def count_rows(group):
    return in_batches(Ledger.objects.filter(step=group), increment, size=2, pause=HOUR)


@workflow(name="stored.count_selection")
def count_selection(selection):
    return in_batches(selection, increment, size=2, pause=HOUR)


@step
async def quote(name):
    return perform(f"quote {name}")


@workflow(name="stored.compare")
async def compare():
    async def branch(name):
        return [await arecv(name), await quote(name)]

    first = await asyncio.wait_for(quote("first"), 60)
    return [first, *await asyncio.gather(branch("a"), branch("b"))]


@step
def poll(name):
    if f"poll {name}" in OUT_OF_ORDER:
        raise Snooze(HOUR)
    return perform(f"poll {name}")


@workflow(name="stored.watch")
def watch():
    drawn = f"{now()} {uuid4()} {random()}"
    return record(drawn) == drawn, poll("snoozed")


with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE, max_attempts=2, unique=True, on_duplicate="follow", on_failure=close)
    def export(order):
        perform(f"export {order}")
        return recv(timeout=HOUR) or order
