"""A worker that shuts down finishes or releases its runs, and fails none of them."""

import os
import re
import signal
import time

import pytest

from django_durable import Status, control
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.worker.signals import SAME_REQUEST
from tests.stages import thorough_cases
from tests.support.waiting import until
from tests.support.workers import LEASE, are_all, hits, open_gate
from tests.testapp.lifecycle_workflows import gated, only_gate, six_steps
from tests.testapp.models import Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

STORM = [0.0, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1.0, 1.2, 1.5]


def entered() -> int:
    return Probe.objects.filter(ev="enter").count()


def columns(*names: str) -> list[tuple[object, ...]]:
    """Of all runs, in line order."""
    return list(WorkflowStatus.objects.order_by("seq").values_list(*names))


def test_sigterm_lets_running_runs_finish_and_stops_further_claims(start):
    gated.enqueue_many([(("g",), {})] * 5)
    worker = start("--slots=2")
    until(lambda: entered() == 2)
    worker.send(signal.SIGTERM)
    worker.says("Stopping: 2 runs")
    open_gate("g")
    assert worker.wait() == 0
    assert [status for (status,) in columns("status")] == [Status.SUCCESS] * 2 + [Status.ENQUEUED] * 3
    assert [claims for (claims,) in columns("claims")] == [1, 1, 0, 0, 0]
    assert not Executor.objects.exists()
    assert "5 claimed" not in worker.lines
    assert "2 claimed, 2 succeeded, 0 released" in worker.lines


def test_shutdown_requeues_unfinished_runs_at_their_old_positions_without_using_an_attempt(start):
    gated.enqueue_many([(("g",), {})] * 4)
    places = columns("id", "seq", "line")
    worker = start("--slots=2", "--shutdown-timeout=0.5")
    until(lambda: entered() == 2)
    assert worker.stop() == 0
    assert columns("id", "seq", "line") == places
    assert set(columns("status", "claims", "attempt", "claim_token", "executor", "started_at")) == {
        (Status.ENQUEUED, 0, 0, None, None, None)
    }
    assert not Executor.objects.exists()
    open_gate("g")
    assert start("--burst").wait() == 0
    assert are_all(Status.SUCCESS)()
    assert {count for (_, place), count in hits().items() if place == "before"} == {1}


@pytest.mark.parametrize(("number", "code"), [(signal.SIGINT, 130), (signal.SIGTERM, 143)])
def test_a_second_signal_releases_the_runs_at_once(start, number, code):
    gated.enqueue("g")
    worker = start("--shutdown-timeout=60")
    until(lambda: entered() == 1)
    worker.send(number)
    worker.says("Stopping: 1 runs")
    time.sleep(SAME_REQUEST)
    began = time.monotonic()
    worker.send(number)
    assert worker.wait() == code
    assert time.monotonic() - began < 5
    assert columns("status", "claims") == [(Status.ENQUEUED, 0)]


@pytest.mark.parametrize("send", [os.kill, os.killpg], ids=["one process", "every process"])
@pytest.mark.parametrize(
    "arguments",
    [[], ["--processes=2"], *thorough_cases(["--processes=2", "--preload"], ["--processes=1", "--reload"])],
    ids=" ".join,
)
def test_a_repeated_signal_lets_runs_finish_and_a_later_one_forces_the_stop(start, send, arguments):
    short, endless = only_gate.enqueue("g"), only_gate.enqueue("never")
    worker = start("--shutdown-timeout=60", *arguments)
    until(lambda: entered() == 2)
    send(worker.pid, signal.SIGTERM)
    time.sleep(0.01)  # Otherwise the kernel may merge the two.
    send(worker.pid, signal.SIGTERM)
    worker.says(r"Stopping: \d runs")
    time.sleep(5 * SAME_REQUEST)  # A supervisor would have passed on a forced stop by now.
    open_gate("g")
    until(lambda: short.status == Status.SUCCESS)
    assert endless.status == Status.PENDING
    send(worker.pid, signal.SIGTERM)
    assert worker.wait() == 143
    assert endless.status == Status.ENQUEUED


def test_the_lease_is_renewed_throughout_a_graceful_shutdown(start):
    gated.enqueue("g")
    first = start("--shutdown-timeout=60")
    until(lambda: entered() == 1)
    second = start().says("registered")
    first.send(signal.SIGTERM)
    first.says("Stopping")
    renewed = first.executor().lease_expires_at
    until(lambda: (first.executor().lease_expires_at - renewed).total_seconds() > LEASE * 1.5)
    open_gate("g")
    assert first.wait() == 0
    assert second.stop() == 0
    assert "1 claimed, 1 succeeded" in first.lines
    assert "nothing claimed" in second.lines


def test_a_burst_worker_exits_with_0_when_no_work_is_left(start):
    six_steps.enqueue_many([((), {})] * 12)
    later = six_steps.using(delay=3600).enqueue()
    assert start("--burst", "--slots=3").wait() == 0
    assert later.status == Status.DELAYED
    assert WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == 12


def test_a_burst_worker_ends_when_every_queue_is_paused(start):
    run = gated.enqueue("g")
    control.pause("default")
    assert start("--burst").wait() == 0
    assert run.status == Status.ENQUEUED


def test_a_worker_exits_if_all_its_slots_are_stuck_in_cancelled_runs(start):
    Queue.objects.set("default", concurrency=2)
    *stuck, waiting = gated.enqueue_many([(("never",), {}), (("never",), {}), (("g",), {})])
    worker = start("--slots=2", "--shutdown-timeout=0")
    until(lambda: entered() == 2)
    control.cancel([run.id for run in stuck])
    assert worker.wait() == 75
    assert "in pass_gate" in worker.lines
    open_gate("g")
    start()
    until(lambda: waiting.status == Status.SUCCESS)
    assert [run.status for run in stuck] == [Status.CANCELLED] * 2


def test_sigquit_logs_the_stack_of_every_thread_and_stops_nothing(start):
    gated.enqueue("g")
    worker = start()
    until(lambda: entered() == 1)
    # the stack of a thread that is just leaving a generator is cut short, so it may take a second signal
    until(lambda: "in pass_gate" in worker.lines or worker.send(signal.SIGQUIT))
    worker.says("Thread durable-slot-1:(.|\n)*pass_gate").says("Thread durable-poller:")
    open_gate("g")
    until(are_all(Status.SUCCESS))
    assert worker.stop() == 0


def python_has_discarded_the_interrupt(worker):
    """Until the command runs, SIGINT raises KeyboardInterrupt, which Python only prints in a finalizer."""
    until(lambda: not worker.is_running or "Started worker" in worker.lines)
    return re.search("(?s)Exception ignored.*KeyboardInterrupt.*Started worker", worker.lines) is not None


@pytest.mark.parametrize(
    "number", [signal.SIGTERM, *thorough_cases(signal.SIGINT, signal.SIGHUP)], ids=lambda s: s.name
)
def test_a_stop_signal_at_any_point_during_startup_ends_the_worker(start, number):
    """Before the command runs, the signal ends the interpreter by its default; then it is the worker's."""
    gated.enqueue("g")
    workers = []
    for delay in STORM[::3]:
        worker = start("--shutdown-timeout=0", is_cold=True)
        time.sleep(delay)
        worker.send(number)
        workers.append(worker)
    for worker in workers:
        if python_has_discarded_the_interrupt(worker):
            worker.send(number)
        code = worker.wait()
        assert code in (0, -number) or (number == signal.SIGINT and code in (1, 130)), worker.lines
    assert columns("status", "claims") == [(Status.ENQUEUED, 0)]
