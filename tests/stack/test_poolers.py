"""A worker behind PgBouncer."""

from __future__ import annotations

from contextlib import ExitStack

import psycopg
import pytest

WORKFLOWS = """
    from django_durable import workflow

    @workflow(name="app.nothing")
    def nothing():
        pass
"""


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
def test_listen_is_sent_only_if_the_pooler_keeps_the_session(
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
