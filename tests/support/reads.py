"""Measures how much queries read, and creates the dead rows that make them read more."""

from collections.abc import Iterator
from contextlib import closing, contextmanager

from django.db import connection

from django_durable.claims import cursors
from django_durable.models import WorkflowStatus
from tests.benchmarks.pinned import hold_snapshot
from tests.support.waiting import until
from tests.system.races.stage import statement_names
from tests.testapp.workflows import echo

ROWS_READ = """
SELECT relname, pg_stat_get_tuples_returned(oid) + pg_stat_get_xact_tuples_returned(oid)
FROM pg_class WHERE relname LIKE 'durable%'
"""


def count_buffers() -> int:
    """Count the buffers of all tables and indexes except the catalogs, which other sessions read too."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_stat_force_next_flush()")
        cursor.execute(
            "SELECT sum(heap_blks_hit + heap_blks_read + coalesce(idx_blks_hit + idx_blks_read, 0))::bigint "
            "FROM pg_statio_user_tables"
        )
        return cursor.fetchone()[0]


@contextmanager
def old_horizon(dead_rows: int = 5) -> Iterator[None]:
    """Hold a snapshot as a report does, without writing anything."""
    with closing(connection.copy()) as report, connection.cursor() as cursor:
        hold_snapshot(report)
        for _ in range(cursors.OLD_HORIZON):
            cursor.execute("SELECT pg_current_xact_id()")
        WorkflowStatus.objects.filter(id__in=[echo.enqueue(0).id for _ in range(dead_rows)]).delete()
        until(lambda: count_dead_rows() >= dead_rows, 30)
        yield


def count_dead_rows() -> int:
    """Ask in a new session, because ANALYZE leaves out the rows that its own session has yet to report."""
    with closing(connection.copy()) as other, other.cursor() as cursor:
        cursor.execute("ANALYZE durable_workflow_status")
        cursor.execute("SELECT pg_stat_get_dead_tuples('durable_workflow_status'::regclass)")
        return cursor.fetchone()[0]


@contextmanager
def record_reads():
    """Collect (rows, table or index, query) for the queries of the block."""
    reads = []

    def record(execute, text, *rest):
        if "durable" not in text:
            return execute(text, *rest)
        before = dict(connection.connection.execute(ROWS_READ))
        result = execute(text, *rest)
        for name, rows in connection.connection.execute(ROWS_READ):
            if rows > before[name]:
                reads.append((rows - before[name], name, " ".join(statement_names(text))[-300:]))
        return result

    with connection.execute_wrapper(record):
        yield reads
