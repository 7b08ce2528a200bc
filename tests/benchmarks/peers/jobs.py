"""What the jobs of all products do: they print what the benchmark needs to know, and nothing else."""

from __future__ import annotations

import os
import time
from itertools import count

SLOTS = 100
STEPS = 5
BATCH = 1000  # jobs in one transaction of a bulk enqueue
_calls = count()


def note_first_call() -> None:
    if not next(_calls):
        os.write(1, f"{time.time()}\n".encode())


def note_delay(enqueued_at: float) -> None:
    os.write(1, f"{time.time() - enqueued_at}\n".encode())
