"""Room of a limit that queues share goes to the highest priority first, whichever queue that stands in."""

from __future__ import annotations

import pytest

from django_durable.claims import usage
from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo

LOW, HIGH = 0, 100


@pytest.fixture
def claimer(db):
    for name in ("qa", "qb"):
        Queue.objects.set(name)
    Limit.objects.set("k", max_running=1)
    return Claimer(ExecutorFactory.create().id, "default")


def enqueue(queue, priority=LOW):
    return echo.using(queue=queue, limit_key="k", priority=priority).enqueue().id


def taken(claimer, queue):
    return [run.id for run in claimer.claim(queue, 5).runs]


def test_a_higher_priority_of_another_queue_goes_first(claimer):
    enqueue("qa")
    urgent = enqueue("qb", HIGH)
    claims = claimer.claim("qa", 5)
    assert (claims.runs, claims.peer_at_work) == ([], True)
    assert taken(claimer, "qb") == [urgent]


def test_an_equal_priority_in_another_queue_does_not_go_first(claimer):
    first = enqueue("qa", HIGH)
    enqueue("qb", HIGH)
    assert taken(claimer, "qa") == [first]


def test_lower_priorities_use_the_capacity_that_the_urgent_runs_leave(claimer):
    Limit.objects.set("k", max_running=3)
    low = [enqueue("qa") for _ in range(5)]
    enqueue("qb", HIGH)
    assert taken(claimer, "qa") == low[:2]


def test_capacity_kept_for_an_urgent_run_is_used_if_no_worker_claims_that_run_in_time(claimer, monkeypatch):
    low = enqueue("qa")
    enqueue("qb", HIGH)
    assert taken(claimer, "qa") == []
    monkeypatch.setattr(usage, "LONGEST_RESERVATION", 0.0)
    assert taken(claimer, "qa") == [low]


def test_a_queue_that_is_paused_is_not_waited_for(claimer):
    low = enqueue("qa")
    enqueue("qb", HIGH)
    Queue.objects.filter(pk="qb").pause()
    assert taken(claimer, "qa") == [low]
