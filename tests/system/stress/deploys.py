"""Change a workflow under load, ten times: python -m tests.system.stress.deploys

Each release adds a step behind `patch()`. Its workers take the place of the old ones one after the other,
while runs keep coming. A worker that stops gives back what does not end within a second, so runs go on
in newer code. Each run must succeed with the result of its steps, and no finished step may begin again.
"""

import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

from tests.system.stress.server_and_record import begun, failed, left, server_and_record

DEPLOYS = 10
WORKERS = 2
RUNS_PER_SECOND = 4
BETWEEN = 2.0  # seconds from one deploy to the next
LONGEST = 60.0  # seconds after the last deploy until all runs have ended


def main() -> int:
    with server_and_record() as record:
        from tests.support.waiting import until

        crew = [start(0) for _ in range(WORKERS)]
        until(lambda: all(is_at_work(worker.pid) for worker in crew), 60)  # TERM would kill one that loads
        stop = threading.Event()
        load = threading.Thread(target=enqueue_until, args=(stop,))
        load.start()
        print("| deploy | seconds | runs under way | steps begun |\n|-:|-:|-:|-:|", flush=True)
        try:
            for release in range(1, DEPLOYS + 1):
                stop.wait(BETWEEN)
                deploy(release, crew, record)
        except BaseException:
            for worker in crew:
                worker.kill()
            raise
        finally:
            stop.set()
            load.join()
        return conclude(crew, record)


def start(release: int) -> subprocess.Popen[bytes]:
    from tests.benchmarks.crew import start_worker

    options = ("--slots=10", "--shutdown-timeout=1")
    return start_worker(*options, settings="tests.system.stress.worker_settings", STRESS_RELEASE=str(release))


def enqueue_until(stop: threading.Event) -> None:
    from django.db import connections

    from tests.system.stress.bodies import achanging, changing

    number = 0
    while not stop.wait(1 / RUNS_PER_SECOND):
        number += 1
        (achanging if number % 2 else changing).using(id=f"run-{number}").enqueue(f"run-{number}")
    connections.close_all()


def deploy(release: int, crew: list[subprocess.Popen[bytes]], record: Path) -> None:
    """Replace one worker after the other: the next stops when the new one is at work."""
    from tests.support.waiting import until

    started = time.monotonic()
    for place, old in enumerate(crew):
        old.send_signal(signal.SIGTERM)
        assert old.wait(60) == 0
        crew[place] = start(release)
        until(lambda place=place: is_at_work(crew[place].pid), 60)
    steps = record.read_text().count("begins")
    print(f"| {release} | {time.monotonic() - started:.1f} | {left()} | {steps} |", flush=True)


def is_at_work(pid: int) -> bool:
    from django_durable.models import Executor

    return Executor.objects.filter(pid=pid).exists()


def conclude(crew: list[subprocess.Popen[bytes]], record: Path) -> int:
    """Wait until all runs have ended, stop the workers, and print what went wrong."""
    from tests.benchmarks.crew import time_until

    seconds = time_until(lambda: left() == 0, LONGEST, 0.1)
    for worker in crew:
        worker.send_signal(signal.SIGTERM)
    for worker in crew:
        worker.wait(60)
    ids = {line.split()[1] for line in record.read_text().splitlines()}
    wrong = [id for id in sorted(ids) if not has_right_result(id)]
    again, steps = begun_again(record), begun(record)
    repeated = steps.total() - len(steps) - len(again)
    print("\n| runs | steps | stopped half-way and begun anew | last end after the last deploy |", end="")
    print(" failed runs | wrong results | finished steps begun again |\n|-:|-:|-:|-:|-:|-:|-:|")
    print(f"| {len(ids)} | {len(steps)} | {repeated} | {seconds:.1f} s |", end="")
    print(f" {failed()} | {len(wrong)} | {len(again)} |", *wrong, *again, sep="\n")
    return bool(failed() or wrong or again)


def has_right_result(id: str) -> bool:
    """Whether it returned what its steps gave."""
    from django_durable import retrieve

    run = retrieve(id)
    return run.status == "SUCCESS" and run.result() == list(recorded(id))


def begun_again(record: Path) -> list[str]:
    """Lines of the record that say that a step began after its result was recorded."""
    ends = {}
    found = []
    for line in record.read_text().splitlines():
        what, id, step, at = line.split()
        if id not in ends:
            ends[id] = {str(result): end for result, end in recorded(id).items()}
        if what == "begins" and float(at) > ends[id].get(step, float("inf")):
            found.append(line)
    return found


def recorded(id: str) -> dict[int | str, float]:
    """The results of the steps of a run, in order, and when each was recorded."""
    from django_durable import retrieve

    steps = [step for step in retrieve(id).steps() if step.name == "work"]
    return {step.value(): step.completed_at.timestamp() for step in steps}


if __name__ == "__main__":
    sys.exit(main())
