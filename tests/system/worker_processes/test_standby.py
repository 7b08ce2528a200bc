"""Workers wait for a read-only database, such as a standby, to accept writes."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from django.db import connection

from django_durable import Status
from tests.support.waiting import until
from tests.support.workers import are_all, open_gate, terminate_backends
from tests.testapp.lifecycle_workflows import gated_books, six_steps
from tests.testapp.models import Ledger, Probe

pytestmark = pytest.mark.slow


@contextmanager
def nothing_can_be_written() -> Iterator[None]:
    """In sessions that are opened within the block, also once it is over; this one goes on as it is."""
    database = f"DATABASE {connection.ops.quote_name(connection.settings_dict['NAME'])}"
    with connection.cursor() as cursor:
        cursor.execute(f"ALTER {database} SET default_transaction_read_only = on")
        try:
            yield
        finally:
            cursor.execute(f"ALTER {database} RESET default_transaction_read_only")


def test_runs_in_progress_continue_once_the_database_accepts_writes_again(start):
    worker = start()
    gated_books.enqueue("g")
    until(lambda: Probe.objects.filter(ev="enter").exists())
    with nothing_can_be_written():
        terminate_backends(worker)
        worker.says("is read-only").says("lease was not renewed")
    open_gate("g")
    until(are_all(Status.SUCCESS))
    assert Ledger.objects.count() == 1
    assert worker.stop() == 0
    assert "Traceback" not in worker.lines


def test_a_worker_started_on_a_read_only_database_works_once_it_accepts_writes(start):
    with nothing_can_be_written():
        worker = start().says("is read-only")
    six_steps.enqueue()
    until(are_all(Status.SUCCESS))
    assert worker.stop() == 0
