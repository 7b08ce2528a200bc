"""Tests that the demo's checks detect lost and duplicated work."""

import tempfile
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from unittest.mock import Mock
from uuid import uuid4

from django.core.management import call_command
from django.db import transaction
from django.db.models import F, Model, QuerySet
from django.test import TransactionTestCase, override_settings

from django_durable.models import StepOutput, WorkflowStatus
from shop import orders
from shop.demo import checks, customers
from shop.demo.kill import Kill
from shop.demo.results import Results
from shop.demo.work import Work
from shop.models import BodyRun, ImportedRow, Order, Payment, Shipment, Stock, StockMovement
from shop.tests.utils import create_products

DAY = timedelta(days=1)


@override_settings(SHOP_GATEWAY_SECONDS=0)
class CheckTests(TransactionTestCase):
    """Process a few orders and a small import, and then corrupt the results in various ways."""

    databases = {"default", "outside"}

    def setUp(self) -> None:
        self.mail_folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        backend = "django.core.mail.backends.filebased.EmailBackend"
        mailers = {"default": {"BACKEND": backend, "OPTIONS": {"file_path": self.mail_folder}}}
        self.enterContext(override_settings(SHOP_LETTERS=self.mail_folder, MAILERS=mailers))
        prints = create_products(minimum=50)
        placed = [orders.place_order("ada@example.com", card, [(prints[0], 2)]) for card in Order.Card]
        self.work = Work([*placed, *customers.place_orders(3, prints)], orders.start_import(rows=1200))
        self.first = placed[0]
        call_command("run_queues", "--burst", "--slots", "4", verbosity=0)

    def failed_checks(self) -> set[str]:
        """Return the titles of the checks that fail."""
        found = checks.check_work(Results(self.work))
        return {finding.title for finding in found if finding.problems}

    def test_correct_results_pass_and_each_corruption_is_detected(self) -> None:
        assert self.failed_checks() == set()
        cases: list[tuple[str, Callable[[], object], set[str]]] = [
            ("parcel lost", self.shipments().delete, {"parcels"}),
            ("parcel duplicated", lambda: copy(self.shipments()), {"parcels"}),
            ("row lost", ImportedRow.objects.filter(line=700).delete, {"rows"}),
            ("row duplicated", lambda: copy(ImportedRow.objects.filter(line=3)), {"rows"}),
            ("reservation lost", self.movements().delete, {"stock"}),
            ("reservation duplicated", lambda: copy(self.movements()), {"stock"}),
            ("stock miscounted", lambda: self.stock().update(on_hand=F("on_hand") - 1), {"stock"}),
            ("charge lost", self.payments().delete, {"charges"}),
            ("charge duplicated", lambda: copy(self.payments(), idempotency_key="another"), {"charges"}),
            ("order undone", lambda: self.orders().update(state=Order.State.PLACED), {"orders"}),
            ("probe missed a step", BodyRun.objects.filter(step="refund").delete, {"bodies"}),
            ("record lost", self.records().delete, {"steps"}),
            ("ran again after its record", lambda: self.run_again(DAY), {"steps", "bodies"}),
            ("ran twice without a crash", lambda: self.run_again(-DAY), {"bodies"}),
            ("ran twice after a crash", lambda: self.run_again(-DAY, claims=2), set()),
        ]
        for name, tamper, expected in cases:
            with self.subTest(name), transaction.atomic():
                tamper()
                assert self.failed_checks() == expected
                transaction.set_rollback(True)
        next(self.mail_folder.iterdir()).unlink()
        assert self.failed_checks() == {"emails"}

    def test_each_run_of_a_killed_worker_must_be_finished_by_it_or_taken_over(self) -> None:
        runs = WorkflowStatus.objects.filter(pk=self.first.workflow_id)
        run, results = runs.get(), Results(self.work)
        assert run.started_at is not None
        assert run.last_executor is not None
        kill = Kill(Mock(), run.started_at + DAY, {run.pk: run.last_executor})
        assert not checks.check_takeover(results, kill).problems
        runs.update(last_executor=uuid4())
        assert checks.check_takeover(results, kill).problems
        runs.update(started_at=kill.at + DAY)
        assert not checks.check_takeover(results, kill).problems

    def orders(self) -> QuerySet[Order]:
        return Order.objects.filter(pk=self.first.pk)

    def shipments(self) -> QuerySet[Shipment]:
        return Shipment.objects.filter(order=self.first)

    def movements(self) -> QuerySet[StockMovement]:
        return StockMovement.objects.filter(order=self.first)

    def stock(self) -> QuerySet[Stock]:
        return Stock.objects.filter(product__iata="LHR")

    def payments(self) -> QuerySet[Payment]:
        return Payment.objects.filter(order_number=self.first.number)

    def records(self) -> QuerySet[StepOutput]:
        return StepOutput.objects.filter(workflow_id=self.first.workflow_id, name="ship")

    def run_again(self, offset: timedelta, claims: int = 1) -> None:
        """Log a second execution of `ship`, at an offset from the first."""
        run = BodyRun.objects.get(workflow_id=self.first.workflow_id, step="ship")
        copy(BodyRun.objects.filter(pk=run.pk), began_at=run.began_at + offset)
        WorkflowStatus.objects.filter(pk=self.first.workflow_id).update(claims=claims)


def copy(rows: QuerySet[Model], **changes: object) -> None:
    """Insert a copy of the only row in `rows`."""
    row = rows.get()
    row.pk = None
    row._state.adding = True
    for name, value in changes.items():
        setattr(row, name, value)
    row.save()
