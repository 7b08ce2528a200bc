"""Every way to enqueue a task passes through the `enqueue()` of a subclass of the backend, once."""

import pytest
from asgiref.sync import async_to_sync

from django_durable import Status, arecv, recv, send, step, workflow
from django_durable.exceptions import NeedsStep
from django_durable.tasks import DurableBackend
from django_durable.testing import drain, enqueued
from tests.support.child_processes import burst

pytestmark = pytest.mark.django_db
CALLS = [((10,), {}), ((20,), {})]


class AddsFee:
    def enqueue(self, task, args, kwargs):
        return super().enqueue(task, [args[0] + 1], kwargs)


class OnlyEnqueue(AddsFee, DurableBackend):
    pass


class Both(DurableBackend):
    def enqueue(self, task, args, kwargs):
        return super().enqueue(task, [args[0] + 1], kwargs)

    async def aenqueue(self, task, args, kwargs):
        return await super().aenqueue(task, [args[0] + 1], kwargs)


class BelowBoth(AddsFee, Both):
    pass


class BelowOnlyEnqueue(OnlyEnqueue):
    async def aenqueue(self, task, args, kwargs):
        return await super().aenqueue(task, args, kwargs)


@pytest.fixture
def use(settings):
    def use(backend):
        settings.TASKS = {"default": {"BACKEND": f"{backend.__module__}.{backend.__name__}"}}

    return use


@pytest.fixture
def add(use):
    use(OnlyEnqueue)
    from tests.testapp.jobs import add

    return add


@pytest.mark.parametrize(
    ("backend", "fee"), [(OnlyEnqueue, 1), (Both, 1), (BelowBoth, 2), (BelowOnlyEnqueue, 1)]
)
def test_each_override_changes_each_call_once(add, use, backend, fee):
    use(backend)
    results = [add.enqueue(1), async_to_sync(add.aenqueue)(5)]
    results += add.enqueue_many(CALLS) + async_to_sync(add.aenqueue_many)(CALLS)
    assert [result.args[0] - fee for result in results] == [1, 5, 10, 20, 10, 20]
    assert [run.id for run in enqueued(add)] == [result.id for result in results]


def test_enqueue_many_stores_no_call_if_the_override_raises(add):
    with pytest.raises(TypeError, match="call 1 of"):
        add.enqueue_many([((1,), {}), (("one",), {})])
    assert not enqueued(add)


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_step_reaches_the_override(add):
    @step
    def enqueue_many():
        return [result.args for result in add.enqueue_many(CALLS)]

    @step
    async def aenqueue():
        return (await add.aenqueue(5)).args

    run = workflow(name="bill")(lambda: [*enqueue_many(), aenqueue()]).enqueue()
    burst()
    assert run.result(timeout=0) == [[11], [21], [6]]


@pytest.fixture(params=["enqueue_many", "aenqueue", "aenqueue_many"])
def bill(request, add):
    def body():
        add.enqueue_many(CALLS)
        recv()

    async def async_body():
        await (add.aenqueue(5) if request.param == "aenqueue" else add.aenqueue_many(CALLS))
        await arecv()

    return workflow(name="bill")(body if request.param == "enqueue_many" else async_body)


def test_a_workflow_function_cannot_skip_the_override(bill, add):
    run = bill.enqueue()
    assert drain() == 1
    with pytest.raises(NeedsStep, match=r"OnlyEnqueue\.enqueue\(\).*test_backend_subclasses"):
        run.result(timeout=0)


def test_a_call_that_was_recorded_without_the_override_is_replayed(bill, use):
    use(DurableBackend)
    run = bill.enqueue()
    drain()
    use(OnlyEnqueue)
    send(run, None)
    assert (drain(), run.status) == (1, Status.SUCCEEDED)
