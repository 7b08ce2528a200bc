"""The tools that projects test their workflows with, inside a plain TestCase."""

import threading
from contextlib import suppress
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import connection, transaction
from django.test import TestCase, TransactionTestCase, override_settings
from django.test.utils import CaptureQueriesContext

from django_durable import Status, arecv, asend, recv, retrieve, send, sleep, step, workflow
from django_durable.exceptions import (
    InsideTransaction,
    InvalidOption,
    StepRetriesExhausted,
    WorkflowCancelled,
)
from django_durable.models import Queue
from django_durable.testing import (
    adrain,
    assert_enqueued,
    assert_not_enqueued,
    crash_at,
    drain,
    enqueued,
    fail_step,
    freeze,
    shift,
)
from django_durable.testing.draining import EndlessDrain
from django_durable.testing.plugin import durable_clock, durable_drain
from tests.testapp.models import Ledger
from tests.testapp.workflows import book, echo, two_steps

__all__ = ["durable_clock", "durable_drain"]
HOUR = timedelta(hours=1)


class DrainTests(TestCase):
    def test_a_run_with_one_step_takes_few_queries(self):
        answer = step(name="answer")(lambda: 42)
        run = workflow(name="ask")(lambda: answer()).enqueue()
        with CaptureQueriesContext(connection) as queries:
            drain(replay=False)
        assert run.result() == 42
        assert len(queries) <= 28

    def test_the_tests_transaction_keeps_its_idle_timeout(self):
        @step(name="show_timeout")
        def show_timeout():
            with connection.cursor() as cursor:
                cursor.execute("SHOW idle_in_transaction_session_timeout")
                return cursor.fetchone()[0]

        before = show_timeout()
        run = workflow(name="timeouts")(lambda: show_timeout()).enqueue()
        drain()
        assert run.result() == show_timeout() == before

    def test_drain_executes_ready_runs_and_the_runs_that_they_enqueue(self):
        @workflow(name="grows")
        def grows(left):
            if left:
                grows.enqueue(left - 1)
            return left

        run = grows.enqueue(3)
        assert drain() == 4
        assert run.result() == 3

    def test_drain_inside_an_atomic_block_raises_a_clear_error(self):
        run = echo.enqueue(1)
        with pytest.raises(InsideTransaction, match=r"drain\(\)"), transaction.atomic():
            drain()
        assert (drain(), run.status) == (1, Status.SUCCESS)

    def test_drain_finds_no_runs_left_over_from_other_tests(self):
        assert drain() == 0

    def test_drain_raises_if_runs_keep_enqueuing_new_runs(self):
        @workflow(name="endless")
        def endless():
            endless.enqueue()

        endless.enqueue()
        with pytest.raises(EndlessDrain):
            drain(most=20)

    def test_a_delay_passes_when_the_clock_is_shifted(self):
        run = echo.using(delay=3600).enqueue("late")
        drain()
        assert run.status == Status.DELAYED
        shift(HOUR)
        drain()
        assert run.result() == "late"

    def test_a_sleep_and_a_timeout_pass_when_the_clock_is_shifted(self):
        @workflow(name="waits")
        def waits():
            sleep(HOUR)
            return recv("never", timeout=HOUR)

        run = waits.enqueue()
        drain()
        for _ in range(2):
            assert run.status == Status.WAITING
            shift(HOUR)
            drain()
        assert run.result() is None

    def test_a_deadline_passes_when_the_clock_is_shifted(self):
        @workflow(name="waits", timeout=HOUR)
        def waits():
            recv("never")

        run = waits.enqueue()
        drain()
        shift(HOUR)
        drain()
        with pytest.raises(WorkflowCancelled):
            run.result()

    @override_settings(DURABLE={"SUSPEND_AFTER": 60})
    def test_a_frozen_clock_suspends_a_run_even_for_a_short_sleep(self):
        @workflow(name="naps")
        def naps():
            sleep(30)
            return "rested"

        with freeze() as clock:
            run = naps.enqueue()
            drain()
            assert run.status == Status.WAITING
            clock.shift(30)
            drain()
        assert run.result() == "rested"

    def test_drain_executes_runs_enqueued_by_commit_callbacks(self):
        with self.captureOnCommitCallbacks(execute=True):
            transaction.on_commit(lambda: echo.using(id="later").enqueue(1))
        drain()
        assert retrieve("later").result() == 1


class AsyncTests(TestCase):
    async def test_adrain_and_asend_work_in_an_async_test(self):
        @workflow(name="receives")
        async def receives():
            return await arecv("a")

        run = await receives.aenqueue()
        await adrain()
        await asend(run.id, "hello", "a")
        await adrain()
        assert await run.astatus() == Status.SUCCESS


class CommittedTests(TransactionTestCase):
    def test_drain_works_when_transactions_really_commit(self):
        with transaction.atomic():
            run = two_steps.enqueue()
        drain()
        assert run.result() == ["first", 1]
        assert connection.is_usable()


class FaultTests(TestCase):
    def test_fail_step_fails_a_step_the_given_number_of_times(self):
        @step(max_attempts=3, interval=0)
        def works():
            return "done"

        @workflow(name="tries")
        def tries():
            return works()

        with fail_step(works, ValueError("told"), times=2) as hits:
            run = tries.enqueue()
            drain()
        assert (run.result(), hits.count) == ("done", 2)
        with fail_step(works.name, ValueError("told"), times=9):
            run = tries.enqueue()
            drain()
        with pytest.raises(StepRetriesExhausted):
            run.result()

    def test_a_long_retry_delay_suspends_the_run_and_keeps_the_attempt_count(self):
        @step(max_attempts=3, interval=600, max_interval=3600)
        def works():
            return "done"

        @workflow(name="tries")
        def tries():
            return works()

        with fail_step(works, ValueError("told"), times=2) as hits:
            run = tries.enqueue()
            for expected in (1, 2):
                drain()
                assert (run.status, hits.count) == (Status.WAITING, expected)
                shift(HOUR)
            drain()
        assert run.result() == "done"
        assert run.record.steps.get(step=1).attempts == 3

    def test_a_debounced_run_starts_when_the_clock_is_shifted_past_its_max_wait(self):
        debounced = echo.debounce("key", 60, max_wait=100)
        run = debounced.enqueue(1)
        shift(50)
        assert debounced.enqueue(2) == run
        assert drain() == 0
        shift(51)
        assert (drain(), run.result()) == (1, 2)

    def test_a_step_runs_once_if_the_crash_comes_before_it(self):
        with crash_at("book") as hits:
            run = two_steps.enqueue()
            drain()
        assert (run.result(), hits.count) == (["first", 1], 1)
        assert Ledger.objects.filter(run_id=run.id).count() == 1

    def test_a_crash_before_an_atomic_step_commits_rolls_back_its_writes(self):
        with crash_at(book, when="after", times=3) as hits:
            run = two_steps.enqueue()
            drain()
        assert (run.status, hits.count) == (Status.SUCCESS, 3)
        assert Ledger.objects.filter(run_id=run.id).count() == 1

    def test_a_non_atomic_step_runs_again_if_the_crash_comes_after_it(self):
        ran = []

        @step
        def works():
            ran.append(1)

        @workflow(name="runs")
        def runs():
            works()

        with crash_at(works, when="after"):
            run = runs.enqueue()
            drain()
        assert (run.status, len(ran)) == (Status.SUCCESS, 2)

    def test_injecting_a_fault_into_a_step_that_never_runs_raises_and_lists_the_steps_that_ran(self):
        for fault in (fail_step("bok", ValueError("told")), crash_at("bok"), crash_at("bok", when="after")):
            two_steps.enqueue()
            with pytest.raises(AssertionError, match=r"'bok'\. Steps that ran: .*'book'"), fault:
                drain()

    def test_fail_step_does_not_hide_an_exception_raised_inside_its_with_statement(self):
        with pytest.raises(KeyError), fail_step("book", ValueError("told")):
            raise KeyError

    def test_fail_step_and_crash_at_reject_invalid_arguments(self):
        for fault in (
            lambda: crash_at(book, when="befor"),
            lambda: crash_at(print),
            lambda: fail_step(None, ValueError),
            lambda: fail_step(book, ValueError, times=0),
        ):
            with pytest.raises(InvalidOption), fault():
                raise AssertionError("the block was entered")

    def test_fail_step_accepts_a_bound_method(self):
        class Bank:
            @step
            def charge(self):
                return "charged"

        bank = Bank()

        @workflow(name="pays")
        def pays():
            return bank.charge()

        with fail_step(bank.charge, ValueError("told")) as hits:
            pays.enqueue()
            drain()
        assert hits.count == 1


class AssertionTests(TestCase):
    def test_the_enqueue_assertions_match_runs_by_their_arguments(self):
        assert_not_enqueued(echo)
        run = echo.enqueue(1, key="value")
        assert assert_enqueued(echo, 1, key="value").id == run.id
        assert [each.args for each in enqueued(echo)] == [(1,)]
        assert enqueued(queue="elsewhere") == []
        with pytest.raises(AssertionError, match=r"\(1,\)"):
            assert_enqueued(echo, 2)
        with pytest.raises(AssertionError):
            assert_not_enqueued("testapp.echo")
        drain()
        assert_not_enqueued(echo)


def test_the_plugin_provides_drain_and_clock_fixtures(durable_drain, durable_clock):
    @workflow(name="waits")
    def waits():
        return recv("a", timeout=10)

    run = waits.enqueue()
    assert durable_drain() == 1
    send(run.id, 5, "a")
    durable_clock.shift(1)
    assert durable_drain() == 1
    assert run.result() == 5


def test_drain_rejects_an_unknown_queue_and_lists_the_existing_ones(db):
    with pytest.raises(InvalidOption, match=r"'reprots'.*: 'default'"):
        drain("reprots")
    with pytest.raises(InvalidOption, match=r"named \['default'\]"):
        drain(["default"])


def test_drain_creates_missing_queues_that_are_declared_in_the_settings(db, settings):
    Queue.objects.all().delete()  # as a flush without signals leaves it
    settings.DURABLE = {"QUEUES": {"fast": {"concurrency": 1}}}
    runs = [echo.enqueue(1), echo.using(queue="fast").enqueue(2)]
    drain()
    assert [run.result() for run in runs] == [1, 2]
    fast = Queue.objects.get(name="fast")
    assert (fast.concurrency, fast.code_owned) == (1, True)


class TestWorkerInsideTestTransaction(TestCase):
    def test_run_queues_in_a_test_transaction_executes_nothing_and_suggests_drain(self):
        run = echo.enqueue(1)
        before = set(threading.enumerate())
        with suppress(SystemExit):
            call_command("run_queues", "--burst", verbosity=0, stderr=(told := StringIO()))
        assert "django_durable.testing.drain()" in told.getvalue()
        assert set(threading.enumerate()) <= before
        assert run.status == Status.ENQUEUED
        drain()
        assert run.result() == 1
