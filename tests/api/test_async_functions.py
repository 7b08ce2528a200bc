"""The async functions for enqueueing, retrieving, listing and changing runs."""

from datetime import UTC, datetime

import pytest
from asgiref.sync import async_to_sync

from django_durable import (
    Status,
    aenqueue_by_name,
    arecv,
    aretrieve,
    control,
    enqueue_by_name,
    recv,
    retrieve,
    send,
    set_event,
    step,
    workflow,
)
from django_durable.exceptions import AwaitNeeded, InsideWorkflow, WorkflowNotFound
from django_durable.models import AppVersion, Queue, StepOutput, WorkflowStatus
from django_durable.testing import adrain, fail_step, shift
from tests.factories import WorkflowFactory

pytestmark = pytest.mark.django_db

LONG_AGO = datetime(2001, 1, 1, tzinfo=UTC)


def names_of(run):
    return list(StepOutput.objects.filter(workflow_id=run.id).order_by("step").values_list("name", flat=True))


@pytest.fixture
def other():
    @workflow(name="other")
    def other(number=0):
        return number

    return other


def test_aenqueue_by_name_does_not_enqueue_a_second_child_on_replay(drain, other):
    @workflow(name="parent")
    async def parent():
        child = await aenqueue_by_name("other", 3)
        await arecv("go")
        return await child.aresult()

    run = parent.enqueue()
    drain()
    send(run.id, None, "go")
    drain()
    drain()
    assert run.result() == 3
    assert WorkflowStatus.objects.get(name="other").parent_id == run.id
    assert names_of(run)[0] == "durable.enqueue"


def test_aretrieve_can_be_replayed_after_the_retrieved_run_is_deleted(drain):
    target = WorkflowFactory.create(status=Status.SUCCESS).id

    @workflow(name="looks")
    async def looks():
        found = await aretrieve(target)
        await arecv("go")
        return found.id

    run = looks.enqueue()
    drain()
    control.delete(target)
    send(run.id, None, "go")
    drain()
    assert run.result() == target
    assert names_of(run)[0] == "durable.status"


def test_the_async_api_works_outside_a_workflow(other):
    AppVersion.objects.create(name="v1", registered_at=LONG_AGO, promoted_at=LONG_AGO)

    async def view():
        run = await aenqueue_by_name("other")
        assert await aretrieve(run.id) == run
        assert (await run.arecord()).name == "other"
        assert [row.id for row in await control.alist_workflows(name="other")] == [run.id]
        assert await control.acounts(by="status") == {Status.ENQUEUED: 1}
        assert (await control.apause("default"), await control.aunpause("default")) == (1, 1)
        await control.aset_latest_version("v1")
        with pytest.raises(WorkflowNotFound):
            await aretrieve("nobody")
        with pytest.raises(Queue.DoesNotExist):
            await control.apause("nowhere")

    async_to_sync(view)()
    assert AppVersion.objects.get().promoted_at > LONG_AGO


def test_an_async_workflow_pauses_queues_and_promotes_versions_in_recorded_steps(drain):
    AppVersion.objects.create(name="v1", registered_at=LONG_AGO, promoted_at=LONG_AGO)
    Queue.objects.create(name="mail")

    @workflow(name="turns")
    async def turns():
        turned = [await control.apause("mail"), await control.aunpause("mail")]
        await control.aset_latest_version("v1")
        return turned

    run = turns.enqueue()
    drain("default")
    assert run.result() == [1, 1]
    assert names_of(run) == ["durable.pause", "durable.unpause", "durable.set_latest_version"]


@pytest.mark.parametrize("door", [control.alist_workflows, control.acounts])
def test_an_async_workflow_may_not_list_or_count_runs_outside_a_step(drain, door):
    @workflow(name="lists")
    async def lists():
        try:
            await door()
        except InsideWorkflow as error:
            return str(error)

    run = lists.enqueue()
    drain()
    assert "in a step" in run.result()


def test_a_blocking_call_in_an_async_workflow_raises_an_error_that_names_its_async_version(drain, other):
    @step(name="billing/charge")
    def charge():
        return 1

    there = WorkflowFactory.create(status=Status.SUCCESS).id
    handle = control.handle(there)
    calls = {
        "other.acall()": lambda: other(),
        "charge.acall()": lambda: charge(),
        "aenqueue()": lambda: other.enqueue(),
        "aenqueue_many()": lambda: other.enqueue_many([]),
        "aenqueue_by_name()": lambda: enqueue_by_name("other"),
        "aretrieve()": lambda: retrieve(there),
        "astatus()": lambda: handle.status,
        "aresult()": lambda: handle.result(),
        "adelete()": lambda: handle.delete(),
        "apause()": lambda: control.pause("default"),
        "aset_latest_version()": lambda: control.set_latest_version("v1"),
    }

    @workflow(name="blocks")
    async def blocks():
        told = {}
        for expected, call in calls.items():
            try:
                call()
            except AwaitNeeded as error:
                told[expected] = str(error)
        return told

    run = blocks.enqueue()
    drain()
    told = run.result()
    assert [expected for expected in calls if f"`await {expected}`" not in told.get(expected, "")] == []
    assert names_of(run) == []


@pytest.fixture
def failed(drain):
    """A run whose second step has failed, and succeeds from now on."""
    first, second = step(name="first")(lambda: 1), step(name="second")(lambda: 2)
    run = workflow(name="two_steps")(lambda: first() + second()).enqueue()
    with fail_step(second, OSError):
        drain()
    return run


def test_the_async_control_functions_edit_an_unfinished_run(other):
    run = other.enqueue()
    Queue.objects.set("mail")

    async def view():
        assert await control.aset_priority(run, 7) == await control.aset_attributes(run, {"a": 1}) == [run.id]
        assert await control.acancel(run, reason="mistaken") == [run.id]
        assert await control.aresume(run, queue="mail") == await control.aset_delay(run, delay=60) == [run.id]

    async_to_sync(view)()
    row = run.record
    assert (row.priority, row.attributes, row.queue, row.status) == (7, {"a": 1}, "mail", Status.DELAYED)


def test_the_async_control_functions_retry_fork_rewind_and_delete_a_run(failed):
    async def view():
        assert await control.aretry(failed) == [failed.id]
        await adrain()
        assert await failed.aresult() == 3
        assert await control.afork(failed, from_step=2, new_id="copy") == ["copy"]
        assert await control.arewind(failed, to_step=2) == [failed.id]
        assert [len(await control.asteps(run)) for run in (failed, "copy")] == [1, 1]
        await adrain()
        assert await control.adelete(failed) == [failed.id]

    async_to_sync(view)()
    assert [row.id for row in control.list_workflows()] == ["copy"]


def test_the_async_methods_of_a_handle_retry_fork_rewind_cancel_and_resume_its_run(failed):
    Queue.objects.set("mail")

    async def view():
        await failed.aretry()
        await adrain()
        assert await failed.aresult() == 3
        copy = await failed.afork(2, new_id="copy")
        await failed.arewind(2)
        assert (copy.id, len(await copy.asteps()), len(await failed.asteps())) == ("copy", 1, 1)
        await failed.acancel("mistaken")
        assert await failed.astatus() == Status.CANCELLED
        await failed.aresume(queue="mail")

    async_to_sync(view)()
    assert (failed.status, failed.record.queue) == (Status.QUEUED, "mail")


def test_afollow_ups_returns_the_failure_handler(drain):
    handler = workflow(name="handler")(lambda run: None)
    run = workflow(name="fails", on_failure=handler)(lambda: 1 / 0).enqueue()
    drain()
    assert [each.record.name for each in async_to_sync(run.afollow_ups)()] == ["handler"]


def test_async_code_reads_the_values_and_events_of_a_run_and_why_it_waits(drain):
    @workflow(name="asks")
    def asks():
        set_event("price", step(name="price")(lambda: 5)())
        recv("answer")

    run = asks.enqueue()
    drain()
    asks.enqueue()
    control.pause("default")

    async def view():
        assert await (await run.asteps())[0].avalue() == 5
        assert await control.aevents(run) == {"price": 5}
        assert control.Cause.MESSAGE in [each.cause for each in await control.awhy_waiting(run)]
        assert control.Cause.PAUSED in [each.cause for each in await control.awhy_queue_waits("default")]

    async_to_sync(view)()


def test_apause_workflows_keeps_runs_from_starting(drain, other):
    other.enqueue()
    assert async_to_sync(control.apause_workflows)("other") == 1
    assert drain() == 0


def test_debounced_async_calls_share_a_run_that_gets_the_last_arguments(drain, other):
    aenqueue = async_to_sync(other.debounce("key", period=60).aenqueue)
    first, last = aenqueue(1), aenqueue(2)
    shift(60)
    drain()
    assert (first, first.result()) == (last, 2)
