"""A machine that vanishes doesn't keep its locks, and a worker that is cut off blames the network."""

import signal
import sys
from contextlib import closing

import pytest

from tests.stages import only_if_thorough
from tests.system.worker_processes.proxy import Proxy

pytestmark = [pytest.mark.skipif(sys.platform != "linux", reason="only on Linux"), only_if_thorough]

SETTINGS = """
    DURABLE["LEASE"] = 6
    TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
"""
JOBS = """
    import ctypes
    import os
    import socket
    import struct
    import threading
    import time
    from pathlib import Path

    from django.db import connection, transaction

    from django_durable import step, workflow
    from django_durable.tasks import task

    SO_ATTACH_FILTER = 26
    DROP_EVERYTHING = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))  # "return 0" in BPF

    def drop_packets(name, descriptor):
        '''Make a connection neither answer nor close, as on a machine without power. This needs no root.'''
        time.sleep(0.5)  # The server's last packet is acknowledged first.
        with socket.socket(fileno=os.dup(descriptor)) as own:
            own.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 0)
            program = struct.pack("HP", 1, ctypes.addressof(DROP_EVERYTHING))
            own.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)
        Path(f"{name}.lost").touch()

    def sell(name, is_in_query=False):
        with connection.cursor() as cursor:
            cursor.execute("UPDATE product SET sold = sold + 1 WHERE name = %s", [name])
            if not Path(f"{name}.lost").exists():
                threading.Thread(target=drop_packets, args=[name, connection.connection.fileno()]).start()
                if is_in_query:
                    cursor.execute("SELECT pg_sleep(2)")
                time.sleep(600)

    @workflow
    def in_atomic_step():
        step(sell, atomic=True)("in_atomic_step")

    @task
    @transaction.atomic
    def in_task():
        sell("in_task")

    @task
    @transaction.atomic
    def in_query():
        sell("in_query", is_in_query=True)

    @task
    def warm_up():
        connection.cursor().execute("SELECT pg_sleep(0.5)")

    @task
    def read_keepalives():
        with connection.cursor() as cursor:
            cursor.execute("SELECT setting::int FROM pg_settings WHERE name ^@ 'tcp_keep' ORDER BY name")
            return [value for (value,) in cursor.fetchall()]

    @task
    def wait():
        print("waiting")
        time.sleep(600)
"""


@pytest.fixture
def shop(postgres, project):
    postgres.query("CREATE TABLE product (name text, sold integer DEFAULT 0)")
    project.write("settings.py", SETTINGS)
    project.write("app/workflows.py", JOBS)
    return project


def enqueue(project, names):
    project.python("\n".join(["from app.workflows import *", *(f"{name}.enqueue()" for name in names)]))


def lose_machine_during(names, postgres, shop):
    """Lose a worker while these jobs have locked a row each, and check that another one finishes them."""
    postgres.query("INSERT INTO product SELECT unnest(%s::text[])", names)
    enqueue(shop, ["warm_up"] * len(names) + names)  # The sessions have been reset when the jobs get them.
    lost = shop.worker(f"--slots={len(names)}", "--no-listen")
    lost.until(lambda: len(list(shop.folder.glob("*.lost"))) == len(names))
    lost.send(signal.SIGSTOP)

    successor = shop.worker("--no-listen")
    successor.until(lambda: postgres.query("SELECT FROM pg_locks WHERE NOT granted"))
    successor.until(
        lambda: not postgres.query("SELECT FROM durable_workflow_status WHERE status <> 'SUCCESS'")
    )

    assert postgres.query("SELECT sold FROM product") == [(1,)] * len(names)


def test_the_idle_transactions_of_a_lost_worker_end_on_a_server_with_default_settings(postgres, shop):
    lose_machine_during(["in_atomic_step", "in_task"], postgres, shop)


def test_the_servers_settings_also_end_a_transaction_that_was_in_a_query(postgres, shop):
    postgres.set("tcp_keepalives_idle", "3")
    postgres.set("tcp_keepalives_interval", "1")
    postgres.set("tcp_user_timeout", "20000")
    lose_machine_during(["in_query"], postgres, shop)


def test_the_poolers_settings_end_the_transactions_of_a_lost_worker_behind_it(
    postgres, shop, start_pgbouncer
):
    pooler = start_pgbouncer(tcp_keepidle=3, tcp_keepintvl=1, tcp_user_timeout=20000)
    shop.environment["DATABASE_URL"] = pooler.url()
    lose_machine_during(["in_atomic_step", "in_query"], postgres, shop)


def test_a_worker_leaves_shorter_keepalives_and_those_of_a_poolers_sessions_alone(
    postgres, shop, start_pgbouncer
):
    def read_keepalives(**environment):
        postgres.query("DELETE FROM durable_workflow_status")
        enqueue(shop, ["read_keepalives"] * 2)
        shop.manage("run_queues", "--burst", "--slots=1", "--no-listen", **environment)
        return postgres.value("SELECT DISTINCT output::jsonb FROM durable_workflow_status")

    for name, value in ("count", "7"), ("idle", "900"), ("interval", "40"):
        postgres.set(f"tcp_keepalives_{name}", value)
    assert read_keepalives() == [3, 30, 10]
    assert read_keepalives(PGOPTIONS="-c tcp_keepalives_idle=5") == [7, 5, 40]
    assert read_keepalives(DATABASE_URL=start_pgbouncer().url()) == [7, 900, 40]


@pytest.mark.parametrize("route", ["direct", "pgbouncer"])
def test_a_worker_that_loses_its_lease_to_a_silent_network_blames_the_database(
    postgres, shop, start_pgbouncer, tmp_path_factory, route
):
    server = start_pgbouncer() if route == "pgbouncer" else postgres
    enqueue(shop, ["wait"])
    with closing(Proxy(tmp_path_factory.mktemp("proxy"), server.url())) as proxy:
        worker = shop.worker("--no-listen", DATABASE_URL=proxy.url).says("waiting")
        successor = shop.worker("--no-listen").says("has registered")
        proxy.is_silent = True
        successor.says("Lost worker")
        proxy.is_silent = False
        worker.says("lost its lease")

    [line] = (line for line in worker.output.splitlines() if "lost its lease" in line)
    assert "database was unavailable" in line
