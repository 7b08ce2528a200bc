"""What a worker says, and leaves out, where it cannot have all the connections that it needs."""

from __future__ import annotations

import textwrap

import pytest
from django.db import connections

from django_durable import step, workflow
from django_durable.worker.budget import (
    LEAST,
    WITH_NOTICES,
    TooFewConnections,
    connections_needed,
    within_budget,
)
from django_durable.worker.options import WorkerOptions

pytestmark = pytest.mark.django_db
OPTIONS = WorkerOptions(using="default", slots=4)


@pytest.fixture
def pool(monkeypatch):
    def limit(pool: object) -> None:
        monkeypatch.setitem(connections.settings["default"].setdefault("OPTIONS", {}), "pool", pool)

    return limit


def test_enough_connections_leave_the_options_unchanged_and_log_nothing(caplog):
    assert within_budget(OPTIONS) == OPTIONS
    assert caplog.records == []


def test_a_pool_that_is_too_small_is_named_with_what_is_missing(pool, caplog):
    pool({"max_size": WITH_NOTICES})
    assert within_budget(OPTIONS) == OPTIONS
    (record,) = caplog.records
    needed = connections_needed(OPTIONS)
    assert (record.event, record.needed, record.available) == ("few_connections", needed, WITH_NOTICES)
    assert f"{needed - WITH_NOTICES} are missing" in record.message


def test_a_pool_of_the_default_size_turns_listening_off(pool):
    pool(True)
    assert within_budget(OPTIONS).listens is False


def test_a_pool_that_leaves_no_connection_for_a_run_is_refused(pool):
    pool({"min_size": 1, "max_size": LEAST - 1})
    with pytest.raises(TooFewConnections, match=f"at least {LEAST} connections .* {LEAST - 1} are available"):
        within_budget(OPTIONS)


def test_the_processes_of_isolated_steps_are_counted_once_such_a_step_is_declared(monkeypatch):
    declared: set[str] = set()
    for module in ("registry", "worker.budget"):
        monkeypatch.setattr(f"django_durable.{module}.isolated_steps", declared)

    @workflow
    async def awaits():
        pass

    assert connections_needed(OPTIONS) == 4 + 4 + 8
    step(isolated=True)(textwrap.dedent)
    assert connections_needed(OPTIONS) == 4 + 2 * (4 + 8)
