"""A claim under limits takes at most three round trips, including BEGIN and COMMIT."""

from datetime import timedelta
from uuid import uuid4

import pytest
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext

from django_durable import Status
from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue
from tests.factories import WorkflowFactory
from tests.system.races.lines import LOCK_ROWS
from tests.system.races.stage import held
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db(transaction=True)
OF_PARTITIONS = {"partition_concurrency": 99, "partition_rate_limit": 99, "partition_rate_period": 60}
OF_KEYS = {"max_running": 99, "max_starts": 99, "per": 60, "pattern": True}


def claim(claimer: Claimer, slots: int) -> tuple[int, int]:
    """Return the number of runs that a claim takes, and of its round trips."""
    with CaptureQueriesContext(connection) as sent:
        runs = claimer.claim("default", slots).runs
    assert connection.connection.info.transaction_status.name == "IDLE"
    return len(runs), len(sent)


@pytest.mark.parametrize(
    ("of_queue", "of_keys", "round_trips"),
    [
        ({"concurrency": 99}, {}, 2),
        ({"rate_limit": 99, "rate_period": 60}, {}, 2),
        ({"fair": True, "worker_concurrency": 99}, {}, 2),
        (OF_PARTITIONS, {}, 3),
        ({}, OF_KEYS, 3),
        ({"concurrency": 99, **OF_PARTITIONS}, OF_KEYS, 3),
    ],
    ids=["concurrency", "rate", "fair", "partitions", "keys", "all"],
)
def test_claiming_woken_and_queued_runs_takes_the_expected_round_trips(
    monkeypatch, of_queue, of_keys, round_trips
):
    monkeypatch.setattr("django_durable.claims.numbers.POLL_INTERVAL", 0.0)
    Queue.objects.set("default", **of_queue)
    if of_keys:
        Limit.objects.set("k*", **of_keys)
    claimer = Claimer(uuid4(), "default")
    echo.using(limit_key="k", partition_key="p").enqueue(0)
    assert claimer.claim("default", 1).runs
    assert not claimer.claim("default", 1).runs
    for number in range(3):
        echo.using(limit_key=f"k{number}", partition_key=f"p{number}").enqueue(number)
    WorkflowFactory.create(status=Status.WAITING, wake_at=Now() - timedelta(seconds=1))

    assert claim(claimer, 10) == (4, round_trips)


def test_a_locked_run_costs_the_first_claim_more_round_trips_than_later_claims():
    Queue.objects.set("default", concurrency=99)
    first, *_ = [echo.enqueue(number).id for number in range(9)]
    claimer = Claimer(uuid4(), "default")
    claimer.queues_with_work(["default"])
    with held(LOCK_ROWS, [first]):
        assert [claim(claimer, 1) for _ in range(3)] == [(1, 7), (1, 5), (1, 5)]
    assert [claim(claimer, 1) for _ in range(2)] == [(1, 3), (1, 2)]
