"""Disrupt workers and their server, then check the guarantees: python -m tests.system.stress soak

`python -m tests.system.stress tasks` is a short and dense variant, with plain tasks alone.

The seed fixes the runs and the order and length of the disruptions, but not what each of them hits.
After a fault the logs and a dump of the database are kept.
"""

import math
import os
import shutil
import signal
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING

import django
from django.core.management import call_command
from django.db import connection

from tests.system.stress.soak import plan
from tests.system.stress.soak.chaos import Chaos, DenseChaos
from tests.system.stress.soak.fleet import Fleet
from tests.system.stress.soak.server import SoakServer
lazy from tests.system.stress.soak.load import count_active

if TYPE_CHECKING:
    from tests.system.stress.soak.checks import Verdict

STALLED = 60.0  # seconds without an outcome after which the remaining runs count as stuck
LONGEST_DRAIN = 600.0
OVERTIME = 1200  # seconds after the last disruption at which the program gives up, wherever it is
SHOWN = 5  # faults of one check
DENSE_MINUTES = 0.5
DENSE_TASKS = {"at_most_once": 500, "ordinary": 300}
DENSE_SHUTDOWN_TIMEOUT = 0.05  # seconds


def main(program: Callable[[SoakServer, Path, float, int], list[Verdict]], minutes: float, seed: int) -> int:
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGALRM):
        signal.signal(number, give_up)
    signal.alarm(math.ceil(minutes * 60) + OVERTIME)
    folder = Path(tempfile.mkdtemp(prefix=f"soak-{seed}-"))
    print(f"Logs are in {folder}; they are deleted if all checks pass.", file=sys.stderr)
    server = SoakServer()
    try:
        set_up(server, folder)
        verdicts = program(server, folder, minutes, seed)
        report(verdicts)
        if any(verdict.faults for verdict in verdicts):
            server.save(folder)
            return 1
    finally:
        server.stop()
    shutil.rmtree(folder)
    return 0


def give_up(number: int, frame: object) -> None:
    sys.exit("The soak run took too long." if number == signal.SIGALRM else 128 + number)


def set_up(server: SoakServer, folder: Path) -> None:
    (folder / "calls.log").touch()
    os.environ["STRESS_RECORD"] = str(folder / "calls.log")
    os.environ["DATABASE_URL"] = server.address
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.system.stress.soak.settings"
    django.setup()
    from django_durable.models import Limit
    from tests.system.stress.soak.evidence import log_changes

    call_command("migrate", verbosity=0)
    log_changes()
    for key, limits in plan.KEYS.items():
        Limit.objects.set(key, **limits)


def soak(server: SoakServer, folder: Path, minutes: float, seed: int) -> list[Verdict]:
    from tests.system.stress.soak.checks import CHECKS
    from tests.system.stress.soak.commands import Operator
    from tests.system.stress.soak.evidence import LeaseWatch, collect
    from tests.system.stress.soak.limit_checks import limits
    from tests.system.stress.soak.load import Load
    from tests.system.stress.soak.task_checks import TASK_CHECKS, collect_tasks
    from tests.system.stress.soak.task_load import TaskLoad

    load, watch = Load(list(plan.bursts(minutes * 60, seed))), LeaseWatch()
    operator = Operator(minutes * 60, seed)
    count = math.ceil(minutes * plan.TASKS_PER_MINUTE)
    task_load = TaskLoad(plan.batches(minutes * 60, seed, count, count))
    with closing(Fleet(folder, size=3)) as fleet:
        # A frozen worker can hold locks that keep recovery waiting, so that time does not count.
        chaos = Chaos(server, fleet, seed, lambda: None if fleet.frozen else watch.look())
        exits = play(chaos, minutes, seed, load, task_load, operator)
    if skipped := sum(len(burst.runs) for burst in load.skipped):
        print(f"{skipped:,} planned runs were not enqueued, because the work did not keep up.\n")
    found = collect(load.planned(), folder / "calls.log", watch)
    tasks = collect_tasks(task_load.enqueued(), fleet.kills)
    verdicts = [*(check(found) for check in CHECKS), *(check(tasks) for check in TASK_CHECKS)]
    return [*verdicts, *limits(found), *operator.verdicts(), exits]


def dense_tasks(server: SoakServer, folder: Path, minutes: float, seed: int) -> list[Verdict]:
    from tests.system.stress.soak.task_checks import TASK_CHECKS, collect_tasks, hits
    from tests.system.stress.soak.task_load import TaskLoad

    load = TaskLoad(plan.batches(minutes * 60, seed, **DENSE_TASKS))
    with closing(Fleet(folder, size=3, shutdown_timeout=DENSE_SHUTDOWN_TIMEOUT)) as fleet:
        exits = play(DenseChaos(server, fleet, seed, lambda: None), minutes, seed, load)
    tasks = collect_tasks(load.enqueued(), fleet.kills)
    return [*(check(tasks) for check in (*TASK_CHECKS, hits)), exits]


def play(chaos: Chaos, minutes: float, seed: int, *sources: threading.Thread) -> Verdict:
    """Disrupt the work that the sources enqueue, let it end, and stop the workers. Judge how they exited."""
    from tests.system.stress.soak.checks import Verdict

    fleet = chaos.fleet
    for source in sources:
        source.start()
    chaos.run(minutes * 60)
    seconds = drain(chaos, *sources)
    fleet.size = 0
    while fleet.awake or fleet.frozen or fleet.stopping:
        chaos.wait(0.25)
    done = ", ".join(f"{count} {name}" for name, count in sorted(chaos.done.items())) or "no disruptions"
    print(f"Seed {seed}, {minutes:g} min: {done}. Then {seconds:.0f} s for the remaining runs.\n")
    return Verdict("workers exit when told to, and only then", f"{fleet.started} workers", fleet.faults)


def drain(chaos: Chaos, *sources: threading.Thread) -> float:
    """Wait until all runs have ended, or none ends any more; returns how long that took."""
    connection.close()  # the last disruption may have broken it
    started = moved = time.monotonic()
    before = None
    while time.monotonic() < min(moved + STALLED, started + LONGEST_DRAIN):
        is_loading, active = (any(source.is_alive() for source in sources), count_active())
        if not (is_loading or active):
            break
        if active != before:
            before, moved = active, time.monotonic()
        chaos.wait(1)
    return time.monotonic() - started


def report(verdicts: list[Verdict]) -> None:
    print("| check | seen | faults |\n|---|---|-:|")
    for check, seen, faults in verdicts:
        print(f"| {check} | {seen} | {len(faults):,} |")
    for check, _, faults in verdicts:
        if faults:
            print(f"\nFailed: {check}\n", *(f"* {fault}" for fault in faults[:SHOWN]), sep="\n")
