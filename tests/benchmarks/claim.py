"""The median time to claim 20 of 100,000 ready runs, compared with ranking the whole queue.

The table has a row for each queue: the layout in which the claim gains least, and the slowest first claim of
any layout. By default, it has the queues for which akadze 0.6.0 has published the gain of its windowed claim.

A first claim has no cursors, but its connection has claimed before. Its runs are put back and the table is
vacuumed, so each first claim sees the same queue. Later claims use cursors where those help. Between them,
the claimed runs finish and as many new ones arrive.

The time includes the commit, but not the preceding query for the queues that have work.
"""

import statistics
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, NamedTuple
from uuid import uuid4

from django.db import connection, transaction
from django.db.backends.utils import CursorWrapper
from django.test.utils import override_settings

from django_durable.claims.claimer import Claimer
from django_durable.database import sql
from tests.benchmarks.data_sets import DATA_SETS, QUEUE, DataSet
from tests.benchmarks.full_ranking import claim_by_full_ranking
from tests.benchmarks.report import Report

SLOTS = 20
ROWS = 100_000
ROUNDS = 15
# The milliseconds of akadze's full ranking, divided by those of its windowed claim, for ROWS and SLOTS.
PUBLISHED_GAINS = {
    ("20k-keys", "fair"): 313 / 2.6,
    ("200-of-400-busy", "fair"): 276 / 7.3,
    ("5k-urgent", "fair"): 255 / 4.6,
    ("1k-keys-at-limit", "default"): 201 / 14,
    ("1k-keys-at-limit", "fair"): 252 / 15,
    ("50-keys-one-deep", "fair"): 190 / 4.3,
    ("first-50k-blocked", "default"): 187 / 5.7,
    ("first-50k-blocked", "fair"): 159 / 4.2,
    ("one-group", "fair"): 120 / 17.9,
    ("whole-queue-blocked", "default"): 93 / 16.1,
    ("whole-queue-blocked", "fair"): 92 / 17.2,
}


class Cost(NamedTuple):
    """Seconds by the clock, which busy neighbours change, and of processor time here and in the server."""

    seconds: float
    cpu: float

    def __str__(self) -> str:
        return f"{self.seconds * 1000:.2f} ms ({self.cpu * 1000:.2f} of CPU)"


class Timing(NamedTuple):
    """The milliseconds that were measured in one layout."""

    layout: str
    ranking: float
    first: float
    later: float

    @property
    def gain(self) -> float:
        return self.ranking / self.later


def run(quick: bool, only: Sequence[str], sizes: Sequence[int] = (ROWS,)) -> Report:
    """Quick: the main layout alone."""
    report = Report("claim")
    names = only or [name for name, _ in PUBLISHED_GAINS]
    (rows,) = sizes
    for data_set in DATA_SETS:
        for order in data_set.orders if data_set.name in names else ():
            layouts = [data_set.main_layout] if quick else data_set.layouts
            timings = [measure(data_set, order, layout, rows) for layout in layouts]
            published = PUBLISHED_GAINS.get((data_set.name, order)) if rows == ROWS else None
            report.rows.append({"queue": data_set.name, "order": order, **summarize(timings, published)})
    return report


def measure(data_set: DataSet, order: str, layout: str, rows: int) -> Timing:
    data_set.load(order, layout, rows)
    # The two sides of the gain come one after the other, because the speed of a machine drifts.
    first, ranking, later = cold(), full_ranking(order), warm()
    found = f"ranking {ranking:.0f} ms, first claim {first}, claim {later}"
    print(f"   {data_set.name}, {order}, {layout}: {found}", flush=True)
    return Timing(layout, ranking, first.seconds * 1000, later.seconds * 1000)


def summarize(timings: Sequence[Timing], published: float | None) -> dict[str, Any]:
    worst = min(timings, key=lambda timing: timing.gain)
    row = {
        "worst layout": worst.layout,
        "ranking, ms": round(worst.ranking),
        "claim, ms": round(worst.later, 1),
        "slowest first claim, ms": round(max(timing.first for timing in timings), 1),
        "gain": round(worst.gain),
    }
    if published is not None:
        row |= {"akadze's gain": round(published, 1), "quotient": round(worst.gain / published, 2)}
    return row


def full_ranking(order: str, rounds: int = 3) -> float:
    def claim() -> list[str]:
        return claim_by_full_ranking(QUEUE, SLOTS, order == "fair")

    expected = [run.id for run in _claimer("never").claim(QUEUE, SLOTS).runs]
    put_back(expected)
    times = []
    for _ in range(rounds):
        seconds, taken = timed(claim)
        if set(taken) != set(expected):
            raise AssertionError(
                f"the claim takes {sorted(expected)}, ranking the whole line {sorted(taken)}"
            )
        put_back(taken)
        times.append(seconds)
    return statistics.median(times) * 1000


def cold() -> Cost:
    costs = []
    for _ in range(ROUNDS + 1):
        claimer = _claimer("never")
        claimer.queues_with_work([QUEUE])
        cost, taken = measured(claimer)
        put_back(taken)
        costs.append(cost)
    return median(costs[1:])


def warm() -> Cost:
    costs = []
    with override_settings(DURABLE={"CURSORS": "auto"}):
        claimer = Claimer(uuid4(), "default")
        for _ in range(ROUNDS + 3):
            claimer.queues_with_work([QUEUE])
            cost, taken = measured(claimer)
            replace(taken)
            costs.append(cost)
    return median(costs[3:])


def _claimer(cursors: str) -> Claimer:
    with override_settings(DURABLE={"CURSORS": cursors}):
        return Claimer(uuid4(), "default")


def measured(claimer: Claimer) -> tuple[Cost, list[str]]:
    server, own = server_cpu(), time.process_time()
    seconds, taken = timed(lambda: [run.id for run in claimer.claim(QUEUE, SLOTS).runs])
    return Cost(seconds, time.process_time() - own + server_cpu() - server), taken


def median(costs: Sequence[Cost]) -> Cost:
    return Cost(*(statistics.median(values) for values in zip(*costs, strict=True)))


def server_cpu() -> float:
    """Seconds of processor time that the server spent on this connection; 0 where Linux does not tell."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        told = Path(f"/proc/{cursor.fetchone()[0]}/schedstat")
    return int(told.read_text().split()[0]) / 1e9 if told.exists() else 0.0


def timed(claim: Callable[[], list[str]]) -> tuple[float, list[str]]:
    started = time.perf_counter()
    taken = claim()
    return time.perf_counter() - started, taken


def put_back(ids: list[str]) -> None:
    """Make the queue what it was before these were claimed."""
    with connection.cursor() as cursor:
        cursor.execute(PUT_BACK, [ids])
        cursor.execute("DELETE FROM durable_rate_start")
        cursor.execute("VACUUM durable_workflow_status")
        plan_again(cursor)


def plan_again(cursor: CursorWrapper) -> None:
    """Make the session's plans, which VACUUM threw away: in a worker the next of many claims would do so."""
    cursor.execute("SELECT name, cardinality(parameter_types) FROM pg_prepared_statements")
    known = cursor.fetchall()
    with transaction.atomic():
        cursor.execute(sql.load("set_plans_and_timeouts"))
        for name, parameters in known:
            cursor.execute(f"EXPLAIN EXECUTE {name} ({', '.join(['NULL'] * parameters)})".replace("()", ""))


def replace(ids: list[str]) -> None:
    """Settle what was claimed; as many rows with the same keys arrive behind the line."""
    with connection.cursor() as cursor:
        cursor.execute(ARRIVE, [ids])
        cursor.execute(SETTLE, [ids])


PUT_BACK = """
UPDATE durable_workflow_status
SET status = 'ENQUEUED', line = seq, group_line = seq, enqueued_xid = pg_current_xact_id(),
    claims = 0, claim_seq = NULL, claim_token = NULL,
    executor_id = NULL, started_at = NULL
WHERE id = ANY(%s)
"""
SETTLE = """
UPDATE durable_workflow_status
SET status = 'SUCCESS', completed_at = now(), claim_seq = NULL, claim_token = NULL, executor_id = NULL
WHERE id = ANY(%s)
"""
ARRIVE = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, seq, line, group_line, enqueued_xid, partition_key, limit_key,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, attributes, headers, awaited
)
SELECT
    gen_random_uuid()::text, name, 'ENQUEUED', queue, priority, place, place, place, pg_current_xact_id(),
    partition_key, limit_key,
    0, 1, 0, now(), now(), input, serialization, attributes, headers, awaited
FROM (
    SELECT *, nextval('durable_line_seq') AS place
    FROM durable_workflow_status WHERE id = ANY(%s) ORDER BY seq
) AS claimed
"""
