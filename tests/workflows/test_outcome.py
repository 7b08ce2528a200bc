"""Whatever a workflow returns or raises, its run gets one outcome and the worker continues."""

import asyncio
import contextvars
import logging
import sys
from datetime import timedelta

import pytest
from django.db import InterfaceError, OperationalError

from django_durable import Cancel, Fail, Snooze, Status, recv, send, step, workflow, workflow_id
from django_durable.core.retry import Retry
from django_durable.exceptions import (
    NotSerializable,
    StepFailed,
    WorkflowCancelled,
    WorkflowFailed,
    WorkflowParked,
)
from django_durable.models import StepOutput, WorkflowStatus
from tests.factories import StepFactory
from tests.support.lenient_runs import make_lenient
from tests.support.worker_jobs import end_delays
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@workflow(name="outcomes.raise")
def raise_it(make):
    raise ERRORS[make]


ERRORS: dict[str, BaseException] = {
    type(error).__name__: error
    for error in (
        ValueError("no"),
        SystemExit(1),
        KeyboardInterrupt(),
        GeneratorExit(),
        asyncio.CancelledError(),
        StopIteration(),
        RecursionError("deep"),
        MemoryError(),
        OperationalError("connection refused"),
        InterfaceError("connection already closed"),
        TimeoutError(),
    )
}


@pytest.mark.parametrize("make", ERRORS)
def test_any_exception_in_a_workflow_fails_its_run_and_the_worker_continues(drain, make):
    run = raise_it.enqueue(make)
    after = echo.enqueue("after")
    drain()
    assert run.status == Status.ERROR
    assert after.result() == "after"
    with pytest.raises((type(ERRORS[make]), WorkflowFailed)) as raised:
        run.result()
    if isinstance(raised.value, WorkflowFailed):
        assert raised.value.path.endswith(make)


@pytest.mark.parametrize("make", ERRORS)
def test_any_exception_in_a_step_is_recorded_and_reaches_the_workflow_once(drain, make):
    hits = []

    @step
    def refuse():
        hits.append(1)
        raise ERRORS[make]

    @workflow
    def body():
        try:
            refuse()
        except BaseException as error:
            return type(error).__name__

    run = body.enqueue()
    drain()
    assert run.result() == make
    assert hits == [1]
    assert StepOutput.objects.get().error is not None


def test_sys_exit_in_a_workflow_ends_the_run_and_not_the_worker(drain):
    @workflow
    def leave():
        sys.exit("bye")

    run = leave.enqueue()
    drain()
    with pytest.raises(WorkflowFailed, match="SystemExit: bye"):
        run.result()


@pytest.mark.parametrize(
    "give", [object, lambda: sys.stdout, lambda: iter("ab"), lambda: echo, lambda: Looped.make()]
)
def test_an_unstorable_result_fails_the_run_with_a_clear_error(drain, give):
    kept = []

    @workflow(max_attempts=5)
    def body():
        kept.append(give())
        return {"deep": kept}

    run = body.enqueue()
    drain()
    assert run.status == Status.ERROR
    assert len(kept) == 1
    with pytest.raises(NotSerializable) as raised:
        run.result()
    assert f"the result of workflow {body.name!r} cannot be stored" in str(raised.value)
    assert "['deep'][0]" in str(raised.value)


class Looped:
    @staticmethod
    def make():
        loop: list[object] = []
        loop.append(loop)
        return loop


def test_an_error_that_cannot_be_formatted_is_still_recorded(drain):
    class Defiant(Exception):
        def __str__(self):
            raise RuntimeError("no text")

        __repr__ = __str__

    @workflow
    def body():
        raise Defiant

    run = body.enqueue()
    drain()
    with pytest.raises(WorkflowFailed, match="Defiant"):
        run.result()


@pytest.mark.parametrize("text", ["\x00", "\ud800\udcff", "\x1b[31m", "x" * 10**7, "\U0001f600"])
def test_an_error_with_a_huge_message_or_invalid_characters_is_still_recorded(drain, text, caplog):
    caplog.set_level(logging.CRITICAL + 1, "django_durable")  # no report can hold what is no text

    @workflow
    def body():
        raise ValueError(text)

    run = body.enqueue()
    drain()
    assert run.status == Status.ERROR
    assert len(run.record.error) < 10**6
    with pytest.raises((ValueError, WorkflowFailed)):
        run.result()


def test_a_replay_in_the_same_worker_gets_the_original_arguments_even_if_they_were_mutated(drain):
    @workflow
    def body(items, *, more):
        items.append("mine")
        more["mine"] = True
        try:
            return items, more, recv("go")
        except BaseException:  # somebody sends it while the body leaves
            contextvars.Context().run(send, workflow_id(), "came", "go")
            raise

    run = body.enqueue(["given"], more={})
    drain()
    assert run.record.claims == 1
    assert run.result() == (["given", "mine"], {"mine": True}, "came")


class TestRunRetries:
    def test_a_retried_run_continues_from_the_step_that_failed(self, drain):
        hits = []

        @step
        def first():
            hits.append("first")
            return 1

        @step
        def second():
            hits.append("second")
            if hits.count("second") < 3:
                raise ValueError("not yet")
            return 2

        @workflow(max_attempts=3, backoff=lambda *_: 600)
        def body():
            return first() + second()

        run = body.enqueue()
        for failed in (1, 2):
            drain()
            record = run.record
            assert (record.status, record.attempt) == (Status.DELAYED, failed)
            assert "not yet" in record.error
            assert list(StepOutput.objects.values_list("step", flat=True)) == [1]
            end_delays()
        drain()
        assert run.result() == 3
        assert hits == ["first", "second", "second", "second"]
        assert run.record.error is None

    def test_a_run_fails_with_its_last_error_once_its_attempts_are_spent(self, drain):
        tries = []

        @workflow(max_attempts=3)
        def body():
            tries.append(1)
            raise ValueError(f"try {len(tries)}")

        run = body.enqueue()
        for _ in range(5):
            drain(replay=False)
            end_delays()
        assert len(tries) == 3
        assert run.record.attempt == 3
        with pytest.raises(ValueError, match="try 3"):
            run.result()

    def test_a_non_retryable_error_fails_the_run_immediately(self, drain):
        @workflow(max_attempts=3, retry_on=KeyError)
        def body():
            raise ValueError("no")

        run = body.enqueue()
        drain()
        assert run.status == Status.ERROR

    def test_max_attempts_can_be_overridden_for_a_single_run(self, drain):
        @workflow(backoff=lambda *_: 600)
        def body():
            raise ValueError("no")

        run = body.using(max_attempts=2).enqueue()
        drain()
        assert run.record.status == Status.DELAYED
        end_delays()
        drain()
        assert run.record.status == Status.ERROR

    @pytest.mark.parametrize(
        "backoff", [lambda attempt, error: float("nan"), lambda attempt, error: 1 / 0, lambda *_: "soon"]
    )
    def test_an_invalid_backoff_uses_the_default_delay(self, drain, backoff):
        @workflow(max_attempts=20, backoff=backoff)
        def body():
            raise ValueError("no")

        run = body.enqueue()
        WorkflowStatus.objects.update(attempt=9)  # The tenth delay is 512 seconds, less some jitter.
        drain()
        record = run.record
        assert 400 < (record.delay_until - record.updated_at).total_seconds() < 600


class TestSnoozeFailAndCancel:
    def test_snooze_delays_the_run_without_increasing_its_attempt_or_claim_count(self, drain):
        runs = []

        @workflow
        def body():
            runs.append(1)
            if len(runs) < 3:
                raise Snooze(timedelta(hours=1))
            return "done"

        run = body.enqueue()
        for _ in range(2):
            drain()
            record = run.record
            assert (record.status, record.attempt, record.claims) == (Status.DELAYED, 0, 0)
            assert record.delay_until - record.updated_at == pytest.approx(
                timedelta(hours=1), abs=timedelta(minutes=1)
            )
            end_delays()
        drain()
        assert run.result() == "done"

    def test_a_lenient_runs_step_that_failed_before_a_snooze_stays_failed_after_it(self, drain):
        hits = []

        @step
        def refuse():
            hits.append(1)
            raise ValueError("no")

        @workflow
        def body():
            with pytest.raises(ValueError, match="no"):
                refuse()
            if len(runs) < 2:
                runs.append(1)
                raise Snooze(60)

        runs: list[int] = []
        run = make_lenient(body.enqueue())
        for _ in range(3):
            drain()
            end_delays()
        assert run.status == Status.SUCCESS
        assert hits == [1]

    @pytest.mark.parametrize("delay", [float("nan"), float("inf"), "soon", 10**10, timedelta.max])
    def test_an_invalid_snooze_fails_the_run_with_a_clear_error(self, drain, delay):
        @workflow
        def body():
            raise Snooze(delay)

        run = body.enqueue()
        drain()
        assert run.status == Status.ERROR
        with pytest.raises(Exception, match="the delay of Snooze"):
            run.result()

    @pytest.mark.parametrize("wrap", [step(max_attempts=2), lambda function: function], ids=["step", "body"])
    @pytest.mark.parametrize("again", [Snooze, Retry])
    def test_a_delay_until_a_moment_ago_counts_as_zero(self, drain, again, wrap):
        tries = []

        @wrap
        def call():
            tries.append(1)
            if len(tries) == 1:
                raise again(timedelta(seconds=-0.2))

        run = workflow(max_attempts=2, backoff=lambda *_: 0)(lambda: call()).enqueue()
        drain(replay=False)
        assert (run.status, len(tries)) == (Status.SUCCESS, 2)

    def test_raising_fail_ends_the_run_even_if_attempts_remain(self, drain):
        @workflow(max_attempts=5)
        def body():
            raise Fail("the card was stolen")

        run = body.enqueue()
        drain()
        assert run.status == Status.ERROR
        with pytest.raises(WorkflowFailed, match="the card was stolen"):
            run.result()

    def test_raising_cancel_cancels_the_run_with_its_reason(self, drain):
        @workflow(max_attempts=5)
        def body():
            raise Cancel("not needed any more")

        run = body.enqueue()
        drain()
        assert run.status == Status.CANCELLED
        with pytest.raises(WorkflowCancelled, match="not needed any more"):
            run.result()

    def test_raising_fail_in_a_step_bypasses_except_exception_and_records_no_step(self, drain):
        @step
        def give_up():
            raise Fail("enough")

        @workflow
        def body():
            try:
                give_up()
            except Exception:
                return "swallowed"

        run = body.enqueue()
        drain()
        assert run.status == Status.ERROR
        assert not StepOutput.objects.exists()


class TestRunsThatCannotExecute:
    def test_a_run_of_an_unknown_workflow_is_deferred_with_backoff_and_no_claim_is_counted(self, drain):
        run = echo.enqueue()
        WorkflowStatus.objects.filter(pk=run.id).update(name="gone.app")
        waits = []
        for age in (0, 1000, 4000, 10**6):
            WorkflowStatus.objects.filter(pk=run.id).update(
                created_at=run.record.updated_at - timedelta(seconds=age)
            )
            drain()
            record = run.record
            assert (record.status, record.claims, record.attempt) == (Status.DELAYED, 0, 0)
            assert "gone.app" in record.error
            waits.append((record.delay_until - record.updated_at).total_seconds())
            end_delays()
        assert waits == pytest.approx([5, 100, 400, 600], abs=1)

    def test_a_run_of_an_unknown_workflow_keeps_its_queue_position_until_its_code_is_available(self, drain):
        run = echo.enqueue("a")
        WorkflowStatus.objects.filter(pk=run.id).update(name="gone.app")
        place = run.record.seq
        drain()
        end_delays()
        assert run.record.line == place
        WorkflowStatus.objects.filter(pk=run.id).update(name=echo.name)
        drain()
        assert run.result() == "a"
        assert run.record.error is None

    def test_a_run_with_a_payload_of_an_unknown_serializer_is_deferred(self, drain):
        run = echo.enqueue()
        WorkflowStatus.objects.filter(pk=run.id).update(serialization="msgpack", input="\\x93")
        drain()
        record = run.record
        assert (record.status, record.claims, record.input) == (Status.DELAYED, 0, "\\x93")
        assert "msgpack" in record.error

    @pytest.mark.parametrize("text", ["", "{", "[]", "null", '{"args": 1}'])
    def test_malformed_input_fails_the_run_without_a_retry(self, drain, text):
        run = echo.using(max_attempts=5).enqueue()
        WorkflowStatus.objects.filter(pk=run.id).update(input=text)
        drain()
        record = run.record
        assert (record.status, record.claims) == (Status.ERROR, 1)
        assert "cannot be read" in record.error

    def test_mismatched_arguments_make_the_run_wait_without_using_an_attempt(self, drain):
        @workflow(max_attempts=5)
        def body(one):
            return one

        run = body.enqueue(1)
        WorkflowStatus.objects.filter(pk=run.id).update(input='{"args": [1, 2], "kwargs": {}}')
        drain()
        assert (run.status, run.record.attempt) == (Status.DELAYED, 0)
        assert "ArgumentMismatch" in run.record.error

    def test_an_importable_name_that_is_not_a_workflow_is_deferred_and_not_called(self, drain):
        run = echo.enqueue("id")
        WorkflowStatus.objects.filter(pk=run.id).update(name="os.system")
        drain()
        assert run.status == Status.DELAYED

    def test_a_run_that_was_claimed_too_often_is_quarantined_without_running(self, drain):
        hits = []

        @workflow
        def body():
            hits.append(1)

        run = body.enqueue()
        WorkflowStatus.objects.filter(pk=run.id).update(claims=100)
        drain(replay=False)
        assert (run.status, hits) == (Status.SUCCESS, [1])  # the 101st dispatch is the last allowed
        run = body.enqueue()
        WorkflowStatus.objects.filter(pk=run.id).update(claims=101)
        drain(replay=False)
        assert (run.status, hits) == (Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED, [1])
        with pytest.raises(WorkflowParked):
            run.result()


def test_an_unreadable_recorded_error_is_raised_as_step_failed_with_its_raw_text(drain, die_once):
    caught: list[str] = []

    @workflow
    def body():
        try:
            raise_nothing()
        except StepFailed as error:
            caught.append(str(error))

    @step(name="nothing")
    def raise_nothing():
        raise AssertionError("it is recorded, so it does not run")

    run = body.enqueue()
    StepFactory(workflow=run.record, step=1, name="nothing", output=None, error="not even JSON")
    drain()
    assert run.status == Status.SUCCESS
    assert "not even JSON" in caught[0]


def test_a_backoff_function_can_log_the_exception_of_a_sync_workflow(db, drain, caplog):
    def backoff(*_):
        logging.getLogger("shop").exception("Retrying")
        return 1000

    @workflow(name="outcomes.logs_in_backoff", max_attempts=2, backoff=backoff)
    def fails():
        raise ValueError("boom")

    fails.enqueue()
    drain()
    assert [record.exc_info[0] for record in caplog.records if record.name == "shop"] == [ValueError]
