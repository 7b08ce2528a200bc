"""Runs threads one at a time, in an order that a seed chooses, on a clock that jumps when all wait."""

import math
import random
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NoReturn

MAX_TURNS = 50_000
LEAST_LATE = 0.004  # seconds by which timers fire late


class Failure(AssertionError):
    """The engine broke a promise."""


class Killed(BaseException):
    """Unwinds a thread whose process is dead. Such a thread cannot reach the database."""


def never() -> bool:
    return False


@dataclass(eq=False)
class Process:
    """A group of threads that are frozen and killed together."""

    name: str
    is_worker: bool = False
    is_dead: bool = False
    is_stopping: bool = False
    frozen_until: float = 0.0
    change: str | None = None  # how its code differs from the usual


@dataclass(eq=False)
class Actor:
    """A thread. It can have a turn once `is_ready()` is true or the clock has reached `until`."""

    name: str
    process: Process
    is_ready: Callable[[], object] = never
    until: float = 0.0
    is_done: bool = False
    transaction_began_at: float = 0.0  # of the last one that it has begun
    thread: object = None  # what the engine takes for its thread
    gate: threading.Lock = field(default_factory=threading.Lock)

    def __post_init__(self) -> None:
        self.gate.acquire()


class Scheduler:
    """The thread that creates it is its first actor, the director, which gets the turn after a failure."""

    active: Scheduler

    def __init__(self, rng: random.Random) -> None:
        Scheduler.active = self
        self.rng = rng
        self.now = 0.0
        self.most_late = 0.2
        self.failure: BaseException | None = None
        self.trace: list[tuple[float, str, str]] = []
        self.director = self.current = Actor("director", Process("director"))
        self._actors = [self.director]
        self._threads: list[threading.Thread] = []
        self._stickiness = rng.choice([0.0, 0.5, 0.9])  # the chance that an actor keeps the turn
        self._late = LEAST_LATE
        self._turns = 0

    def log(self, text: str) -> None:
        self.trace.append((self.now, self.current.name, text))

    def spawn(self, name: str, act: Callable[[], object], process: Process | None = None) -> Actor:
        actor = Actor(name, process or Process(name))
        thread = threading.Thread(target=self._act, args=(actor, act), name=name, daemon=True)
        self._actors.append(actor)
        self._threads.append(thread)
        thread.start()
        return actor

    def wait(self, is_ready: Callable[[], object] = never, seconds: float = math.inf) -> bool:
        """Let others act until `is_ready()` is true or `seconds` have passed. Returns `is_ready()`."""
        actor = self.current
        if not actor.process.is_dead:
            actor.is_ready, actor.until = is_ready, self.now + seconds
            chosen = self.current = self._choose()
            if chosen is not actor:
                chosen.gate.release()
                actor.gate.acquire()
        if actor.process.is_dead:
            raise Killed
        return bool(is_ready())

    def sleep(self, seconds: float) -> None:
        self.wait(never, seconds)

    def made_progress(self) -> None:
        """Make timers punctual again. They fire later and later otherwise, which saves idle polls."""
        self._late = LEAST_LATE

    def fail(self, failure: BaseException) -> NoReturn:
        """End the simulation. The calling thread only unwinds, so the engine cannot catch the failure."""
        self.failure = self.failure or failure
        if self.current is self.director:
            raise self.failure
        while True:
            self.wait()

    def close(self) -> None:
        """Unwind and join all threads. Only the director may call this."""
        self.director.is_done = True
        while len(self._actors) > 1:
            self.current = actor = self._actors[-1]
            actor.process.is_dead = True
            actor.gate.release()
            self.director.gate.acquire()
        self.director.process.is_dead = True
        for thread in self._threads:
            thread.join()

    def _act(self, actor: Actor, act: Callable[[], object]) -> None:
        actor.gate.acquire()
        try:
            if not actor.process.is_dead:
                act()
        except BaseException as error:
            if not actor.process.is_dead:
                self.failure = self.failure or error
        actor.is_done = True
        self._actors.remove(actor)
        self.current = self._choose()
        self.current.gate.release()

    def _choose(self) -> Actor:
        self._turns += 1
        if self._turns > MAX_TURNS:
            self.failure = self.failure or Failure("the workers never come to rest")
        if self.failure is not None or self.director.is_done:
            return self.director
        while not (ready := self._ready()):
            self.now = min(map(self._next_time, self._actors)) + self._late * self.rng.uniform(0.5, 1)
            self._late = min(self._late * 2, self.most_late)
        if self.current in ready and self.rng.random() < self._stickiness:
            return self.current
        return self.rng.choice(ready)

    def _ready(self) -> list[Actor]:
        now = self.now
        return [
            actor
            for actor in self._actors
            if actor.process.is_dead
            or (actor.process.frozen_until <= now and (actor.until <= now or actor.is_ready()))
        ]

    def _next_time(self, actor: Actor) -> float:
        return actor.process.frozen_until if actor.process.frozen_until > self.now else actor.until
