"""The jobs of the comparison on this package."""

from __future__ import annotations

import os

import django
from django.core.management import call_command
from django.db import connection

from django_durable import step, workflow
from tests.benchmarks.peers import jobs

os.environ["DJANGO_SETTINGS_MODULE"] = "tests.benchmarks.worker_settings"
django.setup()


@step
def one(number: int) -> int:
    return number


@step
async def one_async(number: int) -> int:
    return number


@workflow(name="peers.sync")
def plain() -> None:
    jobs.note_first_call()


@workflow(name="peers.async")
async def plain_async() -> None:
    jobs.note_first_call()


@workflow(name="peers.steps")
def steps() -> None:
    jobs.note_first_call()
    for number in range(jobs.STEPS):
        one(number)


@workflow(name="peers.steps_async")
async def steps_async() -> None:
    jobs.note_first_call()
    for number in range(jobs.STEPS):
        await one_async(number)


@workflow(name="peers.pickup")
def pickup(enqueued_at: float) -> None:
    jobs.note_delay(enqueued_at)


JOBS = {"sync": plain, "async": plain_async, "steps": steps, "steps_async": steps_async, "pickup": pickup}


def install() -> None:
    call_command("migrate", verbosity=0)


def connect() -> None:
    connection.ensure_connection()


def enqueue(job: str, *args: float) -> None:
    JOBS[job].enqueue(*args)


def enqueue_each(job: str, count: int) -> None:
    for _ in range(count):
        JOBS[job].enqueue()


def enqueue_many(job: str, count: int) -> None:
    for start in range(0, count, jobs.BATCH):
        JOBS[job].enqueue_many([((), {})] * min(jobs.BATCH, count - start))


def work() -> None:
    call_command("run_queues", slots=jobs.SLOTS, verbosity=0)
