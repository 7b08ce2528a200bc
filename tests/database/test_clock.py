"""The database's clock is the source of time, and is queried at most once a second."""

from datetime import UTC, datetime

import pytest

from django_durable import sleep, workflow
from django_durable.database import clock, statements
from django_durable.testing import drain, shift
from tests.support.still_clock import StillClock


@pytest.fixture(autouse=True)
def forgotten(monkeypatch):
    monkeypatch.setattr(clock, "_readings", {})


@pytest.fixture(autouse=True)
def here(monkeypatch):
    return StillClock(monkeypatch, "database.clock")


def asked(monkeypatch):
    """The looks at the database's clock from here on."""
    looks = []
    fetch = statements.fetch
    monkeypatch.setattr(statements, "fetch", lambda name, *rest: looks.append(name) or fetch(name, *rest))
    return looks


def test_now_returns_the_time_of_the_database(db, here, monkeypatch):
    here.now = 1000.0
    monkeypatch.setattr(statements, "fetch", lambda *_: [(datetime(2030, 1, 1, tzinfo=UTC),)])
    assert 0 <= clock.now("default") - datetime(2030, 1, 1, tzinfo=UTC).timestamp() < 1


def test_the_database_clock_is_queried_at_most_once_per_second(db, monkeypatch):
    looks = asked(monkeypatch)
    told = [clock.now("default") for _ in range(100)]
    assert looks == ["select_time"]
    assert told == sorted(told)


def test_the_database_clock_is_read_again_after_a_second(db, here, monkeypatch):
    looks = asked(monkeypatch)
    clock.now("default")
    here.now += clock.CACHE_SECONDS + 0.1
    clock.now("default")
    assert len(looks) == 2


def test_the_shift_test_helper_ends_a_sleep_despite_clock_drift(db, monkeypatch):
    monkeypatch.setattr(clock, "now", lambda using: clock.read(using) + 60)

    @workflow
    def sleeps():
        sleep(3600)

    run = sleeps.enqueue()
    drain()
    shift(3600)
    drain()
    assert run.status == "SUCCESS"
