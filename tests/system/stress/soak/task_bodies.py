"""The plain tasks of a soak run. Each exists with and without `at_most_once`, and first notes its start."""

import asyncio
import os
import time
from pathlib import Path
from typing import Any

from asgiref.sync import sync_to_async
from django.db import connection

from django_durable import step
from django_durable.tasks import TaskContext, task

STARTS = Path(os.environ["STRESS_RECORD"]).with_name("starts.log")
PARTS = 3  # of the work of a task
# The second attempt is for a task's own exception. An interruption must not get it.
OPTIONS: dict[str, Any] = {"takes_context": True, "max_attempts": 2, "interval": 0.1}

# It stays open, because opening it would let other threads run between a task's start and the note.
_starts = os.open(STARTS, os.O_WRONLY | os.O_APPEND | os.O_CREAT)


def note_start(context: TaskContext) -> None:
    result = context.task_result
    facts = result.id, context.attempt, result.worker_ids[-1], context.was_interrupted, time.time()
    os.write(_starts, f"{' '.join(map(str, facts))}\n".encode())


def query(seconds: float) -> None:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_sleep(%s)", [seconds])


@step
def part(seconds: float) -> None:
    time.sleep(seconds)


def block(context: TaskContext, work: str, seconds: float) -> None:
    note_start(context)
    for _ in range(PARTS):
        {"query": query, "steps": part.call}.get(work, time.sleep)(seconds / PARTS)
    finish(context, work)


async def wait(context: TaskContext, work: str, seconds: float) -> None:
    note_start(context)
    for _ in range(PARTS):
        function = {"query": query, "steps": part.call}.get(work)
        await (sync_to_async(function) if function else asyncio.sleep)(seconds / PARTS)
    finish(context, work)


def finish(context: TaskContext, work: str) -> None:
    if work == "fail at first" and context.attempt == 1:
        raise LookupError(work)


@task(**OPTIONS)
def blocking(context: TaskContext, work: str, seconds: float) -> None:
    block(context, work, seconds)


@task(**OPTIONS, at_most_once=True)
def blocking_once(context: TaskContext, work: str, seconds: float) -> None:
    block(context, work, seconds)


@task(**OPTIONS)
async def awaiting(context: TaskContext, work: str, seconds: float) -> None:
    await wait(context, work, seconds)


@task(**OPTIONS, at_most_once=True)
async def awaiting_once(context: TaskContext, work: str, seconds: float) -> None:
    await wait(context, work, seconds)


@task(**OPTIONS, isolated=True)
def isolated(context: TaskContext, work: str, seconds: float) -> None:
    block(context, work, seconds)


@task(**OPTIONS, isolated=True, at_most_once=True)
def isolated_once(context: TaskContext, work: str, seconds: float) -> None:
    block(context, work, seconds)
