"""The queryset that `Runs` gives a row."""

from __future__ import annotations

from django_durable.models.workflow import WorkflowQuerySet
from django_durable.runs import commands


class RowRuns(WorkflowQuerySet):
    def delete(self) -> tuple[int, dict[str, int]]:
        """Delete the runs that `control.delete()` allows. Django would also delete unfinished ones."""
        ids = list(self.values_list("pk", flat=True))
        count = len(commands.delete(ids, using=self.db))
        return count, {self.model._meta.label: count} if count else {}

    delete.alters_data = True  # type: ignore[attr-defined]
