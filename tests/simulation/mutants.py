"""Faults that the engine has had or could have. The simulation must find each of them."""

from __future__ import annotations

import pytest

from django_durable.database import statements
from django_durable.runs.ownership import Witnesses
from django_durable.worker.services import poller
from django_durable.workflows.calls import events
from django_durable.workflows.calls.base import build_change, write_unrecorded
from django_durable.workflows.runtime.context import current
from tests.mutants import in_python, in_sql


def fenced_only_in_steps(context, statement, params, topic):
    if current() is None:
        return write_unrecorded(context, statement, params, topic)
    params = build_change(context, context.numbering.last, None, statement, params).params
    return statements.fetch(statement, {**params, "id": context.run.id}, context.using)


MUTANTS = {
    "hole": in_python(Witnesses, "find", lambda *_: {}),
    "stays-pending": in_python(poller, "adopt_stray_runs", lambda *_: []),
    "unfenced-progress": in_python(events, "write_unrecorded", fenced_only_in_steps),
    "lost-wake-up": in_sql("lock_waits", "FOR UPDATE SKIP LOCKED", ""),
    "no-token-check": in_sql("insert_steps_alone", " AND owned.claim_token = s.token", ""),
}


def break_engine(name: str) -> None:
    """Break the engine for the life of this process."""
    MUTANTS[name](pytest.MonkeyPatch())
