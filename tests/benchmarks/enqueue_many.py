"""A task's enqueue_many() beside a loop in one transaction, and its time and memory as the calls grow."""

import time
import tracemalloc
from statistics import median

from django.db import connection, transaction
from django.test import override_settings

from django_durable.models import WorkflowStatus
from django_durable.tasks import task
from tests.benchmarks.report import Report

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
COMPARED = 5_000
SIZES = (5_000, 25_000, 100_000)
ROUNDS = 5


def send_invoice(order_id):
    pass


@override_settings(TASKS=TASKS)
def run(quick, only, sizes=()):
    job = task(send_invoice)

    @transaction.atomic
    def loop(size):
        return [job.enqueue(number) for number in range(size)]

    def bulk(size):
        return job.enqueue_many(((number,), {}) for number in range(size))

    report = Report("enqueue_many")
    rounds = range(1 if quick else ROUNDS)
    pairs = [(measure_seconds(loop, COMPARED), measure_seconds(bulk, COMPARED)) for _ in rounds]
    report.add("time", median(slow for slow, _ in pairs), "s", way="loop", calls=COMPARED)
    report.add(
        "speed", median(slow / fast for slow, fast in pairs), "of the loop's", way="bulk", calls=COMPARED
    )
    for size in sizes or (SIZES[:2] if quick else SIZES):
        report.add("time", median(measure_seconds(bulk, size) for _ in rounds), "s", way="bulk", calls=size)
        report.add("peak memory", measure_megabytes(bulk, size), "MB", way="bulk", calls=size)
    return report


def measure_seconds(enqueue, size):
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE durable_workflow_status CASCADE")
    began = time.perf_counter()
    enqueue(size)
    seconds = time.perf_counter() - began
    assert WorkflowStatus.objects.count() == size
    return seconds


def measure_megabytes(enqueue, size):
    tracemalloc.start()
    enqueue(size)
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    return peak / 1024**2
