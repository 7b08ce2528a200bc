"""The random histories of OldestInFlight notice each rule that is broken on purpose."""

from __future__ import annotations

import pytest

from django_durable.claims.usage import OldestInFlight
from tests.claims.test_claim_numbers import HISTORIES, History


def looks_at_numbers_alone(self, last, under_way):
    right_look(self, last, frozenset())


def takes_open_claims_for_over(self, last, under_way):
    right_look(self, last, under_way)
    self._over = last


def overlooks_a_sequence_set_back(self, last, under_way):
    right_look(self, max(last, self._last), under_way)


def goes_past_what_it_found(self, bucket, first):
    right_note(self, bucket, None)


def trusts_the_lowest_number_it_found(self, bucket, first):
    """What is in flight above the last number that is over may not be the lowest that will be seen there."""
    right_note(self, bucket, first)
    self._oldest[bucket] = first or self._oldest[bucket]


def looks_who_is_open_first(self):
    """What was drawn between the two looks is then taken for over."""
    under_way = {claim for claim, rows in self.open.items() if rows}
    self.draw()
    self.oldest.record_poll(self.last, under_way)


right_look, right_note = OldestInFlight.record_poll, OldestInFlight.record

MUTANTS = [
    (OldestInFlight, "record_poll", looks_at_numbers_alone),
    (OldestInFlight, "record_poll", takes_open_claims_for_over),
    (OldestInFlight, "record_poll", overlooks_a_sequence_set_back),
    (OldestInFlight, "record", goes_past_what_it_found),
    (OldestInFlight, "record", trusts_the_lowest_number_it_found),
    (History, "look", looks_who_is_open_first),
]


@pytest.mark.parametrize(("owner", "name", "wrong"), MUTANTS, ids=[wrong.__name__ for *_, wrong in MUTANTS])
def test_a_broken_rule_is_noticed(owner, name, wrong, monkeypatch):
    monkeypatch.setattr(owner, name, wrong)
    assert any(History(seed).run() for seed in range(HISTORIES))
