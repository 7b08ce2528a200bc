"""Workflows that leave a mark in a file and then need a connection, from each place where code can run."""

import asyncio
import gc
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from django.db import DatabaseError, close_old_connections, connection, connections

from django_durable import step, workflow
from django_durable.payloads.lazy_instances import unsealed
from tests.testapp.models import Ledger


def mark(file):
    with open(file, "a") as marks:
        print(os.getpid(), file=marks)


def read_marks(file):
    return list(map(int, Path(file).read_text().split())) if os.path.exists(file) else []


@step
def count(file):
    mark(file)
    return Ledger.objects.count()


@step
def count_in_own_loop(file):
    mark(file)
    return asyncio.run(Ledger.objects.acount())


@step
async def count_async(file):
    mark(file)
    return await Ledger.objects.acount()


@step
async def count_on_thread(file):
    mark(file)
    return await asyncio.to_thread(Ledger.objects.count)


@step
def count_on_own_thread(file):
    mark(file)
    return asyncio.run(asyncio.to_thread(Ledger.objects.count))


@step
def count_here_and_on_own_thread(file):
    return Ledger.objects.count() + count_on_own_thread(file)


@step
def count_on_too_many_threads(file):
    """Like most code that starts threads, this doesn't close their connections."""

    def count():
        started.wait()
        return Ledger.objects.count()

    mark(file)
    started = threading.Barrier(12)
    with ThreadPoolExecutor(started.parties) as threads:
        counts = [threads.submit(count) for _ in range(started.parties)]
        wait(counts)
        gc.collect()  # As in a long step, the connections reach the generation that is rarely collected.
    return sum(each.result() for each in counts)


@step
def count_in_own_loop_and_after(file):
    return count_in_own_loop(file) + Ledger.objects.count()


@step
def count_in_each_database(file):
    mark(file)
    return sum(Ledger.objects.using(alias).count() for alias in connections)


@step
def connect_to_missing_database(file):
    mark(file)
    other = connection.copy("missing")
    other.settings_dict["NAME"] = "no_such_database"
    other.ensure_connection()


@step
def exhaust_server_memory(file):
    mark(file)
    with connection.cursor() as cursor:
        cursor.execute("DO $$ BEGIN RAISE out_of_memory; END $$")


@step
def write_and_wrap_errors(file):
    mark(file)
    try:
        connection.cursor().execute("UPDATE durable_workflow_status SET headers = headers")
    except DatabaseError as error:
        raise RuntimeError("Could not save the report.") from error


@step
def continue_iterator_of_thread(file):
    rows = Ledger.objects.iterator(chunk_size=1)
    with ThreadPoolExecutor(1) as thread:
        first = thread.submit(next, rows).result()
    wait_for_file(file)
    return len([first, *rows])


@step
def end_own_connection(file):
    mark(file)
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")


@step
def lock_and_close(key):
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_advisory_lock(%s)", [key])
    close_old_connections()


@step
def hold_connection(file):
    Ledger.objects.count()
    wait_for_file(file)


@step
def wait_for_file(file):
    mark(file)
    while not os.path.exists(f"{file}.go"):
        time.sleep(0.02)


@workflow
def call(name, file, **options):
    return globals()[name].using(**options)(file)


@workflow
@unsealed()  # The function of a lenient run may query.
def call_in_body(name, file):
    """Call a step's plain function, as a task would."""
    return globals()[name].__wrapped__(file)


@workflow
async def acall(name, file, **options):
    return await globals()[name].using(**options).acall(file)
