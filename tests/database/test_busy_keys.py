"""While VACUUM is blocked, a heavily used key's dead rows don't slow down other keys. See docs/claim.md."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from uuid import uuid4

import pytest
from django.db import connection, connections, transaction

from django_durable import send
from django_durable.claims.in_flight import InFlight
from django_durable.claims.numbers import OldestInFlight
from django_durable.claims.rates import StartRequest, oldest_waiters, take_start
from django_durable.claims.usage import UsageCounter
from django_durable.database import statements
from django_durable.models import Message, WorkflowStatus
from django_durable.models.limit import Limit, RateWaiter
from django_durable.models.queue import Turn
from django_durable.planner.limits import QueueLimits
from django_durable.worker.maintenance.turns import OldestTurns, pass_turns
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


def take_turn(key, oldest):
    first_change = fetch_value("SELECT nextval('durable_line_seq')")
    run = echo.using(limit_key=key, ordered=True).enqueue(1)
    assert pass_turns("default", first_change=first_change, oldest=oldest)
    end(run)
    assert pass_turns("default", first_change=first_change, oldest=oldest)


def reuse_id(key):
    echo.using(deduplication_id=key).enqueue(1).cancel()


def receive(key):
    receiver = WorkflowStatus.objects.get().pk
    send(receiver, 1, topic=key)
    params = {"id": receiver, "topics": [key], "ended": None}
    [(_, message)] = statements.fetch("select_oldest_message", params, "default")
    Message.objects.filter(pk=message).update(consumed_step=1)


def wait_for_rate(key):
    request = StartRequest({key: 1}, "step", str(uuid4()), None)
    assert take_start(request, "default").due is not None
    RateWaiter.objects.filter(call=request.call).delete()
    in_flight = InFlight("default", QueueLimits(any_keys=True), uuid4(), OldestInFlight())
    UsageCounter(in_flight, 1, using="default").read([key], [])


def count_entries(use, key):
    with transaction.atomic():
        fetch_value("SELECT set_config('enable_seqscan', 'off', true)")  # The tables are tiny.
        before = fetch_value(ENTRIES)
        use(key)
        return fetch_value(ENTRIES) - before


@pytest.mark.parametrize(("use", "entries_per_use"), [(reuse_id, 2), (receive, 1)])
def test_dead_rows_of_a_heavily_used_key_do_not_slow_down_other_keys(use, entries_per_use):
    echo.enqueue(1)  # the receiver of the messages
    with closing(connection.copy()) as pin:
        hold_snapshot(pin)
        fresh = count_entries(use, "busy")
        for _ in range(USES - 1):
            use("busy")
        assert 0 < count_entries(use, "quiet") < fresh + USES / 2
        assert count_entries(use, "busy") < fresh + (entries_per_use + 0.5) * USES


def count_entries_after_many_uses(use, index):
    """Count from the server's statistics, because no bounds are kept inside a transaction."""

    def read():
        fetch_value("SELECT pg_stat_force_next_flush()")
        return fetch_value("SELECT idx_tup_read FROM pg_stat_user_indexes WHERE indexrelname = %s", [index])

    with closing(connection.copy()) as pin:
        hold_snapshot(pin)
        for _ in range(USES):
            use("busy")
        before = read()
        use("busy")
        return read() - before


@pytest.fixture
def oldest(monkeypatch):
    monkeypatch.setattr("django_durable.claims.numbers.POLL_INTERVAL", 0)
    return OldestTurns("default")


def test_queries_for_ordered_runs_skip_dead_index_entries(oldest):
    assert (
        0 < count_entries_after_many_uses(partial(take_turn, oldest=oldest), "durable_turn_order") < USES / 2
    )


def test_queries_for_steps_waiting_on_a_rate_limit_skip_dead_index_entries(settings, monkeypatch):
    settings.DURABLE = {"FULL_DISCOVERY_INTERVAL": 600}
    monkeypatch.setattr(oldest_waiters, "_expires", 0)
    Limit.objects.set("busy", rate_limit=1, rate_period=3600)
    take_start(StartRequest({"busy": 1}, "step", "first", None), "default")
    assert 0 < count_entries_after_many_uses(wait_for_rate, "durable_rate_waiter_line") < USES / 2


def test_an_ordered_run_that_commits_late_still_blocks_the_next_run_of_its_limit_key(oldest):
    ordered = echo.using(limit_key="busy", ordered=True)
    with ThreadPoolExecutor(1) as other:
        other.submit(transaction.set_autocommit, False).result()
        late = other.submit(ordered.enqueue, 1).result()
        for _ in range(4):
            take_turn("busy", oldest)
        other.submit(transaction.commit).result()
        other.submit(connections.close_all).result()
    pass_turns("default")
    following = ordered.enqueue(2)
    pass_turns("default", oldest=oldest)
    assert dict(Turn.objects.values_list("workflow_id", "state")) == {
        late.id: "current",
        following.id: "waiting",
    }
