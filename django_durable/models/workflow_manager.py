"""Claims runs: each method of the manager sends one statement on its database."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from django.db import models

from django_durable.claimed_run import Run
from django_durable.database import statements
from django_durable.statuses import ACTIVE

if TYPE_CHECKING:
    from typing import Self

    from django_durable.models.workflow import WorkflowStatus

    BaseQuerySet = models.QuerySet[WorkflowStatus]
else:
    BaseQuerySet = models.QuerySet


class WorkflowQuerySet(BaseQuerySet):
    def active(self) -> Self:
        return self.filter(status__in=sorted(ACTIVE))


class WorkflowManager(models.Manager.from_queryset(WorkflowQuerySet)):  # type: ignore[misc]
    def claim_head(self, queue: str, slots: int, mine: Mapping[str, Any]) -> list[Run]:
        """Claim the first runs of a queue; claim none if anything could change their order."""
        return self._runs("update_claimed_from_front", {"queue": queue, "slots": slots, **mine})

    def claim_woken(self, queue: str, slots: int, mine: Mapping[str, Any]) -> list[Run]:
        """Claim waiting runs that are due; only this worker's own limits apply to them."""
        return self._runs("update_claimed_woken", {"queue": queue, "ahead": False, "slots": slots, **mine})

    def mark_claimed(self, params: Mapping[str, Any]) -> list[Run]:
        """Claim the planned runs that no other transaction has locked, and return them."""
        return self._runs("update_claimed_planned", params)

    def _runs(self, statement: str, params: Mapping[str, Any]) -> list[Run]:
        return [Run(*row) for row in statements.fetch(statement, params, self.db)]
