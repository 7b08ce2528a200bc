"""A worker that frees capacity under a limit notifies the others."""

import psycopg
import pytest
from django.db import connection

from django_durable.database.notifications import RUNS
from django_durable.models import Limit
from django_durable.worker.services.listener import CapacityNotifier
from tests.factories import ExecutorFactory
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def notifications():
    """How many notifications another worker has heard since it was asked last."""
    connection.ensure_connection()
    with psycopg.connect(connection.connection.info.dsn, autocommit=True) as ears:
        payloads = []
        ears.add_notify_handler(lambda notification: payloads.append(notification.payload))
        ears.execute("LISTEN durable_line")

        def heard() -> int:
            payloads.clear()
            ears.execute("SELECT 1")  # what was sent is there with the answer
            return payloads.count(RUNS)

        yield heard


@pytest.mark.parametrize(
    ("key", "workers", "expected"),
    [("limited", 2, 1), ("limited", 1, 0), ("rated", 2, 0), ("unlimited", 2, 0)],
)
def test_other_workers_are_notified_when_capacity_under_a_limit_is_freed(
    notifications, key, workers, expected
):
    Limit.objects.set("limited", max_running=1)
    Limit.objects.set("rated", max_starts=1, per=60)
    for _ in range(workers):
        ExecutorFactory.create()
    notifications()
    sender = CapacityNotifier("default")
    sender.limit_freed(key)
    sender.tick()
    assert notifications() == expected
    sender.tick()
    assert notifications() == 0


@pytest.mark.parametrize(("freed", "expected"), [(1, 0), (2, 1)])
def test_a_worker_notifies_others_of_freed_capacity_only_if_it_does_not_use_it_all_itself(
    notifications, freed, expected
):
    ExecutorFactory.create_batch(2)
    echo.enqueue()
    claimed = claim_ready(1)
    notifications()
    sender = CapacityNotifier("default")
    for _ in range(freed):
        sender.queue_freed("default")
    sender.record_claimed(claimed)
    sender.tick()
    assert notifications() == expected
