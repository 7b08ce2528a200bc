"""Compares the starts that plain tasks have noted with the guarantees."""

from collections import Counter, defaultdict
from dataclasses import dataclass
from typing import NamedTuple

from django.db import connection

from django_durable import control
from django_durable.models import WorkflowStatus
from django_durable.payloads.errors import summary
from tests.system.stress.soak.checks import Verdict
from tests.system.stress.soak.evidence import Change, read_changes
from tests.system.stress.soak.task_bodies import STARTS

INTERRUPTIONS = ("TaskInterrupted", "StepProcessDied")
# The mark is committed before a task's first line, so a kill between the two fails a task that did nothing.
MARK_TO_START = 0.25  # seconds that this may take on a busy machine
READ_MARKS = "SELECT run, extract(epoch FROM at)::float8, pid FROM soak_mark ORDER BY at"


class Start(NamedTuple):
    executor: str
    was_interrupted: bool
    at: float


class Task(NamedTuple):
    id: str
    name: str
    work: str
    status: str
    error: str  # the name of its class
    attempt: int  # the last one
    starts: dict[int, list[Start]]  # by attempt
    claims: list[Change]


@dataclass
class TaskEvidence:
    once: list[Task]
    ordinary: list[Task]
    listed: set[str]  # the runs that the filter `was_interrupted` finds
    marks: dict[str, tuple[float, int]]  # when each task was last marked as begun, and by which worker
    kills: dict[int, float]  # when each worker was killed

    def interrupted(self) -> list[Task]:
        return [task for task in self.once if task.error in INTERRUPTIONS]

    def restarted(self) -> list[Task]:
        return [task for task in self.ordinary if any(len(each) > 1 for each in task.starts.values())]


def collect_tasks(enqueued: dict[str, tuple[bool, str]], kills: dict[int, float]) -> TaskEvidence:
    starts, claims = defaultdict(lambda: defaultdict(list)), defaultdict(list)
    for id, attempt, executor, was_interrupted, at in map(str.split, STARTS.read_text().splitlines()):
        starts[id][int(attempt)].append(Start(executor, was_interrupted == "True", float(at)))
    for change in read_changes():
        if change.new == "PENDING":
            claims[change.run].append(change)
    with connection.cursor() as cursor:
        cursor.execute(READ_MARKS)
        marks = {id: (at, pid) for id, at, pid in cursor.fetchall()}
    listed = {run.id for run in control.list_workflows(was_interrupted=True, limit=None)}
    found, runs = TaskEvidence([], [], listed, marks, kills), WorkflowStatus.objects.in_bulk(enqueued)
    for id, (is_at_most_once, work) in enqueued.items():
        run = runs.get(id) or WorkflowStatus(status="missing")
        error = summary(run.error).type.rpartition(".")[2] if run.status == "ERROR" else ""
        attempt = run.attempt + (run.status != "ERROR")  # The column counts those that have failed.
        task = Task(
            id, run.name.rpartition(".")[2], work, run.status, error, attempt, dict(starts[id]), claims[id]
        )
        (found.once if is_at_most_once else found.ordinary).append(task)
    return found


def endings(found: TaskEvidence) -> Verdict:
    tasks, interrupted = [*found.once, *found.ordinary], {task.id for task in found.interrupted()}
    faults = [
        f"{task.id} is {task.status} {task.error} after {len(task.starts)} attempts have started"
        for task in tasks
        if task.id not in interrupted and not (task.status == "SUCCESS" and task.attempt in task.starts)
    ]
    seen = f"{len(tasks):,} tasks, of which {len(found.once):,} have `at_most_once`"
    return Verdict("every task succeeds, unless `at_most_once` fails it", seen, faults)


def single_starts(found: TaskEvidence) -> Verdict:
    faults = [
        f"attempt {attempt} of {task.id} started {len(starts)} times"
        for task in found.once
        for attempt, starts in task.starts.items()
        if len(starts) > 1
    ]
    faults += [
        f"{task.id} got another attempt without an error of its own"
        for task in found.once
        if task.attempt > 1 and task.work != "fail at first"
    ]
    starts = sum(len(each) for task in found.once for each in task.starts.values())
    return Verdict("no attempt with `at_most_once` starts twice", f"{starts:,} starts", faults)


def interruptions(found: TaskEvidence) -> Verdict:
    faults, gaps = [], []
    for task in found.interrupted():
        if task.attempt in task.starts:
            continue
        marked_at, pid = found.marks.get(task.id, (0.0, 0))
        if pid in found.kills and abs(gap := found.kills[pid] - marked_at) < MARK_TO_START:
            gaps.append(f"{task.name} {gap * 1000:+.0f} ms")
        else:
            faults.append(
                f"{task.name} {task.id} failed unstarted; worker {pid} marked it at {marked_at:.6f}"
            )
    errors = Counter(task.error for task in found.interrupted())
    seen = ", ".join(f"{errors[name]:,} {name}" for name in INTERRUPTIONS)
    seen += f"; {len(gaps)} killed between mark and first line" + (f" ({', '.join(gaps)})" if gaps else "")
    return Verdict("a task that fails as interrupted had started", seen, faults)


def restarts(found: TaskEvidence) -> Verdict:
    faults = []
    for task in found.restarted():
        if task.id not in found.listed:
            cause = " (the server lost a claim)" if _has_lost_claim(task) else ""
            faults.append(f"{task.id} started again, but isn't listed{cause}")
        for starts in task.starts.values():
            faults += [
                f"{task.id} started again at {start.at:.6f} without `was_interrupted`"
                for start in [start for start in starts if not _is_superseded(start, task)][1:]
                if not start.was_interrupted
            ]
    seen = (
        f"{len(found.restarted()):,} restarted; {sum(t.id in found.listed for t in found.ordinary):,} listed"
    )
    return Verdict("every restart of an ordinary task is visible", seen, faults)


def _has_lost_claim(task: Task) -> bool:
    first = min(start.at for starts in task.starts.values() for start in starts)
    return all(claim.at > first for claim in task.claims)


def _is_superseded(start: Start, task: Task) -> bool:
    """Whether another worker had taken the task over. A worker that was frozen may start it even so."""
    owners = [claim.executor for claim in task.claims if claim.at <= start.at]
    return start.executor in owners and start.executor != owners[-1]


def hits(found: TaskEvidence) -> Verdict:
    """A run whose disruptions have missed the tasks proves nothing."""
    counts = {"interrupted": len(found.interrupted()), "restarted": len(found.restarted())}
    seen = ", ".join(f"{count:,} {name}" for name, count in counts.items())
    faults = [f"no task was {name}" for name, count in counts.items() if not count]
    return Verdict("the disruptions hit both kinds of task", seen, faults)


TASK_CHECKS = (endings, single_starts, interruptions, restarts)
