"""Generated ids sort by time, whatever the clock and the threads do."""

import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise

import pytest

from django_durable.core.validators import check_identifier
from django_durable.runs import ids
from django_durable.runs.ids import uuid7, uuid7s


@pytest.fixture(autouse=True)
def own_counter(monkeypatch):
    monkeypatch.setattr(ids, "_highest", [0])


def test_an_id_is_a_uuid_of_version_7():
    made = uuid.UUID(uuid7())
    assert (made.version, made.variant) == (7, uuid.RFC_4122)
    assert str(made) == check_identifier("workflow id", str(made))


def test_an_id_contains_its_creation_time():
    before = time.time_ns() // 1_000_000
    milliseconds = uuid.UUID(uuid7()).int >> 80
    assert before <= milliseconds <= time.time_ns() // 1_000_000


def test_an_id_has_sub_millisecond_precision(monkeypatch):
    monkeypatch.setattr(time, "time_ns", lambda: 10**18 + 500_000)
    assert uuid.UUID(uuid7()).int >> 64 & 0xFFF == ids.STEPS // 2


def test_ids_of_one_thread_increase():
    made = [uuid7() for _ in range(20_000)]
    assert all(earlier < later for earlier, later in pairwise(made))


def test_ids_increase_even_if_the_clock_stops_or_moves_back(monkeypatch):
    times = iter([10**18, 10**18, 10**18 - 3600 * 10**9, 10**18 + 1, 10**18 + 10**6])
    monkeypatch.setattr(time, "time_ns", lambda: next(times))
    made = [uuid7() for _ in range(5)]
    assert made == sorted(made)
    assert len({text[:18] for text in made}) == 5


def test_ids_stay_ordered_when_the_counter_overflows_within_a_millisecond(monkeypatch):
    monkeypatch.setattr(time, "time_ns", lambda: 10**18)
    made = [uuid7() for _ in range(ids.STEPS + 2)]
    assert made == sorted(made)
    assert {uuid.UUID(text).version for text in made} == {7}
    assert len({text[:13] for text in made}) == 2


def test_ids_from_different_threads_have_distinct_timestamps(monkeypatch):
    monkeypatch.setattr(time, "time_ns", lambda: 10**18)

    def many(_):
        return [uuid7() for _ in range(3000)]

    with ThreadPoolExecutor(4) as threads:
        made = list(threads.map(many, range(4)))
    for own in made:
        assert own == sorted(own)
    assert len({text[:18] for own in made for text in own}) == 12_000


@pytest.mark.parametrize("count", [0, 1, 100, 2345])
def test_ids_are_valid_and_ascending_whether_generated_in_bulk_or_one_at_a_time(count):
    made = [uuid7(), *uuid7s(count), uuid7()]
    assert (len(made), made) == (count + 2, sorted(set(made)))
    assert {(each.version, each.variant) for each in map(uuid.UUID, made)} == {(7, uuid.RFC_4122)}
    assert made == [str(uuid.UUID(each)) for each in made]
