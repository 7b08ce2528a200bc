"""The runs of a deleted tenant fail, and never reach the tables of the same name in the public schema."""

from contextlib import closing

import pytest

from tests.stages import only_if_thorough
from tests.support.projects import add_celery
from tests.support.tenant_project import MODELS, NOTES, SETTINGS, run
from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = only_if_thorough

WORKFLOWS = """
import asyncio
from contextlib import suppress

from celery import shared_task
from django.db import connection, transaction
from django_tenants.utils import schema_context

from app.models import Client
from django_durable import recv, retrieve, send, step, workflow
from django_durable.exceptions import TenantNotFound
from django_durable.models import WorkflowStatus
from django_durable.tasks import task
from shop.models import Note
from tests.system.production_stack.processes import until

def overwrite():
    Note.objects.update(text="overwritten")

@step
def plain():
    overwrite()

@step
def read():
    return [note.text for note in Note.objects.iterator()]

@step
def raw():
    with connection.cursor() as cursor:
        cursor.executemany("insert into SHOP_NOTE (text) values (%s)", [["a"], ["b"]])

@step(atomic=True)
def atomic():
    overwrite()

@step
def careless():
    with transaction.atomic(), suppress(TenantNotFound):
        overwrite()
    overwrite()

@step(isolated=True, timeout=120)
def isolated():
    overwrite()

@step
async def awaited():
    await Note.objects.aupdate(text="overwritten")

@step
async def threaded():
    await asyncio.to_thread(overwrite)

STEPS = ["plain", "read", "raw", "atomic", "careless", "isolated", "awaited", "threaded"]

@workflow
def sync_body(name):
    return globals()[name]()

@workflow
async def async_body(name):
    return await globals()[name].acall()

@task
def sync_task():
    overwrite()

@task
async def async_task():
    await Note.objects.aupdate(text="overwritten")

@shared_task
def celery_task():
    overwrite()

@workflow
async def without_queries():
    pass

@step(undo=plain)
def undoable():
    pass

@workflow
def waiting():
    undoable()
    recv("go")

@workflow
def close_account():
    step(name="delete")(lambda: Client.objects.get(schema_name=connection.schema_name).delete(True))()

def create_tenant(schema):
    tenant = Client(schema_name=schema)
    tenant.save(verbosity=0)
    return tenant

def enqueue_every_kind():
    runs = [sync_body.enqueue(name) for name in STEPS]
    runs += [async_body.enqueue("plain"), sync_task.enqueue(), async_task.enqueue(), celery_task.delay()]
    return [retrieve(each.id) for each in runs]

def describe(runs):
    until(lambda: all(each.record.completed_at for each in runs))
    errors = [each.record.error or each.status for each in runs]
    outcomes = {"TenantNotFound" if "TenantNotFound" in error else error for error in errors}
    return {"outcomes": sorted(outcomes), "public": [note.text for note in Note.objects.all()]}
"""
SET_UP = """
call_command("makemigrations", "app", "shop", verbosity=0)
call_command("migrate_schemas", verbosity=0)
report(Note.objects.create(text="public").pk)
"""
FAILED = {"outcomes": ["TenantNotFound"], "public": ["public"]}


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    folder = tmp_path_factory.mktemp("shop")
    with (
        closing(Postgres()) as postgres,
        closing(Project(folder, postgres.create(migrated=False).url())) as project,
    ):
        project.write("settings.py", SETTINGS)
        project.write("settings.py", "DURABLE = {}\nCELERY_WORKER_CONCURRENCY = 2")
        add_celery(project)
        project.write("shop/__init__.py", "")
        project.write("shop/models.py", NOTES)
        project.write("app/models.py", MODELS)
        project.write("app/workflows.py", WORKFLOWS)
        run(project, SET_UP)
        project.worker("--slots=20")
        yield project


def test_the_runs_of_an_existing_tenant_succeed(shop):
    source = """
with create_tenant("Mixed-Case"):
    runs = enqueue_every_kind()
report(describe(runs))
"""
    assert run(shop, source) == {"outcomes": ["SUCCESS"], "public": ["public"]}


def test_queued_runs_of_a_deleted_tenant_fail(shop):
    source = """
tenant = create_tenant("queued")
with transaction.atomic():
    with tenant:
        runs = [*enqueue_every_kind(), without_queries.enqueue()]
        result = celery_task.delay()
    tenant.delete(force_drop=True)
until(result.failed)
report(describe(runs))
"""
    assert run(shop, source) == FAILED


def test_a_waiting_run_and_its_undo_fail_after_their_tenant_is_deleted(shop):
    source = """
tenant = create_tenant("asleep")
with tenant:
    run = waiting.enqueue()
until(lambda: run.status == "WAITING")
tenant.delete(force_drop=True)
call_command("durable_replay", "--unfinished")
send(run, True, "go")
undo = until(WorkflowStatus.objects.filter(headers__follows=run.id).first)
report(describe([run, retrieve(undo.pk)]))
"""
    assert run(shop, source) == FAILED


def test_runs_fail_if_their_tenants_schema_is_dropped_while_they_wait_for_a_table_lock(shop):
    source = """
def count_blocked():
    with connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM pg_locks WHERE locktype = 'relation' AND NOT granted")
        return cursor.fetchone()[0]

tenant = create_tenant("busy")
other = connection.get_new_connection(connection.get_connection_params())
other.execute("DROP SCHEMA busy CASCADE")
with tenant:
    runs = enqueue_every_kind()
until(lambda: count_blocked() == len(runs))
other.commit()
report(describe(runs))
"""
    assert run(shop, source) == FAILED


def test_a_run_can_delete_its_own_tenant(shop):
    source = """
with create_tenant("leaving"):
    run = close_account.enqueue()
run.result(timeout=120)
report(Client.objects.filter(schema_name="leaving").count())
"""
    assert run(shop, source) == 0
