"""in_batches() on a real worker, through failovers, lost responses and a shutdown."""

import threading

import pytest
from django.db import connection, transaction
from django.db.models import F

from django_durable import Status, ain_batches, in_batches, step, workflow, workflow_id
from django_durable.models import StepOutput
from django_durable.runs.ownership import Witnesses
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.services import poller
from django_durable.workflows.runtime.context import enclosing_workflow
from django_durable.workflows.steps import batches
from tests.support.waiting import until
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def worker(transactional_db, settings, monkeypatch):
    monkeypatch.setattr(poller, "RECHECK_DELAY", 0.02)
    settings.DURABLE = {"LEASE": 3}
    Ledger.objects.bulk_create(Ledger(amount=0) for _ in range(6))
    worker = BackgroundWorker(slots=1, poll_interval=0.05, shutdown_timeout=10)
    worker.start()
    yield worker
    worker.stop()


def enqueue(after_batch):
    calls = []

    @step(atomic=True)
    def increment(rows):
        rows.update(amount=F("amount") + 1)
        calls.append(1)
        after_batch(len(calls))

    @workflow(name="test.backfill")
    def backfill():
        return in_batches(Ledger.objects.all(), increment, size=2)

    return backfill.enqueue()


def amounts():
    return list(Ledger.objects.order_by("pk").values_list("amount", flat=True))


@pytest.mark.parametrize("lost", [2, 3], ids=["middle", "last"])
def test_in_batches_processes_rows_again_if_a_failover_lost_their_changes(worker, monkeypatch, lost):
    add_write, losses = Witnesses.add_write, []

    def add_write_of_old_primary(self, fence, server, xid, checked):
        add_write(self, fence, server - bool(losses and losses.pop()), xid + 10**6, checked)

    def lose_batch(call):
        if call == lost:
            cursor = StepOutput.objects.filter(workflow_id=workflow_id(), step=1)
            before, keys = cursor.get().output, list(Ledger.objects.order_by("pk")[2 * lost - 2 : 2 * lost])
            transaction.on_commit(lambda: cursor.update(output=before))
            transaction.on_commit(
                lambda: Ledger.objects.filter(pk__in=[row.pk for row in keys]).update(amount=0)
            )
            losses.append(True)

    monkeypatch.setattr(Witnesses, "add_write", add_write_of_old_primary)
    assert enqueue(lose_batch).result(timeout=30) == 6
    assert amounts() == [1] * 6


@pytest.mark.parametrize("is_committed", [True, False])
def test_in_batches_changes_each_row_once_if_the_connection_drops_during_a_commit(worker, is_committed):
    def lose_response(call):
        commit, wrapper = connection.commit, transaction.get_connection()

        def commit_and_disconnect():
            del wrapper.commit
            if is_committed:
                commit()
            with wrapper.cursor() as cursor:
                cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")

        if call == 2:
            wrapper.commit = commit_and_disconnect

    assert enqueue(lose_response).result(timeout=30) == 6
    assert amounts() == [1] * 6


def test_retrying_a_batch_in_ain_batches_does_not_cause_a_replay_of_the_workflow(worker):
    calls, executions = [], []

    @step(atomic=True, max_attempts=2, interval=0)
    def increment_at_second_attempt(rows):
        rows.update(amount=F("amount") + 1)
        calls.append(1)
        if len(calls) % 2:
            raise ValueError

    @workflow(name="test.flaky")
    async def flaky():
        executions.append(1)
        return await ain_batches(Ledger.objects.all(), increment_at_second_attempt, size=2)

    assert flaky.enqueue().result(timeout=30) == 6
    assert (amounts(), len(executions)) == ([1] * 6, 1)


def test_in_batches_yields_its_slot_to_a_queued_run(worker, monkeypatch):
    monkeypatch.setattr(batches, "MAX_TIME_IN_SLOT", 0)
    monkeypatch.setattr(batches, "BREAK", 3600)
    others = []
    run = enqueue(lambda call: others.append(echo.enqueue(1)))
    until(lambda: others and run.status == Status.WAITING)
    others[0].result(timeout=30)
    assert amounts() == [1, 1, 0, 0, 0, 0]


def test_in_batches_suspends_its_run_after_the_current_batch_when_the_worker_shuts_down(worker):
    has_begun = threading.Event()

    def wait_for_shutdown(call):
        has_begun.set()
        if call == 1:
            until(enclosing_workflow().get_gate_wait)

    run = enqueue(wait_for_shutdown)
    assert has_begun.wait(30)
    worker.stop()
    assert (run.status, amounts()) == (Status.WAITING, [1, 1, 0, 0, 0, 0])
    drain()
    assert (run.result(timeout=0), amounts()) == (6, [1] * 6)
