"""The queryset of the runs that are linked to a model instance, as returned by its `Runs` attribute."""

from django_durable.models.workflow import WorkflowQuerySet
from django_durable.runs import commands
from django_durable.workflows.calls.base import RunAddress
from django_durable.workflows.calls.commands import change_each


class RowRuns(WorkflowQuerySet):
    def delete(self) -> tuple[int, dict[str, int]]:
        """Delete the finished runs in this queryset, by the rules of `control.delete()`, and skip the others.

        Return the same counts as Django's `QuerySet.delete()`.
        """
        runs = [RunAddress(each, self.db) for each in self.values_list("pk", flat=True)]
        count = len(change_each(runs, commands.delete))
        return count, {self.model._meta.label: count} if count else {}

    delete.alters_data = True  # type: ignore[attr-defined]
