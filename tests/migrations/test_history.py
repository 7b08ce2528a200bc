"""The migrations can be applied, reversed and applied again."""

from datetime import timedelta

import psycopg
import pytest

from example_project.database import database
from tests.releases.old_code import PREVIOUS

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

ENQUEUE = "from tests.testapp.workflows import echo; echo.using(id='elsewhere').enqueue()"
RUN_AND_DELAY = """
from datetime import UTC, datetime
from django_durable.testing import drain
from tests.testapp.workflows import echo
echo.using(id="late", run_at=datetime(2100, 1, 1, tzinfo=UTC)).enqueue()
echo.using(id="soon", delay=60).enqueue()
due = echo.using(expires_in=60).enqueue("due")
drain()
print(repr(due.result()), due.record.completed_at)
"""
IS_WAITING = (
    "SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND locktype = 'relation'), pg_sleep(0.01)"
)
ROWS = "SELECT (SELECT count(*) FROM durable_workflow_status), (SELECT count(*) FROM durable_step_output)"
INSERT_RUN = """
INSERT INTO durable_workflow_status
    (id, name, status, queue, priority, attempt, max_attempts, claims, created_at, updated_at, completed_at,
     input, serialization, attributes, headers, awaited)
VALUES ('a', 'a', 'SUCCESS', 'default', 0, 0, 1, 0, now(), now(), now(), '[]', 'json', '{}', '{}', false)
"""


@pytest.mark.parametrize(
    "overrides",
    [
        {},
        {
            "DEFAULT_AUTO_FIELD": "django.db.models.AutoField",
            "USE_TZ": False,
            "LANGUAGE_CODE": "de",
            "USE_I18N": True,
            "TIME_ZONE": "Pacific/Auckland",
            "DURABLE": {"QUEUES": {"mail": {"concurrency": 2}}},
        },
    ],
    ids=["plain", "other settings"],
)
def test_makemigrations_finds_no_changes_under_different_project_settings(migrated, overrides):
    assert "No changes detected in app 'durable'" in migrated.manage(
        "makemigrations", "durable", "--check", "--dry-run", **overrides
    )


def test_migrating_to_zero_and_back_recreates_the_tables(migrated):
    tables = migrated.tables()
    with migrated.connect() as connection:
        connection.execute(INSERT_RUN)
    migrated.manage("migrate", "durable", "zero")
    assert migrated.tables() == set()
    migrated.manage("migrate", "durable")
    assert migrated.tables() == tables
    with migrated.connect() as connection:
        assert connection.execute("SELECT name FROM durable_queue").fetchall() == [("default",)]
        assert connection.execute(ROWS).fetchone() == (0, 0)


def test_concurrent_migrate_commands_leave_the_tables_intact(empty):
    empty.manage("migrate", "contenttypes", "--verbosity=0")
    both = [empty.start("migrate", "durable"), empty.start("migrate", "durable")]
    codes = sorted(process.wait() for process, _ in both)
    assert codes in ([0, 0], [0, 1]), [log.read_text() for _, log in both]
    assert "No migrations to apply" in empty.manage("migrate", "durable")
    assert "No changes detected" in empty.manage("makemigrations", "durable", "--check", "--dry-run")
    with empty.connect() as connection:
        assert connection.execute("SELECT count(*) FROM durable_queue").fetchone() == (1,)


def test_a_migration_blocked_by_a_long_transaction_times_out_without_blocking_enqueues(empty):
    empty.install(PREVIOUS)
    history = empty.read_history()
    with empty.connect() as reader, reader.transaction(), empty.connect() as view:
        reader.execute("SELECT FROM durable_workflow_status")
        view.execute("SET lock_timeout = '4s'")
        process, log = empty.start("migrate", "durable")
        while process.poll() is None:
            view.execute("SELECT durable_enqueue('shop.mail'), pg_sleep(0.1)")
    assert process.wait() != 0
    assert "Run migrate again" in log.read_text()
    assert empty.read_history() == history


def test_a_migration_succeeds_once_the_transaction_in_its_way_has_ended(empty):
    empty.install(PREVIOUS)
    with empty.connect() as reader, reader.transaction(), empty.connect() as watcher:
        reader.execute("SELECT FROM durable_workflow_status")
        process, log = empty.start("migrate", "durable")
        for is_waiting in (True, False):  # One attempt begins, and fails.
            while watcher.execute(IS_WAITING).fetchone()[0] != is_waiting:
                assert process.poll() is None, log.read_text()
    assert process.wait() == 0, log.read_text()


def test_migrate_extends_the_existing_privileges_of_a_role_to_new_tables(empty):
    empty.install("0.2.0")
    role = f"{empty.name}_application"
    with empty.connect() as connection:
        connection.execute(f"CREATE ROLE {role}")
        try:
            connection.execute(f"GRANT SELECT, INSERT ON ALL TABLES IN SCHEMA public TO {role}")
            connection.execute(f"GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO {role}")
            empty.manage("migrate", "durable")
            connection.execute(f"SET ROLE {role}")
            for table in "limit_hold", "lost_worker", "rate_waiter", "submission", "turn", "undo":
                connection.execute(f"SELECT FROM durable_{table}")
            connection.execute("SELECT durable_enqueue('shop.mail', deduplication_id => 'digest')")
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                connection.execute("DELETE FROM durable_turn")
        finally:
            connection.execute(f"RESET ROLE; DROP OWNED BY {role}; DROP ROLE {role}")


def test_an_upgrade_works_after_the_default_schema_and_default_privileges_have_changed(empty):
    """Since the installation, the owner has got a schema, and has taken new functions away from PUBLIC."""
    empty.install("0.3.0")
    with empty.connect() as connection:
        connection.execute("CREATE SCHEMA AUTHORIZATION CURRENT_USER")
        connection.execute("ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC")
        empty.manage("migrate", "durable")
        connection.execute("SELECT durable_enqueue('shop.mail', deduplication_id => 'digest')")
        connection.execute("SET ROLE pg_read_all_data")
        found = connection.execute("SELECT durable_server_id() > 0, durable_live_version('1', 'default')")
        assert found.fetchone() == (True, None)


def test_the_tables_go_where_the_router_sends_them(empty, migrated):
    elsewhere = {
        "DATABASES": {"default": database(empty.url), "durable": database(migrated.url)},
        "DATABASE_ROUTERS": ["tests.migrations.routers.OwnDatabase"],
        "DURABLE": {"DATABASE": "durable"},
    }
    empty.manage("migrate", "--verbosity=0", **elsewhere)
    empty.manage("migrate", "--database=durable", "--verbosity=0", **elsewhere)
    empty.manage("shell", "--verbosity=0", "-c", ENQUEUE, **elsewhere)
    assert empty.tables() == set()
    with migrated.connect() as connection:
        assert connection.execute("SELECT id FROM durable_workflow_status").fetchall() == [("elsewhere",)]


def test_times_are_stored_correctly_when_use_tz_is_false(empty):
    naive = {"USE_TZ": False, "TIME_ZONE": "Asia/Kolkata"}
    empty.manage("migrate", "--verbosity=0", **naive)
    said = empty.manage("shell", "--verbosity=0", "-c", RUN_AND_DELAY, **naive)
    assert "'due'" in said
    with empty.connect() as connection:
        instants = connection.execute(
            "SELECT delay_until = '2100-01-01 00:00+00', delay_until - created_at FROM durable_workflow_status"
            " WHERE id IN ('late', 'soon') ORDER BY id"
        ).fetchall()
    assert instants[0][0]
    assert instants[1][1] == timedelta(seconds=60)
