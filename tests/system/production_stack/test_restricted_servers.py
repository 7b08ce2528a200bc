"""Workers and migrations cope with restricted database roles and with other open transactions."""

import psycopg
import pytest

from tests.support.projects import WORKFLOWS

pytestmark = pytest.mark.rotating


@pytest.fixture
def shop(postgres, project):
    """The project, migrated by a role that owns its database and has no other rights."""
    postgres.query("CREATE ROLE shop LOGIN")
    postgres.query("CREATE DATABASE shop OWNER shop")
    project.environment["DATABASE_URL"] = postgres.url("shop", "shop")
    project.write("app/workflows.py", WORKFLOWS)
    project.manage("migrate")
    return project


def test_a_worker_still_claims_runs_if_it_may_not_call_pg_control_checkpoint(postgres, shop):
    postgres.query("REVOKE EXECUTE ON FUNCTION pg_control_checkpoint() FROM PUBLIC", dbname="shop")
    postgres.query("SELECT durable_enqueue('app.nothing') FROM generate_series(1, 30)", dbname="shop")
    shop.write("settings.py", "DURABLE = {'CURSORS': 'always'}")

    output = shop.manage("run_queues", "--burst")

    statuses = postgres.query("SELECT DISTINCT status FROM durable_workflow_status", dbname="shop")
    assert statuses == [("SUCCESS",)]
    assert output.count("pg_control_checkpoint") == 1


def test_the_warning_about_missing_connections_accounts_for_those_used_by_other_roles(
    postgres, shop, cleanup
):
    postgres.query("ALTER DATABASE shop CONNECTION LIMIT 20")
    for _ in range(12):
        cleanup.enter_context(psycopg.connect(postgres.url("shop")))

    assert "missing" in shop.manage("run_queues", "--burst")


@pytest.mark.parametrize("migrated", [False])
def test_a_migration_that_timed_out_while_building_an_index_can_be_repeated(postgres, project):
    invalid = "SELECT count(*) FROM pg_index WHERE NOT indisvalid"
    project.manage("migrate", "durable", "0037")
    postgres.set("lock_timeout", "200ms")
    with psycopg.connect(postgres.url()) as report:
        report.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1")
        assert project.start("-m", "django", "migrate").wait() != 0
    assert postgres.value(invalid) == 1
    postgres.set("lock_timeout", "0")

    project.manage("migrate", "durable", "0038")
    assert postgres.value(invalid) == 0

    # As if the deploy had been stopped after the last index was finished.
    index = postgres.value("SELECT 'durable_wake_by_rank'::regclass::oid")
    project.manage("migrate", "durable", "0037", "--fake")
    project.manage("migrate")
    assert postgres.value("SELECT 'durable_wake_by_rank'::regclass::oid") == index


def test_a_worker_runs_without_access_to_server_start_time_and_session_views(postgres, shop):
    postgres.query("REVOKE EXECUTE ON FUNCTION pg_postmaster_start_time() FROM PUBLIC", dbname="shop")
    postgres.query("REVOKE SELECT ON pg_stat_activity, pg_locks FROM PUBLIC", dbname="shop")
    postgres.query("UPDATE durable_queue SET concurrency = 5", dbname="shop")
    postgres.query("SELECT durable_enqueue('app.nothing') FROM generate_series(1, 30)", dbname="shop")
    shop.write("settings.py", "DURABLE = {'CURSORS': 'always'}")

    assert "Traceback" not in shop.manage("run_queues", "--burst")

    statuses = postgres.query("SELECT DISTINCT status FROM durable_workflow_status", dbname="shop")
    assert statuses == [("SUCCESS",)]
