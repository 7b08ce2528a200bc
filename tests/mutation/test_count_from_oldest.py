"""The random histories of counts notice each rule that is broken on purpose."""

from __future__ import annotations

import pytest

from django_durable.claims import usage
from tests.claims.test_count_from_oldest import missed
from tests.mutants import Mutant, in_sql

pytestmark = pytest.mark.django_db(transaction=True)

MUTANTS = [
    Mutant("open claims are seen", in_sql("select_open_claims", "RowExclusiveLock", "ShareLock")),
    Mutant(
        "what was not counted is not known",
        in_sql("select_capacity_of_limits", "capacity.counts_runs", "true"),
    ),
    Mutant("the lowest number counts", in_sql("select_capacity_of_limits", "capacity.first", "NULL::bigint")),
    Mutant(
        "the lowest of a queue counts", in_sql("select_running_count", "min(w.claim_seq)", "max(w.claim_seq)")
    ),
    Mutant(
        "the lowest of all groups counts",
        in_sql("select_running_by_group", "min(w.claim_seq)", "max(w.claim_seq)"),
    ),
]


@pytest.mark.parametrize("mutant", MUTANTS, ids=lambda mutant: mutant.rule)
def test_a_broken_rule_is_noticed(mutant, monkeypatch):
    monkeypatch.setattr(usage, "POLL_INTERVAL", 0.0)
    mutant.break_it(monkeypatch)
    assert missed(range(200))
