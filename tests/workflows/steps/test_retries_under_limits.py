"""Each further attempt of a step takes a start from the rate limits of its run."""

import asyncio
from itertools import pairwise

import pytest
from asgiref.sync import async_to_sync
from django.core.management import call_command
from django.db import transaction

from django_durable import Snooze, Status, control, step, workflow
from django_durable.core.retry import Retry
from django_durable.models import Limit, Queue, RateStart
from django_durable.models.limit import RateWaiter
from django_durable.testing import drain, shift
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

HOUR = 3600
KEYS = {"limit_key": "api:1", "partition_key": "acme"}
SCOPES = {
    "key": lambda starts, per: Limit.objects.set("api:1", rate_limit=starts, rate_period=per),
    "pattern": lambda starts, per: Limit.objects.set("*", pattern=True, rate_limit=starts, rate_period=per),
    "queue": lambda starts, per: Queue.objects.set("default", rate_limit=starts, rate_period=per),
    "partition": lambda starts, per: Queue.objects.set(
        "default", partition_rate_limit=starts, partition_rate_period=per
    ),
}


@pytest.fixture(params=SCOPES)
def set_rate(request):
    return SCOPES[request.param]


class Provider:
    """Fails the first two calls for each number."""

    def __init__(self):
        self.calls = []
        self.error = ConnectionError()

    def call(self, number=0):
        self.calls.append(number)
        if self.calls.count(number) < 3:
            raise self.error

    def declare(self, *, is_async=False, **options):
        def call(number=0):
            self.call(number)

        async def acall(number=0):
            self.call(number)

        options = {"max_attempts": 3, "interval": 0.001} | options
        return step(name="call", **options)(acall if is_async else call)


@pytest.fixture
def provider():
    return Provider()


def enqueue(function):
    return workflow(name="sync")(function).using(**KEYS).enqueue()


def count_calls_each_hour(provider, hours):
    counts = []
    for _ in range(hours):
        before = len(provider.calls)
        drain()
        counts.append(len(provider.calls) - before)
        shift(HOUR + 1)
    return counts


@pytest.mark.parametrize("holds_slot", [True, False])
@pytest.mark.parametrize("interval", [0.001, 60])
def test_retries_obey_each_kind_of_rate_limit(provider, set_rate, holds_slot, interval):
    set_rate(1, HOUR)
    Queue.objects.set("default", waiting_holds_slot=holds_slot)
    call = provider.declare(interval=interval)
    run = enqueue(lambda: call())
    assert count_calls_each_hour(provider, 3) == [1, 1, 1]
    assert (run.status, RateStart.objects.count(), RateWaiter.objects.count()) == (Status.SUCCEEDED, 3, 0)


@pytest.mark.parametrize("error", [Retry(after=0), Snooze(0.001), Snooze(0)], ids=repr)
def test_a_requested_retry_counts_too(provider, set_rate, error):
    set_rate(1, HOUR)
    provider.error = error

    @step(max_attempts=3)
    def call(*, idempotency_key=""):
        provider.call()

    run = enqueue(lambda: call())
    assert (count_calls_each_hour(provider, 3), run.status) == ([1, 1, 1], Status.SUCCEEDED)


@pytest.mark.parametrize("is_async", [False, True])
def test_each_of_several_concurrent_steps_takes_its_own_start(provider, set_rate, is_async):
    set_rate(2, HOUR)
    call = provider.declare(is_async=is_async)

    async def sync():
        await asyncio.gather(*(call.acall(number) for number in range(3)))

    run = enqueue(sync)
    assert (count_calls_each_hour(provider, 4), run.status) == ([4, 2, 2, 1], Status.SUCCEEDED)


def test_a_retry_goes_before_new_runs_and_keeps_its_place_in_a_concurrency_limit(provider, set_rate):
    set_rate(1, HOUR)
    call = provider.declare()
    run = enqueue(lambda: call())
    drain()
    assert control.counts(status="in_flight") == {"WAITING": 1}
    later = echo.using(**KEYS, priority=1).enqueue(1)
    assert count_calls_each_hour(provider, 3) == [0, 1, 1]
    assert (run.status, later.status) == (Status.SUCCEEDED, Status.QUEUED)


def test_a_retry_starts_under_all_its_limits_at_once(provider):
    Limit.objects.set("own", rate_limit=1, rate_period=HOUR)
    Limit.objects.set("api:1", rate_limit=1, rate_period=2 * HOUR)
    Queue.objects.set("default", rate_limit=1, rate_period=HOUR / 2)
    call = provider.declare(limit_key="own")
    enqueue(lambda: call())
    assert count_calls_each_hour(provider, 5) == [1, 0, 1, 0, 1]
    assert RateStart.objects.count() == 9


def test_a_step_with_the_key_of_its_run_takes_one_start_for_each_attempt(provider):
    Limit.objects.set("api:1", rate_limit=10, rate_period=HOUR)
    call = provider.declare(limit_key="api:1")
    enqueue(lambda: call())
    drain()
    assert (len(provider.calls), RateStart.objects.count()) == (3, 4)


def test_a_waiting_retry_says_why_and_starts_when_the_rate_is_raised(provider, set_rate):
    set_rate(1, HOUR)
    call = provider.declare()
    run = enqueue(lambda: call())
    drain()
    (reason,) = (each for each in control.why_waiting(run) if each.cause == "rate_full")
    assert "1 per hour" in reason.text
    assert repr(reason.queue or reason.limit_key) in reason.text
    set_rate(3, HOUR)
    drain()
    assert run.status == Status.SUCCEEDED


def test_a_hold_on_the_key_of_a_run_stops_its_retries_but_not_the_rest_of_its_queue(provider):
    Queue.objects.set("default", rate_limit=2, rate_period=60)

    @step(max_attempts=2, interval=0.001)
    def call():
        provider.calls.append(1)
        if len(provider.calls) == 1:
            Limit.objects.hold("api:1", HOUR)
            raise ConnectionError

    run = enqueue(lambda: call())
    drain()
    other = echo.enqueue(1)
    drain()
    assert (len(provider.calls), other.status) == (1, Status.SUCCEEDED)
    Queue.objects.clear("default")
    Limit.objects.lift("api:1")
    drain()
    assert (run.status, RateWaiter.objects.count()) == (Status.SUCCEEDED, 0)


def test_retries_are_not_counted_without_a_rate_limit(provider):
    Limit.objects.set("api:1", concurrency=1)
    call = provider.declare()
    run = enqueue(lambda: call())
    assert (drain(), run.status, RateStart.objects.count()) == (1, Status.SUCCEEDED, 0)


@pytest.mark.parametrize("caller", ["step", "async step", "transaction", "coroutine of a sync workflow"])
def test_a_step_that_cannot_suspend_its_run_waits_in_place(provider, set_rate, caller, settings):
    settings.DURABLE = {"SUSPEND_AFTER": 0.01}
    set_rate(1, 0.1)
    call = provider.declare(is_async=caller in ("async step", "coroutine of a sync workflow"))

    async def await_call():
        await call()

    outer = {
        "step": step(name="outer")(lambda: call()),
        "async step": step(name="async outer")(await_call),
        "transaction": step(name="atomic outer")(transaction.atomic(lambda: call())),
        "coroutine of a sync workflow": async_to_sync(await_call),
    }[caller]
    run = enqueue(lambda: outer())
    drain()
    starts = sorted(RateStart.objects.values_list("started_at", flat=True))
    assert (run.status, len(starts)) == (Status.SUCCEEDED, 3)
    assert all((second - first).total_seconds() >= 0.1 for first, second in pairwise(starts))


@pytest.mark.django_db(transaction=True)
def test_retries_in_a_transaction_still_count_after_its_rollback(provider):
    Limit.objects.set("api:1", rate_limit=10, rate_period=HOUR)
    call = provider.declare(max_attempts=2)
    outer = step(name="outer", atomic=True)(lambda: call())
    run = enqueue(lambda: outer())
    call_command("run_queues", "--burst", "--slots=1")
    assert (run.status, len(provider.calls), RateStart.objects.count()) == (Status.FAILED, 2, 2)
