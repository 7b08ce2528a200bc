"""Runs a range of seeds, or replays one. The package's docstring has examples."""

import argparse
import os
import subprocess
import sys
import time
import traceback
from collections import Counter
from contextlib import suppress
from pathlib import Path

import django

COMMAND = [sys.executable, "-m", "tests.system.simulation"]


def seeds(text: str) -> list[int]:
    ranges = [part.partition("-") for part in text.split(",")]
    return [seed for first, _, last in ranges for seed in range(int(first), int(last or first) + 1)]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python -m tests.system.simulation", description=sys.modules[__package__].__doc__
    )
    parser.add_argument("seeds", type=seeds, help="such as 0-999 or 3,17; a single seed prints its trace")
    parser.add_argument("--processes", type=int, default=1, help="each starts a server of its own")
    parser.add_argument("--exitfirst", "-x", action="store_true", help="stop at the first failure")
    parser.add_argument("--verbose", "-v", action="store_true", help="print a fingerprint of each trace")
    parser.add_argument(
        "--mutant", help="break the engine on purpose; see tests/system/simulation/mutants.py"
    )
    parser.add_argument("--feature", action="append", default=[], help="draw this feature in every seed")
    parser.add_argument("--share", type=int, help=argparse.SUPPRESS)
    return parser.parse_args()


def keep_to_one_core(number: int) -> None:
    """Only one thread acts at a time, so handing the turn to another core, or preempting, only wastes time.

    A server that is started afterwards inherits this.
    """
    if sys.platform == "linux":
        cores = sorted(os.sched_getaffinity(0))
        with suppress(PermissionError):
            os.sched_setaffinity(0, [cores[number % len(cores)]])
            os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))


def simulate(options: argparse.Namespace) -> int:
    keep_to_one_core(os.getpid() if options.share is None else options.share)
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.system.simulation.settings"
    sys.path.append(str(Path(__file__).parents[3] / "example_project"))
    django.setup()
    from tests.system.simulation.server import temporary_server
    from tests.system.simulation.simulator import Simulator
    from tests.system.simulation.world import FEATURES

    if unknown := set(options.feature) - set(FEATURES):
        sys.exit(f"Unknown feature {min(unknown)!r}. Choose from {', '.join(FEATURES)}.")
    if options.mutant:
        from tests.system.simulation.mutants import break_engine

        break_engine(options.mutant)
    done = failed = statements = 0
    drawn: Counter[str] = Counter()
    with temporary_server() as server:
        simulator, began = Simulator(server), time.monotonic()
        for seed in options.seeds[options.share or 0 :: options.processes]:
            result = simulator.run(seed, options.feature)
            done, statements = done + 1, statements + result.statements
            drawn.update(result.features)
            if len(options.seeds) == 1:
                for when, who, what in sorted(result.trace + result.logged, key=lambda line: line[0]):
                    print(f"{when:8.4f}  {who:22}  {what}")
                if result.failure is not None:
                    traceback.print_exception(result.failure, file=sys.stdout)
            if options.verbose:
                print(f"seed {seed}: {result.digest}", flush=True)
            if result.failure is not None:
                failed += 1
                print(f"seed {seed} failed: {result.failure!r}", flush=True)
                if options.exitfirst:
                    break
    seconds, count = time.monotonic() - began, max(done, 1)
    cost = f"{seconds / count:.3f} s and {statements // count} statements a seed"
    features = ", ".join(f"{feature} {drawn[feature]}" for feature in FEATURES)
    print(f"{done} seeds, {failed} failed; {cost}; seeds with {features}")
    return 1 if failed else 0


def main() -> int:
    options = parse_arguments()
    if os.environ.get("PYTHONHASHSEED") != "0":  # it decides the order of sets
        os.execve(sys.executable, [*COMMAND, *sys.argv[1:]], os.environ | {"PYTHONHASHSEED": "0"})
    if options.processes == 1 or options.share is not None:
        return simulate(options)
    shares = [subprocess.Popen([*COMMAND, *sys.argv[1:], f"--share={n}"]) for n in range(options.processes)]
    return max(abs(share.wait()) for share in shares)


if __name__ == "__main__":
    sys.exit(main())
