"""Deploys that stop workers gracefully repeat no step, however long the workflows are."""

import pytest

from django_durable import Status
from django_durable.models import LostWorker, StepOutput, WorkflowStatus
from tests.support.sizes import size
from tests.support.waiting import until
from tests.support.workers import WorkerProcess, hits, open_gate
from tests.testapp.long_workflows import (
    GATE,
    async_sequence,
    gathered_branches,
    gathered_steps,
    sync_sequence,
)
from tests.testapp.models import Ledger, Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

RESTARTS = size(4, thorough=8, nightly=20)
WORKFLOWS = [sync_sequence] * 3 + [async_sequence, gathered_steps, gathered_branches]


def wait_until_it_executes_all_runs(worker: WorkerProcess) -> None:
    runs = Probe.objects.filter(pid=worker.pid).values("run_id").distinct()
    until(lambda: runs.count() == len(WORKFLOWS))


def list_repeated_steps() -> list[tuple[str, str]]:
    return [step for step, starts in hits().items() if starts > 1]


def test_graceful_restarts_repeat_no_step(start):
    def start_worker() -> WorkerProcess:
        # With a long lease, a busy machine doesn't make a worker look dead.
        worker = start(f"--slots={len(WORKFLOWS)}", "--shutdown-timeout=4", DURABLE_LEASE="60")
        return worker.says("registered")

    runs = [each.using(id=f"{each.name}-{number}").enqueue() for number, each in enumerate(WORKFLOWS)]
    worker = start_worker()
    wait_until_it_executes_all_runs(worker)
    for restart in range(RESTARTS):
        # Every other deploy is a rolling one, whose new worker is ready before the old one stops.
        successor = start_worker() if restart % 2 else None
        assert worker.stop() == 0
        worker = successor or start_worker()
        wait_until_it_executes_all_runs(worker)
        assert list_repeated_steps() == [], f"after restart {restart + 1}"
        # Earlier claims would count toward a quarantine.
        assert set(WorkflowStatus.objects.values_list("attempt", "claims")) == {(0, 1)}

    open_gate(GATE)
    called = {(run.id, place) for run in runs for place in run.result(timeout=30)}
    assert worker.stop() == 0
    assert hits() == dict.fromkeys(called, 1)
    committed = Ledger.objects.values_list("run_id", "step")
    assert sorted(committed) == sorted((run, place) for run, place in called if place.startswith("atomic"))

    assert set(WorkflowStatus.objects.values_list("status", "attempt")) == {(Status.SUCCESS, 0)}
    assert not StepOutput.objects.filter(attempts__gt=1).exists()
    assert not LostWorker.objects.exists()
    activity = WorkflowStatus.objects.values_list("activity", flat=True)
    assert [entry for entries in activity for entry in entries or () if entry["event"] == "recover"] == []
