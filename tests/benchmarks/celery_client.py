"""One side of the Celery benchmark. It starts a worker, and runs a round for each duration on its input.

The worker is blocked while a backlog is sent, and the time runs from its release to the last task. So neither
starting nor sending counts. The process fails unless each task ran exactly once and each result is right.
"""

import json
import os
import subprocess
import sys
import time
from contextlib import contextmanager, suppress
from uuid import uuid4

import django
import psutil
from celery import chain, chord
from django.core.management import call_command
from django.db import connection
from django.utils.module_loading import import_string

from tests.benchmarks import celery_project as project
from tests.benchmarks.celery_project import IS_NATIVE, LINE_LENGTH, LOAD, LOG
from tests.benchmarks.comparison import RATE, divide, read_cpu
from tests.benchmarks.crew import log_file

PROCESSES = 2 if LOAD == "native-2" else 1  # of a worker for native tasks, with ten slots each by default
CONCURRENCY = 10 * PROCESSES if IS_NATIVE else 4
PATIENCE = 90  # seconds
WARM_UP_TASKS = 50
TASK = {"mail": project.mail, "cpu": project.cpu}.get(LOAD, project.query)
TASKS_PER_CALL = {"chain": 5, "chord": 21}.get(LOAD, 1)
COUNT_COMMITS = "SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint"  # of those that have written


@contextmanager
def running_worker():
    if project.REDIS:
        command = ["celery", f"--app={project.__name__}", "worker", f"--concurrency={CONCURRENCY}"]
        command += ["--without-mingle", "--without-gossip", "--without-heartbeat"]
    elif IS_NATIVE:
        command = ["django", "run_queues", f"--processes={PROCESSES}"]
    else:
        command = ["django", "run_queues", f"--slots={CONCURRENCY}", "--preload"]
    environment = os.environ | {"C_FORCE_ROOT": "1", "PGAPPNAME": "worker"}
    command = [sys.executable, "-m", *command]
    with (
        log_file() as log,
        psutil.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as worker,
    ):
        try:
            yield worker
        finally:
            if worker.poll() is None:
                worker.terminate()


def enqueue(task, *args):
    """Send a Celery task, or on the native side the Django task of the same name."""
    if IS_NATIVE:
        return import_string(f"tests.benchmarks.native_tasks.tasks.{task.__name__}").enqueue(*args)
    return task.delay(*args)


def wait_for_lines(worker, path, count):
    deadline = time.monotonic() + PATIENCE
    while (found := path.stat().st_size // LINE_LENGTH) < count:
        assert worker.poll() is None, "The worker has exited."
        assert time.monotonic() < deadline, f"Only {found} of {count} tasks have run."
        time.sleep(0.02)


@contextmanager
def blocked(worker):
    """Occupy the worker with tasks that only wait."""
    gate, size = LOG.with_name(uuid4().hex), LOG.stat().st_size
    gate.touch()
    try:
        for _ in range(CONCURRENCY):
            enqueue(project.block, str(gate))
        wait_for_lines(worker, gate, CONCURRENCY)
        yield
        assert LOG.stat().st_size == size, f"More than {CONCURRENCY} tasks ran at once."
    finally:
        gate.unlink()


def measure_megabytes(worker):
    total = 0
    for process in worker, *worker.children(recursive=True):
        with suppress(psutil.NoSuchProcess):
            total += process.memory_full_info().pss
    return total / 2**20


def read_counters(worker):
    with connection.cursor() as cursor:
        cursor.execute(COUNT_COMMITS)
        return read_cpu(worker) | {"commits": cursor.fetchone()[0]}


def send(first):
    """Send the tasks of one call, which are numbered from `first`."""
    last = first + TASKS_PER_CALL - 1
    if LOAD == "chain":
        return chain(TASK.s(first), *(TASK.s() for _ in range(first, last))).delay()
    if LOAD == "chord":
        return chord([TASK.s(number) for number in range(first, last)])(project.collect.s(first, last))
    return enqueue(TASK, first)


def check_result(first, result):
    assert result.get(PATIENCE) == first + TASKS_PER_CALL, f"Call {first} returned {result.result!r}."


def check_log(count):
    """Check that each task has run exactly once, and return the time of the last."""
    numbers, times = zip(*map(str.split, LOG.read_text().splitlines()), strict=True)
    assert sorted(map(int, numbers)) == list(range(count)), "A task was lost or repeated."
    return max(map(float, times))


def time_round(worker, calls):
    """Send and execute the tasks. Return the duration of the measured part, and the counters before it."""
    if LOAD == "get":
        before, began = read_counters(worker), time.monotonic()
        for first in calls:
            check_result(first, send(first))
        return time.monotonic() - began, before
    with blocked(worker):
        began = time.monotonic()
        results = {first: send(first) for first in calls}
        sent = time.monotonic()
        before, released = read_counters(worker), time.monotonic()
    wait_for_lines(worker, LOG, calls.stop)
    if project.app.conf.result_backend:
        for first, result in results.items():
            check_result(first, result)
    return sent - began if LOAD == "delay" else check_log(calls.stop) - released, before


def main():
    django.setup()
    call_command("migrate", verbosity=0)
    project.get_customers().create(pk=1, name="customer")
    LOG.touch()
    sent, pace = 0, None
    with running_worker() as worker:
        with blocked(worker):
            pass  # All processes have started now.
        for seconds in map(float, sys.stdin):
            # Each round is sized from the one before, so a slow side takes no longer than a fast one.
            wanted = pace * seconds if pace else WARM_UP_TASKS
            count = max(round(wanted / TASKS_PER_CALL), 2) * TASKS_PER_CALL
            began = time.monotonic()
            duration, before = time_round(worker, range(sent, sent + count, TASKS_PER_CALL))
            costs = divide(before, read_counters(worker), count)
            sent, pace = sent + count, count / (time.monotonic() - began)
            with blocked(worker):
                memory = measure_megabytes(worker)
            print(json.dumps({RATE: count / duration, **costs, "memory, MB of PSS": memory}), flush=True)
    check_log(sent)


if __name__ == "__main__":
    main()
