"""Real workers through promotions, frozen processes and crashes."""

import signal

import pytest

from tests.system.production_stack.processes import until

pytestmark = pytest.mark.rotating

WORKFLOWS = """
    import os
    import time
    from pathlib import Path

    from django.db import connection

    from django_durable import set_event, step, workflow, write_stream
    from django_durable.payloads.lazy_instances import unsealed

    @unsealed()
    def gate(name):
        Path(f"at {name}").touch()
        while not Path(f"open {name}").exists():
            time.sleep(0.02)

    def insert(entry):
        with connection.cursor() as cursor:
            cursor.execute("INSERT INTO ledger VALUES (%s)", [entry])

    @step(atomic=True)
    def book(entry):
        insert(entry)

    @step
    def publish():
        gate("first")
        write_stream("log", 1)
        gate("second")

    @step(atomic=True)
    def book_slowly():
        insert(1)
        set_event("stage", "booked")  # This locks the run.
        gate("first")

    @workflow(name="transfer")
    def transfer():
        gate("first")
        book(1)
        gate("second")
        book(2)

    @workflow(name="report")
    def report():
        publish()

    @workflow(name="slow")
    def slow():
        book_slowly()

    @step(isolated="reuse")
    def book_in_process():
        connection.ensure_connection()
        gate("first")
        insert(1)

    @workflow(name="slow_in_process")
    def slow_in_process():
        book_in_process()

    @workflow(name="poison")
    def poison():
        os._exit(1)

    @workflow(name="innocent")
    def innocent():
        time.sleep(0.2)
"""


@pytest.fixture
def project(project, postgres):
    project.write("app/workflows.py", WORKFLOWS)
    project.write("settings.py", "DURABLE = {'LEASE': 2, 'POLL_INTERVAL': 0.2, 'MAX_RECOVERY_ATTEMPTS': 2}")
    postgres.query("CREATE TABLE ledger (entry int)")
    return project


def enqueue(project, *names):
    project.python("from app import workflows\n" + "\n".join(f"workflows.{name}.enqueue()" for name in names))


def wait_at(project, gate):
    until((project.folder / f"at {gate}").exists)


def statuses(server):
    return [status for (status,) in server.query("SELECT status FROM durable_workflow_status ORDER BY name")]


def test_writes_lost_in_a_failover_are_repeated_behind_a_pooler(project, postgres, replica, start_pgbouncer):
    pooler = start_pgbouncer(server_login_retry=1)
    enqueue(project, "transfer", "report")
    project.worker(DATABASE_URL=pooler.url())
    until(lambda: statuses(postgres) == ["PENDING"] * 2)
    postgres.query("INSERT INTO ledger VALUES (0)")  # Claims do not wait for the disk; this flushes them.
    replica.hold_back()
    project.write("open first", "")
    until(lambda: postgres.value("SELECT count(*) FROM ledger") == 2)
    until(lambda: postgres.value("SELECT count(*) FROM durable_stream_entry"))

    replica.promote()
    pooler.point_to(replica)
    postgres.crash()
    project.write("open second", "")

    until(lambda: statuses(replica) == ["SUCCESS"] * 2)
    assert replica.query("SELECT entry FROM ledger ORDER BY entry") == [(0,), (1,), (2,)]
    assert replica.value("SELECT count(*) FROM durable_stream_entry") == 1


@pytest.mark.parametrize("workflow", ["slow", "slow_in_process"])
def test_a_run_stuck_on_a_frozen_primary_finishes_on_the_promoted_replica(
    project, postgres, replica, workflow
):
    project.write(
        "settings.py",
        f"""
        DATABASES["default"].update(HOST="127.0.0.1,127.0.0.1", PORT="{postgres.port},{replica.port}")
        DATABASES["default"]["OPTIONS"] = {{"target_session_attrs": "read-write", "connect_timeout": 2}}
        """,
    )
    enqueue(project, workflow)
    worker = project.worker("--slots=1", "--heartbeat-file=alive")
    wait_at(project, "first")
    replica.hold_back()
    postgres.freeze()
    frozen_at = (project.folder / "alive").stat().st_mtime
    project.write("open first", "")
    until(lambda: (project.folder / "alive").stat().st_mtime > frozen_at + 1)

    replica.promote()

    worker.until(lambda: statuses(replica) == ["SUCCESS"])
    assert replica.query("SELECT entry FROM ledger") == [(1,)]


def test_another_worker_takes_over_a_run_even_if_a_frozen_worker_holds_its_row_lock(project, postgres):
    enqueue(project, "slow")
    frozen = project.worker()
    wait_at(project, "first")
    frozen.send(signal.SIGSTOP)
    project.write("open first", "")

    project.worker().until(lambda: statuses(postgres) == ["SUCCESS"])

    frozen.send(signal.SIGCONT)
    frozen.says("lost its lease")
    assert frozen.stop() == 0
    assert postgres.query("SELECT entry FROM ledger") == [(1,)]


def test_only_the_run_that_crashes_its_worker_is_quarantined(project, postgres):
    enqueue(project, "poison", "innocent", "innocent")
    workers = [project.worker()]

    def have_ended():
        if not workers[-1].is_running:
            workers.append(project.worker())
        return not {"ENQUEUED", "PENDING", "DELAYED"} & set(statuses(postgres))

    until(have_ended, seconds=120)
    assert statuses(postgres) == ["SUCCESS", "SUCCESS", "MAX_RECOVERY_ATTEMPTS_EXCEEDED"]
