"""The cost of polling while a long transaction keeps VACUUM from removing dead index entries.

The dead rows are in random heap order. `plain` is an otherwise empty queue without limits. `keyed` also has
a backlog of a key at its limit, and 5,000 groups. Five runs arrive before each poll, which finds the queues
with work and claims. The cursors' clock advances by 0.1 s per poll, so full passes are as frequent as in a
real worker. Buffer counts include the system catalogs.

`delays`, `wake-ups` and `turns` count the buffers of a whole run, after some runs of that kind have ended and
after ten times as many. The full pass is counted separately.
"""

import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from types import SimpleNamespace
from uuid import uuid4

from django.db import connection
from django.db.backends.base.base import BaseDatabaseWrapper
from django.test.utils import override_settings

from django_durable import send
from django_durable.claims import cursors
from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue
from django_durable.worker.services.maintenance import MaintenanceTimer
from tests.benchmarks.data_sets import LOAD_READY, LOAD_RUNNING, QUEUE
from tests.benchmarks.report import Report
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo

SLOTS = 20
ARRIVALS = 5
CADENCE = 0.1
KEYS = {"plain": "NULL", "keyed": "'g' || mod(i, 5000)"}


def run(quick: bool, only: Sequence[str]) -> Report:
    report = Report("pinned")
    dead, polls = (40_000, 60) if quick else (200_000, 200)
    for shape in HISTORIES:
        if not only or shape in only:
            few, many = (_measure_timers(report, shape, ended) for ended in (dead // 10, dead))
            report.add("growth", many / few, "ratio", shape=shape, dead=dead)
    for shape in KEYS:
        if not only or shape in only:
            with (
                pinned_horizon(shape, dead, blocked=dead // 10),
                override_settings(DURABLE={"CURSORS": "always"}),
            ):
                _measure(report, shape, dead, polls)
    return report


def _measure_timers(report: Report, shape: str, ended: int) -> float:
    """Report and return the median buffers of a run, with the default settings."""
    timer, claimer = MaintenanceTimer("default"), Claimer(ExecutorFactory.create().id, "default")

    def poll() -> list[str]:
        while not timer.tick():
            pass
        return claimer.queues_with_work([QUEUE])

    def take() -> list[str]:
        return [run.id for queue in poll() for run in claimer.claim(queue, SLOTS).runs]

    def execute_run() -> None:
        options = {"delays": {"delay": 1e-6}, "turns": {"limit_key": uuid4().hex, "ordered": True}}
        run = echo.using(queue=QUEUE, **options.get(shape, {})).enqueue()
        if shape == "wake-ups":
            cursor.execute(SUSPEND + " WHERE id = ANY(%s)", [take()])
            send(run, True)
        if take() != [run.id]:
            raise AssertionError(f"{run.id} was not claimed")
        end([run.id])
        poll()

    with closing(connection.copy()) as pin, connection.cursor() as cursor:
        cursor.execute("TRUNCATE durable_workflow_status, durable_turn, durable_queue, durable_limit")
        Queue.objects.create(name=QUEUE)
        text = LOAD_READY.format(n=ended, queue=QUEUE, key="NULL", partition="NULL", priority="0")
        cursor.execute(text + " ORDER BY hashint4(i)")
        hold_snapshot(pin)
        cursor.execute(";".join([CLAIM, *HISTORIES[shape], END, "DELETE FROM durable_turn"]))
        for _ in range(cursors.OLD_HORIZON):
            cursor.execute("SELECT pg_current_xact_id()")
        cursor.execute("VACUUM ANALYZE")
        cost = statistics.median(_count_buffers(execute_run) for _ in range(20))
        timer = MaintenanceTimer("default")
        claimer.wake_cursors.forget()
        report.add("run_buffers", cost, "buffers", shape=shape, dead=ended)
        report.add("full_pass_buffers", _count_buffers(poll), "buffers", shape=shape, dead=ended)
    return cost


def _count_buffers(action: Callable[[], object]) -> int:
    before = buffers()
    action()
    return buffers() - before


def _measure(report: Report, shape: str, dead: int, polls: int) -> None:
    named = {"shape": shape, "dead": dead, "polls": polls}
    loop = Loop(shape)
    for _ in range(polls):
        loop.poll()
    report.add("poll_buffers", statistics.median(loop.buffers[1:]), "buffers", **named)
    report.add("poll_ms", statistics.median(loop.seconds[1:]) * 1000, "ms", **named)
    report.add("loop_buffers", sum(loop.buffers), "buffers", **named)
    report.add("claimed_of_arrived", loop.claimed / loop.arrived, "share", **named)


class Loop:
    """One claimer's polls, and what arrives before each."""

    def __init__(self, shape: str) -> None:
        self.shape = shape
        self.clock = 1000.0
        vars(cursors)["time"] = SimpleNamespace(**vars(time) | {"monotonic": lambda: self.clock})
        self.claimer = Claimer(uuid4(), "default")
        self.buffers: list[int] = []
        self.seconds: list[float] = []
        self.arrived = self.claimed = 0

    def poll(self) -> None:
        expected = arrive(self.shape, self.arrived)
        self.arrived += len(expected)
        self.clock += CADENCE
        before = buffers()
        started = time.perf_counter()
        self.claimer.queues_with_work([QUEUE])
        taken = [run.id for run in self.claimer.claim(QUEUE, SLOTS).runs]
        self.seconds.append(time.perf_counter() - started)
        self.buffers.append(buffers() - before)
        if self.shape == "plain" and taken != expected:
            raise AssertionError(f"{expected} arrived, {taken} was claimed")
        self.claimed += len(taken)
        end(taken)


def arrive(shape: str, number: int) -> list[str]:
    with connection.cursor() as cursor:
        cursor.execute(ARRIVE.format(queue=QUEUE, key=KEYS[shape]), [number, number + ARRIVALS - 1])
        return [workflow_id for (workflow_id,) in cursor.fetchall()]


def end(ids: list[str]) -> None:
    with connection.cursor() as cursor:
        cursor.execute(END + " WHERE id = ANY(%s)", [ids])


@contextmanager
def pinned_horizon(shape: str, dead: int, blocked: int) -> Iterator[None]:
    pin = connection.copy()
    try:
        build(shape, dead, blocked, lambda: hold_snapshot(pin))
        yield
    finally:
        pin.close()


def build(shape: str, dead: int, blocked: int, pin: Callable[[], None]) -> None:
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE durable_workflow_status, durable_queue, durable_limit, durable_rate_start")
        Queue.objects.create(name=QUEUE)
        columns = {"partition": "NULL", "priority": "0"}
        text = LOAD_READY.format(n=dead, queue=QUEUE, key=KEYS[shape], **columns)
        cursor.execute(text + " ORDER BY hashint4(i)")
        pin()
        cursor.execute(CLAIM)
        cursor.execute(END + " WHERE status = 'PENDING'")
        if shape == "keyed":
            Limit.objects.create(key="full", max_running=1)
            text = LOAD_READY.format(n=blocked, queue=QUEUE, key="'full'", **columns)
            cursor.execute(text.replace("01930000", "01940000"))
            cursor.execute(LOAD_RUNNING.format(queue=QUEUE, column="limit_key"), [["full"]])
        cursor.execute("VACUUM ANALYZE durable_workflow_status")
        cursor.execute("CHECKPOINT")


def hold_snapshot(pin: BaseDatabaseWrapper) -> None:
    with pin.cursor() as cursor:
        cursor.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        cursor.execute("SELECT count(*) FROM durable_workflow_status")


def buffers() -> int:
    """What all sessions touched so far, this one included."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_stat_force_next_flush()")
        cursor.execute("SELECT pg_stat_clear_snapshot()")
        cursor.execute("SELECT blks_hit + blks_read FROM pg_stat_database WHERE datname = current_database()")
        return int(cursor.fetchone()[0])


CLAIM = """
UPDATE durable_workflow_status
SET status = 'PENDING', claim_token = gen_random_uuid(), executor_id = gen_random_uuid(),
    claim_seq = nextval('durable_claim_seq'), started_at = now(),
    line = NULL, group_line = NULL, enqueued_xid = NULL
WHERE status = 'ENQUEUED'
"""
END = """
UPDATE durable_workflow_status
SET status = 'SUCCESS', completed_at = now(), claim_seq = NULL, claim_token = NULL, executor_id = NULL
"""
SUSPEND = """
UPDATE durable_workflow_status
SET status = 'WAITING', wait_topic = 'message ', claim_token = NULL, executor_id = NULL
"""
DELAY = "UPDATE durable_workflow_status SET status = 'DELAYED', claim_token = NULL, delay_until = "
EARLIER = "now() - interval '1 minute' - random() * interval '1 hour'"
# What happens to the runs between their claim and their end.
HISTORIES = {
    "delays": [DELAY + EARLIER],
    "wake-ups": [f"{SUSPEND}, wake_at = now() + interval '1 day'", f"{SUSPEND}, wake_at = {EARLIER}"],
    "turns": [DELAY + "'9800-01-01', headers = jsonb_build_object('turn', id)", DELAY + EARLIER],
}
ARRIVE = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, seq, line, group_line, enqueued_xid, limit_key,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, attributes, headers, awaited
)
SELECT
    'arrival' || lpad(i::text, 8, '0'), 'benchmark', 'ENQUEUED', '{queue}', 0, place, place, place,
    pg_current_xact_id(), {key},
    0, 1, 0, now(), now(), '[[], {{}}]', 'json', '{{}}', '{{}}', false
FROM (SELECT i, nextval('durable_line_seq') AS place FROM generate_series(%s, %s) AS i) AS given
RETURNING id
"""
