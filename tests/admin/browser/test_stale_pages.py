"""Pages that stay open while the server restarts, or while someone else works."""

import pytest

from django_durable import Status, control
from django_durable.models import Queue
from tests.admin.browser.conftest import ADMIN
from tests.admin.runs import run_in
from tests.support.waiting import until

expect = pytest.importorskip("playwright.sync_api", reason="needs the package playwright").expect
pytestmark = [pytest.mark.slow, pytest.mark.rotating("browser")]

FAULTS = {
    "bad gateway": lambda route: route.fulfill(status=502, body="Bad Gateway"),
    "no server": lambda route: route.abort("connectionrefused"),
    "maintenance page": lambda route: route.fulfill(status=200, body="Back soon"),
}


@pytest.mark.parametrize("address", ["?refresh=5", "queue/?refresh=5", "workflowstatus/waiting/change/"])
def test_a_refreshing_page_says_when_it_is_out_of_date_and_recovers(hands, address):
    Queue.objects.set("letters")
    run_in(Status.ENQUEUED, id="waiting", queue="letters")
    page = hands.page
    page.clock.install()
    hands.open(ADMIN + address)
    notice = page.get_by_text("This page is out of date")
    chip = page.locator("tr", has_text="letters").get_by_text("Paused", exact=True)
    paused = chip.or_(page.locator(".durable-reason", has_text="paused"))
    expect(notice).to_be_hidden()
    for fault in FAULTS.values():
        page.route("**/durable/**", fault)
        until(lambda: page.clock.fast_forward(6000) or notice.is_visible())  # A list may still be loading.
        page.unroute("**/durable/**")
        if fault is FAULTS["maintenance page"]:
            expect(paused).to_have_count(0)
            control.pause("letters")
        page.clock.fast_forward(6000)
        expect(notice).to_be_hidden(timeout=20_000)
        page.wait_for_timeout(500)  # A list begins to reload only now.
        page.wait_for_load_state("networkidle")
    expect(paused.first).to_be_visible(timeout=20_000)
    hands.complaints[:] = [text for text in hands.complaints if "Failed to load resource" not in text]


def test_a_form_that_is_reached_with_back_keeps_what_someone_else_has_saved(hands):
    Queue.objects.set("letters", concurrency=5)
    page = hands.open(f"{ADMIN}queue/letters/change/").page
    page.fill("#id_concurrency", "6")
    Queue.objects.set("letters", worker_concurrency=2)
    hands.click("button", "Save", exact=True)
    hands.sees("was changed successfully")
    page.go_back()
    page.fill("#id_concurrency", "5")
    Queue.objects.set("letters", concurrency=8)
    hands.click("button", "Save", exact=True)
    hands.sees("Someone else has changed this to “8”")
    hands.click("button", "Save", exact=True)
    hands.sees("was changed successfully")
    assert Queue.objects.values_list("concurrency", "worker_concurrency").get(pk="letters") == (5, 2)


def test_back_does_not_bring_back_a_value_that_someone_else_has_replaced(hands):
    Queue.objects.set("letters", concurrency=5)
    page = hands.open(f"{ADMIN}queue/letters/change/").page
    page.fill("#id_concurrency", "6")
    hands.click("button", "Save", exact=True)
    hands.sees("was changed successfully")
    Queue.objects.set("letters", concurrency=8)
    page.go_back()
    page.fill("#id_worker_concurrency", "2")
    hands.click("button", "Save", exact=True)
    hands.sees("was changed successfully")
    assert Queue.objects.values_list("concurrency", "worker_concurrency").get(pk="letters") == (8, 2)
