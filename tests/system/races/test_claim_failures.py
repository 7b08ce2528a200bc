"""A failed claim changes nothing, and the next claim notices changes to the queue."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from django.db import IntegrityError, OperationalError, connection, transaction

from django_durable import Status
from django_durable.claims.claimer import Claimer
from django_durable.core.run import Run
from django_durable.models import Limit, Queue, RateStart, WorkflowStatus
from django_durable.signals import transition
from tests.factories import LimitFactory, QueueFactory
from tests.support.queue_world import HERE, Row, load_rows
from tests.system.races.stage import empty_tables

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def claimer(transactional_db) -> Claimer:
    empty_tables()
    load_rows(Row(f"w{seq}", seq, key="k", partition="p") for seq in range(1, 5))
    return Claimer(uuid4(), "default")


def ids(claimer: Claimer, slots: int = 2) -> list[str]:
    return [run.id for run in claimer.claim(HERE, slots).runs]


@contextmanager
def failing_at(number: int) -> Iterator[list[str]]:
    """Let the round trip of this number fail after it ran, but without its COMMIT."""
    sent: list[str] = []

    def fail(execute: Any, text: str, *rest: Any) -> Any:
        sent.append(text)
        answer = execute(text.replace("COMMIT\n", "") if len(sent) == number else text, *rest)
        if len(sent) == number:
            raise OperationalError("the connection is lost")
        return answer

    with connection.execute_wrapper(fail):
        yield sent


def test_a_claim_that_fails_at_any_statement_keeps_no_runs_or_locks(claimer):
    QueueFactory(name=HERE, partition_concurrency=2, rate_limit=9, rate_period=timedelta(minutes=1))
    LimitFactory(key="k", max_running=3)
    taken: list[str] = []
    failures = 0
    while not taken:
        failures += 1
        with failing_at(failures), suppress(OperationalError):
            taken = ids(claimer)
            break
        assert not WorkflowStatus.objects.exclude(status=Status.ENQUEUED).exists()
        assert not RateStart.objects.exists()
    assert taken == ["w1", "w2"]
    assert failures > 3


@pytest.mark.parametrize("limits", [{}, {"rate_limit": 9, "rate_period": timedelta(minutes=1)}])
def test_a_receiver_that_raises_for_one_run_rolls_back_only_the_claim_of_that_run(claimer, caplog, limits):
    QueueFactory(name=HERE, **limits)

    def refuse(run: Any, **_: Any) -> None:
        Limit.objects.create(key=run.id, max_running=1)
        if run.id == "w1":
            raise ValueError("not this one")

    transition.connect(refuse, sender=Run)
    try:
        assert ids(claimer, 3) == ["w2", "w3"]
        assert ids(claimer, 3) == ["w4"]
    finally:
        transition.disconnect(refuse, sender=Run)
    refused = WorkflowStatus.objects.get(pk="w1")
    assert (refused.status, refused.claims, refused.claim_seq) == (Status.DELAYED, 0, None)
    assert set(Limit.objects.values_list("key", flat=True)) == {"w2", "w3", "w4"}
    assert RateStart.objects.count() == (3 if limits else 0)
    (record,) = caplog.records
    assert "w1" in record.getMessage()
    assert isinstance(record.exc_info[1].__cause__, ValueError)


def by_orm() -> None:
    Limit.objects.create(key="taken", max_running=1)


def by_sql() -> None:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO durable_limit (key, max_running) VALUES ('taken', 1)")


@pytest.mark.parametrize("fail", [by_orm, by_sql])
def test_claiming_a_run_is_rolled_back_if_a_signal_receiver_swallows_a_database_error(claimer, fail, caplog):
    QueueFactory(name=HERE)
    LimitFactory(key="taken", max_running=1)

    def swallow(run: Any, **_: Any) -> None:
        if run.id == "w1":
            with suppress(IntegrityError):
                fail()

    transition.connect(swallow, sender=Run)
    try:
        assert ids(claimer) == ["w2"]
    finally:
        transition.disconnect(swallow, sender=Run)
    assert "swallowed" in caplog.text
    assert ids(claimer) == ["w3", "w4"]


def test_a_receiver_can_catch_a_database_error_from_its_own_atomic_block(claimer):
    QueueFactory(name=HERE)
    LimitFactory(key="taken", max_running=1)

    def swallow(**_: Any) -> None:
        with suppress(IntegrityError), transaction.atomic():
            by_orm()

    transition.connect(swallow)
    try:
        assert ids(claimer) == ["w1", "w2"]
    finally:
        transition.disconnect(swallow)
    assert WorkflowStatus.objects.filter(status=Status.PENDING).count() == 2


CHANGES = {
    "paused": ({"paused_at": "2026-01-01T00:00:00Z"}, []),
    "limited": ({"concurrency": 2}, ["w2"]),
    "limited by partition": ({"partition_concurrency": 2}, ["w2"]),
    "limited in each worker": ({"worker_concurrency": 3}, ["w2", "w3"]),
    "rated": ({"rate_limit": 1, "rate_period": timedelta(minutes=1)}, ["w2"]),
    "fair": ({"fair": True}, ["w2", "w3"]),
}


@pytest.mark.parametrize(("change", "expected"), CHANGES.values(), ids=CHANGES)
def test_the_next_claim_notices_that_a_queue_was_paused_limited_or_made_fair(claimer, change, expected):
    QueueFactory(name=HERE)
    assert ids(claimer, slots=1) == ["w1"]
    Queue.objects.filter(name=HERE).update(**change)
    assert ids(claimer) == expected


@pytest.mark.parametrize(("change", "expected"), CHANGES.values(), ids=CHANGES)
def test_the_next_claim_notices_that_a_queue_is_no_longer_paused_limited_or_fair(claimer, change, expected):
    QueueFactory(name=HERE, **change)
    claimer.claim(HERE, 1)
    Queue.objects.filter(name=HERE).update(**{name: False if name == "fair" else None for name in change})
    taken = 0 if change.get("paused_at") else 1
    assert ids(claimer, slots=4) == [f"w{seq}" for seq in range(1 + taken, 5)]


def test_a_new_limit_on_a_key_applies_from_the_next_claim(claimer):
    QueueFactory(name=HERE)
    assert ids(claimer, slots=1) == ["w1"]
    LimitFactory(key="k", max_running=2)
    assert ids(claimer) == ["w2"]
    Limit.objects.all().delete()
    assert ids(claimer) == ["w3", "w4"]
