"""Sends commands to runs and queues while workers and the server are disrupted, and checks their effects.

Each scenario is a generator that yields whenever it waits, so that one thread can follow many of them.
"""

import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import suppress
from random import Random
from typing import Any

from django.db import connection, transaction

from django_durable import control
from django_durable.exceptions import TransitionRefused
from django_durable.health.invariants import violations
from django_durable.models import Limit, WorkflowStatus
from django_durable.worker.maintenance.retention import Pruner
from tests.system.stress.soak import managed, plan
from tests.system.stress.soak.checks import ACTIVE, Verdict
from tests.system.stress.soak.load import until_confirmed
from tests.system.stress.soak.managed import PREFIX, STEPS, ledger

Scenario = Iterator[None]

TURN = 0.5  # seconds between two turns of each scenario
MAX_SCENARIOS = 12
INVARIANTS_EVERY = 10.0  # seconds
# A disruption delays recovery, and a limit that was just lowered is exceeded. Other checks cover both.
TRUE_ONLY_AT_REST = ("lost_worker", "exceeded_limit")


class Operator(threading.Thread):
    def __init__(self, seconds: float, seed: int) -> None:
        super().__init__(name="operator", daemon=True)
        self.seconds = seconds
        self.chance = Random(f"commands {seed}")
        self.finished: Counter[str] = Counter()
        self.faults: list[str] = []
        self.invariant_checks = 0
        self.broken_invariants: list[str] = []
        self._open: dict[str, Scenario] = {}
        self._awaiting_resume: set[str] = set()

    def run(self) -> None:
        scenarios = [self.resume, self.retry, self.rewind, self.fork, self.debounce, self.continue_as_new]
        scenarios += [self.pause, self.lower_limit, self.prune]
        end, checked_at, number = time.monotonic() + self.seconds, 0.0, 0
        while (now := time.monotonic()) < end or self._open:
            if now < end and len(self._open) < MAX_SCENARIOS and self.chance.random() < TURN:
                scenario, number = self.chance.choice(scenarios), number + 1
                name = f"{scenario.__name__}-{number}"
                self._open[name] = scenario(name)
            for name, scenario in list(self._open.items()):
                if next(scenario, "finished"):
                    self.finished[name.partition("-")[0]] += 1
                    del self._open[name]
            if now > checked_at + INVARIANTS_EVERY:
                checked_at = now
                self._check_invariants(except_for=TRUE_ONLY_AT_REST)
            time.sleep(TURN)
        connection.close()

    def verdicts(self) -> list[Verdict]:
        self._check_invariants()
        done = ", ".join(f"{count} {name}" for name, count in sorted(self.finished.items()))
        unfinished = [f"{name} never finished" for name in list(self._open)]
        return [
            Verdict("every command has its effect, once", done, self.faults + unfinished),
            Verdict("the invariants hold", f"{self.invariant_checks} checks", self.broken_invariants),
        ]

    def resume(self, name: str) -> Scenario:
        self._enqueue(name)
        yield from self._wait(3)
        self._awaiting_resume.add(name)
        once(f"cancel {name}", lambda: control.cancel(name))
        yield from self._wait(2)
        once(f"resume {name}", lambda: control.resume(name))
        self._awaiting_resume.remove(name)
        yield from self._expect(name, rows=(1, 1, 1))

    def retry(self, name: str) -> Scenario:
        self._enqueue(name, fix=f"retry {name}")
        yield from until_ended(name)
        once(f"retry {name}", lambda: control.retry(name))
        yield from self._expect(name, rows=(1, 1, 1))

    def rewind(self, name: str) -> Scenario:
        self._enqueue(name)
        yield from until_ended(name)
        once(f"rewind {name}", lambda: control.rewind(name, to_step=2))
        yield from self._expect(name, rows=(1, 2, 2))

    def fork(self, name: str) -> Scenario:
        """Fork a run as soon as it has recorded its first step, usually while it is still in progress."""
        self._enqueue(name)
        while not until_confirmed(control.steps, name):
            yield
        once(f"fork {name}", lambda: control.fork(name, from_step=2, new_id=f"{name}-copy"))
        yield from self._expect(name, rows=(1, 1, 1))
        yield from self._expect(f"{name}-copy", rows=(0, 1, 1), original=name)

    def continue_as_new(self, name: str) -> Scenario:
        until_confirmed(managed.rounds.using(id=name).enqueue, [])
        yield from self._expect(name, rows=(1, 1, 1))

    def debounce(self, name: str) -> Scenario:
        """Each run that the calls make must get the value of the last call that returned its handle."""
        last_values: dict[str, int] = {}
        for value in range(4):
            run = until_confirmed(managed.latest.debounce(name, period=1).enqueue, value)
            last_values[run.id] = value
            yield from self._wait(1.5)
        for run_id, value in last_values.items():
            yield from until_ended(run_id)
            if (outcome := outcome_of(run_id)) != value:
                self.faults.append(f"{name}: {run_id} has {outcome} instead of {value}")

    def pause(self, name: str) -> Scenario:
        queue = self.chance.choice(sorted(plan.QUEUES))
        until_confirmed(control.pause, queue)
        yield from self._wait(2)
        until_confirmed(control.unpause, queue)

    def lower_limit(self, name: str) -> Scenario:
        until_confirmed(lambda: Limit.objects.set("scarce", max_running=2))
        yield from self._wait(3)
        until_confirmed(lambda: Limit.objects.set("scarce", **plan.KEYS["scarce"]))

    def prune(self, name: str) -> Scenario:
        """Cancel a run at any point, and prune it. Its step may still be executing."""
        self._enqueue(name)
        yield from self._wait(2)
        once(f"cancel {name}", lambda: control.cancel(name))
        while until_confirmed(status_of, name) == "CANCELLED":
            if not self._awaiting_resume:
                until_confirmed(Pruner("default", {"CANCELLED": 0.1}).run_once)
            yield

    def _enqueue(self, name: str, **arguments: Any) -> None:
        function = self.chance.choice([managed.blocking, managed.awaiting])
        until_confirmed(lambda: function.using(id=name).enqueue(**arguments))

    def _wait(self, longest: float) -> Scenario:
        until = time.monotonic() + self.chance.uniform(0, longest)
        while time.monotonic() < until:
            yield

    def _expect(self, name: str, rows: tuple[int, ...], original: str | None = None) -> Scenario:
        """The run must return the last row of each step, and have written this many rows for each."""
        yield from until_ended(name)
        own = until_confirmed(amounts, name)
        inherited = until_confirmed(amounts, original or name)
        counts = tuple(len(own[label]) for label in STEPS)
        if counts != rows:
            self.faults.append(f"{name} wrote {counts} rows instead of {rows}")
        elif (outcome := outcome_of(name)) != [(own[label] or inherited[label])[-1] for label in STEPS]:
            self.faults.append(f"{name} has {outcome}, but its rows are {own}")

    def _check_invariants(self, except_for: tuple[str, ...] = ()) -> None:
        self.invariant_checks += 1
        broken = until_confirmed(violations, "default")
        self.broken_invariants += [str(each) for each in broken if each.invariant not in except_for]


def once(label: str, command: Callable[[], object]) -> None:
    """Commit a command together with a row that marks it as done, so that a lost answer cannot repeat it."""

    def attempt() -> None:
        with transaction.atomic(), suppress(TransitionRefused):  # the run ended before the cancel
            if ledger().get_or_create(run_id=f"{PREFIX} commands", step=label)[1]:
                command()

    until_confirmed(attempt)


def status_of(run_id: str) -> str | None:
    return WorkflowStatus.objects.filter(pk=run_id).values_list("status", flat=True).first()


def until_ended(run_id: str) -> Scenario:
    while until_confirmed(status_of, run_id) in ACTIVE:
        yield


def outcome_of(run_id: str) -> Any:
    status = until_confirmed(status_of, run_id)
    return until_confirmed(control.handle(run_id).result) if status == "SUCCESS" else status


def amounts(run_id: str) -> dict[str, list[int]]:
    rows = list(ledger().filter(run_id=f"{PREFIX} {run_id}").order_by("id"))
    return {label: [row.amount for row in rows if row.step == label] for label in STEPS}
