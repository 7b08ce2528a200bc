"""drain() and advance() replay each workflow when it ends, and fail the test if it does something else."""

import asyncio
import logging
import threading
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from itertools import count

import pydantic
import pytest
from pydantic_ai.messages import UserPromptPart

from django_durable import Fail, Status, asleep, now, sleep, step, uuid4, workflow
from django_durable.exceptions import InvalidOption
from django_durable.testing import advance, drain, final_replay
from tests.support.lenient_runs import begin_in_0_12
from tests.testapp.models import Owner

pytestmark = pytest.mark.django_db

EPOCH = datetime(2030, 1, 1, tzinfo=UTC)


@step
def record(value=None):
    pass


@step
def other():
    pass


@dataclass
class Batch:
    items: list = field(default_factory=list)


class Order(pydantic.BaseModel):
    at: datetime


def enqueue(function, *args):
    return workflow(name="final.body")(function).enqueue(*args)


def vary(action):
    """Enqueue a workflow that passes `action` the number of its earlier executions."""
    executions = count()
    return enqueue(lambda: action(next(executions)))


def fail_at_first(number):
    if not number:
        raise ValueError


@pytest.mark.parametrize(
    ("action", "told"),
    [
        (lambda number: other() if number else record(), "called 'other'"),
        (lambda number: None if number else record(), "history continues with 'record'"),
        (lambda number: [record(), other() if number else None], "went on to call 2, other"),
        (lambda number: number, "returned a different value"),
        (fail_at_first, "the recorded run raised ValueError"),
    ],
)
def test_other_calls_or_another_outcome_fail_the_test(action, told):
    vary(action)
    with pytest.raises(AssertionError, match=rf"(?s)'final.body'.*{told}.*replay=False"):
        drain()


@pytest.mark.parametrize(
    "build",
    [
        lambda number: number,
        lambda number: EPOCH + timedelta(microseconds=number),
        lambda number: f"{'a' * 5000}{number}{'a' * 5000}",
        lambda number: [*range(1000), number],
        lambda number: Batch([number]),
        lambda number: {"order": Order(at=EPOCH + timedelta(number))},
    ],
)
def test_arguments_are_compared_whole(build):
    vary(lambda number: record(build(number)))
    with pytest.raises(AssertionError, match=r"'record' \(.*test_final_replay.py:\d+\) with other arguments"):
        advance(1)


def test_the_other_runs_are_executed_first():
    vary(lambda number: number)
    later = workflow(name="final.later")(lambda: None).enqueue()
    with pytest.raises(AssertionError):
        drain()
    assert later.status == Status.SUCCEEDED


def test_a_replay_that_would_wait_forever_fails_the_test(monkeypatch):
    monkeypatch.setattr(final_replay, "PATIENCE", 0.05)

    async def body():
        is_done = asyncio.Event()

        @step
        async def work():
            is_done.set()

        await work()
        await is_done.wait()

    enqueue(body)
    with pytest.raises(AssertionError, match="didn't end"):
        drain()


def test_a_correct_workflow_passes_without_repeating_a_step_or_a_log_line(caplog):
    charges = []
    charge = step(name="charge")(lambda *_: charges.append(1))

    def body(owner):
        sleep(60)
        loop = []
        loop.append(loop)
        charge(owner, now(), uuid4(), {"b", "a"}, threading.Lock(), lambda: None, Batch([object()]))
        record(loop)
        logging.getLogger("shop").warning("Charged")
        return {owner.pk, float("nan")}

    run = enqueue(body, Owner.objects.create())
    advance(120)
    assert (run.status, charges, caplog.messages) == (Status.SUCCEEDED, [1], ["Charged"])


def test_so_does_one_that_abandons_a_task_or_fails_in_a_step():
    async def race():
        tasks = [asyncio.create_task(asleep(3600)), asyncio.create_task(record.acall())]
        await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)

    @step
    def give_up():
        raise Fail

    runs = [workflow(race).enqueue(), enqueue(lambda: give_up())]
    drain()
    assert [run.status for run in runs] == [Status.SUCCEEDED, Status.FAILED]


def test_so_does_one_that_shares_a_semaphore_with_other_runs():
    limit = asyncio.Semaphore(1)

    async def fetch(number):
        async with limit:
            await record.acall(number)

    async def body():
        await asyncio.gather(*map(fetch, range(3)))

    run = enqueue(body)
    drain()
    assert run.status == Status.SUCCEEDED


def test_so_does_one_that_returns_objects_in_which_a_library_has_noted_the_time():
    run = enqueue(lambda: [UserPromptPart("Hello")])
    drain()
    assert run.status == Status.SUCCEEDED


@pytest.mark.parametrize("execute", [drain, lambda **options: advance(1, **options)])
def test_the_replay_can_be_turned_off(execute):
    run = vary(lambda number: number)
    execute(replay=False)
    assert run.result() == 0
    with pytest.raises(InvalidOption, match="replay"):
        execute(replay="no")


def test_a_run_of_an_earlier_release_is_not_replayed():
    run = begin_in_0_12(vary(lambda number: number))
    drain()
    assert run.result() == 0
