"""The cases about replays: the one in `drain()`, saved histories, and `durable_replay`."""

import io
import os
from collections.abc import Callable
from functools import partial
from pathlib import Path
from statistics import median

from django.core.management import call_command
from django.test import TestCase
from django.test.utils import setup_test_environment

from django_durable import recv, step, testing, workflow
from tests.benchmarks.breadth_project.tasks import query
from tests.benchmarks.breadth_project.timing import build_dicts, time_call

REPEATS = 3  # after a first one, which imports the code


@step
def ship(number: int, items: list[dict[str, object]]) -> dict[str, object]:
    query()
    return {"parcel": number, "items": len(items)}


@workflow
def ship_all(steps: int, waits: bool = False) -> None:
    for number in range(steps):
        ship(number, build_dicts(1))
    if waits:
        recv()


def time_in_tests(case: Callable[[int], float], steps: int) -> float:
    """Return the median of the times that a case reports in the transactions of several tests."""

    class Test(TestCase):
        def runTest(self) -> None:
            seconds.append(case(steps))

    setup_test_environment()
    seconds: list[float] = []
    for _ in range(REPEATS + 1):
        Test().debug()
    return median(seconds[1:])


def time_drain(steps: int, **options: bool) -> float:
    run = ship_all.enqueue(steps)
    seconds = time_call(partial(testing.drain, **options))
    assert run.status == "SUCCESS"
    return seconds


def time_saving(steps: int) -> float:
    run = ship_all.enqueue(steps)
    testing.drain(replay=False)
    os.environ["DURABLE_SAVE_HISTORIES"] = "1"
    seconds = time_call(testing.assert_replays, run, run.id)
    del os.environ["DURABLE_SAVE_HISTORIES"]
    assert any(Path(run.id).iterdir())
    return seconds


def time_saved_history(steps: int) -> float:
    time_saving(steps)
    run = ship_all.enqueue(steps)
    testing.drain(replay=False)
    return time_call(testing.assert_replays, run, next(Path().iterdir()))


def time_command(steps: int) -> float:
    ship_all.enqueue(steps, waits=True)
    testing.drain()
    output = io.StringIO()
    seconds = time_call(partial(call_command, "durable_replay", "--unfinished", stdout=output))
    assert output.getvalue().startswith("Checked 1 "), output.getvalue()
    return seconds


CASES: dict[str, Callable[[int], float]] = {
    "drain-replay": partial(time_in_tests, time_drain),
    "save-history": partial(time_in_tests, time_saving),
    "saved-history": partial(time_in_tests, time_saved_history),
    "replay-command": partial(time_in_tests, time_command),
    "no-replay": partial(time_in_tests, partial(time_drain, replay=False)),
}
