"""A workflow continues while its checkpoint is being written, but only up to its next durable call."""

import asyncio
import os
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import pytest
from django.db import connections

from django_durable import Status, set_event, sleep, step, workflow
from django_durable.core.run import Completed, Outcome, Run
from django_durable.exceptions import Superseded
from django_durable.models import Event, StepOutput, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.payloads.serializer import decode_error
from django_durable.worker.services.base import ServiceThread
from django_durable.workflows.execution import Execution
from django_durable.workflows.runner import Runner
from django_durable.workflows.state.host import Host
from tests.factories import ExecutorFactory
from tests.support.faults import fault
from tests.support.race import LONGEST
from tests.support.row_locks import lock
from tests.support.writers import StandaloneWriter
from tests.system.races.executions import cancel, claim, status

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


class Slot:
    """A thread that executes one run; the writer writes when the test says so."""

    def __init__(self) -> None:
        self.writer = StandaloneWriter("default")
        self.told: list[bool] = []
        self.thread = ThreadPoolExecutor(1)

    def begin(self, body: Callable[..., Any], **options: Any) -> Future[Outcome]:
        workflow(name="test.in_flight", **options)(body).using(id="w").enqueue()
        return self.go_on()

    def go_on(self) -> Future[Outcome]:
        """Claim the run, and execute it."""
        (run,) = claim()
        return self.thread.submit(self._execute, run)

    def _execute(self, run: Run) -> Outcome:
        try:
            return Runner(Host(self.writer)).execute(Execution(run, lambda _, held: self.told.append(held)))
        finally:
            connections.close_all()

    def tick_until(self, future: Future[Outcome]) -> Outcome:
        while not future.done() or self.writer.backlog:
            self.writer.tick()
        return future.result()

    def await_writes(self, count: int) -> None:
        while self.writer.backlog < count:
            pass


@pytest.fixture
def slot() -> Iterator[Slot]:
    slot = Slot()
    yield slot
    slot.writer.finish()
    slot.thread.shutdown()


@pytest.fixture
def served(slot: Slot) -> Iterator[Slot]:
    """With a service that writes at once."""
    service_thread = ServiceThread("writer", slot.writer, using="default")
    slot.writer.wake = lambda: service_thread.wake(slot.writer)
    service_thread.start()
    yield slot
    assert service_thread.stop(LONGEST)


@step
def plain(value: Any = None) -> Any:
    return value


@step
def broken() -> None:
    raise ValueError("out of paper")


def take_over() -> None:
    WorkflowStatus.objects.update(claim_token=ExecutorFactory.create().id)


def steps() -> list[int]:
    return list(StepOutput.objects.order_by("step").values_list("step", flat=True))


def test_a_workflow_continues_before_its_checkpoint_commits_but_its_next_step_waits(slot):
    seen: list[Any] = []
    went_on = threading.Event()

    @step
    def look() -> None:
        seen.append(steps())

    def body() -> None:
        plain()
        went_on.set()
        look()

    future = slot.begin(body)
    assert went_on.wait(LONGEST)
    assert (seen, steps()) == ([], [])
    slot.tick_until(future)
    assert seen == [[1]]
    assert steps() == [1, 2]


@pytest.mark.parametrize("call", [lambda: set_event("stage", 1), lambda: sleep(0)])
def test_every_kind_of_durable_call_waits_for_the_previous_checkpoint(slot, call):
    called = threading.Event()

    def body() -> None:
        plain()
        called.set()
        call()

    future = slot.begin(body)
    assert called.wait(LONGEST)
    take_over()
    slot.tick_until(future)
    assert slot.told == [False]
    assert (steps(), Event.objects.count()) == ([], 0)


def test_the_last_checkpoint_and_the_outcome_are_one_transaction(slot, django_assert_num_queries):
    future = slot.begin(lambda: plain("done"))
    slot.await_writes(2)
    assert future.result(LONGEST) == Completed('"done"')
    assert slot.told == []
    with django_assert_num_queries(1):
        slot.writer.tick()
    assert (slot.told, status(), steps()) == ([True], Status.SUCCESS, [1])


def test_an_unwritten_checkpoint_and_outcome_are_discarded_if_another_worker_takes_over_the_run(slot):
    slot.begin(lambda: plain())
    slot.await_writes(2)
    take_over()
    slot.writer.tick()
    assert (slot.told, status(), steps()) == ([False], Status.PENDING, [])


def test_a_run_cancelled_before_its_last_step_and_outcome_are_written_stays_cancelled(slot):
    slot.begin(lambda: plain())
    slot.await_writes(2)
    cancel()
    slot.writer.tick()
    assert (slot.told, status(), steps()) == ([False], Status.CANCELLED, [])


def test_a_workflow_that_catches_every_exception_runs_no_steps_after_another_worker_takes_over(slot):
    ran: list[int] = []
    raised: list[BaseException] = []
    called = threading.Event()

    @step
    def count() -> None:
        ran.append(1)

    def body() -> str:
        plain()
        called.set()
        for _ in range(3):
            try:
                count()
            except BaseException as error:
                raised.append(error)
        return "as if nothing was"

    future = slot.begin(body)
    assert called.wait(LONGEST)
    take_over()
    slot.tick_until(future)
    assert (ran, slot.told, status()) == ([], [False], Status.PENDING)
    assert [type(error) for error in raised] == [Superseded] * 3


def test_neither_the_last_checkpoint_nor_the_outcome_is_written_until_the_runs_row_is_unlocked(race, slot):
    slot.begin(lambda: plain())
    slot.await_writes(2)
    with race.holding(lock, "w"):
        slot.writer.tick()
        assert (slot.told, steps()) == ([], [])
    while slot.writer.backlog:
        slot.writer.tick()
    assert (slot.told, status(), steps()) == ([True], Status.SUCCESS, [1])


def test_an_automatic_retry_of_a_run_keeps_its_successful_step_and_discards_the_failed_one(served):
    def body() -> None:
        plain()
        broken()

    future = served.begin(body, max_attempts=2, backoff=lambda *_: 60.0)
    future.result(LONGEST)
    while served.writer.backlog:
        pass
    assert (status(), steps()) == (Status.DELAYED, [1])


def test_a_run_fails_if_its_last_step_result_cannot_be_stored(slot):
    future = slot.begin(lambda: plain("fine"))
    slot.await_writes(2)
    with fault("22000", times=100, verb="INSERT", table="durable_step_output"):
        slot.tick_until(future)
    assert (slot.told, status(), steps()) == ([True], Status.ERROR, [])
    error = WorkflowStatus.objects.get().error
    assert error is not None
    assert "a fault made for a test" in str(decode_error(error))


def test_a_run_fails_if_a_step_result_cannot_be_stored_even_if_the_workflow_catches_the_error(slot):
    def body() -> str:
        for number in range(3):
            try:
                plain(number)
            except Exception:
                continue
        return "caught"

    future = slot.begin(body)
    slot.await_writes(1)
    with fault("22000", times=100, verb="INSERT", table="durable_step_output"):
        slot.tick_until(future)
    assert (status(), steps()) == (Status.ERROR, [])


def test_a_checkpoint_is_written_after_an_outage_and_the_run_succeeds(served):
    went_on = threading.Event()

    def body() -> list[Any]:
        first = plain(1)
        went_on.set()
        return [first, plain(2), plain(3)]

    with fault("57P01", times=4, verb="INSERT", table="durable_step_output"):
        future = served.begin(body)
        assert went_on.wait(LONGEST)
        assert future.result(LONGEST) == Completed("[1,2,3]")
        while served.writer.backlog:
            pass
    assert (served.told, status(), steps()) == ([True], Status.SUCCESS, [1, 2, 3])


def test_an_async_workflow_continues_once_its_checkpoint_is_committed(served):
    seen: list[list[int]] = []

    @step
    async def wait() -> None:
        pass

    async def body() -> None:
        await wait()
        with unsealed():
            seen.append(await _steps())

    served.begin(body).result(LONGEST)
    assert seen == [[1]]


def test_an_asyncio_task_continues_while_the_checkpoint_of_another_task_is_being_written(slot):
    began = threading.Event()

    @step
    async def wait() -> None:
        pass

    @step
    async def begin() -> None:
        began.set()

    async def behind() -> None:
        while not slot.writer.backlog:
            await asyncio.sleep(0)
        await begin()

    async def body() -> None:
        await asyncio.gather(wait(), behind())

    future = slot.begin(body)
    has_begun = began.wait(LONGEST)  # else it waits on the loop for a commit, and all other branches with it
    slot.tick_until(future)
    assert (has_begun, slot.told) == (True, [True])


async def _steps() -> list[int]:
    return [number async for number in StepOutput.objects.order_by("step").values_list("step", flat=True)]


@pytest.mark.filterwarnings("ignore:This process .* is multi-threaded:DeprecationWarning")
def test_a_process_created_by_os_fork_in_a_workflow_exits_at_the_next_step_instead_of_hanging(slot):
    def body() -> int:
        plain()
        child = os.fork()
        if child == 0:
            plain()
            os._exit(1)
        return os.waitpid(child, 0)[1]

    assert slot.begin(body).result(LONGEST) == Completed("0")
