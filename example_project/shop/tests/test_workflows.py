"""The shop's workflows, executed without a worker."""

from decimal import Decimal
from pathlib import Path
from unittest import mock

from django.core import mail
from django.db.models import Sum
from django.test import TestCase, override_settings

from django_durable import Snooze, Status, retrieve, sleep
from django_durable.exceptions import Fail
from django_durable.models import WorkflowStatus
from django_durable.testing import assert_replays, drain, fail_step
from shop import catalogue, imports, progress
from shop.models import CatalogueImport, ImportedRow, Order, Payment, Product, Stock
from shop.tests.utils import create_order, create_products
from shop.workflows import confirm, fulfil, import_catalogue, send_confirmation, ship

# To add the history of changed code, run the tests with DURABLE_SAVE_HISTORIES=1.
HISTORIES = Path(__file__).parent / "histories"


@override_settings(SHOP_GATEWAY_SECONDS=0)
class FulfilTests(TestCase):
    databases = {"default", "outside"}
    heathrow: Product

    @classmethod
    def setUpTestData(cls) -> None:
        cls.heathrow = create_products(minimum=10)[0]

    def fulfil(self, quantity: int = 1, card: str = Order.Card.WORKS) -> Order:
        order = create_order(self.heathrow, quantity, card)
        fulfil.using(id=order.workflow_id).enqueue(order.pk)
        drain()
        order.refresh_from_db()
        return order

    def on_hand(self) -> int:
        return Stock.objects.get(product=self.heathrow).on_hand

    def test_an_order_is_charged_shipped_and_confirmed(self) -> None:
        order = self.fulfil(quantity=3)
        assert order.state == Order.State.SHIPPED
        assert self.on_hand() == 7
        payment = Payment.objects.using("outside").get(order_number=order.number)
        assert payment.amount == order.total
        parcel = order.shipments.get()
        assert parcel.tracking_number in mail.outbox[0].body
        assert mail.outbox[0].subject == f"Your order {order.number} is on its way"
        assert_replays(order.workflow_id, HISTORIES / "shipped")

    def test_a_declined_card_releases_the_stock(self) -> None:
        order = self.fulfil(quantity=3, card=Order.Card.DECLINED)
        assert (order.state, order.note) == (Order.State.DECLINED, "the bank declined the card")
        assert self.on_hand() == 10
        assert order.movements.aggregate(sum=Sum("quantity"))["sum"] == 0
        assert not order.shipments.exists()
        assert "You have not been charged" in mail.outbox[0].body
        shown = progress.get_order_progress(order)
        assert (shown.state, shown.ended) == ("Declined", True)
        assert [stage.state for stage in shown.stages] == ["done", "failed", "done", "done", "done"]
        assert_replays(order.workflow_id, HISTORIES / "declined")

    def test_an_order_that_cannot_be_shipped_is_refunded(self) -> None:
        with fail_step(ship, OSError):
            order = self.fulfil(quantity=3)
        assert (order.state, self.on_hand()) == (Order.State.DECLINED, 10)
        payments = Payment.objects.using("outside").order_by("pk")
        assert [payment.amount for payment in payments] == [order.total, -order.total]

    def test_a_failed_email_undoes_nothing_and_can_be_retried(self) -> None:
        with fail_step(confirm, Fail):
            order = self.fulfil(quantity=3)
        run = retrieve(order.workflow_id)
        assert (run.status, run.follow_ups(), len(mail.outbox)) == (Status.SUCCEEDED, [], 0)

        retrieve(WorkflowStatus.objects.get(name=send_confirmation.name).pk).retry()
        drain()
        assert len(mail.outbox) == 1
        assert [stage.state for stage in progress.get_order_progress(order).stages] == ["done"] * 4

    def test_cancelling_just_after_shipping_keeps_the_payment(self) -> None:
        with mock.patch("shop.workflows.send_confirmation") as confirmation:
            confirmation.enqueue.side_effect = lambda order_id: sleep(3600)
            order = self.fulfil(quantity=3)
        run = retrieve(order.workflow_id)
        run.cancel()
        drain()
        order.refresh_from_db()
        assert [follow_up.status for follow_up in run.follow_ups()] == [Status.SUCCEEDED] * 2
        assert (order.state, self.on_hand()) == (Order.State.SHIPPED, 7)
        assert Payment.objects.using("outside").get().amount == order.total

    def outcome(self, order: Order) -> tuple[str, int, int, list[float], int]:
        """Return the order's state, its parcels, the stock, its payments as shares, and its emails."""
        order.refresh_from_db()
        shares = [
            float(each.amount / order.total) for each in Payment.objects.using("outside").order_by("pk")
        ]
        return order.state, order.shipments.count(), self.on_hand(), shares, len(mail.outbox)

    def test_a_declined_order_is_placed_again_once_if_its_run_is_resumed_or_forked(self) -> None:
        order = create_order(self.heathrow)
        run = fulfil.using(id=order.workflow_id).enqueue(order.pk)
        run.cancel()
        drain()
        for command in (run.resume, run.fork, run.fork):
            command()
            drain()
            assert self.outcome(order) == ("declined", 0, 9, [1], 2)
            assert progress.get_order_progress(order).state == "Declined"
            assert Order.objects.exclude(pk=order.pk).get().state == Order.State.SHIPPED

    def test_a_shipped_order_is_not_repeated_if_its_run_is_forked_or_rewound(self) -> None:
        order = self.fulfil()
        run = retrieve(order.workflow_id)
        for command in (run.fork, lambda: run.rewind(2)):
            command()
            drain()
            assert self.outcome(order) == ("shipped", 1, 9, [1], 1)
            assert progress.get_order_progress(order).state == "Shipped"

    def test_a_fork_that_overtakes_its_run_charges_and_ships_once(self) -> None:
        with mock.patch("shop.warehouse.ship", side_effect=Snooze(3600)):
            order = self.fulfil()
        run = retrieve(order.workflow_id)
        for command in (run.fork, run.cancel):
            command()
            drain()
            assert self.outcome(order) == ("shipped", 1, 9, [1], 1)

    def test_a_fork_of_a_refunded_order_ships_a_new_order_at_the_old_price(self) -> None:
        with fail_step(ship, OSError):
            order = self.fulfil()
        Product.objects.update(price=1000)
        fork = retrieve(order.workflow_id).fork()
        drain()
        new = Order.objects.exclude(pk=order.pk).get()
        assert fork.result() == f"placed again as {new.number}"
        assert (order.state, self.outcome(new)) == ("declined", ("shipped", 1, 9, [1, -1, 1], 2))
        assert "is being refunded" in mail.outbox[0].body

    def test_an_order_that_exceeds_the_stock_reserves_nothing(self) -> None:
        order = self.fulfil(quantity=11)
        assert order.note == "only 10 of LHR left, 11 ordered"
        assert not order.movements.exists()
        assert not Payment.objects.using("outside").exists()

    def test_a_retry_after_a_timeout_charges_once(self) -> None:
        order = self.fulfil(card=Order.Card.FLAKY)
        assert order.state == Order.State.SHIPPED
        assert Payment.objects.using("outside").get().requests == 2

    def test_a_product_without_stock_is_printed_to_order(self) -> None:
        Stock.objects.all().delete()
        assert self.fulfil().state == Order.State.SHIPPED


class ImportTests(TestCase):
    databases = {"default", "outside"}

    def test_every_row_of_the_file_becomes_a_print_once(self) -> None:
        catalogue_import = CatalogueImport.objects.create(
            version=catalogue.release(), rows_total=1203, chunk_size=500
        )
        run = import_catalogue.enqueue(catalogue_import.pk)
        drain()
        assert run.result() == 1203
        catalogue_import.refresh_from_db()
        assert catalogue_import.rows_done == 1203
        assert catalogue_import.finished_at is not None
        lines = ImportedRow.objects.order_by("line").values_list("line", "sku")
        assert list(lines) == [(line, row.sku) for line, row in enumerate(catalogue.rows()[:1203])]
        assert_replays(run, HISTORIES / "imported")

    def test_a_repeated_import_keeps_the_shops_prices(self) -> None:
        rows = catalogue.rows()[:3]
        imports.save_products(rows)
        Product.objects.filter(sku=rows[0].sku).update(price=99, name="old")
        imports.save_products(rows)
        product = Product.objects.get(sku=rows[0].sku)
        assert (product.price, product.name) == (Decimal(99), rows[0].name)

    def test_another_release_of_the_file_is_refused(self) -> None:
        catalogue_import = CatalogueImport.objects.create(version="19991231", rows_total=10)
        run = import_catalogue.enqueue(catalogue_import.pk)
        drain()
        with self.assertRaisesMessage(imports.CatalogueChanged, "19991231"):
            run.result()
