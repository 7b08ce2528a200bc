"""Statements use their indexes even if the statistics are missing or show a nearly empty table."""

from uuid import uuid4

import pytest
from django.db import connection, transaction

from django_durable.claims.identity import WorkerIdentity
from django_durable.core.run import Completed, Fence
from django_durable.database import sql, statements
from django_durable.runs.batch import MixedBatch
from django_durable.runs.ownership import Witnesses
from django_durable.runs.writes import Ending, Receipt
from django_durable.worker.services.maintenance import MaintenanceTimer
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("runs", [0, 1, 20])
@pytest.mark.usefixtures("new_tables")
def test_writing_outcomes_uses_the_primary_key_index_even_in_a_small_table(runs):
    echo.enqueue_many([((1,), {})] * runs)
    endings = [Ending(Fence(f"run{number}", uuid4()), Completed("1")) for number in range(200)]
    plans = {}
    with connection.cursor() as cursor:
        cursor.execute("VACUUM (FULL, ANALYZE) durable_workflow_status")
        for name, params in MixedBatch(list(map(Receipt, endings)), Witnesses(), waits=False).statements:
            with transaction.atomic():
                cursor.execute(sql.load("set_plans_and_timeouts"))
                if sql.PlannerSetting.NO_SORTS in sql.load_planner(name):
                    cursor.execute(sql.load("set_sorts_forbidden"))
                cursor.execute(f"EXPLAIN {sql.load(name)}", params)
                plans[name] = "\n".join(line for (line,) in cursor.fetchall())
    for plan in plans.values():
        assert "durable_workflow_status_pkey" in plan, plan
        assert "durable_created" not in plan, plan
    assert "Tid Scan" in plans["update_outcomes"]


@pytest.mark.django_db(transaction=True)
@pytest.mark.usefixtures("new_tables")
def test_a_claim_reads_only_the_runs_that_it_takes_before_the_table_is_analyzed(execute):
    echo.enqueue_many([((1,), {})] * 10_000)
    claim = {
        "queue": "default",
        "slots": 5,
        "alone": True,
        **WorkerIdentity.load(uuid4(), "default").new_claim(),
    }
    read = "SELECT pg_stat_get_xact_tuples_returned('durable_line'::regclass)"
    connection.close()  # and with it the plans of other tests
    with transaction.atomic():
        for _ in range(3):
            assert len(statements.fetch("update_claimed_from_front", claim, "default")) == 5
        [(entries,)] = execute(read)
    assert entries < 100


@pytest.mark.django_db(transaction=True)
@pytest.mark.usefixtures("new_tables")
def test_finding_the_next_due_run_reads_few_index_entries_even_before_the_table_is_analyzed(execute):
    echo.using(delay=3600).enqueue_many([((1,), {})] * 3000)
    connection.close()
    with transaction.atomic():
        assert MaintenanceTimer("default").next_due().promotion > 0
        [(entries,)] = execute("SELECT pg_stat_get_xact_tuples_returned('durable_due'::regclass)")
    assert 0 < entries < 10
