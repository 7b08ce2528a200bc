"""Lists the recorded durable calls of a run."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from django.db.models import Q

from django_durable.models.step import StepOutput
from django_durable.workflows.durable_call import Raised, at_once
from django_durable.workflows.history import read_step
from django_durable.workflows.replay import replayed
from django_durable.workflows.sync_and_async import perform, twin


@dataclass(frozen=True, slots=True)
class RecordedStep:
    """One durable call of a run. `number` is what `fork` and `rewind` take; `child` is a run that it started.

    `key` says which task made the call, or under which key, where the number alone does not tell.
    """

    using: str = field(repr=False)
    workflow_id: str
    number: int
    name: str
    key: str | None
    attempts: int
    failed: bool
    child: str | None
    started_at: datetime
    completed_at: datetime

    def value(self) -> Any:
        """Load the call's result: return its value, or raise its error."""
        return perform("value()", lambda: at_once(self._read))

    def _read(self) -> Any:
        found = replayed(read_step(self.workflow_id, self.number, self.using))
        return Raised(found.error) if isinstance(found, Raised) else found

    avalue = twin(value)


def read(workflow_id: str, using: str) -> list[RecordedStep]:
    """Return a run's recorded calls in order, without the timers that belong to them."""
    rows = StepOutput.objects.using(using).filter(workflow_id=workflow_id, step__gt=0)
    calls = (
        rows.exclude(name__startswith="durable.", name__endswith=".timer")
        .annotate(failed=Q(error__isnull=False))
        .order_by("step")
    )
    columns = ("step", "name", "key", "attempts", "failed", "child", "started_at", "completed_at")
    return [RecordedStep(using, workflow_id, *row) for row in calls.values_list(*columns)]
