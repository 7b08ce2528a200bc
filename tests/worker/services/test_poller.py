"""When the poller polls, and which runs it claims."""

import logging
import math
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext

from django_durable import Status
from django_durable.core.run import Run
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.signals import transition
from django_durable.worker.services.timing import LISTENING_INTERVAL, MAX_PAUSE, SOON
from tests.factories import ExecutorFactory, QueueFactory, WorkflowFactory
from tests.support.faults import CLAIMS, fault
from tests.support.still_clock import StillClock
from tests.support.still_poller import POLLING, Watch, ready
from tests.support.waiting import LONGEST
from tests.system.races.stage import statement_names

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    return StillClock(monkeypatch, *POLLING)


def test_the_poller_claims_only_as_many_runs_as_there_are_free_slots():
    ready(5)
    watch = Watch(slots=3)
    assert watch.tick() == math.inf
    assert len(watch.taken) == 3
    assert WorkflowStatus.objects.filter(status=Status.PENDING).count() == 3


def test_the_poller_makes_no_query_without_a_free_slot(django_assert_num_queries):
    ready(5)
    watch = Watch(slots=1)
    watch.tick()
    with django_assert_num_queries(0):
        assert watch.tick() == math.inf


def test_a_freed_slot_wakes_the_poller_and_is_filled():
    ready(5)
    watch = Watch(slots=1)
    watch.tick()
    watch.pool.end(watch.pool.owned[0])
    watch.pool.on_slot_free()
    assert watch.wakes == 1
    watch.tick()
    assert len(watch.taken) == 1
    assert watch.pool.active.totals["claimed"] == 2


def test_a_freed_slot_does_not_wake_a_poller_that_already_has_free_slots():
    watch = Watch(slots=2)
    watch.tick()
    watch.pool.on_slot_free()
    assert watch.wakes == 0


def test_the_poller_reloads_the_queue_list_within_a_second_of_a_notification_for_an_unknown_queue(clock):
    watch, wanted = Watch(slots=1, listens=True, exclude=("excluded",)), []
    watch.served_queues.wake_by = wanted.append
    for queue in ("default", "excluded", "new"):
        watch.poller.notify(queue)
    assert wanted == [clock.now + 1]


def test_the_poller_claims_nothing_without_a_lease():
    ready(1)
    watch = Watch(slots=1)
    watch.lease.executor = None
    assert watch.tick() == math.inf
    assert watch.taken == []


def test_the_poller_claims_under_the_new_id_after_the_worker_registers_again():
    ready(2)
    watch = Watch(slots=1)
    watch.tick()
    second = ExecutorFactory.create()
    watch.lease.executor = second.id
    watch.pool.end(watch.pool.owned[0])
    watch.tick()
    assert Executor.objects.get(runs__status=Status.PENDING) == second


def test_a_closed_poller_claims_nothing():
    ready(1)
    watch = Watch(slots=1)
    watch.poller.close()
    assert watch.tick() == math.inf
    assert watch.taken == []


def test_runs_claimed_after_the_pool_closes_are_released():
    ready(2)
    watch = Watch(slots=2)
    given_back: list[Run] = []
    watch.pool.writer.release = given_back.extend
    watch.pool.close()
    watch.tick()
    assert len(given_back) == 2


def test_runs_that_a_stopping_worker_requeues_are_not_logged_as_orphaned(caplog, clock):
    ready(1)
    watch = Watch(slots=1)
    watch.pool.close()
    watch.tick()
    clock.now += 60
    watch.poller.stray_runs.tick()
    assert (WorkflowStatus.objects.get().status, caplog.records) == (Status.ENQUEUED, [])


def test_one_poll_covers_all_queues(django_assert_max_num_queries):
    for _ in range(50):
        QueueFactory.create()
    watch = Watch(slots=1)
    watch.tick()
    watch.poller.poll_all()
    with django_assert_max_num_queries(3):
        watch.tick()


def test_an_idle_poller_polls_once_per_interval(django_assert_num_queries):
    watch = Watch(slots=1, interval=10.0)
    assert 9.5 <= watch.tick() <= 10.5
    with django_assert_num_queries(0):
        assert 9 < watch.tick() <= 10.5


def test_the_poller_polls_less_often_while_it_listens_for_notifications():
    watch = Watch(slots=1, interval=0.1, listens=True)
    assert LISTENING_INTERVAL * 0.95 <= watch.tick() <= LISTENING_INTERVAL * 1.05


def test_a_queue_can_have_its_own_poll_interval():
    QueueFactory.create(name="slow", polling_interval=100.0)
    watch = Watch(slots=1, interval=10.0)
    assert 9.5 <= watch.tick() <= 10.5
    Queue.objects.exclude(name="slow").delete()
    watch.served_queues.tick()
    assert 90 < watch.tick() <= 105


@pytest.mark.django_db(transaction=True)
def test_a_notification_for_a_queue_triggers_one_claim(clock):
    QueueFactory.create(name="other")
    ready(1, "other")
    watch = Watch(slots=3, listens=True)
    watch.tick()
    clock.now += 1
    ready(1, "other")
    watch.poller.notify("other")
    with CaptureQueriesContext(connection) as sent:
        assert watch.tick() > 8
    names = [name for query in sent for name in statement_names(query["sql"])]
    assert names == ["update_claimed_from_front"]
    assert watch.taken == ["other", "other"]


def test_a_notification_received_while_slots_are_full_is_handled_when_one_frees_up():
    QueueFactory.create(name="other")
    ready(1)
    watch = Watch(slots=1, listens=True)
    watch.tick()
    ready(1, "other")
    watch.poller.notify("other")
    watch.tick()
    watch.pool.end(watch.pool.owned[0])
    for _ in range(2):
        watch.tick()
    assert watch.taken == ["other"]


def test_the_poller_returns_to_its_interval_when_it_finds_nothing(clock):
    watch = Watch(slots=1, interval=100.0)
    watch.poller.notify()
    while (rest := watch.tick()) <= MAX_PAUSE:
        clock.now += max(rest, SOON)
        assert clock.now < LONGEST
    assert rest > 90


def test_the_poller_polls_again_soon_after_it_finds_work():
    ready(1)
    watch = Watch(slots=2, interval=100.0)
    assert 0 <= watch.tick() <= SOON


def test_the_poller_alternates_between_queues():
    names = [QueueFactory.create().name for _ in range(3)]
    for name in names:
        ready(5, name)
    watch = Watch(slots=6)
    watch.tick()
    assert sorted(watch.taken) == sorted(names * 2)


def test_no_queue_is_starved_by_another():
    QueueFactory.create(name="flood")
    QueueFactory.create(name="trickle")
    ready(50, "flood")
    ready(2, "trickle")
    watch = Watch(slots=1)
    order = []
    for _ in range(4):
        watch.tick()
        (run,) = watch.pool.owned
        order.append(run.queue)
        watch.pool.end(run)
    assert order.count("trickle") == 2


def test_a_paused_queue_is_not_polled(django_assert_num_queries):
    ready(1)
    Queue.objects.pause()
    watch = Watch(slots=1)
    with django_assert_num_queries(0):
        assert watch.tick() == math.inf
    Queue.objects.unpause()
    watch.served_queues.tick()
    watch.tick()
    assert watch.taken == ["default"]


def test_only_the_named_queues_are_served():
    for name in ("a", "b", "c"):
        QueueFactory.create(name=name)
        ready(1, name)
    watch = Watch(slots=9, only=("a", "b"), exclude=("b",))
    watch.tick()
    assert watch.taken == ["a"]


def test_a_missing_queue_is_reported_once_and_served_when_it_is_created(caplog):
    with caplog.at_level(logging.WARNING, "django_durable"):
        watch = Watch(slots=1, only=("later",))
        watch.served_queues.tick()
    assert [record.event for record in caplog.records] == ["no_such_queue"]
    QueueFactory.create(name="later")
    ready(1, "later")
    watch.served_queues.tick()
    watch.tick()
    assert watch.taken == ["later"]


def test_a_deleted_queue_is_dropped_and_served_again_when_recreated():
    watch = Watch(slots=1)
    row = Queue.objects.get()
    Queue.objects.all().delete()
    watch.served_queues.tick()
    assert watch.tick() == math.inf
    row.save(force_insert=True)
    ready(1)
    watch.served_queues.tick()
    watch.tick()
    assert watch.taken == ["default"]


def test_a_new_queue_wakes_the_poller():
    watch = Watch(slots=1)
    watch.served_queues.on_change = watch.poller.wake
    watch.served_queues.tick()
    assert watch.wakes == 0
    QueueFactory.create()
    watch.served_queues.tick()
    assert watch.wakes == 1


def test_a_finished_run_immediately_frees_capacity_for_the_next_claim():
    Queue.objects.update(concurrency=1)
    ready(2)
    watch = Watch(slots=5)
    watch.tick()
    rest = watch.tick()
    assert len(watch.taken) == 1
    assert rest > 0
    (run,) = watch.pool.owned
    watch.pool.end(run)
    assert watch.wakes == 1
    watch.tick()
    assert len(watch.taken) == 1
    assert watch.pool.active.totals["claimed"] == 2


def test_the_poller_claims_no_more_than_worker_concurrency_until_a_run_ends():
    Queue.objects.update(worker_concurrency=1)
    ready(2)
    watch = Watch(slots=5)
    watch.tick()
    watch.tick()
    assert len(watch.taken) == 1
    watch.pool.end(watch.pool.owned[0])
    watch.tick()
    assert watch.pool.active.totals["claimed"] == 2


def test_a_waiting_run_is_claimed_when_it_wakes(clock):
    WorkflowFactory.create(
        status=Status.WAITING,
        wake_at=Now() + timedelta(seconds=50),
        input="",
        started_at=Now(),
    )
    watch = Watch(slots=1, interval=100.0)
    rest = watch.tick()
    assert rest <= 50
    assert watch.taken == []
    WorkflowStatus.objects.update(wake_at=Now())
    clock.now += rest
    watch.tick()
    assert watch.taken == ["default"]


def test_the_poller_schedules_its_next_poll_for_when_a_suspended_run_is_due(monkeypatch):
    monkeypatch.setattr("django_durable.worker.services.timing.LEARN_WAKES", 0.0)
    watch = Watch(slots=1, interval=100.0)
    watch.tick()
    assert watch.tick() > 90
    WorkflowFactory.create(
        status=Status.WAITING,
        wake_at=Now() + timedelta(seconds=50),
        input="",
        started_at=Now(),
    )
    watch.poller.run_suspended("default")
    assert watch.tick() <= 50


@pytest.mark.parametrize("code", ["55P03", "40001"])
def test_a_claim_that_meets_a_lock_or_a_conflict_is_retried_soon(code, caplog, clock):
    ready(1)
    watch = Watch(slots=1, interval=100.0)
    with fault(code, times=1, condition=CLAIMS):
        assert watch.tick() <= SOON
    assert caplog.records == []
    clock.now += SOON
    watch.tick()
    assert watch.taken == ["default"]


@pytest.mark.parametrize("code", ["40P01", "22012", "P0001"])
def test_a_claim_error_other_than_a_conflict_is_logged_once_and_the_queue_is_retried(code, caplog):
    ready(1)
    watch = Watch(slots=1)
    with fault(code, times=2, condition=CLAIMS), caplog.at_level(logging.INFO, "django_durable"):
        for _ in range(3):
            watch.poller.poll_all()
            watch.tick()
    assert watch.taken == ["default"]
    assert [(record.event, record.levelname) for record in caplog.records] == [
        ("failure", "ERROR"),
        ("recovered", "INFO"),
    ]


def test_a_signal_receiver_that_raises_for_one_queue_does_not_block_other_queues(caplog):
    for name in ("bad", "good"):
        QueueFactory.create(name=name)
        ready(2, name)

    def refuse(sender: object, run: Run, **_: object) -> None:
        if run.queue == "bad":
            raise RuntimeError("not this one")

    transition.connect(refuse)
    try:
        watch = Watch(slots=4)
        watch.tick()
        watch.poller.poll_all()
        watch.tick()
    finally:
        transition.disconnect(refuse)
    assert set(watch.taken) == {"good"}
    assert WorkflowStatus.objects.filter(queue="bad", status=Status.DELAYED, claims=0).count() == 2


def test_a_poll_of_all_queues_records_whether_it_found_work():
    ready(1)
    watch = Watch(slots=2)
    number = watch.poller.poll_all()
    watch.tick()
    assert watch.poller.timing.last_full_poll == (number, True)
    number = watch.poller.poll_all()
    watch.tick()
    assert watch.poller.timing.last_full_poll == (number, False)


def test_a_poll_of_all_queues_does_not_count_until_the_queue_list_is_loaded():
    watch = Watch(slots=2)
    watch.served_queues.is_read = False
    watch.poller.poll_all()
    watch.tick()
    assert watch.poller.timing.last_full_poll.number == 0


def test_the_poller_claims_nothing_until_the_worker_is_ready():
    ready(1)
    watch = Watch(slots=1)
    watch.poller.may_begin = lambda: False
    assert watch.tick() == SOON
    assert watch.taken == []
