"""A progress page updates in a real browser until the run ends, without inline scripts."""

import shutil
from datetime import timedelta

import pytest
from django.db import connections
from django.http import HttpResponse
from django.template import Context, Template
from django.urls import path

from django_durable import control, set_event, sleep, workflow
from django_durable.testing import drain, shift
from django_durable.views import RunView

playwright = pytest.importorskip("playwright.sync_api", reason="needs the package playwright")
CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)
ALONE = ["--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(CHROMIUM is None, reason="needs a Chromium on the path"),
    pytest.mark.django_db(transaction=True),
    pytest.mark.urls(__name__),
    pytest.mark.rotating("browser"),
]

PAGE = """{% load static durable %}<!doctype html><title>Run</title>
{% url "run" run as events %}{% run_progress run events %}
<script src="{% static 'django_durable/run_progress.js' %}" defer></script>"""


def page(request, run_id):
    html = Template(PAGE).render(Context({"run": run_id}))
    return HttpResponse(html, headers={"Content-Security-Policy": "default-src 'self'"})


urlpatterns = [
    path("page/<str:run_id>/", page),
    path("runs/<str:run_id>/", RunView.as_view(may_see=lambda request, run_id: True), name="run"),
]


@pytest.fixture
def browser(monkeypatch):
    monkeypatch.setenv("DJANGO_ALLOW_ASYNC_UNSAFE", "yes")  # Playwright keeps this thread
    with playwright.sync_playwright() as started:
        browser = started.chromium.launch(executable_path=CHROMIUM, args=ALONE)
        yield browser
        browser.close()
        connections.close_all()  # those of the event loop, which ends here


def test_the_progress_page_updates_until_the_run_ends(browser, live_server):
    @workflow(name="browsed.load")
    def load():
        set_event("progress", 0.4)
        sleep(timedelta(hours=1))

    run = load.enqueue()
    shown = browser.new_page()
    shown.goto(f"{live_server.url}/page/{run.id}/")
    state, bar = shown.locator(".durable-state"), shown.get_by_role("progressbar")
    playwright.expect(state).to_have_text("Queued")
    drain()
    playwright.expect(state).to_have_text("Waiting")
    playwright.expect(bar).to_have_attribute("value", "40")
    shift(timedelta(hours=2))
    drain()
    playwright.expect(state).to_have_text("Succeeded")
    playwright.expect(state).to_have_attribute("data-tone", "done")
    playwright.expect(bar).to_have_attribute("value", "100")


def test_the_progress_bar_says_when_it_is_out_of_date_and_recovers(browser, live_server):
    run = workflow(name="browsed.export")(lambda: None).enqueue()
    shown = browser.new_page()
    shown.goto(f"{live_server.url}/page/{run.id}/")
    notice = shown.get_by_text("Out of date")
    for fault in (lambda route: route.fulfill(status=502), lambda route: route.abort("connectionrefused")):
        with shown.expect_request("**/runs/**"):  # The end of a good response is no fault.
            pass
        assert notice.is_hidden()
        shown.route("**/runs/**", fault)
        playwright.expect(notice).to_be_visible(timeout=20_000)
        shown.unroute("**/runs/**")
        playwright.expect(notice).to_be_hidden(timeout=20_000)
    drain()
    playwright.expect(shown.locator(".durable-state")).to_have_text("Succeeded", timeout=20_000)


@pytest.mark.parametrize("is_open_before", [True, False])
def test_the_progress_bar_follows_a_run_that_is_cancelled_and_resumed(browser, live_server, is_open_before):
    run = workflow(name="browsed.export")(lambda: None).enqueue()
    if not is_open_before:
        run.cancel()
    shown = browser.new_page()
    shown.add_init_script(
        "ends = []; addEventListener('durable:ended', (end) => ends.push(end.detail.label))"
    )
    shown.goto(f"{live_server.url}/page/{run.id}/")
    state = shown.locator(".durable-state")
    if is_open_before:
        run.cancel()
    playwright.expect(state).to_have_text("Cancelled", timeout=20_000)
    control.resume(run)
    playwright.expect(state).to_have_text("Queued", timeout=20_000)
    playwright.expect(shown.get_by_role("progressbar")).to_be_visible()
    drain()
    playwright.expect(state).to_have_text("Succeeded", timeout=20_000)
    assert shown.evaluate("ends") == ["Cancelled"] * is_open_before + ["Succeeded"]


def test_the_progress_bar_says_when_the_server_does_not_answer(browser, live_server):
    run = workflow(name="browsed.export")(lambda: None).enqueue()
    shown = browser.new_page()
    shown.clock.install()
    shown.route("**/runs/**", lambda route: None)
    shown.goto(f"{live_server.url}/page/{run.id}/")
    shown.clock.fast_forward(21_000)
    playwright.expect(shown.get_by_text("Out of date")).to_be_visible()
