"""The demo's orders and import, and their progress."""

from collections.abc import Sequence
from dataclasses import dataclass

from django.db.models import Q, QuerySet

from django_durable.models import WorkflowStatus
from shop.models import CatalogueImport, Order
from shop.progress import ENDED


@dataclass(frozen=True)
class Progress:
    """The numbers of finished orders and imported rows at one moment."""

    orders: int
    rows: int
    has_import_ended: bool


class Work:
    """The orders and the import that this demo enqueued."""

    def __init__(self, orders: Sequence[Order], catalogue_import: CatalogueImport) -> None:
        self.orders = orders
        self.catalogue_import = catalogue_import

    @property
    def workflow_ids(self) -> list[str]:
        return [*(order.workflow_id for order in self.orders), self.catalogue_import.workflow_id]

    def workflows(self) -> dict[str, WorkflowStatus]:
        """Return the runs of the orders and the import, with their children and follow-ups."""
        return {workflow.pk: workflow for workflow in self._runs()}

    def _runs(self) -> QuerySet[WorkflowStatus]:
        ids = self.workflow_ids
        runs: QuerySet[WorkflowStatus] = WorkflowStatus.objects.all()
        return runs.filter(Q(pk__in=ids) | Q(parent__in=ids) | Q(headers__follows__in=ids))

    def get_progress(self) -> Progress:
        unfinished = self._runs().exclude(status__in=ENDED).values_list("pk", "parent", "headers__follows")
        ended = set(self.workflow_ids) - {follows or parent or pk for pk, parent, follows in unfinished}
        rows = CatalogueImport.objects.values_list("rows_done", flat=True).get(pk=self.catalogue_import.pk)
        import_id = self.catalogue_import.workflow_id
        return Progress(len(ended - {import_id}), rows, import_id in ended)

    def is_done(self, progress: Progress) -> bool:
        return progress.has_import_ended and progress.orders == len(self.orders)

    def fraction(self, progress: Progress) -> float:
        """Return the overall progress from 0 to 1, giving the orders and the import equal weight."""
        return (progress.orders / len(self.orders) + progress.rows / self.catalogue_import.rows_total) / 2

    def describe(self, progress: Progress) -> str:
        total = self.catalogue_import.rows_total
        return f"orders {progress.orders}/{len(self.orders)}  rows {progress.rows:,}/{total:,}"
