"""Faults that the engine has had or could have. The simulation must find each of them."""

from __future__ import annotations

import pytest

from django_durable.runs import witnesses
from django_durable.worker import unanswered_claims
from django_durable.workflows import events, guarded_writes
from django_durable.workflows.context import enclosing_workflow
from django_durable.workflows.step_context import step_number
from tests.mutants import in_every_statement, in_python, in_sql


class Untracked(dict):
    def __setitem__(self, key, value) -> None:
        pass


def fenced_only_in_steps(do):
    number = step_number() or enclosing_workflow().numbering.last
    return guarded_writes.guarded(lambda: do(number))


MUTANTS = {
    "hole": in_python(witnesses, "_tracked", Untracked()),
    "stays-pending": in_python(unanswered_claims, "adopt_stray_runs", lambda *_: []),
    "unfenced-progress": in_python(events, "fenced", fenced_only_in_steps),
    "lost-wake-up": in_sql("lock_run_before_wait", "FOR UPDATE", ""),
    "no-token-check": in_every_statement(" AND owned.claim_token = s.token", ""),
}


def break_engine(name: str) -> None:
    """Break the engine for the life of this process."""
    MUTANTS[name](pytest.MonkeyPatch())
