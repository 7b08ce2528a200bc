"""Measures the memory of an asyncio task that awaits a child.

It needs a new process, because what other tests leave behind, such as a tracer, adds to each task.
"""

import asyncio
import gc
import tracemalloc

from django_durable import control, workflow
from django_durable.models import Queue
from django_durable.testing import drain


@workflow(queue="unserved")
async def child(number):
    return number


@workflow
async def parent(count):
    await asyncio.gather(*map(child, range(count)))


def measure_peak(count):
    run = parent.enqueue(count)
    gc.collect()
    tracemalloc.start()
    drain("default")
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert len(control.list_workflows(parent=run.id, limit=1000)) == count
    return peak


def print_bytes_per_task(tasks):
    Queue.objects.set("unserved")
    measure_peak(1)  # This imports the code.
    larger = measure_peak(2 * tasks)
    print((larger - measure_peak(tasks)) // tasks)
