"""A worker warns and adjusts its options when too few connections are available."""

import textwrap

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import connections

from django_durable import step, workflow
from django_durable.worker.options import WorkerOptions
from django_durable.worker.startup import (
    MIN_CONNECTIONS,
    MIN_CONNECTIONS_TO_LISTEN,
    count_connections,
    fit_to_connections,
)

pytestmark = pytest.mark.django_db
OPTIONS = WorkerOptions(using="default", slots=4)


@pytest.fixture
def pool(monkeypatch):
    def limit(pool: object) -> None:
        monkeypatch.setitem(connections.settings["default"].setdefault("OPTIONS", {}), "pool", pool)

    return limit


def test_worker_options_are_unchanged_if_the_database_has_enough_connections(caplog):
    assert fit_to_connections(OPTIONS) == OPTIONS
    assert caplog.records == []


def test_a_pool_that_is_too_small_logs_how_many_connections_are_missing(pool, caplog):
    pool({"max_size": MIN_CONNECTIONS_TO_LISTEN})
    assert fit_to_connections(OPTIONS) == OPTIONS
    (record,) = caplog.records
    needed = count_connections(OPTIONS)
    assert (record.event, record.needed, record.available) == (
        "few_connections",
        needed,
        MIN_CONNECTIONS_TO_LISTEN,
    )
    assert f"{needed - MIN_CONNECTIONS_TO_LISTEN} are missing" in record.message


def test_a_worker_does_not_listen_for_notifications_with_a_connection_pool_of_the_default_size(pool):
    pool(True)
    assert fit_to_connections(OPTIONS).listens is False


def test_a_pool_that_leaves_no_connection_for_a_run_is_refused(pool):
    pool({"min_size": 1, "max_size": MIN_CONNECTIONS - 1})
    with pytest.raises(
        ImproperlyConfigured,
        match=f"at least {MIN_CONNECTIONS} connections .* {MIN_CONNECTIONS - 1} are available",
    ):
        fit_to_connections(OPTIONS)


def test_count_connections_adds_a_connection_per_slot_once_an_isolated_step_is_declared(monkeypatch):
    declared: set[str] = set()
    for module in ("declarations.registry", "worker.startup"):
        monkeypatch.setattr(f"django_durable.{module}.isolated_steps", declared)

    @workflow
    async def awaits():
        pass

    assert count_connections(OPTIONS) == 4 + 4 + 8
    step(isolated=True)(textwrap.dedent)
    assert count_connections(OPTIONS) == 4 + 2 * (4 + 8)
