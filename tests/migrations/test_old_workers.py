"""Workers that are older than the previous release never run on today's schema."""

import json
import signal
from contextlib import contextmanager

import pytest
from django.db import DatabaseError

from django_durable.core import formats
from tests.factories import ExecutorFactory
from tests.releases.old_code import COMMITS, PREVIOUS
from tests.stages import usually_only
from tests.support.waiting import until

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

TOO_OLD = list(COMMITS)[:-1]
END_OTHER_SESSIONS = """
SELECT pg_terminate_backend(pid) FROM pg_stat_activity
WHERE datname = current_database() AND pid <> pg_backend_pid()
"""


@contextmanager
def running_worker(scratch, release):
    with scratch.start_with_release(release, "run_queues") as worker, scratch.connect() as connection:
        try:
            until(lambda: connection.execute("SELECT FROM durable_executor").rowcount)
            yield worker
        finally:
            worker.terminate()
            worker.communicate()


@pytest.mark.parametrize("release", usually_only([TOO_OLD[0], TOO_OLD[-1]], TOO_OLD))
def test_migrate_changes_nothing_until_an_old_worker_has_stopped(empty, migrated, release):
    empty.install(release)
    schema = empty.read_schema()
    with running_worker(empty, release) as worker:
        process, log = empty.start("migrate", "durable")
        assert process.wait() == 1
        assert f":{worker.pid}. Stop them, and run migrate again." in log.read_text()
        assert "Traceback" not in log.read_text()
        assert (worker.poll(), empty.read_schema()) == (None, schema)
    empty.manage("migrate", "durable")
    assert empty.read_schema() == migrated.read_schema()


def test_a_killed_worker_holds_up_migrate_only_until_its_lease_has_expired(empty):
    empty.install(TOO_OLD[-1])
    with running_worker(empty, TOO_OLD[-1]) as worker:
        worker.kill()
    with pytest.raises(AssertionError, match="until its lease has expired"):
        empty.manage("migrate", "durable")
    with empty.connect() as connection:
        connection.execute("UPDATE durable_executor SET lease_expires_at = now()")
    empty.manage("migrate", "durable")


def test_an_old_worker_that_starts_after_the_migration_is_refused_and_claims_nothing(migrated):
    with migrated.connect() as connection:
        connection.execute("SELECT durable_enqueue('shop.mail')")
        # This release doesn't check the triggers when it starts.
        with migrated.start_with_release("0.3.0", "run_queues") as worker:
            try:
                assert any("upgrade this worker" in line for line in worker.stdout)
            finally:
                worker.kill()
        assert connection.execute("SELECT status FROM durable_workflow_status").fetchall() == [("ENQUEUED",)]


def test_an_old_worker_that_was_frozen_during_the_migration_cannot_renew_its_lease(empty):
    empty.install(TOO_OLD[-1])
    with running_worker(empty, TOO_OLD[-1]) as worker, empty.connect() as connection:
        with connection.transaction():  # Otherwise, the worker could be frozen while it holds a lock.
            connection.execute("LOCK TABLE durable_workflow_status, durable_executor")
            worker.send_signal(signal.SIGSTOP)
            connection.execute(END_OTHER_SESSIONS)
            connection.execute("UPDATE durable_executor SET lease_expires_at = now()")
        try:
            empty.manage("migrate", "durable")
            worker.send_signal(signal.SIGCONT)
            assert any("upgrade this worker" in line for line in worker.stdout)
        finally:
            worker.kill()
        assert not connection.execute("SELECT FROM durable_executor WHERE lease_expires_at > now()").rowcount


@pytest.mark.django_db
def test_only_workers_of_the_previous_format_or_later_can_register():
    assert (PREVIOUS, formats.current() - 1) == (formats.PREVIOUS_RELEASE, formats.PREVIOUS_FORMAT)
    ExecutorFactory.create(format=formats.PREVIOUS_FORMAT)
    with pytest.raises(DatabaseError, match=f"needs django_durable {PREVIOUS} or later"):
        ExecutorFactory.create(format=formats.PREVIOUS_FORMAT - 1)


@pytest.mark.parametrize("release", [TOO_OLD[-1], PREVIOUS])
def test_a_fixture_of_a_release_loads_with_its_runs_and_its_workers(empty, migrated, tmp_path, release):
    empty.install(release)
    with running_worker(empty, release) as worker:
        worker.kill()
    with empty.connect() as connection:
        connection.execute("SELECT durable_enqueue('shop.mail', id => 'mail')")
        connection.execute("UPDATE durable_executor SET lease_expires_at = now()")
    fixture = tmp_path / "durable.json"
    empty.manage_with_release(release, "dumpdata", "durable", f"--output={fixture}")
    assert any("arrival" in row["fields"] for row in json.loads(fixture.read_text()))

    migrated.manage("loaddata", str(fixture))

    with migrated.connect() as connection:
        assert connection.execute("SELECT id FROM durable_workflow_status").fetchall() == [("mail",)]
        assert connection.execute("SELECT pid FROM durable_executor").fetchall() == [(worker.pid,)]
