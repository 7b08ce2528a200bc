"""A customer uses the shop in Chromium, with a real server and a real worker."""

import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest

from tests.admin.browser.conftest import launch_chromium
from tests.example_project.project import MANAGE, Shop
from tests.support.waiting import until

pytestmark = [pytest.mark.slow, pytest.mark.rotating("browser")]

PATIENCE = 90  # seconds
PHONE = {"width": 375, "height": 700}
PREPARE = """
from django.core.management import call_command
from shop import imports

call_command("migrate", verbosity=0)
imports.stock_featured(10)
"""
# Sends the form several times at once, as impatient clicks on a slow connection do.
SUBMIT_TOGETHER = """form => Promise.all([1, 2, 3].map(
    async () => (await fetch(form.action, {method: "POST", body: new FormData(form)})).status
))"""


@contextmanager
def running(shop: Shop, *command: str) -> Iterator[None]:
    with (
        (shop.files / f"{command[0]}.log").open("w") as log,
        subprocess.Popen(
            [sys.executable, MANAGE, *command], stdout=log, stderr=log, env=shop.environ({})
        ) as process,
    ):
        try:
            yield
        finally:
            process.terminate()


def is_listening(port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture
def page(shop: Shop) -> Iterator[Any]:
    playwright = pytest.importorskip("playwright.sync_api", reason="needs the package playwright")
    shop.shell(PREPARE)
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    with (
        running(shop, "runserver", "--noreload", f"127.0.0.1:{port}"),
        running(shop, "run_queues", "--no-reload", "--no-scheduler"),
        playwright.sync_playwright() as started,
    ):
        browser = launch_chromium(started)
        page = browser.new_page(base_url=f"http://127.0.0.1:{port}", viewport=PHONE)
        page.set_default_timeout(PATIENCE * 1000)
        until(lambda: is_listening(port), PATIENCE)
        yield page
        browser.close()


def survive_bad_gateway(page: Any, pattern: str, button: str) -> None:
    """Click a button, and answer the next page's script with errors until it says that it is out of date."""
    page.route(pattern, lambda route: route.fulfill(status=502, body="<h1>Bad Gateway</h1>"))
    page.get_by_role("button", name=button).click()
    page.get_by_text("may be out of date").wait_for()
    page.unroute(pattern)
    page.get_by_text("may be out of date").wait_for(state="hidden")


def test_an_impatient_customer_on_a_bad_connection_is_charged_once(shop: Shop, page: Any) -> None:
    page.goto("/prints/EGLL/")
    page.get_by_label("Email").fill("ada@example.com")
    assert page.locator("form.form").evaluate(SUBMIT_TOGETHER) == [200] * 3
    page.get_by_role("button", name="Place the order").dblclick()
    page.wait_for_url("**/orders/*/")
    order = page.url
    page.go_back()
    page.get_by_role("button", name="Place the order").click()  # It is either the same form, or an empty one.
    page.goto(order)
    page.locator("[data-badge]", has_text="Shipped").wait_for()
    assert (shop.count("shop_order"), shop.count("shop_payment")) == (1, 1)

    page.get_by_role("button", name="Resend the email").click()
    page.get_by_text("We will send the email").wait_for()
    page.get_by_label("Your question").fill("My print arrived torn")
    assert page.locator("form.question").evaluate(SUBMIT_TOGETHER) == [200] * 3
    survive_bad_gateway(page, "**/events/", "Contact support")
    page.get_by_text("waiting for the shop's approval").wait_for()
    [(question,)] = shop.query("SELECT id FROM durable_workflow_status WHERE name = 'shop.support'")
    shop.shell(f"from django_durable import control; control.cancel({question!r})")
    page.get_by_text("Please ask again").wait_for()
    page.screenshot(path=shop.files / "question.png", full_page=True)
    with page.expect_response("**/events/"):  # Asking again is no fault, and repeats nothing.
        pass
    assert page.get_by_text("may be out of date").is_hidden()
    assert page.get_by_text("Please ask again").count() == 1
    shop.shell(f"from django_durable import control; control.resume({question!r})")
    page.get_by_text("waiting for the shop's approval").wait_for()
    assert page.get_by_text("Please ask again").count() == 0

    page.get_by_role("link", name="Your order").click()
    page.get_by_role("link", name="My print arrived torn").wait_for()
    assert page.evaluate("document.documentElement.scrollWidth") == PHONE["width"]
    page.screenshot(path=shop.files / "order.png", full_page=True)

    shop.shell("from django_durable import control; control.pause_workflows('shop.fulfil')")
    page.goto("/prints/EGLL/")
    page.get_by_label("Email").fill("ada@example.com")
    survive_bad_gateway(page, "**/progress.json", "Place the order")
    shop.shell(f"from django_durable import control; control.cancel('order-{page.url.split('/')[-2]}')")
    page.locator("[data-badge]", has_text="Declined").wait_for()
    page.screenshot(path=shop.files / "declined.png", full_page=True)
