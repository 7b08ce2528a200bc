"""Workers that listen for notifications, some or all of which get lost."""

from typing import Any

import psycopg
from django.db import OperationalError

from django_durable.core.states import FINAL
from django_durable.database.notifications import CALL, parse_calls
from django_durable.worker.services.listener import Listener
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.runtime import wait
from tests.system.simulation.scheduler import Failure

# The seconds within which an idle worker finishes a short run, if no other fault interferes.
WITH_NOTIFICATIONS, BY_POLLING = 4.0, 16.0


class SimulatedListener(Listener):
    """Waits in the scheduler instead of on sockets. The network puts notifications in the inbox."""

    _is_interrupted = False
    _send_from_elsewhere = Listener._send

    def interrupt(self) -> None:
        self._is_interrupted = True

    def _open_interrupt_pair(self) -> None:
        pass

    def _shares_sessions(self) -> bool:
        return False

    def _wait(self, seconds: float) -> bool:
        raw = self._raw
        wait(lambda: raw.inbox or raw.is_cut or self._is_interrupted, seconds)
        self._is_interrupted = False
        if raw.is_cut:
            raise OperationalError("the connection is lost") from psycopg.OperationalError()
        arrived, raw.inbox = raw.inbox, []
        self._received += arrived
        return bool(arrived)


class Notifications(Family):
    """A lost notification only delays work, until the next poll."""

    features = ("notify",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        world = self.world
        self._loss = self.rng.choice([0.0, 0.5, 1.0])
        world.settings["NOTIFY"] = world.worker_options["listens"] = world.needs_side_queue = True
        world.network.loses_notification = self._loses
        self.commands.append(self.time_a_run)

    def _loses(self, payload: str) -> bool:
        """Most probes must arrive, or workers wouldn't rely on notifications at all."""
        is_probe = bool(payload) and not (parse_calls([payload]) or CALL.fullmatch(payload))
        is_lost = self.rng.random() < self._loss * (0.1 if is_probe else 1)
        if is_lost:
            self.scheduler.log("FAULT: a notification is lost")
        return is_lost

    def time_a_run(self) -> None:
        """Enqueue a delayed run when the workers are idle, and so don't expect it."""
        world, scheduler = self.world, self.scheduler
        scheduler.wait(lambda: self.model.state.is_at_rest)
        scheduler.sleep(self.rng.choice([0, programs.LONG]))
        enqueuer = programs.workflow_for([]).using(
            id="timed", queue=programs.SIDE_QUEUE, delay=programs.SHORT
        )
        world.enqueue(enqueuer, world.generator.program_of(["step"]))
        if not (world.has_faults or world.needs_recovery):
            seconds = BY_POLLING if self._loss else WITH_NOTIFICATIONS
            if not scheduler.wait(lambda: self.model.state.get_status("timed") in {None, *FINAL}, seconds):
                scheduler.fail(Failure(f"idle workers have not noticed a run for {seconds:g} s"))
