"""Runs that wake or retry a step stand in line by priority, at a cost that doesn't grow with their number."""

from contextlib import closing
from datetime import timedelta
from statistics import median

import pytest
from django.db import connection
from django.db.models.functions import Now

from django_durable import Status, control, sleep, step, step_context, workflow
from django_durable.claims import cursors
from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue
from django_durable.testing import drain, shift
from tests.benchmarks.pinned import end, hold_snapshot
from tests.factories import ExecutorFactory, WorkflowFactory
from tests.stages import thorough_cases
from tests.support.reads import count_buffers
from tests.support.sizes import size
from tests.system.races.stage import held
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]
QUEUES = {
    "plain": {},
    "limited": {"concurrency": 1_000_000},
    "fair": {"fair": True},
    "limited per worker": {"partition_worker_concurrency": 50},
}
LOAD_DUE = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, seq, claim_seq, started_at, wake_at,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, attributes, headers, awaited
)
SELECT gen_random_uuid(), 'testapp.echo', 'WAITING', 'default', %s, nextval('durable_line_seq'),
    nextval('durable_claim_seq'), now(), now() - %s * interval '1 second',
    0, 1, 0, now(), now(), '[[], {}]', 'json', '{}', '{}', false
FROM generate_series(1, %s)
"""
END_DUE = """
UPDATE durable_workflow_status SET status = 'SUCCESS', completed_at = now(), wake_at = NULL, claim_seq = NULL
WHERE id IN (SELECT id FROM durable_workflow_status WHERE priority = %s ORDER BY claim_seq LIMIT %s)
"""


@pytest.fixture
def claimer() -> Claimer:
    Queue.objects.set("default")
    return Claimer(ExecutorFactory.create().id, "default")


def put_due(priority: int, seconds_ago: float = 0.1, **more: object) -> str:
    due = {"status": Status.WAITING, "wake_at": Now() - timedelta(seconds=seconds_ago)}
    return WorkflowFactory.create(priority=priority, **due, **more).id


def take(claimer: Claimer, slots: int = 1) -> list[str]:
    return [
        run.id for queue in claimer.queues_with_work(["default"]) for run in claimer.claim(queue, slots).runs
    ]


@pytest.mark.parametrize("wait", ["sleep", "step retry"])
@pytest.mark.parametrize("limits", QUEUES.values(), ids=QUEUES)
def test_the_highest_priority_goes_next_and_woken_runs_go_first_within_it(wait, limits):
    Queue.objects.set("default", **limits)
    order = []

    @step(max_attempts=2, interval=60)
    def flaky():
        if step_context().attempt == 1:
            raise ConnectionError

    @workflow
    def job(name, waits=False):
        if waits:
            sleep(60) if wait == "sleep" else flaky()
        order.append(name)

    for priority in (-50, 0, 50):
        job.using(priority=priority).enqueue(f"woken {priority}", waits=True)
    drain(replay=False)
    for priority in (-60, 0, 100):
        job.using(priority=priority).enqueue(f"new {priority}")
    shift(120)
    drain(replay=False)
    assert order == ["new 100", "woken 50", "woken 0", "new 0", "woken -50", "new -60"]


@pytest.mark.parametrize("use_cursors", ["never", "always"])
def test_set_priority_moves_a_due_run_ahead(claimer, settings, use_cursors):
    settings.DURABLE = {"CURSORS": use_cursors}
    late = put_due(-50, seconds_ago=60)
    for _ in range(5):
        put_due(0)
    assert late not in [*take(claimer), *take(claimer)]
    control.set_priority(late, 1)
    assert take(claimer) == [late]


@pytest.mark.parametrize("limit", ["concurrency", "rate", "key", "hold"])
def test_a_woken_run_passes_a_new_one_of_a_higher_priority_that_a_limit_blocks(claimer, limit):
    if limit == "rate":
        Queue.objects.set("default", rate_limit=1, rate_period=3600)
        echo.enqueue()
        assert take(claimer)
    elif limit == "concurrency":
        Queue.objects.set("default", concurrency=1)
    elif limit == "key":
        Limit.objects.set("key", max_running=1)
    else:
        Limit.objects.hold("key", 3600)
    woken = put_due(-50, limit_key="key")
    echo.using(priority=100, limit_key="key").enqueue()
    assert take(claimer, 5) == [woken]


@pytest.mark.parametrize("rows", ["durable_queue", "durable_workflow_status WHERE priority = 100"])
def test_a_woken_run_passes_a_new_one_that_an_open_transaction_blocks(claimer, rows):
    if rows == "durable_queue":
        Queue.objects.set("default", concurrency=5)
    woken = put_due(-50)
    echo.using(priority=100).enqueue()
    with held(f"SELECT FROM {rows} FOR UPDATE"):
        assert [*take(claimer, 5), *take(claimer, 5)] == [woken]


@pytest.mark.parametrize(
    ("limits", "is_pinned", "has_new_runs"),
    [
        ({}, True, True),
        *thorough_cases(({}, False, True), ({"rate_limit": 1000, "rate_period": 1}, True, True)),
        # To start a new run, these would have to count the due runs, which hold their slots.
        ({"fair": True, "concurrency": 1_000_000}, True, False),
    ],
)
def test_the_cost_of_a_claim_does_not_grow_with_the_due_runs(
    limits, is_pinned, has_new_runs, execute, monkeypatch
):
    Queue.objects.set("default", **limits)
    monkeypatch.setattr(cursors, "MANY_DEAD_ROWS", 0)  # The statistics would lag behind.

    def measure(due: int) -> float:
        execute("TRUNCATE durable_workflow_status CASCADE")
        with closing(connection.copy()) as pin:
            execute(LOAD_DUE, -50, 60, due)
            if is_pinned:
                # As many runs again have woken and ended, both at the front of this priority and ahead of it.
                execute(LOAD_DUE, -50, 60, due // 2)
                execute(LOAD_DUE, 5, 30, due // 2)
                hold_snapshot(pin)
                for priority in (-50, 5):
                    execute(END_DUE, priority, due // 2)
                for _ in range(cursors.OLD_HORIZON):
                    execute("SELECT pg_current_xact_id()")
            execute("VACUUM ANALYZE durable_workflow_status")
            claimer = Claimer(ExecutorFactory.create().id, "default")
            costs = []
            for _ in range(9):
                urgent = [put_due(5), *([echo.enqueue().id] if has_new_runs else [])]
                claimer.queues_with_work(["default"])
                before = count_buffers()
                taken = []
                while len(taken) < 10:
                    taken += [run.id for run in claimer.claim("default", 10 - len(taken)).runs]
                costs.append(count_buffers() - before)
                assert taken[: len(urgent)] == urgent
                end(taken)
        return median(costs)

    few, many = measure(1_000), measure(size(40_000, thorough=100_000))
    assert many <= 3 * few
