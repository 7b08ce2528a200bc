"""Under an old snapshot, the dead rows of a busy key don't slow down other keys. See ADR 0004."""

from __future__ import annotations

from contextlib import closing
from uuid import uuid4

import pytest
from django.db import connection, transaction

from django_durable import send
from django_durable.database import statements
from django_durable.maintenance.timers import pass_turns
from django_durable.models import Message, WorkflowStatus
from tests.benchmarks.pinned import END, hold_snapshot
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow]

USES = 50
# Neighbouring dead rows share a buffer, so a count of buffers would need far more uses to show them.
ENTRIES = "SELECT sum(pg_stat_get_xact_tuples_returned(oid))::int FROM pg_class WHERE relname ~ '^durable_'"


def fetch_value(query, params=None):
    with connection.cursor() as cursor:
        cursor.execute(query, params)
        return cursor.fetchone()[0]


def end(run):
    fetch_value(f"{END} WHERE id = %s RETURNING id", [run.id])


def take_turn(key):
    first_change = fetch_value("SELECT nextval('durable_line_seq')")
    run = echo.using(limit_key=key, ordered=True).enqueue(1)
    assert pass_turns("default", first_change=first_change)
    end(run)
    assert pass_turns("default", first_change=first_change)


def reuse_id(key):
    echo.using(deduplication_id=key).enqueue(1).cancel()


def receive(key):
    receiver = WorkflowStatus.objects.get().pk
    send(receiver, 1, topic=key)
    params = {"id": receiver, "topics": [key], "ended": None}
    [(_, message)] = statements.fetch("select_oldest_message", params, "default")
    Message.objects.filter(pk=message).update(consumed_step=1)


def wait_for_rate(key):
    call = {"key": key, "call": str(uuid4())}
    waiter = {**call, "workflow_id": None, "step": "step", "cost": 1, "due": 0.0, "gap": 0.0}
    statements.fetch("insert_waiter", waiter, "default")
    assert statements.fetch("select_first_waiters", {**call, "most": 10}, "default")
    statements.change("delete_waiter", call, "default")


def count_entries(use, key):
    with transaction.atomic():
        fetch_value("SELECT set_config('enable_seqscan', 'off', true)")  # The tables are tiny.
        before = fetch_value(ENTRIES)
        use(key)
        return fetch_value(ENTRIES) - before


@pytest.mark.parametrize(
    ("use", "entries_per_use"), [(take_turn, 5), (reuse_id, 2), (receive, 1), (wait_for_rate, 3)]
)
def test_only_a_busy_key_reads_its_dead_rows(use, entries_per_use):
    echo.enqueue(1)  # the receiver of the messages
    with closing(connection.copy()) as pin:
        hold_snapshot(pin)
        fresh = count_entries(use, "busy")
        for _ in range(USES - 1):
            use("busy")
        assert 0 < count_entries(use, "quiet") < fresh + USES / 2
        assert count_entries(use, "busy") < fresh + (entries_per_use + 0.5) * USES
