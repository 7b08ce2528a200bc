"""Helpers that perform one side of a race: a claim, a command or a write."""

from typing import Any
from uuid import UUID, uuid4

from django_durable import control
from django_durable.core.run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    Outcome,
    Quarantined,
    Released,
    Run,
)
from django_durable.database import statements
from django_durable.models import Queue, StepOutput, WorkflowStatus
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Ending, Write
from tests.support.worker_jobs import claim_ready, submit
from tests.testapp.workflows import echo

USING = "default"
ANYBODY = {"version": None, "newest": True, "skipped": None, "paused": None}
ENDINGS: dict[str, Outcome] = {
    "complete": Completed("1"),
    "fail": Failed("{}"),
    "cancel": Cancelled("{}"),
    "park": Quarantined("{}"),
    "defer": Deferred(60.0, failures=1),
}


def claim(queue: str = "default", slots: int = 10) -> list[Run]:
    """As another worker would, in a transaction of its own."""
    return claim_ready(slots, queue)


def claim_the_head(slots: int = 10) -> list[Run]:
    """The claim's one statement, so that the caller can hold its transaction open."""
    mine = {"executor": uuid4(), "token": uuid4(), **ANYBODY}
    return WorkflowStatus.objects.db_manager(USING).claim("default", mine).take_first(slots) or []


def running(workflow_id: str = "w", queue: str = "default") -> Run:
    Queue.objects.get_or_create(name=queue)
    echo.using(id=workflow_id, queue=queue).enqueue()
    (run,) = claim(queue)
    return run


def write(write: Write) -> Any:
    """Return the answer of a write, or False if the execution was superseded."""
    return submit(Writer(USING), write).answer or False


def end(run: Run, how: str) -> bool:
    return write(Ending(run.fence, ENDINGS[how]))


def checkpoint(run: Run, step: int = 1) -> bool:
    return write(Checkpoint(run.id, run.token, step, "step", "1", None, "json"))


def release(run: Run) -> bool:
    return write(Ending(run.fence, Released(is_unstarted=False)))


def owner(run: Run) -> UUID:
    executor: UUID = WorkflowStatus.objects.values_list("executor_id", flat=True).get(pk=run.id)
    return executor


def recover(executor: UUID) -> list[tuple[Any, ...]]:
    lost = {"executor": executor, "batch": 100, "max_claims": 101, "refused": []}
    lost |= {"quarantined": [], "crash_records": "{}"}
    return statements.fetch("update_runs_of_crashed", lost, USING)


def cancel(workflow_id: str = "w") -> None:
    control.handle(workflow_id).cancel(reason="not wanted")


def status(workflow_id: str = "w") -> str:
    return str(WorkflowStatus.objects.values_list("status", flat=True).get(pk=workflow_id))


def as_it_stands(workflow_id: str = "w") -> tuple[Any, ...]:
    """Every column of the run and of its checkpoints."""
    run = WorkflowStatus.objects.filter(pk=workflow_id).values().get()
    return run, *StepOutput.objects.filter(workflow_id=workflow_id).order_by("step").values()
