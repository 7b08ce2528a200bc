"""Starts one side's workers, measures them from a process with the same settings, and prints JSON.

The tasks return the time at which they ran, so the way in which results are polled doesn't count.
"""

from __future__ import annotations

import json
import os
import statistics
import subprocess
import sys
import time
from contextlib import contextmanager

import django
import psutil
from django.core.management import call_command

from tests.benchmarks.celery_project import empty, one_query

PROCESSES = 2
PATIENCE = 60


@contextmanager
def running_workers():
    if "BENCH_REDIS" in os.environ:
        command = ["celery", "--app=tests.benchmarks.celery_project", "worker", f"--concurrency={PROCESSES}"]
        command += ["--without-mingle", "--without-gossip"]
    else:
        command = ["django", "run_queues", f"--processes={PROCESSES}", "--slots=1", "--preload", "-v0"]
    output = {"stdout": subprocess.DEVNULL, "stdin": subprocess.DEVNULL}
    with subprocess.Popen([sys.executable, "-m", *command], **output) as parent:
        try:
            yield psutil.Process(parent.pid)
        finally:
            parent.terminate()


def wait_for_all(results):
    results[-1].get(PATIENCE)  # Polling for the others meanwhile would take time from the workers.
    return [each.get(PATIENCE) for each in results]


def measure(count, pickups):
    """Yield (measure, value, unit, task). Each backlog is sent before its workers start."""
    for task in (empty, one_query):
        began = time.monotonic()
        results = [task.delay() for _ in range(count)]
        yield "delay()", (time.monotonic() - began) / count * 1000, "ms", task.name
        with running_workers() as parent:
            times = sorted(wait_for_all(results))[count // 10 :]  # By then, all processes have started.
            yield "throughput", (len(times) - 1) / (times[-1] - times[0]), "tasks/s", task.name
            if task is empty:
                yield (
                    "pickup, median",
                    statistics.median(map(measure_pickup, range(pickups))),
                    "ms",
                    task.name,
                )
            else:
                memory = sum(each.memory_full_info().pss for each in [parent, *parent.children()])
                yield "memory (PSS)", memory / 2**20, "MB", task.name


def measure_pickup(_):
    time.sleep(0.2)
    began = time.time()
    return (empty.delay().get(PATIENCE) - began) * 1000


if __name__ == "__main__":
    django.setup()
    call_command("migrate", verbosity=0)
    print(json.dumps(list(measure(*map(int, sys.argv[1:])))))
