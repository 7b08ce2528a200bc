"""Faults that the engine has had or could have. The simulation must find each of them."""

from __future__ import annotations

import pytest

from django_durable.runs import ownership
from django_durable.worker.services import poller
from django_durable.workflows.calls import events
from django_durable.workflows.runtime import fencing
from django_durable.workflows.runtime.context import enclosing_workflow, step_number
from tests.mutants import in_every_statement, in_python, in_sql


class Untracked(dict):
    def __setitem__(self, key, value) -> None:
        pass


def fenced_only_in_steps(do):
    number = step_number() or enclosing_workflow().numbering.last
    return fencing.guarded(lambda: do(number))


MUTANTS = {
    "hole": in_python(ownership, "_tracked", Untracked()),
    "stays-pending": in_python(poller, "adopt_stray_runs", lambda *_: []),
    "unfenced-progress": in_python(events, "fenced", fenced_only_in_steps),
    "lost-wake-up": in_sql("lock_run_before_wait", "FOR UPDATE", ""),
    "no-token-check": in_every_statement(" AND owned.claim_token = s.token", ""),
}


def break_engine(name: str) -> None:
    """Break the engine for the life of this process."""
    MUTANTS[name](pytest.MonkeyPatch())
