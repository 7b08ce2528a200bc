"""A workflow's unfinished generators are closed within its run, so no cleanup step goes unrecorded."""

from collections.abc import AsyncIterator, Iterator

import pytest

from django_durable import Status, asleep, sleep, step, workflow
from django_durable.models import StepOutput

pytestmark = pytest.mark.django_db

ran: list[str] = []


@step
def note(what: str) -> None:
    ran.append(what)


def opened() -> Iterator[None]:
    note("open")
    try:
        yield
    finally:
        note("close")


@step
async def anote(what: str) -> None:
    ran.append(what)


async def aopened(what: str = "") -> AsyncIterator[None]:
    await anote(f"open{what}")
    try:
        yield
    finally:
        await anote(f"close{what}")


def numbers() -> list[int]:
    return list(StepOutput.objects.order_by("step").values_list("step", flat=True))


@pytest.fixture(autouse=True)
def _nothing_ran() -> None:
    ran.clear()


@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
def test_an_open_generator_runs_no_step_when_its_workflow_suspends(drain):
    @workflow(name="left.asleep")
    def body():
        held = opened()
        next(held)
        sleep(3600)

    run = body.enqueue()
    drain()
    assert (run.status, ran) == (Status.WAITING, ["open"])


def test_an_open_generator_records_its_cleanup_step_when_its_workflow_fails(drain):
    @workflow(name="left.failed")
    def body():
        held = opened()
        next(held)
        raise ValueError("out of paper")

    run = body.enqueue()
    drain()
    assert "out of paper" in run.record.error
    assert (run.status, ran, numbers()) == (Status.ERROR, ["open", "close"], [1, 2])


def test_an_open_generator_records_its_cleanup_step_when_its_workflow_returns(drain):
    @workflow(name="left.returned")
    def body():
        held = opened()
        next(held)

    run = body.enqueue()
    drain()
    assert (run.status, ran, numbers()) == (Status.SUCCESS, ["open", "close"], [1, 2])


def test_an_open_async_generator_runs_no_step_when_its_workflow_suspends(drain):
    @workflow(name="left.async_asleep")
    async def body():
        held = aopened()
        await anext(held)
        await asleep(3600)

    run = body.enqueue()
    drain()
    assert (run.status, ran) == (Status.WAITING, ["open"])


def test_open_async_generators_record_their_cleanup_steps_when_their_workflow_fails(drain):
    @workflow(name="left.async_failed")
    async def body():
        first, second = aopened(" first"), aopened(" second")
        await anext(first)
        await anext(second)
        raise ValueError("out of paper")

    run = body.enqueue()
    drain()
    assert run.status == Status.ERROR
    assert set(ran[2:]) == {"close first", "close second"}
    assert numbers() == [1, 2, 3, 4]
