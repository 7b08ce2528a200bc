"""The shop's own actions in the admin."""

from decimal import Decimal
from unittest.mock import patch

from django.contrib.auth.models import User
from django.db.models import Sum
from django.test import TestCase

from django_durable import Snooze, Status
from django_durable.testing import crash_at, drain
from shop import orders, warehouse
from shop.models import Order, Payment, Product, Stock
from shop.tests.utils import create_products
from shop.workflows import add_a_tenth


class PriceTests(TestCase):
    def test_the_selected_prices_rise_once_although_the_worker_crashes(self) -> None:
        first, second = create_products()[:2]
        Product.objects.update(price=Decimal("19.99"))
        self.client.force_login(User.objects.create_superuser("admin"))
        form = {"action": "shop.raise_prices", "_selected_action": [first.pk, second.pk]}
        self.client.post("/admin/shop/product/", form)
        with crash_at(add_a_tenth, when="after"):
            drain()
        raised = Product.objects.exclude(price=Decimal("19.99"))
        assert dict(raised.values_list("pk", "price")) == dict.fromkeys(
            [first.pk, second.pk], Decimal("21.99")
        )


class OrderTests(TestCase):
    databases = {"default", "outside"}

    def test_deleting_a_paid_order_cancels_its_run_which_is_then_undone(self) -> None:
        product = create_products()[0]
        on_hand = Stock.objects.get(product=product).on_hand
        order = orders.place_order("ada@example.com", Order.Card.WORKS, [(product, 2)])
        with patch.object(warehouse, "ship", side_effect=Snooze(3600)):
            drain()
        self.client.force_login(User.objects.create_superuser("admin"))
        page = self.client.get(f"/admin/shop/order/{order.pk}/change/")
        self.assertContains(page, f"/admin/durable/workflowstatus/{order.workflow_id}/change/")
        assert Payment.objects.using("outside").count() == 1

        self.client.post(f"/admin/shop/order/{order.pk}/delete/", {"post": "yes"})
        drain()
        assert [run.status for run in order.runs] == [Status.SUCCEEDED, Status.SUCCEEDED, Status.CANCELLED]
        assert Payment.objects.using("outside").aggregate(total=Sum("amount")) == {"total": 0}
        assert Stock.objects.get(product=product).on_hand == on_hand
