"""The same Celery tasks on Redis and on the adapter, in two processes. It needs Linux and redis-server."""

from __future__ import annotations

import json
import os
import shutil
import socket
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from tests.benchmarks.report import Report

COUNT = 2000
PICKUPS = 20


def run(quick: bool, only: Sequence[str]) -> Report:
    report, sizes = Report("celery"), [str(each // (10 if quick else 1)) for each in (COUNT, PICKUPS)]
    with _running_redis() as redis:
        sides = {
            "adapter": {},
            "redis": {"BENCH_REDIS": redis, "BENCH_REUSE": "0"},
            "redis-reusing-connections": {"BENCH_REDIS": redis, "BENCH_REUSE": "1000000"},
        }
        for side in only or sides:
            environment = {**os.environ, **sides[side], "C_FORCE_ROOT": "1"}
            environment["DJANGO_SETTINGS_MODULE"] = "tests.benchmarks.celery_project"
            command = [sys.executable, "-m", "tests.benchmarks.celery_client", *sizes]
            for measure, value, unit, task in json.loads(subprocess.check_output(command, env=environment)):
                report.add(measure, value, unit, side=side, task=task)
    return report


@contextmanager
def _running_redis() -> Iterator[str]:
    """Start a Redis that never writes to the disk, and yield its URL."""
    if shutil.which("redis-server") is None:
        raise SystemExit("This benchmark needs redis-server, and the extra `peers`.")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            if not any("Ready to accept" in line for line in server.stdout or ()):
                raise SystemExit("redis-server did not start.")
            yield f"redis://127.0.0.1:{port}"
        finally:
            server.terminate()
