"""Starts worker processes, and replaces them when they die or the code changes."""

import json
import logging
import math
import os
import shlex
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import NamedTuple

from django.apps import apps
from django.utils.autoreload import ensure_echo_on

from django_durable.core import compat
from django_durable.core.own_threads import OwnThread
from django_durable.core.retry import Backoff
from django_durable.worker.forks import ForkedProcess
from django_durable.worker.options import get_child_file
from django_durable.worker.signals import StopRequests

INTERVAL = 1.0  # seconds between polls
INSTALLED = "site-packages"

CHECK_INTERVAL = 0.2
GRACE = 10.0  # seconds to wait for workers beyond their shutdown timeout
HEALTHY = 10.0  # seconds after which a crash no longer delays the next start
BACKOFF = Backoff(1.0, 30.0)  # after the second failed start in a row
START_TRIES = 3  # failed starts in a row after which a child counts as broken
FAILED = 1  # exit code of a process that ended with an error
# The requests that a parent writes to the standard input of its children.
STOP = b"."
FORCE = b"!"
STACKS = b"?"
STARTED = b"."  # what a child writes back once it is about to claim runs
CHILD_ARGUMENTS = "DURABLE_CHILD_ARGUMENTS"  # an environment variable with additions to the command line
TERMINAL = "DURABLE_TERMINAL"  # an environment variable with the descriptor of the parent's terminal
CANNOT_START = (
    "A worker process exited with code %d while it was starting (attempt %d). Its error is above, in the "
    "standard error output.%s"
)
LOADS_AGAIN = (
    " It loads the project again with `{}`. If only one process can do that, for example because it opens "
    "a port, use --preload."
)

logger = logging.getLogger("django_durable.worker")

_pipes: set[int] = set()  # the parent's ends


class Program(NamedTuple):
    arguments: Sequence[str]
    environment: Mapping[str, str] = {}  # in addition to this process's

    def start(self, pipe: int, *, with_terminal: bool) -> subprocess.Popen[bytes]:
        environment = {**os.environ, **self.environment}
        if not with_terminal:
            return subprocess.Popen(self.arguments, stdin=pipe, env=environment)
        with open(os.dup(0)) as terminal:
            environment[TERMINAL] = str(terminal.fileno())
            return subprocess.Popen(self.arguments, stdin=pipe, env=environment, pass_fds=[terminal.fileno()])


# A program to start, or a function to call in a fork of this process.
ChildCommand = Program | Callable[[], object]


class CodeChanges:
    """Detects changes to Python files, so that workers can be restarted with the new code.

    It watches all imported modules and all of the project's files, imported or not. The project's files are
    those of its apps, and the modules and packages in the directory of `manage.py`.
    """

    def __init__(self) -> None:
        entry_point = _find_entry_point()[0]
        self._root = Path.cwd() if entry_point == "-m" else Path(entry_point).resolve().parent
        self._seen = self.snapshot()
        self._next_check_at = time.monotonic() + INTERVAL

    def list_folders(self) -> set[Path]:
        folders = {Path(app.path).resolve() for app in apps.get_app_configs()}
        folders.update(file.parent for file in self._root.glob("*/__init__.py"))
        return {folder for folder in folders if INSTALLED not in folder.parts}

    def is_in_project(self, path: Path) -> bool:
        return path.parent == self._root or not self.list_folders().isdisjoint(path.parents)

    def snapshot(self) -> dict[Path, float]:
        """Return the modification time of each watched file."""
        times = compat.read_code_times(map(str, self.list_folders()))
        for file in self._root.glob("*.py"):
            with suppress(OSError):  # It has just been deleted.
                times[file] = file.stat().st_mtime
        return times

    def next(self) -> Path | None:
        """Return a file that changed since the last poll, or None."""
        if time.monotonic() < self._next_check_at:
            return None
        before = self._seen
        self._seen = self.snapshot()
        self._next_check_at = time.monotonic() + INTERVAL
        return next((path for path, at in self._seen.items() if before.get(path) != at), None)


def watch_other_modules(requests: StopRequests) -> None:
    """Start a thread that stops this worker process when an imported module outside the project changes.

    The supervisor then starts a new worker, which loads the new code. The supervisor watches the project's
    files itself, but doesn't know which other modules its workers have imported.

    The thread also clears Django's template caches, so that an edited template needs no restart.
    """
    changes = CodeChanges()
    seen = changes.snapshot()

    def watch() -> None:
        while not requests.wants_stop:
            last_poll = time.time()
            time.sleep(INTERVAL)
            compat.clear_template_caches()
            for path, modified in changes.snapshot().items():
                first_seen = seen.setdefault(path, modified)
                # A module may have been imported and then edited since the last poll.
                has_changed = first_seen != modified or last_poll < modified < time.time()
                if has_changed and not changes.is_in_project(path):
                    log_change(path)
                    requests.stop()
                    return

    OwnThread(target=watch, name="durable-reload", daemon=True).start()


def log_change(path: Path) -> None:
    logger.info("%s changed; restarting the worker", path, extra={"event": "reload"})


class ChildProcess:
    """One supervised worker process. The object is reused when the process is replaced."""

    def __init__(self, command: ChildCommand, *, has_terminal: bool = False) -> None:
        self.command = command
        self._has_terminal = has_terminal
        self.process: subprocess.Popen[bytes] | ForkedProcess | None = None
        self.starts_at = 0.0
        self._began = 0.0
        self._pipe = -1
        self.deaths = 0
        self.failed_starts = 0  # in a row
        self.has_ever_started = False
        self._is_starting = False
        self.has_old_code = False  # whether the code has changed since the process started

    def spawn(self) -> None:
        self._began = time.monotonic()
        self.has_old_code = False
        self._pipe, theirs = _open_pipe()
        _pipes.add(self._pipe)
        self._is_starting = True
        if isinstance(self.command, Program):
            self.process = self.command.start(theirs, with_terminal=self._has_terminal)
        else:
            self.process = ForkedProcess(partial(_call_in_fork, self.command), stdin=theirs)
        os.close(theirs)

    @property
    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    @property
    def is_reaped(self) -> bool:
        return self.process is None

    def send(self, request: bytes) -> None:
        """Ask the child to stop gracefully or at once, or to log its stacks. Do nothing if it has exited."""
        if self.process is not None:
            with suppress(OSError):
                os.write(self._pipe, request)

    def check_start(self) -> None:
        """Mark the child as started if it has reported on its pipe that it is ready to claim runs."""
        if not self._is_starting:
            return
        has_started = os.name != "posix" or _read_started(self._pipe)  # Elsewhere, a child can't report back.
        if has_started:
            self._is_starting = False
            self.has_ever_started = True
            self.failed_starts = 0

    def reap(self) -> int:
        """Reap the process, schedule its restart, and return its exit code (negative for a signal)."""
        assert self.process is not None
        code = self.process.wait()
        if self._has_terminal:
            ensure_echo_on()  # It may have exited at a debugger's prompt.
        self.process = None
        lived = time.monotonic() - self._began
        self.check_start()
        if self._is_starting:
            self._is_starting = False
            self.failed_starts += 1
        _pipes.remove(self._pipe)
        os.close(self._pipe)
        self.deaths = 0 if code == 0 or lived > HEALTHY else self.deaths + 1
        self.starts_at = time.monotonic() + BACKOFF.delay(max(self.deaths, self.failed_starts) - 1)
        return code


def _open_pipe() -> tuple[int, int]:
    """Return the parent's and the child's end of a pipe. On POSIX systems, it works in both directions."""
    if os.name != "posix":
        reader, writer = os.pipe()
        return writer, reader
    ours, theirs = socket.socketpair()
    ours.setblocking(False)
    theirs.setblocking(True)  # The project may have set a default timeout.
    return ours.detach(), theirs.detach()


def _read_started(pipe: int) -> bool:
    try:
        return os.read(pipe, 1) == STARTED
    except BlockingIOError, ConnectionError:
        return False


def _call_in_fork(function: Callable[[], object]) -> None:
    while _pipes:  # Otherwise no child would notice that the parent has died.
        os.close(_pipes.pop())
    function()


@dataclass(eq=False)
class ProcessSupervisor:
    """Starts worker processes, and replaces each one that exits. It uses no database connection.

    With `--burst`, a worker is replaced only if it crashed, and repeated crashes make the supervisor give up
    on it. If none of the workers ever manages to start, the supervisor exits with an error.
    """

    commands: Sequence[ChildCommand]  # one for each child
    requests: StopRequests
    shutdown_timeout: float
    burst: bool
    changes: CodeChanges | None = None  # If set, a child that fails isn't replaced until the code changes.
    heartbeat_file: Path | None = None

    def __post_init__(self) -> None:
        # With auto-reloading, a single child reads from the terminal, so that debuggers work.
        reloads_one = self.changes is not None and len(self.commands) == 1
        has_terminal = reloads_one and os.name == "posix" and os.isatty(0)
        self.children = [ChildProcess(command, has_terminal=has_terminal) for command in self.commands]
        self._numbers = {child: number for number, child in enumerate(self.children, 1)}
        self.requests.ask_children_for_stacks = partial(self._send, STACKS)
        self._has_failed = False

    def run(self) -> int:
        """Supervise the children until they are done or stopped, and return the exit code."""
        count = len(self.children)
        logger.info("Starting worker processes: %d", count, extra={"event": "start", "processes": count})
        while not self.requests.wants_stop and self.children:
            self._start_children()
            self.requests.wait(CHECK_INTERVAL)
            self._watch()
            self._restart_if_code_changed()
            self._beat()
        self._stop()
        return self.requests.exit_code or (FAILED if self._has_failed else 0)

    def _start_children(self) -> None:
        for child in self.children:
            if child.is_reaped and time.monotonic() >= child.starts_at and not self.requests.wants_stop:
                child.spawn()

    def _watch(self) -> None:
        for child in self.children:
            child.check_start()
        for child in [child for child in self.children if not child.is_reaped and not child.is_running]:
            pid = child.process.pid if child.process else 0
            code = child.reap()
            if code == 0 and self.burst:
                self.children.remove(child)
            elif self.burst and (code == FAILED or child.deaths >= START_TRIES):
                self.children.remove(child)
                self._has_failed = True
                _log_exit(pid, code, "not replacing it")
            elif not self.requests.wants_stop:
                waits = self.changes is not None and code == FAILED and not child.has_old_code
                if waits:
                    child.starts_at = math.inf
                _log_exit(pid, code, "waiting for a code change" if waits else "replacing it")
                if child.failed_starts >= START_TRIES or (waits and child.failed_starts):
                    self._report_failed_starts(child, code)

    def _report_failed_starts(self, child: ChildProcess, code: int) -> None:
        command = child.command
        hint = LOADS_AGAIN.format(shlex.join(command.arguments)) if isinstance(command, Program) else ""
        logger.error(CANNOT_START, code, child.failed_starts, hint, extra={"event": "child_cannot_start"})
        if self.heartbeat_file is not None:
            for file in (get_child_file(self.heartbeat_file, self._numbers[child]), self.heartbeat_file):
                with suppress(OSError):  # It is missing, or it will soon be too old.
                    file.unlink()
        # If children have worked before, the cause may pass, as with a deploy that is under way.
        is_hopeless = all(
            each.failed_starts >= START_TRIES and not each.has_ever_started for each in self.children
        )
        if is_hopeless and self.changes is None:
            logger.critical("Exiting, because no worker process can start", extra={"event": "no_children"})
            self._has_failed = True
            self.requests.stop()

    def _restart_if_code_changed(self) -> None:
        path = None if self.changes is None else self.changes.next()
        if path is not None:
            log_change(path)
            self._send(STOP)
            for child in self.children:
                child.starts_at = 0.0
                child.has_old_code = True

    def _beat(self) -> None:
        """Update the heartbeat file that liveness probes check, so that it goes stale if any child hangs.

        The file gets the modification time of the oldest of the children's own heartbeat files.
        """
        if self.heartbeat_file is None or not self.children:
            return
        own = [get_child_file(self.heartbeat_file, self._numbers[child]) for child in self.children]
        with suppress(OSError):  # A child may not have started yet.
            oldest = min(file.stat().st_mtime for file in own)
            self.heartbeat_file.touch()
            os.utime(self.heartbeat_file, (oldest, oldest))

    def _stop(self) -> None:
        self._send(STOP)
        until = time.monotonic() + self.shutdown_timeout + GRACE
        is_forced = False
        while any(child.is_running for child in self.children) and time.monotonic() < until:
            if self.requests.wants_force and not is_forced:
                is_forced = True
                until = min(until, time.monotonic() + GRACE)
                self._send(FORCE)
            self.requests.wait(CHECK_INTERVAL)
        for child in self.children:
            if child.is_running and child.process:
                logger.error(
                    "Worker %d did not stop in time; killing it", child.process.pid, extra={"event": "kill"}
                )
                child.process.kill()
            if not child.is_reaped:
                child.reap()

    def _send(self, request: bytes) -> None:
        for child in self.children:
            child.send(request)


def _log_exit(pid: int, code: int, action: str) -> None:
    extra = {"event": "child_ended", "pid": pid, "exit_code": code}
    if code == 0:
        logger.info("Worker %d exited normally; %s", pid, action, extra=extra)
    else:
        logger.error("Worker %d died with exit code %d; %s", pid, code, action, extra=extra)


def detach_stdin() -> int:
    """Replace a child worker's standard input, which is a pipe from the supervisor, so steps can't read it.

    Standard input becomes the terminal or /dev/null. Return a new file descriptor for the pipe.
    """
    pipe = os.dup(0)
    terminal = int(os.environ.pop(TERMINAL, -1))
    with open(terminal if os.isatty(terminal) else os.devnull) as replacement:
        os.dup2(replacement.fileno(), 0)
    return pipe


def report_start(pipe: int) -> None:
    with suppress(OSError):  # The parent is gone, or the pipe works in only one direction.
        os.write(pipe, STARTED)


def watch_parent(requests: StopRequests, pipe: int, on_death: Callable[[], None]) -> None:
    """In a child worker, start a thread that forwards the supervisor's requests to `requests`.

    The thread reads them from `pipe`, and calls `on_death` if the supervisor dies.
    """

    def watch() -> None:
        with suppress(OSError):
            while request := os.read(pipe, 1):
                if request == FORCE:
                    requests.force()
                elif request == STACKS:
                    requests.ask_for_stacks()
                else:
                    requests.stop()
        on_death()

    OwnThread(target=watch, name="durable-parent-watch", daemon=True).start()


def build_program(command_line: list[str] | None, arguments: list[str]) -> Program:
    """Return the command and environment variables that start a child worker with these `arguments`.

    `command_line` is the command that started this process, which the child repeats. If it is None, the child
    executes `run_queues`.
    """
    if command_line is None:
        return Program(build_command("run_queues", arguments))
    # The project's own command may not pass on further arguments.
    return Program(command_line, {CHILD_ARGUMENTS: json.dumps(arguments)})


def take_child_arguments() -> list[str]:
    """Return the arguments that the supervisor passed in the environment.

    The variable is removed, so that subprocesses don't inherit it.
    """
    return list(json.loads(os.environ.pop(CHILD_ARGUMENTS, "[]")))


def build_command(command: str, options: Sequence[str]) -> list[str]:
    """Build the command line of a child: manage.py if this process used it, else `python -m`."""
    return [sys.executable, *compat.get_interpreter_flags(), *_find_entry_point(), command, *options]


def _find_entry_point() -> list[str]:
    main = sys.modules["__main__"]
    spec = getattr(main, "__spec__", None)
    if spec is not None and spec.name.endswith("__main__"):
        return ["-m", spec.name.removesuffix(".__main__")]
    script = Path(sys.argv[0])
    return [str(script)] if script.name == "manage.py" and script.exists() else ["-m", "django"]
