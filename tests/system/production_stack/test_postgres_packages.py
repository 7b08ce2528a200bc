"""The API, the admin and a worker work beside packages that wrap Django's cursor or replace its backend."""

import re

import psycopg
import pytest

from tests.releases.dumps import DUMPS, load
from tests.stages import thorough_cases
from tests.system.production_stack.servers import Postgres

pytestmark = pytest.mark.rotating

SITE = """
    INSTALLED_APPS += [f"django.contrib.{name}" for name in ("admin", "auth", "contenttypes", "sessions")]
    INSTALLED_APPS += ["django.contrib.messages", "pghistory", "pgtrigger"]
    MIDDLEWARE = [
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.messages.middleware.MessageMiddleware",
        "pghistory.middleware.HistoryMiddleware",
    ]
    PROCESSORS = [
        "django.template.context_processors.request",
        "django.contrib.auth.context_processors.auth",
        "django.contrib.messages.context_processors.messages",
    ]
    TEMPLATES = [{
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {"context_processors": PROCESSORS},
    }]
    ALLOWED_HOSTS, ROOT_URLCONF, STATIC_URL = ["testserver"], "urls", "/static/"
    TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
"""
ZERO_DOWNTIME = """
    DATABASES["default"]["ENGINE"] = "django_zero_downtime_migrations.backends.postgres"
    ZERO_DOWNTIME_MIGRATIONS_LOCK_TIMEOUT = ZERO_DOWNTIME_MIGRATIONS_STATEMENT_TIMEOUT = "20s"
    ZERO_DOWNTIME_MIGRATIONS_FLEXIBLE_STATEMENT_TIMEOUT = True
"""
MODELS = """
    import pghistory
    import pgtrigger
    from django.db import models

    @pghistory.track()
    class Order(models.Model):
        class Meta:
            triggers = [pgtrigger.Protect(name="keep", operation=pgtrigger.Delete)]
"""
WORKFLOWS = """
    import pghistory
    import pgtrigger

    from app.models import Order
    from django_durable import recv, send, set_event, step, workflow
    from django_durable.tasks import task

    @task
    def confirm(text):
        return text

    @workflow
    def echo(text):
        set_event("seen", text)
        return text

    @workflow
    def listen():
        return recv()

    @workflow
    def fail_without_orders():
        return step(Order.objects.latest, name="find_order")("pk").pk > 0

    @step(atomic=True)
    def place(text, listener):
        with pghistory.context(job="place"):
            Order.objects.create()
            confirm.enqueue(text)
            send(listener, text)

    @step(atomic=True)
    def place_and_remove(text):
        Order.objects.create().delete()  # This passes only while the trigger is ignored.
        return echo.enqueue(text).id

    @workflow
    def checkout(text, listener):
        place(text, listener)
        with pgtrigger.ignore("app.Order:keep"):
            place_and_remove(text)
            return echo(text)
"""
URLS = """
    from contextlib import ExitStack

    import pgtrigger
    from django.contrib import admin
    from django.db import transaction
    from django.http import HttpResponse
    from django.urls import path

    from app.workflows import checkout, confirm, echo, listen
    from django_durable import control, get_event, retrieve, send

    TEXT = "100% 'sure' %s %(a)s"

    def use_api(request):
        with ExitStack() as stack:
            if "atomic" in request.GET:
                stack.enter_context(transaction.atomic())
            if "ignore" in request.GET:
                stack.enter_context(pgtrigger.ignore("app.Order:keep"))
            confirm.enqueue(TEXT)
            confirm.enqueue_many([((TEXT,), {})] * 2)
            checkout.enqueue(TEXT, listen.enqueue().id)
            send(listen.enqueue().id, TEXT)
            unwanted = listen.enqueue()
            assert control.cancel(unwanted) == [unwanted.id]
            assert retrieve("done").result(timeout=1) == TEXT
            assert get_event("done", "seen", timeout=1) == TEXT
            assert echo.using(id="done").enqueue(TEXT).id == "done"
        return HttpResponse()

    urlpatterns = [path("admin/", admin.site.urls), path("api/", use_api)]
"""
BEFORE = """
    from app.workflows import echo, fail_without_orders
    from django_durable.testing import drain
    from urls import TEXT

    echo.using(id="done").enqueue(TEXT)
    fail_without_orders.using(id="failed").enqueue()
    drain()
"""
VISIT = """
    from django.contrib.auth.models import User
    from django.test import Client

    from app.models import Order
    from django_durable import retrieve

    client = Client()
    client.force_login(User.objects.create_superuser("operator"))
    for options in ("", "atomic", "ignore", "atomic&ignore") * 2:  # A repeated statement is prepared.
        assert client.post(f"/api/?{options}").status_code == 200

    for page in "", "workflowstatus/", "workflowstatus/failed/change/":
        assert client.get(f"/admin/durable/{page}").status_code == 200
    Order.objects.create()
    assert retrieve("failed").status == "ERROR"
    assert client.post("/admin/durable/workflowstatus/failed/do/retry/").status_code == 302
    assert retrieve("failed").status == "ENQUEUED"
"""
REQUESTS = 8
SCHEMA = """
    SELECT indexdef FROM pg_indexes JOIN pg_index ON indexrelid = indexname::regclass
    WHERE tablename ^@ 'durable_' AND schemaname = 'public' AND indisvalid
    UNION ALL
    SELECT concat_ws(' ', table_name, column_name, data_type, is_nullable, column_default)
    FROM information_schema.columns WHERE table_name ^@ 'durable_'
    UNION ALL
    SELECT concat_ws(' ', conname, replace(pg_get_constraintdef(oid), ' NOT VALID', '')) FROM pg_constraint
    WHERE conrelid::regclass::text ^@ 'durable_' AND contype <> 'n'
    UNION ALL
    SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal AND tgname ^@ 'durable_'
    ORDER BY 1
"""


@pytest.fixture
def migrated():
    return False


@pytest.mark.parametrize("route", ["pgbouncer", *thorough_cases("direct")])
def test_a_site_works_with_pghistory_pgtrigger_and_the_zero_downtime_backend(
    postgres, project, start_pgbouncer, route
):
    if route == "pgbouncer":
        project.environment["DATABASE_URL"] = start_pgbouncer().url()
    project.write("settings.py", SITE + ZERO_DOWNTIME)
    project.write("app/models.py", MODELS)
    project.write("app/workflows.py", WORKFLOWS)
    project.write("urls.py", URLS)
    project.manage("makemigrations", "app")
    project.manage("migrate")
    project.python(BEFORE)

    project.python(VISIT)
    log = project.manage("run_queues", "--burst", "--no-listen")

    assert [line for line in log.splitlines() if "WARNING" in line or "ERROR" in line] == []
    outcomes = postgres.query("""
        SELECT split_part(name, '.', 3), status, output::json, count(*) FROM durable_workflow_status
        GROUP BY name, status, output ORDER BY 1, 2
    """)
    text = "100% 'sure' %s %(a)s"
    assert outcomes == [
        ("checkout", "SUCCESS", text, REQUESTS),
        ("confirm", "SUCCESS", text, 4 * REQUESTS),
        ("echo", "SUCCESS", text, 1 + 2 * REQUESTS),
        ("fail_without_orders", "SUCCESS", True, 1),
        ("listen", "CANCELLED", None, REQUESTS),
        ("listen", "SUCCESS", text, 2 * REQUESTS),
    ]
    tracked = "SELECT count(*) FROM app_orderevent JOIN pghistory_context AS c ON c.id = pgh_context_id"
    assert postgres.value(f"{tracked} WHERE metadata ->> 'job' = 'place'") == REQUESTS


def strip_parentheses(rows):
    return sorted(re.sub(r"[()]", "", definition) for (definition,) in rows)


def test_the_zero_downtime_backend_builds_the_same_schema_as_djangos(cleanup, postgres, project):
    usual = Postgres()
    cleanup.callback(usual.close)
    expected = usual.create().query(SCHEMA)
    statements = project.manage("sqlmigrate", "durable", "0043")
    project.write("settings.py", ZERO_DOWNTIME)
    project.write("settings.py", "ZERO_DOWNTIME_MIGRATIONS_RAISE_FOR_UNSAFE = True")

    project.manage("migrate")
    assert postgres.query(SCHEMA) == expected

    postgres.query("CREATE DATABASE early")
    with psycopg.connect(postgres.url(dbname="early")) as connection:
        load(DUMPS[0], connection.cursor())
    project.manage("migrate", DATABASE_URL=postgres.url(dbname="early"))
    # Restoring a dump parses its constraints again, which drops needless parentheses.
    assert strip_parentheses(postgres.query(SCHEMA, dbname="early")) == strip_parentheses(expected)
    assert project.manage("sqlmigrate", "durable", "0043") == statements
