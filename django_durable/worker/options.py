"""Defines and validates the options of a worker."""

import os
from argparse import SUPPRESS, ArgumentError, ArgumentParser, ArgumentTypeError, BooleanOptionalAction
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, dataclass, fields, replace
from functools import partial
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from django.core.exceptions import ImproperlyConfigured

from django_durable.core.adapters import adapters
from django_durable.core.conf import settings
from django_durable.core.durations import in_seconds, read
from django_durable.core.prefork import Prefork, find_prefork
from django_durable.core.validators import (
    check_boolean,
    check_identifier,
    check_optional_duration,
    read_queue_names,
)
from django_durable.database import routing
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import closest, did_you_mean, quoted

SLOTS = 10
ASYNC_SLOTS = 1000
SHUTDOWN_TIMEOUT = 25.0
# The upper bound for numeric options. A timeout of ten times as many seconds overflows in `threading`.
LARGEST_NUMBER = 10**9
# These options affect the whole process, so a worker on a thread can't use them.
COMMAND_ONLY = {"child", "format", "max_memory", "metrics_port", "preload", "processes", "reload"}


@dataclass(frozen=True, slots=True, kw_only=True)
class WorkerOptions:
    """The options of a worker, and their defaults.

    Durations are in seconds and `max_memory` is in megabytes. If `queues` is empty, all queues are served.
    """

    using: str
    queues: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    slots: int = SLOTS
    async_slots: int = ASYNC_SLOTS
    poll_interval: float = 1.0
    shutdown_timeout: float = SHUTDOWN_TIMEOUT
    burst: bool = False
    max_tasks: int | None = None
    max_memory: int | None = None
    listens: bool = True
    maintains: bool = True
    schedules: bool = True
    worker_id: str = ""
    heartbeat_file: Path | None = None
    core: int | None = None
    prefork: Prefork | None = None
    waits_for_tasks: bool = False  # whether the tasks of an adapter are exempt from the shutdown timeout


def get_cores() -> list[int]:
    """Return the CPU cores that this process may use, or an empty list if the OS doesn't report them."""
    return sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []


def pin_to_core(number: int) -> None:
    """Restrict this thread, and the threads and processes that it starts, to one CPU core.

    `number` is an index into the cores that this process may use, and wraps around.
    """
    cores = get_cores()
    os.sched_setaffinity(0, {cores[number % len(cores)]})


def _parse_number(text: str, minimum: float = 1, convert: Callable[[str], float] = int) -> float:
    try:
        value = convert(text)
    except InvalidOption as error:
        raise ArgumentTypeError(str(error)) from None
    except ValueError:
        raise ArgumentTypeError(f"expected an integer, got {quoted(text)}") from None
    if not minimum <= value <= LARGEST_NUMBER:
        bound = f"at most {LARGEST_NUMBER}" if value > LARGEST_NUMBER else f"at least {minimum:g}"
        raise ArgumentTypeError(f"must be {bound}, got {quoted(text)}")
    return value


def _parse_seconds(text: str) -> float:
    try:
        return float(text)
    except ValueError:
        return read(text).total_seconds()


def _parse_core(text: str) -> float:
    if not get_cores():
        raise ArgumentTypeError("this system does not support CPU pinning")
    return _parse_number(text, 0)


def _parse_megabytes(text: str) -> float:
    if find_spec("resource") is None:
        raise ArgumentTypeError("this system cannot measure memory; use --max-tasks instead")
    return _parse_number(text)


def _parse_path(text: str) -> Path:
    path = Path(text)
    is_writable = os.access(path if path.exists() else path.parent, os.W_OK)
    if path.is_dir() or not path.parent.is_dir() or not is_writable:
        raise ArgumentTypeError(f"cannot write to {quoted(text)}")
    return path.absolute()  # A task may change the working directory.


def _parse_names(text: str) -> list[str]:
    try:
        return read_queue_names(text, settings().queues if "," in text else ())
    except InvalidIdentifier as error:
        raise ArgumentTypeError(str(error)) from error


def _parse_worker_id(text: str) -> str:
    if "%" in text:
        raise ArgumentTypeError(
            "placeholders such as %h aren't expanded; use the shell's, as in mail@$(hostname)"
        )
    try:
        return check_identifier("worker id", text)
    except InvalidIdentifier as error:
        raise ArgumentTypeError(str(error)) from error


UNSET = {"default": None}  # for options whose default depends on the project
FLAG = {"action": "store_true"}
COUNT = {"type": _parse_number, "metavar": "N"}
QUEUE = {"action": "extend", "type": _parse_names, "default": [], "metavar": "NAME"}
TIMEOUT = {"type": partial(_parse_number, minimum=0, convert=_parse_seconds), "metavar": "S"}
INTERVAL = {"type": partial(_parse_number, minimum=0.01, convert=_parse_seconds), "metavar": "S"}
WORKER_ID = {"type": _parse_worker_id, "metavar": "ID"}
CORE = {"type": _parse_core, "metavar": "N"}
MEGABYTES = {"type": _parse_megabytes, "metavar": "MB"}
PATH = {"type": _parse_path, "metavar": "PATH"}

# The options of run_queues by group, each with its help text and its arguments for add_argument().
GROUPS: dict[str, dict[str, tuple[str, Mapping[str, Any]]]] = {
    "what to run": {
        "queues": ("Serve only these queues. Repeat it, or use commas.", QUEUE),
        "exclude": ("Do not serve these queues. Repeat it, or use commas.", QUEUE),
        "database": ("The database whose queues to serve.", {"metavar": "ALIAS"}),
        "slots": (f"How many sync runs each process executes at once (default: {SLOTS}).", COUNT | UNSET),
        "async_slots": ("How many async runs each process executes at once (default: %(default)s).", COUNT),
        "processes": ("How many worker processes to start (default: 1).", COUNT | {"default": 1}),
        "preload": ("Load the project once and fork the processes, which then share its memory.", FLAG),
        "no_maintenance": ("Leave recovery, deadlines and schedules to other workers.", FLAG),
        "no_scheduler": ("Leave schedules to other workers.", FLAG),
    },
    "when to stop": {
        "burst": ("Exit when no run is ready or running. Delayed runs are left.", FLAG),
        "max_tasks": ("Exit after claiming this many runs.", COUNT),
        "max_memory": ("Finish the current runs and exit when a process uses more than this.", MEGABYTES),
        "shutdown_timeout": (
            f"How long to wait for runs when stopping (default: {SHUTDOWN_TIMEOUT:g}s).",
            TIMEOUT | UNSET,
        ),
        "reload": (
            "Restart when the code changes. This is the default with DEBUG, except with --burst.",
            {"action": BooleanOptionalAction},
        ),
    },
    "operation": {
        "poll_interval": ("Seconds between polls.", INTERVAL | UNSET),
        "no_listen": ("Do not listen for notifications, for use behind a transaction pooler.", FLAG),
        "worker_id": ("The worker's name (default: the host name).", WORKER_ID | UNSET),
        "core": ("Pin to CPU core N, from 0. Further processes take the next cores.", CORE),
        "metrics_port": ("Serve Prometheus metrics on this port.", COUNT),
        "heartbeat_file": ("Touch this file while all processes are healthy.", PATH),
        "format": ("Write the log in this format, overriding LOGGING.", {"choices": ("text", "json")}),
        "child": (SUPPRESS, FLAG),
    },
}
OPTIONS = {name: arguments for group in GROUPS.values() for name, (_, arguments) in group.items()}


def add_arguments(parser: ArgumentParser) -> None:
    defaults = asdict(WorkerOptions(using=""))
    for title, options in GROUPS.items():
        group = parser.add_argument_group(title)
        for name, (text, arguments) in options.items():
            default = {"default": defaults[name]} if name in defaults else {}
            group.add_argument(_get_flag(name), dest=name, help=text, **{**default, **arguments})


def build_options(given: Mapping[str, Any], prefork: Prefork | None = None) -> WorkerOptions:
    """Build a worker's options from its parsed command-line arguments, with defaults from the settings."""
    # argparse doesn't see the keywords of call_command().
    queues = tuple(read_queue_names(given["queues"], settings().queues))
    exclude = tuple(read_queue_names(given["exclude"], settings().queues))
    if queues and set(queues) <= set(exclude):
        raise ImproperlyConfigured(f"--exclude removes every queue that --queue names: {', '.join(queues)}")
    shutdown_timeout = in_seconds(check_optional_duration("shutdown_timeout", given["shutdown_timeout"]))
    poll_interval = in_seconds(check_optional_duration("poll_interval", given["poll_interval"]))
    values = {field.name: given[field.name] for field in fields(WorkerOptions) if field.name in OPTIONS}
    return replace(
        WorkerOptions(using=given["database"] or _find_database(queues), **values),
        queues=queues,
        exclude=exclude,
        slots=given["slots"] or (prefork.concurrency if prefork else None) or SLOTS,
        shutdown_timeout=SHUTDOWN_TIMEOUT if shutdown_timeout is None else shutdown_timeout,
        prefork=prefork,
        waits_for_tasks=bool(adapters) and shutdown_timeout is None,
        poll_interval=poll_interval or settings().poll_interval,
        listens=settings().notify and not given["no_listen"],
        maintains=not given["no_maintenance"],
        schedules=not given["no_scheduler"],
        worker_id=given["worker_id"] or "",
    )


def parse_keywords(keywords: Mapping[str, Any]) -> WorkerOptions:
    """Build a worker's options from keywords such as `slots=2`, validating them as `run_queues` does."""
    known = {"queue", *OPTIONS} - COMMAND_ONLY
    for name in keywords:
        if name in COMMAND_ONLY:
            raise TypeError(f"The option {name!r} needs a worker in its own process: use run_queues.")
        if name not in known:
            raise TypeError(f"A worker has no option {name!r}{did_you_mean(closest(name, known))}")
    parser = ArgumentParser(exit_on_error=False)
    add_arguments(parser)
    try:
        return build_options(vars(parser.parse_args(_format_arguments(keywords))), find_prefork())
    except ArgumentError as error:
        raise InvalidOption(f"Invalid worker option: {error}") from None


def build_child_arguments(given: Mapping[str, Any], number: int, prefork: Prefork | None = None) -> list[str]:
    """Return the command-line arguments for one of the worker processes that `--processes` starts.

    `given` holds the parent's options, and `number` counts the children from 1.
    """
    values = {name: given.get(name) for name in (*OPTIONS, "verbosity", "settings", "pythonpath")}
    for name in ("core", "metrics_port"):
        values[name] = None if given[name] is None else given[name] + number - 1
    if given["slots"] is None and prefork is not None and prefork.concurrency is not None:
        share, rest = divmod(prefork.concurrency, given["processes"])
        if number <= rest:
            share += 1
        values["slots"] = max(share, 1)
    values["heartbeat_file"] = given["heartbeat_file"] and get_child_file(given["heartbeat_file"], number)
    return ["--child", *_format_arguments(values | {"processes": None, "preload": None})]


def get_child_file(file: Path, number: int) -> Path:
    return file.with_name(f"{file.name}.{number}")


def _get_flag(name: str) -> str:
    return "--queue" if name == "queues" else f"--{name.replace('_', '-')}"


def _format_arguments(values: Mapping[str, Any]) -> list[str]:
    arguments = []
    for name, given in values.items():
        value = in_seconds(given)
        if OPTIONS.get(name) is FLAG or name == "reload":
            if value is not None and check_boolean(name, value):
                arguments.append(_get_flag(name))
        elif isinstance(value, Iterable) and not isinstance(value, str):
            arguments += [f"{_get_flag(name)}={each}" for each in value]
        elif value not in (None, ""):
            arguments.append(f"{_get_flag(name)}={value}")
    return arguments


def _find_database(queues: Iterable[str]) -> str:
    """Return the database alias for these queues. Raise ImproperlyConfigured if they span several."""
    databases = {queue: routing.for_enqueue(queue) for queue in queues}
    if len(set(databases.values())) > 1:
        places = ", ".join(f"{queue!r} is in {alias!r}" for queue, alias in databases.items())
        raise ImproperlyConfigured(f"A worker serves one database, but {places}. Start a worker for each.")
    return next(iter(databases.values()), routing.current())
