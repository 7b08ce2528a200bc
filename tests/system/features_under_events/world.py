"""One scenario: a server, its workers, and runs of every feature that are in the middle of their work."""

import os
import signal
import subprocess
import sys
from collections import Counter
from contextlib import suppress
from io import StringIO

import psutil
from django.core.management import CommandError
from django.db import connection

from django_durable import Status
from django_durable.models import Executor, WorkflowStatus
from tests.support.commands import call_confirmed
from tests.support.waiting import StillFalse, until
from tests.system.features_under_events import ledger, workflows
from tests.system.features_under_events.features import FEATURES

PATIENCE = float(os.environ.get("PATIENCE", 60))  # seconds; set it lower to see failures sooner
SLOTS = 50  # enough for all runs to wait at the gate


def comes_true(condition):
    """Wait for a condition, and return whether it came true."""
    try:
        return until(condition, PATIENCE, 0.1)
    except StillFalse:
        return False


def manage(*arguments):
    """Call a management command, and return its output or its error."""
    output = StringIO()
    try:
        call_confirmed(*arguments, stdout=output, stderr=output)
    except CommandError as error:
        return str(error)
    return output.getvalue()


def manage_deployed(*arguments, **environment):
    """Call a management command in a process with another version of the code."""
    command = [sys.executable, "-m", "django", *arguments]
    return subprocess.run(command, env=os.environ | environment, capture_output=True, text=True)


def has_exited(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


class World:
    def __init__(self, server):
        self.server = server
        self.workers = []
        self.may_fail = set()  # the ids of the runs that the event has given a reason to fail
        self.problems = []  # what went wrong for all features alike
        self.seen = {}  # the latest state of each run by its id, including runs that have been deleted

    def expect(self, condition, problem):
        if not comes_true(condition):
            self.problems.append(problem)

    def start_worker(self, *options, **environment):
        command = [sys.executable, "-m", "django", "run_queues", f"--slots={SLOTS}", "--shutdown-timeout=1"]
        with open(ledger.FOLDER / "log", "a") as log:
            worker = subprocess.Popen(
                [*command, *options],
                env=os.environ | environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        self.workers.append(worker)
        assert comes_true(Executor.objects.filter(pid=worker.pid).exists), "the worker did not start"

    def stop_workers(self, number=signal.SIGTERM, *, with_children=False):
        while self.workers:
            worker = self.workers.pop()
            with suppress(psutil.NoSuchProcess):
                family = psutil.Process(worker.pid).children(recursive=True) if with_children else []
                for process in [worker, *family]:
                    with suppress(psutil.NoSuchProcess):
                        process.send_signal(number)
            worker.wait(PATIENCE)

    def reconnect(self):
        connection.close()

    def refresh(self):
        """Return all runs that exist, apart from the bystanders."""
        runs = list(WorkflowStatus.objects.exclude(name__contains="bystander").order_by("created_at"))
        self.seen.update({run.id: run for run in runs})
        return runs

    def get_runs(self, feature=None):
        """Return the existing runs of one feature or of all, without their follow-ups."""
        features = [feature] if feature else FEATURES
        return [run for run in self.refresh() if any(each.owns(run) for each in features)]

    def start_features(self, options):
        """Start the runs, and wait until each has come as far as it can. Return their ids."""
        for feature in FEATURES:
            for undoable in feature.variants:
                feature.start(undoable, options)
        for feature in FEATURES:
            assert comes_true(lambda: self._has_stopped(feature)), f"{feature.name} did not start"  # noqa: B023
        first = [run.id for run in self.get_runs()]
        for feature in FEATURES:
            for undoable in feature.variants:
                feature.join(undoable, self)
        return first

    def _has_stopped(self, feature):
        begun = {run for run, what, _ in ledger.read() if what == "begin"}
        runs = [run for run in self.get_runs(feature) if feature.get_items(run)]
        return len(runs) >= len(feature.variants) and all(
            run.id in begun or run.completed_at or (feature.stops_before_the_gate and run.status == "WAITING")
            for run in runs
        )

    def check_no_restarts(self, apart_from=()):
        """Check that no run has begun its work twice."""
        starts = Counter(run for run, _ in ledger.find("begin") if run not in apart_from)
        self.problems += [f"{self.seen[id].name} {id} was restarted" for id in starts if starts[id] > 1]

    def check_bystanders(self):
        """Check that an unrelated run, timeout and schedule are not held up."""
        ticks = WorkflowStatus.objects.filter(name="scheduled bystander", status=Status.SUCCESS)
        before = list(ticks.values_list("id", flat=True))
        job = workflows.bystander.enqueue()
        late = workflows.bystander.using(timeout=1).enqueue(waits=True)
        self.expect(lambda: job.status == Status.SUCCESS, "an unrelated run was held up")
        self.expect(lambda: late.status == Status.CANCELLED, "an unrelated timeout was held up")
        self.expect(lambda: ticks.exclude(id__in=before).count() >= 2, "an unrelated schedule was held up")

    def settle(self, is_settled=lambda run: run.completed_at and not run.executor_id, meanwhile=lambda: None):
        """Open the gate, and wait until all runs have come to rest."""
        ledger.GATE.touch()

        def has_settled():
            meanwhile()
            runs = self.refresh()
            for feature in FEATURES:
                feature.unblock([run for run in runs if feature.owns(run)])
            return all(map(is_settled, self.refresh()))

        comes_true(has_settled)
