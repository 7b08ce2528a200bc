"""With CURSORS "auto", a queue is read from cursors if that skips many dead rows or groups."""

from uuid import uuid4

import pytest

from django_durable.claims import cursors
from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue, WorkflowStatus
from tests.support.mutants import in_sql
from tests.support.reads import old_horizon
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def claimer(monkeypatch) -> Claimer:
    monkeypatch.setattr(cursors, "MANY_DEAD_ROWS", 5)
    return Claimer(uuid4(), "default")


def uses_cursors(claimer: Claimer) -> bool:
    """Poll for a new run and claim it."""
    run = echo.enqueue(1)
    assert claimer.queues_with_work(["default"]) == ["default"]
    assert [each.id for each in claimer.claim("default", 1).runs] == [run.id]
    return claimer.cursors.is_used_for("default")


def test_cursors_are_used_while_vacuum_is_blocked_and_for_a_while_afterwards(claimer):
    with old_horizon():
        assert uses_cursors(claimer)
    assert uses_cursors(claimer)


def test_cursors_are_dropped_once_vacuum_has_had_time_to_catch_up(claimer, monkeypatch):
    monkeypatch.setattr(cursors, "KEEP_FOR", 0.0)
    with old_horizon():
        assert uses_cursors(claimer)
        assert uses_cursors(claimer)
    in_sql("select_vacuum_lag", "age(a.backend_xmin)", "0")(monkeypatch)  # Other tests may share the server.
    assert not uses_cursors(claimer)


def test_cursors_are_not_used_if_vacuum_is_blocked_but_dead_rows_are_few(claimer, monkeypatch):
    monkeypatch.setattr(cursors, "MANY_DEAD_ROWS", 10**9)
    with old_horizon():
        assert not uses_cursors(claimer)


def test_setting_cursors_to_never_disables_them(claimer, settings):
    settings.DURABLE = {"CURSORS": "never"}
    with old_horizon():
        assert not uses_cursors(claimer)


def test_a_queue_that_has_never_had_work_gets_no_cursors(claimer):
    Queue.objects.set("idle")
    with old_horizon():
        echo.enqueue(1)
        for _ in range(2):
            assert claimer.queues_with_work(["default", "idle"]) == ["default"]
    assert claimer.cursors.is_used_for("default")
    assert not claimer.cursors.is_used_for("idle")


@pytest.mark.parametrize("groups", [5, 50])
def test_cursors_are_turned_on_when_a_claim_has_to_scan_many_limit_keys(claimer, monkeypatch, groups):
    monkeypatch.setattr(cursors, "MANY_GROUPS", 10)
    Limit.objects.set("blocked", max_running=1)
    echo.using(limit_key="blocked").enqueue_many([((0,), {})] * 30)
    assert claimer.claim("default", 1).runs
    free = [echo.using(limit_key=f"k{number}").enqueue(0).id for number in range(groups)]

    assert [run.id for _ in range(3) for run in claimer.claim("default", 1).runs] == free[:3]
    assert claimer.cursors.is_used_for("default") == (groups == 50)


def test_a_fair_queue_does_not_turn_on_cursors_just_because_it_has_many_partitions(claimer, monkeypatch):
    monkeypatch.setattr(cursors, "MANY_GROUPS", 10)
    Queue.objects.set("default", fair=True)
    for number in range(200):
        echo.using(partition_key=f"p{number % 20}").enqueue(0)

    for _ in range(15):
        runs = claimer.claim("default", 4).runs
        assert len(runs) == 4
        assert not claimer.cursors.is_used_for("default")
        WorkflowStatus.objects.filter(id__in=[run.id for run in runs]).delete()


def test_cursors_are_not_used_if_the_vacuum_lag_cannot_be_read(claimer, monkeypatch, caplog):
    in_sql("select_vacuum_lag", "pg_replication_slots", "missing")(monkeypatch)
    with old_horizon():
        assert not uses_cursors(claimer)
        assert not uses_cursors(claimer)
    assert caplog.text.count("Cannot use cursors") == 1
