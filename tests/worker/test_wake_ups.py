"""A worker notices every way in which a run becomes ready, without relying on periodic polls."""

import time
from datetime import timedelta
from queue import SimpleQueue

import pytest
from django.db import transaction
from django.db.models.functions import Now

from django_durable import (
    Snooze,
    Status,
    arecv,
    asleep,
    continue_as_new,
    control,
    get_event,
    recv,
    schedules,
    send,
    set_event,
    sleep,
    step,
    workflow,
)
from django_durable.core import conf
from django_durable.database import notifications, statements
from django_durable.models import Limit, Queue, Schedule
from django_durable.worker.options import WorkerOptions
from django_durable.worker.services import maintenance, poller, timing
from django_durable.worker.signals import Wakeup
from django_durable.worker.worker import WorkerThreads
from tests.support.sizes import size
from tests.support.throttles import allow_notifications
from tests.support.waiting import LONGEST, until

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow, pytest.mark.rotating]
ROUNDS = size(30, thorough=50, nightly=100)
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
    monkeypatch.setattr(timing, "LEARN_WAKES", NEVER)
    monkeypatch.setattr(maintenance, "LISTENING_INTERVAL", NEVER)
    monkeypatch.setattr(timing, "LISTENING_INTERVAL", NEVER)
    monkeypatch.setattr(timing, "REREAD_INTERVAL", MOMENT)
    allow_notifications(monkeypatch, per_second)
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
    return workflow(name="job", schedulable=True)(lambda: done.put(True))


def repeat(done, action=lambda number: None):
    for number in range(ROUNDS):
        action(number)
        done.get(timeout=LONGEST)


@pytest.mark.parametrize("options", [{}, {"delay": MOMENT}], ids=["at once", "delayed"])
def test_an_enqueued_run_starts_without_polling(done, job, options):
    repeat(done, lambda _: job.using(**options).enqueue())


@pytest.mark.parametrize(
    "options", [{"limit_key": "one"}, {"limit_key": "key", "ordered": True}], ids=["limit", "turn"]
)
def test_a_run_blocked_by_an_earlier_run_starts_without_polling_when_that_run_ends(done, job, options):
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
def test_a_run_resumes_after_each_kind_of_wait_and_after_continue_as_new(done, queue, wait):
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


def test_a_snoozed_run_starts_again_without_polling(done):
    @workflow
    def snoozer():
        done.put(True)
        raise Snooze(MOMENT)

    snoozer.enqueue()
    repeat(done)


def test_a_message_wakes_the_run_that_waits_for_it(done):
    runs = workflow(name="receiver")(lambda: done.put(recv())).enqueue_many([((), {})] * ROUNDS)
    until(lambda: runs[-1].status == Status.WAITING)
    repeat(done, lambda number: send(runs[number], True))


def test_a_resumed_run_starts_without_polling(done, job):
    with transaction.atomic():
        runs = job.enqueue_many([((), {})] * ROUNDS)
        control.cancel(runs)
    repeat(done, lambda number: control.resume(runs[number]))


def test_a_failure_handler_starts_without_polling(done):
    failing = workflow(name="failing", on_failure=workflow(name="handler")(lambda run: done.put(True)))(
        lambda: 1 / 0
    )
    repeat(done, lambda _: failing.enqueue())


def test_a_run_starts_when_its_queue_is_unpaused(done, job):
    def enqueue_during_a_pause(number):
        control.pause("default")
        job.enqueue()
        control.unpause("default")

    repeat(done, enqueue_during_a_pause)


@pytest.mark.parametrize("scope", ["queue", "key", "step"])
def test_a_rate_limited_run_or_step_proceeds_without_polling_when_the_window_reopens(done, job, scope):
    for model in (Queue, Limit):
        model.objects.set("rated", rate_limit=1, rate_period=2 * MOMENT)
    call = step(name="call", limit_key="rated")(lambda: done.put(True))
    targets = {
        "queue": job.using(queue="rated"),
        "key": job.using(limit_key="rated"),
        "step": workflow(name="caller")(lambda: call()),
    }
    targets[scope].enqueue_many([((), {})] * ROUNDS)
    repeat(done)


def test_rate_limited_runs_still_start_if_query_latency_exceeds_the_rate_period(done, job, monkeypatch):
    def fetch_over_slow_network(name, *args, fetch=statements.fetch, **kwargs):
        if name == "select_next_start_time":
            time.sleep(0.2)
        return fetch(name, *args, **kwargs)

    monkeypatch.setattr(statements, "fetch", fetch_over_slow_network)
    Queue.objects.set("rated", rate_limit=1, rate_period=0.1)
    for _ in job.using(queue="rated").enqueue_many([((), {})] * 10):
        done.get(timeout=LONGEST)


def test_a_scheduled_run_starts_without_polling(done, job):
    schedules.set("yearly", job, cron="0 0 1 1 *")
    repeat(done, lambda _: Schedule.objects.update(next_at=Now() + timedelta(seconds=MOMENT)))


def test_all_runs_finish_in_two_queues_that_share_a_limit_key(done, job):
    Limit.objects.set("one", max_running=1)
    for queue in ("default", "light"):
        job.using(queue=queue, limit_key="one").enqueue_many([((), {})] * (ROUNDS // 2))
    repeat(done)


def test_an_async_run_resumes_after_its_waits_and_after_continue_as_new(done):
    @workflow
    async def child():
        await asleep(MOMENT)

    @workflow
    async def receiver():
        await arecv()
        await (await child.aenqueue()).aresult()
        done.put(True)
        continue_as_new()

    run = receiver.enqueue()
    repeat(done, lambda _: send(run, True))
