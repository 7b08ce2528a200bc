"""The stored times and the trends agree with what jobs measure by themselves on a worker.

Comparing with the jobs' own clocks, rather than with their sleeps, keeps the tests valid on a busy machine.
"""

import threading
import time
from contextlib import closing
from datetime import timedelta
from statistics import median

import pytest
from django.core.management import call_command
from django.db import connection
from django.utils import timezone

from django_durable import control, in_batches, instrumentation, sleep, step, workflow, workflow_id
from django_durable.database.statements import ClockTimestamp
from django_durable.inspection.history import Timeline
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.signals import transition
from tests.support.commands import read_trends
from tests.support.waiting import until
from tests.support.workers import open_gate
from tests.testapp.models import Customer, Probe

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

PAUSE = 2  # seconds of each sleep and delay
TOLERANCE = 1.6  # seconds. It allows for a busy machine, but not for a pause that is counted by mistake.


@pytest.fixture
def timed(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    settings.DURABLE = {"SUSPEND_AFTER": 0.5}
    from tests.tasks import timed

    timed.periods.clear()
    return timed


@pytest.fixture
def in_steps(timed):
    return workflow(name="timed.in_steps")(lambda seconds: [timed.work(seconds) for _ in range(2)])


def finish_all():
    unfinished = WorkflowStatus.objects.filter(completed_at=None)
    until(lambda: call_command("run_queues", "--burst", verbosity=0) or not unfinished.exists())


def get_figures(name):
    (row,) = [row for row in read_trends()["jobs"] if row["name"].endswith(name)]
    return row["current"]


def add_up(timed, *runs):
    return sum(end - begin for run in runs for begin, end in timed.periods[run.id])


@pytest.mark.parametrize(("name", "count"), [("short", 600), ("ashort", 200)])
def test_the_tasks_of_a_backlog_start_when_their_code_begins(timed, name, count):
    results = getattr(timed, name).enqueue_many([((0.02,), {})] * count)
    reported = {}
    stop = instrumentation.subscribe(
        lambda span: span.name == "workflow" and reported.update({span.facts["id"]: span.seconds})
    )
    try:
        finish_all()
    finally:
        stop()
    figures, worked = get_figures(f".{name}"), add_up(timed, *results)
    assert figures["runs"] == figures["working_runs"] == count
    assert not figures["working_is_upper_bound"]
    assert figures["working_total"] >= worked
    # Counted from the claims, it would be several times as much.
    assert figures["working_median"] < 2 * median(add_up(timed, each) for each in results)
    waits = [timed.periods[each.id][0][0] - each.enqueued_at.timestamp() for each in results]
    assert figures["wait_median"] == pytest.approx(median(waits), abs=TOLERANCE)

    differences = []
    for result in results[::20]:
        result.refresh()
        run = WorkflowStatus.objects.annotate(clock=ClockTimestamp()).get(pk=result.id)
        took = result.finished_at - result.started_at
        assert Timeline(run, "default").measure().working == took
        differences.append(abs(took.total_seconds() - reported[result.id]))
    assert median(differences) < 0.002


def test_a_task_in_a_backlog_sees_when_it_began_rather_than_when_it_was_claimed(timed):
    results = timed.short.enqueue_many([((0.02,), {})] * 600)
    claims = {}

    def note_claims(verb, run, **_):
        if verb == "claim":
            claims[run.id] = run.started_at.timestamp()

    transition.connect(note_claims)
    try:
        finish_all()
    finally:
        transition.disconnect(note_claims)
    for result in results:
        assert claims[result.id] < timed.starts_seen[result.id].timestamp() <= timed.periods[result.id][0][0]


def test_an_isolated_task_starts_when_its_process_is_ready(timed, start):
    result = timed.in_process.enqueue()
    start(SLOW_PROCESSES=str(PAUSE))
    until(lambda: result.refresh() or result.is_finished)
    assert result.started_at.timestamp() > result.return_value - TOLERANCE


def test_a_result_that_a_lock_holds_up_does_not_make_the_start_late(timed):
    @workflow
    @unsealed()
    def lock_own_run():
        other.connection.execute("BEGIN; SELECT FROM durable_workflow_status FOR UPDATE")
        threading.Timer(PAUSE, other.connection.execute, ["ROLLBACK"]).start()
        return time.time()

    with closing(connection.copy()) as other:
        other.ensure_connection()
        run = lock_own_run.enqueue()
        finish_all()
    row = WorkflowStatus.objects.get(pk=run.id)
    assert row.completed_at.timestamp() >= run.result() + PAUSE / 2
    assert row.started_at.timestamp() < run.result() + TOLERANCE


def test_a_run_does_not_start_after_its_steps(in_steps):
    in_steps.enqueue_many([((0.005,), {})] * 200)
    finish_all()
    steps = StepOutput.objects.values_list("started_at", "workflow__started_at")
    assert len(steps) == 400
    assert all(of_run <= of_step for of_step, of_run in steps)
    assert get_figures(".in_steps")["working_runs"] == 200


def test_work_and_waits_leave_out_sleeps_delays_and_the_time_between_attempts(timed):
    @workflow(name="sleeper")
    def sleeper():
        timed.work(0.2)
        sleep(PAUSE)
        timed.work(0.2)

    @step(max_attempts=1)
    def fail_once():
        with timed.timing():
            time.sleep(0.2)
        if len(timed.periods[retried.id]) == 2:
            raise ConnectionError

    @workflow(name="retried", max_attempts=2, backoff=lambda attempt, error: PAUSE)
    def retried_workflow():
        timed.work(0.2)
        fail_once()

    @step
    def work_on(rows):
        with timed.timing():
            time.sleep(0.2)

    @workflow(name="batches")
    def batches():
        in_batches(Customer.objects.all(), work_on, size=1, pause=PAUSE)

    Customer.objects.bulk_create([Customer(), Customer()])
    retried = retried_workflow.enqueue()
    runs = {
        "sleeper": sleeper.enqueue(),
        "retried": retried,
        "batches": batches.enqueue(),
        ".fail_once": timed.fail_once.enqueue(0.2),
        ".short": timed.short.using(run_after=timezone.now() + timedelta(seconds=PAUSE)).enqueue(0.2),
    }
    finish_all()
    for name, run in runs.items():
        figures, worked = get_figures(name), add_up(timed, run)
        assert worked - 0.05 <= figures["working_total"] < worked + TOLERANCE, name
        assert (figures["runs"], figures["failure_share"]) == (1, 0), name
        if name == "batches":
            assert figures["wait_median"] is None
            continue
        row = WorkflowStatus.objects.get(pk=run.id)
        due = (row.due_at or row.created_at).timestamp()
        began = min(begin for begin, _ in timed.periods[run.id] if begin >= due)
        assert figures["wait_median"] == pytest.approx(began - due, abs=TOLERANCE), name


@pytest.mark.parametrize("pause", [0.1, PAUSE], ids=["in the worker", "suspended"])
def test_work_includes_the_failed_attempts_of_steps(timed, pause):
    @step(max_attempts=3, interval=pause, backoff=1)
    def call(failures):
        with timed.timing():
            is_failing = len(timed.periods[workflow_id()]) < failures
            time.sleep(0.5 if is_failing else 0.01)
        if is_failing:
            raise TimeoutError

    flaky = workflow(name="flaky")(lambda failures: call(failures))
    runs = [flaky.enqueue(failures) for failures in (0, 2, 2)]
    finish_all()
    figures, worked = get_figures("flaky"), sorted(add_up(timed, run) for run in runs)
    assert figures["working_runs"] == 3
    assert 0.9 < worked[1] - 0.05 < figures["working_median"] < worked[1] + TOLERANCE


def test_the_wait_of_an_ordered_run_begins_with_its_turn(timed):
    in_line = timed.short.using(limit_key="account:7", ordered=True)
    first, second = in_line.enqueue(PAUSE), in_line.enqueue(0)
    finish_all()
    (began, ended), (second_began, _) = timed.periods[first.id] + timed.periods[second.id]
    waits = [began - first.enqueued_at.timestamp(), second_began - ended]
    figures = get_figures(".short")
    assert figures["wait_runs"] == 2
    assert figures["wait_p95"] == pytest.approx(max(waits), abs=TOLERANCE)


def test_runs_that_were_rewound_or_cut_off_by_a_shutdown_count_without_their_times(in_steps, start):
    from tests.testapp.jobs import wait_at_gate

    wait_at_gate.enqueue("shared")
    worker = start("--shutdown-timeout=0.1")
    until(Probe.objects.filter(ev="enter").exists)
    worker.stop()
    open_gate("shared")
    rewound = in_steps.enqueue(0)
    finish_all()
    control.rewind(rewound.id, to_step=2)
    finish_all()
    for name in (".wait_at_gate", ".in_steps"):
        figures = get_figures(name)
        assert (figures["runs"], figures["working_total"], figures["wait_median"]) == (1, None, None), name
