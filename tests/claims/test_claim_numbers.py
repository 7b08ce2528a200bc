"""Counting from the oldest claim number never misses a run that counts toward a limit."""

import random

import pytest

from django_durable.claims.numbers import FROM_START, ClaimNumbers, OldestInFlight

pytestmark = pytest.mark.slow

BUCKETS = "abc"
HISTORIES = 400
LENGTH = 120


class History:
    """One process that counts, and claims of others, which draw numbers and commit them in any order."""

    def __init__(self, seed: int) -> None:
        self.dice = random.Random(seed)
        self.numbers = ClaimNumbers("default")
        self.last = 0
        self.claims = 0
        self.open: dict[str, list[tuple[str, int]]] = {}  # by claim: the bucket and number of each row marked
        self.in_flight: list[tuple[str, int]] = []
        self.missed = 0

    def run(self) -> int:
        """How many runs in flight no count saw."""
        steps = [self.begin, self.draw, self.draw, self.commit, self.roll_back, self.end, self.end, self.look]
        for _ in range(LENGTH):
            self.dice.choice([*steps, self.count, self.count, self.count])()
            if self.dice.random() < 0.01:
                self.restore()
        return self.missed

    def begin(self) -> None:
        self.claims += 1
        self.open[f"claim {self.claims}"] = []

    def draw(self) -> None:
        if self.open:
            self.last += 1
            self._any_claim().append((self.dice.choice(BUCKETS), self.last))

    def commit(self) -> None:
        self.in_flight += self._leave()

    def roll_back(self) -> None:
        self._leave()

    def end(self) -> None:
        """The oldest more often than others, or nothing would ever be left behind."""
        if self.in_flight:
            self.in_flight.sort(key=lambda row: row[1])
            self.in_flight.pop(self.dice.choice([0, 0, self.dice.randrange(len(self.in_flight))]))

    def look(self) -> None:
        last = self.last
        self.dice.choice([self.draw, self.commit, self.begin])()
        self.numbers.apply_poll([[(last,)], [(claim,) for claim, rows in self.open.items() if rows]])

    def count(self) -> None:
        bucket = self.dice.choice(BUCKETS)
        numbers = [number for of_bucket, number in self.in_flight if of_bucket == bucket]
        found = [number for number in numbers if number >= self.numbers.oldest.get(bucket)]
        self.missed += len(numbers) - len(found)
        self.numbers.oldest.record(bucket, min(found, default=None))

    def restore(self) -> None:
        """From a backup: the sequence goes on from a lower number."""
        self.last, self.open, self.in_flight = self.dice.randint(0, max(self.last - 1, 0)), {}, []
        self.look()

    def _any_claim(self) -> list[tuple[str, int]]:
        return self.open[self.dice.choice(list(self.open))]

    def _leave(self) -> list[tuple[str, int]]:
        return self.open.pop(self.dice.choice(list(self.open))) if self.open else []


def test_counting_active_runs_from_the_cached_oldest_claim_misses_none():
    for seed in range(HISTORIES):
        assert History(seed).run() == 0, seed


def test_the_cached_oldest_claim_advances_when_no_claim_is_in_progress():
    oldest = OldestInFlight()
    oldest.record_poll(100, frozenset())
    oldest.record("a", None)
    oldest.record("b", 70)
    assert (oldest.get("a"), oldest.get("b"), oldest.get("c")) == (101, 70, FROM_START)


def test_the_cached_oldest_claim_advances_even_if_some_claim_is_always_in_progress():
    """One of a busy fleet is always under way; it is enough that those of the look before are over."""
    oldest = OldestInFlight()
    for look in range(1, 10):
        oldest.record_poll(look * 10, {f"claim {look}"})
        oldest.record("a", None)
    assert oldest.get("a") == 81


def test_the_cached_oldest_claim_does_not_advance_past_an_uncommitted_claim():
    oldest = OldestInFlight()
    oldest.record_poll(10, frozenset())
    for look in range(2, 10):
        oldest.record_poll(look * 10, {"claim"})
        oldest.record("a", None)
    assert oldest.get("a") == 11


def test_the_cache_of_oldest_claim_numbers_is_cleared_when_it_is_full(monkeypatch):
    monkeypatch.setattr("django_durable.claims.numbers.MAX_BUCKETS", 3)
    oldest = OldestInFlight()
    oldest.record_poll(10, frozenset())
    for bucket in "abcd":
        oldest.record(bucket, None)
    assert [oldest.get(bucket) for bucket in "abcd"] == [FROM_START] * 3 + [11]
