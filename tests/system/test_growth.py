"""The work of erase(), the deep health check and a dry run of fork grows no faster than their input."""

from contextlib import contextmanager
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import connection, transaction
from django.db.models.sql import compiler

from django_durable import control, get_event, wait_first, workflow
from django_durable.database import sql, statements
from django_durable.erasure import erase
from django_durable.health.invariants import violations
from django_durable.testing import drain
from tests.testapp.models import Customer, Order
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("new_tables"), pytest.mark.rotating]

BUFFERS = "SELECT sum(pg_stat_get_xact_blocks_fetched(oid))::bigint FROM pg_class WHERE relname ~ '^durable_'"


def count_buffers(function):
    """Count the buffers that a function uses in the test's transaction."""
    (before,) = connection.connection.execute(BUFFERS).fetchone()
    function()
    (after,) = connection.connection.execute(BUFFERS).fetchone()
    return after - before


@contextmanager
def record_rows(monkeypatch):
    """Collect the rows that querysets fetch in the block."""
    rows, iterate = [], compiler.cursor_iter

    def record(*args):
        for chunk in iterate(*args):
            rows.extend(chunk)
            yield chunk

    with monkeypatch.context() as patch:
        patch.setattr(compiler, "cursor_iter", record)
        yield rows


def test_erase_fetches_no_rows_of_runs_that_have_nothing_to_do_with_the_person(monkeypatch):
    other = Order.objects.create(pk=10**6, customer=Customer.objects.create())
    later = [echo.using(delay=60).enqueue().id for _ in range(2)]
    awaits_runs = workflow(name="awaits_runs")(lambda: wait_first(*later))
    awaits_event = workflow(name="awaits_event")(lambda: get_event(later[0], "key", timeout=60))
    counts = []
    for more in (100, 900):
        awaits_runs.enqueue()
        awaits_event.enqueue()
        drain()
        echo.using(delay=60, about=other).enqueue_many([(([other, other.customer],), {})] * more)
        person = Customer.objects.create()
        echo.using(delay=60, about=person).enqueue(Order.objects.create(customer=person))
        with record_rows(monkeypatch) as rows:
            erase(person)
        assert person.pk is None
        counts.append(len(rows))
    assert counts[0] == counts[1]


def count_rows(node):
    """Count the rows that the nodes of a plan have handled, even those that needed no buffers."""
    return node["Actual Rows"] * node["Actual Loops"] + sum(map(count_rows, node.get("Plans", ())))


@pytest.mark.slow
def test_the_deep_check_of_tables_without_statistics_is_linear_in_the_ordered_runs(monkeypatch):
    def explain_and_send(script, using):
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute(sql.load("set_plans_and_timeouts"))
            for name, params in script:
                cursor.execute(f"EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) {sql.load(name)}", params)
                counts[-1] += count_rows(cursor.fetchone()[0][0]["Plan"])
            transaction.set_rollback(True)
        return send(script, using)

    counts, send = [], statements.send
    for more in (1000, 9000):
        echo.using(limit_key="account", ordered=True).enqueue_many([((), {})] * more)
        counts.append(0)
        with monkeypatch.context() as patch:
            patch.setattr(statements, "send", explain_and_send)
            assert violations("default") == []
    assert counts[1] < 15 * counts[0]
    assert connection.connection.execute("SHOW enable_nestloop").fetchone() == ("on",)


@pytest.mark.slow
def test_a_dry_run_of_fork_is_linear_in_a_failed_chain():
    @workflow
    def descend(depth):
        return descend(depth - 1) if depth else 1 / 0

    def try_fork():
        call_command("durable_runs", "fork", "--status", "failed", "--dry-run", stdout=output)

    counts, output = [], StringIO()
    for size in (10, 100):
        control.delete(control.list_workflows(limit=None))
        descend.enqueue(size - 1)
        drain()
        counts.append(count_buffers(try_fork))
        assert f"{size} would be forked" in output.getvalue()
    assert counts[1] < 20 * counts[0]
