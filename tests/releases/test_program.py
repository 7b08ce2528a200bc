"""A program written against 0.1.0. It works in every later version: leave it as it is."""

from __future__ import annotations

import asyncio
from datetime import UTC, datetime, timedelta

import pytest
from asgiref.sync import async_to_sync

import django_durable as durable
from django_durable import (
    Cancel,
    Fail,
    Options,
    Snooze,
    control,
    exceptions,
    models,
    step,
    step_context,
    workflow,
)
from django_durable.testing import (
    adrain,
    drain,
    shift,
)

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)


@step
def fetch(value=1):
    return value


def test_steps_and_workflows_follow_the_options_that_they_declare():
    tries = []

    @step(name="pay", max_attempts=3, interval=0, backoff=1.5, max_interval=5, retry_on=OSError, timeout=60)
    def pay(amount, *, idempotency_key):
        here = step_context()
        tries.append((here.workflow_id, here.number, here.name, here.attempt, idempotency_key))
        assert 0 < here.remaining() <= 60
        if here.attempt < 3:
            raise ConnectionError
        return amount

    @step(atomic=True)
    def book():
        return models.Queue.objects.set("booked").name

    @workflow(
        name="program.letter",
        queue="letters",
        priority=5,
        timeout=HOUR,
        max_attempts=2,
        backoff=lambda attempt, error: 0,
        retry_on=(ConnectionError,),
        aliases=["program.old_letter"],
        limit_key="post",
    )
    def letter(to):
        return [to, pay(5), book()]

    models.Queue.objects.set("letters")
    runs = [
        letter.enqueue("Mars"),
        durable.enqueue_by_name("program.old_letter", "Venus", options=Options(queue="letters")),
    ]
    drain()
    assert [run.result() for run in runs] == [["Mars", 5, "booked"], ["Venus", 5, "booked"]]
    assert [each[:4] for each in tries[:3]] == [(runs[0].id, 1, "pay", attempt) for attempt in (1, 2, 3)]
    assert (letter.name, pay.name, len({each[4] for each in tries})) == ("program.letter", "pay", 2)


@pytest.fixture
def add():
    @workflow(name="program.add")
    def add(a=0, b=1):
        return a + fetch(b)

    return add


def test_each_way_to_enqueue_gives_a_run_with_its_result(add):
    async def there():
        more = add.using(priority=1)
        runs = [await add.aenqueue(1), *await add.aenqueue_many([((2,), {})]), await add.astart(3)]
        runs += [await more.aenqueue(4), *await more.aenqueue_many([((5,), {})]), await more.astart(6)]
        return [*runs, await durable.aenqueue_by_name("program.add", 7)]

    more = add.using(priority=1).using(limit_key="k")
    runs = [add.enqueue(1), *add.enqueue_many([((2,), {}), ((3,), {"b": 2})]), add.start(4), more.start(5)]
    runs += [more.enqueue(5), *more.enqueue_many([((6,), {})]), *async_to_sync(there)()]
    calm = add.debounce("user", period=60, max_wait=HOUR)
    assert calm.enqueue(1) == (last := calm.enqueue(20)) != more.debounce("other", 60).enqueue(30)
    shift(60), drain()
    assert [run.result() for run in runs] == [2, 3, 5, 5, 6, 6, 7, 2, 3, 4, 5, 6, 7, 8]
    assert (last.result(), add.call(1)) == (21, 2)


def test_a_run_follows_the_options_of_its_enqueue(add):
    control.pause(models.Queue.objects.set("closed").name)
    in_an_hour = datetime.now(UTC) + HOUR
    given = {"id": "one", "queue": "other", "priority": -3, "partition_key": "p", "limit_key": "k"}
    given |= {
        "deduplication_id": "d",
        "max_attempts": 4,
        "app_version": "1.4",
        "attributes": {"a": [1, None]},
    }
    models.Queue.objects.set("other")
    times = {"delay": MINUTE, "expires_in": 7200, "timeout": 60.0, "deadline": in_an_hour}
    run = add.using(**given, **times, on_conflict="reject", on_duplicate="reject").enqueue()
    assert {name: getattr(run.record, name) for name in given} == given
    assert run == add.using(id="one", on_conflict="return_existing").enqueue() == durable.retrieve("one")
    with pytest.raises(exceptions.WorkflowIDInUse):
        add.using(id="one", on_conflict="reject").enqueue()
    with pytest.raises(exceptions.Deduplicated):
        add.using(queue="other", deduplication_id="d").enqueue()
    later = add.using(run_at=in_an_hour, expires_at=in_an_hour + HOUR).enqueue()
    expired = add.using(queue="closed", expires_in=5).enqueue()
    shift(60), drain()
    assert (run.result(), later.status, expired.status) == (1, "DELAYED", "CANCELLED")
    assert Options(priority=1).changed(priority=2) == Options(priority=2)


def test_messages_events_and_streams_work_before_and_after_a_patch():
    release = 1

    @workflow(name="program.body")
    def body():
        better = durable.patch("better") if release == 2 else None
        if release == 3:
            durable.deprecate_patch("better")
        durable.set_event("stage", "first")
        durable.write_stream("log", durable.workflow_id())
        found = [durable.recv(), durable.recv("topic", timeout=HOUR), durable.recv("never", timeout=60)]
        durable.close_stream("log")
        return [better, *found]

    old = body.enqueue()
    drain()
    release = 2
    new = body.enqueue()
    (
        drain(),
        durable.send_many([old, new.id], 1),
        durable.send_many([old, new], 2, "topic", idempotency_key="k"),
    )
    drain(), shift(60), drain()
    assert durable.get_event(new, "stage") == durable.get_event(new.id, "stage", timeout=1) == "first"
    assert (old.result(), new.result()) == ([False, 1, 2, None], [True, 1, 2, None])
    assert (
        list(durable.read_stream(new, "log"))
        == [new.id]
        != list(durable.read_stream(new.id, "log", position=1))
    )
    release = 3
    last = body.enqueue()
    durable.send(last, 1), durable.send(last.id, 2, "topic", idempotency_key="k")
    drain(), shift(60), drain()
    assert last.result() == [None, 1, 2, None]


def test_a_parent_learns_how_each_child_ended():
    slept = []

    @workflow(name="program.child", max_attempts=3)
    def child(how):
        if how == "snooze" and not slept:
            slept.append(how)
            raise Snooze(MINUTE)
        durable.sleep(60 if how == "snooze" else timedelta(0))
        if how in ("fail", "cancel"):
            raise {"fail": Fail, "cancel": Cancel}[how]("enough")
        return how

    @workflow(name="program.parent")
    def parent():
        runs = [child.enqueue(how) for how in ("fail", "cancel", "snooze")]
        first = durable.wait_first(*runs)
        results = durable.gather(*runs, return_exceptions=True)
        return [child("now"), first in runs[:2], *(type(result).__name__ for result in results)]

    run = parent.enqueue()
    for _ in range(4):
        drain(), shift(60)
    assert run.result() == ["now", True, "WorkflowFailed", "ChildCancelled", "str"]
    assert {row.status for row in control.list_workflows(parent=run)} == {"ERROR", "CANCELLED", "SUCCESS"}


def test_an_async_body_can_await_each_durable_call():
    @workflow(name="program.small")
    async def small(value):
        return value

    @workflow(name="program.async")
    async def body():
        own = durable.workflow_id()
        await durable.aset_event("stage", 1)
        await durable.awrite_stream("log", 1)
        await durable.aclose_stream("log")
        found = [await durable.aget_event(own, "stage"), await fetch.acall(2)]
        found += await asyncio.gather(small(3), small.acall(4), small.using(priority=1).acall(5))
        runs = [await small.aenqueue(6), await small.aenqueue(7)]
        found += [await (await durable.await_first(runs[0])).aresult(), await durable.agather(*runs)]
        await durable.asend(own, "a", "topic")
        await durable.asend_many([own], "b", "topic")
        found += [await durable.apatch("new"), (await durable.aretrieve(own)).id == own]
        await durable.adeprecate_patch("gone")
        await durable.asleep(0)
        return [*found, await durable.arecv("topic"), await durable.arecv("topic", timeout=1)]

    async def there():
        run = await body.aenqueue()
        await adrain()
        return [value async for value in durable.aread_stream(run, "log")], await run.aresult()

    assert async_to_sync(there)() == ([1], [1, 2, 3, 4, 5, 6, [6, 7], True, True, "a", "b"])
