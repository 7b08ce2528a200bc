"""The shop's own actions in the admin."""

from __future__ import annotations

from decimal import Decimal

from django.contrib.auth.models import User
from django.test import TestCase

from django_durable.testing import crash_at, drain
from shop.models import Product
from shop.tests.shelves import window
from shop.workflows import add_a_tenth


class PriceTests(TestCase):
    def test_the_selected_prices_rise_once_although_the_worker_crashes(self) -> None:
        first, second = window()[:2]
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
