"""A claim that is committed while its answer is lost: its runs go on in the worker that made it."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from types import SimpleNamespace

import pytest
from django.db import connection
from django.test import override_settings

from django_durable import Status
from django_durable.claims.claim_runs import Claimer
from django_durable.conf import settings
from django_durable.models import Queue
from django_durable.worker import unanswered_claims
from django_durable.worker.command_line import WorkerOptions
from django_durable.worker.thread_events import Wakeup
from django_durable.worker.threads import WorkerThreads
from django_durable.worker.unanswered_claims import UnansweredClaims
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo
from tests.worker_jobs import claim_ready

pytestmark = pytest.mark.django_db(transaction=True)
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


def until(fact, seconds: float) -> bool:
    end = time.monotonic() + seconds
    while not fact():
        if time.monotonic() > end:
            return False
    return True


def someone_waits(cursor) -> bool:
    cursor.execute(WAITS)
    return cursor.fetchone() != (0,)


@pytest.mark.parametrize("limits", [{}, {"concurrency": 5}], ids=["in one statement", "planned"])
def test_runs_of_a_claim_whose_answer_was_lost_go_on(limits):
    Queue.objects.set("default", **limits)
    run = echo.enqueue(1)
    with connection.cursor() as cursor:
        cursor.execute(HOLD_THE_COMMIT)
        cursor.execute("SELECT pg_advisory_lock(42)")
    try:
        with override_settings(DURABLE={"LEASE": LEASE}), worker() as threads:
            with connection.cursor() as cursor:
                assert until(lambda: someone_waits(cursor), 10)
                threads.job_threads["poller"].cut_connection()
                cursor.execute("SELECT pg_advisory_unlock(42)")
            assert until(lambda: run.status == Status.PENDING, 5)
            later = echo.enqueue(2)
            assert until(lambda: later.status == Status.SUCCESS, LONGEST)
            until(lambda: run.status == Status.SUCCESS, LONGEST)
            assert run.status == Status.SUCCESS
    finally:
        with connection.cursor() as cursor:
            cursor.execute(LET_COMMITS_GO)


class TestUnansweredClaims:
    @pytest.fixture
    def claimer(self) -> Claimer:
        return Claimer(ExecutorFactory.create().id, "default")

    @pytest.fixture
    def strays(self, monkeypatch) -> UnansweredClaims:
        monkeypatch.setattr(unanswered_claims, "SOON", 0.0)
        found = UnansweredClaims("default")
        found.note_lost_answer()
        return found

    def test_the_search_skips_known_runs_and_runs_of_other_workers(self, claimer, strays):
        echo.enqueue(1)
        known = claimer.claim("default", 5).runs
        lost = echo.enqueue(2)
        claimer.claim("default", 5)
        echo.enqueue(3)
        claim_ready(5)
        (stray,) = strays.find(claimer.identity.executor, known)
        assert stray.id == lost.id

    def test_the_search_skips_runs_that_have_ended(self, claimer, strays):
        run = echo.enqueue(1)
        claimer.claim("default", 5)
        run.cancel()
        assert strays.find(claimer.identity.executor, []) == []

    def test_no_query_is_sent_while_every_claim_is_answered(self, claimer, django_assert_num_queries):
        echo.enqueue(1)
        claimer.claim("default", 5)
        with django_assert_num_queries(0):
            assert UnansweredClaims("default").find(claimer.identity.executor, []) == []

    def test_the_search_repeats_at_growing_intervals_of_up_to_a_minute(self, claimer, monkeypatch):
        clock = SimpleNamespace(now=0.0)
        monkeypatch.setattr(unanswered_claims, "time", SimpleNamespace(monotonic=lambda: clock.now))
        strays, pauses = UnansweredClaims("default"), []
        strays.note_lost_answer()
        for _ in range(9):
            pauses.append(strays.due - clock.now)
            clock.now = strays.due
            strays.find(claimer.identity.executor, [])
        assert pauses == [1, 2, 4, 8, 16, 32, 60, 60, 60]
