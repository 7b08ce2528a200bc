"""What a run costs, in counts that hardly depend on the machine. It needs PostgreSQL 15.

The parts, which can be named on the command line:

    trickle       round trips and WAL of one run every 1.25 s on one worker, including its idle traffic
    fleet         the same for a job on 16 workers
    calls         a worker's Python calls and round trips for a task or a step, also in the previous release
    distant       round trips in a row under a concurrency limit, with 20 ms of latency each way
    connections   connections opened for each task, at five tasks a second
    pruning       buffers that a worker reads to prune nothing, beside 100,000 runs that are kept
"""

import sys
from collections.abc import Sequence


def run(quick: bool, only: Sequence[str]):
    # This package is also the workers' app, so it is imported before the models are.
    from tests.benchmarks.cost.parts import PARTS, measure

    if unknown := [name for name in only if name not in PARTS]:
        sys.exit(f"Unknown part {unknown[0]!r}. Choose from: {', '.join(PARTS)}.")
    return measure(only or list(PARTS), runs=8 if quick else 16)
