"""Runs seeds one after the other in this process."""

import gc
import hashlib
import logging
import math
import random
import sys
import warnings
from collections.abc import Sequence
from typing import NamedTuple

from django_durable.declarations.registry import workflows
from django_durable.worker.services import base
from django_durable.worker.services.listener import Listener
from django_durable.worker.services.maintenance import Prune
from django_durable.worker.services.monitors import ReportUnservedQueues
from tests.support.counting import WAYS, count_by
from tests.system.simulation import model
from tests.system.simulation.features.deploys import DeployedWorkflows
from tests.system.simulation.features.notifications import SimulatedListener
from tests.system.simulation.runtime import Runtime
from tests.system.simulation.scheduler import Scheduler
from tests.system.simulation.server import Server
from tests.system.simulation.world import World

Line = tuple[float, str, str]  # when, who, what


class Result(NamedTuple):
    seed: int
    failure: BaseException | None
    trace: list[Line]
    logged: list[Line]
    statements: int
    features: set[str]

    @property
    def digest(self) -> str:
        """A fingerprint of all that happened, and of its order and times."""
        return hashlib.sha256(repr(self.trace).encode()).hexdigest()[:12]


class Simulator:
    """Takes over the engine's modules for the life of the process."""

    def __init__(self, server: Server) -> None:
        self.server = server
        self.runtime = Runtime(
            (base.cut, lambda connection: connection.network.cut([connection])), (Listener, SimulatedListener)
        )
        workflows._declared = DeployedWorkflows(workflows._declared)
        # These take time, and change nothing in so short a life.
        for job in (Prune, ReportUnservedQueues):
            job.tick = lambda self: math.inf
        model.prepare(server.control)
        self._logger = logging.getLogger("django_durable")
        self._logger.propagate = False
        for name in ("django.tasks", "django_tasks"):
            logging.getLogger(name).disabled = True
        # a killed worker leaves tasks and coroutines behind, which complain when they are collected
        logging.getLogger("asyncio").disabled = True
        warnings.filterwarnings("ignore", "coroutine .* was never awaited")
        sys.unraisablehook = lambda unraisable: None
        gc.disable()  # finalizers must not run at moments that the seed does not choose
        gc.collect()
        gc.freeze()

    def run(self, seed: int, features: Sequence[str] = ()) -> Result:
        scheduler = Scheduler(random.Random(seed))
        self.runtime.reset(seed)
        count_by(list(WAYS)[seed % len(WAYS)])
        self.server.reset()
        world = World(self.server, scheduler, features)
        self._logger.handlers = [world]
        failure = None
        try:
            world.run()
        except Exception as error:
            failure = error
        result = Result(
            seed, failure, scheduler.trace.copy(), world.logged, world.network.statements, world.features
        )
        world.network.close()
        scheduler.close()
        gc.collect()
        return result
