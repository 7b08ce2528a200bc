"""Repeated statements are prepared, and still work when their plans are lost or expire."""

import gc
import re
import time
import weakref
from collections.abc import Iterator
from contextlib import closing, contextmanager, nullcontext
from functools import partial
from typing import Any
from uuid import uuid4

import pytest
from django.db import DatabaseError, connection, transaction
from django.test.utils import CaptureQueriesContext

from django_durable.claims.claimer import Claimer
from django_durable.database import retry, sql, statements
from django_durable.database.locks import short_lock_waits
from django_durable.database.prepared import (
    LIFETIME,
    LONG_LIFETIME,
    Prepared,
    get_plans,
)
from django_durable.database.statements import raw_transaction
from django_durable.models import Limit, Queue
from tests.benchmarks.data_sets import LOAD_READY
from tests.support.mutants import in_sql
from tests.support.plan_budgets import EXPECTED
from tests.support.plans import BIG
from tests.support.sent_statements import SETTINGS, texts
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow

PLANNING = ("plan_cache_mode", "enable_seqscan", "jit")


@pytest.fixture
def clock(monkeypatch) -> list[float]:
    """Time that stands still, on a connection that nothing was sent on."""
    connection.close()
    now = [time.monotonic() // 1]  # Sums of whole numbers have no rounding errors.
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    return now


def kept() -> dict[str, tuple[int, int]]:
    """What the session prepared, and how often each ran on a plan for any parameters, and on its own."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT name, generic_plans, custom_plans FROM pg_prepared_statements")
        found = {name.removeprefix("durable_"): (general, own) for name, general, own in cursor.fetchall()}
    return {name: runs for name, runs in found.items() if not name.startswith(SETTINGS)}


def planning() -> list[str]:
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT {', '.join(f'current_setting({name!r})' for name in PLANNING)}")
        return list(cursor.fetchone())


def run(statement: str) -> None:
    with connection.cursor() as cursor:
        cursor.execute(statement)


def limits_of(queue: str) -> list[tuple[Any, ...]]:
    return statements.fetch("select_queue_limits", {"queue": queue}, "default")


@pytest.mark.django_db(transaction=True)
class TestPlansAreKept:
    def test_a_statement_is_prepared_only_when_it_is_sent_again(self, clock):
        Queue.objects.create(name="mail", concurrency=3)
        assert [limits_of(name)[0][0] for name in ("mail", "mail", "mail")] == [3, 3, 3]
        assert kept() == {"select_queue_limits_0": (2, 0)}
        assert limits_of("none") == []

    def test_a_statement_is_prepared_again_after_its_plan_expires(self, clock):
        limits_of("mail"), limits_of("mail"), limits_of("mail")
        clock[0] += LONG_LIFETIME
        limits_of("mail")
        assert kept() == {"select_queue_limits_0": (1, 0)}

    def test_a_connection_with_plans_prepares_only_a_common_statement_at_its_first_use(self, clock):
        limits_of("mail"), limits_of("mail")
        echo.enqueue(1)
        statements.fetch("select_snapshot", {}, "default")
        assert kept().keys() == {"select_queue_limits_0", "insert_run_0"}

    @pytest.mark.parametrize("scope", ["SESSION", "LOCAL"])
    def test_planner_settings_are_restored_after_each_statement(self, clock, scope):
        with transaction.atomic(), connection.cursor() as cursor:
            before = planning()
            limits_of("mail"), limits_of("mail")
            assert planning() == before
            for name, value in zip(PLANNING, ("force_custom_plan", "off", "off"), strict=True):
                cursor.execute(f"SET {scope} {name} = {value}")
            limits_of("mail")
            assert planning() == ["force_custom_plan", "off", "off"]
            assert kept() == {"select_queue_limits_0": (2, 0)}
            transaction.set_rollback(True)
        limits_of("mail")
        assert planning() == before

    def test_a_repeated_statement_is_prepared_even_in_a_read_only_transaction(self, clock):
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute("SET TRANSACTION READ ONLY")
            limits_of("mail"), limits_of("mail")
        assert kept() == {"select_queue_limits_0": (1, 0)}

    def test_only_frequently_used_statements_keep_their_plans_past_the_normal_lifetime(self, clock):
        for _ in range(4):
            echo.enqueue(1)
            statements.fetch("select_snapshot", {}, "default")
            clock[0] += LIFETIME
        assert {name: sum(uses) for name, uses in kept().items()} == {"insert_run_0": 3}

    def test_an_enqueue_is_a_single_statement_that_changes_no_setting(self, clock):
        with transaction.atomic(), CaptureQueriesContext(connection) as sent:
            for _ in range(3):
                echo.enqueue(1)
        assert ["INSERT" in text and "set_config" not in text for text in texts(sent)] == [True] * 3

    @pytest.mark.parametrize("server_side_binding", [False, True])
    def test_statements_that_are_sent_together_run_at_read_committed(self, monkeypatch, server_side_binding):
        in_sql("select_time", "clock_timestamp()", "current_setting('transaction_isolation')")(monkeypatch)
        monkeypatch.setitem(connection.settings_dict["OPTIONS"], "server_side_binding", server_side_binding)
        connection.close()
        with closing(connection):
            run("SET default_transaction_isolation = serializable")
            for _ in range(3):
                assert (
                    statements.fetch_all([("select_time", {})] * 2, "default") == [[("read committed",)]] * 2
                )

    def test_a_claim_changes_the_postgres_planner_settings_once_and_restores_them(self, clock):
        Queue.objects.set("default", concurrency=5)
        echo.enqueue(1)
        claimer, before = Claimer(uuid4(), "default"), planning()
        claimer.queues_with_work(["default"])
        with CaptureQueriesContext(connection) as sent:
            assert claimer.claim("default", 1).runs
            limits_of("mail")
        assert sum("force_generic_plan" in text for text in texts(sent)) == 2 < len(sent)
        assert planning() == before

    def test_plans_do_not_keep_a_closed_connection_in_memory(self, clock):
        limits_of("mail"), limits_of("mail")
        closed = weakref.ref(connection.connection)
        connection.close()
        gc.collect()
        assert closed() is None

    def test_a_prepared_statement_survives_a_rollback(self, clock):
        with transaction.atomic():
            limits_of("mail"), limits_of("mail")
            transaction.set_rollback(True)
        assert limits_of("mail") == []
        assert kept() == {"select_queue_limits_0": (2, 0)}

    def test_statements_that_are_sent_together_each_get_their_own_rows(self, clock):
        Queue.objects.create(name="mail")
        Limit.objects.create(key="k", max_running=2)
        asked = [
            ("select_limited_keys", {"most": 5}),
            ("insert_starts", {"buckets": ["b"]}),
            ("select_queue_limits", {"queue": "mail"}),
        ]
        for _ in range(3):
            keys, nothing, queue = statements.fetch_all(asked, "default")
            assert (keys, nothing, len(queue)) == ([("k",)], [], 1)

    def test_a_prepared_statement_returns_the_number_of_changed_rows(self, clock):
        for buckets in (["a", "b"], ["c"], ["d", "e", "f"]):
            assert statements.change("insert_starts", {"buckets": buckets}, "default") == len(buckets)


@pytest.mark.django_db(transaction=True)
class TestLostPlans:
    @pytest.mark.parametrize("lose", ["DEALLOCATE ALL", "DISCARD ALL"])
    @pytest.mark.parametrize("age", [0, LONG_LIFETIME])
    def test_a_statement_outside_a_transaction_is_sent_again_if_its_plan_is_lost(self, clock, lose, age):
        limits_of("mail"), limits_of("mail")
        run(lose)
        clock[0] += age
        assert [limits_of("mail") for _ in range(4)] == [[], [], [], []]
        assert kept() == {"select_queue_limits_1": (2, 0)}

    @pytest.mark.parametrize("age", [0, LONG_LIFETIME])
    def test_a_deallocated_statement_fails_one_transaction_and_is_then_prepared_again(self, clock, age):
        limits_of("mail"), limits_of("mail")
        run("DEALLOCATE ALL")
        clock[0] += age
        with pytest.raises(DatabaseError, match="durable_"), transaction.atomic():
            limits_of("mail"), limits_of("mail")
        assert [limits_of("mail") for _ in range(3)] == [[], [], []]
        assert kept() == {"select_queue_limits_1": (2, 0)}

    def test_a_schema_change_fails_one_transaction_and_discards_the_stale_plans(self, clock):
        limits_of("mail"), limits_of("mail")
        run("ALTER TABLE durable_queue ALTER concurrency TYPE bigint")
        try:
            with pytest.raises(DatabaseError, match="cached plan"), transaction.atomic():
                limits_of("mail")
            assert [limits_of("mail") for _ in range(3)] == [[], [], []]
            assert kept() == {"select_queue_limits_1": (2, 0)}
        finally:
            run("ALTER TABLE durable_queue ALTER concurrency TYPE integer")
        assert limits_of("mail") == []

    def test_a_new_connection_starts_without_prepared_statements(self, clock):
        limits_of("mail"), limits_of("mail")
        connection.close()
        assert limits_of("mail") == []
        assert kept() == {}

    def test_an_aborted_transaction_neither_prepares_nor_deallocates_statements(self, clock):
        limits_of("mail"), limits_of("mail"), statements.fetch("select_snapshot", {}, "default")
        clock[0] += LONG_LIFETIME
        with transaction.atomic():
            with pytest.raises(DatabaseError, match="no_such_table"):
                run("SELECT FROM no_such_table")
            for name in ("select_queue_limits", "select_snapshot", "select_snapshot"):
                with pytest.raises(DatabaseError, match="aborted"):
                    statements.fetch(name, {"queue": "mail"}, "default")
            transaction.set_rollback(True)
        assert [limits_of("mail") for _ in range(3)] == [[], [], []]
        assert kept() == {"select_queue_limits_0": (3, 0)}

    def test_a_prepared_statement_gets_another_name_if_its_name_is_in_use(self, clock):
        limits_of("mail")
        run("PREPARE durable_select_queue_limits_0 AS SELECT 1")
        assert [limits_of("mail") for _ in range(3)] == [[], [], []]
        assert kept()["select_queue_limits_1"] == (1, 0)


@contextmanager
def locked(table: str, seconds: float = 20) -> Iterator[None]:
    """Lock a table as a migration would, until the block ends or the time is up."""
    with closing(connection.copy()) as other, other.cursor() as cursor:
        cursor.execute(f"SET idle_in_transaction_session_timeout = '{seconds}s'; BEGIN; LOCK {table}")
        yield


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("earlier_uses", [0, 1, 2], ids=["as text", "being prepared", "prepared"])
class TestLockedTables:
    def test_the_statement_timeout_applies(self, clock, monkeypatch, earlier_uses):
        monkeypatch.setattr(retry, "STATEMENT_TIMEOUT", 200)
        for _ in range(earlier_uses):
            limits_of("mail")
        timeout = pytest.raises(DatabaseError, match="statement timeout")
        with locked("durable_queue"), timeout, retry.bounded_transaction("default"):
            limits_of("mail")

    def test_a_short_lock_wait_ends_and_later_transactions_succeed(self, clock, earlier_uses):
        def ask():
            with transaction.atomic(), short_lock_waits("default"):
                asked = [("select_limited_keys", {"most": 5}), ("select_queue_limits", {"queue": "mail"})]
                return statements.fetch_all(asked, "default")

        for _ in range(earlier_uses):
            ask()
        with locked("durable_queue"):
            for _ in range(2):
                with pytest.raises(DatabaseError, match="lock timeout"):
                    ask()
        assert [ask() for _ in range(3)] == [[[], []]] * 3
        assert kept().keys() == {"select_limited_keys_0", "select_queue_limits_0"}

    @pytest.mark.parametrize("block", [nullcontext, transaction.atomic, partial(raw_transaction, "default")])
    def test_the_projects_short_lock_timeout_is_raised_and_restored(self, clock, earlier_uses, block):
        with closing(connection):
            run("SET lock_timeout = '10ms'")
            for _ in range(earlier_uses):
                limits_of("mail")
            with locked("durable_queue", seconds=0.2), block():
                assert limits_of("mail") == []
            with connection.cursor() as cursor:
                cursor.execute("SHOW lock_timeout")
                assert cursor.fetchone() == ("10ms",)

    def test_an_enqueue_keeps_the_projects_lock_timeout(self, clock, earlier_uses):
        with closing(connection):
            for _ in range(earlier_uses):
                echo.enqueue(1)
            run("SET lock_timeout = '10ms'")
            with (
                locked("durable_workflow_status", seconds=5),
                pytest.raises(DatabaseError, match="lock timeout"),
            ):
                echo.enqueue(1)


@pytest.mark.django_db(transaction=True)
def test_a_timeout_just_after_a_statement_was_prepared_does_not_fail_the_next_transaction(clock, monkeypatch):
    limits_of("mail")
    monkeypatch.setattr(retry, "STATEMENT_TIMEOUT", 200)
    timeout = pytest.raises(DatabaseError, match="statement timeout")
    with timeout, retry.bounded_transaction("default"), monkeypatch.context() as slow:
        # The settings are restored after PREPARE, in the same query.
        in_sql("set_plans_as_before", "AS before)", "AS before FROM pg_sleep(20))")(slow)
        limits_of("mail")
    with transaction.atomic():
        assert limits_of("mail") == []


@pytest.mark.django_db(transaction=True)
def test_nothing_is_prepared_if_the_backend_pid_differs_from_the_one_reported_on_connecting(
    clock, monkeypatch
):
    in_sql("select_server_process", "pg_backend_pid()", "pg_backend_pid() + 1")(monkeypatch)
    assert [limits_of("mail") for _ in range(3)] == [[], [], []]
    assert kept() == {}


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize(
    ("pool", "keeps"), [({"reset": lambda raw: None}, False), ({"min_size": 1}, True), (True, True)]
)
def test_nothing_is_prepared_where_a_pool_resets_its_sessions(clock, monkeypatch, pool, keeps):
    connection.ensure_connection()
    with monkeypatch.context() as pooled:
        pooled.setitem(connection.settings_dict, "OPTIONS", {"pool": pool})
        get_plans(connection)
    assert [limits_of("mail") for _ in range(3)] == [[], [], []]
    assert kept() == ({"select_queue_limits_0": (2, 0)} if keeps else {})


@pytest.mark.django_db(transaction=True)
@pytest.mark.usefixtures("new_tables")
def test_a_plan_that_was_made_on_empty_tables_scans_no_whole_table():
    run(f"VACUUM ANALYZE {', '.join(BIG)}")
    read = {name: tables_read(name) for name in EXPECTED}
    assert {name: tables for name, tables in read.items() if tables} == {}


@pytest.mark.django_db(transaction=True)
@pytest.mark.usefixtures("new_tables")
def test_the_claim_query_avoids_a_table_scan_even_if_the_steps_table_was_analyzed_while_empty():
    run(LOAD_READY.format(n=10_000, queue="default", key="NULL", partition="NULL", priority="0"))
    run("VACUUM ANALYZE durable_workflow_status, durable_step_output")
    assert tables_read("update_claimed_from_front") == []


def tables_read(name: str) -> list[str]:
    kept = Prepared.of("explained", sql.load(name))
    numbers = dict.fromkeys(EXPECTED[name].params)
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(f"{sql.load('set_plans_and_timeouts')}; {kept.make}")
        cursor.execute(f"EXPLAIN {kept.use}", numbers)
        plan = "\n".join(line for (line,) in cursor.fetchall())
        cursor.execute(kept.drop)
    tables = "|".join(BIG)
    whole_key = rf"(?:using|Index Scan on) (?:{tables})_pkey\b.*$(?!\n +Index Cond)"
    is_of_every_run = (
        name.startswith("update_claimed")
        or sql.PlannerSetting.LONG_LIVED in sql.load_planner(name)
        or name.endswith("without_waiting")
    )
    scans = re.findall(whole_key, plan, re.MULTILINE) if is_of_every_run else []
    return scans + re.findall(rf"Seq Scan on (?:{tables})", plan)


def test_no_plan_name_exceeds_the_identifier_length_of_postgres():
    assert [name for name in sql.statements() if len(f"durable_{name}_{10**9}") > 63] == []


@pytest.mark.django_db
def test_jit_is_disabled_whenever_sorts_are_disabled():
    """A plan with a forbidden sort looks so expensive that compiling it would take the server a second."""
    with connection.cursor() as cursor:
        cursor.execute("SET LOCAL jit = on")
        cursor.execute(sql.load("set_plans_without_sorts"))
        cursor.execute("SELECT current_setting('enable_sort'), current_setting('jit')")
        assert cursor.fetchone() == ("off", "off")
        cursor.execute(sql.load("set_plans_as_before"))
        cursor.execute("SELECT current_setting('enable_sort'), current_setting('jit')")
        assert cursor.fetchone() == ("on", "on")
