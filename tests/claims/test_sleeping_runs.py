"""A claim doesn't read the sleeping runs that can't affect it, and still counts those that can."""

from contextlib import closing, contextmanager
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext

from django_durable import Status, control
from django_durable.claims import in_flight
from django_durable.claims.claimer import Claimer
from django_durable.models import Queue, WorkflowStatus
from tests.benchmarks.data_sets import LOAD_READY, LOAD_RUNNING, QUEUE, load_sleepers
from tests.benchmarks.pinned import END, end, hold_snapshot
from tests.claims.claimers import claimer_of
from tests.support.queue_world import HERE, ME, QueueWorld, Row
from tests.support.reads import count_buffers
from tests.support.samples import STRANGE
from tests.testapp.workflows import echo

pytestmark = [
    pytest.mark.slow,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("new_tables"),
    pytest.mark.rotating,
]

SLEEPERS = 10_000
SLOTS = 20
QUEUES = {
    "fair": {"fair": True},
    "partition_concurrency": {"partition_concurrency": 2},
    "worker_concurrency": {"worker_concurrency": 50},
    "partition_worker_concurrency": {"partition_worker_concurrency": 1},
}


@pytest.fixture
def claimer(monkeypatch, settings):
    monkeypatch.setattr("django_durable.claims.numbers.POLL_INTERVAL", 0.0)
    settings.DURABLE = {"CURSORS": "always"}
    return Claimer(ME, "default")


def fill(options, sleepers=SLEEPERS, groups=None):
    Queue.objects.set(QUEUE, **options)
    load_sleepers(sleepers, groups=groups)
    with connection.cursor() as cursor:
        cursor.execute("VACUUM ANALYZE durable_workflow_status")


@contextmanager
def old_snapshot(groups, queue=QUEUE):
    """Hold a snapshot, under which 10,000 runs of the first `groups` partitions have ended."""
    with closing(connection.copy()) as pin, connection.cursor() as cursor:
        hold_snapshot(pin)
        partitions = [f"s{number % groups}" for number in range(10_000)]
        running = LOAD_RUNNING.format(queue=queue, column="partition_key")
        cursor.execute(running.replace("gen_random_uuid(), nextval", f"'{ME}', nextval"), [partitions])
        cursor.execute(END + " WHERE status = 'PENDING'")
        cursor.execute("VACUUM ANALYZE durable_workflow_status")
        yield


def count_entries(index="%"):
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_stat_force_next_flush()")
        cursor.execute(
            "SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE indexrelname LIKE %s", [index]
        )
        return cursor.fetchone()[0]


def measure_claim(claimer, count, jobs=1):
    """Enqueue and claim a job for each of the first partitions. Return how much `count()` has grown."""
    for number in range(jobs):
        echo.using(partition_key=f"s{number}").enqueue()
    before = count()
    runs = claimer.claim(QUEUE, SLOTS).runs
    cost = count() - before
    assert len(runs) >= jobs
    end([run.id for run in runs])
    return cost


def measure_usual_claim(claimer, count, jobs=1):
    """Return the highest cost of a claim after the worker has got to know the queue."""
    costs = [measure_claim(claimer, count, jobs) for _ in range(8)]
    return max(costs[4:])


@pytest.mark.parametrize("options", QUEUES.values(), ids=QUEUES)
def test_even_the_first_claim_reads_few_sleeping_runs(claimer, options):
    fill(options)
    WorkflowStatus.objects.filter(pk="sleeper-77").update(wake_at=Now() - timedelta(seconds=1))
    assert measure_claim(claimer, count_entries) < SLEEPERS / 10
    assert WorkflowStatus.objects.get(pk="sleeper-77").status == Status.SUCCESS
    assert measure_usual_claim(claimer, count_entries) < SLEEPERS / 10


@pytest.mark.parametrize(
    ("name", "dead_queue"),
    [("fair", QUEUE), ("partition_concurrency", QUEUE), ("fair", "other"), ("worker_concurrency", "other")],
)
def test_under_an_old_snapshot_a_claim_reads_neither_sleepers_nor_dead_rows_of_others(
    claimer, name, dead_queue
):
    fill(QUEUES[name])
    with old_snapshot(SLEEPERS, dead_queue):
        assert measure_usual_claim(claimer, count_entries) < SLEEPERS / 10


def test_a_claim_scans_while_dead_rows_make_lookups_dearer(claimer, monkeypatch, execute):
    fill({"fair": True})
    with old_snapshot(SLOTS):
        buffers = measure_usual_claim(claimer, count_buffers, SLOTS)
        with monkeypatch.context() as patch:
            patch.setattr(in_flight, "FIRST_SCAN", 2 * SLEEPERS)
            assert buffers <= 1.25 * measure_usual_claim(claimer, count_buffers, SLOTS)
    execute("VACUUM durable_workflow_status")
    claimer.hints[QUEUE].count_costs.expires_at -= in_flight.KEEP_FOR
    assert measure_usual_claim(claimer, count_entries) < SLEEPERS / 10


@pytest.mark.parametrize(
    "options", [{"fair": True}, {"partition_concurrency": 1}, {"partition_concurrency": 2}], ids=str
)
def test_a_claim_makes_no_lookups_if_every_sleeper_has_a_backlog(claimer, options, execute):
    execute(LOAD_READY.format(n=10_000, queue=QUEUE, key="NULL", partition="'s' || mod(i, 1500)", priority=0))
    fill(options, 1500)
    assert measure_usual_claim(claimer, lambda: count_entries("durable_group_in_flight"), jobs=0) == 0


def test_dead_rows_of_a_few_groups_do_not_make_a_claim_scan_many_more_sleepers(claimer):
    fill({"fair": True}, 3 * SLEEPERS)
    with old_snapshot(SLOTS):
        assert measure_usual_claim(claimer, lambda: count_entries("durable_in_flight"), SLOTS) < SLEEPERS / 5


def test_claims_are_cheap_again_after_a_backlog_of_many_groups(claimer, execute):
    execute(LOAD_READY.format(n=3000, queue=QUEUE, key="NULL", partition="'s' || i", priority=0))
    fill({"fair": True}, 3 * SLEEPERS)
    assert measure_claim(claimer, lambda: count_entries("durable_in_flight")) >= 3 * SLEEPERS
    execute("DELETE FROM durable_workflow_status WHERE status = 'ENQUEUED'")
    assert measure_usual_claim(claimer, count_entries) < SLEEPERS / 10


def test_many_running_runs_need_no_lookups(claimer):
    Queue.objects.set(QUEUE, fair=True)
    with connection.cursor() as cursor:
        cursor.execute(LOAD_RUNNING.format(queue=QUEUE, column="partition_key"), [["s0"] * 3000])
    assert measure_claim(claimer, lambda: count_entries("durable_group_in_flight")) == 0


def test_sleepers_add_one_round_trip():
    fill({"fair": True})
    echo.using(partition_key="s1").enqueue()
    claimer = Claimer(ME, "default")
    claimer.queues_with_work([QUEUE])
    with CaptureQueriesContext(connection) as sent:
        assert claimer.claim(QUEUE, SLOTS).runs
    assert len(sent) == 3


def test_a_run_behind_a_sleeper_is_explained_without_reading_the_others(claimer):
    fill({"fair": True, "partition_concurrency": 1})
    run = echo.using(partition_key="s9000").enqueue()
    before = count_entries()
    reasons = control.why_waiting(run.id)
    assert count_entries() - before < SLEEPERS / 2
    assert (1, 1) in [(reason.used, reason.limit) for reason in reasons]


def sleeper(number, **group):
    return Row(f"s{number}", 5000 + number, Status.WAITING, holds_slot=True, **group)


def assert_claims_as_expected(world):
    world.load()
    assert [run.id for run in claimer_of(world).claim(HERE, world.slots).runs] == world.expected()


@pytest.mark.parametrize("limit", [1, len(STRANGE) + 1, len(STRANGE) + 2])
def test_lookups_find_any_name_and_all_groups_without_a_partition(limit):
    groups = [{}, *({kind: name} for kind in ("partition", "key") for name in STRANGE)]
    rows = [sleeper(number, partition="idle") for number in range(7000)]
    rows += [sleeper(7000 + number, **group) for number, group in enumerate(groups)]
    rows += [Row(f"w{number}", number + 1, **group) for number, group in enumerate(groups)]
    assert_claims_as_expected(QueueWorld(rows, {"partition_concurrency": limit}, slots=50))


@pytest.mark.parametrize("others", [0, 30_000], ids=["the scan ends", "it doesn't"])
def test_a_fair_claim_finds_the_least_busy_groups_at_the_back(others):
    rows = [sleeper(number, partition=f"g{number % 1000}") for number in range(2990)]
    rows += [sleeper(3000 + number, partition="idle") for number in range(others)]
    rows += [Row(f"w{number}", number + 1, partition=f"g{number % 1000}") for number in range(2000)]
    assert_claims_as_expected(QueueWorld(rows, {"fair": True}, slots=SLOTS))
