"""Starts the worker processes of a benchmark and measures their resource usage."""

import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO

from tests.support.waiting import until

ROOT = Path(__file__).resolve().parents[2]


@contextmanager
def log_file() -> Iterator[IO[str]]:
    """Yield a temporary file for the log of a process. If the block fails, print the end of that log."""
    with tempfile.TemporaryFile("w+") as log:
        try:
            yield log
        except Exception:
            log.seek(0)
            print(log.read()[-5000:], file=sys.stderr)
            raise


def start_worker(*arguments: str, settings: str, **environment: str) -> subprocess.Popen[bytes]:
    """`run_queues` in a process of its own."""
    environment = {**os.environ, **environment, "DJANGO_SETTINGS_MODULE": settings}
    environment["PYTHONPATH"] = os.pathsep.join([str(ROOT), str(ROOT / "example_project")])
    command = [sys.executable, "-m", "django", "run_queues", "-v0", *arguments]
    return subprocess.Popen(command, env=environment, cwd=ROOT, stdin=subprocess.DEVNULL)


@contextmanager
def workers(
    count: int, *arguments: str, settings: str = "tests.benchmarks.worker_settings"
) -> Iterator[list[subprocess.Popen[bytes]]]:
    """`run_queues` processes that end with the block; `{number}` in an argument is that of its process."""
    crew = [
        start_worker(*(part.format(number=number) for part in arguments), settings=settings)
        for number in range(count)
    ]
    try:
        yield crew
    finally:
        for worker in crew:
            worker.send_signal(signal.SIGTERM)
        for worker in crew:
            worker.wait(60)


def time_until(condition: Callable[[], bool], seconds: float, interval: float = 0.02) -> float:
    """Wait for a condition, and return how long that took."""
    started = time.monotonic()
    until(condition, seconds, interval)
    return time.monotonic() - started


def rest(seconds: float) -> None:
    """Let the workers go on by themselves."""
    threading.Event().wait(seconds)


def rss_mb(pid: int) -> float:
    """Resident memory of a process, in MiB."""
    with open(f"/proc/{pid}/statm") as statm:
        return int(statm.read().split()[1]) * os.sysconf("SC_PAGE_SIZE") / 2**20


def threads(pid: int) -> int:
    """Of a process."""
    return len(os.listdir(f"/proc/{pid}/task"))
