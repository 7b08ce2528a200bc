"""Helpers that start worker processes and observe their work."""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable
from itertools import count
from pathlib import Path
from urllib.parse import urlsplit, urlunsplit

from django.db import connection

from django_durable.models import Executor, WorkflowStatus
from tests.support.sizes import IS_NIGHTLY
from tests.support.waiting import LONGEST, until
from tests.support.warm_start import WarmProcess
from tests.testapp.models import Probe

LEASE = 2.0
_numbers = count(1)


class WorkerProcess:
    """`run_queues` in a process group of its own.

    It is forked from a process that has loaded Django, unless it `is_cold` or starts its own command again.
    """

    def __init__(self, folder: Path, *arguments: str, is_cold: bool = False, **environment: str) -> None:
        number = next(_numbers)
        self.name = f"durable-worker-{os.getpid()}-{number}"
        self.log = folder / f"worker-{number}.log"
        is_cold = is_cold or IS_NIGHTLY or any(each.startswith("--processes") for each in arguments)
        start = _start_cold if is_cold else WarmProcess
        self.process = start(
            ["run_queues", *arguments], _environment(PGAPPNAME=self.name, **environment), self.log
        )

    @property
    def pid(self) -> int:
        return self.process.pid

    @property
    def lines(self) -> str:
        return self.log.read_text(errors="replace")

    @property
    def is_running(self) -> bool:
        return self.process.poll() is None

    def says(self, text: str) -> WorkerProcess:
        """Wait until its log holds this."""
        until(lambda: self._has_said(text))
        return self

    def send(self, number: signal.Signals) -> None:
        self.process.send_signal(number)

    def stop(self) -> int:
        """Ask it to drain; returns its exit code."""
        self.send(signal.SIGTERM)
        return self.wait()

    def wait(self, seconds: float = LONGEST) -> int:
        return self.process.wait(seconds)

    def kill(self) -> None:
        """kill -9 of the whole group; when it returns, PostgreSQL has noticed and commits nothing more."""
        if self.is_running:
            os.killpg(self.pid, signal.SIGKILL)
        self.process.wait()
        until(lambda: not self.backends())

    def backends(self) -> list[int]:
        """PostgreSQL's processes that serve it."""
        return _column("SELECT pid FROM pg_stat_activity WHERE application_name = %s", self.name)

    def executor(self) -> Executor:
        """Its registration."""
        own = Executor.objects.filter(pid=self.pid).order_by("-started_at")
        until(own.exists)
        return own[0]

    def owned(self) -> list[str]:
        """The ids of what runs here."""
        rows = WorkflowStatus.objects.filter(status="PENDING", executor__pid=self.pid)
        return list(rows.values_list("id", flat=True))

    def _has_said(self, text: str) -> bool:
        is_running = self.is_running  # asked first: its last words count
        said = re.search(text, self.lines) is not None
        assert said or is_running, f"it ended without {text!r}:\n{self.lines}"
        return said


def _start_cold(arguments: list[str], environment: dict[str, str], log: Path) -> subprocess.Popen[bytes]:
    with log.open("wb") as output:
        return subprocess.Popen(
            [sys.executable, "-m", "django", *arguments],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            env=environment,
            start_new_session=True,
        )


def open_gate(gate: str) -> None:
    Probe.note(gate, "", "open")


def hits() -> dict[tuple[str, str], int]:
    """How often each step's body left its trace, by run and step."""
    found: dict[tuple[str, str], int] = {}
    for run, place in Probe.objects.filter(ev="hit").values_list("run_id", "step"):
        found[run, place] = found.get((run, place), 0) + 1
    return found


def statuses() -> dict[str, int]:
    found: dict[str, int] = {}
    for status in WorkflowStatus.objects.values_list("status", flat=True):
        found[status] = found.get(status, 0) + 1
    return found


def are_all(status: str) -> Callable[[], bool]:
    return lambda: set(statuses()) == {status}


def terminate_backends(worker: WorkerProcess) -> int:
    """Cut all its connections from the server's side."""
    return sum(
        _column(
            "SELECT pg_terminate_backend(pid)::int FROM pg_stat_activity WHERE application_name = %s",
            worker.name,
        )
    )


def _column(statement: str, *params: str) -> list[int]:
    with connection.cursor() as cursor:
        cursor.execute(statement, params)
        return [value for (value,) in cursor.fetchall()]


def database_url() -> str:
    """Of the test's own database."""
    url = urlsplit(os.environ["DATABASE_URL"])
    return urlunsplit(url._replace(path=f"/{connection.settings_dict['NAME']}"))


def _environment(**more: str) -> dict[str, str]:
    own = {
        "DATABASE_URL": database_url(),
        "DJANGO_SETTINGS_MODULE": "tests.system.worker_processes.settings",
        "DURABLE_LEASE": str(LEASE),
        "PYTHONUNBUFFERED": "1",
    }
    return {**os.environ, **own, **more}
