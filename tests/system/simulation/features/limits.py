"""Limits for every key of a pattern, rates of steps, and holds.

`pattern`: No key exceeds the limit that applies to it.

`step_rate`, `hold`: Attempts never exceed the rate or begin during a hold. Waiting costs no attempt, and a
long wait frees the slot.
"""

import math
from collections.abc import Iterator
from string import digits
from typing import Any, NamedTuple

import django_durable as durable
from django_durable import step
from django_durable.models import Limit
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.features.follow_ups import refund
from tests.system.simulation.model import Attempt, Claim, State
from tests.system.simulation.network import CLOCK_LAG
from tests.system.simulation.programs import CUSTOMERS, LONG, SHORT, attempting

KEY = "api:1"
SLACK = 2 * CLOCK_LAG  # seconds by which the server's clock may differ from the simulation's
LONGEST_PAUSE = 0.5  # seconds; a sync body that waits this long should have given up its slot


def _get_cost(label: str) -> int:
    return programs.outside.get_family(Limits).get_cost(label)


@step(limit_key=KEY, cost=_get_cost)
def call(label):
    return programs.plain.__wrapped__(label)


@step(limit_key=KEY, atomic=True)
def call_atomic(label):
    return programs.atomic.__wrapped__(label)


@step(limit_key=KEY, max_attempts=2, interval=0.001)
def call_flaky(label):
    with attempting(label) as (result, calls):
        if calls == 1:
            raise ConnectionError(label)
        return result


@step(limit_key=KEY, timeout=SHORT)
async def call_async(label):
    with attempting(label) as (result, _):
        return result


@step
def call_inside(label):
    """Calls a limited step where nothing can be suspended."""
    return call(label)


@step(limit_key=KEY, undo=refund)
def call_charge(label, run):
    return programs.plain.__wrapped__(label)


def _be_throttled(label: str) -> list[str]:
    with attempting(label) as (result, calls):
        if calls == 1:
            programs.outside.get_family(Limits).hold(
                (durable.workflow_id(), result[1]) if "atomic" in label else None
            )
            raise ConnectionError("429")
        return result


@step(limit_key=KEY, max_attempts=2, interval=0.001)
def call_throttled(label):
    return _be_throttled(label)


@step(limit_key=KEY, max_attempts=2, interval=0.001, atomic=True)
def call_throttled_atomic(label):
    return _be_throttled(label)


CALLS = (call, call_atomic, call_flaky, call_async, call_inside)
THROTTLED = (call_throttled, call_throttled_atomic)
for _step in CALLS + THROTTLED:
    programs.add_step(_step.__name__, _step)
programs.add_step("call_charge", call_charge, lambda label: (label, durable.workflow_id()))
programs.ATOMIC.add("call_atomic")


class Hold(NamedTuple):
    since: float
    until: float
    claim: Claim | None  # A hold in an atomic step is written later, so it is sure to bind only that claim.


class Limits(Family):
    """An attempt is allowed at some moment between its `asked_at` and its `began_at`.

    The two are the same unless a statement was held up or the worker was frozen.
    """

    features = ("pattern", "step_rate", "hold")

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        rng = self.rng
        self._rate_key = rng.choice([KEY, "api:*"]) if "pattern" in self.drawn else KEY
        self._window = rng.choice([1.5 * SHORT, LONG, LONG, 1.0])
        self._first_rate = rng.choice([1, 1, 2])
        self._rate = self._first_rate if "step_rate" in self.drawn else math.inf  # the highest so far
        self._attempts: list[Attempt] = []
        self._holds: list[Hold] = []
        self._lifts = self._open_lifts = 0
        self._failovers = 0
        self._claimed: set[str] = set()
        if "pattern" in self.drawn:
            self.world.has_customers = self.world.has_limits = True
            self.commands += [self.change_pattern] * (rng.random() < 0.3)
        if "step_rate" in self.drawn:
            self.kinds += [each.__name__ for each in rng.choices(CALLS, k=2)]
            self.commands += [self.change_rate] * (rng.random() < 0.3)
        if "hold" in self.drawn:
            self.kinds.append(rng.choice(THROTTLED + CALLS[:2]).__name__)
            if "throttled" not in self.kinds[-1] or rng.random() < 0.3:
                self.commands.append(self.hold)
            self.commands += [self.lift] * (rng.random() < 0.3)
        if self.kinds and "undo" in self.world.features:
            self.kinds.append("call_charge")

    def set_up(self) -> None:
        if "pattern" in self.drawn:
            Limit.objects.set("customer:*", max_running=1, pattern=True)
            if (other := self.rng.choice([None, CUSTOMERS[1], "customer:2*", "cust*"])) is not None:
                Limit.objects.set(other, max_running=2, pattern=other.endswith("*"))
        if "step_rate" in self.drawn:
            self._set_rate(self._first_rate)

    def choose_options(self) -> dict[str, Any]:
        if "pattern" in self.drawn:
            return {"limit_key": self.rng.choice([CUSTOMERS[0], *CUSTOMERS])}
        return {"limit_key": KEY} if self.rng.random() < 0.2 else {}

    def get_cost(self, label: str) -> int:
        return self._first_rate if label.rstrip(digits) == "call" else 1

    # Commands

    def change_pattern(self) -> None:
        key, most = self.rng.choice(["customer:*", *CUSTOMERS]), self.rng.choice([None, 1, 2])
        self.scheduler.log(f"COMMAND: limit {key} to {most}")
        self.model.has_changed_limits = True
        if most is None:
            Limit.objects.clear(key)
        else:
            Limit.objects.set(key, max_running=most, pattern=key.endswith("*"))

    def change_rate(self) -> None:
        self._rate = self.rng.choice([self._first_rate + 1, math.inf])
        self.scheduler.log(f"COMMAND: allow {self._rate} starts")
        if self._rate == math.inf:
            Limit.objects.clear(self._rate_key)
        else:
            self._set_rate(self._rate)

    def _set_rate(self, starts: float) -> None:
        Limit.objects.set(self._rate_key, max_starts=starts, per=self._window, pattern=self._rate_key != KEY)

    def hold(self, claim: Claim | None = None) -> None:
        seconds, began = self.rng.choice([1.5 * SHORT, LONG, 1.0]), self.scheduler.now
        self.scheduler.log(f"COMMAND: hold for {seconds} s")
        marks, was_lifting = (self._lifts, self.world.server.failovers), self._open_lifts
        Limit.objects.hold(KEY, until=seconds)
        self._forget_at_failover()
        if not was_lifting and marks == (self._lifts, self.world.server.failovers):
            self._holds.append(Hold(self.scheduler.now, began + seconds, claim))

    def lift(self) -> None:
        self.scheduler.wait(lambda: self._holds or self.model.state.is_at_rest)
        self.scheduler.log("COMMAND: lift")
        self._holds, self._lifts, self._open_lifts = [], self._lifts + 1, self._open_lifts + 1
        Limit.objects.lift(KEY)
        self._open_lifts -= 1

    # Invariants. The model checks `max_running` itself.

    def check_attempt(self, attempt: Attempt) -> Iterator[str]:
        if not attempt.label.startswith("call") or attempt.claim in self.model.claims_before_failover:
            return
        self._forget_at_failover()
        self._attempts.append(attempt)
        recent = [each for each in self._attempts if each.asked_at > attempt.began_at - self._window + SLACK]
        if sum(self.get_cost(each.label) for each in recent) > self._rate:
            yield f"{[each.label for each in recent]} exceed {self._rate} starts in {self._window} s"
        if self._is_held(attempt.asked_at, attempt.claim):
            yield f"{attempt.label} of {attempt.run} began during a hold"
        run = self.model.state.runs.get(attempt.run)
        if durable.step_context().attempt > attempt.number and not (run is None or run.forked_from):
            yield f"waiting has cost {attempt.label} of {attempt.run} an attempt"
        may_suspend = run is not None and ".sync" in run.name and "inside" not in attempt.label
        if may_suspend and self.world.is_calm and attempt.began_at - attempt.called_at > LONGEST_PAUSE:
            yield f"{attempt.label} of {attempt.run} kept its slot during a long wait"

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        self._forget_at_failover()
        for run in after.runs.values():
            if run.status == "PENDING" and run.limit_key == KEY and run.id not in self._claimed:
                self._claimed.add(run.id)
                if self._is_held(self.model.transaction_began_at, None):
                    yield f"{run.id} was claimed during a hold"

    def _is_held(self, asked_at: float, claim: Claim | None) -> bool:
        return any(
            hold.since < asked_at and self.scheduler.now < hold.until - SLACK and hold.claim in (None, claim)
            for hold in self._holds
        )

    def _forget_at_failover(self) -> None:
        """The replica may lack starts and holds."""
        if self._failovers != self.world.server.failovers:
            self._failovers, self._attempts, self._holds = self.world.server.failovers, [], []
