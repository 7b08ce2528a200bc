"""When reading a queue behind positions is tried, and when that is given up again."""

from __future__ import annotations

import time
from uuid import uuid4

import pytest

from django_durable.claims import cursors
from django_durable.claims.claimer import Claimer
from django_durable.claims.cursors import BACKOFF_IF_NO_GAIN, SLOW_READ, SLOW_READS, CursorChoice
from django_durable.models import Queue
from tests.testapp.workflows import echo

SLOW, QUICK = SLOW_READ * 2, SLOW_READ / 2


@pytest.fixture
def clock(monkeypatch) -> list[float]:
    now = [100.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    return now


@pytest.fixture
def engaged(settings, clock) -> CursorChoice:
    settings.DURABLE = {"CURSORS": "auto"}
    choice = CursorChoice()
    for extra in range(SLOW_READS):
        assert not choice.includes("q")
        choice.record_front_read("q", SLOW + extra)
    return choice


def test_slow_claims_turn_cursors_on_even_if_polls_are_quick(settings, clock):
    settings.DURABLE = {"CURSORS": "auto"}
    choice = CursorChoice()
    for _ in range(SLOW_READS):
        assert not choice.includes("q")
        choice.record_front_read("q", QUICK, "poll")
        choice.record_front_read("q", SLOW)
    assert choice.includes("q")


def test_consecutive_slow_reads_turn_cursors_on_and_a_quick_read_resets_the_count(settings, clock):
    settings.DURABLE = {"CURSORS": "auto"}
    choice = CursorChoice()
    for seconds in [SLOW] * (SLOW_READS - 1) + [QUICK] + [SLOW] * (SLOW_READS - 1):
        choice.record_front_read("q", seconds)
    assert not choice.includes("q")
    choice.record_front_read("q", SLOW)
    assert choice.includes("q")


def test_an_occasional_slow_read_does_not_turn_cursors_off(engaged):
    for seconds in [SLOW * 99, SLOW, SLOW * 99, SLOW]:
        assert not engaged.record_cursor_read("q", seconds)
    assert engaged.includes("q")


def test_cursors_that_are_slower_than_front_reads_are_turned_off_for_a_while(engaged, clock):
    found = [engaged.record_cursor_read("q", SLOW * 1.01) for _ in range(SLOW_READS)]
    assert found == [False] * (SLOW_READS - 1) + [True]
    for _ in range(SLOW_READS):
        engaged.record_front_read("q", SLOW)
    assert not engaged.includes("q")
    clock[0] += BACKOFF_IF_NO_GAIN
    for _ in range(SLOW_READS):
        engaged.record_front_read("q", SLOW)
    assert engaged.includes("q")


@pytest.mark.parametrize("are_too_many", [False, True])
def test_cursors_that_were_slower_come_back_as_soon_as_dead_rows_make_them_faster(engaged, are_too_many):
    for _ in range(SLOW_READS):
        engaged.record_cursor_read("q", SLOW * 1.01)
    if are_too_many:
        engaged.back_off("q")
    for _ in range(SLOW_READS):
        assert not engaged.includes("q")
        engaged.record_front_read("q", SLOW * 2)
    assert engaged.includes("q") is not are_too_many


def test_cursor_reads_are_compared_with_the_time_of_poll_and_claim_together(settings, clock):
    settings.DURABLE = {"CURSORS": "auto"}
    choice = CursorChoice()
    for _ in range(SLOW_READS):
        choice.record_front_read("q", SLOW, "poll")
        choice.record_front_read("q", SLOW)
    assert not any(choice.record_cursor_read("q", SLOW * 1.5) for _ in range(SLOW_READS))


def test_one_slow_poll_does_not_excuse_claims_that_are_slower_with_cursors(settings, clock):
    settings.DURABLE = {"CURSORS": "auto"}
    choice = CursorChoice()
    choice.record_front_read("q", SLOW * 10, "poll")
    for _ in range(SLOW_READS):
        choice.record_front_read("q", SLOW)
    for _ in range(SLOW_READS):
        assert choice.is_undecided("q")
        choice.record_cursor_read("q", SLOW * 1.5)
    assert not choice.includes("q")
    assert not choice.is_undecided("q")


def test_the_setting_always_keeps_cursors_however_slow_they_are(settings, clock):
    settings.DURABLE = {"CURSORS": "always"}
    choice = CursorChoice()
    assert not any(choice.record_cursor_read("q", 99.0) for _ in range(SLOW_READS))
    assert choice.includes("q")
    choice.back_off("q")
    assert not choice.includes("q")


def test_the_setting_never_keeps_cursors_off_however_slow_reads_are(settings, clock):
    settings.DURABLE = {"CURSORS": "never"}
    choice = CursorChoice()
    for _ in range(SLOW_READS):
        choice.record_front_read("q", SLOW)
    assert not choice.includes("q")


def test_a_quick_full_pass_ends_cursors_until_reads_become_clearly_slower(engaged, clock):
    assert engaged.record_full_pass("q", QUICK)
    clock[0] += BACKOFF_IF_NO_GAIN
    for _ in range(SLOW_READS):
        engaged.record_front_read("q", SLOW)
    assert not engaged.includes("q")
    for _ in range(SLOW_READS):
        engaged.record_front_read("q", SLOW * 2)
    assert engaged.includes("q")


def test_cursors_stay_where_reads_were_slower_than_planning_and_the_network_explain(settings, clock):
    settings.DURABLE = {"CURSORS": "auto"}
    choice = CursorChoice()
    for _ in range(SLOW_READS):
        choice.record_front_read("q", 2 * cursors.OVERHEAD)
    assert not choice.record_full_pass("q", QUICK)


def test_a_slow_full_pass_keeps_cursors(engaged):
    assert not engaged.record_full_pass("q", SLOW)
    assert engaged.includes("q")


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize(
    ("fair", "is_quick", "keeps"), [(False, True, False), (False, False, True), (True, True, True)]
)
def test_slow_reads_get_cursors_only_where_these_have_something_to_skip(monkeypatch, fair, is_quick, keeps):
    monkeypatch.setattr(cursors, "OVERHEAD", 100.0)
    monkeypatch.setattr(cursors, "SLOW_READ", 60.0 if is_quick else 0.0)
    Queue.objects.set("default", fair=fair)
    run, claimer = echo.enqueue(1), Claimer(uuid4(), "default")
    for _ in range(SLOW_READS):
        claimer.cursors.choice.record_front_read("default", 99.0)

    assert [each.id for each in claimer.claim("default", 1).runs] == [run.id]
    assert claimer.cursors.is_used_for("default") is keeps
