"""Tests for the support agent and the approval of refunds."""

import json
from importlib.util import find_spec
from unittest import skipUnless

from django.test import TestCase, override_settings

from django_durable import get_event, retrieve, send
from django_durable.testing import drain
from shop import gateway
from shop.models import Order, Payment
from shop.tests.utils import create_order, create_products


@skipUnless(find_spec("pydantic_ai"), "needs the extra pydantic-ai")
@override_settings(SHOP_GATEWAY_SECONDS=0)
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
        return [json.loads(line[6:]) for line in text.split("\n") if line.startswith("data: {")]

    def test_the_answer_is_streamed_to_the_page(self) -> None:
        url = self.ask("Where is my print?")
        self.assertContains(self.client.get(url), f'data-events="{url}events/"')
        values = self.values(url)
        assert values[0] == {"question": "Where is my print?"}
        answer = "".join(value.get("text", "") for value in values)
        assert answer.strip().endswith(f"Order {self.order.number} for €{self.order.total} is placed.")

    def test_a_browser_that_reconnects_gets_only_what_it_has_missed(self) -> None:
        url = f"{self.ask('Where is my print?')}events/"

        def read(last_id: str) -> list[bytes]:
            return self.client.get(url, headers={"Last-Event-ID": last_id}).getvalue().split(b"\n\n")

        comment, *events = read("")
        assert events[1].startswith(b"id: 2\n")
        assert read("2") == [comment, *events[2:]]
        assert read("-1") == read("two") == [comment, *events]

    def decide(self, run_id: str, answer: bool) -> None:
        (call,) = get_event(run_id, "approval")
        assert call["tool"] == "refund"
        send(run_id, answer, f"approval {call['id']}")
        drain()

    def approve_refund(self) -> str:
        """Ask for a refund, approve it, and return the answer."""
        run_id = self.ask("My print arrived torn").split("/")[-2]
        self.decide(run_id, True)
        return str(retrieve(run_id).result())

    def test_a_shipped_order_is_refunded_once(self) -> None:
        gateway.charge(self.order.number, self.order.total, self.order.card, idempotency_key="key")
        Order.objects.update(state=Order.State.SHIPPED)
        assert "have refunded" in self.approve_refund()
        assert "already been refunded" in self.approve_refund()
        amounts = Payment.objects.using("outside").order_by("pk").values_list("amount", flat=True)
        assert list(amounts) == [self.order.total, -self.order.total]
        page = self.client.get(self.order.get_absolute_url())
        self.assertContains(page, "<dt>Refunded</dt>")
        self.assertContains(page, "My print arrived torn", count=3)  # once as the placeholder

    def test_an_order_that_was_never_charged_is_not_refunded(self) -> None:
        assert "hasn't been shipped" in self.approve_refund()
        Order.objects.update(state=Order.State.DECLINED)
        assert "nothing to refund" in self.approve_refund()
        assert not Payment.objects.using("outside").exists()

    def test_the_customer_is_told_if_the_run_is_cancelled(self) -> None:
        url = self.ask("My print arrived torn")
        retrieve(url.split("/")[-2]).cancel()
        assert "Please ask again" in self.client.get(f"{url}events/").getvalue().decode()
        self.assertContains(self.client.get(self.order.get_absolute_url()), "Please ask again")

    def test_the_customer_is_told_if_the_refund_is_refused(self) -> None:
        url = self.ask("My print arrived torn")
        self.decide(url.split("/")[-2], False)
        values = self.values(url)
        assert [value.get("outcome") for value in values if "result" in value] == [None, "denied"]
        assert "can't refund" in "".join(value.get("text", "") for value in values)
        assert not Payment.objects.using("outside").exists()

    def test_other_runs_of_the_shop_have_no_such_page(self) -> None:
        assert self.client.get("/questions/order-1/").status_code == 404
        assert self.client.get("/questions/order-1/events/").status_code == 404
