"""Runs management commands in processes that are forked from one which has loaded Django.

Loading takes most of the time of a short test, and the kill tests start many workers. A forked process reads
its own database and `DURABLE` from its environment, and ends as any other Python process does.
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
from functools import cache
from pathlib import Path
from typing import Any

from tests.dispositions import as_from_a_terminal

PRELOADED = (
    "django.core.management.commands.migrate",
    "django.test.utils",
    "django_durable.management.commands.run_queues",
    "tests.urls",
)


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
    parent = _parent()
    print(json.dumps(request), file=parent.stdin, flush=True)
    return json.loads(parent.stdout.readline())


@cache
def _parent() -> Any:
    parent = subprocess.Popen(
        [sys.executable, "-m", __name__],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        cwd=Path(__file__).resolve().parents[1],
        env={**os.environ, "DJANGO_SETTINGS_MODULE": "tests.lifecycle.settings", "PYTHONUNBUFFERED": "1"},
        preexec_fn=as_from_a_terminal,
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
    for request in map(json.loads, sys.stdin):
        if "pid" in request:
            ended, status = os.waitpid(request["pid"], os.WNOHANG)
            print(json.dumps(os.waitstatus_to_exitcode(status) if ended else None))
        elif pid := os.fork():
            while os.getpgid(pid) != pid:  # the test may signal the group as soon as it has the id
                time.sleep(0.001)
            print(pid)
        else:
            _run(**request)
            return


def _run(arguments: list[str], environment: dict[str, str], log: str) -> None:
    from django.core.management import execute_from_command_line
    from django.db import connections
    from django.test.utils import override_settings

    os.setsid()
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
