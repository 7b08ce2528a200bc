"""The tasks of the tests in this folder. Import it only once TASKS is set."""

import asyncio
from contextlib import suppress

from asgiref.sync import sync_to_async
from django.db import transaction

from django_durable.exceptions import Snooze
from django_durable.tasks import task
from tests.tasks.delivery import deliver, done


def enqueue_all(items, how):
    if how == "enqueue_many":
        deliver.enqueue_many([((item,), {}) for item in items])
        return
    for item in items:
        if how == "debounce":
            deliver.debounce(item, period=60).enqueue(item)
        else:
            deliver.enqueue(item)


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
    if how == "snooze":
        raise Snooze(3600)
    return object() if how == "unstorable" else how


@task
async def end_async(how):
    if how == "cancelled":
        raise asyncio.CancelledError
    if how == "hang":
        await asyncio.Event().wait()
    return how


@task(max_attempts=2, backoff=lambda attempt, error: 0, takes_context=True)
def fail_once(context):
    if context.attempt == 1:
        raise ConnectionError
