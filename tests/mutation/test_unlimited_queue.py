"""The tests of claims in one statement notice each rule that is broken on purpose."""

from __future__ import annotations

import pytest
from django.db.models.functions import Now
from django.test import override_settings

from django_durable.models import Queue
from tests.claims import test_unlimited_queue as claims
from tests.mutants import in_sql

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.mark.parametrize(
    ("test", "old", "new"),
    [
        (
            claims.test_a_claim_finds_free_rows_even_if_peers_hold_more_rows_than_it_has_slots,
            "(SELECT count(*) FROM free) = least(",
            "0 <= least(",
        ),
        (
            claims.test_rows_that_peers_hold_leave_their_slots_to_the_next_and_keep_their_place,
            "FROM seen\nLEFT JOIN",
            "FROM seen\nJOIN",
        ),
    ],
    ids=["all or none", "what is seen is told"],
)
def test_a_broken_rule_is_noticed(test, old, new, monkeypatch):
    in_sql("update_claimed_after_cursor", old, new)(monkeypatch)
    with override_settings(DURABLE={"CURSORS": "always"}), pytest.raises(AssertionError):
        test(claims.Poll("update_claimed_after_cursor"))


def test_a_claim_that_ignores_a_new_pause_is_noticed(monkeypatch):
    in_sql("update_claimed_from_front", "q.paused_at IS NULL", "true")(monkeypatch)
    test = claims.test_a_claim_respects_a_pause_or_limit_that_was_set_after_the_poll
    with override_settings(DURABLE={"CURSORS": "never"}), pytest.raises(AssertionError):
        test(claims.Poll("update_claimed_from_front"), lambda: Queue.objects.update(paused_at=Now()), 0)
