"""A worker behind PgBouncer."""

from contextlib import ExitStack

import psycopg
import pytest

from tests.support.projects import WORKFLOWS

pytestmark = pytest.mark.rotating


def test_idle_connections_of_the_pooler_do_not_keep_a_worker_from_starting(
    postgres, project, start_pgbouncer
):
    postgres.query("CREATE ROLE shop LOGIN CONNECTION LIMIT 8")
    postgres.query("CREATE DATABASE shop OWNER shop")
    url = start_pgbouncer(users=["shop"], default_pool_size=8).url("shop", "shop")
    project.environment["DATABASE_URL"] = url
    project.write("app/workflows.py", WORKFLOWS)
    project.manage("migrate")
    postgres.query("SELECT durable_enqueue('app.nothing')", dbname="shop")
    with ExitStack() as stack:
        for _ in range(8):
            stack.enter_context(psycopg.connect(url)).execute("SELECT 1")

    project.manage("run_queues", "--burst")

    assert postgres.value("SELECT status FROM durable_workflow_status", dbname="shop") == "SUCCESS"


@pytest.mark.parametrize(("mode", "listens"), [("transaction", False), ("session", True)])
def test_the_listener_sends_listen_only_if_pgbouncer_is_in_session_mode(
    postgres, project, start_pgbouncer, mode, listens
):
    postgres.set("log_statement", "all")
    project.environment["DATABASE_URL"] = start_pgbouncer(pool_mode=mode).url()

    output = project.python("""
        from django_durable.worker.services.listener import Listener

        listener = Listener("default")
        listener.tick()
        print("listens:", listener.is_listening)
    """)

    assert f"listens: {listens}" in output
    assert ("LISTEN durable_line" in (postgres.data / "server.log").read_text()) is listens


SESSIONS = """
    from django.db import connection
    from django.db.backends.signals import connection_created
    from django.dispatch import receiver

    from django_durable import step, workflow

    NAMES = ("TimeZone", "application_name", "app.region", "work_mem")

    @receiver(connection_created)
    def set_up(connection, **_):
        connection.cursor().execute("SET app.region = 'eu'")

    @step
    def look_and_change(takes_lock):
        with connection.cursor() as cursor:
            cursor.execute("SELECT current_setting(name) FROM unnest(%s::text[]) AS name", [list(NAMES)])
            seen = [value for (value,) in cursor.fetchall()]
            cursor.execute("SELECT configure('work_mem', '71MB'), configure('app.region', 'us')")
            if takes_lock:
                cursor.callproc("pg_advisory_lock", [7])
                cursor.execute("SELECT pg_advisory_unlock(7), pg_advisory_unlock(7)")
                assert cursor.fetchone() == (True, False), "An earlier run has left its lock."
                cursor.callproc("pg_advisory_lock", [7])
        return seen

    @workflow
    def report(isolated, takes_lock):
        return look_and_change.using(isolated=isolated)(takes_lock)
"""


@pytest.mark.parametrize("isolated", [False, "reuse"])
@pytest.mark.parametrize("mode", ["transaction", "session"])
def test_session_settings_are_reset_between_runs_behind_a_pooler(
    postgres, project, start_pgbouncer, mode, isolated
):
    project.write("app/workflows.py", SESSIONS)
    postgres.set("timezone", "Asia/Kolkata")
    postgres.query("CREATE FUNCTION configure(text, text) RETURNS text RETURN set_config($1, $2, false)")
    project.python(f"""
        from app.workflows import report

        for number in range(5):
            report.enqueue({isolated!r}, takes_lock={mode == "session"} and number > 1)
    """)
    # In transaction mode, all clients share one session. A reset must not release another's lock.
    url = start_pgbouncer(pool_mode=mode, default_pool_size=1 if mode == "transaction" else 20).url()
    with psycopg.connect(url, autocommit=True) as other:
        other.execute("SELECT pg_advisory_lock(8)")
        project.manage(
            "run_queues", "--burst", "--slots=1", "--no-listen", DATABASE_URL=url, PGAPPNAME="shop"
        )
        assert other.execute("SELECT pg_advisory_unlock(8)").fetchone() == (True,)

    results = postgres.query("SELECT output::json FROM durable_workflow_status")
    assert results == [(["UTC", "shop", "eu", "4MB"],)] * 5
