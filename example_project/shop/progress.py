"""Builds the progress display of an order from its recorded steps, and lists its questions."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass

from django.http import HttpRequest

from django_durable import Handle, Status
from django_durable.models import StepOutput, WorkflowStatus
from shop.models import Order

ENDED = frozenset({Status.SUCCEEDED, Status.FAILED, Status.CANCELLED, Status.QUARANTINED})
IN_PROGRESS = frozenset({Status.RUNNING, Status.WAITING})

NO_ANSWER = "Sorry, we couldn't answer this question. Please ask again."

TITLES = {
    "reserve": "Reserve the prints",
    "charge": "Charge the card",
    "ship": "Ship the parcel",
    "release": "Release the prints",
    "decline": "Close the order",
    "confirm": "Send the email",
}


@dataclass(frozen=True)
class Stage:
    """A step as the customer sees it. `state` is "done", "failed", "running" or "pending"."""

    name: str
    title: str
    state: str
    note: str = ""


@dataclass(frozen=True)
class Progress:
    """An order's progress. `state` is the label of its run's status, or of the order's final state."""

    state: str
    tone: str
    ended: bool
    stages: list[Stage]

    def as_json(self) -> dict[str, object]:
        return asdict(self)


def get_order_progress(order: Order) -> Progress:
    """Return the order's progress, with its finished, running and pending stages."""
    workflow = WorkflowStatus.objects.filter(pk=order.workflow_id).first()
    if workflow is None:
        return Progress(order.get_state_display(), order.tone, True, [])
    # The order continues in a child that sends the email, or after a failure in the undo and the handler.
    children = WorkflowStatus.objects.filter(parent=workflow)
    runs = [workflow, *children, *(run.record for run in Handle(workflow.pk).follow_ups())]
    outputs = {output.name: output for output in StepOutput.objects.filter(workflow__in=runs)}
    workflow = next((run for run in runs if run.status not in ENDED), runs[-1])
    order.refresh_from_db(fields=["state"])
    names = _stage_names(order, outputs)
    running = next((name for name in names if name not in outputs), None)
    if workflow.status not in IN_PROGRESS:
        running = None
    stages = [_stage(name, outputs.get(name), name == running) for name in names]
    if workflow.status in ENDED and order.state != Order.State.PLACED:
        stages = [stage for stage in stages if stage.state != "pending"]
        return Progress(order.get_state_display(), order.tone, True, stages)
    return Progress(workflow.get_status_display(), _tone(workflow), workflow.status in ENDED, stages)


@dataclass(frozen=True)
class Question:
    """A question to support. Until its run has ended, it has neither an answer nor an apology."""

    run_id: str
    order_id: int
    text: str
    answer: str
    apology: str


def get_question(run_id: str) -> Question:
    run = Handle[str](run_id)
    status, arguments = run.status, run.arguments()
    answer = run.result() if status == Status.SUCCEEDED else ""
    apology = NO_ANSWER if status in ENDED and not answer else ""
    return Question(run_id, arguments["order_id"], arguments["question"], answer, apology)


def list_questions(order: Order) -> list[Question]:
    """Return the latest questions about an order, newest first."""
    return [
        get_question(pk) for pk in order.runs.filter(name="shop.support").values_list("pk", flat=True)[:10]
    ]


def is_import(request: HttpRequest, run_id: str) -> bool:
    """Return whether the run is an import. The progress of imports is public."""
    return run_id.startswith("import-")


def _stage_names(order: Order, outputs: Mapping[str, StepOutput]) -> list[str]:
    if order.state != Order.State.DECLINED:
        return ["reserve", "charge", "ship", "confirm"]
    charged = ["charge", "release"] if "charge" in outputs or "release" in outputs else []
    return ["reserve", *charged, "decline", "confirm"]


def _stage(name: str, output: StepOutput | None, running: bool) -> Stage:
    if output is None:
        return Stage(name, TITLES[name], "running" if running else "pending")
    duration = (output.completed_at - output.started_at).total_seconds() * 1000
    attempts = f", {output.attempts} attempts" if output.attempts > 1 else ""
    return Stage(
        name, TITLES[name], "failed" if output.error is not None else "done", f"{duration:,.0f} ms{attempts}"
    )


def _tone(workflow: WorkflowStatus) -> str:
    if workflow.status == Status.SUCCEEDED:
        return "done"
    if workflow.status in ENDED:
        return "failed"
    return "running" if workflow.status in IN_PROGRESS else "pending"
