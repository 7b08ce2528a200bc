"""Fixtures for headless Chromium and a live server with a strict Content Security Policy."""

import shutil
import sys
from collections.abc import Callable, Iterator
from importlib import import_module
from typing import Any

import pytest
from django.conf import settings
from django.contrib.auth.models import User
from django.db import connection, connections
from django.test import Client
from django.test.utils import override_settings
from pytest_django.live_server_helper import LiveServer

from django_durable.declarations.registry import workflows
from django_durable.models.sync import sync_limits
from tests.admin.incident.settings import DURABLE

NAMES = ("chromium", "chromium-browser", "google-chrome")
QUIET = (
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
)
ADMIN = "/admin/durable/"


def strict_csp(get_response: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """Middleware: nothing inline, nothing from elsewhere."""

    def middleware(request: Any) -> Any:
        response = get_response(request)
        response.headers["Content-Security-Policy"] = "default-src 'self'"
        return response

    return middleware


def launch_chromium(playwright: Any) -> Any:
    found = next(filter(None, map(shutil.which, NAMES)), None)
    if found is None:
        pytest.skip(f"needs a Chromium; none of {', '.join(NAMES)} is on the path")
    return playwright.chromium.launch(executable_path=found, args=list(QUIET))


def log_in(user: User, server: str) -> dict[str, str]:
    """Return the cookie of a new session."""
    client, name = Client(), settings.SESSION_COOKIE_NAME
    client.force_login(user)
    return {"name": name, "value": client.cookies[name].value, "url": server}


@pytest.fixture(scope="module")
def chromium() -> Iterator[Any]:
    playwright = pytest.importorskip("playwright.sync_api", reason="needs the package playwright")
    with pytest.MonkeyPatch.context() as patched, playwright.sync_playwright() as started:
        patched.setenv("DJANGO_ALLOW_ASYNC_UNSAFE", "yes")  # Playwright keeps this thread
        browser = launch_chromium(started)
        yield browser
        browser.close()
        connections.close_all()  # those of Playwright's event loop, which ends here


@pytest.fixture(scope="module")
def server() -> Iterator[str]:
    middleware = [*settings.MIDDLEWARE, f"{__name__}.strict_csp"]
    with override_settings(MIDDLEWARE=middleware, ALLOWED_HOSTS=["*"]):
        running = LiveServer("localhost")
        yield running.url
        running.stop()


class Hands:
    """Somebody on call, who begins at the front page: clicks are counted, typing is free."""

    def __init__(self, page: Any, server: str) -> None:
        self.page = page
        self.server = server
        self.clicks = 0
        self.complaints: list[str] = []
        page.on("console", lambda message: self._hear(message.type, message.text))
        page.on("pageerror", lambda error: self._hear("error", str(error)))

    def _hear(self, kind: str, text: str) -> None:
        if kind == "error" and "favicon" not in text and "404" not in text:
            self.complaints.append(text)

    def open(self, address: str = ADMIN) -> Hands:
        self.page.goto(self.server + address)
        return self

    def click(self, role: str, name: str, within: str = "body", **more: Any) -> None:
        self.clicks += 1
        self.page.locator(within).get_by_role(role, name=name, **more).first.click()

    def open_run(self, run_id: str) -> Hands:
        return self.open(f"{ADMIN}workflowstatus/{run_id}/change/")

    def list_rows(self) -> list[str]:
        rows = self.page.locator("#result_list tbody tr")
        rows.first.wait_for()
        return list(rows.all_inner_texts())

    def search(self, text: str) -> None:
        self.page.get_by_role("searchbox").first.fill(text)
        self.page.keyboard.press("Enter")
        self.page.wait_for_url("**/workflowstatus/**")

    def sees(self, text: str) -> None:
        self.page.get_by_text(text).filter(visible=True).first.wait_for()


@pytest.fixture(scope="package")
def incident(django_db_setup: None, django_db_blocker: Any) -> Iterator[dict[str, bytes]]:
    """The contents of each table after workers have executed the incident."""
    before = set(map(id, workflows))
    scene = import_module("tests.admin.incident.scene")  # This declares the incident's workflows.
    with django_db_blocker.unblock(), connection.cursor() as cursor:
        tables = [name for name in connection.introspection.table_names() if name.startswith("durable_")]
        try:
            scene.fill()
            contents = {}
            for table in tables:
                with cursor.copy(f"COPY {table} TO STDOUT") as rows:
                    contents[table] = b"".join(rows)
        finally:
            cursor.execute(f"TRUNCATE {', '.join(tables)}")
            sync_limits("default")
    yield contents
    for declaration in [each for each in workflows if id(each) not in before]:
        workflows.remove(declaration)
    for module in (scene, scene.workflows):  # A later import has to declare them again.
        del sys.modules[module.__name__]
        delattr(sys.modules[module.__package__], module.__name__.rpartition(".")[2])


@pytest.fixture
def hands(chromium: Any, incident: dict[str, bytes], server: str, transactional_db: None) -> Iterator[Hands]:
    """Logged in, with a fresh copy of the incident. No page may cause an error in the browser's console."""
    with connection.cursor() as cursor:
        cursor.execute(f"TRUNCATE {', '.join(incident)}")
        for table, contents in incident.items():
            with cursor.copy(f"COPY {table} FROM STDIN") as rows:
                rows.write(contents)
    context = chromium.new_context(viewport={"width": 1280, "height": 900})
    context.add_cookies([log_in(User.objects.create_superuser("ann"), server)])
    hands = Hands(context.new_page(), server)
    with override_settings(DURABLE=DURABLE):
        yield hands
    context.close()
    assert hands.complaints == []
