"""Defines and validates the options of a worker."""

from __future__ import annotations

import argparse
import os
from argparse import ArgumentParser
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from datetime import timedelta
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from django.core.exceptions import ImproperlyConfigured

from django_durable.conf import settings
from django_durable.core.durations import read
from django_durable.core.validators import check_identifier
from django_durable.database import routing
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import closest, did_you_mean, quoted

ASYNC_SLOTS = 1000

HANDED_ON = {
    "queues": "--queue",
    "exclude": "--exclude",
    "slots": "--slots",
    "async_slots": "--async-slots",
    "max_tasks": "--max-tasks",
    "max_memory": "--max-memory",
    "poll_interval": "--poll-interval",
    "shutdown_timeout": "--shutdown-timeout",
    "database": "--database",
    "format": "--format",
    "verbosity": "--verbosity",
    "settings": "--settings",
    "pythonpath": "--pythonpath",
}
# The upper bound for numeric options. A timeout of ten times as many seconds overflows in `threading`.
LARGEST_NUMBER = 10**9
FLAGS = {
    "burst": "--burst",
    "no_listen": "--no-listen",
    "no_maintenance": "--no-maintenance",
    "no_scheduler": "--no-scheduler",
    "reload": "--reload",
}
# These options affect the whole process, so a worker on a thread can't use them.
COMMAND_ONLY = {"child", "format", "metrics_port", "processes", "reload"}


def cores() -> list[int]:
    """Return the CPU cores that this process may use, or an empty list if the OS doesn't report them."""
    return sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []


def pin_to_core(number: int) -> None:
    """Pin this thread, and the threads and processes that it starts, to its `number`-th core."""
    own = cores()
    os.sched_setaffinity(0, {own[number % len(own)]})


def add_arguments(parser: ArgumentParser) -> None:
    _add_work(parser.add_argument_group("what to run").add_argument)
    _add_stopping(parser.add_argument_group("when to stop").add_argument)
    _add_operation(parser.add_argument_group("operation").add_argument)


def _add_work(add: Callable[..., object]) -> None:
    names = {"action": "append", "type": _named("queue name"), "default": [], "metavar": "NAME"}
    add("--queue", dest="queues", help="only this queue; repeatable", **names)
    add("--exclude", help="not this queue; repeatable", **names)
    add("--database", metavar="ALIAS", help="the database whose queues to serve")
    add("--slots", type=_from(1, int), default=10, help="sync runs at a time in one process (10)")
    add("--async-slots", type=_from(1, int), default=1000, help="async runs at a time in one process (1000)")
    add("--processes", type=_from(1, int), default=1, help="worker processes under this one (1)")
    add("--no-maintenance", action="store_true", help="leave recovery, deadlines and schedules to others")
    add("--no-scheduler", action="store_true", help="leave schedules to other workers")


def _add_stopping(add: Callable[..., object]) -> None:
    add("--burst", action="store_true", help="exit when no run is ready or running; delayed runs stay")
    add("--max-tasks", type=_from(1, int), metavar="N", help="exit after claiming this many runs")
    add("--max-memory", type=_megabytes, metavar="MB", help="exit when the process uses more than this")
    add(
        "--shutdown-timeout",
        type=_from(0, _seconds),
        default=25.0,
        metavar="S",
        help="how long runs may go on at shutdown, such as 2m (25 seconds)",
    )
    add(
        "--reload",
        action=argparse.BooleanOptionalAction,
        help="restart when the code changes (default with DEBUG, except with --burst)",
    )


def _add_operation(add: Callable[..., object]) -> None:
    add("--poll-interval", type=_from(0.01, _seconds), metavar="S", help="seconds between polls")
    add("--no-listen", action="store_true", help="do not listen for notices, as behind a transaction pooler")
    add("--worker-id", type=_named("worker id"), metavar="ID", help="the worker's name (the host name)")
    add("--core", type=_core, metavar="N", help="pin to CPU core N, from 0; each further process to the next")
    add("--metrics-port", type=_from(1, int), metavar="N", help="serve Prometheus metrics on this port")
    add("--heartbeat-file", type=_writable, metavar="PATH", help="touched while all processes are healthy")
    add("--format", choices=("text", "json"), help="write log lines in this format, overriding LOGGING")
    add("--child", action="store_true", help=argparse.SUPPRESS)


def worker_options(given: Mapping[str, Any]) -> WorkerOptions:
    """Build the options from parsed arguments, with defaults from the settings. Invalid settings raise."""
    own = settings()
    using = given["database"] or database_of_queues(given["queues"])
    options = WorkerOptions(
        using=using,
        queues=tuple(dict.fromkeys(given["queues"])),
        exclude=tuple(given["exclude"]),
        slots=given["slots"],
        async_slots=given["async_slots"],
        poll_interval=given["poll_interval"] or own.poll_interval,
        shutdown_timeout=given["shutdown_timeout"],
        burst=given["burst"],
        max_tasks=given["max_tasks"],
        max_memory=given["max_memory"],
        listens=own.notify and not given["no_listen"],
        maintains=not given["no_maintenance"],
        schedules=not given["no_scheduler"],
        worker_id=given["worker_id"] or "",
        heartbeat_file=given["heartbeat_file"],
        core=given["core"],
    )
    if options.serves_nothing:
        names = ", ".join(options.queues)
        raise ImproperlyConfigured(f"--exclude removes every queue that --queue names: {names}")
    return options


def parse_keywords(keywords: Mapping[str, Any]) -> WorkerOptions:
    """Build the options from keywords named after the command's options, with the same validation."""
    parser = ArgumentParser(exit_on_error=False)
    add_arguments(parser)
    known = {"queue", *vars(parser.parse_args([]))} - COMMAND_ONLY
    arguments = []
    for name, value in keywords.items():
        if name in COMMAND_ONLY:
            raise TypeError(f"The option {name!r} needs a worker in its own process: use run_queues.")
        if name not in known:
            raise TypeError(f"A worker has no option {name!r}{did_you_mean(closest(name, known))}")
        option = HANDED_ON.get(name, f"--{name.replace('_', '-')}")
        if name in FLAGS:
            arguments += [option] if value else []
        else:
            arguments += [f"{option}={each}" for each in _as_list(value)]
    try:
        return worker_options(vars(parser.parse_args(arguments)))
    except argparse.ArgumentError as error:
        raise InvalidOption(f"Invalid worker option: {error}") from None


def _as_list(value: object) -> list[object]:
    if value is None or value == "":
        return []
    if isinstance(value, timedelta):
        return [value.total_seconds()]
    return list(value) if isinstance(value, Iterable) and not isinstance(value, str) else [value]


def database_of_queues(queues: Iterable[str]) -> str:
    """Return the database alias for these queues. Raise ImproperlyConfigured if they span several."""
    databases = {queue: routing.for_enqueue(queue) for queue in queues}
    if len(set(databases.values())) > 1:
        places = ", ".join(f"{queue!r} is in {alias!r}" for queue, alias in databases.items())
        raise ImproperlyConfigured(f"A worker serves one database, but {places}. Start a worker for each.")
    return next(iter(databases.values()), routing.current())


def child_arguments(given: Mapping[str, Any], number: int) -> list[str]:
    """Return the arguments for child process `number`."""
    said = ["--child"]
    for name, option in HANDED_ON.items():
        value = given.get(name)
        for item in value if isinstance(value, list) else [value]:
            said += [] if item is None else [f"{option}={item}"]
    said += [flag for name, flag in FLAGS.items() if given[name]]
    for name, option in (("core", "--core"), ("metrics_port", "--metrics-port")):
        if given[name] is not None:
            said.append(f"{option}={given[name] + number - 1}")
    if given["heartbeat_file"]:
        said.append(f"--heartbeat-file={heartbeat_of(given['heartbeat_file'], number)}")
    if given["worker_id"]:
        said.append(f"--worker-id={given['worker_id']}-{number}")
    return said


def heartbeat_of(file: Path, number: int) -> Path:
    """Return the heartbeat file of child process `number`."""
    return file.with_name(f"{file.name}.{number}")


def _core(text: str) -> int:
    if not cores():
        raise argparse.ArgumentTypeError("this system does not support CPU pinning")
    return int(_from(0, int)(text))


def _megabytes(text: str) -> int:
    if find_spec("resource") is None:
        raise argparse.ArgumentTypeError("this system cannot measure memory; use --max-tasks instead")
    return int(_from(1, int)(text))


def _writable(text: str) -> Path:
    path = Path(text)
    is_writable = os.access(path if path.exists() else path.parent, os.W_OK)
    if path.is_dir() or not path.parent.is_dir() or not is_writable:
        raise argparse.ArgumentTypeError(f"no file can be written at {quoted(text)}")
    return path


def _named(kind: str) -> Callable[[str], str]:
    def name(text: str) -> str:
        try:
            return check_identifier(kind, text)
        except InvalidIdentifier as error:
            raise argparse.ArgumentTypeError(str(error)) from error

    return name


def _seconds(text: str) -> float:
    """Parse a number of seconds, or a duration such as "2m"."""
    try:
        return float(text)
    except ValueError:
        return read(text).total_seconds()


def _from(least: float, kind: Callable[[str], float]) -> Any:
    def number(text: str) -> float:
        value = kind(text)
        if not least <= value < float("inf"):
            bounds = f"at least {least:g}" if value < least else f"at least {least:g}, and finite"
            raise argparse.ArgumentTypeError(f"it has to be {bounds}; it is {quoted(text)}")
        if value > LARGEST_NUMBER:
            raise argparse.ArgumentTypeError(f"it has to be at most {LARGEST_NUMBER}; it is {quoted(text)}")
        return value

    number.__name__ = "whole number" if kind is int else "number"
    return number


@dataclass(frozen=True, slots=True, kw_only=True)
class WorkerOptions:
    """The options of a worker.

    Durations are in seconds and `max_memory` is in megabytes. If `queues` is empty, all queues are served.
    """

    using: str
    queues: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    slots: int = 10
    async_slots: int = ASYNC_SLOTS
    poll_interval: float = 1.0
    shutdown_timeout: float = 25.0
    burst: bool = False
    max_tasks: int | None = None
    max_memory: int | None = None
    listens: bool = True
    maintains: bool = True
    schedules: bool = True
    worker_id: str = ""
    heartbeat_file: Path | None = None
    core: int | None = None

    @property
    def serves_nothing(self) -> bool:
        """Whether every selected queue is also excluded."""
        return bool(self.queues) and set(self.queues) <= set(self.exclude)
