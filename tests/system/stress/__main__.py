"""Long runs with real workers and real faults. Each starts its own PostgreSQL and exits with 1 on a fault."""

import argparse
import math
import sys
from pathlib import Path


def positive(text: str) -> float:
    if not 0 < float(text) < math.inf:
        raise argparse.ArgumentTypeError(f"must be a number above 0; it is {text}")
    return float(text)


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.system.stress", description=__doc__)
    programs = parser.add_subparsers(dest="program", required=True)
    soak = programs.add_parser("soak", help="disrupt workers and server at random, then check the guarantees")
    soak.add_argument("--minutes", type=positive, default=30.0, help="how long runs arrive (default: 30)")
    tasks = programs.add_parser("tasks", help="cut off plain tasks, with and without at_most_once")
    for each in (soak, tasks):
        each.add_argument("--seed", type=int, default=1, help="chooses runs and disruptions (default: 1)")
    options = parser.parse_args()
    sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "example_project"))
    from tests.system.stress.soak import program

    if options.program == "tasks":
        return program.main(program.dense_tasks, program.DENSE_MINUTES, options.seed)
    return program.main(program.soak, options.minutes, options.seed)


if __name__ == "__main__":
    sys.exit(main())
