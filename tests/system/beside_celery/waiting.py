"""Tasks and callers that wait for results. It runs in the project."""

import asyncio
import json
import os
import time
from contextlib import nullcontext

from celery import exceptions, group
from celery.result import allow_join_result
from django.db import connection, transaction

from tests.system.beside_celery.tasks import app, get_folder

PATIENCE = 120  # seconds


@app.task(name="double")
def double(number, seconds=0):
    time.sleep(seconds)
    return 2 * number


@app.task(name="hold")
def hold(gate="go"):
    while not (get_folder() / gate).exists():
        time.sleep(0.05)


def wait_with_cursor():
    with connection.chunked_cursor() as cursor:
        cursor.execute("SELECT 1")
        return double.delay(1).get() + cursor.fetchone()[0]


def wait_with_lock():
    connection.cursor().execute("SELECT pg_advisory_lock(7)")
    double.delay(1).get()
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_advisory_unlock(7)")
        return cursor.fetchone()[0]


async def wait_on_loop():
    return double.delay(1).get()


def wait_in_transaction(result, timeout=PATIENCE, isolation="READ COMMITTED"):
    with transaction.atomic():
        connection.cursor().execute(f"SET TRANSACTION ISOLATION LEVEL {isolation}")
        return result.get(timeout)


def give_up():
    """Time out while the awaited task has the only slot."""
    result = hold.delay()
    try:
        return result.get(timeout=2)
    finally:
        (get_folder() / "go").touch()


def send_in_transaction():
    """Wait briefly in an atomic view, and then poll."""
    with transaction.atomic():
        result = hold.delay("committed")
        first = describe(lambda: result.get(timeout=0.01))
    (get_folder() / "committed").touch()
    return [first, result.get(PATIENCE)]


def send_group():
    return group(double.s(1, seconds=0.3), double.s(2)).delay()


WAITS = {
    "task": lambda: double.delay(1).get(),
    "group": lambda: send_group().get(),
    "chord": lambda: (group(double.s(1), double.s(2)) | double.s()).delay().get(),
    "nested": lambda: wait.delay("task").get(),
    "failure": lambda: double.delay(None).get(),
    "timeout": give_up,
    "open cursor": wait_with_cursor,
    "advisory lock": wait_with_lock,
    "event loop": lambda: asyncio.run(wait_on_loop()),
    "transaction": lambda: wait_in_transaction(double.delay(1, seconds=0.3)),
}
IN_TRANSACTIONS = {
    "committed task": WAITS["transaction"],
    "committed group": lambda: wait_in_transaction(send_group()),
    "snapshot": lambda: wait_in_transaction(double.delay(1, seconds=0.3), isolation="REPEATABLE READ"),
    "group in a snapshot": lambda: wait_in_transaction(send_group(), isolation="SERIALIZABLE"),
    "late task": lambda: wait_in_transaction(double.apply_async([1], countdown=3600), timeout=0.2),
    "uncommitted task": send_in_transaction,
    "no timeout": lambda: wait_in_transaction(double.apply_async([1], countdown=5), timeout=None),
}


def describe(function):
    try:
        return function()
    except exceptions.TimeoutError:
        return "TimeoutError"
    except (RuntimeError, TypeError) as error:
        return type(error).__name__


@app.task(name="wait")
def wait(name, is_allowed=True):
    with allow_join_result() if is_allowed else nullcontext():
        return describe(WAITS[name])


@app.task(name="wait_forever")
def wait_forever():
    (get_folder() / "waiting").write_text(str(os.getpid()))
    hold.delay().get()


def report(names=None, **options):
    """Print how each wait has ended. With `names`, try only those waits in tasks."""
    seen = {name: wait.apply_async([name], **options).get(PATIENCE) for name in names or WAITS}
    if names is None:
        seen["not allowed"] = wait.delay("task", is_allowed=False).get(PATIENCE)
        seen |= {name: describe(function) for name, function in IN_TRANSACTIONS.items()}
    print(json.dumps(seen))
