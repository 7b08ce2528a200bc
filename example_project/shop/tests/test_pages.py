"""Tests for the shop's views."""

import re

from django.contrib.auth.models import User
from django.core import mail
from django.http import HttpResponseBase
from django.test import TestCase

from django_durable import Status
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from shop import orders
from shop.models import CatalogueImport, Order, Product
from shop.tests.utils import create_order, create_products


class ShopTests(TestCase):
    databases = {"default", "outside"}
    heathrow: Product

    @classmethod
    def setUpTestData(cls) -> None:
        cls.heathrow = create_products()[0]

    def buy(self, **changes: object) -> HttpResponseBase:
        form = {"quantity": 2, "email": "ada@example.com", "card": "works", **changes}
        return self.client.post(self.heathrow.get_absolute_url(), form)

    def test_featured_products_are_listed_in_order(self) -> None:
        page = self.client.get("/")
        self.assertContains(page, "London Heathrow Airport")
        assert [product.code for product in page.context["page"]][:3] == ["LHR", "JFK", "HND"]

    def test_a_search_finds_by_code_name_and_town(self) -> None:
        for words, code in {"jfk": "JFK", "london heathrow": "LHR", "reykjavik": "KEF"}.items():
            with self.subTest(words):
                assert [found.code for found in self.client.get("/", {"q": words}).context["page"]] == [code]

    def test_a_search_for_a_null_character_is_an_empty_search(self) -> None:
        assert self.client.get("/", {"q": "\x00"}).status_code == 200

    def test_an_order_enqueues_its_workflow(self) -> None:
        response = self.buy()
        order = Order.objects.get()
        self.assertRedirects(response, order.get_absolute_url())
        assert order.total == 2 * self.heathrow.price
        workflow = WorkflowStatus.objects.get(pk=order.workflow_id)
        assert (workflow.name, workflow.queue, workflow.status) == ("shop.fulfil", "orders", Status.QUEUED)

    def read_token(self, path: str) -> dict[str, str]:
        return {"token": re.findall(r'name="token" value="(.+?)"', self.client.get(path).text)[0]}

    def test_a_form_that_is_submitted_again_places_no_second_order(self) -> None:
        token = self.read_token(self.heathrow.get_absolute_url())
        assert self.buy(**token)["Location"] == self.buy(**token)["Location"]
        assert (Order.objects.count(), WorkflowStatus.objects.count()) == (1, 1)
        self.buy(**token, quantity=3)  # The customer has gone back to order something else.
        self.buy(**self.read_token(self.heathrow.get_absolute_url()))
        assert Order.objects.count() == 3

    def test_a_form_that_is_submitted_again_starts_no_second_import_or_question(self) -> None:
        order = create_order(self.heathrow).get_absolute_url()
        for page, path in (("/imports/", "/imports/"), (order, f"{order}question/")):
            form = {**self.read_token(page), "question": "Where is it?"}
            assert self.client.post(path, form)["Location"] == self.client.post(path, form)["Location"]
        assert (CatalogueImport.objects.count(), WorkflowStatus.objects.count()) == (1, 2)

    def test_the_number_finds_the_order_and_its_run_in_the_admin(self) -> None:
        self.client.force_login(User.objects.create_superuser("admin"))
        order, _other = (orders.place_order("ada@example.com", "works", [(self.heathrow, 1)]) for _ in "12")
        for path, key in (("shop/order", order.pk), ("durable/workflowstatus", order.workflow_id)):
            for term in (order.number, f" {order.number.lower()} "):
                found = self.client.get(f"/admin/{path}/", {"q": term}).context["cl"].result_list
                assert [each.pk for each in found] == [key]

    def test_an_invalid_form_creates_no_order(self) -> None:
        for change in ({"quantity": 0}, {"quantity": 21}, {"email": "ada"}, {"card": "gold"}):
            with self.subTest(change):
                assert self.buy(**change).status_code == 200
        assert not Order.objects.exists()
        assert not WorkflowStatus.objects.exists()

    def test_an_order_shows_its_progress(self) -> None:
        order = orders.place_order("ada@example.com", "works", [(self.heathrow, 1)])
        page = self.client.get(order.get_absolute_url())
        self.assertContains(page, "Reserve the prints")
        self.assertContains(page, "Queued")
        data = self.client.get(f"{order.get_absolute_url()}progress.json").json()
        assert not data["ended"]
        assert {stage["state"] for stage in data["stages"]} == {"pending"}

    def test_an_order_whose_workflow_was_pruned_still_has_a_page(self) -> None:
        self.assertContains(
            self.client.get(create_order(self.heathrow).get_absolute_url()), "may have been pruned"
        )

    def test_repeated_requests_resend_the_confirmation_once(self) -> None:
        order = create_order(self.heathrow)
        order.state = Order.State.SHIPPED
        order.save()
        url = f"{order.get_absolute_url()}letter/"
        self.assertContains(self.client.get(order.get_absolute_url()), f'action="{url}"')
        token = self.read_token(order.get_absolute_url())
        for _ in range(2):
            self.assertContains(self.client.post(url, token, follow=True), "We will send the email")
            drain()
        [email] = mail.outbox
        assert email.to == ["ada@example.com"]

    def test_the_search_query_is_escaped(self) -> None:
        page = self.client.get("/", {"q": "<script>alert(1)</script>"})
        self.assertNotContains(page, "<script>alert")

    def test_staff_find_the_workflow_of_an_order_in_the_admin(self) -> None:
        self.client.force_login(User.objects.create_superuser("admin"))
        order = orders.place_order("ada@example.com", "works", [(self.heathrow, 1)])
        link = f"/admin/durable/workflowstatus/{order.workflow_id}/change/"
        self.assertContains(self.client.get(order.get_absolute_url()), f'href="{link}"')
        self.assertContains(self.client.get(link), "shop.fulfil")

    def test_an_import_enqueues_its_workflow(self) -> None:
        response = self.client.post("/imports/")
        catalogue_import = CatalogueImport.objects.get()
        self.assertRedirects(response, catalogue_import.get_absolute_url())
        assert WorkflowStatus.objects.get().pk == catalogue_import.workflow_id
        url = f"/runs/{catalogue_import.workflow_id}/"
        self.assertContains(self.client.get(catalogue_import.get_absolute_url()), f'data-run="{url}"')
        assert self.client.get(url).json()["label"] == "Queued"

    def test_only_import_runs_are_public(self) -> None:
        order = orders.place_order("ada@example.com", "works", [(self.heathrow, 1)])
        assert self.client.get(f"/runs/{order.workflow_id}/").status_code == 404

    def test_pages_forbid_inline_scripts_and_contain_none(self) -> None:
        order = orders.place_order("ada@example.com", "works", [(self.heathrow, 1)])
        for path in (
            "/",
            self.heathrow.get_absolute_url(),
            order.get_absolute_url(),
            "/orders/",
            "/imports/",
        ):
            with self.subTest(path):
                page = self.client.get(path)
                assert "default-src 'self'" in page.headers["Content-Security-Policy"]
                assert not re.search(r"<style|\sstyle=|\son\w+=|<script>", page.content.decode())
