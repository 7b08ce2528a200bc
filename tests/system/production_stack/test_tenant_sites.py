"""With django-tenants and no further setup, a tenant's site shows and changes only that tenant's runs."""

from contextlib import closing

import pytest

from tests.support.projects import add_celery
from tests.support.tenant_project import SETTINGS, run
from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = pytest.mark.rotating("tenant sites")

MORE_SETTINGS = """
DURABLE = {}
CONTRIB = [f"django.contrib.{name}" for name in ("admin", "auth", "messages", "sessions")]
SHARED_APPS = INSTALLED_APPS = [*INSTALLED_APPS, *CONTRIB]
SHARED_APPS[SHARED_APPS.index("django_durable")] = "django_durable.apps.DurableConfig"
TENANT_APPS = ["shop", "django.contrib.contenttypes", *CONTRIB]
if "TENANT_TYPES" in os.environ:
    HAS_MULTI_TYPE_TENANTS, MULTI_TYPE_DATABASE_FIELD = True, "kind"
    TENANT_TYPES = {"public": {"APPS": SHARED_APPS}, "shop": {"APPS": TENANT_APPS}}
    del TENANT_APPS
ALLOWED_HOSTS = ["*"]
MIDDLEWARE = [
    "django_tenants.middleware.main.TenantMainMiddleware",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
]
PROCESSORS = [
    "django.contrib.auth.context_processors.auth",
    "django.contrib.messages.context_processors.messages",
    "django.template.context_processors.request",
]
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {"context_processors": PROCESSORS},
    }
]
ROOT_URLCONF, STATIC_URL = "app.urls", "/static/"
CELERY_WORKER_POOL = "threads"
"""
SHARED_MODELS = """
from django.db import models
from django_tenants.models import DomainMixin, TenantMixin

from django_durable import Runs

class Client(TenantMixin): ...
class Domain(DomainMixin): ...

class Product(models.Model):
    runs = Runs()
"""
TENANT_MODELS = """
from django.db import models

from django_durable import Runs

class Note(models.Model):
    runs = Runs(on_delete="cancel")
"""
URLS = """
from django.contrib import admin
from django.http import HttpResponse
from django.template import Context, Template
from django.urls import path

from app.workflows import *
from django_durable.admin import RunsPanel, batch_action
from django_durable.views import HealthView, MetricsView, RunView

@admin.register(Note, Product)
class PanelAdmin(RunsPanel, admin.ModelAdmin):
    actions = [batch_action(hold)]

def badge(request, run_id):
    return HttpResponse(Template("{% load durable %}{% run_state id %}").render(Context({"id": run_id})))

def sync_view(request):
    return HttpResponse(" ".join(enqueue_in_every_way()))

async def async_view(request):
    own = await where_task.aenqueue()
    with schema_context("blue"):
        chosen = [await where_task.aenqueue(), await where.aenqueue(), await where.astart()]
    return HttpResponse(" ".join(each.id for each in [own, *chosen]))

urlpatterns = [
    path("admin/", admin.site.urls),
    path("async", async_view),
    path("badge/<run_id>", badge),
    path("health", HealthView.as_view(token="secret")),
    path("metrics", MetricsView.as_view(token="secret")),
    path("open/<run_id>", RunView.as_view(may_see=lambda request, run_id: True)),
    path("runs/<run_id>", RunView.as_view()),
    path("sync", sync_view),
]
"""
WORKFLOWS = """
import asyncio, threading

from asgiref.sync import async_to_sync, sync_to_async
from celery import shared_task
from django.contrib.auth.models import Group, User
from django.contrib.contenttypes.models import ContentType
from django.db import connection
from django.test import Client as Browser
from django_tenants.utils import schema_context

from app.models import Client, Product
from django_durable import enqueue_by_name, recv, schedules, step, workflow
from django_durable.exceptions import DurableError
from django_durable.tasks import task
from shop.models import Note

def log_in(host):
    browser = Browser(headers={"host": host})
    with schema_context(host):
        browser.force_login(User.objects.get())
    return browser

@step
def read_schema():
    return connection.cursor().execute("SELECT current_schema()").fetchone()[0]

@workflow(schedulable=True)
def where():
    return read_schema()

@task
def where_task():
    return read_schema.call()

@shared_task
def where_celery():
    return read_schema.call()

@workflow
def parent():
    return where()

@workflow
def hold(*values):
    recv()

def enqueue_in_every_way():
    runs = [
        where.enqueue(),
        *where.enqueue_many([((), {})]),
        where.debounce("page", 0.01).enqueue(),
        where.start(),
        enqueue_by_name("app.workflows.where"),
        parent.enqueue(),
        where_task.enqueue(),
        *where_task.enqueue_many([((), {})]),
        where_celery.delay(),
    ]
    return [each.id for each in runs]

async def count():
    return await Note.objects.acount()

async def count_in(schema):
    with schema_context(schema):
        return await count()

CALLS = {
    "query": count,
    "write": lambda: Group.objects.aupdate(name="lost"),
    "enqueue": lambda: where_task.aenqueue(),
    "nested": lambda: sync_to_async(async_to_sync(count))(),
    "shared table": lambda: Client.objects.acount(),
    "schema in sync code": lambda: sync_to_async(schema_context("public")(Note.objects.count))(),
    "tenant in async code": lambda: count_in("blue"),
}

def list_refused():
    refused = []
    for name, call in CALLS.items():
        try:
            asyncio.run(call())
        except DurableError as error:
            assert "async_to_sync()" in str(error)
            refused.append(name)
    return refused

@workflow
def use_own_loop():
    return step(name="list_refused")(list_refused)()

@workflow
async def use_own_loop_in_async_run():
    return await step(name="list_refused")(list_refused).acall()

@task(isolated=True)
def use_own_loop_in_process():
    return list_refused()

both_began, first_has_read = threading.Barrier(2, timeout=60), threading.Event()

@task
def read_content_type(is_first):
    both_began.wait()
    if not is_first:
        first_has_read.wait(60)
    found = ContentType.objects.get_for_model(Note).pk
    first_has_read.set()
    both_began.wait()  # The end of a run would clear Django's cache.
    return found
"""
TENANTS = ["red", "blue"]
SET_UP = f"""
call_command("makemigrations", "app", "shop", verbosity=0)
call_command("migrate_schemas", verbosity=0)
for schema in [*{TENANTS}, "public"]:
    tenant = Client(schema_name=schema)
    tenant.save(verbosity=0)
    tenant.domains.create(domain=schema)
    with tenant:
        User.objects.create_superuser("owner")
report(None)
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    """A project whose tenants each have a superuser, and their own notes and content types."""
    with (
        closing(Postgres()) as postgres,
        closing(Project(tmp_path_factory.mktemp("shop"), postgres.create(migrated=False).url())) as project,
    ):
        project.write("settings.py", SETTINGS)
        add_celery(project)
        project.write("settings.py", MORE_SETTINGS)
        project.write("shop/__init__.py", "")
        project.write("shop/models.py", TENANT_MODELS)
        project.write("app/models.py", SHARED_MODELS)
        project.write("app/workflows.py", WORKFLOWS)
        project.write("app/urls.py", URLS)
        run(project, SET_UP)
        yield project


def test_only_the_public_site_has_the_admin_pages(shop):
    source = """
import re
from django.contrib import admin

with schema_context("blue"):
    payment = hold.using(id="payment", delay=3600).enqueue("DE44")
paths = ["durable/", "autocomplete/?app_label=durable&model_name=stepoutput&field_name=workflow"]
for model, model_admin in admin.site._registry.items():
    if model._meta.app_label == "durable":
        for each in model_admin.urls:
            route = re.sub("<.*?>", "payment", str(each.pattern).replace("<str:name>", "cancel"))
            paths.append(f"durable/{model._meta.model_name}/{route}")
red, public = log_in("red"), log_in("public")
answers = [request(f"/admin/{path}", follow=True) for path in paths for request in (red.get, red.post)]
shown = ["/admin/durable/workflowstatus/payment/change/", f"/admin/{paths[1]}"]
report({
    "paths": len(paths),
    "codes": sorted({each.status_code for each in answers}),
    "status": payment.status,
    "menus": ["/admin/durable/" in each.get("/admin/").text for each in (red, public)],
    "public": ["payment" in public.get(path).text for path in shown],
})
"""
    seen = run(shop, source)

    assert seen.pop("paths") > 30
    assert seen == {
        "codes": [403, 404, 405],
        "status": "DELAYED",
        "menus": [False, True],
        "public": [True, True],
    }


def test_a_page_of_a_tenants_admin_lists_no_runs_of_other_tenants_and_links_to_none(shop):
    source = """
import re

product = Product.objects.create()
for schema in ("red", "blue", "public"):
    with schema_context(schema):
        for name, row in [("product", product), ("note", Note.objects.create(pk=1))]:
            hold.using(id=f"{name}-{schema}", about=row, delay=3600).enqueue()

def read(response):
    runs = re.findall("<code>((?:note|product)-.*?)</code>", response.text)
    return [sorted(runs), "/admin/durable/workflowstatus/" in response.text]

pages = [f"/admin/app/product/{product.pk}/change/", "/admin/shop/note/1/change/"]
seen = [read(log_in(host).get(page)) for host in ("red", "public") for page in pages]
action = log_in("red").post("/admin/shop/note/", {"action": hold.name, "_selected_action": 1}, follow=True)
assert "Started in the background" in action.text
with schema_context("red"):
    exists = [Product.objects.filter(Product.runs.exists(ids=f"product-{each}")) for each in ("red", "blue")]
    report([*seen, read(action), sorted(each.pk for each in product.runs), [len(each) for each in exists]])
"""
    assert run(shop, source) == [
        [["product-public", "product-red"], False],
        [["note-red"], False],
        [["product-blue", "product-public", "product-red"], True],
        [["note-public"], True],
        [[], False],
        ["product-public", "product-red"],
        [1, 0],
    ]


def test_the_views_and_tags_tell_a_tenant_nothing_about_other_tenants(shop):
    source = """
for schema in ("red", "blue"):
    with schema_context(schema):
        hold.using(id=schema).enqueue()
seen = {}
for host in ("red", "public"):
    get = log_in(host).get
    pages = ["/runs/blue", "/open/blue", "/open/red", "/metrics"]
    seen[host] = [page for page in pages if get(page).status_code == 200]
    seen[host] += [page for page in ("/badge/blue", "/badge/red") if "Queued" in get(page).text]
    seen[host] += list(get("/health").json())
    assert get("/metrics", headers={"Authorization": "Bearer secret"}).status_code == 200
report(seen)
"""
    seen = run(shop, source)

    assert seen["red"] == ["/open/red", "/badge/red", "healthy"]
    assert set(seen["public"]) - set(seen["red"]) == {
        *("/runs/blue", "/open/blue", "/badge/blue"),
        *("/metrics", "problems"),
    }


def test_every_way_to_enqueue_keeps_the_tenant_of_the_request(shop):
    source = """
ids = {page: log_in("red").get(page).text.split() for page in ("/sync", "/async")}
celery = where_celery.AsyncResult(ids["/sync"].pop())
worker()
report([celery.get(timeout=1), *([retrieve(run).result(timeout=0) for run in ids[page]] for page in ids)])
"""
    assert run(shop, source) == ["red", ["red"] * 8, ["red", "blue", "blue", "blue"]]


def test_a_scheduled_run_has_no_tenant_whoever_starts_it(shop):
    source = """
from datetime import UTC, datetime

schedules.set("daily", where, cron="0 0 * * *")
with schema_context("red"):
    schedules.run_now("daily")
    schedules.backfill("daily", datetime(2020, 1, 1, tzinfo=UTC), datetime(2020, 1, 2, tzinfo=UTC))
    assert connection.schema_name == "red"
schedules.pause("daily")
worker()
report([retrieve(each.id).result(timeout=0) for each in control.list_workflows(schedule="daily")])
"""
    assert run(shop, source) == ["public", "public"]


@pytest.mark.parametrize(
    ("execute", "jobs"),
    [
        ("worker", "[use_own_loop, use_own_loop_in_async_run, use_own_loop_in_process]"),
        ("drain", "[use_own_loop]"),
    ],
    ids=["worker", "drain"],
)
def test_code_under_asyncio_run_is_refused_whatever_needs_the_tenant_that_it_has_lost(shop, execute, jobs):
    source = f"""
runs = [use_own_loop.enqueue()]
with schema_context("red"):
    runs += [job.enqueue() for job in {jobs}]
{execute}()
report([retrieve(each.id).result(timeout=0) for each in runs])
"""
    without_tenant, *with_tenant = run(shop, source)

    assert without_tenant == []
    assert set(map(tuple, with_tenant)) == {("query", "write", "enqueue", "nested")}


def test_an_enqueue_under_asyncio_run_is_refused_outside_a_run_too(shop):
    source = """
with schema_context("red"):
    try:
        asyncio.run(where_task.aenqueue())
    except DurableError as error:
        report(str(error))
"""
    assert "async_to_sync()" in run(shop, source)


def test_concurrent_runs_get_the_content_types_of_their_own_tenants(shop):
    source = f"""
runs = []
for number, schema in enumerate({TENANTS}):
    with schema_context(schema):
        ContentType.objects.filter(model="note").delete()
        ContentType.objects.create(pk=900 + number, app_label="shop", model="note")
        runs.append(read_content_type.enqueue(number == 0))
worker()
report([retrieve(each.id).result(timeout=0) for each in runs])
"""
    assert run(shop, source) == [900, 901]


def test_an_erasure_waits_for_another_tenants_run_only_if_that_needs_a_shared_row(shop):
    source = """
from django_durable.erasure import erase

product = Product.objects.create()
with schema_context("blue"):
    hold.using(delay=3600).enqueue(Note.objects.create(pk=2), product)
with schema_context("red"):
    erasures = [erase(Note.objects.create(pk=2)), erase(product)]
    report([Note.objects.filter(pk=2).exists(), Product.objects.filter(pk=product.pk).exists()])
for each in erasures:
    control.cancel(each)
"""
    assert run(shop, source) == [False, True]


def test_the_rows_of_tenants_with_several_types_have_their_own_runs(shop):
    source = """
runs = []
for schema in ("red", "blue"):
    with schema_context(schema):
        runs.append(hold.using(about=Note.objects.create(pk=3), delay=3600).enqueue())
with schema_context("red"):
    Note.objects.filter(pk=3).delete()
report([each.status for each in runs])
"""
    assert run(shop, source, TENANT_TYPES="1") == ["CANCELLED", "DELAYED"]


def test_the_public_admin_finds_the_orders_of_all_tenants_and_tells_their_rows_apart(shop):
    source = """
Note.objects.create(pk=45)
for schema in ("red", "blue"):
    with schema_context(schema):
        about = Note.objects.create(pk=45)
        hold.using(id=f"{schema}-45", about=about, attributes={"number": "W-00045"}, delay=3600).enqueue()
public, runs = log_in("public"), "/admin/durable/workflowstatus/"

def find(**filters):
    text = public.get(runs, filters).text
    return [each for each in ("red-45", "blue-45") if f"{runs}{each}/change/" in text]

seen = [find(), find(q="Order w-00045"), find(q="red/shop.note:45"), find(about="blue/shop.note:45")]
page = public.get(f"{runs}red-45/change/").text
links = ["/admin/shop/note/45/" in text for text in (page, public.get(runs).text)]
report([*seen, "red/shop.note:45" in page, links, log_in("red").get(runs, {"q": "W-00045"}).status_code])
"""
    both = ["red-45", "blue-45"]
    assert run(shop, source) == [both, both, ["red-45"], ["blue-45"], True, [False, False], 404]
