"""This process as an executor: registered, trusted as long as its lease runs, renewed several times a lease.

The lease in the row is by the database's clock. How long it is trusted here is measured on this machine's
monotonic clock from before the renewal was sent, so nothing is claimed on a lease that may have ended.
It is a thread: native code that holds the interpreter for longer than a lease loses it.
"""

from __future__ import annotations

import logging
import os
import socket
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from uuid import UUID, uuid4

from django.db import transaction

from django_durable.conf import HEARTBEATS_PER_LEASE
from django_durable.database.statements import ClockTimestamp, Seconds
from django_durable.maintenance.crashed_workers import forget
from django_durable.models import AppVersion, Executor
from django_durable.signals import executor_lost
from django_durable.worker.background_loop import Job

MARGIN = 0.1  # of the lease: trusted here for that much less than it runs
LOST = (
    "executor %s was taken for lost and its workflows were given to others; it goes on as %s. "
    "Was the process stopped, or starved, for longer than DURABLE['LEASE']?"
)
LAPSED = "the lease was not renewed in time: nothing is claimed, and others may take over what runs here"

logger = logging.getLogger("django_durable.worker")


class Heartbeat(Job):
    """Registers, then renews. An executor that others took for lost is followed by a new one."""

    name = "heartbeat"

    def __init__(
        self,
        registration: Registration,
        beat_file: Path | None = None,
        *,
        on_change: Callable[[], None] = lambda: None,
        on_worker_count: Callable[[int], None] = lambda workers: None,
        is_stuck: Callable[[], bool] = lambda: False,
    ) -> None:
        self.registration = registration
        self.beat_file = beat_file
        self.on_change = on_change
        self.on_worker_count = on_worker_count
        self.is_stuck = is_stuck
        self._id: UUID | None = None
        self._renewals = 0
        self._trusted_until = 0.0
        self._is_lapse_told = False

    @property
    def executor(self) -> UUID | None:
        """The id to claim under; None while the lease may have ended."""
        return self._id if time.monotonic() < self._trusted_until else None

    def tick(self) -> float:
        began = time.monotonic()
        self._tell_lapse(began)
        if self._id is None or not self.registration.renew(self._id):
            self._become_another(self._id)
        self._trust(began)
        self.on_worker_count(Executor.objects.using(self.registration.using).alive().count())
        return max(0.0, self._interval() - (time.monotonic() - began))

    def finish(self) -> None:
        """Leave the fleet: whatever this process still owned is free to be taken at once."""
        executor_id, self._id = self._id, None
        if executor_id is not None and not forget(executor_id, self.registration.using):
            self.registration.withdraw(executor_id)

    def _interval(self) -> float:
        """The first renewal comes early: it proves that renewing works while there is time to try again."""
        interval = self.registration.lease / HEARTBEATS_PER_LEASE
        return interval / 2 if self._renewals <= 1 else interval

    def _become_another(self, former: UUID | None) -> None:
        self._trusted_until = 0.0
        new = uuid4()
        self.registration.register(new)
        self._id = new
        self._renewals = 0
        if former is None:
            logger.info("registered as executor %s", new, extra={"event": "registered", "executor": str(new)})
        else:
            extra = {"event": "executor_lost", "executor": str(former), "successor": str(new)}
            logger.error(LOST, former, new, extra=extra)
            executor_lost.send_robust(Executor, executor=former, successor=new)

    def _trust(self, since: float) -> None:
        was_trusted = self.executor is not None
        self._renewals += 1
        self._trusted_until = since + self.registration.lease * (1 - MARGIN)
        if self._is_lapse_told:
            self._is_lapse_told = False
            extra = {"event": "lease_renewed", "executor": str(self._id)}
            logger.info("the lease is renewed again", extra=extra)
        if not was_trusted:
            self.on_change()
        if self.beat_file is not None and not self.is_stuck():
            with suppress(OSError):
                self.beat_file.touch()

    def _tell_lapse(self, now: float) -> None:
        if self._id is not None and now >= self._trusted_until and not self._is_lapse_told:
            self._is_lapse_told = True
            logger.warning(LAPSED, extra={"event": "lease_lapsed", "executor": str(self._id)})


@dataclass(frozen=True, slots=True, kw_only=True)
class Registration:
    """What the row of an executor says; `lease` is seconds."""

    using: str
    lease: float
    name: str = ""
    app_version: str | None = None
    queues: tuple[str, ...] = ()
    excluded_queues: tuple[str, ...] = ()

    def register(self, executor_id: UUID) -> None:
        """Write the row, and the version's if this process is the first of it; both start now."""
        with transaction.atomic(using=self.using):
            if self.app_version is not None:
                version = AppVersion(
                    name=self.app_version, registered_at=ClockTimestamp(), promoted_at=ClockTimestamp()
                )
                AppVersion.objects.using(self.using).bulk_create([version], ignore_conflicts=True)
            Executor.objects.using(self.using).create(
                id=executor_id,
                hostname=self.name or socket.gethostname(),
                pid=os.getpid(),
                app_version=self.app_version,
                queues=list(self.queues),
                excluded_queues=list(self.excluded_queues),
                started_at=ClockTimestamp(),
                heartbeat_at=ClockTimestamp(),
                lease_expires_at=ClockTimestamp() + Seconds(timedelta(seconds=self.lease)),
            )

    def renew(self, executor_id: UUID) -> bool:
        """Extend the lease from now; False if others took the executor for lost."""
        executors = Executor.objects.using(self.using)
        return bool(executors.renew(executor_id, timedelta(seconds=self.lease)))

    def withdraw(self, executor_id: UUID) -> None:
        """End the lease now, so that whatever is still owned need not wait for its end."""
        Executor.objects.using(self.using).filter(pk=executor_id).update(lease_expires_at=ClockTimestamp())
