"""A schedule that starts a run every second, until it has started a few.

An occurrence gets one run at most, never early or for a pause. With `catch_up="all"`, none is skipped.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import Any

from django_durable import schedules, workflow
from django_durable.models import Schedule
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.features.limits import SLACK
from tests.system.simulation.model import Run, State
from tests.system.simulation.runtime import EPOCH

NAME, INTERVAL = "tick", 1.0
PREFIX = f"sched-{NAME}-"

scheduled = workflow(name="simulation.scheduled", schedulable=True)(programs.run_sync)


@dataclass
class Memory:
    """Times are those of the simulation."""

    last: float | None = None  # the latest occurrence that has a run
    resumed_at: float | None = None  # no later than the end of a pause since then


class Schedules(Family):
    features = ("schedule",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.memory = Memory()
        self._catch_up = self.rng.choice(["all", "all", "latest"])
        self._runs_left = self.rng.choice([2, 3])
        self.world.worker_options["schedules"] = True
        self.commands.append(lambda: self.scheduler.wait(lambda: self._runs_left <= 0))
        self.commands += [self.pause] * (self.rng.random() < 0.3)

    def set_up(self) -> None:
        program, jitter = self.world.generator.simple_program(), self.rng.choice([None, None, programs.LONG])
        schedules.set(NAME, scheduled, every=INTERVAL, args=[program], catch_up=self._catch_up, jitter=jitter)
        self.world.span += 8
        self.scheduler.spawn("scheduler", self._keep_in_order)

    def pause(self) -> None:
        self.scheduler.log("COMMAND: pause the schedule")
        with suppress(Schedule.DoesNotExist):
            schedules.pause(NAME)

    def _keep_in_order(self) -> None:
        """Resume the schedule after a pause, and delete it in the end. A failover may take back either."""

        def is_needed() -> bool:
            is_paused = self.model.state.schedules.get(NAME)
            return is_paused is not None and (is_paused or self._runs_left <= 0)

        while self.scheduler.wait(is_needed):
            command = schedules.delete if self._runs_left <= 0 else schedules.resume
            if command is schedules.resume:
                self.scheduler.sleep(self.rng.choice([0, 1.5 * INTERVAL]))
            self.scheduler.log(f"COMMAND: {command.__name__} the schedule")
            self.world.insist(partial(command, NAME))

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        memory = self.memory
        if before.schedules.get(NAME) and not after.schedules.get(NAME):
            memory.resumed_at = self.model.transaction_began_at
        new = [each for each in after.runs.keys() - before.runs.keys() if _is_occurrence(after.runs[each])]
        if new and before.schedules.get(NAME, True):
            yield f"{sorted(new)} were started by a schedule that is paused or deleted"
        if len(new) > 1 and self._catch_up == "latest":
            yield f"{sorted(new)} were all started to catch up"
        for run in sorted(new, key=_get_occurrence):
            yield from self._wrong_occurrence(run)
            memory.last, memory.resumed_at = _get_occurrence(run), None
            self._runs_left -= 1

    def _wrong_occurrence(self, run: str) -> Iterator[str]:
        memory, occurrence = self.memory, _get_occurrence(run)
        intervals = 1 if memory.last is None else round((occurrence - memory.last) / INTERVAL)
        if occurrence > self.scheduler.now + SLACK:
            yield f"{run} was enqueued before its time"
        elif intervals < 1:
            yield f"{run} repeats an occurrence"
        elif memory.resumed_at is not None:
            if occurrence < memory.resumed_at - SLACK:
                yield f"{run} catches up on a pause"
        elif intervals > 1 and self._catch_up == "all":
            yield f"the occurrence before {run} was skipped"


def _is_occurrence(run: Run) -> bool:
    return run.name == "simulation.scheduled" and run.forked_from is None


def _get_occurrence(run: str) -> float:
    return datetime.fromisoformat(run.removeprefix(PREFIX)).timestamp() - EPOCH
