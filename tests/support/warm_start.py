"""Starts Python processes by forking them from one that has already done their imports.

Importing takes most of the time of a short process, and the tests start thousands. A forked process ends as
any other Python process does. All that have the same parent share one hash seed.

The parent "project" has loaded the tests' own project. Its children take the arguments of `manage.py`, and
read only their database and `DURABLE` from their environment. The other parents have only imported libraries,
so their children can load any project. These take the arguments of `python`, beginning with `-c` or `-m`.
"""

import atexit
import gc
import importlib
import json
import os
import runpy
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cache
from itertools import count
from pathlib import Path
from types import ModuleType
from typing import Any

DJANGO = (
    "django.core.mail",
    "django.core.management",
    "django.db.backends.postgresql.base",
    "django.db.migrations.executor",
    "django.forms",
    "django.urls",
    "django.utils.log",
    "environ",
)
IMPORTS = {  # by parent
    "project": (
        "django.core.management.commands.migrate",
        "django.test.utils",
        "django_durable.management.commands.run_queues",
        "tests.urls",
    ),
    "django": DJANGO,
    "celery": (*DJANGO, "celery.app.control", "celery.app.trace", "celery.backends.base", "celery.canvas"),
}
_numbers = count()
_lock = threading.RLock()


class WarmProcess:
    """A forked process in a session of its own. It has the methods of a Popen."""

    def __init__(
        self,
        arguments: Sequence[str],
        environment: Mapping[str, str],
        log: Path,
        *,
        cwd: Path | str = ".",
        parent: str = "project",
    ) -> None:
        self.arguments = list(arguments)
        self.parent = parent
        self.returncode: int | None = None
        log.touch()
        request = {"arguments": self.arguments, "environment": dict(environment), "log": log, "cwd": cwd}
        self.pid: int = _ask(self.parent, request)

    def poll(self) -> int | None:
        with _lock:  # Only one thread can collect the exit code.
            if self.returncode is None:
                self.returncode = _ask(self.parent, {"pid": self.pid})
        return self.returncode

    def wait(self, timeout: float = 300) -> int:
        end = time.monotonic() + timeout
        while (code := self.poll()) is None:
            if time.monotonic() > end:
                raise subprocess.TimeoutExpired(self.arguments, timeout)
            time.sleep(0.02)
        return code

    def send_signal(self, number: signal.Signals) -> None:
        if self.poll() is None:
            os.kill(self.pid, number)


def _ask(name: str, request: dict[str, object]) -> Any:
    with _lock:
        parent, number = _start_parent(name), next(_numbers)
        print(json.dumps([number, request], default=str), file=parent.stdin, flush=True)
        replies = map(json.loads, parent.stdout)  # An interrupted test leaves an earlier one behind.
        return next(reply for replied, reply in replies if replied == number)


@cache
def _start_parent(name: str) -> Any:
    settings = "tests.system.worker_processes.settings" if name == "project" else ""
    parent = subprocess.Popen(
        [sys.executable, "-m", __name__, name],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        cwd=Path(__file__).resolve().parents[2],
        env={**os.environ, "DJANGO_SETTINGS_MODULE": settings, "PYTHONUNBUFFERED": "1"},
        start_new_session=True,  # it outlives a Ctrl-C, to end the processes that are left
    )
    atexit.register(parent.communicate)
    return parent


def serve(name: str) -> None:
    """Answer requests: for a command, the id of its new process; for a process id, its exit code."""
    import django

    if name == "project":
        django.setup()
    for module in IMPORTS[name]:
        importlib.import_module(module)
    gc.freeze()
    collect_less_often()
    running: set[int] = set()
    for number, request in map(json.loads, sys.stdin):
        if "pid" in request:
            ended, status = os.waitpid(request["pid"], os.WNOHANG)
            running.discard(ended)
            reply = os.waitstatus_to_exitcode(status) if ended else None
        elif reply := _fork_a_session():
            running.add(reply)
        else:
            _prepare(request["environment"], request["log"], request["cwd"])
            (_run_command if name == "project" else _run_python)(request["arguments"])
            return
        print(json.dumps([number, reply]))
    for pid in running:
        with suppress(ProcessLookupError):
            os.killpg(pid, signal.SIGKILL)


def collect_less_often() -> None:
    """Give the garbage collector the threshold that it has in `run_queues`."""
    gc.set_threshold(10_000)


def _fork_a_session() -> int:
    """Fork, and return once the child has a process group of its own, which a test may signal."""
    reader, writer = os.pipe()
    if not (pid := os.fork()):
        os.setsid()
    os.close(writer)
    os.read(reader, 1)
    os.close(reader)
    return pid


def _prepare(environment: dict[str, str], log: str, cwd: str) -> None:
    with open(os.devnull) as nothing, open(log, "ab") as output:
        for file, number in ((nothing, 0), (output, 1), (output, 2)):
            os.dup2(file.fileno(), number)
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(cwd)


def _run_command(arguments: list[str]) -> None:
    from django.core.management import execute_from_command_line
    from django.db import connections
    from django.test.utils import override_settings

    del sys.modules["tests.settings"], sys.modules["tests.system.worker_processes.settings"]
    settings = runpy.run_module(os.environ["DJANGO_SETTINGS_MODULE"])
    connections.settings["default"].update(settings["DATABASES"]["default"])
    override_settings(DURABLE=settings["DURABLE"]).enable()
    sys.argv = ["manage.py", *arguments]
    execute_from_command_line()


def _run_python(arguments: list[str]) -> None:
    """Do what the interpreter does with these arguments."""
    option, target, *rest = arguments
    sys.orig_argv, sys.argv = [sys.executable, *arguments], [option, *rest]
    sys.path[:1] = ["" if option == "-c" else os.getcwd(), *os.environ["PYTHONPATH"].split(os.pathsep)]
    if option == "-m":
        runpy.run_module(target, run_name="__main__", alter_sys=True)
    else:
        main = sys.modules["__main__"] = ModuleType("__main__")
        exec(compile(target, "<string>", "exec", dont_inherit=True), vars(main))


if __name__ == "__main__":
    serve(sys.argv[1])
