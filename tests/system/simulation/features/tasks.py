"""Tasks of django.tasks. They query, fail, call steps without a record, and enqueue workflows.

Only a task's own errors use its attempts. A workflow enqueues its task once, and a task its workflow.
`task_finished` is sent at most once for each end.
"""

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from asgiref.sync import sync_to_async
from django.db import connection, transaction
from django.dispatch import receiver
from django.tasks.signals import task_finished

import django_durable as durable
from django_durable.core.states import FINAL
from django_durable.tasks import task
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.model import Run, State
from tests.system.simulation.programs import LONG, SHORT, Planned, Program
from tests.system.simulation.scheduler import Failure

MAX_ATTEMPTS = 2


@task(takes_context=True, max_attempts=MAX_ATTEMPTS, interval=SHORT)
def work(context, program):
    with programs.outside.get_family(Tasks).running(context.attempt):
        return [_perform(*operation) for operation in program]


@task(takes_context=True, max_attempts=MAX_ATTEMPTS, interval=SHORT)
async def awork(context, program):
    with programs.outside.get_family(Tasks).running(context.attempt):
        return [await sync_to_async(_perform)(*operation) for operation in program]


def _query(label: str) -> str:
    """Use the database for long enough that a fault may hit it."""
    with programs.attempting(label), connection.cursor() as cursor:
        cursor.execute("SELECT 1")
        programs.outside.pause(LONG)
        cursor.execute("SELECT 1")
    return label


def _raise(label: str) -> str:
    with programs.attempting(label) as (_, calls):
        if calls <= 1 + int(label[-1]) % MAX_ATTEMPTS:
            raise Planned(label)
    return label


def _call(label: str) -> str:
    return programs.slow.call(label)[0]


def _spawn(label: str) -> str:
    programs.workflow_for([]).using(queue=programs.CHILD_QUEUE).enqueue([["step", f"step of {label}"]])
    return label


def _perform(kind: str, label: str) -> str:
    return {"query": _query, "raise": _raise, "unrecorded": _call, "spawn": _spawn}[kind](label)


def _enqueue(label: str, program: Program) -> str:
    work.enqueue(program)
    return label


async def _aenqueue(label: str, program: Program) -> str:
    await work.aenqueue(program)
    return label


programs.OPERATIONS["task"] = _enqueue, _aenqueue
programs.FAILING.add("raise")


@receiver(task_finished)
def _on_finished(task_result, **_):
    programs.outside.get_family(Tasks).finished[task_result.id] += 1


class Tasks(Family):
    features = ("task",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.finished: Counter[str] = Counter()  # the signals
        self._ends: Counter[str] = Counter()  # including those that a failover has lost
        self._failures: Counter[str] = Counter()  # the errors of each task's own code
        self._rolled_back: list[Program] = []
        self.kinds += ["task"] * (self.rng.random() < 0.4)
        self.commands += [self.enqueue] * self.rng.choice([0, 1])

    def set_up(self) -> None:
        self.world.enqueue(*self._draw())
        self.world.span += 5

    def _draw(self) -> tuple[Any, Program]:
        rng, generator = self.rng, self.world.generator
        program = generator.program_of(rng.choice([[], ["unrecorded"], ["spawn"], ["spawn"]]))
        program += generator.program_of(rng.choice([["query"], ["query"], ["raise"], ["query", "raise"]]))
        return rng.choice([work, work, work, awork]), program

    def enqueue(self) -> None:
        """Enqueue as a view would, in a transaction that may roll back."""
        function, program = self._draw()
        self.scheduler.log(f"COMMAND: enqueue (task) {program}")
        with transaction.atomic():
            function.enqueue(program)
            self.scheduler.sleep(self.rng.choice([0, SHORT]))
            if self.rng.random() < 0.3:
                self._rolled_back.append(program)
                transaction.set_rollback(True)

    @contextmanager
    def running(self, attempt: int) -> Iterator[None]:
        """Surround an attempt of a task. Only an error of its own code may have used up an earlier one."""
        run = durable.workflow_id()
        if attempt > 1 + self._failures[run]:
            self.scheduler.fail(
                Failure(f"{run} is at attempt {attempt} after {self._failures[run]} failures")
            )
        try:
            yield
        except Planned:
            self._failures[run] += 1
            raise

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        for run in filter(_is_task, after.runs.values()):
            if run.program in self._rolled_back:
                yield f"{run.id} exists, although its enqueue was rolled back"
            if run.status in FINAL and run.status != before.get_status(run.id):
                self._ends[run.id] += 1
                if run.status == "ERROR" and self._failures[run.id] < MAX_ATTEMPTS:
                    yield f"{run.id} has failed with attempts left"
        for run in after.runs.values():
            if run.status == "SUCCESS" != before.get_status(run.id):
                yield from self._wrong_enqueues(run, after)

    def check_end(self) -> Iterator[str]:
        for run, signals in self.finished.items():
            if signals > self._ends[run]:
                yield f"task_finished was sent {signals} times for {self._ends[run]} ends of {run}"

    def _wrong_enqueues(self, run: Run, state: State) -> Iterator[str]:
        """A workflow enqueues its task once, and a task its workflow, however often they execute."""
        if any(self.model.commanded.values()) or "prune" in self.world.events:
            return
        for kind, label, *inner in programs.operations(run.program):
            if kind == "spawn":
                inner = [[["step", f"step of {label}"]]]
            elif kind != "task":
                continue
            if (count := sum([each.program] == inner for each in state.runs.values())) != 1:
                yield f"{label} of {run.id} has enqueued {count} runs"


def _is_task(run: Run) -> bool:
    return run.name.startswith(__name__)
