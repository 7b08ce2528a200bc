"""Isolated tasks, and receivers that record the start and stop of processes. Import it once TASKS is set."""

import asyncio
import os
import signal
import subprocess
import time
from contextlib import nullcontext, suppress
from pathlib import Path

from django.db import connection, transaction
from django.dispatch import receiver
from django.utils import translation

from django_durable import Fail, Snooze, aprogress, progress, sleep, step, step_context, workflow, workflow_id
from django_durable.exceptions import SoftTimeout
from django_durable.signals import process_started, process_stopping
from django_durable.tasks import task
from tests.testapp.models import Ledger, Probe

calls = []
loops = set()
RETRIED = {"max_attempts": 2, "backoff": lambda attempt, error: 0}


@receiver(process_started)
@receiver(process_stopping)
def record_signal(isolated, **kwargs):
    if isolated:
        Probe.note("signals", "started" if kwargs["signal"] is process_started else "stopping")


def write(text):
    Ledger.objects.create(run_id=workflow_id(), step=text)


def query_for_a_minute():
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_sleep(60)")


@task(isolated=True, timeout=60, takes_context=True, schedulable=True)
def describe(context):
    calls.append("describe")
    has_time = 0 < step_context().remaining() <= 60
    return [os.getpid(), context.task_result.id, context.attempt, translation.get_language(), has_time]


@task(isolated=True, timeout=60, soft_timeout=50)
def clean_up(in_transaction):
    """Get interrupted in a query, in code that swallows every Exception."""
    try:
        with suppress(Exception), transaction.atomic() if in_transaction else nullcontext():
            write("work")
            signal.setitimer(signal.ITIMER_REAL, 0.2)  # Bring the limit forward, now that the write is done.
            query_for_a_minute()
    except SoftTimeout:
        write("cleanup")
        raise


@task(isolated=True, timeout=60, soft_timeout=0.1)
async def clean_up_async():
    try:
        await asyncio.Event().wait()
    finally:
        await Ledger.objects.acreate(run_id=workflow_id(), step="cleanup")


@task(isolated=True, timeout=0.3, soft_timeout=0.1)
def ignore_soft_timeout():
    while True:
        with suppress(SoftTimeout):
            time.sleep(60)


@task(isolated=True, timeout=60, takes_context=True, **RETRIED)
def hang_once(context):
    if context.attempt == 1:
        time.sleep(600)
    return [error.exception_class_path for error in context.task_result.errors]


@task(isolated=True, max_memory=400)
def allocate(megabytes):
    return len(bytearray(megabytes << 20))


@task(isolated=True, **RETRIED)
def end(how):
    write(how)
    if how == "fail":
        raise Fail("on purpose")
    if how == "snooze":
        raise Snooze(3600)
    if how == "sleep":
        sleep(1)
    if how == "exit":
        os._exit(3)
    return (each for each in "not JSON")


@workflow
def follow_up():
    pass


@task(isolated=True)
def hold_transaction():
    with transaction.atomic():
        write("work")
        follow_up.enqueue()
        progress(0.5)
        Probe.note(workflow_id(), str(subprocess.Popen(["sleep", "60"]).pid))
        query_for_a_minute()


@task(isolated=True)
def report():
    with transaction.atomic():
        progress("half")


@task(isolated=True)
async def report_async():
    await aprogress("half")


@task(takes_context=True, max_attempts=2, interval=3600)
def fail_once(context):
    if context.attempt == 1:
        raise ConnectionError


@task
def get_pid():
    return os.getpid()


@task(isolated=True)
def convert(path):
    """Run a program that waits until the file exists."""
    program = subprocess.Popen(["sh", "-c", f"until test -e {path}; do sleep 0.05; done"])
    Probe.note(workflow_id(), f"{os.getppid()} {program.pid}")
    if program.wait():
        raise OSError("the program failed")


@task(isolated=True)
def read_key(row):
    return str(row.pk)


@task(isolated=True)
async def aread_key(row):
    return str(row.pk)


@task(isolated="reuse")
def get_reused_pid():
    return os.getpid()


@task(isolated="reuse")
async def count_loops():
    loops.add(asyncio.get_running_loop())
    await Ledger.objects.acount()
    await asyncio.to_thread(Ledger.objects.count)
    return [len(loops), workflow_id()]


@task(at_most_once=True, isolated=True, max_attempts=3, interval=0.05)
def start_once(file: str, ending: str) -> None:
    with Path(file).open("a") as starts:
        starts.write("x")
    if ending == "dies":
        os._exit(1)
    if ending == "hangs":
        time.sleep(60)
    raise ConnectionError


def get_stop_signal_once(file: str) -> None:
    """Note a start. At the first, fail after a stop signal that reaches the process's supervisor too."""
    with Path(file).open("a") as starts:
        starts.write("x")
    if Path(file).read_text() == "x":
        os.kill(os.getppid(), signal.SIGTERM)
        os.kill(os.getpid(), signal.SIGTERM)
        raise subprocess.SubprocessError


@task(isolated=True, takes_context=True)
def signalled(context, file: str) -> bool:
    get_stop_signal_once(file)
    return context.was_interrupted


@task(isolated=True, at_most_once=True)
def signalled_once(file: str) -> None:
    get_stop_signal_once(file)


@step(isolated=True)
def signalled_step(file: str) -> None:
    get_stop_signal_once(file)


@task(at_most_once=True)
def signalled_in_step(file: str) -> None:
    signalled_step.call(file)
