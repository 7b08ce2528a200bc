"""A step that has begun with a generated idempotency key keeps it, or its run stops."""

import asyncio
import threading
from contextlib import suppress
from io import StringIO

import pytest
from django.contrib.auth.models import User
from django.core.management import CommandError, call_command

from django_durable import (
    Status,
    ain_batches,
    control,
    in_batches,
    patch,
    recv,
    sleep,
    step,
    workflow,
    workflow_id,
)
from django_durable.exceptions import UnexpectedStep
from django_durable.models import StepOutput
from django_durable.testing import crash_at, drain, shift
from django_durable.testing.draining import EndlessDrain
from tests.support.declarations import undeclare
from tests.support.stopped_runs import raise_mismatch

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

keys = []
effects = []
outages = []


def call_provider(idempotency_key):
    keys.append(idempotency_key)
    if outages:
        raise outages.pop()


@step
def check_fraud(rows=None):
    effects.append("check")


@pytest.fixture(autouse=True)
def _no_effects():
    for each in keys, effects, outages:
        each.clear()


def deploy(function, **options):
    undeclare("pay")
    return workflow(name="pay", **options)(function)


def build_charge(*, is_async=False, **options):
    def charge(amount=1, idempotency_key=""):
        call_provider(idempotency_key)

    async def acharge(amount=1, idempotency_key=""):
        call_provider(idempotency_key)

    return step(name="charge", **options)(acharge if is_async else charge)


def cut_off(function):
    """Return a run whose worker has died in the step `charge`."""
    run = deploy(function).enqueue()
    with crash_at("charge", when="after"), suppress(EndlessDrain):
        drain(most=0)
    return run


def proceed(run):
    if run.status == Status.FAILED:
        run.retry()
    shift(3600)
    drain()


@pytest.fixture(params=["cut off", "retrying step", "retrying run", "failed"])
def begun(request):
    """Return a step and a run of it. The step has called the provider, and has yet to be repeated."""
    charge = build_charge(max_attempts=2 if request.param == "retrying step" else 1, interval=600)
    if request.param == "cut off":
        return charge, cut_off(lambda: charge())
    outages.append(TimeoutError())
    options = {"max_attempts": 2, "backoff": lambda *_: 600} if request.param == "retrying run" else {}
    run = deploy(lambda: charge(), **options).enqueue()
    drain()
    assert len(keys) == 1
    return charge, run


EDITS = {
    "step": lambda charge: [check_fraud(), charge()],
    "sleep": lambda charge: [sleep(0), charge()],
    "recv": lambda charge: [recv(timeout=0), charge()],
    "in_batches": lambda charge: [in_batches(User.objects.all(), check_fraud), charge()],
    "renamed": lambda charge: step(name="charge_card")(call_provider)(),
}


@pytest.mark.parametrize("edit", EDITS)
def test_another_call_in_its_place_stops_the_run_until_the_code_is_restored(begun, edit):
    charge, run = begun
    deploy(lambda: EDITS[edit](charge))
    assert "charge" in control.replay(run).divergence or run.status == Status.FAILED
    if run.status != Status.FAILED:
        with pytest.raises(CommandError):
            call_command("durable_replay", "--unfinished", stdout=StringIO())

    proceed(run)
    with pytest.raises(UnexpectedStep):
        raise_mismatch(run)
    assert (len(keys), effects) == (1, [])

    deploy(lambda: charge())
    proceed(run)
    assert (run.status, keys) == (Status.SUCCEEDED, [keys[0]] * 2)


def test_it_keeps_its_key_behind_a_patch(begun):
    charge, run = begun
    deploy(lambda: [patch("fraud") and check_fraud(), charge()])
    proceed(run)
    assert (run.status, keys, effects) == (Status.SUCCEEDED, [keys[0]] * 2, [])


def test_a_rewind_lets_another_call_take_its_place():
    charge = build_charge()
    outages.append(TimeoutError())
    run = deploy(lambda: charge()).enqueue()
    drain()
    deploy(lambda: [check_fraud(), charge()])
    run.rewind(to_step=1)
    drain()
    assert (run.status, effects) == (Status.SUCCEEDED, ["check"])


def test_a_retry_has_all_attempts_again_and_need_not_repeat_the_steps_that_handled_the_failure():
    charge = build_charge(max_attempts=2, interval=0)
    apologize = step(name="apologize")(lambda idempotency_key: None)

    def pay():
        try:
            charge()
        except Exception:
            apologize()
            raise
        check_fraud()

    outages.extend([TimeoutError()] * 3)
    run = deploy(pay).enqueue()
    drain()
    proceed(run)
    assert (run.status, keys, effects) == (Status.SUCCEEDED, [keys[0]] * 4, ["check"])


def test_a_key_is_not_reused_with_other_arguments():
    charge = build_charge()
    run = cut_off(lambda: charge(1))
    deploy(lambda: charge(2))
    assert "other arguments" in control.replay(run).divergence
    proceed(run)
    assert (run.status, len(keys)) == (Status.DELAYED, 1)


def test_a_retry_after_a_mismatch_does_not_repeat_a_failure_that_was_handled():
    first = step(name="first provider")(lambda: effects.append("first") or 1 / 0)
    charge = build_charge(max_attempts=2, interval=600)

    def build(added):
        def pay():
            try:
                first()
            except ZeroDivisionError:
                added()
                charge()

        return pay

    outages.append(TimeoutError())
    run = deploy(build(lambda: None)).enqueue()
    drain()
    for added in check_fraud, lambda: None:
        deploy(build(added))
        proceed(run)
    assert (run.status, effects, keys) == (Status.SUCCEEDED, ["first"], [keys[0]] * 2)


@pytest.mark.parametrize("is_async", [False, True])
class TestAsyncWorkflows:
    def test_a_renamed_asyncio_task_stops_the_run(self, is_async):
        charge = build_charge(is_async=is_async)

        async def old():
            await charge.acall()

        async def new():
            await charge.acall()

        def build(function):
            async def pay():
                await asyncio.gather(function())

            return pay

        run = cut_off(build(old))
        deploy(build(new))
        assert not control.replay(run).fits
        proceed(run)
        assert (run.status, len(keys)) == (Status.DELAYED, 1)

    def test_it_keeps_its_key_if_a_task_has_made_a_call_since_it_began(self, is_async):
        charge = build_charge(is_async=is_async, max_attempts=2, interval=600)

        async def branch():
            await check_fraud.acall()

        async def pay():
            await asyncio.gather(charge.acall(), branch())

        outages.append(TimeoutError())
        run = deploy(pay).enqueue()
        drain()
        proceed(run)
        assert (run.status, keys) == (Status.SUCCEEDED, [keys[0]] * 2)


def test_an_interrupted_batch_keeps_its_key_beside_a_task_whose_step_has_begun():
    User.objects.create()
    has_begun = threading.Event()

    @step
    async def mail(users, idempotency_key):
        effects.append(idempotency_key)
        has_begun.set()
        while len(keys) < 2:
            await asyncio.sleep(0.01)

    @step(name="charge")
    async def charge(idempotency_key):
        while not has_begun.is_set():
            await asyncio.sleep(0.01)
        keys.append(idempotency_key)

    async def tip():
        await charge()

    async def pay():
        await asyncio.gather(ain_batches(User.objects.all(), mail), tip())

    run = cut_off(pay)
    proceed(run)
    assert (run.status, effects, keys) == (Status.SUCCEEDED, [effects[0]] * 2, [keys[0]] * 2)


def test_a_retry_need_not_repeat_the_fallback_after_a_timeout():
    charge = build_charge(is_async=True)

    @step
    async def search():
        if not keys:
            await asyncio.sleep(60)

    async def falls_back():
        try:
            async with asyncio.timeout(600 if keys else 0.01):
                await search()
        except TimeoutError:
            await charge()
        await check_fraud.acall()

    outages.append(TimeoutError())
    run = deploy(falls_back).enqueue()
    drain()
    proceed(run)
    assert (run.status, len(keys), effects) == (Status.SUCCEEDED, 1, ["check"])


def test_a_retry_holds_each_of_several_concurrent_steps_to_its_place():
    charge = build_charge(is_async=True)

    async def twice():
        errors = await asyncio.gather(charge(), charge(), return_exceptions=True)
        raise ExceptionGroup("declined", errors)

    async def edited():
        await charge()
        await check_fraud.acall()
        await charge()

    outages.extend([TimeoutError(), TimeoutError()])
    run = deploy(twice).enqueue()
    drain()
    deploy(edited)
    proceed(run)
    with pytest.raises(UnexpectedStep):
        raise_mismatch(run)


@pytest.mark.parametrize("kind", ["without a key", "own key", "atomic", "earlier release"])
def test_any_other_step_that_awaits_its_retry_can_be_displaced(kind):
    charge = build_charge(max_attempts=2, interval=600, atomic=kind == "atomic")
    if kind == "without a key":
        charge = step(name="charge", max_attempts=2, interval=600)(lambda: call_provider(None))
    arguments = {"idempotency_key": "order 1"} if kind == "own key" else {}
    outages.append(TimeoutError())
    run = deploy(lambda: charge(**arguments)).enqueue()
    drain()
    if kind == "earlier release":
        StepOutput.objects.update(fingerprints=None, digest=None)
    deploy(lambda: [check_fraud(), charge(**arguments)])
    proceed(run)
    assert (run.status, effects) == (Status.SUCCEEDED, ["check"])


def test_a_step_that_has_only_begun_is_not_shown_as_retrying(admin_client):
    charge = build_charge()
    run = cut_off(lambda: charge())
    for _ in range(2):
        output = StringIO()
        call_command("durable_runs", "show", run.id, stdout=output)
        page = admin_client.get(f"/admin/durable/workflowstatus/{run.id}/change/").context["durable"]
        assert not [word for word in ("retr", "snoozed", "attempt") if word in output.getvalue().lower()]
        assert not [row for row in page["steps"].rows if row.retries or len(row.bars) > 1]
        drain()
    assert [each.attempts for each in run.steps()] == [1]


def test_a_running_step_counts_as_retrying_only_after_a_failure():
    @step(max_attempts=2, interval=0)
    def charge(idempotency_key):
        causes = [reason.cause for reason in control.why_waiting(workflow_id())]
        effects.append(control.Cause.RETRY in causes)
        call_provider(idempotency_key)

    outages.append(TimeoutError())
    deploy(lambda: charge()).enqueue()
    drain()
    assert effects == [False, True]
