"""The poller logs why a queue is blocked by a limit, and polls again when there is capacity."""

import logging
import time
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext

from django_durable.models import Limit, Queue, RateStart
from django_durable.planner.limits import limit_bucket, partition_bucket, queue_bucket
from django_durable.worker.signals import Wakeup
from tests.factories import QueueFactory
from tests.support.sent_statements import texts
from tests.support.still_poller import Watch, ready
from tests.support.waiting import LONGEST

pytestmark = pytest.mark.django_db

SECONDS = 5
KINDS = ["queue", "partition", "key"]


def allow(kind: str, starts: int, seconds: float) -> str:
    """Limit the starts of what `line` puts in line; gives the bucket that they are counted in."""
    period = timedelta(seconds=seconds)
    if kind == "key":
        Limit.objects.set("k", max_starts=starts, per=period)
        return limit_bucket("k")
    prefix = "" if kind == "queue" else "partition_"
    Queue.objects.set("default", **{f"{prefix}rate_limit": starts, f"{prefix}rate_period": period})
    return queue_bucket("default") if kind == "queue" else partition_bucket("default", "p")


def line(count: int) -> None:
    ready(count, partition_key="p", limit_key="k")


def started(bucket: str, *seconds_ago: float) -> None:
    for ago in seconds_ago:
        RateStart.objects.create(bucket=bucket, started_at=Now() - timedelta(seconds=ago))


@pytest.mark.parametrize("kind", KINDS)
def test_the_poller_polls_again_when_the_rate_window_has_room(kind):
    bucket = allow(kind, 3, 6000)
    started(bucket, 5000, 2000, 1000)
    line(1)
    watch = Watch(slots=5, interval=10_000.0)
    assert 990 < watch.tick() <= 1000
    assert watch.taken == []


@pytest.mark.parametrize("kind", KINDS)
def test_the_poller_waits_longer_if_more_runs_started_than_the_rate_now_allows(kind):
    bucket = allow(kind, 2, 6000)
    started(bucket, 5000, 2000, 1000)
    line(1)
    assert 3990 < Watch(slots=5, interval=10_000.0).tick() <= 4000


@pytest.mark.parametrize("kind", KINDS)
def test_the_poller_waits_no_longer_than_its_interval_for_a_rate_window(kind):
    started(allow(kind, 1, 3600), 1)
    line(1)
    assert 900 < Watch(slots=5, interval=1000.0).tick() <= 1050


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
def test_the_poller_claims_each_time_a_short_rate_limit_window_reopens(kind):
    allow(kind, 2, 0.05)
    line(8)
    watch = Watch(slots=8, interval=100.0)
    wakeup, began, rest = Wakeup(), time.monotonic(), 0.0
    while len(watch.taken) < 8 and time.monotonic() < began + LONGEST:
        wakeup.wait(min(rest, SECONDS))
        rest = watch.tick()
    assert len(watch.taken) == 8
    assert 0.15 < time.monotonic() - began < SECONDS


def test_the_poller_makes_no_query_while_the_rate_window_is_full(django_assert_num_queries):
    started(allow("queue", 1, 6000), 3000)
    line(2)
    watch = Watch(slots=5, interval=10_000.0)
    watch.tick()
    with django_assert_num_queries(0):
        assert 2990 < watch.tick() <= 3000


def test_the_poller_makes_no_rate_limit_query_for_a_queue_with_only_a_concurrency_limit():
    Queue.objects.set("default", concurrency=1)
    ready(2)
    watch = Watch(slots=5, interval=100.0)
    with CaptureQueriesContext(connection) as asked:
        watch.tick()
        watch.poller.poll_all()
        watch.tick()
    assert len(watch.taken) == 1
    assert not [text for text in texts(asked.captured_queries) if "OFFSET given.starts - 1" in text]


def test_the_reason_why_a_queue_is_held_back_is_logged_when_it_changes(caplog):
    Queue.objects.set("default", concurrency=1)
    ready(2)
    watch = Watch(slots=5, interval=100.0)
    with caplog.at_level(logging.DEBUG, "django_durable.worker"):
        for _ in range(3):
            watch.poller.poll_all()
            watch.tick()
        Queue.objects.set("default", concurrency=None)
        watch.poller.poll_all()
        watch.tick()
    told = [record.by for record in caplog.records if record.event == "held_back"]
    assert told == ["the limits of the queue", ""]


def test_a_finished_run_unblocks_other_queues_that_share_its_limit_key():
    Limit.objects.set("k", max_running=1)
    for queue in ("first", "second"):
        QueueFactory(name=queue)
        ready(1, queue=queue, limit_key="k")
    watch = Watch(slots=5, interval=100.0)
    watch.tick()
    (run,) = watch.pool.owned
    watch.pool.end(run)
    watch.tick()
    assert {run.queue, *watch.taken} == {"first", "second"}


def test_finishing_a_run_does_not_trigger_a_poll_of_a_queue_blocked_by_an_unrelated_limit():
    Limit.objects.set("k", max_starts=1, per=3600)
    QueueFactory(name="other")
    ready(2, queue="other", limit_key="k")
    ready(1, limit_key="free")
    watch = Watch(slots=5, interval=100.0)
    watch.tick()
    free = next(run for run in watch.pool.owned if run.queue == "default")
    watch.pool.end(free)
    assert not watch.poller.timing.queues["other"].readiness.has_backlog
