"""Retrying a failed run repeats the call that failed and everything after it."""

import asyncio
from collections import Counter
from datetime import timedelta

import pytest
from django.db.models import F

from django_durable import (
    Status,
    agather,
    control,
    gather,
    now,
    recv,
    send,
    set_event,
    step,
    testing,
    workflow,
    write_stream,
)
from django_durable.exceptions import ChildCancelled, WorkflowFailed
from django_durable.models import Message, StepOutput, StreamEntry, WorkflowStatus
from django_durable.testing import shift
from tests.factories import StepFactory, WorkflowFactory
from tests.support.worker_jobs import claim_ready, end_delays, execute_claimed

WHOLE = ["by itself", "by order"]


class Unpaid(Exception):
    pass


class Shop:
    """Steps that count their calls, and fail as long as they are told to."""

    def __init__(self) -> None:
        self.calls: Counter[str] = Counter()
        self.broken: set[str] = set()

    def __call__(self, name):
        @step(name=name)
        def act():
            self.calls[name] += 1
            if name in self.broken:
                raise Unpaid(name)
            return name

        return act

    def later(self, name):
        @step(name=name)
        async def act():
            self.calls[name] += 1
            if name in self.broken:
                raise Unpaid(name)
            return name

        return act


@pytest.fixture
def shop():
    return Shop()


@pytest.fixture(params=WHOLE)
def again(request, drain):
    """Run it to its first end, mend what was broken, and let it be retried."""

    def again(body, shop, *args):
        by_itself = request.param == "by itself"
        run = body.using(max_attempts=2 if by_itself else 1).enqueue(*args)
        drain(replay=False)
        assert run.status == (Status.DELAYED if by_itself else Status.ERROR)
        shop.broken.clear()
        if not by_itself:
            run.retry()
        for _ in range(3):
            end_delays()
            drain(replay=False)
        return run

    return again


def names(run):
    return list(StepOutput.objects.filter(workflow_id=run.id, step__gt=0).values_list("name", flat=True))


@pytest.mark.parametrize("again", ["by order"], indirect=True)
def test_a_retry_drops_the_failed_step_and_the_cleanup_steps_after_it(again, shop):
    reserve, charge, refund, ship = map(shop, ("reserve", "charge", "refund", "ship"))

    @workflow
    def body():
        reserve()
        try:
            charge()
        except Unpaid:
            refund()
            raise
        return ship()

    shop.broken = {"charge"}
    assert again(body, shop).result() == "ship"
    assert shop.calls == {"reserve": 1, "charge": 2, "refund": 1, "ship": 1}


@pytest.mark.parametrize("how", ["from", "within", "group"])
def test_a_retry_repeats_a_failed_step_whose_error_the_workflow_wrapped(again, shop, how):
    charge, ship = map(shop, ("charge", "ship"))

    @workflow
    def body():
        try:
            charge()
        except Unpaid as error:
            now()
            if how == "from":
                raise RuntimeError("no order") from error
            if how == "group":
                raise ExceptionGroup("no order", [ValueError("other"), error]) from None
            raise RuntimeError("no order")  # noqa: B904  # the context is what is tried
        return ship()

    shop.broken = {"charge"}
    assert again(body, shop).result() == "ship"
    assert shop.calls == {"charge": 2, "ship": 1}


def test_a_retry_keeps_a_handled_failure_and_its_fallback_step(again, shop):
    card, invoice, ship = map(shop, ("card", "invoice", "ship"))

    @workflow
    def body():
        try:
            paid = card()
        except Unpaid:
            paid = invoice()
        return paid, ship()

    shop.broken = {"card", "ship"}
    assert again(body, shop).result() == ("invoice", "ship")
    assert shop.calls == {"card": 1, "invoice": 1, "ship": 2}


def test_a_retry_repeats_failed_steps_that_were_caught_before_the_workflow_raised(again, shop):
    steps = [shop(name) for name in ("first", "second", "third")]

    @workflow
    def body():
        done, missing = [], 0
        for each in steps:
            try:
                done.append(each())
            except Unpaid:
                missing += 1
        if missing:
            raise RuntimeError(f"{missing} are missing")
        return done

    shop.broken = {"second", "third"}
    assert again(body, shop).result() == ["first", "second", "third"]
    assert shop.calls == {"first": 1, "second": 2, "third": 2}


def test_a_retry_keeps_all_steps_if_the_workflow_itself_raised_after_a_successful_step(again, shop):
    card, invoice = map(shop, ("card", "invoice"))
    tries = []

    @workflow
    def body():
        try:
            card()
        except Unpaid:
            invoice()
        tries.append(1)
        if len(tries) == 1:
            raise RuntimeError("a slip of the body")
        return "done"

    shop.broken = {"card"}
    assert again(body, shop).result() == "done"
    assert shop.calls == {"card": 1, "invoice": 1}


@pytest.mark.parametrize("grouped", [False, True])
def test_a_retry_does_not_repeat_steps_that_ran_concurrently_with_the_failed_one(again, shop, grouped):
    left, middle, right, last = (shop.later(name) for name in ("left", "middle", "right", "last"))

    @workflow
    async def body():
        if grouped:
            async with asyncio.TaskGroup() as tasks:
                for each in (left, middle, right):
                    tasks.create_task(each())
        else:
            results = await asyncio.gather(left(), middle(), right(), return_exceptions=True)
            if any(isinstance(result, Unpaid) for result in results):
                raise RuntimeError("incomplete")
        return await last()

    shop.broken = {"left"}
    assert again(body, shop).result() == "last"
    expected = {"left": 2, "middle": 1, "right": 1, "last": 1}
    if grouped:  # the group cancels what had not begun
        assert (shop.calls["left"], shop.calls["last"]) == (2, 1)
    else:
        assert shop.calls == expected


@pytest.fixture
def child(shop):
    prepare, fire = shop("prepare"), shop("fire")

    @workflow(name="again.child")
    def child(number=1):
        prepare()
        return fire(), number

    return child


def test_retrying_a_parent_resumes_its_child_from_the_failed_step(again, shop, child):
    before, after = shop("before"), shop("after")

    @workflow
    def parent():
        before()
        return child(), after()

    shop.broken = {"fire"}
    run = again(parent, shop)
    assert run.result() == (("fire", 1), "after")
    assert shop.calls == {"before": 1, "prepare": 1, "fire": 2, "after": 1}
    assert WorkflowStatus.objects.filter(parent=run.id).count() == 1


def test_a_retry_also_retries_a_failed_grandchild(again, shop, child):
    @workflow(name="again.middle")
    def middle():
        return child()

    @workflow
    def parent():
        return middle()

    shop.broken = {"fire"}
    assert again(parent, shop).result() == ("fire", 1)
    assert shop.calls == {"prepare": 1, "fire": 2}


@pytest.mark.parametrize("is_async", [False, True])
def test_a_retry_repeats_all_failed_children_and_keeps_the_successful_ones(again, shop, is_async):
    fire = shop("fire")

    @workflow(name="again.one")
    def one(number):
        shop.calls[f"body {number}"] += 1
        if number == 2:
            return "kept"
        return fire()

    @workflow
    def blocking():
        return gather(*one.enqueue_many([((number,), {}) for number in (1, 2, 3)]))

    @workflow
    async def awaiting():
        return await agather(*await one.aenqueue_many([((number,), {}) for number in (1, 2, 3)]))

    shop.broken = {"fire"}
    assert again(awaiting if is_async else blocking, shop).result() == ["fire", "kept", "fire"]
    assert shop.calls["body 2"] == 1
    assert shop.calls["fire"] == 4


def test_a_failed_child_is_retried_only_after_its_parents_retry_delay(drain, shop, child):
    @workflow(max_attempts=2, backoff=lambda attempt, error: 60)
    def parent():
        return child()

    shop.broken = {"fire"}
    run = parent.enqueue()
    drain()
    row_of_child = WorkflowStatus.objects.get(parent=run.id)
    assert row_of_child.status == Status.DELAYED
    assert row_of_child.delay_until - run.record.updated_at == pytest.approx(
        timedelta(minutes=1), abs=timedelta(seconds=2)
    )


def test_retrying_a_parent_does_not_restart_its_cancelled_child(drain, shop, child):
    @workflow
    def parent():
        return child()

    run = parent.enqueue()
    execute_claimed(*claim_ready())
    own = control.handle(WorkflowStatus.objects.get(parent=run.id).id)
    own.cancel()
    drain()
    for _ in range(2):
        with pytest.raises((ChildCancelled, WorkflowFailed)):
            run.result()
        run.retry()
        drain()
        assert own.status == Status.CANCELLED
    own.resume()
    drain()
    run.retry()
    drain()
    assert run.result() == ("fire", 1)


def test_a_retry_does_not_retry_an_awaited_run_that_is_not_a_child(drain, shop, child):
    shop.broken = {"fire"}
    other = child.enqueue()
    drain()

    @workflow
    def waits():
        return control.handle(other.id).result()

    run = waits.enqueue()
    drain()
    run.retry()
    drain()
    assert (run.status, other.status, shop.calls["fire"]) == (Status.ERROR, Status.ERROR, 1)


def test_a_retried_child_times_out_with_its_parent(drain, shop, child):
    @workflow(timeout=3600, max_attempts=2, backoff=lambda attempt, error: 7200)
    def parent():
        return child.using(timeout=60)()

    shop.broken = {"fire"}
    run = parent.enqueue()
    drain()
    shift(3601)
    drain()
    own = WorkflowStatus.objects.get(parent=run.id)
    assert (own.status, own.timeout) == (Status.CANCELLED, timedelta(minutes=1))


def test_a_retry_reverts_the_messages_events_and_stream_writes_of_dropped_steps(again, shop):
    charge, cleanup = shop("charge"), shop("cleanup")

    @workflow
    def body():
        set_event("stage", "begun")
        try:
            charge()
        except Unpaid:
            set_event("stage", "broken")
            write_stream("log", "broken")
            told = recv("advice", timeout=0)
            cleanup()
            raise RuntimeError(told) from None
        write_stream("log", "whole")
        return recv("advice", timeout=0)

    shop.broken = {"charge"}
    waiting = body.using(id="given", max_attempts=1).enqueue()
    send("given", "stay calm", "advice")
    again_from(waiting, shop)
    assert waiting.result() == "stay calm"
    assert [entry.value for entry in StreamEntry.objects.order_by("position")] == ['"whole"']
    assert Message.objects.get().consumed_step is not None
    assert control.handle("given").record.steps.filter(name="cleanup").count() == 0


def again_from(run, shop):
    testing.drain()
    assert run.status == Status.ERROR
    shop.broken.clear()
    run.retry()
    testing.drain()


def test_a_retry_discards_only_trailing_failed_steps_if_the_cause_of_failure_is_unknown(db, shop):
    charge = shop("charge")

    @workflow(name="again.old")
    def body():
        try:
            return charge()
        except Unpaid:
            return "recorded"

    runs = [WorkflowFactory(id=name, name=body.name, status=Status.ERROR, error="{}") for name in ("a", "b")]
    for run in runs:
        StepFactory(workflow=run, step=1, name="charge", output=None, error="{}")
    StepFactory(workflow=runs[1], step=2, name="more")
    WorkflowStatus.objects.update(created_at=F("created_at") - timedelta(hours=1))
    assert sorted(control.retry(["a", "b"])) == ["a", "b"]
    assert names(runs[0]) == []
    assert names(runs[1]) == ["charge", "more"]


@pytest.mark.parametrize("attempt", [400, 10_000, 2**31 - 3])
def test_a_run_with_a_huge_attempt_number_still_gets_a_bounded_retry_delay(drain, attempt):
    @workflow(max_attempts=1_000_000)
    def body():
        raise Unpaid

    run = body.enqueue()
    WorkflowStatus.objects.update(attempt=attempt, max_attempts=2**31 - 1)
    drain()
    assert run.record.status == Status.DELAYED
    assert run.record.delay_until - run.record.updated_at <= timedelta(hours=1, seconds=1)


def test_rewinding_a_parent_to_its_wait_for_a_failed_child_retries_that_child(drain, shop, child):
    @workflow
    def parent():
        return child()

    shop.broken = {"fire"}
    run = parent.enqueue()
    drain()
    shop.broken.clear()
    run.rewind(2)
    drain()
    assert run.result() == ("fire", 1)
