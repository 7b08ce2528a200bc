"""The `run_queues` processes of a soak run."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

from tests.benchmarks.crew import ROOT

OPTIONS = ("--slots=6", "--async-slots=30", "--format=json")
LONGEST_STOP = 60.0  # seconds from TERM to the exit
# On Linux a worker is killed when the soak run dies, even a frozen one: prctl(PR_SET_PDEATHSIG, SIGKILL).
LAUNCHER = """
import ctypes, os, sys
if sys.platform == "linux":
    ctypes.CDLL(None).prctl(1, 9)
if os.getppid() == int(sys.argv[1]):
    os.execv(sys.executable, [sys.executable, "-m", "django", "run_queues", *sys.argv[2:]])
"""

Worker = subprocess.Popen[bytes]


class Fleet:
    """Keeps `size` workers awake. `faults` names those that ended unasked, badly or not at all."""

    def __init__(self, folder: Path, size: int, shutdown_timeout: float = 1) -> None:
        self.folder = folder
        self.size = size
        self.options = (*OPTIONS, f"--shutdown-timeout={shutdown_timeout}")
        self.started = 0
        self.awake: list[Worker] = []
        self.frozen: dict[Worker, float] = {}  # until when
        self.stopping: dict[Worker, float] = {}  # by when
        self.kills: dict[int, float] = {}  # the Unix time, by process id
        self.faults: list[str] = []

    def tend(self) -> None:
        """Thaw, replace and stop workers as is due."""
        now = time.monotonic()
        for worker in [worker for worker, until in self.frozen.items() if until <= now]:
            worker.send_signal(signal.SIGCONT)
            self.awake.append(worker)
            del self.frozen[worker]
        for worker in [worker for worker in self.awake if worker.poll() is not None]:
            self.faults.append(f"worker {worker.pid} ended by itself with {worker.returncode}")
            self.awake.remove(worker)
        for worker, until in list(self.stopping.items()):
            if worker.poll() is not None or until <= now:
                self._collect(worker)
        while len(self.awake) < self.size:
            self._start()
        while len(self.awake) > self.size:
            self.stop(self.awake[0])

    def kill(self, worker: Worker) -> None:
        worker.kill()
        self.kills[worker.pid] = time.time()
        worker.wait()
        self.awake.remove(worker)

    def freeze(self, worker: Worker, seconds: float) -> None:
        self.frozen[worker] = time.monotonic() + seconds
        self.awake.remove(worker)
        worker.send_signal(signal.SIGSTOP)

    def stop(self, worker: Worker) -> None:
        self.stopping[worker] = time.monotonic() + LONGEST_STOP
        self.awake.remove(worker)
        worker.terminate()

    def close(self) -> None:
        for worker in [*self.awake, *self.frozen, *self.stopping]:
            worker.kill()
            worker.wait()

    def _collect(self, worker: Worker) -> None:
        if worker.returncode is None:
            self.faults.append(f"worker {worker.pid} still ran {LONGEST_STOP:g} s after TERM")
            worker.kill()
            worker.wait()
        elif worker.returncode not in (0, -signal.SIGTERM):  # while Django loads, TERM has no handler yet
            self.faults.append(f"worker {worker.pid} answered TERM with exit code {worker.returncode}")
        del self.stopping[worker]

    def _start(self) -> None:
        self.started += 1
        polls = ["--no-listen"] if self.started % 5 == 0 else []
        path = os.pathsep.join([str(ROOT), str(ROOT / "example_project")])
        # Many workers start, so they share compiled code even where the environment turns that off.
        cache = {"PYTHONDONTWRITEBYTECODE": "", "PYTHONPYCACHEPREFIX": str(self.folder / "bytecode")}
        log = self.folder / "worker.log"
        with log.open("w") as output:
            worker = subprocess.Popen(
                [sys.executable, "-c", LAUNCHER, str(os.getpid()), *self.options, *polls],
                env={**os.environ, **cache, "PYTHONPATH": path, "TMPDIR": str(self.folder)},
                cwd=ROOT,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,  # as under a process manager: only the fleet signals it
            )
        self.awake.append(worker)
        log.rename(self.folder / f"worker-{self.started}-{worker.pid}.log")
