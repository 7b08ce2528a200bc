"""Loads the rows and emails that the demo's workflows have produced."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from django.conf import settings
from django.db.models import Count, F, Max, Min, Q, Sum

from django_durable.models import StepOutput, WorkflowStatus
from shop.demo.kill import Kill
from shop.demo.work import Work
from shop.models import BodyRun, ImportedRow, Order, OrderLine, Payment, Shipment, Stock, StockMovement

ORDER_HEADER = re.compile(rb"^X-Order: (\S+)", re.MULTILINE)


class StepKey(NamedTuple):
    """Identifies a step of an order or an import. `part` numbers the calls of the same step from 0."""

    workflow_id: str
    step: str
    part: int


class Results:
    """The data that the checks examine, grouped by order or by step."""

    def __init__(self, work: Work) -> None:
        pks = [order.pk for order in work.orders]
        self.work = work
        self.workflows = work.workflows()
        self.orders = Order.objects.in_bulk(pks)
        self.ordered = _count_pairs(OrderLine.objects.filter(order__in=pks))
        self.reserved = _count_pairs(StockMovement.objects.filter(order__in=pks, reason="reservation"))
        self.released = _count_pairs(StockMovement.objects.filter(order__in=pks, reason="release"))
        self.shipped = Counter(Shipment.objects.filter(order__in=pks).values_list("order", flat=True))
        self.payments = self._payments()
        self.records = self._records()
        self.body_runs = self._body_runs()

    def interrupted_runs(self, kill: Kill) -> dict[str, WorkflowStatus]:
        """Return the runs that were in the killed worker, including any left by an earlier demo."""
        found: dict[str, WorkflowStatus] = WorkflowStatus.objects.in_bulk(kill.run_ids)
        return found

    def _payments(self) -> dict[str, list[Payment]]:
        found = defaultdict(list)
        for payment in Payment.objects.filter(order_number__in=[order.number for order in self.work.orders]):
            found[payment.order_number].append(payment)
        return found

    def _records(self) -> dict[StepKey, list[StepOutput]]:
        """Return the recorded steps. Those of children and follow-ups are listed under the order's run."""
        found: dict[StepKey, list[StepOutput]] = defaultdict(list)
        parts = Counter[tuple[str, str]]()
        steps = StepOutput.objects.filter(workflow__in=self.workflows, child__isnull=True)
        for output in steps.exclude(name__startswith="durable.").order_by("workflow_id", "step"):
            name = (self._get_root_id(output.workflow_id), output.name)
            found[StepKey(*name, parts[name])].append(output)
            parts[name] += 1
        return found

    def _body_runs(self) -> dict[StepKey, list[BodyRun]]:
        """Return the executions that the probe has logged, under the same keys as the records."""
        parts = {(row.workflow_id, row.step): key.part for key, rows in self.records.items() for row in rows}
        found = defaultdict(list)
        for run in BodyRun.objects.filter(workflow_id__in=self.workflows).order_by("began_at"):
            part = parts.get((run.workflow_id, run.part), 0)
            found[StepKey(self._get_root_id(run.workflow_id), run.step, part)].append(run)
        return found

    def _get_root_id(self, run_id: str) -> str:
        run = self.workflows[run_id]
        return str(run.headers.get("follows") or run.parent_id or run.pk)

    def imported(self) -> dict[str, int]:
        """Return the total and distinct numbers of imported rows, and the first and last line numbers."""
        return ImportedRow.objects.filter(catalogue_import=self.work.catalogue_import).aggregate(
            rows=Count("*"), distinct=Count("line", distinct=True), first=Min("line"), last=Max("line")
        )

    def find_stock_mismatches(self) -> list[str]:
        """Describe each product whose stock level differs from the sum of its movements."""
        expected = Sum("product__movements__quantity", filter=Q(product__movements__from_shelf=True))
        wrong = Stock.objects.annotate(expected=expected).exclude(on_hand=F("expected"))
        return [f"{stock.product_id}: {stock.on_hand} in stock, expected {stock.expected}" for stock in wrong]

    def count_emails(self) -> Counter[str]:
        """Count the sent emails by order number."""
        began = min(order.created_at for order in self.work.orders).timestamp()
        files = (
            file for file in Path(settings.SHOP_LETTERS).glob("*.log") if file.stat().st_mtime >= began - 1
        )
        return Counter(
            number.decode() for file in files for number in ORDER_HEADER.findall(file.read_bytes())
        )


def _count_pairs(rows: Iterable[OrderLine] | Iterable[StockMovement]) -> Counter[tuple[int, int]]:
    """Count the rows for each pair of order and product."""
    return Counter((row.order_id, row.product_id) for row in rows if row.order_id is not None)
