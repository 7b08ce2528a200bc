"""`result()` returns a run's value, raises its error, or explains why there is no result."""

import threading
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from unittest import mock
from zoneinfo import ZoneInfo

import pytest
from asgiref.sync import async_to_sync
from django.core.exceptions import SynchronousOnlyOperation
from django.db import connection, connections, transaction
from django.test import TestCase
from django.test.utils import CaptureQueriesContext

from django_durable import Status, control, gather, retrieve, step, wait_first, workflow, workflow_id
from django_durable.core.record_names import RESULT
from django_durable.database.statements import CHARACTERS_PER_STATEMENT
from django_durable.exceptions import (
    InsideTransaction,
    InvalidOption,
    PayloadTooLarge,
    ResultTimeout,
    WorkflowCancelled,
    WorkflowFailed,
    WorkflowNotFound,
    WorkflowParked,
)
from django_durable.testing import adrain, drain
from django_durable.workflows.calls import results
from tests.factories import WorkflowFactory
from tests.support.samples import DeclaredFault
from tests.testapp.workflows import echo

VALUES = [
    None,
    0,
    -0.0,
    10**400,
    "a\x00b\ud800",
    (1, [2, {3}]),
    Decimal("1.10"),
    datetime(2026, 10, 25, 2, 30, 0, 123456, tzinfo=ZoneInfo("Europe/Berlin"), fold=1),
    timedelta(microseconds=1),
    b"\x00\xff",
    {1: "a", "1": "b", None: "c"},
    Status.SUCCESS,
]


@pytest.mark.slow
@pytest.mark.parametrize("value", VALUES, ids=ascii)
def test_a_value_is_unchanged_after_being_passed_to_a_workflow_and_returned(drain, value):
    run = echo.enqueue(value)
    drain()
    result = run.result()
    assert result == value
    assert type(result) is type(value)
    assert repr(result) == repr(value)


@pytest.mark.slow
def test_large_results_of_many_children_are_not_recorded_in_one_statement(drain):
    """A server hangs up on a statement that is too long, which looks like an outage, time and again."""

    @workflow(name="results.large")
    def large():
        return "x" * (CHARACTERS_PER_STATEMENT // 2)

    @workflow(name="results.gathers")
    def gathers():
        return sum(len(value) for value in gather(*[large.enqueue() for _ in range(3)]))

    run = gathers.enqueue()
    with CaptureQueriesContext(connection) as queries:
        drain()
    statements = [query for query in queries if "xxx" in query["sql"] and RESULT in query["sql"]]
    assert run.result() == 3 * CHARACTERS_PER_STATEMENT // 2
    assert len(statements) == 2


def test_result_raises_the_error_with_its_original_type_and_attributes(drain):
    @workflow
    def body():
        raise DeclaredFault(7, "no")

    run = body.enqueue()
    drain()
    with pytest.raises(DeclaredFault) as raised:
        run.result()
    assert (raised.value.code, raised.value.detail) == (7, "no")


def test_an_unimportable_error_type_raises_workflow_failed_with_its_details(drain):
    class LocalFault(Exception):
        pass

    @workflow
    def body():
        raise LocalFault("no")

    run = body.enqueue()
    drain()
    with pytest.raises(WorkflowFailed) as raised:
        run.result()
    assert raised.value.workflow_id == run.id
    assert raised.value.path.endswith("LocalFault")
    assert raised.value.message == "no"
    assert "raise LocalFault" in raised.value.traceback


def test_the_result_of_a_cancelled_run_raises_with_the_cancel_reason(db):
    run = echo.enqueue()
    run.cancel(reason="not wanted")
    with pytest.raises(WorkflowCancelled, match="not wanted"):
        run.result()


def test_the_result_of_a_quarantined_run_raises_workflow_parked(db):
    parked = WorkflowFactory.create(status=Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED, raised=WorkflowParked("a"))
    with pytest.raises(WorkflowParked, match="was quarantined"):
        control.handle(parked.id).result()


@pytest.mark.parametrize("error", ["", "not a JSON", "{}", "[]", None])
def test_a_failed_run_raises_workflow_failed_whatever_its_error_column_holds(db, error):
    failed = WorkflowFactory.create(status=Status.ERROR, error=error)
    with pytest.raises(WorkflowFailed, match=failed.id):
        control.handle(failed.id).result()


def test_result_inside_a_transaction_raises_unless_the_run_has_already_ended(drain):
    run = echo.enqueue(1)
    with transaction.atomic(), pytest.raises(InsideTransaction, match=r"result\(\)"):
        run.result()
    drain()
    with transaction.atomic():
        assert run.result() == 1


@pytest.mark.parametrize("timeout", ["soon", float("nan"), float("inf"), -1, True, date(2026, 1, 1)])
def test_result_rejects_an_invalid_timeout(db, timeout):
    run = echo.enqueue(1)

    async def wait():
        await run.aresult(timeout=timeout)

    for ask in (lambda: run.result(timeout=timeout), async_to_sync(wait)):
        with pytest.raises(InvalidOption, match="timeout"):
            ask()


@pytest.mark.django_db(transaction=True)
class TestWaiting:
    @pytest.mark.parametrize("timeout", [0, 0.02, timedelta(milliseconds=20)])
    def test_a_result_timeout_raises_and_leaves_the_run_unchanged(self, timeout):
        run = echo.enqueue(1)
        with pytest.raises(ResultTimeout, match="did not finish"):
            run.result(timeout=timeout)
        with pytest.raises(TimeoutError):
            run.result(timeout=timeout)
        assert run.status == Status.ENQUEUED

    def test_result_returns_when_another_thread_ends_the_run(self):
        run = echo.enqueue(1)
        elsewhere = threading.Thread(target=_drain_elsewhere)
        elsewhere.start()
        assert run.result(timeout=60) == 1
        elsewhere.join()

    def test_aresult_returns_the_result_of_the_run(self):
        async def wait():
            return await run.aresult(timeout=60)

        run = echo.enqueue(datetime(2026, 1, 1, tzinfo=UTC))
        drain()
        assert async_to_sync(wait)() == datetime(2026, 1, 1, tzinfo=UTC)

    def test_result_raises_workflow_not_found_if_the_run_was_deleted(self):
        run = echo.enqueue(1)
        handle = retrieve(run.id)
        run.record.delete()
        with pytest.raises(WorkflowNotFound):
            handle.result(timeout=60)


class TestInsideTestTransaction(TestCase):
    async def test_aresult_raises_for_an_unfinished_run_but_returns_the_result_of_a_finished_one(
        self,
    ):
        run = await echo.aenqueue(1)
        with pytest.raises(InsideTransaction):
            await run.aresult()
        await adrain()
        assert await run.aresult(timeout=60) == 1


def _drain_elsewhere() -> None:
    try:
        drain()
    finally:
        connections.close_all()


def test_result_reraises_a_synchronous_only_operation_error_from_the_run_unchanged(drain):
    @workflow(name="results.queries_on_the_loop")
    async def queries():
        raise SynchronousOnlyOperation("in the body")

    run = queries.enqueue()
    drain()
    with pytest.raises(SynchronousOnlyOperation, match="in the body"):
        run.result()


@pytest.mark.django_db
def test_a_parent_gets_child_results_that_are_too_large_to_fetch_in_one_batch(monkeypatch):
    monkeypatch.setattr(results, "BYTES_IN_BATCH", 10)

    @workflow
    def collect():
        children = [echo.enqueue(letter * 20) for letter in "ab"]
        return [wait_first(*children).result(), *gather(*children)]

    run = collect.enqueue()
    drain()
    assert run.result() == ["a" * 20, "a" * 20, "b" * 20]


@pytest.mark.django_db
def test_gather_refuses_results_that_are_too_large_together(settings):
    settings.DURABLE = {"MAX_PAYLOAD": 100_000}
    ids = [WorkflowFactory.create(status=Status.SUCCESS, output=f'"{"x" * 99_000}"').id for _ in range(17)]
    run = workflow(name="test.collect")(lambda: len(gather(*ids))).enqueue()
    drain()
    with pytest.raises(PayloadTooLarge, match="gather"):
        run.result()


@pytest.mark.django_db
@pytest.mark.parametrize("wait", [lambda run: retrieve(run).result(), gather, wait_first])
def test_a_step_cannot_wait_for_its_own_run(wait):
    waiting = step(name="test.wait")(lambda: wait(workflow_id()))
    run = workflow(name="test.waits_for_itself")(lambda: waiting()).enqueue()
    drain()
    with pytest.raises(InvalidOption, match="its own result"):
        run.result()


@pytest.mark.django_db(transaction=True)
def test_result_polls_often_at_first_and_then_less_and_less():
    run = echo.enqueue(1)
    pauses = []

    def sleep(seconds):
        pauses.append(seconds)
        if sum(pauses) > 2.5:
            control.cancel(run.id)

    with mock.patch("time.sleep", sleep), pytest.raises(WorkflowCancelled):
        run.result()
    assert pauses[:4] == [0.001] * 4
    assert pauses == sorted(pauses)
    assert pauses[-1] == 0.5
    assert len(pauses) < 40
