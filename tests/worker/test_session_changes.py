"""A run never inherits a changed session, and a harmless statement does not cost a new connection."""

from __future__ import annotations

import pytest
from django.db import connection

from django_durable import step, workflow
from django_durable.worker.in_web_server import BackgroundWorker

CHANGES = [
    "/* report */ SET work_mem = '71MB'",
    "/* outer /* inner */ it's outer again */ SET work_mem = '71MB'",
    "-- it's a report\nSET work_mem = '71MB'",
    "SELECT 1; SET work_mem = '71MB'",
    "SELECT '--', $a$ ' $a$, E'\\'', 1 AS \"'\";set/**/work_mem = '71MB'",
    "SET LOCAL jit = off; SET SESSION work_mem = '71MB'",
    "SET local.flag = 'on'",
    "DO $$ BEGIN SET work_mem = '71MB'; END $$",
    "SELECT pg_catalog.\"set_config\"('work_mem', '71MB', false)",
    "SELECT 1 INTO TEMP left_over",
    "CREATE LOCAL TEMPORARY TABLE left_over ()",
    "CREATE /* a */ TEMP TABLE left_over ()",
    "CREATE TABLE pg_temp.left_over ()",
    "DECLARE left_over CURSOR WITH HOLD FOR SELECT 1",
    b"SET work_mem = '71MB'",
]
HARMLESS = [
    "SELECT 'SET work_mem = 1', 1 AS temp -- reset nothing",
    "/* tag */ UPDATE auth_group\nSET name = name /* tag */",
    "SELECT 1; SET  LOCAL work_mem = '71MB'",
]


@pytest.mark.django_db(transaction=True)
def test_a_connection_is_replaced_only_after_a_statement_that_changes_its_session(monkeypatch):
    monkeypatch.setitem(connection.settings_dict, "CONN_MAX_AGE", None)
    statements = [*CHANGES, *HARMLESS, "SELECT 1"]

    @step
    def send(index):
        with connection.cursor() as cursor:
            cursor.execute(statements[index])
        return connection.connection.info.backend_pid

    @workflow(name="report")
    def report(index):
        return send(index)

    runs = [report.enqueue(index) for index in range(len(statements))]
    worker = BackgroundWorker(slots=1)
    worker.start()
    try:
        backends = [run.result(timeout=60) for run in runs]
    finally:
        worker.stop()

    assert [statements[i] for i in range(len(runs) - 1) if backends[i] != backends[i + 1]] == CHANGES
