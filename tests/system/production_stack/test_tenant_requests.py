"""With django-tenants, a run has its tenant in the same way as the request that enqueued it."""

from contextlib import closing
from http.client import HTTPConnection

import pytest

from tests.stages import only_if_thorough
from tests.support.projects import add_celery
from tests.support.tenant_project import NOTES, SETTINGS, run
from tests.system.production_stack.processes import Project, free_port
from tests.system.production_stack.servers import Postgres

pytestmark = only_if_thorough

MORE_SETTINGS = """
ALLOWED_HOSTS = ["*"]
DURABLE = {"CONTEXT": ["app.workflows.Plan"]}
MIDDLEWARE = ["django_tenants.middleware.main.TenantMainMiddleware"]
ROOT_URLCONF = "app.urls"
MULTITENANT_TEMPLATE_DIRS = ["templates/%s"]
FILES = "django_tenants.template.loaders.filesystem.Loader"
LOADERS = [("django_tenants.template.loaders.cached.Loader", [FILES])]
TEMPLATES = [{"BACKEND": "django.template.backends.django.DjangoTemplates", "OPTIONS": {"loaders": LOADERS}}]
CELERY_WORKER_POOL = os.environ.get("POOL", "prefork")
DATABASES["default"]["CONN_MAX_AGE"] = int(os.environ.get("MAX_AGE", 0))
if "SHARED_CONNECTIONS" in os.environ:
    DATABASES["default"]["OPTIONS"] = {"pool": {"max_size": 20}}
"""
MODELS = """
import functools, threading

from django.db import models
from django_tenants.models import DomainMixin, TenantMixin

class Client(TenantMixin):
    plan = models.TextField()

    @functools.cached_property
    def lock(self):
        return threading.Lock()

class Domain(DomainMixin): ...
"""
WORKFLOWS = """
import asyncio, multiprocessing, os
from contextlib import contextmanager
from contextvars import ContextVar

from asgiref.sync import sync_to_async
from celery import shared_task
from django.db import connection, transaction
from django.db.backends.signals import connection_created
from django.template.loader import render_to_string
from django_tenants.utils import schema_context, tenant_context

from app.models import Client
from django_durable import recv, send, step, workflow
from django_durable.database import statements
from django_durable.tasks import task
from shop.models import Note

plan = ContextVar("plan")

class Plan:
    def capture(self):
        return True

    @contextmanager
    def restored(self, value):
        token = plan.set(getattr(connection.tenant, "plan", None))
        try:
            yield
        finally:
            plan.reset(token)

def set_up(connection, **_):
    with connection.cursor() as cursor:
        cursor.execute("SET application_name = %s", [connection.schema_name])

if "SET_UP" in os.environ:
    connection_created.connect(set_up)

def describe():
    return f"{render_to_string('invoice.txt').strip()}, {connection.tenant.plan}, {plan.get()}"

@step
def plain():
    return describe()

@step(isolated=True)
def isolated():
    return describe()

@step
async def awaited():
    return describe()

@workflow
def sync_body():
    return [describe(), plain(), isolated(), awaited()]

@workflow
async def async_body():
    return [describe(), await plain.acall(), await isolated.acall(), await awaited()]

@task
async def async_task():
    return [describe(), await sync_to_async(describe)()]

@shared_task
def celery_task():
    return [describe()]

@step
def upgrade(tenant):
    with tenant.lock:
        tenant.plan += "+"
        tenant.save()

@step(isolated=True)
def read_plans(tenant):
    return [tenant.plan, connection.tenant.plan]

@step(isolated=True)
def read_plan():
    return connection.tenant.plan

@step
async def aread_plan(tenant):
    return tenant.plan

@workflow
def pass_tenant():
    before = read_plans(connection.tenant)
    upgrade(connection.tenant)
    return [*before, aread_plan(connection.tenant), read_plan()]

@workflow
def read_plan_later():
    recv()
    return connection.tenant.plan

@shared_task
def read():
    return Note.objects.get().text

@shared_task
def read_after_set_up():
    text = read()
    with connection.cursor() as cursor:
        cursor.execute("SHOW application_name")
        return [text, cursor.fetchone()[0]]

@workflow
def read_note():
    return step(name="read")(read.run)()

@step
def read_after_package_statement():
    connection.cursor().execute("SELECT now()")
    with schema_context("blue"):
        statements.fetch("select_read_committed", {}, "default")
        return read()

def send_note(pipe):
    pipe.send(read())

@step(isolated=True)
def read_in_fork():
    read()
    ours, theirs = multiprocessing.Pipe()
    multiprocessing.get_context("fork").Process(target=send_note, args=[theirs]).start()
    return ours.recv()

@workflow
def read_in_unusual_ways():
    return [read_after_package_statement(), read_in_fork()]

async def send_task():
    return read.delay().id

@workflow
async def delay_in_async_step():
    return await step(name="send")(send_task)()
"""
URLS = """
import asyncio

from asgiref.sync import async_to_sync, sync_to_async
from django.core.asgi import get_asgi_application
from django.core.exceptions import SynchronousOnlyOperation
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path

asgi, wsgi = get_asgi_application(), get_wsgi_application()

from django_tenants.utils import tenant_context

from app.workflows import async_task, send_task
from django_durable.exceptions import DurableError

async def async_view(request):
    await asyncio.sleep(0.1)  # Other requests arrive.
    return HttpResponse(await asyncio.create_task(send_task()))

def sync_view(request):
    return HttpResponse(asyncio.run(send_task()))

async def busy_view(request):
    waiting = asyncio.create_task(sync_to_async(async_to_sync(asyncio.sleep))(1))
    await asyncio.sleep(0.1)
    try:
        return HttpResponse(await send_task())
    except SynchronousOnlyOperation as error:
        return HttpResponse(str(error))
    finally:
        await waiting

async def send_late(tenant):
    await asyncio.sleep(1)
    with tenant_context(tenant):
        await send_task()
    outcomes = []
    for send in (send_task, async_task.aenqueue, send_task):
        try:
            outcomes.append(await send() and "sent")
        except DurableError as error:
            outcomes.append("refused" if "request.tenant" in str(error) else str(error))
    return " ".join(outcomes)

late = {}

async def late_view(request):
    if (sending := late.pop(request.get_host(), None)) is not None:
        return HttpResponse(await sending)
    late[request.get_host()] = asyncio.create_task(send_late(request.tenant))
    return HttpResponse()

urlpatterns = [path("async", async_view), path("sync", sync_view), path("busy", busy_view)]
urlpatterns.append(path("late", late_view))
"""
TENANTS = ["red", "blue"]
SET_UP = f"""
call_command("makemigrations", "app", "shop", verbosity=0)
call_command("migrate_schemas", verbosity=0)
for schema in [*{TENANTS}, "public"]:
    tenant = Client(schema_name=schema, plan=f"{{schema}} plan")
    tenant.save(verbosity=0)
    tenant.domains.create(domain=schema)
    with tenant:
        Note.objects.create(text=schema)
report(None)
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    folder = tmp_path_factory.mktemp("shop")
    with (
        closing(Postgres()) as postgres,
        closing(Project(folder, postgres.create(migrated=False).url())) as project,
    ):
        project.write("settings.py", SETTINGS)
        add_celery(project)
        project.write("settings.py", MORE_SETTINGS)
        project.write("shop/__init__.py", "")
        project.write("shop/models.py", NOTES)
        project.write("app/models.py", MODELS)
        project.write("app/workflows.py", WORKFLOWS)
        project.write("app/urls.py", URLS)
        for schema in TENANTS:
            project.write(f"templates/{schema}/invoice.txt", f"Pay to {schema}")
        run(project, SET_UP)
        yield project


@pytest.mark.parametrize("execute", ["worker", "drain"])
def test_a_run_and_its_later_hooks_see_the_row_and_the_templates_of_its_tenant(shop, execute):
    source = f"""
runs = []
for tenant in Client.objects.filter(schema_name__in={TENANTS}):
    with tenant:
        started = [sync_body.enqueue(), async_body.enqueue(), async_task.enqueue()]
        runs += [(tenant.schema_name, retrieve(each.id).result) for each in started]
        runs.append((tenant.schema_name, celery_task.delay().get))
{execute}()
report([(schema, get_result(timeout=1)) for schema, get_result in runs])
"""
    results = run(shop, source)

    assert len(results) == 8
    for schema, seen in results:
        assert set(seen) == {f"Pay to {schema}, {schema} plan, {schema} plan"}


def test_a_run_can_pass_its_tenant_to_steps_and_cache_anything_on_it(shop):
    source = """
tenant = Client(schema_name="gold", plan="gold")
tenant.save(verbosity=0)
with tenant:
    handle = pass_tenant.enqueue()
worker()
report(handle.result(timeout=0))
"""
    assert run(shop, source) == ["gold", "gold", "gold+", "gold+"]


def test_a_run_that_wakes_up_sees_the_current_row_and_a_schema_needs_no_row(shop):
    source = """
tenant = Client(schema_name="green", plan="trial")
tenant.save(verbosity=0)
with tenant:
    Note.objects.create(text="green")
    waiting = read_plan_later.enqueue()
drain()
Client.objects.filter(pk=tenant.pk).update(plan="paid")
send(waiting, None)
drain()
Client.objects.filter(pk=tenant.pk).delete()  # The schema stays.
with schema_context("green"):
    without_row = read_note.enqueue()
drain()
report([waiting.result(timeout=0), without_row.result(timeout=0)])
"""
    assert run(shop, source) == ["paid", "green"]


@pytest.mark.parametrize("pool", ["prefork", "threads"])
@pytest.mark.parametrize("connections", [{}, {"MAX_AGE": "600"}, {"SHARED_CONNECTIONS": "1"}], ids=str)
def test_a_reset_of_the_connection_leaves_a_task_in_the_schema_of_its_tenant(shop, pool, connections):
    schemas = ["red", "red", "blue", "public"]
    source = f"""
results = []
for schema in {schemas}:
    with schema_context(schema):
        results.append(read_after_set_up.delay())
worker("--slots=1")
report([each.get(timeout=1) for each in results])
"""
    results = run(shop, source, POOL=pool, LIMIT_SET_CALLS="1", SET_UP="1", **connections)

    assert [text for text, _ in results] == schemas
    if not connections:  # The receiver was called again for each task.
        assert [name for _, name in results] == schemas


def test_the_schema_is_set_again_after_the_packages_own_statements_and_in_a_fork(shop):
    source = """
with schema_context("red"):
    handle = read_in_unusual_ways.enqueue()
worker()
report(handle.result(timeout=0))
"""
    assert run(shop, source, LIMIT_SET_CALLS="1") == ["blue", "red"]


def get(port, host, page):
    client = HTTPConnection("127.0.0.1", port, timeout=120)
    client.request("GET", page, headers={"Host": host})
    return client


def read_response(client):
    with closing(client):
        return client.getresponse().read().decode()


@pytest.mark.parametrize(
    "server",
    ["uvicorn app.urls:asgi --port {}", "gunicorn app.urls:wsgi --threads 4 --bind 127.0.0.1:{}"],
    ids=["ASGI", "WSGI"],
)
def test_a_task_that_async_code_sends_gets_the_tenant_of_the_request(shop, server):
    port = free_port()
    web = shop.start("-m", *server.format(port).split()).listens(port)
    requests = [(host, page) for page in ("/async", "/sync") for host in [*TENANTS, "public"] * 2]
    ids = [read_response(client) for client in [get(port, *each) for each in requests]]
    refusal = read_response(get(port, "red", "/busy"))
    web.stop()

    source = f"worker(); report([read.AsyncResult(each).get(timeout=1) for each in {ids}])"
    assert run(shop, source) == [host for host, _ in requests]
    assert "sync_to_async" in refusal


def test_a_task_is_refused_after_the_request_of_a_tenant_has_ended(shop):
    port = free_port()
    web = shop.start("-m", "uvicorn", "app.urls:asgi", "--port", str(port)).listens(port)
    answers = [read_response(get(port, host, "/late")) for host in ["red", "public"] * 2]
    web.stop()

    assert answers == ["", "", "refused refused refused", "sent sent sent"]


@pytest.mark.parametrize("execute", ["worker", "drain"])
def test_a_task_that_an_async_step_sends_gets_the_tenant_of_the_run(shop, execute):
    source = f"""
runs = []
for schema in ("red", "public"):
    with schema_context(schema):
        runs.append(delay_in_async_step.enqueue())
with schema_context("blue"):
    {execute}()
report([read.AsyncResult(each.result(timeout=0)).get(timeout=1) for each in runs])
"""
    assert run(shop, source) == ["red", "public"]
