"""Enqueues the planned runs and sends their messages, as an application that tries again would."""

import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from django.db import InterfaceError, OperationalError, connection, transaction

from django_durable import send
from django_durable.exceptions import WorkflowNotFound
from django_durable.models import WorkflowStatus
from tests.system.stress.soak.bodies import awaiting, blocking
from tests.system.stress.soak.plan import Burst, Run

MAX_ACTIVE = 500  # runs
MAX_LATE = 60.0  # seconds


def count_active() -> int:
    return WorkflowStatus.objects.active().count()


class Load(threading.Thread):
    """Nothing is repeated once its commit was confirmed, so what the server loses stays lost.

    A machine that cannot keep up gets fewer runs, so that the soak run still ends on time.
    """

    def __init__(self, bursts: list[Burst]) -> None:
        super().__init__(name="load", daemon=True)
        self.bursts = bursts
        self.skipped: set[Burst] = set()

    def run(self) -> None:
        actions = [(burst.at, enqueue, burst) for burst in self.bursts]
        actions += [(burst.messages_at, send_messages, burst) for burst in self.bursts if burst.commits]
        started = time.monotonic()
        for at, action, burst in sorted(actions, key=lambda action: action[0]):
            late = time.monotonic() - started - at
            time.sleep(max(0, -late))
            if action is enqueue and (late > MAX_LATE or until_confirmed(count_active) > MAX_ACTIVE):
                self.skipped.add(burst)
            if burst not in self.skipped:
                until_confirmed(action, burst)
        connection.close()

    def planned(self) -> dict[str, Run]:
        """The runs that have to exist at the end, with their children."""
        bursts = [burst for burst in self.bursts if burst.commits and burst not in self.skipped]
        return {run.id: run for burst in bursts for parent in burst.runs for run in parent.family()}


def until_confirmed(action: Callable[..., Any], *args: object) -> Any:
    while True:
        try:
            return action(*args)
        except InterfaceError, OperationalError:
            connection.close()
            time.sleep(0.2)


def enqueue(burst: Burst) -> None:
    with transaction.atomic():
        for run in burst.runs:
            options = {"queue": burst.queue, "limit_key": burst.key, "partition_key": run.partition}
            (awaiting if run.is_async else blocking).using(id=run.id, **options).enqueue(run.calls, run.fails)
        transaction.set_rollback(not burst.commits)


def send_messages(burst: Burst) -> None:
    for run in burst.runs:
        for label in run.labels("recv"):
            with suppress(WorkflowNotFound):  # the checks report the lost run
                send(run.id, label, "outside", idempotency_key=label)
