"""Executes ready runs without a worker, in the test's own thread, connection and transaction."""

from __future__ import annotations

import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import copy_context
from datetime import timedelta
from uuid import UUID, uuid4

from asgiref.sync import sync_to_async
from django.db import connections, transaction

from django_durable.claims.claimer import Claimer
from django_durable.core.run import Run
from django_durable.database import routing, statements
from django_durable.database.statements import ClockTimestamp
from django_durable.exceptions import InsideTransaction, InvalidOption
from django_durable.exceptions.messages import quoted
from django_durable.maintenance.recovery import requeue_runs_of
from django_durable.maintenance.timers import cancel_overdue, enqueue_delayed, enqueue_woken
from django_durable.models import Executor, Queue
from django_durable.models.sync import make_missing
from django_durable.runs.results import DirectRecorder
from django_durable.workflows.runner import Runner

SLOTS = 10
MOST_EXECUTIONS = 10_000


class EndlessDrain(AssertionError):
    """A drain did not finish because runs kept becoming ready, as when a workflow enqueues itself."""


def drain(*queues: str, most: int = MOST_EXECUTIONS) -> int:
    """Execute runs until none is ready, and return the number of executions.

    Runs that are waiting for a later time are left alone; use `shift()` to make them due. Limits, versions
    and pauses apply as they do for a worker. Declared queues are created if they are missing.

    Raise InvalidOption for an unknown queue, EndlessDrain after more than `most` executions, and
    InsideTransaction inside any atomic() block other than the TestCase's own.
    """
    databases = routing.visible()
    for using in databases:
        _refuse_open_transaction(using)
        make_missing(using)
    _refuse_unknown(queues, databases)
    executions = 0
    while True:  # A step in one database may make runs ready in another.
        before = executions
        for using in databases:
            executions = _drain_database(using, queues, executions, most)
        if executions == before or len(databases) == 1:
            return executions


def _drain_database(using: str, queues: tuple[str, ...], executions: int, most: int) -> int:
    """Drain one database, and return the updated count of executions."""
    with _executor(using) as executor:
        claimer, runner = Claimer(executor, using), Runner(DirectRecorder(using), using)
        while runs := _ready(claimer, queues, using):
            for run in runs:
                copy_context().run(runner.run, run)  # Isolate context variables, as a worker does.
            executions += len(runs)
            _take_back(executor, using)
            if executions > most:
                raise EndlessDrain(f"{executions} executions, and runs are still ready")
    return executions


adrain = sync_to_async(drain)


def _refuse_open_transaction(using: str) -> None:
    try:
        with transaction.atomic(using=using, durable=True):
            pass
    except RuntimeError as nested:
        raise InsideTransaction("drain()") from nested


def _refuse_unknown(queues: tuple[str, ...], databases: list[str]) -> None:
    names = Queue.objects.order_by("name").values_list("name", flat=True)
    there = [name for using in databases for name in names.using(using)]
    for name in queues:
        if name not in there:
            known = ", ".join(map(quoted, there))
            raise InvalidOption(
                f"drain() takes names of queues, and none is {quoted(name)}; there are: {known}"
            )


def _ready(claimer: Claimer, queues: tuple[str, ...], using: str) -> list[Run]:
    enqueue_delayed(using)
    enqueue_woken(using)
    cancel_overdue(using)
    names = queues or tuple(Queue.objects.using(using).values_list("name", flat=True))
    runs = [run for name in names for run in claimer.claim(name, SLOTS).runs]
    if connections[using].in_atomic_block:
        statements.fetch("set_no_idle_timeout", {}, using)
    return runs


def _take_back(executor: UUID, using: str) -> None:
    """Recover the runs that `crash_at` left behind, as another worker would."""
    with transaction.atomic(using=using):
        requeue_runs_of(executor, MOST_EXECUTIONS, using)


@contextmanager
def _executor(using: str) -> Iterator[UUID]:
    executor = Executor(
        id=uuid4(),
        hostname=socket.gethostname(),
        pid=os.getpid(),
        started_at=ClockTimestamp(),
        heartbeat_at=ClockTimestamp(),
        lease_expires_at=ClockTimestamp() + timedelta(hours=1),
    )
    executor.save(using=using, force_insert=True)
    yield executor.id
    Executor.objects.using(using).filter(pk=executor.id).delete()
