"""Tests for the support agent and the approval of refunds."""

from __future__ import annotations

import json
from importlib.util import find_spec
from unittest import skipUnless

from django.contrib.auth.models import User
from django.test import TestCase

from django_durable import get_event, send
from django_durable.testing import drain
from shop.models import Order, Payment
from shop.tests.utils import create_order, create_products


@skipUnless(find_spec("pydantic_ai"), "needs the extra pydantic-ai")
class SupportTests(TestCase):
    databases = {"default", "outside"}
    order: Order

    @classmethod
    def setUpTestData(cls) -> None:
        cls.order = create_order(create_products()[0])

    def ask(self, question: str) -> str:
        """Submit a question, and return the URL of the page with the answer."""
        response = self.client.post(f"{self.order.get_absolute_url()}question/", {"question": question})
        assert response.status_code == 302
        drain()
        return str(response["Location"])

    def values(self, url: str) -> list[dict[str, str]]:
        text = self.client.get(f"{url}events/").getvalue().decode()
        return [json.loads(line[6:]) for line in text.split("\n") if line.startswith("data: ")]

    def test_the_answer_is_streamed_to_the_page(self) -> None:
        url = self.ask("Where is my print?")
        self.assertContains(self.client.get(url), f'data-events="{url}events/"')
        values = self.values(url)
        assert values[0] == {"question": "Where is my print?"}
        answer = "".join(value.get("text", "") for value in values)
        assert answer.strip().endswith(f"Order {self.order.number} for €{self.order.total} is placed.")

    def test_a_refund_waits_for_a_person_in_the_admin(self) -> None:
        url = self.ask("My print arrived torn")
        run_id = url.rstrip("/").rpartition("/")[2]
        assert [call["tool"] for call in get_event(run_id, "approval")] == ["refund"]
        assert not Payment.objects.using("outside").exists()

        self.client.force_login(User.objects.create_superuser("admin"))
        send = f"/admin/durable/workflowstatus/{run_id}/send/"
        self.client.post(send, {"topic": "approval refund", "message": "true"})
        drain()
        assert Payment.objects.using("outside").get().amount == -self.order.total
        assert "have refunded" in "".join(value.get("text", "") for value in self.values(url))

    def test_the_customer_is_told_if_the_refund_is_refused(self) -> None:
        url = self.ask("My print arrived torn")
        send(url.rstrip("/").rpartition("/")[2], False, "approval refund")
        drain()
        values = self.values(url)
        assert [value.get("outcome") for value in values if "result" in value] == [None, "denied"]
        assert "can't refund" in "".join(value.get("text", "") for value in values)
        assert not Payment.objects.using("outside").exists()

    def test_other_runs_of_the_shop_have_no_such_page(self) -> None:
        assert self.client.get("/questions/order-1/").status_code == 404
        assert self.client.get("/questions/order-1/events/").status_code == 404
