"""Daylight saving time doesn't change the length of a rate limit's window."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

import pytest
from django.db import connection

from django_durable.models import Limit, Queue
from django_durable.planner.limits import limit_bucket, partition_bucket, queue_bucket
from django_durable.worker.maintenance.retention import Pruner
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]

WINDOW = timedelta(days=10)
HALF_AN_HOUR = timedelta(minutes=30)
KINDS = {
    "queue": ({"rate_limit": 1, "rate_period": WINDOW}, queue_bucket("default")),
    "partition": (
        {"partition_rate_limit": 1, "partition_rate_period": WINDOW},
        partition_bucket("default", None),
    ),
    "key": ({}, limit_bucket("k")),
}


@pytest.fixture(params=["forward", "back"])
def clocks_were_put(request) -> Iterator[None]:
    """The session's time zone put its clocks by an hour five days ago."""
    days = [min((datetime.now(UTC) + timedelta(days=ahead)).timetuple().tm_yday, 365) for ahead in (-5, 100)]
    begins, ends = days if request.param == "forward" else reversed(days)
    with connection.cursor() as cursor:
        cursor.execute("SHOW TimeZone")
        (before,) = cursor.fetchone()
        cursor.execute("SELECT set_config('TimeZone', %s, false)", [f"STD0DST,J{begins},J{ends}"])
        window = (f"{WINDOW.days} days",)
        cursor.execute("SELECT extract(epoch FROM now() - (now() - %s::interval))", window)
        assert abs(float(cursor.fetchone()[0]) - WINDOW.total_seconds()) == 3600
        yield
        cursor.execute("SELECT set_config('TimeZone', %s, false)", [before])


@pytest.fixture(params=KINDS)
def bucket(request) -> str:
    """Where the starts of a rate of one in ten days are counted."""
    limits, bucket = KINDS[request.param]
    Queue.objects.set("default", **limits)
    if not limits:
        Limit.objects.set("k", max_starts=1, per=WINDOW)
    return bucket


def start(bucket: str, ago: timedelta) -> None:
    with connection.cursor() as cursor:
        cursor.execute(
            "INSERT INTO durable_rate_start (bucket, started_at) "
            "VALUES (%s, clock_timestamp() - make_interval(secs => %s))",
            [bucket, ago.total_seconds()],
        )


def claims() -> bool:
    echo.using(limit_key="k").enqueue(1)
    return bool(claim_ready(5))


def test_a_run_started_within_the_rate_limits_window_counts_toward_the_limit(clocks_were_put, bucket):
    start(bucket, WINDOW - HALF_AN_HOUR)
    assert not claims()


def test_a_run_started_before_the_rate_limits_window_does_not_count_toward_the_limit(clocks_were_put, bucket):
    start(bucket, WINDOW + HALF_AN_HOUR)
    assert claims()


def test_reported_rate_limit_usage_includes_only_runs_started_within_the_window(clocks_were_put):
    Limit.objects.set("k", max_starts=5, per=WINDOW)
    for ago in (WINDOW - HALF_AN_HOUR, WINDOW + HALF_AN_HOUR):
        start(limit_bucket("k"), ago)
    (shown,) = Limit.objects.in_use()
    assert shown.starts == 1


def test_the_start_times_stored_for_a_rate_limit_are_pruned_once_they_leave_its_window(
    clocks_were_put, bucket
):
    start(bucket, WINDOW - HALF_AN_HOUR)
    pruner = Pruner("default", {})
    assert pruner.run_once().starts == 0
    start(bucket, WINDOW + HALF_AN_HOUR)
    assert pruner.run_once().starts == 1
