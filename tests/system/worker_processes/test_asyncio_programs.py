"""Random programs of plain asyncio take the same path after their worker is killed at any moment."""

import json
import time
from itertools import dropwhile
from random import Random

import pytest

from tests.support.sizes import draw_seeds
from tests.support.waiting import GLANCE
from tests.workflows.replay.asyncio_trials import Trials, choose_programs

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

LIFETIMES = (0.2, 1.5)  # the range of seconds for which a worker executes runs
KILLS = 3  # at least


class Killer:
    """Keeps one worker running, and replaces it with kill -9 at random moments."""

    def __init__(self, start):
        self.start = start
        self.random = Random(0)
        self.workers = []
        self.start_worker()

    def start_worker(self):
        options = "--format=json", "--poll-interval=0.05", "--no-scheduler"
        # A run in a long asyncio.sleep() is present at many kills, and would be blamed for them.
        settings = {"DURABLE_MAX_RECOVERY_ATTEMPTS": "10000"}
        # A timer starts over after a kill, unless a suspension has recorded it.
        settings["DURABLE_SUSPEND_AFTER"] = "0.3"
        self.workers.append(self.start(*options, **settings))
        self.workers[-1].executor()
        self.deadline = time.monotonic() + self.random.uniform(*LIFETIMES)

    def advance(self):
        time.sleep(GLANCE)
        if time.monotonic() >= self.deadline:
            assert self.workers[-1].is_running
            self.workers[-1].kill()
            self.start_worker()

    def list_warnings(self):
        return [line for worker in self.workers for line in read_log(worker) if is_warning(line)]


def read_log(worker):
    """Return a worker's complete lines, after the system check's warning about the short lease."""
    return dropwhile(lambda line: not line.startswith("{"), worker.lines.split("\n")[:-1])


def is_warning(line):
    if not line.startswith("{"):
        return True
    record = json.loads(line)
    return record["level"] not in ("DEBUG", "INFO") and record.get("event") != "recovery"


@pytest.mark.timeout(1800)
def test_programs_replay_exactly_although_their_workers_are_killed(start, tmp_path):
    killer = Killer(start)
    trials = Trials(tmp_path, killer.advance, killer.list_warnings)
    programs = choose_programs(draw_seeds(range(5000, 5025), thorough=100))
    # A fast machine can finish all the programs within one worker's lifetime.
    while len(killer.workers) <= KILLS:
        trials.check(programs)
