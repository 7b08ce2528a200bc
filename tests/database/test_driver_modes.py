"""The package works in the modes of psycopg that allow only one statement per query."""

from contextlib import nullcontext

import psycopg
import pytest
from django.db import connection, transaction

from django_durable.testing import drain
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db(transaction=True)


def test_runs_work_with_a_server_side_binding_cursor_factory(monkeypatch):
    monkeypatch.setitem(connection.settings_dict["OPTIONS"], "cursor_factory", psycopg.Cursor)
    connection.close()
    try:
        run = echo.enqueue(1)
        drain()
        assert run.result() == 1
    finally:
        connection.close()


@pytest.mark.parametrize("block", [nullcontext, transaction.atomic])
def test_runs_can_be_enqueued_in_psycopg_pipeline_mode(block):
    connection.ensure_connection()
    with block(), connection.connection.pipeline():
        connection.connection.execute("SELECT 1")
        runs = [echo.enqueue(1), *echo.enqueue_many([((2,), {}), ((3,), {})])]
    drain()
    assert [run.result() for run in runs] == [1, 2, 3]
