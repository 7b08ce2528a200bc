"""What a worker gives back: runs, and room under limits that others wait for."""

from __future__ import annotations

import psycopg
import pytest
from django.db import connection

from django_durable.models import Limit, WorkflowStatus
from django_durable.worker.releaser import Releaser
from tests.factories import ExecutorFactory
from tests.race import Side
from tests.testapp.workflows import echo
from tests.worker_jobs import claim_ready

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def notices():
    """How many notices another worker has heard since it was asked last."""
    connection.ensure_connection()
    with psycopg.connect(connection.connection.info.dsn, autocommit=True) as ears:
        ears.execute("LISTEN durable_line")

        def heard() -> int:
            ears.execute("SELECT 1")  # what was sent is there with the answer
            return len(list(ears.notifies(timeout=0)))

        yield heard


@pytest.mark.parametrize(
    ("key", "workers", "expected"),
    [("limited", 2, 1), ("limited", 1, 0), ("rated", 2, 0), ("unlimited", 2, 0)],
)
def test_other_workers_get_a_notice_when_a_place_under_a_limit_is_freed(notices, key, workers, expected):
    Limit.objects.set("limited", max_running=1)
    Limit.objects.set("rated", max_starts=1, per=60)
    for _ in range(workers):
        ExecutorFactory.create()
    notices()
    returns = Releaser("default")
    returns.limit_freed(key)
    returns.tick()
    assert notices() == expected
    returns.tick()
    assert notices() == 0


def test_the_place_of_a_cancelled_run_whose_row_others_hold_is_freed_later():
    handle = echo.enqueue()
    (run,) = claim_ready(1)
    handle.cancel()
    returns, other = Releaser("default"), Side()
    try:
        other.begin()
        other.do(WorkflowStatus.objects.select_for_update().get, pk=run.id)
        returns.free_place(run)
        assert returns.tick() <= 0.5
        assert returns.backlog == 1
        other.rollback()
        returns.tick()
    finally:
        other.close()
    assert returns.backlog == 0
    assert WorkflowStatus.objects.get(pk=run.id).claim_seq is None


@pytest.mark.parametrize(("freed", "expected"), [(1, 0), (2, 1)])
def test_other_workers_get_a_notice_only_for_places_that_this_worker_did_not_fill(notices, freed, expected):
    ExecutorFactory.create_batch(2)
    echo.enqueue()
    claimed = claim_ready(1)
    notices()
    releaser = Releaser("default")
    for _ in range(freed):
        releaser.queue_freed("default")
    releaser.note_claimed(claimed)
    releaser.tick()
    assert notices() == expected
