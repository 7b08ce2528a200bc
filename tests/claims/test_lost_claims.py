"""A worker still executes the runs of a claim that committed but whose response was lost."""

import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from django.db import connection
from django.test import override_settings

from django_durable import Status
from django_durable.core.conf import settings
from django_durable.models import Queue
from django_durable.worker.options import WorkerOptions
from django_durable.worker.signals import Wakeup
from django_durable.worker.worker import WorkerThreads
from tests.support.waiting import until
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
LEASE = 1.0
LONGEST = 12.0  # many leases
HOLD_THE_COMMIT = """
CREATE SEQUENCE durable_held;
CREATE FUNCTION durable_hold() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF nextval('durable_held') = 1 THEN
        PERFORM pg_advisory_xact_lock(42);
    END IF;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER durable_hold AFTER UPDATE ON durable_workflow_status DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (OLD.status = 'ENQUEUED' AND NEW.status = 'PENDING') EXECUTE FUNCTION durable_hold();
"""
LET_COMMITS_GO = """
DROP TRIGGER durable_hold ON durable_workflow_status;
DROP FUNCTION durable_hold;
DROP SEQUENCE durable_held;
"""
WAITS = "SELECT count(*) FROM pg_locks WHERE NOT granted AND locktype = 'advisory'"


@contextmanager
def worker() -> Iterator[WorkerThreads]:
    threads = WorkerThreads(WorkerOptions(using="default", slots=3, poll_interval=0.1), settings(), Wakeup())
    threads.start()
    try:
        yield threads
    finally:
        threads.stop_claiming()
        assert threads.finish(time.monotonic() + 20)


def someone_waits(cursor) -> bool:
    cursor.execute(WAITS)
    return cursor.fetchone() != (0,)


@pytest.mark.parametrize("limits", [{}, {"concurrency": 5}], ids=["in one statement", "planned"])
def test_claimed_runs_are_executed_even_if_the_commit_response_is_lost(limits):
    Queue.objects.set("default", **limits)
    run = echo.enqueue(1)
    with connection.cursor() as cursor:
        cursor.execute(HOLD_THE_COMMIT)
        cursor.execute("SELECT pg_advisory_lock(42)")
    try:
        with override_settings(DURABLE={"LEASE": LEASE}), worker() as threads:
            with connection.cursor() as cursor:
                until(lambda: someone_waits(cursor), 10)
                threads.service_threads["poller"].cut_connection()
                cursor.execute("SELECT pg_advisory_unlock(42)")
            until(lambda: run.status == Status.PENDING, 5, interval=0)
            later = echo.enqueue(2)
            until(lambda: later.status == Status.SUCCESS, LONGEST)
            until(lambda: run.status == Status.SUCCESS, LONGEST)
            assert run.status == Status.SUCCESS
    finally:
        with connection.cursor() as cursor:
            cursor.execute(LET_COMMITS_GO)
