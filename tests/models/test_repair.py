"""`migrate` and a starting worker repair the sequences and transaction ids of a restored database."""

from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import psycopg
import pytest
from django.core.management import CommandError, call_command
from django.db import IntegrityError, connection, transaction

from django_durable import Status, health, recv, send, workflow
from django_durable.models import Message, Queue, WorkflowStatus
from django_durable.models.repair import repair_database
from django_durable.testing import drain
from django_durable.worker.options import WorkerOptions
from django_durable.worker.signals import StopRequests
from django_durable.worker.worker import Worker
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.rotating]


def migrate():
    call_command("migrate", verbosity=0)


def burst():
    call_command("run_queues", "--burst")


def start_without_checks():
    """Start a worker as `run_queues` does if the database is down at first."""
    Worker(WorkerOptions(using="default", burst=True), StopRequests()).run()


def list_lags():
    return [problem for problem in health.problems(deep=True) if "sequence" in problem]


@pytest.fixture(autouse=True)
def restart_sequences(execute):
    def restart():
        for (name,) in execute("SELECT sequencename FROM pg_sequences WHERE sequencename ~ '^durable'"):
            execute(f"ALTER SEQUENCE {name} RESTART")

    restart()
    yield restart
    restart()


@pytest.fixture
def collect():
    @workflow
    def collect():
        recv("closed")
        return [recv(), recv()]

    return collect


@pytest.mark.slow
@pytest.mark.parametrize("repair", [migrate, burst, start_without_checks])
def test_messages_keep_their_order_after_the_sequences_of_a_restored_database_are_repaired(
    repair, collect, restart_sequences
):
    run = collect.enqueue()
    send(run.id, "before")
    drain()
    restart_sequences()
    assert len(list_lags()) == 3  # positions, claims and messages
    repair()
    assert list_lags() == []
    send(run.id, "after")
    send(run.id, None, "closed")
    drain()
    assert run.result(timeout=0) == ["before", "after"]


def test_send_fails_on_a_primary_key_collision_instead_of_dropping_the_message_as_a_duplicate(
    collect, restart_sequences, execute
):
    run = collect.enqueue()
    for number in range(20):
        send(run.id, number)
    restart_sequences()
    with pytest.raises(IntegrityError):
        send(run.id, "new", idempotency_key="new")
    with pytest.raises(IntegrityError):
        execute("SELECT durable_send(%s, '1')", run.id)

    @workflow
    def notify():
        send(run.id, "new")

    sender = notify.enqueue()
    drain()
    assert sender.status == Status.ERROR
    assert Message.objects.count() == 20


@pytest.mark.parametrize("kind", ["queued", "waiting", "waiting without a slot", "delayed in order"])
def test_a_reset_sequence_is_repaired_even_after_many_more_runs_were_enqueued(kind, collect, execute):
    Queue.objects.update(waiting_holds_slot=kind == "waiting")
    execute("SELECT setval('durable_line_seq', 5000)")
    options = {"delay": 60, "limit_key": "account", "ordered": True} if kind == "delayed in order" else {}
    collect.using(**options).enqueue()
    if kind != "queued":
        drain()
    execute("SELECT setval('durable_line_seq', 1)")
    echo.using(priority=-1).enqueue_many([((), {})] * 300)
    repair_database("default")
    assert echo.enqueue().record.seq > 5001


def test_a_reset_sequence_is_detected_and_repaired_even_after_more_ordered_runs_were_enqueued(
    restart_sequences, execute
):
    echo.enqueue()
    execute("SELECT setval('durable_line_seq', 5000)")
    echo.using(delay=60, limit_key="account", ordered=True).enqueue()
    drain()
    restart_sequences()
    echo.using(limit_key="other", ordered=True).enqueue_many([((), {})] * 300)
    assert list_lags()
    repair_database("default")
    assert list_lags() == []


@pytest.mark.parametrize("is_called", [True, False])
def test_repair_database_never_moves_a_sequence_back(is_called, execute):
    echo.enqueue()
    execute("SELECT setval('durable_line_seq', %s, %s)", 10**12, is_called)
    repair_database("default")
    assert echo.enqueue().record.seq >= 10**12


@pytest.mark.slow
def test_a_sequence_keeps_increasing_during_concurrent_repairs(execute):
    def repair():
        try:
            repair_database("default")
        finally:
            connection.close()

    execute("SELECT setval('durable_line_seq', 100000)")
    echo.enqueue()
    execute("SELECT setval('durable_line_seq', 1)")
    drawn = []
    with ThreadPoolExecutor() as pool, psycopg.connect(**connection.get_connection_params()) as application:
        repairs = [pool.submit(repair) for _ in range(4)]
        while not all(each.done() for each in repairs):
            drawn += application.execute("SELECT nextval('durable_line_seq')").fetchone()
    assert [each.exception() for each in repairs] == [None] * 4
    assert drawn == sorted(set(drawn))
    assert list_lags() == []


def test_repair_database_replaces_only_the_transaction_ids_that_came_from_another_server(execute):
    own = echo.enqueue().record
    echo.enqueue_many([((), {})] * 1100)
    WorkflowStatus.objects.exclude(pk=own.pk).update(enqueued_xid=10**12)
    with transaction.atomic():
        repair_database("default")
    assert not WorkflowStatus.objects.filter(enqueued_xid=10**12).exists()
    assert WorkflowStatus.objects.get(pk=own.pk).enqueued_xid == own.enqueued_xid


@pytest.fixture
def limited_role(execute):
    """A role with the privileges that the manual grants to workers."""
    role = f"worker_{uuid4().hex}"
    execute(f"CREATE ROLE {role}")
    execute(f"GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO {role}")
    execute(f"GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO {role}")
    yield role
    execute(f"RESET ROLE; DROP OWNED BY {role}; DROP ROLE {role}")


def test_a_role_can_call_durable_send_without_select_permission_on_the_message_table(
    collect, limited_role, execute
):
    run = collect.enqueue()
    execute(f"REVOKE SELECT ON durable_message FROM {limited_role}; SET ROLE {limited_role}")
    sent = [execute("SELECT durable_send(%s, '1', '', %s)", run.id, key) for key in (None, "once", "once")]
    assert sent == [[(True,)], [(True,)], [(False,)]]


@pytest.mark.slow
@pytest.mark.parametrize("command", [migrate, burst])
def test_a_database_role_that_may_not_repair_a_sequence_is_told_to_migrate_as_the_owner(
    command, restart_sequences, limited_role, execute
):
    echo.enqueue_many([((), {})] * 5)
    execute(f"SET ROLE {limited_role}")
    migrate()  # A healthy database needs no more privileges.
    execute("RESET ROLE")
    restart_sequences()
    execute(f"SET ROLE {limited_role}")
    with pytest.raises(CommandError, match=r"durable_line_seq.*migrate.*owner"):
        command()


@pytest.mark.slow
@pytest.mark.parametrize("is_analyzed", [True, False])
def test_repair_reads_few_rows_of_a_large_database_that_needs_no_repair(is_analyzed, new_tables, execute):
    for options in ({}, {"delay": 3600}, {"limit_key": "account", "ordered": True}):
        echo.using(**options).enqueue_many([((), {})] * 5000)
    if is_analyzed:
        execute("ANALYZE durable_workflow_status, durable_turn")
    rows_read = "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname ~ '^durable'"
    with transaction.atomic():
        [(before,)] = execute(rows_read)
        repair_database("default")
        [(after,)] = execute(rows_read)
    assert 0 < after - before < 1000
