"""assert_survives() simulates a crash at every step, and reports which crash failed the check."""

import asyncio
from datetime import timedelta
from itertools import count

import pytest
from django.contrib.auth.models import Group
from django.db import transaction
from django.db.models import F
from django.db.models.signals import post_delete
from django.test import TestCase, TransactionTestCase

from django_durable import Fail, continue_as_new, in_batches, recv, send, sleep, step, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import Executor, Limit, Queue, WorkflowStatus
from django_durable.testing import aassert_survives, assert_survives, drain, eager, shift
from tests.testapp.models import Ledger
from tests.testapp.workflows import book, echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]
BOOK = f"step {book.name!r}"


@step(name="insert")
def insert(place):
    Ledger.objects.create(step=place)


@step(name="upsert")
def upsert(place):
    Ledger.objects.get_or_create(step=place)


@step(name="ainsert")
async def ainsert(place):
    await Ledger.objects.acreate(step=place)


@step(name="aupsert")
async def aupsert(place):
    await Ledger.objects.aget_or_create(step=place)


def booked():
    return sorted(Ledger.objects.values_list("step", flat=True))


def declare(body, **options):
    return workflow(name="flow", **options)(body)


def failure(start, check=lambda: True):
    with pytest.raises(AssertionError) as failed:
        assert_survives(start, check=check)
    assert not WorkflowStatus.objects.exists()
    return str(failed.value)


def test_assert_survives_resets_the_data_and_calls_the_check_function_for_each_crash_point():
    Ledger.objects.create(step="before")
    recoveries = []

    def check(run):
        assert booked() == ["a", "b", "before"]
        recoveries.append([entry["event"] for entry in run.record.activity or ()].count("recover"))

    points = assert_survives(declare(lambda: [book("a"), upsert("b")]).enqueue, check=check)
    assert recoveries == [0, 1, 1, 1, 1, 1]
    expected = [
        f"before {BOOK}",
        f"after {BOOK}",
        "before step 'upsert'",
        "after step 'upsert'",
        "after the function",
    ]
    assert all(point.startswith(place) for point, place in zip(points, expected, strict=True))
    assert booked() == ["before"]


def test_assert_survives_fails_for_a_non_atomic_step_that_is_not_idempotent():
    flow = declare(lambda: [upsert("a"), insert("b")])
    message = failure(flow.enqueue, lambda: booked() == ["a", "b"])
    assert "after step 'insert' of 'flow' executed" in message
    assert "returned False" in message


def test_assert_survives_fails_if_repeating_a_step_violates_a_database_constraint():
    create = step(name="create")(lambda: Group.objects.create(name="staff").name)
    message = failure(declare(lambda: create()).enqueue)
    assert "after step 'create'" in message
    assert "IntegrityError" in message


def test_assert_survives_reports_the_failed_assertion_and_where_the_child_workflow_crashed():
    child = workflow(name="child")(lambda place: insert(place))

    def check():
        assert booked().count("b") == 1, "booked twice"

    message = failure(declare(lambda: [child("a"), child("b")]).enqueue, check)
    assert all(part in message for part in ("'insert' of 'child'", "occurrence 2", "booked twice"))


def test_pytest_fail_in_the_check_reports_the_crash_point():
    flow = declare(lambda: insert("a"))
    with pytest.raises(pytest.fail.Exception, match="after step 'insert'"):
        assert_survives(flow.enqueue, check=lambda: booked() == ["a"] or pytest.fail("twice"))


@pytest.mark.parametrize(
    ("body", "told"),
    [
        (
            lambda again: upsert("b") if again else [book("a"), upsert("b")],
            "called 'upsert' (",
        ),
        (lambda again: None if again else book("a"), f"ended without calling {book.name!r}"),
        (lambda again: upsert("b") if again else [book("a"), sleep(60)], "Without a crash: run"),
    ],
)
def test_assert_survives_fails_for_a_nondeterministic_workflow_even_if_the_check_passes(body, told):
    executions = []

    def count_and_call():
        executions.append(True)
        return body(len(executions) > 1)

    flow = declare(count_and_call)
    assert told in failure(lambda: executions.clear() or flow.enqueue())


def test_assert_survives_fails_if_a_step_raises_when_it_is_repeated_after_a_simulated_crash():
    @step(name="pay")
    def pay():
        if not Ledger.objects.get_or_create(step="paid")[1]:
            raise ValueError("already paid")

    assert "flow is ERROR. ValueError: already paid" in failure(declare(lambda: pay()).enqueue)


def test_assert_survives_passes_for_a_run_that_is_expected_to_fail():
    def body():
        book("a")
        raise Fail("declined")

    assert_survives(declare(body).enqueue, check=lambda run: (run.status, booked()) == ("ERROR", ["a"]))


@pytest.mark.parametrize("atomic", [True, False])
def test_assert_survives_simulates_crashes_at_each_batch_of_in_batches(atomic):
    Ledger.objects.bulk_create([Ledger() for _ in range(3)])
    fill = step(name="fill", atomic=atomic)(lambda rows: rows.update(amount=F("amount") + 1))
    flow = declare(lambda: in_batches(Ledger.objects.all(), fill, size=2, pause=60))

    def check():
        return not Ledger.objects.exclude(amount=2).exists()

    if atomic:
        assert len(assert_survives(flow.enqueue, check=check)) == 5
    else:
        assert "after step 'fill'" in failure(flow.enqueue, check)


@step(atomic=True)
def release(place):
    Ledger.objects.create(step=f"released {place}")


@step(atomic=True, undo=release)
def reserve(place):
    Ledger.objects.create(step=place)


def test_crashes_are_also_injected_into_undos_and_failure_handlers():
    def body():
        reserve("a")
        raise Fail("declined")

    flow = declare(body, on_failure=workflow(name="close")(lambda run: upsert("closed")))
    points = assert_survives(flow.enqueue, check=lambda: booked() == ["a", "closed", "released a"])
    assert [sum(name in point for point in points) for name in ("'release'", "'close'")] == [2, 3]


def test_assert_survives_fast_forwards_sleeps_delays_retries_and_restarts():
    attempts = []

    @step(name="flaky", max_attempts=2)
    def flaky():
        attempts.append(1)
        if len(attempts) == 1:
            raise ConnectionError

    def body(is_first=True):
        if is_first:
            sleep(timedelta(days=3))
            continue_as_new(False)
        flaky()
        return recv("never", timeout=1)

    def start():
        attempts.clear()
        return flow.using(delay=3600).enqueue()

    flow = declare(body)
    assert len(assert_survives(start, check=lambda run: run.result() is None)) == 5


def test_assert_survives_executes_rate_limited_runs():
    Queue.objects.set("slow", rate_limit=1, rate_period=timedelta(hours=1))
    slow = echo.using(queue="slow")
    assert_survives(lambda: [slow.enqueue(1), slow.enqueue(2)], check=lambda runs: runs[1].result() == 2)


def test_assert_survives_executes_a_run_whose_rate_limit_ends_just_after_the_last_claim(request):
    def end_rate_period(**_):
        shift(timedelta(hours=1))

    # The simulated worker deletes its row when it finds nothing more to claim.
    post_delete.connect(end_rate_period, sender=Executor)
    request.addfinalizer(lambda: post_delete.disconnect(end_rate_period, sender=Executor))
    Queue.objects.set("slow", rate_limit=1, rate_period=timedelta(hours=1))
    slow = echo.using(queue="slow")
    assert_survives(
        lambda: [slow.enqueue(number) for number in range(3)],
        check=lambda runs: [run.result() for run in runs] == [0, 1, 2],
    )


def test_assert_survives_executes_rate_limited_steps():
    Limit.objects.set("slow", max_starts=1, window=timedelta(hours=1))
    limited = step(name="limited", limit_key="slow")(lambda place: upsert(place))
    flow = declare(lambda: [limited("a"), limited("b")])
    assert len(assert_survives(flow.enqueue, check=lambda: booked() == ["a", "b"])) == 9


def test_other_testing_helpers_work_inside_the_function_passed_to_assert_survives():
    flow = declare(lambda: [book("a"), recv("go", timeout=600)])

    def start():
        run = flow.enqueue()
        drain()
        shift(60)
        send(run.id, "now", "go")
        return run

    assert len(assert_survives(start, check=lambda run: run.result() == [1, "now"])) == 3


def test_assert_survives_fails_for_a_run_that_waits_forever_but_ignores_preexisting_runs():
    flow = declare(lambda: recv("packed"))
    assert "topic 'packed'" in failure(flow.enqueue)
    flow.enqueue()
    drain()
    assert_survives(lambda: echo.enqueue(1), check=lambda run: run.result() == 1)


def test_assert_survives_fails_if_a_repeated_run_never_reaches_the_planned_crash():
    trials = count()
    flow = declare(lambda is_first: is_first and upsert("a"))
    assert "not reached" in failure(lambda: flow.enqueue(next(trials) == 0))


def test_assert_survives_rejects_an_invalid_start_function():
    assert "no run was executed" in failure(lambda: None)
    with pytest.raises(InvalidOption, match="start must be a function"):
        assert_survives(echo.enqueue(1), check=lambda: True)


@step(name="isolated", isolated=True)
def count_in_process():
    return Ledger.objects.count()


@eager(raise_errors=True)
def test_assert_survives_runs_on_commit_callbacks_and_lets_isolated_steps_see_the_tests_rows():
    flow = declare(lambda: book("a", count_in_process()))

    def start():
        Ledger.objects.create(step="mine")
        transaction.on_commit(flow.enqueue)

    assert_survives(start, check=lambda: Ledger.objects.get(step="a").amount == 1)


class BranchTests:
    async def survive(self, last):
        async def branch(first, second):
            await book.acall(first)
            await last(second)

        @workflow(name="flow")
        async def flow():
            await asyncio.gather(branch("a", "b"), aupsert("c"))

        async def check(run):
            return await run.astatus() == "SUCCESS" and await Ledger.objects.acount() == 3

        return await aassert_survives(flow.aenqueue, check=check)

    async def test_assert_survives_passes_for_idempotent_async_branches(self):
        assert len(await self.survive(aupsert)) == 7
        assert not await Ledger.objects.aexists()

    async def test_assert_survives_fails_for_a_non_idempotent_step_in_an_asyncio_task(self):
        with pytest.raises(AssertionError, match="'ainsert' was started again"):
            await self.survive(ainsert)


class InTestCase(BranchTests, TestCase):
    pass


class InTransactionTestCase(BranchTests, TransactionTestCase):
    pass


@pytest.mark.parametrize("is_async", [False, True])
def test_assert_survives_simulates_a_crash_between_a_steps_commit_and_its_on_commit_callbacks(is_async):
    receipts = []

    @step(name="pay", atomic=True)
    def pay():
        transaction.on_commit(lambda: receipts.append("sent"))

    async def abody():
        await pay.acall()

    sale = workflow(name="sale")(abody if is_async else lambda: pay())

    def start():
        receipts.clear()
        return sale.enqueue()

    assert len(assert_survives(start, check=lambda run: run.status == "SUCCESS" and len(receipts) <= 1)) == 4
    with pytest.raises(AssertionError, match="'pay' of 'sale' committed"):
        assert_survives(start, check=lambda: bool(receipts))
