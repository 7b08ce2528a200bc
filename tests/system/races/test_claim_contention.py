"""Claims that contend with each other take turns, but never wait indefinitely."""

from collections.abc import Iterator
from uuid import uuid4

import pytest
from django.db import OperationalError, connection, transaction
from django.db.models.functions import Now

from django_durable import Status
from django_durable.claims import claimer as claimer_module
from django_durable.claims.claimer import Claimer
from django_durable.database import statements
from tests.factories import LimitFactory, QueueFactory, WorkflowFactory
from tests.support.queue_world import HERE
from tests.support.race import Side
from tests.support.still_clock import StillClock
from tests.system.races.lines import LOCK_LIMIT, LOCK_ROWS, ids, line
from tests.system.races.stage import empty_tables, held

pytestmark = pytest.mark.slow

MEETINGS = {"a limit": (LOCK_LIMIT, "k"), "rows": (LOCK_ROWS, ["w1"])}


@pytest.fixture(autouse=True)
def keyed_line(transactional_db) -> None:
    empty_tables()
    QueueFactory(name=HERE)
    LimitFactory(key="k", max_running=3)
    line(*"kkkkkk")


@pytest.fixture(autouse=True)
def _no_wait_ends_by_itself(monkeypatch) -> None:
    StillClock(monkeypatch, "claims.claimer")
    monkeypatch.setattr(claimer_module, "PEER_TIMEOUT", 30.0)


@pytest.fixture
def peer() -> Iterator[Side]:
    """In the middle of a claim from the queue."""
    side = Side()
    side.begin()
    side.do(wait_for_peers)
    yield side
    side.close()


@pytest.fixture
def other() -> Iterator[Side]:
    side = Side()
    yield side
    side.close()


def wait_for_peers() -> None:
    statements.fetch("lock_behind_other_claims", {"queue": HERE, "peer_timeout": "10s"}, "default")


def after_meeting(*held_elsewhere: object) -> Claimer:
    claimer = Claimer(uuid4(), "default")
    with held(*held_elsewhere):
        claimer.claim(HERE, 1)
    return claimer


@pytest.mark.parametrize("meeting", MEETINGS)
def test_after_contention_a_claim_waits_for_the_other_worker_and_takes_the_remaining_runs(
    meeting, peer, other
):
    claimer = after_meeting(*MEETINGS[meeting])
    before = set(ids(Claimer(uuid4(), "default").claim(HERE, 1)))
    waiting = other.blocked(claimer.claim, HERE, 9)
    peer.commit()
    taken = set(ids(waiting.result()))
    assert taken
    assert not taken & before


def test_the_first_claim_of_a_worker_does_not_wait_for_a_concurrent_claim(peer):
    assert ids(Claimer(uuid4(), "default").claim(HERE, 1)) == ["w1"]


def test_a_worker_waits_only_once_for_the_stalled_claim_of_another_worker(peer, monkeypatch):
    monkeypatch.setattr(claimer_module, "PEER_TIMEOUT", 0.02)
    claimer = after_meeting(LOCK_LIMIT, "k")
    assert ids(claimer.claim(HERE, 1)) == ["w1"]
    assert not claimer.hints[HERE].waits_for_peers
    monkeypatch.setattr(claimer_module, "PEER_TIMEOUT", 3600.0)
    assert ids(claimer.claim(HERE, 1)) == ["w2"]


def test_a_claim_that_has_taken_a_woken_run_does_not_wait_for_a_concurrent_claim(peer):
    claimer = after_meeting(LOCK_LIMIT, "k")
    woken = WorkflowFactory.create(queue=HERE, status=Status.WAITING, wake_at=Now())
    assert ids(claimer.claim(HERE, 2)) == [woken.id, "w1"]


def test_waiting_for_a_concurrent_claim_leaves_lock_timeout_unchanged(transactional_db):
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL lock_timeout = '7s'")
        wait_for_peers()
        cursor.execute("SHOW lock_timeout")
        assert cursor.fetchone()[0] == "7s"


def test_a_claim_does_not_swallow_unrelated_lock_errors(monkeypatch):
    line("k", queue="there", first=9)
    QueueFactory(name="there")
    claimer = Claimer(uuid4(), "default")

    def times_out(*_: object, **__: object) -> None:
        with connection.cursor() as cursor:
            cursor.execute("SELECT FROM durable_queue WHERE name = %s FOR UPDATE NOWAIT", ["there"])

    monkeypatch.setattr(Claimer, "_take_planned", times_out)
    with (
        held("SELECT name FROM durable_queue WHERE name = %s FOR UPDATE", "there"),
        pytest.raises(OperationalError) as raised,
    ):
        claimer.claim("there", 1)
    assert raised.value.__cause__.sqlstate == "55P03"
