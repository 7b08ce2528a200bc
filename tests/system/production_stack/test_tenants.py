"""With django-tenants, all the work of a run happens in its tenant's schema, and no other run sees it."""

from contextlib import closing

import pytest

from tests.support.tenant_project import MODELS, NOTES, PRELUDE, SETTINGS, run
from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = pytest.mark.rotating("tenants")

COPIED_HOOK = """
from django.db import connection
from django_tenants.utils import schema_context

class Tenant:
    def capture(self):
        return connection.schema_name

    def restored(self, value):
        return schema_context(value)
"""
REPORTS = """
from django.db import connection
from django_tenants.utils import schema_context

from django_durable import step, workflow

@step
def write_report():
    with connection.cursor() as cursor:
        cursor.execute("SELECT current_schema()")
        return cursor.fetchone()[0]

@workflow
def report_on_all(schemas):
    reports = {}
    for schema in schemas:
        with schema_context(schema):
            reports[schema] = write_report()
    return reports
"""
WORKFLOWS = """
import asyncio
from contextlib import contextmanager
from contextvars import ContextVar

import psycopg
from asgiref.sync import async_to_sync, sync_to_async
from django.db import connection
from django_tenants.utils import schema_context

from django_durable import recv, sleep, step, workflow
from django_durable.tasks import task
from shop.models import Note

entries = ContextVar("entries")

class Counter:
    def capture(self):
        return True

    @contextmanager
    def restored(self, value):
        counted = entries.get([])
        counted.append(value)
        token = entries.set(counted)
        try:
            yield
        finally:
            entries.reset(token)

def read():
    return Note.objects.get().text

async def read_in_every_way():
    return [
        (await Note.objects.aget()).text,
        await sync_to_async(read)(),
        await sync_to_async(read, thread_sensitive=False)(),
        await asyncio.to_thread(read),
        (await asyncio.create_task(Note.objects.aget())).text,
    ]

@step
def plain():
    return read()

@step(atomic=True)
def atomic():
    return read()

@step(isolated=True, timeout=120)
def isolated():
    return read()

@step
async def awaited():
    return await read_in_every_way()

@step
async def fetch():
    return (await Note.objects.aget()).text

@step
def nested():
    return [async_to_sync(Note.objects.aget)().text, async_to_sync(fetch)()]

@step
def instance():
    return Note.objects.get()

@task
def sync_task():
    return [read()]

@task
async def async_task():
    return await read_in_every_way()

@step
def text_of(note):
    return note.text

@step
async def atext_of(note):
    return note.text

@workflow
def reads_in_another_schema(note, schema):
    texts = [text_of(note)]
    with schema_context(schema):
        return [*texts, text_of(note), atext_of(note), plain()]

@workflow
def sync_child():
    return plain()

@workflow
async def async_child():
    return await plain.acall()

@workflow
def sync_body(notes):
    [note] = notes
    return [text_of(note), plain(), atomic(), *awaited(), *nested(), sync_child(), text_of(instance())]

@workflow
async def async_body(notes):
    [note] = notes
    return [
        await atext_of(note),
        *await asyncio.gather(plain.acall(), atomic.acall()),
        *await awaited(),
        *await nested.acall(),
        await async_child(),
        await atext_of(await instance.acall()),
    ]

@workflow
async def isolates():
    return [await isolated.acall()]

@workflow
def sync_visit(schema):
    with schema_context(schema):
        inside = [plain(), isolated(), *awaited()]
    return {"inside": sorted(set(inside)), "after": sorted({plain(), *awaited()})}

@workflow
async def async_visits(schemas):
    barrier = asyncio.Barrier(len(schemas))

    async def visit(schema):
        with schema_context(schema):
            await barrier.wait()
            return sorted({await plain.acall(), *await awaited()})

    return {"inside": await asyncio.gather(*map(visit, schemas)), "after": await plain.acall()}

@step
def switch():
    connection.set_schema("red")
    read()

@workflow
def sync_switch():
    switch()

@workflow
async def async_switch():
    await switch.acall()

@workflow
def backend():
    plain()
    return connection.connection.info.backend_pid

FIRST_CALLS = {
    "recv": lambda: recv("approval", timeout=0.1),
    "sleep": lambda: sleep(0.1),
    "step": atomic,
    "iterator": step(name="iterate")(lambda: len(list(Note.objects.iterator()))),
}
interrupted = []

@workflow
def loses_idle_connection(call):
    if connection.connection is not None and not interrupted:
        interrupted.append(connection.connection.info.backend_pid)
        from django_durable.payloads.lazy_instances import unsealed
        with unsealed(), psycopg.connect(**connection.get_connection_params()) as other:
            other.execute("SELECT pg_terminate_backend(%s, 60000)", interrupted)
    FIRST_CALLS[call]()
    return plain()

@workflow
async def count_entries():
    await awaited()
    return await sync_to_async(lambda: len(entries.get()))()
"""
SCHEMAS = ["red", "blue", "public"]
SET_UP = f"""
from app.models import Client

call_command("makemigrations", "app", "shop", verbosity=0)
call_command("migrate_schemas", verbosity=0)
for schema in {SCHEMAS}:
    Client(schema_name=schema).save(verbosity=0)
    with schema_context(schema):
        Note.objects.create(text=schema)
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    """The project of the guide. The only note of each schema holds that schema's name."""
    folder = tmp_path_factory.mktemp("shop")
    with (
        closing(Postgres()) as postgres,
        closing(Project(folder, postgres.create(migrated=False).url())) as project,
    ):
        project.write("settings.py", SETTINGS)
        project.write("shop/__init__.py", "")
        project.write("shop/context.py", COPIED_HOOK)
        project.write("shop/workflows.py", REPORTS)
        project.write("shop/models.py", NOTES)
        project.write("app/models.py", MODELS)
        project.write("app/workflows.py", WORKFLOWS)
        project.python(PRELUDE + SET_UP)
        yield project


@pytest.mark.parametrize(
    ("execute", "environment"),
    [("worker", {"LIMIT_SET_CALLS": "1"}), ("drain", {})],
    ids=["worker", "drain"],
)
def test_every_kind_of_step_uses_the_schema_of_its_run(shop, execute, environment):
    source = f"""
runs = []
for schema in {SCHEMAS}:
    with schema_context(schema):
        notes = set(Note.objects.all())  # Decoding a set loads its instances.
        started = [sync_body.enqueue(notes), async_body.enqueue(notes), isolates.enqueue()]
        started += [sync_task.enqueue(), async_task.enqueue()]
        started += sync_task.enqueue_many([((), dict())])
        started += async_to_sync(async_task.aenqueue_many)([((), dict())])
        runs += [(schema, retrieve(each.id)) for each in started]
{execute}()
report([(schema, run.result(timeout=0)) for schema, run in runs])
"""
    results = run(shop, source, **environment)

    assert len(results) == 21
    for schema, seen in results:
        assert set(seen) == {schema}, seen


@pytest.mark.parametrize("execute", ["worker", "drain"])
def test_an_instance_is_reloaded_from_the_schema_of_its_first_load(shop, execute):
    first, second, _ = SCHEMAS
    source = f"""
with schema_context({first!r}):
    run = reads_in_another_schema.enqueue(Note.objects.get(), {second!r})
{execute}()
report(run.result(timeout=0))
"""
    assert run(shop, source) == [first, first, first, second]


def test_deleting_a_row_cancels_only_the_runs_of_its_tenant(shop):
    source = """
runs = []
for schema in ("red", "blue"):
    with schema_context(schema):
        note = Note.objects.create(pk=700)
        runs.append(sync_body.using(about=note, delay=3600).enqueue([]))
with schema_context("red"):
    found = [[run.id for run in note.runs] == [runs[0].id], Note.objects.filter(Note.runs.exists()).count()]
    Note.objects.filter(pk=700).delete()
report([*found, *(run.status for run in runs)])
with schema_context("blue"):
    note.delete()
"""
    assert run(shop, source) == [True, 1, "CANCELLED", "DELAYED"]


def test_an_erasure_affects_only_the_runs_of_its_tenant(shop):
    source = """
from django_durable.erasure import erase
from django_durable.testing import drain
for schema in ("red", "blue"):
    with schema_context(schema):
        other = sync_body.using(about=Note.objects.create(pk=701), delay=3600).enqueue([])
with schema_context("red"):
    erasure = erase(Note.objects.get(pk=701))
drain()
report([erasure.result(timeout=0), other.status])
with schema_context("blue"):
    Note.objects.get(pk=701).delete()
"""
    assert run(shop, source) == [{"erased": 1, "kept": {}, "row_deleted": True}, "DELAYED"]


def test_starting_or_replaying_a_run_uses_the_schema_of_its_tenant(shop):
    source = """
with schema_context("red"):
    handle = async_body.start([Note.objects.get()])
worker()
report([handle.result(timeout=120), control.replay(handle.id).divergence])
"""
    seen, divergence = run(shop, source)

    assert set(seen) == {"red"}
    assert not divergence


@pytest.mark.parametrize("execute", ["worker", "drain"])
def test_a_workflow_can_enter_another_tenants_schema_and_then_returns_to_its_own(shop, execute):
    source = f"""
with schema_context("red"):
    runs = [sync_visit.enqueue("blue"), async_visits.enqueue(["blue", "public"])]
{execute}()
report([run.result(timeout=0) for run in runs])
"""
    assert run(shop, source) == [
        {"inside": ["blue"], "after": ["red"]},
        {"inside": [["blue"], ["public"]], "after": "red"},
    ]


@pytest.mark.parametrize("execute", ["worker('--slots=1', '--async-slots=1')", "drain()"])
def test_a_run_that_switches_tenants_affects_neither_the_next_run_nor_the_caller(shop, execute):
    source = f"""
runs = [each.enqueue() for each in [sync_switch, sync_child, async_switch, async_child]]
with schema_context("blue"):
    {execute}
    report([read(), *(run.result(timeout=0) for run in runs)])
"""
    assert run(shop, source, LIMIT_SET_CALLS="1") == ["blue", None, "public", None, "public"]


def test_runs_of_different_tenants_share_a_connection_and_enter_each_context_hook_once(shop):
    source = f"""
runs = []
for schema in {SCHEMAS} * 4:
    with schema_context(schema):
        runs.append(backend.enqueue())
counted = count_entries.enqueue()
worker("--slots=1")
report([[run.result(timeout=0) for run in runs], counted.result(timeout=0)])
"""
    backends, entries = run(shop, source)

    assert len(set(backends)) < len(backends) / 2  # A slot that is idle for a second closes its connection.
    assert entries == 1


@pytest.mark.parametrize("call", ["recv", "sleep", "step", "iterator"])
def test_a_run_survives_the_loss_of_its_connection_at_the_first_query(shop, call):
    """django-tenants ignores the error of its SET, and returns a cursor of the lost connection."""
    source = f"""
backend.enqueue()  # This leaves a connection open.
run = loses_idle_connection.enqueue({call!r})
worker("--slots=1")
report(run.result(timeout=0))
"""
    assert run(shop, source) == "public"


def test_a_run_of_an_earlier_release_keeps_its_schema_after_a_custom_tenant_hook_is_removed(shop):
    source = """
from django_durable.models import WorkflowStatus
run_id = sync_child.enqueue().id
WorkflowStatus.objects.filter(pk=run_id).update(headers={"shop.context.Tenant": "red"})
report(run_id)
"""
    run_id = run(shop, source)

    assert run(shop, f"drain(); report(retrieve({run_id!r}).result(timeout=0))") == "red"


def test_a_custom_tenant_hook_works_beside_the_built_in_one(shop):
    source = """
with schema_context("red"):
    run = sync_child.enqueue()
drain()
report(run.result(timeout=0))
"""
    assert run(shop, source, HOOK="shop.context.Tenant") == "red"


def test_a_workflow_enqueued_without_a_tenant_can_work_in_each_tenants_schema_in_turn(shop):
    source = f"""
from shop.workflows import report_on_all
run = report_on_all.enqueue({SCHEMAS})
worker()
report(run.result(timeout=0))
"""
    assert run(shop, source) == {schema: schema for schema in SCHEMAS}


AGENTS = """
import threading
from concurrent.futures import ThreadPoolExecutor

from asgiref.sync import async_to_sync
from pydantic_ai import Agent
from pydantic_ai.capabilities import UseThreadExecutor
from pydantic_ai.models.test import TestModel

from django_durable import step, workflow
from django_durable.agents import DjangoDurability

def read_note() -> list[str]:
    return [Note.objects.get().text, threading.current_thread().name[:5]]

own = UseThreadExecutor(ThreadPoolExecutor(1, "tools"))
agents = [
    Agent(TestModel(), name=f"reader{number}", tools=[read_note], capabilities=capabilities)
    for number, capabilities in enumerate(
        [[DjangoDurability()], [own, DjangoDurability()], [DjangoDurability(), own]]
    )
]

async def ask(agent):
    return json.loads((await agent.run("Read the note.")).output)["read_note"]

@step(name="ask_in_step")
async def ask_in_step():
    return await ask(agents[0])

@workflow(name="ask_from_sync")
def ask_from_sync():
    return async_to_sync(ask)(agents[0])

@workflow(name="ask_all")
async def ask_all():
    return [await ask_from_sync.acall(), await ask_in_step(), *[await ask(agent) for agent in agents]]
"""


@pytest.mark.parametrize("execute", ["worker", "drain"])
def test_the_sync_tools_of_an_agent_use_the_schema_of_its_run(shop, execute):
    source = f"""
def worker():  # Only this process has the agents, because importing pydantic-ai would slow every other test.
    call_command("run_queues", "--burst")

runs = []
for schema in {SCHEMAS}:
    with schema_context(schema):
        runs.append(ask_all.enqueue())
{execute}()
report([run.result(timeout=0) for run in runs])
"""
    threads = ["AnyIO", "AnyIO", "AnyIO", "tools", "tools"]
    assert run(shop, AGENTS + source) == [[[schema, thread] for thread in threads] for schema in SCHEMAS]


def test_a_step_can_read_the_key_of_a_tenant_that_it_has_activated(shop):
    source = """
from django_tenants.utils import tenant_context
from app.models import Client

@step
def visit(client):
    with tenant_context(client):
        return client.pk is not None, read()

@workflow(name="visit_blue")
def visit_blue():
    return visit(step(name="find")(Client.objects.get)(schema_name="blue"))

with schema_context("red"):
    handle = visit_blue.enqueue()
drain()
report(handle.result())
"""
    assert run(shop, source) == [True, "blue"]


def test_a_tenant_that_a_run_was_given_is_a_context_manager(shop):
    source = """
from app.models import Client

@step
def visit(client):
    with client as entered:
        return entered.schema_name, read()

@workflow(name="visit_with")
def visit_with(client):
    with client:
        inside = plain()
    return [*visit(client), inside, plain()]

with schema_context("red"):
    handle = visit_with.enqueue(Client.objects.get(schema_name="blue"))
drain()
report(handle.result(timeout=0))
"""
    assert run(shop, source) == ["blue", "blue", "blue", "red"]


def test_an_erasure_finishes_whatever_the_name_of_the_schema(shop):
    source = """
from django_durable.erasure import erase
from django_durable.models import WorkflowStatus
from app.models import Client

reports = []
for schema in ("acme.com", "acme.com:8000", "a:b", "@acme", "Müller & Söhne (alt)"):
    Client(schema_name=schema).save(verbosity=0)
    with schema_context(schema):
        note = Note.objects.create(text=schema)
        sync_body.using(about=note, delay=3600).enqueue([])
        sync_body.using(about=f"{schema}/shop.note:{note.pk}", delay=3600).enqueue([])
        erasure = erase(note)
    drain()
    reports.append(erasure.result(timeout=0))
report(reports)
"""
    assert run(shop, source) == [{"erased": 2, "kept": {}, "row_deleted": True}] * 5
