"""One action of one product: `python -m tests.benchmarks.peers.side NAME ACTION [JOB] [COUNT]`."""

from __future__ import annotations

import random
import sys
import time
from importlib import import_module
from typing import Any


def enqueue_apart(product: Any, count: int) -> None:
    """Enqueue with pauses in which the worker becomes idle; each job gets the time of its enqueue."""
    pauses = random.Random(7)
    for _ in range(count):
        time.sleep(pauses.uniform(0.02, 0.2))
        product.enqueue("pickup", time.time())


def main(name: str, action: str, *arguments: str) -> None:
    product = import_module(f"{__package__}.with_{name}")
    if action in ("install", "work"):
        getattr(product, action)()
        return
    product.connect()
    began = time.perf_counter()
    match action, arguments:
        case "enqueue_each", (job, count):
            product.enqueue_each(job, int(count))
        case "enqueue_many", (job, count):
            product.enqueue_many(job, int(count))
        case "enqueue_apart", (count,):
            enqueue_apart(product, int(count))
        case _:
            sys.exit(__doc__)
    print(time.perf_counter() - began)


if __name__ == "__main__":
    main(*sys.argv[1:])
