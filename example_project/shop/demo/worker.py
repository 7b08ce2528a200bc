"""Starts and controls a worker process."""

import ctypes
import os
import signal
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

from django.conf import settings

from django_durable.models import Executor

PR_SET_PDEATHSIG = 1
STOP_TIMEOUT = 15  # seconds


class Worker:
    """A `manage.py run_queues` process, in its own process group."""

    def __init__(self, name: str, slots: int, environ: Mapping[str, str]) -> None:
        self.name = name
        self.is_killed = False
        self.log = _log_folder() / f"worker-{name}.log"
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                [
                    sys.executable,
                    settings.BASE_DIR / "manage.py",
                    "run_queues",
                    "--no-reload",
                    f"--slots={slots}",
                ],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
                env={**os.environ, **environ},
                start_new_session=True,  # Ctrl-C reaches only the demo, which then stops its workers.
                preexec_fn=_end_with_parent if sys.platform == "linux" else None,
            )

    @property
    def pid(self) -> int:
        return self.process.pid

    @property
    def is_running(self) -> bool:
        return self.process.poll() is None

    def is_ready(self) -> bool:
        """Return whether the worker has registered itself in the database."""
        return any(self.owns(pid) for pid in Executor.objects.alive().values_list("pid", flat=True))

    def owns(self, pid: int) -> bool:
        """Return whether `pid` is this worker or one of its child processes."""
        try:
            return os.getpgid(pid) == self.pid
        except ProcessLookupError:
            return False

    def pause(self) -> None:
        os.killpg(self.pid, signal.SIGSTOP)

    def resume(self) -> None:
        os.killpg(self.pid, signal.SIGCONT)

    def kill(self) -> None:
        """Send SIGKILL, which gives the worker no chance to clean up."""
        self.is_killed = True
        os.killpg(self.pid, signal.SIGKILL)
        self.process.wait()

    def terminate(self) -> None:
        if self.is_running:
            self.process.terminate()

    def wait(self) -> None:
        """Wait for the worker to exit, and kill it if that takes too long."""
        try:
            self.process.wait(STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            os.killpg(self.pid, signal.SIGKILL)
            self.process.wait()

    def read_log_tail(self) -> str:
        return "\n".join(self.log.read_text(errors="replace").splitlines()[-15:])


def _log_folder() -> Path:
    folder = Path(settings.SHOP_LOGS)
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def _end_with_parent() -> None:
    """Ask the kernel to terminate this process if the demo is killed."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
