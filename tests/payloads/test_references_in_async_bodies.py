"""Model instances are fetched in advance for async code, which can't load them lazily."""

import pytest
from asgiref.sync import async_to_sync
from django.db import connection
from django.test import override_settings
from django.test.utils import CaptureQueriesContext

from django_durable import Status, aread_stream, arecv, send, step, workflow, write_stream
from django_durable.exceptions import ReferenceLost
from django_durable.payloads.lazy_instances import Reference
from django_durable.tasks import task
from tests.testapp.models import Ledger, Owner

pytestmark = pytest.mark.django_db


TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

with override_settings(TASKS=TASKS):

    @task
    async def read_in_a_task(entries):
        return entries[0].amount

    @task
    async def describe_all(rows):
        return [describe(each) for each in rows]

    @task
    def read_around_an_update(entries):
        first = entries[0].amount
        Ledger.objects.update(amount=7)
        return [first, entries[1].amount]


def describe(row):
    try:
        return row.name if isinstance(row, Owner) else row.amount
    except ReferenceLost:
        return "lost"


@pytest.fixture
def entry():
    return Ledger.objects.create(run_id="r", step="s", amount=4)


@step
async def read(entry):
    return entry.amount


def test_an_async_step_can_read_its_workflows_model_arguments(drain, entry):
    @workflow(name="rows.argument")
    async def body(entries):
        return await read(entries[0])

    run = body.enqueue([entry])
    drain()
    assert run.result() == 4


@pytest.mark.parametrize("give", [lambda entry: entry, lambda entry: [entry], lambda entry: {entry: 1}])
def test_instances_returned_by_a_step_are_readable_in_an_async_replay(die_once, entry, give):
    seen = []

    @step
    def load():
        return give(entry)

    @workflow(name="rows.replay")
    async def body():
        loaded = await load.acall()
        die_once()
        seen.append(await read(loaded if loaded == entry else next(iter(loaded))))

    run = die_once.then_run(body.enqueue())
    assert (run.status, seen) == (Status.SUCCESS, [4])


def test_an_async_step_can_read_a_row_that_a_recorded_error_holds(die_once, entry):
    seen = []

    @step
    def refuse():
        raise ValueError(entry)

    @workflow(name="rows.error")
    async def body():
        try:
            await refuse.acall()
        except ValueError as error:
            seen.append(await read(error.args[0]))
        die_once()

    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS
    assert seen == [4, 4]


def test_a_deleted_row_raises_reference_lost_only_at_its_first_use(drain, entry):
    @workflow(name="rows.gone")
    async def body(entry):
        try:
            return await read(entry)
        except ReferenceLost as lost:
            return lost.label

    run = body.enqueue(entry)
    entry.delete()
    drain()
    assert run.result() == "testapp.Ledger"


def test_an_async_step_can_read_a_row_that_was_received_in_a_message(drain, entry):
    @workflow(name="rows.message")
    async def body():
        return await read(await arecv())

    run = body.enqueue()
    send(run.id, entry)
    drain()
    assert run.result() == 4


def test_an_async_task_can_read_its_model_arguments(drain, entry, settings):
    settings.TASKS = TASKS
    result = read_in_a_task.enqueue([entry])
    drain()
    result.refresh()
    assert result.return_value == 4


def test_aresult_and_aread_stream_return_loaded_model_instances_outside_a_workflow(drain, entry):
    @workflow(name="rows.streamed")
    def body(entry):
        write_stream("rows", entry)
        return entry

    async def read():
        streamed = [value.amount async for value in aread_stream(run, "rows")]
        return streamed, (await run.aresult()).amount

    run = body.enqueue(entry)
    drain()
    assert async_to_sync(read)() == ([4], 4)


def test_a_sync_workflow_fetches_no_row_before_its_first_use(drain, entry):
    seen = []

    @workflow(name="rows.plain")
    def body(entry):
        seen.append("_setupfunc" in vars(entry) and type(entry) is Reference)

    run = body.enqueue(entry)
    entry.delete()
    drain(replay=False)
    assert run.record.status == Status.SUCCESS
    assert seen == [True]


def create_entries(count):
    return Ledger.objects.bulk_create(Ledger(run_id="r", step=str(n), amount=n) for n in range(count))


def count_fetches(queries):
    return sum(f'"{Ledger._meta.db_table}"."amount"' in query["sql"] for query in queries)


@override_settings(TASKS=TASKS)
def test_an_async_task_gets_its_instances_with_one_query_for_each_model(drain):
    entries, owners = create_entries(20), [Owner.objects.create(name=name) for name in "ab"]
    result = describe_all.enqueue([owners[1], *reversed(entries), owners[0]])
    with CaptureQueriesContext(connection) as queries:
        drain()
    result.refresh()
    assert result.return_value == ["b", *reversed(range(20)), "a"]
    assert count_fetches(queries) == 1


@override_settings(TASKS=TASKS)
def test_among_many_instances_only_the_deleted_one_is_lost(drain):
    entries = create_entries(3)
    result = describe_all.enqueue([*entries, entries[0]])
    Ledger.objects.filter(pk=entries[1].pk).delete()
    drain()
    result.refresh()
    assert result.return_value == [0, "lost", 2, 0]


def test_async_code_gets_the_instances_of_a_result_with_one_query(drain):
    @workflow(name="rows.many")
    def body(entries):
        return entries

    async def read_amounts():
        return [each.amount for each in await run.aresult()]

    run = body.enqueue(create_entries(20))
    drain()
    with CaptureQueriesContext(connection) as queries:
        assert async_to_sync(read_amounts)() == [*range(20)]
    assert count_fetches(queries) == 1


@override_settings(TASKS=TASKS)
def test_a_sync_task_still_loads_each_row_at_its_first_use(drain):
    result = read_around_an_update.enqueue(create_entries(2))
    drain()
    result.refresh()
    assert result.return_value == [0, 7]
