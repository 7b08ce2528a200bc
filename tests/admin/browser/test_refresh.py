"""A page that refreshes is current or says that it isn't, and loses nothing that an operator is doing."""

import re
import time
from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.utils import timezone

from django_durable import Status, control
from django_durable.admin.runs import detail
from django_durable.admin.runs.admin import RunAdmin
from django_durable.models import WorkflowStatus
from django_durable.templatetags import durable_admin
from tests.admin.browser.conftest import ADMIN
from tests.admin.runs import altered, run_in
from tests.support.waiting import until

expect = pytest.importorskip("playwright.sync_api", reason="needs the package playwright").expect
pytestmark = [pytest.mark.slow, pytest.mark.rotating("browser")]

RUNS = f"{ADMIN}workflowstatus/"


@pytest.fixture
def page(hands):
    hands.page.clock.install()
    yield hands.page
    hands.page.unroute_all(behavior="ignoreErrors")


def refresh_until(page, locator):
    """Let the page refresh until it shows something."""
    until(lambda: locator.first.is_visible() or page.clock.fast_forward(1000), 30)


def find_notice(page):
    return page.get_by_text("out of date").filter(visible=True)


def is_focused(locator):
    return locator.evaluate("node => node === document.activeElement")


def test_a_focused_tile_keeps_counting_and_keeps_the_focus(hands, page):
    hands.open(f"{ADMIN}?refresh=5")
    tile = page.locator("#durable-statuses a", has_text="Cancelled")
    count = int(tile.locator("strong").inner_text())
    tile.focus()
    run_in(Status.CANCELLED)
    refresh_until(page, tile.get_by_text(str(count + 1), exact=True))
    assert is_focused(tile)
    expect(find_notice(page)).to_have_count(0)


def test_an_open_traceback_stays_open_but_does_not_hold_up_the_page(hands, page):
    hands.open_run("booking-4713")
    page.get_by_text("Traceback", exact=True).click()
    attempts = page.locator("details.durable-attempts")
    attempts.locator("summary").click()
    outlook = page.locator("#durable-state").get_by_text(re.compile("next attempt", re.IGNORECASE))
    expect(outlook.first).to_be_visible()
    control.cancel("booking-4713")
    refresh_until(page, page.locator("#durable-status").get_by_text("Cancelled"))
    expect(outlook).to_have_count(0)
    expect(attempts).to_have_attribute("open", "")
    assert is_focused(attempts.locator("summary"))


def test_the_page_of_an_old_failure_follows_a_retry_and_the_focus_does_not_move_to_another_command(
    hands, page
):
    run = altered(run_in(Status.ERROR), completed_at=timezone.now() - timedelta(days=1))
    hands.open_run(run.id)
    page.get_by_role("button", name="Retry", exact=True).focus()
    control.retry(run.id)
    refresh_until(page, page.locator("#durable-status").get_by_text("Queued"))
    assert is_focused(page.locator("body"))


def test_selected_text_stays_and_the_page_says_so_until_it_has_caught_up(hands, page):
    run = run_in(Status.ENQUEUED)
    status = hands.open_run(run.id).page.locator(".durable-summary")
    status.select_text()
    control.cancel(run.id)
    refresh_until(page, find_notice(page))
    assert "Queued" in page.evaluate("getSelection().toString()")
    page.evaluate("getSelection().removeAllRanges()")
    refresh_until(page, status.get_by_text("Cancelled", exact=True))
    expect(find_notice(page)).to_have_count(0)


def test_a_typed_reason_survives_refreshes_and_even_the_end_of_its_request(hands, page):
    hands.open_run("question-1")
    page.get_by_text("Reject…").click()
    reason = page.get_by_label("Reason")
    reason.fill("It was used")
    control.set_attributes("question-1", {"mood": "patient"})
    refresh_until(page, page.get_by_text("patient"))
    assert is_focused(reason)
    expect(find_notice(page)).to_have_count(0)
    control.cancel("question-1")
    refresh_until(page, page.locator("#durable-status").get_by_text("Cancelled"))
    expect(find_notice(page)).to_be_visible()
    expect(reason).to_have_value("It was used")


USES = {
    "tick": lambda page: page.locator(".action-select").first.check(),
    "typed text": lambda page: (page.fill("#durable-search", "W-"), page.locator("#durable-search").blur()),
    "chosen action": lambda page: page.select_option("[name=action]", "retry"),
    "selection": lambda page: page.locator("#result_list code").first.select_text(),
    "keyboard": lambda page: page.locator("#result_list a").first.press("Tab"),
    "time range": lambda page: page.get_by_text("Time range").first.click(),
}


def test_a_list_that_is_in_use_is_not_reloaded_and_says_so(hands, page):
    for name, use in USES.items():
        hands.open(f"{RUNS}?refresh=5")
        page.evaluate("window.isOriginal = true")
        use(page)
        refresh_until(page, find_notice(page))
        assert page.evaluate("window.isOriginal"), name


def test_a_tick_during_a_slow_reload_is_kept(hands, page):
    hands.open(f"{RUNS}?refresh=5")
    box, reloads = page.locator(".action-select").first.bounding_box(), []
    page.route(
        "**/durable/**", lambda r: reloads.append(r) if r.request.is_navigation_request() else r.fallback()
    )
    with page.expect_event("requestfailed"):
        with page.expect_request(lambda request: request.is_navigation_request()):
            page.clock.fast_forward(6000)
        page.mouse.click(box["x"] + 3, box["y"] + 3)
    refresh_until(page, find_notice(page))
    expect(page.locator(".action-select").first).to_be_checked()


@pytest.mark.parametrize("address", ["workflowstatus/?refresh=1&q=id:late", "workflowstatus/late/change/"])
def test_a_refresh_does_not_abort_a_slow_command(hands, address, monkeypatch):
    def apply_slowly(*args):
        time.sleep(3)  # Three refreshes are due meanwhile.
        return apply_command(*args)

    apply_command = RunAdmin.apply_command
    monkeypatch.setattr(RunAdmin, "apply_command", apply_slowly)
    monkeypatch.setattr(detail, "REFRESH", 1)
    monkeypatch.setattr(durable_admin, "REFRESH", (0, 1))
    run_in(Status.DELAYED, id="late")
    page = hands.open(ADMIN + address).page
    with page.expect_response(lambda response: response.request.method == "POST"):
        page.get_by_role("button", name="Start now").click()
    page.wait_for_load_state()


def test_a_page_says_when_a_refresh_is_slow(hands, page):
    hands.open_run("booking-4713")
    page.route("**/durable/**", lambda route: None)
    with page.expect_request("**/durable/**"):
        page.clock.fast_forward(6000)
    page.clock.fast_forward(6000)
    expect(find_notice(page)).to_be_visible()


def test_a_page_whose_session_has_expired_says_so_and_leads_to_the_login(hands, page):
    hands.open_run("booking-4713")
    Session.objects.all().delete()
    refresh_until(page, find_notice(page))
    hands.click("link", "Reload")
    page.wait_for_url("**/login/**")


@pytest.mark.parametrize("address", ["", "workflowstatus/?q=later", "workflowstatus/later/change/"])
def test_a_page_that_the_browser_restores_catches_up_at_once(hands, address):
    run_in(Status.ENQUEUED, id="later", queue="rare")
    page = hands.open(ADMIN + address).page
    control.cancel("later")
    # Playwright turns off the cache that keeps whole pages for Back.
    with page.expect_request(page.url, timeout=2000):
        page.evaluate("dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }))")
    if address:
        expect(page.locator(".durable-chip", has_text="Cancelled").first).to_be_visible()


def tab_to(page, locator):
    """Press Tab until the focus is on an element."""
    page.wait_for_load_state()
    target = locator.first.element_handle()
    for _ in range(1000):  # The sidebar lists the workflows of all the tests.
        page.keyboard.press("Tab")
        if is_focused(target):
            return
    pytest.fail(f"The keyboard does not reach {locator}")


def press_enter(page):
    with page.expect_navigation():
        page.keyboard.press("Enter")


def test_an_operator_finds_and_cancels_runs_with_the_keyboard_alone(hands, page):
    for number in range(4):
        run_in(Status.ENQUEUED, id=f"parcel-{number}", attributes={"number": "W-00045"})
    hands.open(f"{ADMIN}?refresh=5")
    tab_to(page, page.get_by_label("Find a run"))
    page.keyboard.type("Order W-")
    with page.expect_response(page.url):
        page.clock.fast_forward(6000)
    page.keyboard.type("00045")
    press_enter(page)
    results = page.url
    tab_to(page, page.locator("#result_list a[href*='parcel-0']"))
    press_enter(page)

    tab_to(page, page.get_by_role("link", name="Cancel run"))
    control.set_attributes("parcel-0", {"mood": "patient"})
    refresh_until(page, page.get_by_text("patient"))
    press_enter(page)
    tab_to(page, page.locator(".durable-dialog button"))
    press_enter(page)
    hands.sees("1 run cancelled")

    page.goto(results)
    tab_to(page, page.get_by_role("link", name="5 s", exact=True))
    press_enter(page)
    tab_to(page, page.locator(".action-select[value='parcel-1']"))
    page.keyboard.press("Space")
    refresh_until(page, find_notice(page))
    tab_to(page, page.locator("[name=action]"))
    page.keyboard.type("Cancel")
    page.keyboard.press("Tab")
    press_enter(page)
    hands.sees("1 run cancelled")

    tab_to(page, page.locator(".durable-bar").get_by_role("link", name="Cancel"))
    refresh_until(page, find_notice(page))
    press_enter(page)
    tab_to(page, page.get_by_role("button", name="Cancel 2 runs"))
    press_enter(page)
    hands.sees("2 runs cancelled")
    assert not WorkflowStatus.objects.filter(pk__startswith="parcel-").active().exists()
