"""With django-tenants, a call is never the duplicate of another tenant's."""

from contextlib import closing

import pytest

from tests.support.tenant_project import MODELS, NOTES, SETTINGS, run
from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = pytest.mark.rotating("duplicates of tenants")

WORKFLOWS = """
from django.db import connection
from django_tenants.utils import schema_context

from django_durable import step, workflow
from django_durable.tasks import DurableBackend, task
from django_durable.testing import advance

SCHEMAS = ["acme", "globex", "public"]

@step
def read_schema():
    return connection.schema_name

@workflow(schedulable=True)
def export(number):
    return read_schema()

@task(unique=True)
def bill(number):
    return connection.schema_name

class Audited(DurableBackend):
    def enqueue(self, task, args, kwargs):
        return super().enqueue(task, args, kwargs)

@task(max_attempts=2, takes_context=True)
def export_all(context):
    for schema in SCHEMAS if context.attempt == 1 else reversed(SCHEMAS):
        with schema_context(schema):
            export.enqueue("all")
    assert context.attempt == 2
"""
SET_UP = """
from app.models import Client
call_command("makemigrations", "app", "shop", verbosity=0)
call_command("migrate_schemas", verbosity=0)
report([Client(schema_name=name).save(verbosity=0) for name in ("acme", "globex")])
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    folder = tmp_path_factory.mktemp("shop")
    with (
        closing(Postgres()) as postgres,
        closing(Project(folder, postgres.create(migrated=False).url())) as project,
    ):
        project.write("settings.py", SETTINGS)
        project.write("settings.py", "DURABLE = {}\nDEBUG = True")
        project.write("shop/__init__.py", "")
        project.write("shop/models.py", NOTES)
        project.write("app/models.py", MODELS)
        project.write("app/workflows.py", WORKFLOWS)
        run(project, SET_UP)
        yield project


def test_calls_merge_within_a_tenant_and_never_across_tenants(shop):
    source = """
keyed = lambda key, policy: export.using(deduplication_id=key, on_duplicate=policy)
jobs = [bill, keyed("k" * 250, "return_existing"), keyed("f", "follow"), keyed("r", "replace")]
jobs += [bill.using(on_duplicate="follow", unique="{number}"), export.debounce("d", 1)]
runs, listed, earlier = [], [], {run.id for run in control.list_workflows(limit=None)}
for schema in SCHEMAS:
    with schema_context(schema):
        runs += [(schema, [job.enqueue(7).id for _ in range(2)][-1]) for job in jobs]
        listed.append(len(control.list_workflows(deduplication_id="f")))
advance(5)
results = {retrieve(run).result_now == schema for schema, run in runs}
succeeded = {run.id for run in control.list_workflows(status="succeeded", limit=None)} - earlier
report([list(results), listed, len(succeeded), len(runs)])
"""
    assert run(shop, source) == [[True], [1, 1, 1], 18, 18]


def test_only_a_duplicate_of_its_own_tenant_keeps_a_run_from_starting_again(shop):
    source = """
from django_durable.exceptions import TransitionRefused

def enqueue(schema):
    with schema_context(schema):
        first, second = bill.enqueue_many([((8,), {})] * 2)
    assert first.id == second.id
    return first.id

[cancelled] = control.cancel(enqueue("acme"))
others = [enqueue("globex"), enqueue("public")]
[copy] = control.fork(cancelled)
seen = [enqueue("acme") == copy]
try:
    control.resume(cancelled)
except TransitionRefused as error:
    seen.append(copy in str(error))
advance(5)
control.resume(cancelled)
seen.append(enqueue("acme") == cancelled)
advance(5)
report(seen + [retrieve(run).result_now for run in (cancelled, copy, *others)])
"""
    assert run(shop, source) == [True, True, True, "acme", "acme", "globex", "public"]


@pytest.mark.parametrize(("first", "second"), [("acme", "globex"), ("acme", "public"), ("public", "acme")])
def test_the_id_of_another_tenants_run_is_refused(shop, first, second):
    source = f"""
job = export.using(id="{first}-{second}")
with schema_context("{first}"):
    assert job.enqueue(1) == job.enqueue(1)
errors = []
for policy in ("return_existing", "reject"):
    try:
        with schema_context("{second}"):
            job.using(on_conflict=policy).enqueue(1)
    except ValueError as error:
        errors.append("another tenant" in str(error))
report(errors)
"""
    assert run(shop, source) == [True, True]


def test_a_retried_task_enqueues_one_workflow_for_each_tenant_in_any_order(shop):
    source = """
parent = export_all.enqueue()
advance(60)
report(sorted(retrieve(child).result_now for child in control.list_workflows(parent=parent.id)))
"""
    assert run(shop, source) == ["acme", "globex", "public"]


def test_a_backend_that_overrides_enqueue_gets_the_tenant_of_async_code(shop):
    source = """
from asgiref.sync import async_to_sync
from django.test import override_settings

async def enqueue():
    with schema_context("globex"):
        return [await bill.aenqueue(1), *await bill.aenqueue_many([((2,), {})])]

with override_settings(TASKS={"default": {"BACKEND": "app.workflows.Audited"}}):
    with schema_context("acme"):
        runs = async_to_sync(enqueue)()
    advance(5)
report([retrieve(each.id).result_now for each in runs])
"""
    assert run(shop, source) == ["globex", "globex"]


def test_a_tenant_cannot_set_a_schedule_that_would_run_in_the_public_schema(shop):
    source = """
from django_durable import schedules
from django_durable.exceptions import InvalidSchedule

schedules.set("yearly", export, cron="0 0 1 1 *", args=[1])
errors = []
for name in ("yearly", "own"):
    try:
        with schema_context("acme"):
            schedules.set(name, export, cron="0 0 1 1 *", args=[2])
    except InvalidSchedule as error:
        errors.append("schema_context('public')" in str(error))
report([errors, schedules.delete("own")])
"""
    assert run(shop, source) == [[True, True], False]
