"""Gives the engine the scheduler's threads, locks, clock and randomness in place of the operating system's.

Only names in the package's own modules are replaced. The standard library stays as it is.
"""

import asyncio
import concurrent.futures
import gc
import inspect
import math
import os
import pkgutil
import queue
import random
import sys
import threading
import time
import uuid
from collections import deque
from collections.abc import MutableMapping
from copy import copy
from functools import partial
from importlib import import_module
from types import ModuleType, SimpleNamespace
from typing import Any

from django.db.backends.signals import connection_created

import django_durable
from django_durable.core.own_threads import OwnThread
from django_durable.workflows.concurrency.asyncio_tasks import create_task
from django_durable.workflows.concurrency.event_loop import WorkflowLoop
from tests.system.simulation.scheduler import Scheduler

NOT_ENGINE = {"admin", "agents", "management", "migrations", "tasks", "templatetags", "testing"}
EPOCH = 4_000_000_000  # the Unix time at which each simulation begins
UPTIME = 1000.0
TICK = 1e-6  # reading the clock takes time, or a loop that waits for it would never end


def wait(is_ready, timeout: float | None) -> bool:
    seconds = math.inf if timeout is None or timeout < 0 else timeout
    return bool(is_ready()) or Scheduler.active.wait(is_ready, seconds)


def monotonic() -> float:
    Scheduler.active.now += TICK
    return UPTIME + Scheduler.active.now


def unix_time() -> float:
    return monotonic() - UPTIME + EPOCH


class Lock:
    def __init__(self) -> None:
        self._is_locked = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if self._is_locked and not (blocking and wait(lambda: not self._is_locked, timeout)):
            return False
        self._is_locked = True
        return True

    def release(self) -> None:
        if not self._is_locked:
            raise RuntimeError("release unlocked lock")
        self._is_locked = False

    def locked(self) -> bool:
        return self._is_locked

    __enter__ = acquire

    def __exit__(self, *_: object) -> None:
        self.release()


class Event:
    def __init__(self) -> None:
        self._is_set = False

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        self._is_set = True

    def clear(self) -> None:
        self._is_set = False

    def wait(self, timeout: float | None = None) -> bool:
        return wait(self.is_set, timeout)


class Thread:
    def __init__(self, *, target, name: str, args=(), daemon: bool = False) -> None:
        self.name = name
        self.ident = None
        self.run = partial(target, *args)

    def start(self) -> None:
        process = Scheduler.active.current.process
        name = f"{process.name} {self.name.removeprefix('durable-')}"
        self._actor = Scheduler.active.spawn(name, self.run, process)
        self._actor.thread = self

    def is_alive(self) -> bool:
        return not self._actor.is_done

    def join(self, timeout: float | None = None) -> None:
        wait(lambda: self._actor.is_done, timeout)


def current_thread() -> object:
    return Scheduler.active.current.thread or Scheduler.active.current


def list_threads() -> list[object]:
    return [actor.thread or actor for actor in Scheduler.active._actors]


class SimpleQueue(deque):
    put = deque.append

    def get(self, timeout: float | None = None) -> Any:
        if not wait(self.__len__, timeout):
            raise queue.Empty
        return self.popleft()


class Future(concurrent.futures.Future):
    def result(self, timeout: float | None = None) -> Any:
        wait(self.done, timeout)
        return super().result(0)


def wait_for_futures(futures, timeout: float | None = None) -> Any:
    wait(lambda: all(future.done() for future in futures), timeout)
    return concurrent.futures.wait(futures, 0)


class EventLoop(WorkflowLoop):
    """An event loop without sockets, which waits in the scheduler."""

    def __init__(self) -> None:
        asyncio.BaseEventLoop.__init__(self)
        self.set_task_factory(create_task)
        self._selector = SimpleNamespace(select=lambda timeout: wait(lambda: self._ready, timeout))

    def close(self) -> None:
        asyncio.BaseEventLoop.close(self)

    def time(self) -> float:
        return monotonic()

    def _process_events(self, events: object) -> None:
        pass

    def _write_to_self(self) -> None:
        pass


def _altered(module: ModuleType, **names: object) -> SimpleNamespace:
    return SimpleNamespace(**vars(module) | names)


_STAND_INS = [
    (
        time,
        SimpleNamespace(
            monotonic=monotonic,
            perf_counter=monotonic,
            time=unix_time,
            time_ns=lambda: int(unix_time() * 1e9),
            sleep=lambda seconds: Scheduler.active.sleep(seconds),
            process_time=float,
            thread_time=float,
        ),
    ),
    (time.monotonic, monotonic),
    (
        threading,
        _altered(
            threading,
            Thread=Thread,
            Lock=Lock,
            Event=Event,
            current_thread=current_thread,
            enumerate=list_threads,
        ),
    ),
    (OwnThread, Thread),
    (queue.SimpleQueue, SimpleQueue),
    (concurrent.futures.Future, Future),
    (concurrent.futures.wait, wait_for_futures),
    (WorkflowLoop, EventLoop),
    (uuid.uuid4, lambda: uuid.UUID(int=random.getrandbits(128))),
    (os, _altered(os, urandom=random.randbytes, getpid=lambda: 1)),
    (gc, _altered(gc, freeze=lambda: None)),
]


def _import_engine() -> None:
    """Import all modules that a worker may import later, so that none keeps the real clock or threads."""
    for folder in pkgutil.iter_modules(django_durable.__path__):
        if folder.ispkg and folder.name not in NOT_ENGINE:
            package = import_module(f"django_durable.{folder.name}")
            for found in pkgutil.walk_packages(package.__path__, f"{package.__name__}."):
                import_module(found.name)


class Runtime:
    """Installs the stand-ins, and resets the state of the engine's modules before each seed."""

    def __init__(self, *more_stand_ins: tuple[object, object]) -> None:
        _import_engine()
        self._stand_ins = {id(real): stand_in for real, stand_in in (*_STAND_INS, *more_stand_ins)}
        self._state: list[tuple[ModuleType, str, Any]] = []
        for name, module in sorted(sys.modules.items()):
            if name.startswith("django_durable."):
                self._install(module)

    def reset(self, seed: int) -> None:
        random.seed(seed)
        for module, name, initial in self._state:
            if isinstance(initial, random.Random):
                initial.seed(random.random())
            else:
                setattr(module, name, copy(initial))
        # A killed worker never disconnects its receivers. Those of modules have a dispatch_uid.
        connection_created.receivers = [
            each for each in connection_created.receivers if isinstance(each[0][0], str)
        ]
        notices = import_module("django_durable.database.notifications")
        notices._throttles.clear()
        import_module("django_durable.claims.rates").oldest_waiters.__init__()
        import_module("django_durable.runs.reasons.starvation")._get_concurrency_with_waiting.cache_clear()

    def _install(self, module: ModuleType) -> None:
        for name, value in list(vars(module).items()):
            if id(value) in self._stand_ins:
                setattr(module, name, self._stand_ins[id(value)])
            elif isinstance(value, type) and value.__module__ == module.__name__:
                self._replace_defaults(value.__init__)
            elif name.startswith("_") and name.islower() and not name.startswith("__"):
                if isinstance(value, type(threading.Lock())):
                    self._state.append((module, name, Lock()))
                elif isinstance(value, MutableMapping | list | set | random.Random):
                    self._state.append((module, name, value))

    def _replace_defaults(self, function: Any) -> None:
        """Replace a clock that is the default of an argument, or of a field of a dataclass."""
        if not inspect.isfunction(function):
            return
        for name, value in (function.__kwdefaults__ or {}).items():
            function.__kwdefaults__[name] = self._stand_ins.get(id(value), value)
        for cell in function.__closure__ or ():
            cell.cell_contents = self._stand_ins.get(id(cell.cell_contents), cell.cell_contents)
