"""The tasks of the tests in this folder. Import it only once TASKS is set."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from itertools import count

from asgiref.sync import sync_to_async
from django.db import transaction

from django_durable import recv, sleep, step
from django_durable.exceptions import WorkflowIDInUse
from django_durable.tasks import task
from tests.tasks.delivery import deliver, done

RETRIED = {"max_attempts": 3, "backoff": lambda attempt, error: 0, "takes_context": True}

clock = count()  # stands in for a timestamp


def enqueue_all(items, how):
    if how == "enqueue_many":
        deliver.enqueue_many([((item,), {}) for item in items])
        return
    for item in items:
        if how == "by_id":
            deliver.using(id=item).enqueue()
        elif how == "unless_taken":
            with suppress(WorkflowIDInUse):
                deliver.using(id=item, on_conflict="reject").enqueue()
        elif how == "debounce":
            deliver.debounce(item, period=60).enqueue(item)
        else:
            deliver.enqueue(item)


@task(**RETRIED)
def hand_out(context, attempts, how):
    """Enqueue other items in each attempt, and fail in all attempts but the last."""
    enqueue_all(attempts[context.attempt - 1], how)
    if context.attempt < len(attempts):
        raise ConnectionError


@task(**RETRIED)
async def hand_out_async(context, attempts, how):
    await asyncio.gather(*[deliver.aenqueue(item) for item in attempts[context.attempt - 1]])
    if context.attempt < len(attempts):
        raise ConnectionError


@task
def hand_out_once(waits):
    deliver.enqueue(next(clock))
    if waits:
        sleep(60)
    raise ConnectionError


@task
def wait_for(what):
    child = deliver.using(delay=30).enqueue(next(clock))
    return {"message": recv, "time": lambda: sleep(60), "child": child.result}[what]()


@task
def ask():
    child = deliver.enqueue(next(clock))
    return [recv(), child.result()]


@task(**RETRIED)
def wait_then_fail(context):
    value = deliver.enqueue(next(clock)).result()
    if context.attempt == 1:
        raise ConnectionError
    return value


@step
def charge(attempt, idempotency_key):
    done.append(idempotency_key)
    if attempt == 1:
        raise ConnectionError


@task(**RETRIED)
def enqueue_then_charge(context):
    deliver.enqueue(next(clock))
    charge(context.attempt)


def enqueue_in_transactions(how):
    with transaction.atomic():
        enqueue_all(["committed"], how)
    with suppress(ZeroDivisionError), transaction.atomic():
        enqueue_all(["rolled back"], how)
        raise ZeroDivisionError


@task
def save(how):
    enqueue_in_transactions(how)


@task
async def save_async(how):
    await sync_to_async(enqueue_in_transactions)(how)


@task(unique=True)
def bill(account, times=1):
    pass


@task(max_attempts=2, backoff=lambda attempt, error: 0)
def end(how):
    done.append(how)
    if how == "raise":
        raise LookupError
    if how == "sleep":
        sleep(3600)
    return object() if how == "unstorable" else how


@task
async def end_async(how):
    if how == "cancelled":
        raise asyncio.CancelledError
    if how == "hang":
        await asyncio.Event().wait()
    return how


@step
async def wake_up():
    pass


@task
async def nap(has_steps):
    if has_steps:
        await wake_up()
    await asyncio.sleep(0.001)
