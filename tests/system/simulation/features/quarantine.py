"""A run that keeps crashing its worker, beside runs that don't.

A run is quarantined after exactly as many crashes as the setting allows. Retries don't count, and the runs
beside it are spared.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from django_durable import control
from django_durable.core.states import FINAL, PARKED
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.features.follow_ups import CRASHES
from tests.system.simulation.model import Attempt, Run, State

OUTCOMES = ("SUCCESS", "ERROR", "WAITING", "DELAYED")


@dataclass
class Memory:
    """The engine's count of a run's crashes must lie between these two."""

    caused: Counter[str] = field(default_factory=Counter)  # by its own step, since it was last restarted
    possible: Counter[str] = field(default_factory=Counter)  # its claims that have ended without an outcome


class Quarantine(Family):
    features = ("quarantine",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.memory = Memory()
        rng, world = self.rng, self.world
        self._allowed = world.settings["MAX_RECOVERY_ATTEMPTS"] = rng.choice([1, 2])
        world.last_kind = "crash"
        world.needs_recovery = world.needs_side_queue = self.model.may_quarantine = True
        self.kinds.append(rng.choice(["step", "fail"]))
        if rng.random() < 0.4:
            self.commands.append(lambda: world.command(control.resume, [PARKED]))

    def set_up(self) -> None:
        bystander = programs.workflow_for([]).using(id="bystander", queue=programs.SIDE_QUEUE)
        self.world.enqueue(bystander, self.world.generator.program_of(["slow"]))

    def choose_options(self) -> dict[str, Any]:
        return {"max_attempts": 2}

    def check_attempt(self, attempt: Attempt) -> Iterator[str]:
        run, caused = self.model.state.runs.get(attempt.run), self.memory.caused
        if run is not None and run.token == attempt.token:
            if caused[run.id] > self._allowed:
                yield f"{run.id} still executes after {caused[run.id]} crashes"
            caused[run.id] += attempt.label.startswith("crash") and attempt.number <= CRASHES

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        for run in after.runs.values():
            if run.status in FINAL:
                self.memory.caused.pop(run.id, None)
            if (old := before.runs.get(run.id)) is None:
                continue
            is_outcome = run.status in OUTCOMES or (
                run.status == PARKED and old.executor in after.live_workers
            )
            if old.token not in (None, run.token) and not is_outcome:
                self.memory.possible[run.id] += 1
            if run.status == PARKED != old.status:
                yield from self._wrong_quarantine(run)

    def _wrong_quarantine(self, run: Run) -> Iterator[str]:
        if (crashes := self.memory.possible[run.id]) <= self._allowed:
            yield f"{run.id} is quarantined after only {crashes} crashes"
        # A fault, or a culprit that was resumed or forked, can still kill the last attempt of another run.
        is_singled_out = (
            self._allowed > 1 and not self.world.has_faults and not any(self.model.commanded.values())
        )
        if is_singled_out and run.id != "runA":
            yield f"{run.id} is quarantined for the crashes of another run"
