"""`run_queues --processes` starts, replaces and stops its child processes."""

import os
import signal
import time

import pytest

from django_durable import Status
from django_durable.models import Executor, WorkflowStatus
from django_durable.worker.signals import SAME_REQUEST
from tests.support.waiting import LONGEST, until
from tests.support.workers import are_all, open_gate
from tests.testapp.lifecycle_workflows import gated, six_steps
from tests.testapp.models import Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def pids() -> set[int]:
    return set(Executor.objects.alive().values_list("pid", flat=True))


def test_a_killed_child_process_is_replaced_and_its_work_is_recovered(start):
    runs = gated.enqueue_many([(("g",), {})] * 2)
    parent = start("--processes=2", "--slots=1")
    until(lambda: Probe.objects.filter(ev="enter").count() == 2)
    first = pids()
    assert len(first) == 2
    assert parent.pid not in first
    victim = WorkflowStatus.objects.get(pk=runs[0].id).executor
    assert victim is not None
    os.kill(victim.pid, signal.SIGKILL)
    parent.says(r"Worker \d+ died with exit code -9")
    until(lambda: len(pids() - first) == 1)
    open_gate("g")
    until(are_all(Status.SUCCESS))
    assert parent.stop() == 0
    assert parent.lines.count("released") == 2
    assert not Executor.objects.exists()


def test_child_processes_that_reach_max_tasks_are_replaced(start):
    six_steps.enqueue_many([((), {})] * 12)
    parent = start("--processes=2", "--slots=1", "--max-tasks=3")
    until(are_all(Status.SUCCESS), 3 * LONGEST)  # Each replacement has to load Django first.
    parent.says("exited normally")
    assert parent.stop() == 0


def test_a_burst_worker_with_several_processes_ends_when_all_runs_have_ended(start):
    six_steps.enqueue_many([((), {})] * 12)
    assert start("--processes=2", "--burst").wait() == 0
    assert are_all(Status.SUCCESS)()


def test_child_processes_exit_when_their_parent_dies(start):
    parent = start("--processes=2")
    until(lambda: len(pids()) == 2)
    os.kill(parent.pid, signal.SIGKILL)
    until(lambda: not Executor.objects.exists())
    until(lambda: not parent.backends())


def test_a_second_signal_ends_all_processes_at_once_and_releases_their_runs(start):
    gated.enqueue_many([(("g",), {})] * 2)
    parent = start("--processes=2", "--slots=1", "--shutdown-timeout=60")
    until(lambda: Probe.objects.filter(ev="enter").count() == 2)
    parent.send(signal.SIGTERM)
    until(lambda: parent.lines.count("Stopping: 1 runs") == 2)
    time.sleep(SAME_REQUEST)
    parent.send(signal.SIGTERM)
    assert parent.wait() == 143
    assert set(WorkflowStatus.objects.values_list("status", "claims")) == {(Status.ENQUEUED, 0)}
