"""Reports a run's progress to the project's pages, without its arguments or result."""

from dataclasses import asdict, dataclass
from typing import Any

from django_durable.core.states import BEGUN, FINAL, Status
from django_durable.core.validators import is_number
from django_durable.database import routing, statements
from django_durable.inspection.history import parse_percent
from django_durable.models import Event, WorkflowStatus
from django_durable.payloads import serializer
from django_durable.runs.caller_context import build_tenant_filter
from django_durable.workflows.calls.events import PROGRESS
from django_durable.workflows.calls.handle import Handle


@dataclass(frozen=True, slots=True, kw_only=True)
class RunProgress:
    """A run's status and progress, for display to a user.

    Attributes:
        id: The run's id.
        status: Its stored status.
        label: The status in words, such as "Queued".
        tone: A simplified status for styling: `"ahead"` (not started), `"running"`, `"done"` or `"failed"`.
        ended: Whether the run has ended.
        share: The completed fraction, from 0 to 1, or `None` if it is unknown.
        percent: The same as a whole number from 0 to 100.
        note: The run's progress, if it was reported as a string.
    """

    id: str
    status: str
    label: str
    tone: str
    ended: bool
    share: float | None = None
    note: str = ""

    @property
    def percent(self) -> int | None:
        return parse_percent(str(self.share))

    def as_json(self) -> dict[str, Any]:
        return {**asdict(self), "percent": self.percent}


def progress_of(run: str | Handle | WorkflowStatus) -> RunProgress | None:
    """Return the `RunProgress` of a run, or `None` if it doesn't exist or is another tenant's.

    Example::

        assert progress_of("order-42").label == "Queued"
    """
    row = run if isinstance(run, WorkflowStatus) else _row(Handle(run))
    if row is None:
        return None
    using = row._state.db if row._state.db in routing.aliases() else routing.current()  # never a replica
    event = Event.objects.using(using).filter(workflow_id=row.pk, key=PROGRESS).first()
    reported = None if event is None else serializer.decode(event.value, event.serialization)
    return RunProgress(
        id=row.pk,
        status=row.status,
        label=row.get_status_display(),
        tone=_tone(row.status),
        ended=row.status in FINAL,
        share=_share(row.status, reported),
        note=reported if isinstance(reported, str) else "",
    )


def _row(run: Handle) -> WorkflowStatus | None:
    if not statements.is_storable(run.id):
        return None
    runs = WorkflowStatus.objects.using(run.using).only("status")
    row: WorkflowStatus | None = runs.filter(build_tenant_filter(), pk=run.id).first()
    return row


def _share(status: str, reported: object) -> float | None:
    if status == Status.SUCCESS:
        return 1.0
    if not is_number(reported) or not 0 <= round(reported, 8) <= 1:
        return None
    return min(max(float(reported), 0.0), 1.0)


def _tone(status: str) -> str:
    if status == Status.SUCCESS:
        return "done"
    if status in FINAL:
        return "failed"
    return "running" if status in BEGUN else "ahead"
