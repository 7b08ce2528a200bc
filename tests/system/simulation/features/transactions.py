"""A transaction of the application that locks a run, and stays open until another run has finished."""

from typing import Any

from django.db import transaction

from django_durable import control, send
from django_durable.core.states import ACTIVE
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.programs import LONG, SHORT, SIDE_QUEUE
from tests.system.simulation.scheduler import Failure

LOCKED, UNRELATED = "locked", "unrelated"
# There is no atomic step among these, because a run that waits inside one keeps its slot.
KINDS = ("step", "slow", "flaky", "progress", "event", "nap", "sleep", "recv")
PATIENCE = 45.0  # seconds; enough for crashes, deploys and lost notifications


class Transactions(Family):
    """Only the locked run may wait. Afterwards, the model's other checks see that it lost nothing."""

    features = ("transaction",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.world.needs_side_queue = self.world.has_faults = True
        self.commands.append(self.hold_open)

    def set_up(self) -> None:
        self.world.span += 4

    def hold_open(self) -> None:
        rng, world, scheduler = self.rng, self.world, self.scheduler
        program = world.generator.program_of(rng.choices(KINDS, k=2))
        enqueuer = self._using(LOCKED, timeout=rng.choice([None, None, LONG]))
        world.enqueue(enqueuer, program)
        until = world.changes + rng.choice([0, 1, 1, 2, 3])
        scheduler.wait(lambda: world.changes >= until, 1.0)
        with transaction.atomic():
            match rng.choice(["send", "send", "cancel", "enqueue"]):
                case "send":
                    send(LOCKED, "noise", "noise")
                case "cancel":
                    world.command(control.cancel, ACTIVE, LOCKED)
                case "enqueue":
                    enqueuer.enqueue(program)
            scheduler.log("FAULT: the transaction stays open")
            other = scheduler.spawn("application", lambda: world.attempt(self._run_another))
            scheduler.wait(lambda: other.is_done)
            transaction.set_rollback(rng.random() < 0.3)

    def _run_another(self) -> None:
        """The run needs a slot and a claim, and may need maintenance for its delay, sleep or timeout."""
        rng, world = self.rng, self.world
        self.scheduler.sleep(rng.choice([0, LONG]))
        enqueuer = self._using(UNRELATED, timeout=rng.choice([None, None, SHORT]))
        world.enqueue(enqueuer, world.generator.program_of([rng.choice(["atomic", "sleep"])]))
        if not self.scheduler.wait(lambda: self.model.state.get_status(UNRELATED) not in ACTIVE, PATIENCE):
            status = self.model.state.get_status(UNRELATED)
            self.scheduler.fail(Failure(f"an open transaction keeps an unrelated run {status}"))

    def _using(self, run: str, **options: Any) -> Any:
        function = programs.workflow_for([], is_async=self.rng.random() < 0.2)
        return function.using(id=run, queue=SIDE_QUEUE, delay=self.rng.choice([None, None, SHORT]), **options)
