"""An atomic step's writes and its checkpoint commit in the same transaction."""

from dataclasses import dataclass

import psycopg
import pytest
from django.db import DatabaseError, OperationalError, connection, transaction

from django_durable import Status, set_event, step, step_context, workflow, workflow_id
from django_durable.database import retry
from django_durable.exceptions import InsideTransaction, NotSerializable, StepRetriesExhausted
from django_durable.models import StepOutput
from tests.support.faults import fault
from tests.testapp.models import Ledger
from tests.testapp.workflows import book, echo


def write(place):
    Ledger.objects.create(run_id=str(workflow_id()), step=place)


def test_a_failed_atomic_step_rolls_back_its_writes_and_records_the_error(drain):
    @step(atomic=True)
    def write_and_fail():
        write("a")
        raise ValueError("no")

    @workflow
    def body():
        try:
            write_and_fail()
        except ValueError:
            return "went on"

    run = body.enqueue()
    drain()
    assert run.result() == "went on"
    assert not Ledger.objects.exists()
    assert StepOutput.objects.get().error is not None


def test_an_atomic_steps_failed_attempt_is_rolled_back_before_the_next_attempt(drain):
    seen = []

    @step(atomic=True, max_attempts=3, interval=0)
    def third_time():
        seen.append(Ledger.objects.count())
        write(f"try {len(seen)}")
        if len(seen) < 3:
            raise ValueError("not yet")

    @workflow
    def body():
        third_time()

    run = body.enqueue()
    drain()
    assert run.status == Status.SUCCESS
    assert seen == [0, 0, 0]
    assert list(Ledger.objects.values_list("step", flat=True)) == ["try 3"]
    assert StepOutput.objects.get(step=1).attempts == 3


def test_an_atomic_step_leaves_no_writes_if_all_its_attempts_fail(drain):
    @step(atomic=True, max_attempts=2, interval=0)
    def never():
        write("a")
        raise ValueError("no")

    @workflow
    def body():
        never()

    run = body.enqueue()
    drain()
    assert not Ledger.objects.exists()
    with pytest.raises(StepRetriesExhausted):
        run.result()


def test_a_crash_inside_an_atomic_step_results_in_exactly_one_write(die_once):
    @step(atomic=True)
    def write_once():
        write("a")
        die_once()

    @workflow
    def body():
        write_once()

    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS
    assert Ledger.objects.count() == 1


def test_a_crash_after_an_atomic_step_does_not_repeat_its_write(die_once):
    @workflow
    def body():
        book("a", 5)
        die_once()
        return book("b", 6)

    assert die_once.then_run(body.enqueue()).result() == 6
    assert list(Ledger.objects.order_by("id").values_list("step", "amount")) == [("a", 5), ("b", 6)]


def test_an_unstorable_result_rolls_back_the_step_and_is_not_retried(drain):
    tries = []

    @step(atomic=True, max_attempts=5, interval=0)
    def give():
        tries.append(1)
        write("a")
        return object()

    @workflow
    def body():
        give()

    run = body.enqueue()
    drain()
    assert tries == [1]
    assert not Ledger.objects.exists()
    with pytest.raises(NotSerializable, match="the result of step"):
        run.result()


def test_a_postgres_serialization_failure_repeats_an_atomic_step_without_using_an_attempt(drain):
    tries = []

    @step(atomic=True)
    def conflict_twice():
        tries.append(1)
        write("a")
        if len(tries) < 3:
            with connection.cursor() as cursor:
                cursor.execute("DO $$ BEGIN RAISE EXCEPTION 'conflict' USING ERRCODE = '40001'; END $$")

    @workflow
    def body():
        conflict_twice()

    run = body.enqueue()
    drain()
    assert run.status == Status.SUCCESS
    assert len(tries) == 3
    assert (Ledger.objects.count(), StepOutput.objects.get().attempts) == (1, 1)


@pytest.mark.parametrize("by", ["the server", "its own code"])
def test_an_atomic_step_fails_after_too_many_transaction_conflicts(drain, monkeypatch, by):
    monkeypatch.setattr(retry, "MAX_CONFLICTS", 3)
    tries = []

    @step(atomic=True)
    def conflict():
        tries.append(1)
        if by == "its own code":
            raise OperationalError("rivals") from psycopg.errors.SerializationFailure("rivals")
        with connection.cursor() as cursor:
            cursor.execute("DO $$ BEGIN RAISE EXCEPTION 'rivals' USING ERRCODE = '40001'; END $$")

    @workflow
    def body():
        conflict()

    run, after = body.enqueue(), echo.enqueue("next")
    drain()
    assert after.result() == "next"
    with pytest.raises(OperationalError, match="rivals"):
        run.result()
    assert len(tries) == 4
    assert StepOutput.objects.get().error is not None


def test_set_event_fails_the_run_after_too_many_deadlocks(drain, monkeypatch):
    monkeypatch.setattr(retry, "MAX_CONFLICTS", 3)

    @workflow
    def body():
        set_event("stage", "begun")

    run = body.enqueue()
    with fault("40P01", times=100, verb="INSERT", table="durable_event"):
        drain()
    with pytest.raises(OperationalError, match="a fault made for a test"):
        run.result()


def test_a_workflow_can_catch_the_sql_error_of_an_atomic_step_and_continue(drain):
    @step(atomic=True)
    def divide():
        write("a")
        with connection.cursor() as cursor:
            cursor.execute("SELECT 1 / 0")

    @workflow
    def body():
        try:
            divide()
        except DatabaseError as error:
            return [str(error).strip(), book("b")]

    run = body.enqueue()
    drain()
    assert run.result() == ["division by zero", 1]
    assert list(Ledger.objects.values_list("step", flat=True)) == ["b"]


def test_an_atomic_step_fails_even_if_it_catches_a_database_error(drain):
    """The statement broke the transaction, so nothing of it can be committed, whatever the body does."""

    @step(atomic=True)
    def swallow():
        write("a")
        try:
            with connection.cursor() as cursor:
                cursor.execute("SELECT 1 / 0")
        except DatabaseError:
            return "all is well"

    @workflow
    def body():
        return swallow()

    run = body.enqueue()
    drain()
    assert run.status == Status.ERROR
    assert not Ledger.objects.exists()


def test_an_atomic_block_inside_an_atomic_step_is_a_savepoint(drain):
    @step(atomic=True)
    def write_and_take_back():
        write("kept")
        try:
            with transaction.atomic():
                write("taken back")
                raise ValueError
        except ValueError:
            pass

    @workflow
    def body():
        write_and_take_back()

    run = body.enqueue()
    drain()
    assert run.status == Status.SUCCESS
    assert list(Ledger.objects.values_list("step", flat=True)) == ["kept"]


def test_transaction_atomic_with_durable_true_raises_inside_an_atomic_step(drain):
    @step(atomic=True)
    def nest():
        with transaction.atomic(durable=True):
            pass

    @workflow
    def body():
        nest()

    run = body.enqueue()
    drain()
    with pytest.raises(RuntimeError, match="durable"):
        run.result()


@pytest.mark.parametrize("atomic", [True, False])
def test_a_durable_call_inside_the_workflows_own_transaction_is_refused(drain, atomic):
    hits = []

    @step(atomic=atomic)
    def mark():
        hits.append(1)

    @workflow
    def body():
        with transaction.atomic():
            mark()

    run = body.enqueue()
    drain()
    assert hits == []
    with pytest.raises(InsideTransaction, match=r"mark.* transaction"):
        run.result()


def test_an_atomic_steps_on_commit_callback_runs_once_on_success_and_never_on_failure(
    drain, django_capture_on_commit_callbacks
):
    sent = []

    @step(atomic=True)
    def announce(fails):
        transaction.on_commit(lambda: sent.append(fails))
        if fails:
            raise ValueError

    @workflow
    def body():
        announce(False)
        announce(True)

    body.enqueue()
    with django_capture_on_commit_callbacks(execute=True):
        drain()
    assert sent == [False]


def test_an_operational_error_raised_by_user_code_is_an_ordinary_failure(drain):
    tries = []

    @step(atomic=True)
    def pretend():
        tries.append(1)
        raise OperationalError("the payment service is away")

    @workflow
    def body():
        pretend()

    run = body.enqueue()
    drain()
    assert tries == [1]
    with pytest.raises(OperationalError, match="payment service"):
        run.result()


@dataclass
class Batch:
    names: list[str]


@pytest.mark.parametrize("wrap", [list, Batch, lambda names: {"names": names}])
def test_a_retry_gets_back_the_items_that_the_failed_attempt_has_taken(drain, wrap):
    @step(atomic=True, max_attempts=2, interval=0)
    def create(given):
        names = given["names"] if isinstance(given, dict) else getattr(given, "names", given)
        while names:
            write(names.pop())
            if len(names) == 1 and step_context().attempt == 1:
                raise ConnectionError
        return given

    run = workflow(name="atomic.create")(lambda: create(wrap(["a", "b", "c"]))).enqueue()
    drain()
    assert run.status == Status.SUCCESS
    assert sorted(Ledger.objects.values_list("step", flat=True)) == ["a", "b", "c"]
