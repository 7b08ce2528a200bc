"""Plays programs side by side in one worker, in rounds of an hour. A round ends when all runs are waiting."""

import json
import time
from collections import Counter
from contextlib import suppress
from io import StringIO
from itertools import count, islice

from django.core.management import call_command
from django.db.models import Q
from django.db.models.functions import Now

from django_durable import Status, control, retrieve, send
from django_durable.database.notifications import notify_workers
from django_durable.exceptions import TransitionRefused
from django_durable.models import Event, StreamEntry, WorkflowStatus
from django_durable.payloads.errors import summary
from django_durable.testing import shift
from tests.support.commands import read_trends
from tests.support.shrinking import Fault, Shrinker
from tests.system.random_programs.grammar import FLAGS, OUTAGES, RETRIES
from tests.system.random_programs.oracle import Ending, Facts, Oracle, walk
from tests.system.random_programs.workflows import HOUR, World, get_root, worlds
from tests.testapp.models import Ledger

AT_ONCE = 150  # programs
GLANCE = 0.03  # seconds
PATIENCE = 40  # seconds without any progress after which the runs that are still executing are taken to hang
MAX_ROUNDS = 150
MAX_RETRIES = 12
LATER = 4  # rounds
ENDED = (Status.SUCCESS, Status.ERROR, Status.CANCELLED)

_numbers = count(1)


def cancel(runs, **options):
    with suppress(TransitionRefused):  # They may have ended.
        control.cancel(runs, **options)


class Trial:
    """One run of a program, and the operator who looks after it."""

    def __init__(self, program, folder):
        self.program = program
        self.folder = folder
        self.event = program["event"]
        self.root = f"p{next(_numbers)}"
        self.world = worlds[self.root] = World(self.event)
        self.run = retrieve(get_root(program).enqueue(self.root, program).id)
        self.ids = [self.run.id]
        self.sent = set()
        self.retries = 0
        self.rounds_to_wait = LATER if self.event.endswith("later") else 0
        self.has_acted = False
        self.faults = []

    @property
    def runs(self):
        return WorkflowStatus.objects.filter(Q(pk__startswith=self.ids[0]) | Q(pk__startswith=self.ids[-1]))

    def interrupt(self):
        """Cancel or pause the run in the middle of its work."""
        if self.has_acted or self.event not in ("cancel", "resume", "pause"):
            return
        if sum(entry.event == "is called" for entry in self.world.journal) < self.program["moment"]:
            return
        self.has_acted = True
        if self.event == "pause":
            control.pause_workflows(self.run.record.name)
            time.sleep(0.1)
            control.unpause_workflows(self.run.record.name)
        else:
            cancel(self.run, cascade=self.event == "cancel")

    def act(self, status):
        """Do what the event calls for at the end of a round. Return whether the run is to go on."""
        if status in (Status.ERROR, Status.DELAYED) and self.event in OUTAGES:
            return self.retry(status)
        if status == Status.CANCELLED and self.event == "resume":
            return bool(control.resume(self.run))
        if status == Status.SUCCESS and self.event in ("fork", "rewind") and not self.has_acted:
            self.go_back()
            return True
        if status == Status.WAITING and self.event == "import" and not self.has_acted:
            self.export_and_import()
        return status not in ENDED

    def retry(self, status):
        if self.rounds_to_wait:
            self.rounds_to_wait -= 1
            return True
        if self.retries == (MAX_RETRIES if self.event in RETRIES else 1):
            return False
        if self.event in RETRIES and self.world.is_down:
            self.cancel_slow_children()
            self.world.is_down = False
        self.retries += 1
        self.world.note("is retried", value=summary(self.run.record.error).type)
        if status == Status.DELAYED:
            control.set_delay(self.run, delay=0)
        elif self.run.follow_ups():
            self.world.note("is refused a retry")  # Its steps have been undone.
            return False
        else:
            self.world.note("is retried by hand")
            self.retry_interrupted_tasks()
            self.run.retry()
        return True

    def retry_interrupted_tasks(self):
        """A parent's retry leaves these alone, so the manual says to name them first."""
        for task in self.runs.filter(status=Status.ERROR, name__endswith="once_task"):
            if summary(task.error).type.endswith("TaskInterrupted"):
                retrieve(task.id).retry()

    def cancel_slow_children(self):
        """Cancel the children that the run has timed out on, or was still waiting for."""
        paths = {f"{path}/child" for node, path in walk(self.program, self.root) if "is_cancelled" in node}
        ids = {entry.run for entry in self.world.journal if entry.path in paths}
        cancel([run.id for run in self.runs.filter(pk__in=ids, parent=self.run.id)])

    def go_back(self):
        self.has_acted = True
        number = self.program["moment"]
        for call in self.run.steps():
            if call.number < number and call.name.endswith("_step") and not call.failed:
                self.world.note("is kept", call.value())
        if self.event == "rewind":
            self.run.rewind(to_step=number)
        else:
            self.run = self.run.fork(from_step=number)
            self.ids.append(self.run.id)

    def export_and_import(self):
        self.has_acted = True
        document = StringIO()
        call_command("durable_runs", "export", self.run.id, stdout=document)
        file = self.folder / "run.json"
        file.write_text(document.getvalue())
        self.run.cancel(cascade=False)  # Only this run is replaced by its copy.
        self.run.delete()
        call_command("durable_runs", "import", str(file), stdout=StringIO())
        self.run.resume()

    def send_messages(self, has_ended):
        for event, path, run_id, needs_service in list(self.world.journal):
            is_withheld = needs_service and self.world.is_down and not has_ended
            if event == "awaits" and (run_id, path) not in self.sent and not is_withheld:
                self.sent.add((run_id, path))
                send(run_id, path, path)

    def give_up(self):
        stuck = self.runs.exclude(status__in=ENDED)
        self.faults.append(Fault("a run doesn't end", str(dict(stuck.values_list("id", "status")))))
        cancel([run.id for run in stuck])

    def judge(self):
        runs = list(self.runs)
        status = self.run.status
        endings = {run.id: Ending(run.status, summary(run.error).type if run.error else "") for run in runs}
        children = [run for run in runs if run.status == Status.SUCCESS and run.name.endswith("_child")]
        successes = Counter(retrieve(run.id).arguments()["path"] for run in children)
        writes = Counter(Ledger.objects.filter(run_id=self.root).values_list("step", flat=True))
        for model in (StreamEntry, Event):
            writes.update(json.loads(row.value) for row in model.objects.filter(workflow__in=runs))
        result = self.run.result() if status == Status.SUCCESS else None
        facts = Facts(status.value, result, self.retries, self.world.journal, endings, successes, writes)
        return self.faults or list(Oracle(self.program, self.root, facts).find_faults())


def check_trends():
    """The trends can be read from any history, and give no impossible figures."""
    rows = read_trends("--period=week")["jobs"]
    counted = sum(row[period]["runs"] or 0 for row in rows for period in ("current", "previous"))
    assert counted <= WorkflowStatus.objects.count()
    assert all((row["current"]["working_total"] or 0) >= 0 for row in rows)


class Trials(Shrinker):
    variable = "PROGRAM"
    flags = FLAGS
    tries = 2
    candidates = 25

    def __init__(self, folder):
        self.folder = folder
        self.hanging = set()  # the ids of runs that may ignore even a cancel
        self.retries = []  # how many each program has needed

    def list_reductions(self, program):
        return [each for each in super().list_reductions(program) if each["kind"] == "program"]

    def run(self, programs):
        unstarted = iter(programs)
        faults = []
        while trials := [Trial(program, self.folder) for program in islice(unstarted, AT_ONCE)]:
            self.play(trials)
            faults += [trial.judge() for trial in trials]
            self.retries += [trial.retries for trial in trials]
            check_trends()
            control.delete(list(WorkflowStatus.objects.values_list("pk", flat=True)))
        return faults

    def play(self, trials):
        active = trials
        for _ in range(MAX_ROUNDS):
            self.settle(trials)
            statuses = dict(WorkflowStatus.objects.values_list("id", "status"))
            active = [trial for trial in active if not trial.faults and trial.act(statuses[trial.run.id])]
            for trial in trials:
                trial.send_messages(has_ended=trial not in active)
            self.settle(trials)
            if not (active or WorkflowStatus.objects.exclude(status__in=ENDED).exists()):
                return
            shift(HOUR)
            notify_workers("default")
        for trial in trials:
            if trial.runs.exclude(status__in=ENDED).exists():
                trial.give_up()

    def settle(self, trials):
        """Wait until no run has anything to do before time passes or the operator acts."""
        is_due = Q(status=Status.WAITING, wake_at__lte=Now()) | Q(
            status=Status.DELAYED, delay_until__lte=Now()
        )
        busy = WorkflowStatus.objects.filter(is_due | Q(status=Status.ENQUEUED) | Q(executor__isnull=False))
        deadlines = {}
        while ids := set(busy.values_list("pk", flat=True)) - self.hanging:
            time.sleep(GLANCE)
            progress = sum(len(trial.world.journal) for trial in trials)
            has_stalled = time.monotonic() > deadlines.setdefault(progress, time.monotonic() + PATIENCE)
            for trial in trials:
                trial.interrupt()
                if has_stalled and trial.runs.filter(pk__in=ids).exists():
                    trial.give_up()
            if has_stalled:
                self.hanging |= ids
