"""Disrupts workers and server in an order that the seed chooses."""

import time
from collections import Counter
from collections.abc import Callable
from datetime import UTC, datetime
from random import Random

from django.db import connection

from tests.system.stress.soak.fleet import Fleet, Worker
from tests.system.stress.soak.plan import LEASE
from tests.system.stress.soak.server import SoakServer

FLEET_SIZES = (2, 3, 4)
LONGEST_START = 30.0  # seconds


class Chaos:
    """`watch` is called several times a second."""

    pauses = (0.5, 12.0)  # seconds between two disruptions: the next often comes before the last is mended

    def __init__(self, server: SoakServer, fleet: Fleet, seed: int, watch: Callable[[], None]) -> None:
        self.server = server
        self.fleet = fleet
        self.watch = watch
        self.chance = Random(f"chaos {seed}")
        self.done: Counter[str] = Counter()

    def list_disruptions(self) -> list[tuple[str, Callable[[], None]]]:
        return [
            ("workers killed", self.kill),
            ("workers frozen past their lease", self.freeze),
            ("workers replaced", self.replace),
            ("changes of the number of workers", self.resize),
            ("rounds of terminated backends", self.terminate_backends),
            ("outages", self.outage),
            ("crashes of the server", self.crash),
        ]

    def run(self, seconds: float) -> None:
        """Go through shuffled rounds of all disruptions, so that a short run has each of them too."""
        disruptions, end = self.list_disruptions(), time.monotonic() + seconds
        while True:
            for name, disrupt in self.chance.sample(disruptions, len(disruptions)):
                self.wait(min(self.chance.uniform(*self.pauses), end - time.monotonic()))
                self._wait_for_a_worker(min(end, time.monotonic() + LONGEST_START))
                if time.monotonic() >= end:
                    return
                with (self.fleet.folder / "chaos.log").open("a") as log:
                    print(datetime.now(UTC), disrupt.__name__, file=log)
                disrupt()
                self.done[name] += 1

    def wait(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            self.fleet.tend()
            self.watch()
            time.sleep(min(left, 0.25))

    def kill(self) -> None:
        self.fleet.kill(self._busiest_worker())

    def freeze(self) -> None:
        self.fleet.freeze(self._busiest_worker(), LEASE * self.chance.uniform(1.1, 3))

    def replace(self) -> None:
        self.fleet.stop(self._busiest_worker())

    def resize(self) -> None:
        self.fleet.size = self.chance.choice([size for size in FLEET_SIZES if size != self.fleet.size])

    def terminate_backends(self) -> None:
        for _ in range(self.chance.randint(1, 4)):
            self.server.terminate_backends(self.chance.uniform(0.2, 1))
            self.wait(self.chance.uniform(0, 1))

    def outage(self) -> None:
        self.server.allow_connections(False)
        self.server.terminate_backends(1)
        self.wait(LEASE * self.chance.uniform(0.1, 2))
        self.server.allow_connections(True)

    def crash(self) -> None:
        self.server.crash()
        self.wait(self.chance.uniform(0, 2))
        self.server.bring_up()

    def restart(self) -> None:
        self.server.shut_down()
        self.server.bring_up()

    def _wait_for_a_worker(self, until: float) -> None:
        """On a busy machine, workers could otherwise be ended faster than they start."""
        from django_durable.models import Executor

        connection.close()  # the last disruption may have broken it
        while time.monotonic() < until:
            if Executor.objects.alive().filter(pid__in=[worker.pid for worker in self.fleet.awake]).exists():
                return
            self.wait(0.5)

    def _busiest_worker(self) -> Worker:
        from django_durable.models import WorkflowStatus

        runs = Counter(
            WorkflowStatus.objects.filter(status="PENDING").values_list("executor__pid", flat=True)
        )
        return max(self.fleet.awake, key=lambda worker: runs[worker.pid])


class DenseChaos(Chaos):
    """Only what cuts tasks off, and much more often."""

    pauses = (0.3, 1.5)

    def list_disruptions(self) -> list[tuple[str, Callable[[], None]]]:
        return [
            *[("workers killed", self.kill), ("workers replaced", self.replace)] * 2,
            ("restarts of the server", self.restart),
            ("crashes of the server", self.crash),
        ]
