"""Runs the programs of `asyncio_programs.py`, sends them their messages, and shrinks those that fail.

The two files named `test_asyncio_programs.py` run random async workflows whose tasks race, time out and
cancel each other: in a worker, under `drain()`, and in workers that are killed. Each replay has to make the
same calls and see the same outcomes, in the same order. A program that fails is shrunk, and printed with the
first difference.

To try other programs, run `pytest tests/workflows/replay/test_asyncio_programs.py -k many` with these
environment variables:

    ASYNCIO_SEEDS=100:2100   a range of seeds, or a single one
    ASYNCIO_FAMILY=timers    restricts the constructs to one of the `FAMILIES` in `asyncio_programs.py`
    ASYNCIO_PROGRAM='{...}'  a program from a failure message, which is run once for each seed
    SHRINK_SECONDS=60        the seconds to spend on shrinking each kind of fault, 20 by default
"""

import os
import re
import time
from functools import partial
from itertools import islice
from uuid import uuid4

import pytest

from django_durable import Status, control, send
from django_durable.models import WorkflowStatus
from tests.support import shrinking
from tests.support.shrinking import Fault, Shrinker, walk
from tests.testapp.asyncio_workflows import LAST_TOPIC, get_label, get_seconds, read, run_program
from tests.testapp.models import Ledger
from tests.workflows.replay.asyncio_checks import find_faults, has_event, split_executions
from tests.workflows.replay.asyncio_programs import FLAGS, generate

AT_ONCE = 20  # runs; with many more, the load would decide the races, and not the programs' durations
LONGEST = 180  # seconds for one run, which may be killed several times on a busy machine

# The failures that programs make on purpose, and the effects of a busy machine.
EXPECTED_WARNINGS = re.compile(
    r"attempt 1 of 1: \S*(Step|FirstAttempt)Error|to be retried: .* in fail_once|blocked_loop"
    r"|Executing <.*> took [\d.]+ seconds"  # asyncio's own version of blocked_loop, in development mode
)


def choose_programs(seeds):
    """Return programs by seed: for `seeds`, unless the environment asks for others."""
    generate_in_family = partial(generate, family=os.environ.get("ASYNCIO_FAMILY", "all"))
    return shrinking.choose_programs(generate_in_family, seeds, "ASYNCIO_SEEDS", Trials.variable)


class Trial:
    """One run of a program."""

    def __init__(self, program, folder):
        self.id = uuid4().hex
        self.journal = folder / f"{self.id}.jsonl"
        self.journal.touch()
        self.run = run_program.using(id=self.id).enqueue(str(self.journal), program)
        self.began = time.monotonic()
        messages = [node for node in walk(program) if node["kind"] == "message"]
        self.early = {get_label(node): get_seconds(node) for node in messages if not node.get("is_late")}
        self.late = {get_label(node) for node in messages if node.get("is_late")} | {LAST_TOPIC}

    @property
    def age(self):
        return time.monotonic() - self.began

    def send_messages(self, status):
        """Send the early messages that are due, and a late one if the run was suspended waiting for it."""
        topics = [topic for topic, seconds in self.early.items() if seconds <= self.age]
        if status == Status.WAITING:
            topics += islice((topic for topic in self.list_interrupted_calls() if topic in self.late), 1)
        for topic in topics:
            send(self.id, topic, topic)
            self.early.pop(topic, None)
            self.late.discard(topic)

    def list_interrupted_calls(self):
        executions = split_executions(read(self.journal))
        ended = [each for each in executions if has_event(each, "is suspended")]
        return [entry.label for entry in ended[-1] if entry.event == "is called"] if ended else []

    def judge(self, status):
        """Return the run's faults. The dry run adds one more execution to its journal."""
        faults = []
        if status == Status.SUCCESS:
            replay = control.replay(self.id)
            problems = [] if replay.fits else [replay.divergence]
            faults += [Fault("the dry run doesn't fit", problem) for problem in problems]
        elif status == Status.ERROR:
            faults.append(Fault("the run fails", str(self.run.record.error)[:500]))
        else:
            control.cancel(self.id, cascade=True)
            last = "; ".join(map(str, read(self.journal)[-5:]))
            faults.append(Fault("the run doesn't end", f"it is {status} after: {last}"))
        rows = Ledger.objects.filter(run_id=self.id).values_list("step", flat=True)
        return [*find_faults(read(self.journal), rows), *faults]


class Trials(Shrinker):
    """Runs programs, several at a time.

    `advance()` lets runs make progress for a moment. `list_warnings()` returns all that were logged so far.
    """

    variable = "ASYNCIO_PROGRAM"
    flags = FLAGS

    def __init__(self, folder, advance, list_warnings):
        self.folder = folder
        self.advance = advance
        self.list_warnings = list_warnings

    def check(self, programs):
        print(f"The journals are in {self.folder}")
        super().check(programs)
        if warnings := self.list_unexpected_warnings():
            pytest.fail("\n".join(["These warnings name no run:", *warnings[:10]]), pytrace=False)

    def run(self, programs):
        """Return a list of faults for each program."""
        unstarted, active, faults = iter(programs), {}, {}
        while True:
            for program in islice(unstarted, AT_ONCE - len(active)):
                trial = Trial(program, self.folder)
                active[trial.id], faults[trial.id] = trial, []
                trial.send_messages(Status.ENQUEUED)
            if not active:
                break
            self.advance()
            for run_id, status in WorkflowStatus.objects.filter(pk__in=active).values_list("id", "status"):
                if status in (Status.SUCCESS, Status.ERROR) or active[run_id].age > LONGEST:
                    faults[run_id] += active.pop(run_id).judge(status)
                else:
                    active[run_id].send_messages(status)
        for warning in self.list_unexpected_warnings():
            for run_id in faults.keys() & re.findall(r"[0-9a-f]{32}", warning):
                faults[run_id].append(Fault("a warning is logged", warning[:500]))
        return list(faults.values())

    def list_unexpected_warnings(self):
        return [warning for warning in self.list_warnings() if not EXPECTED_WARNINGS.search(warning)]
