"""Fill a database with the incident, and take the screenshots of the README and the docs from it.

The database is called durable_incident. It is created on the server of DATABASE_URL, or on a temporary one.
"""

import argparse
import os
import threading
from pathlib import Path

import django
import psycopg
from django.conf import settings
from django.core.management import call_command

DATABASE = "durable_incident"
IMAGES = Path(__file__).resolve().parents[3] / "docs" / "images"
SCREENSHOTS = {  # each file's page, and the last element that it shows
    "admin-front": ("", "#durable-failures"),
    "admin-list": ("workflowstatus/", "#result_list tbody tr:nth-child(12)"),
    "admin-run": ("workflowstatus/order-4711/change/", "#durable-log"),
    "admin-retry": ("workflowstatus/booking-4713/change/", "#durable-steps"),
    "admin-undo": ("workflowstatus/sale-13/change/", "#durable-steps"),
    "admin-trends": ("workflowstatus/trends/", ".durable-trends tbody tr:nth-child(6) >> nth=0"),
    "admin-reason": ("workflowstatus/contact-13/change/", "#durable-state"),
}


def main():
    parser = argparse.ArgumentParser(prog="python -m tests.admin.incident", description=__doc__)
    parser.add_argument(
        "pages", nargs="*", help="take these pages below /admin/durable/ instead, at full height"
    )
    parser.add_argument("--reuse", action="store_true", help="keep the database that is already filled")
    parser.add_argument("--serve", action="store_true", help="serve the admin instead (log in as ann, ann)")
    parser.add_argument("--output", type=Path, default=IMAGES, help="the folder for the pictures")
    parser.add_argument("--language", default="en-us")
    parser.add_argument("--dark", action="store_true")
    parser.add_argument("--width", type=int, default=1200)
    options = parser.parse_args()
    if options.pages and options.output == IMAGES:
        parser.error("other pages need an --output folder")

    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.admin.incident.celery_settings"
    settings.LANGUAGE_CODE = options.language
    settings.DATABASES["default"]["NAME"] = DATABASE
    django.setup()
    if not options.reuse:
        create_database()

    from pytest_django.live_server_helper import LiveServer

    server = LiveServer("localhost")
    try:
        if options.serve:
            print(f"Serving {server.url}/admin/durable/", flush=True)
            threading.Event().wait()
        take_screenshots(server.url, options)
    finally:
        server.stop()


def create_database():
    from django.contrib.auth.models import User

    from tests.admin.incident import latest, scene

    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(f"DROP DATABASE IF EXISTS {DATABASE} WITH (FORCE)")
        server.execute(f"CREATE DATABASE {DATABASE}")
    call_command("migrate", verbosity=0)
    User.objects.create_superuser("ann", password="ann")
    scene.fill()
    latest.fill()


def take_screenshots(url, options):
    from django.contrib.auth.models import User
    from playwright.sync_api import sync_playwright

    from tests.admin.browser.conftest import launch_chromium, log_in

    cookie = log_in(User.objects.get(username="ann"), url)
    chosen = {f"{number}": (page, "#content") for number, page in enumerate(options.pages, 1)}
    options.output.mkdir(parents=True, exist_ok=True)
    with sync_playwright() as playwright:
        context = launch_chromium(playwright).new_context(
            viewport={"width": options.width, "height": 600}, color_scheme="dark" if options.dark else "light"
        )
        context.add_cookies([cookie])
        context.add_init_script("localStorage.setItem('django.admin.navSidebarIsOpen', 'false')")
        page = context.new_page()
        for name, (address, last) in (chosen or SCREENSHOTS).items():
            page.goto(f"{url}/admin/durable/{address}")
            # Tracebacks contain the paths of this machine.
            page.locator("details:has-text('Traceback')").evaluate_all(
                "all => all.forEach(e => e.open = false)"
            )
            box = page.locator(last).bounding_box()
            clip = {"x": 0, "y": 0, "width": options.width, "height": box["y"] + box["height"] + 12}
            page.screenshot(path=(path := options.output / f"{name}.png"), full_page=True, clip=clip)
            print(path)


if __name__ == "__main__":
    main()
