"""A worker that is stopped in the middle of a claim holds its locks for a bounded time."""

from datetime import timedelta
from pathlib import Path

import pytest
from django.db import connection, transaction
from django.db.models.functions import Now

from django_durable import Status
from django_durable.database import sql, statements
from django_durable.models import Limit, Queue
from django_durable.testing import drain
from tests.factories import WorkflowFactory
from tests.support.plan_budgets import IDS, MINE, QUEUE, READY, WOKEN
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow

ASKED = {
    "update_claimed_after_cursor": {"rank": 0, "line": 0, "most": 10, "slots": 5, **MINE},
    "update_claimed_from_front": {"slots": 5, **MINE},
    "update_claimed_woken": {"slots": 5, "oldest": 0, **WOKEN, **MINE},
    "lock_limits": {"keys": "k"},
    "lock_planned_runs": {"ids": IDS[:1], "queue": QUEUE, **READY},
    "lock_queue": {"queue": QUEUE},
    "update_claimed_planned": {"ids": IDS[:1], **MINE, "has_limits": False},
    "lock_behind_other_claims": {"queue": QUEUE, "peer_timeout": "1s"},
    "select_queue_limits": {"queue": QUEUE},
}
NOT_IN_A_CLAIM = {
    "delete_starts_taken_back",  # sent after a claim
    "lock_limit_for_step",  # sent in bounded_transaction(), which sets the timeout
    "update_waiters_earlier",  # likewise
    "update_woken_by_limit",  # sent by a change of a limit
}


def rests() -> str:
    """How long this transaction may rest between two statements."""
    with connection.cursor() as cursor:
        cursor.execute("SHOW idle_in_transaction_session_timeout")
        return str(cursor.fetchone()[0])


@pytest.mark.parametrize("name", ASKED)
def test_each_locking_statement_of_a_claim_sets_an_idle_timeout_for_its_transaction(name, transactional_db):
    Queue.objects.get_or_create(name=QUEUE)
    if name == "lock_limits":
        Limit.objects.set("k", max_running=1)
    echo.using(id=IDS[0]).enqueue(1)
    WorkflowFactory(status=Status.WAITING, queue=QUEUE, wake_at=Now() - timedelta(seconds=1))
    with transaction.atomic():
        assert statements.fetch(name, ASKED[name], "default")
        assert rests() == "30s"
    assert rests() == "0"


@pytest.mark.parametrize("given", ["5s", "9300ms"])
def test_a_claim_keeps_a_shorter_idle_timeout_that_is_already_set(given, transactional_db):
    Queue.objects.get_or_create(name=QUEUE)
    with transaction.atomic():
        with connection.cursor() as cursor:
            cursor.execute(f"SET LOCAL idle_in_transaction_session_timeout = '{given}'")
        assert statements.fetch("lock_queue", {"queue": QUEUE}, "default")
        assert rests() == given


def test_these_tests_cover_every_locking_statement_of_a_claim():
    folder = Path(sql.__path__[0], "claims")
    locks = ("FOR NO KEY UPDATE", "pg_advisory_xact_lock")
    locking = {path.stem for path in folder.glob("*.sql") if any(lock in path.read_text() for lock in locks)}
    assert locking - NOT_IN_A_CLAIM == set(ASKED) - {"select_queue_limits"}  # It may follow a batch's locks.


def test_the_drain_helper_sets_no_idle_timeout_on_the_calling_tests_transaction(db):
    Queue.objects.set("default", concurrency=2)
    echo.enqueue(1)
    assert drain() == 1
    assert rests() == "0"
