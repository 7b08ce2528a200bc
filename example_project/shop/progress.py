"""Builds the progress display of an order from its recorded steps."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass

from django.http import HttpRequest

from django_durable import Handle, Status
from django_durable.models import StepOutput, WorkflowStatus
from shop.models import Order

ENDED = frozenset({Status.SUCCEEDED, Status.FAILED, Status.CANCELLED, Status.QUARANTINED})
IN_PROGRESS = frozenset({Status.RUNNING, Status.WAITING})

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
        return Progress("Unknown", "failed", True, [])
    # The order continues in a child that sends the email, or after a failure in the undo and the handler.
    children = WorkflowStatus.objects.filter(parent=workflow)
    runs = [workflow, *children, *(run.record for run in Handle(workflow.pk).follow_ups())]
    outputs = {output.name: output for output in StepOutput.objects.filter(workflow__in=runs)}
    workflow = next((run for run in runs if run.status not in ENDED), runs[-1])
    names = _stage_names(outputs)
    running = next((name for name in names if name not in outputs), None)
    if workflow.status not in IN_PROGRESS:
        running = None
    stages = [_stage(name, outputs.get(name), name == running) for name in names]
    if workflow.status == Status.SUCCEEDED:  # Show whether the order was shipped or declined.
        order.refresh_from_db(fields=["state"])
        return Progress(order.get_state_display(), order.tone, True, stages)
    return Progress(workflow.get_status_display(), _tone(workflow), workflow.status in ENDED, stages)


def is_import(request: HttpRequest, run_id: str) -> bool:
    """Return whether the run is an import. The progress of imports is public."""
    return run_id.startswith("import-")


def _stage_names(outputs: Mapping[str, StepOutput]) -> list[str]:
    failed = {name for name, output in outputs.items() if output.error is not None}
    if "decline" not in outputs and failed <= {"confirm"}:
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
