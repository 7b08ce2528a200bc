"""Tasks that note when their own code began and ended."""

import asyncio
import os
import time
from collections import defaultdict
from contextlib import contextmanager

from django.dispatch import receiver

from django_durable import step, workflow_id
from django_durable.signals import process_started
from django_durable.tasks import task

periods = defaultdict(list)  # the (begin, end) of each timed block, by run
starts_seen = {}  # what each task's context said about its start


@contextmanager
def timing():
    began = time.time()
    try:
        yield
    finally:
        periods[workflow_id()].append((began, time.time()))


@step
def work(seconds):
    with timing():
        time.sleep(seconds)


@task(takes_context=True)
def short(context, seconds):
    starts_seen[context.task_result.id] = context.task_result.last_attempted_at
    with timing():
        time.sleep(seconds)


@task
async def ashort(seconds):
    with timing():
        await asyncio.sleep(seconds)


@task(takes_context=True, max_attempts=2, interval=2)
def fail_once(context, seconds):
    with timing():
        time.sleep(seconds)
        if context.attempt == 1:
            raise ConnectionError


@task(isolated="reuse")
def in_process():
    return time.time()


@receiver(process_started)
def start_slowly(**_):
    time.sleep(float(os.environ.get("SLOW_PROCESSES", "0")))
