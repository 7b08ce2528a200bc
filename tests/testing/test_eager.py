"""Eager mode, and the errors that it and drain() raise."""

from contextlib import nullcontext
from datetime import timedelta

import pytest
from django.core.checks import run_checks
from django.db import transaction
from django.test import TestCase

from django_durable import (
    Snooze,
    enqueue_by_name,
    gather,
    recv,
    retrieve,
    schedule,
    schedules,
    send,
    sleep,
    step,
    workflow,
)
from django_durable.exceptions import InvalidOption, WaitInTransaction
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, eager, eager_mode, shift
from django_durable.testing.draining import EndlessDrain
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


@pytest.fixture
def fails():
    @workflow(backoff=lambda *_: 600)
    def fails(message):
        raise KeyError(message)

    return fails


@pytest.mark.parametrize(
    "enqueue",
    [
        lambda: echo.enqueue(1),
        lambda: echo.start(1),
        lambda: echo.using(delay=timedelta(days=1)).enqueue(1),
        lambda: echo.debounce("key", 60).enqueue(1),
        lambda: echo.enqueue_many([((1,), {})])[0],
        lambda: enqueue_by_name(echo.name, 1),
    ],
)
def test_eager_mode_executes_a_run_immediately_however_it_is_enqueued(durable_eager, enqueue):
    assert enqueue().result_now == 1


def test_schedule_run_now_executes_the_run_in_eager_mode(durable_eager):
    schedule(every=60, name="often", args=[1])(echo)
    assert schedules.run_now("often").result_now == 1


def test_an_eagerly_enqueued_task_returns_its_final_result(settings, durable_eager):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.jobs import add

    assert add.enqueue(1, other=2).return_value == 3


def test_eager_mode_executes_children_and_runs_enqueued_by_steps(durable_eager):
    @step
    def enqueue_later():
        return echo.using(delay=60).enqueue(3).id

    @workflow
    def parent():
        return [echo(0), *gather(echo.enqueue(1), echo.using(delay=60).enqueue(2), enqueue_later())]

    assert parent.enqueue().result() == [0, 1, 2, 3]


def test_a_waiting_run_in_eager_mode_continues_as_soon_as_shift_or_send_wakes_it(durable_eager):
    @workflow
    def waits():
        sleep(3600)
        return recv(timeout=3600)

    run = waits.enqueue()
    assert run.status == "WAITING"
    shift(3600)
    assert run.status == "WAITING"
    send(run, "hello")
    assert run.result() == "hello"


def test_eager_mode_retries_without_delay_and_raises_nothing_if_the_last_attempt_succeeds():
    errors = [KeyError(), KeyError()]

    @workflow(max_attempts=3, backoff=lambda attempt, error: 3600)
    def flaky():
        if errors:
            raise errors.pop()

    with eager(raise_errors=True):
        assert flaky.enqueue().status == "SUCCESS"


def test_eager_mode_does_not_skip_a_snooze_or_the_delay_of_a_run_enqueued_earlier():
    calls = []

    @workflow
    def polls():
        calls.append(1)
        raise Snooze(60)

    earlier = echo.using(delay=60).enqueue(1)
    with eager():
        assert (polls.enqueue().status, earlier.status, calls) == ("DELAYED", "DELAYED", [1])


def test_eager_mode_raises_an_error_if_a_workflow_enqueues_itself_forever(durable_eager, monkeypatch):
    monkeypatch.setattr(eager_mode, "MAX_SKIPS", 3)

    @workflow
    def forever():
        forever.using(delay=60).enqueue()

    with pytest.raises(EndlessDrain, match=r"advance\(\)"):
        forever.enqueue()


def test_eager_mode_raises_the_error_of_a_run_only_with_raise_errors(fails):
    with eager():
        run = fails.enqueue("quiet")
        assert run.status == "ERROR"
        with eager(raise_errors=True), pytest.raises(KeyError, match="quiet"):
            run.retry()


@pytest.mark.django_db(transaction=True)
def test_eager_mode_executes_a_run_inside_the_transaction_of_its_caller():
    with eager(), transaction.atomic():
        assert echo.enqueue(1).result() == 1
        transaction.set_rollback(True)
    assert not WorkflowStatus.objects.exists()


def test_the_eager_context_manager_overrides_the_settings(settings, fails):
    settings.DURABLE = {"EAGER": True, "EAGER_RAISE_ERRORS": True}
    with pytest.raises(KeyError):
        fails.enqueue("loud")
    with eager(raise_errors=False):
        assert fails.enqueue("quiet").status == "ERROR"
    with eager(False):
        assert echo.enqueue(1).status == "ENQUEUED"
    settings.DURABLE = {}
    assert echo.enqueue(1).status == "ENQUEUED"


def test_the_deployment_checks_warn_about_eager_mode(settings):
    settings.DURABLE = {"EAGER": True, "RETENTION": {"SUCCESS": timedelta(minutes=1)}}
    assert [each.id for each in run_checks(tags=["durable"], include_deployment_checks=True)] == [
        "durable.W008"
    ]


def test_the_eager_decorator_requires_parentheses():
    with pytest.raises(InvalidOption, match=r"@eager\(\)"):
        eager(lambda: None)


@eager()
class DecoratedTests(TestCase):
    async def test_aenqueue_executes_the_run_immediately_in_eager_mode(self):
        run = await echo.aenqueue(1)
        assert await run.aresult_now() == 1

    @eager(False)
    def test_eager_on_a_method_overrides_eager_on_its_class(self):
        assert echo.enqueue(1).status == "ENQUEUED"


def test_drain_with_raise_errors_executes_all_runs_and_then_raises_the_first_error(fails):
    runs = [fails.enqueue("first"), fails.enqueue("second"), echo.enqueue(1)]
    with pytest.raises(KeyError, match="first") as raised:
        drain(raise_errors=True)
    assert raised.traceback[-1].name == "fails"
    assert [run.status for run in runs] == ["ERROR", "ERROR", "SUCCESS"]
    assert drain(raise_errors=True) == 0


def test_drain_with_raise_errors_raises_even_if_the_run_will_be_retried(fails):
    run = fails.using(max_attempts=2).enqueue("again")
    with pytest.raises(KeyError):
        drain(raise_errors=True)
    assert run.status == "DELAYED"


def test_drain_does_not_raise_a_child_error_that_the_parent_catches(fails):
    @workflow
    def parent():
        try:
            fails("handled")
        except KeyError:
            return "handled"

    run = parent.enqueue()
    drain(raise_errors=True)
    assert run.result() == "handled"


@pytest.mark.parametrize("is_eager", [False, True])
@pytest.mark.parametrize("failures", [1, 2])
def test_the_raise_errors_option_raises_a_step_error_only_while_its_retry_is_still_pending(
    is_eager, failures
):
    errors = [KeyError("total")] * failures

    @step(max_attempts=5, backoff=lambda attempt, error: 0 if attempt == 1 else 3600)
    def charge():
        if errors:
            raise errors.pop()

    @workflow
    def fulfil():
        charge()
        sleep(3600)

    expected = pytest.raises(KeyError, match="total") if failures == 2 else nullcontext()
    with expected, eager(is_eager, raise_errors=True):
        fulfil.enqueue()
        drain(raise_errors=True)


@pytest.mark.parametrize(
    "kind", ["TestCase", pytest.param("other", marks=pytest.mark.django_db(transaction=True))]
)
class TestStepWaitingForAnotherRun:
    @pytest.mark.parametrize("is_eager", [False, True])
    def test_a_step_gets_the_result_of_a_run_that_it_enqueues(self, kind, is_eager):
        @step
        def ask(value):
            return echo.using(delay=3600 if is_eager else None).enqueue(value).result(timeout=10)

        @step
        async def aask(value):
            return await (await echo.aenqueue(value)).aresult(timeout=10)

        @workflow
        def outer():
            return [ask(1), aask(2)]

        @workflow
        async def aouter():
            return await aask(3)

        with eager(is_eager):
            runs = outer.enqueue(), aouter.enqueue()
            drain(raise_errors=True)
        assert [run.result() for run in runs] == [[1, 2], 3]

    def test_a_step_can_wait_for_a_run_claimed_in_the_same_batch(self, kind):
        ask = step(name="ask")(lambda: retrieve("sibling").result(timeout=10))
        run = workflow(name="outer")(lambda: ask()).enqueue()
        echo.using(id="sibling").enqueue(1)
        assert (drain(raise_errors=True), run.result()) == (2, 1)

    def test_an_atomic_step_that_waits_for_a_run_raises_wait_in_transaction(self, kind):
        ask = step(name="ask", atomic=True)(lambda: echo.enqueue(1).result(timeout=10))
        workflow(name="outer")(lambda: ask()).enqueue()
        with pytest.raises(WaitInTransaction):
            drain(raise_errors=True)
