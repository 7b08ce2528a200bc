"""A progress page updates in a real browser until the run ends, without inline scripts."""

from __future__ import annotations

import shutil
from datetime import timedelta

import pytest
from django.db import connections
from django.http import HttpResponse
from django.template import Context, Template
from django.urls import path

from django_durable import set_event, sleep, workflow
from django_durable.testing import drain, shift
from django_durable.views import RunView

playwright = pytest.importorskip("playwright.sync_api", reason="needs the package playwright")
CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)
ALONE = ["--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update"]

pytestmark = [
    pytest.mark.skipif(CHROMIUM is None, reason="needs a Chromium on the path"),
    pytest.mark.django_db(transaction=True),
    pytest.mark.urls(__name__),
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
