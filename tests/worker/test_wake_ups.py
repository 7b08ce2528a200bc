"""However a run becomes ready, a worker notices a hundred times in a row without its periodic polls."""

from __future__ import annotations

import time
from queue import SimpleQueue

import pytest

from django_durable import (
    Snooze,
    Status,
    conf,
    continue_as_new,
    control,
    get_event,
    recv,
    send,
    set_event,
    sleep,
    step,
    workflow,
)
from django_durable.database import notifications
from django_durable.models import Limit, Queue
from django_durable.worker.options import WorkerOptions
from django_durable.worker.services import maintenance, poller
from django_durable.worker.signals import Wakeup
from django_durable.worker.worker import WorkerThreads
from tests.lifecycle.workers import LONGEST, until

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow]
ROUNDS = 100
NEVER = 3600.0
MOMENT = 0.01


@pytest.fixture
def per_second():
    """How many notifications may be sent. If none are dropped, no follow-up poll can hide a missing one."""
    return 10_000


@pytest.fixture(autouse=True)
def worker(settings, monkeypatch, per_second):
    """A worker with one slot, which suspends at every wait."""
    settings.DURABLE = {"SUSPEND_AFTER": 0.001}
    monkeypatch.setattr(poller, "LISTENING_INTERVAL", NEVER)
    monkeypatch.setattr(poller, "LEARN_WAKES", NEVER)
    monkeypatch.setattr(maintenance, "LISTENING_INTERVAL", NEVER)
    monkeypatch.setattr(notifications, "PER_SECOND", per_second)
    monkeypatch.setattr(notifications, "_throttle", notifications.Throttle(per_second))
    Queue.objects.set("default")
    Queue.objects.set("light", waiting_holds_slot=False)
    threads = WorkerThreads(WorkerOptions(using="default", slots=1), conf.settings(), Wakeup())
    threads.start()
    try:
        until(lambda: threads.listener.is_reliable)
        yield
    finally:
        threads.stop_claiming()
        assert threads.finish(time.monotonic() + LONGEST)


@pytest.fixture
def done():
    return SimpleQueue()


@pytest.fixture
def job(done):
    return workflow(name="job")(lambda: done.put(True))


def repeat(done, action=lambda number: None):
    for number in range(ROUNDS):
        action(number)
        done.get(timeout=LONGEST)


@pytest.mark.parametrize("options", [{}, {"delay": MOMENT}], ids=["at once", "delayed"])
def test_an_enqueued_run_starts(done, job, options):
    repeat(done, lambda _: job.using(**options).enqueue())


@pytest.mark.parametrize(
    "options", [{"limit_key": "one"}, {"limit_key": "key", "ordered": True}], ids=["limit", "turn"]
)
def test_a_run_starts_when_the_one_before_it_has_ended(done, job, options):
    Limit.objects.set("one", max_running=1)
    job.using(**options).enqueue_many([((), {})] * ROUNDS)
    repeat(done)


@pytest.mark.parametrize(
    ("queue", "wait"),
    [
        *(("default", wait) for wait in ("nothing", "sleep", "timeout", "child", "event", "step retry")),
        *(("light", wait) for wait in ("sleep", "child")),
    ],
)
def test_a_run_continues_after_a_wait_and_as_new(done, queue, wait):
    child = workflow(name="child")(lambda: set_event("ready", True))
    failures = [ValueError(), None] * ROUNDS

    @step(max_attempts=2, interval=MOMENT)
    def flaky():
        if error := failures.pop(0):
            raise error

    waits = {
        "nothing": lambda: None,
        "sleep": lambda: sleep(MOMENT),
        "timeout": lambda: recv(timeout=MOMENT),
        "child": lambda: child.enqueue().result(),
        "event": lambda: get_event(child.enqueue(), "ready"),
        "step retry": flaky,
    }

    @workflow(queue=queue)
    def count(number):
        waits[wait]()
        done.put(True)
        if number < ROUNDS:
            continue_as_new(number + 1)

    count.enqueue(1)
    repeat(done)


def test_a_run_that_always_continues_as_new_lets_others_start(done, job):
    workflow(name="endless")(lambda: continue_as_new()).enqueue()
    repeat(done, lambda _: job.enqueue())


@pytest.mark.parametrize("per_second", [notifications.PER_SECOND])
def test_a_run_starts_although_its_notification_was_dropped(done, job):
    repeat(done, lambda _: job.enqueue())


def test_a_snoozed_run_starts_again(done):
    @workflow
    def snoozer():
        done.put(True)
        raise Snooze(MOMENT)

    snoozer.enqueue()
    repeat(done)


def test_a_message_wakes_its_receiver(done):
    runs = workflow(name="receiver")(lambda: done.put(recv())).enqueue_many([((), {})] * ROUNDS)
    until(lambda: runs[-1].status == Status.WAITING)
    repeat(done, lambda number: send(runs[number], True))


def test_a_resumed_run_starts(done, job):
    runs = job.using(delay=NEVER).enqueue_many([((), {})] * ROUNDS)
    control.cancel(runs)
    repeat(done, lambda number: control.resume(runs[number]))


def test_a_failure_handler_starts(done):
    failing = workflow(name="failing", on_failure=workflow(name="handler")(lambda run: done.put(True)))(
        lambda: 1 / 0
    )
    repeat(done, lambda _: failing.enqueue())
