"""What earlier releases stored breaks no invariant."""

from __future__ import annotations

from django_durable.diagnostics.invariants import violations
from django_durable.testing import drain
from tests.releases.test_stored_runs import _opened, migrated  # noqa: F401


def test_stored_runs_break_no_invariant_before_or_after_they_continue():
    assert violations("default") == []
    drain()
    assert violations("default") == []
