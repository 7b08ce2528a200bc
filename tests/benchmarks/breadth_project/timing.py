"""The stopwatch and the worker that all cases use."""

import subprocess
import sys
import time
from collections.abc import Callable

from django.conf import settings

IS_DURABLE = settings.BACKEND.startswith("durable")
REPEATS = 9  # of a case that is too short to be timed once
WORKER = ["run_queues", "--burst"] if IS_DURABLE else ["db_worker", "--batch", "--no-startup-delay"]


def time_call(function: Callable[..., object], *args: object) -> float:
    began = time.perf_counter()
    function(*args)
    return time.perf_counter() - began


def manage(*arguments: str) -> None:
    subprocess.run([sys.executable, "-m", "django", *arguments], stdout=sys.stderr, check=True)


def build_dicts(kilobytes: int) -> list[dict[str, object]]:
    """Return dicts that take about 50 bytes each as JSON."""
    return [{"id": number, "sku": f"A-{number:06}", "tags": ["new", 1.5]} for number in range(kilobytes * 20)]
