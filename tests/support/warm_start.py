"""Runs management commands in processes that are forked from one which has loaded Django.

Loading takes most of the time of a short test, and the kill tests start many workers. A forked process reads
its own database and `DURABLE` from its environment, and ends as any other Python process does. All share
one hash seed.
"""

from __future__ import annotations

import atexit
import gc
import importlib
import json
import os
import runpy
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cache
from itertools import count
from pathlib import Path
from typing import Any

PRELOADED = (
    "django.core.management.commands.migrate",
    "django.test.utils",
    "django_durable.management.commands.run_queues",
    "tests.urls",
)
_numbers = count()


class WarmProcess:
    """`manage.py` with these arguments, in a session of its own. It has the methods of a Popen."""

    def __init__(self, arguments: Sequence[str], environment: Mapping[str, str], log: Path) -> None:
        self.arguments = list(arguments)
        self.returncode: int | None = None
        log.touch()
        self.pid: int = _ask(arguments=self.arguments, environment=dict(environment), log=str(log))

    def poll(self) -> int | None:
        if self.returncode is None:
            self.returncode = _ask(pid=self.pid)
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


def _ask(**request: object) -> Any:
    parent, number = _parent(), next(_numbers)
    print(json.dumps([number, request]), file=parent.stdin, flush=True)
    replies = map(json.loads, parent.stdout)
    return next(reply for replied, reply in replies if replied == number)  # an interrupted test leaves one


@cache
def _parent() -> Any:
    parent = subprocess.Popen(
        [sys.executable, "-m", __name__],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        cwd=Path(__file__).resolve().parents[2],
        env={**os.environ, "DJANGO_SETTINGS_MODULE": "tests.lifecycle.settings", "PYTHONUNBUFFERED": "1"},
        start_new_session=True,  # it outlives a Ctrl-C, to end the processes that are left
    )
    atexit.register(parent.communicate)
    return parent


def serve() -> None:
    """Answer requests: for a command, the id of its new process; for a process id, its exit code."""
    import django

    django.setup()
    for name in PRELOADED:
        importlib.import_module(name)
    gc.freeze()
    running: set[int] = set()
    for number, request in map(json.loads, sys.stdin):
        if "pid" in request:
            ended, status = os.waitpid(request["pid"], os.WNOHANG)
            running.discard(ended)
            reply = os.waitstatus_to_exitcode(status) if ended else None
        elif reply := _fork_a_session():
            running.add(reply)
        else:
            _run(**request)
            return
        print(json.dumps([number, reply]))
    for pid in running:
        with suppress(ProcessLookupError):
            os.killpg(pid, signal.SIGKILL)


def _fork_a_session() -> int:
    """Fork, and return once the child has a process group of its own, which a test may signal."""
    reader, writer = os.pipe()
    if not (pid := os.fork()):
        os.setsid()
    os.close(writer)
    os.read(reader, 1)
    os.close(reader)
    return pid


def _run(arguments: list[str], environment: dict[str, str], log: str) -> None:
    from django.core.management import execute_from_command_line
    from django.db import connections
    from django.test.utils import override_settings

    with open(os.devnull) as nothing, open(log, "wb") as output:
        for file, number in ((nothing, 0), (output, 1), (output, 2)):
            os.dup2(file.fileno(), number)
    os.environ.update(environment)
    del sys.modules["tests.settings"], sys.modules["tests.lifecycle.settings"]
    settings = runpy.run_module(os.environ["DJANGO_SETTINGS_MODULE"])
    connections.settings["default"].update(settings["DATABASES"]["default"])
    override_settings(DURABLE=settings["DURABLE"]).enable()
    sys.argv = ["manage.py", *arguments]
    execute_from_command_line()


if __name__ == "__main__":
    serve()
