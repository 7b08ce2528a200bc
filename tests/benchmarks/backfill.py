"""in_batches() on a large table: its time against a plain loop, its memory, and its result after crashes."""

import random
from collections.abc import Sequence
from functools import partial
from statistics import median
from time import monotonic

from django.db import connection, transaction
from django.db.models import F

from django_durable import Status
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.runs.checkpoints import BatchPosition
from tests.benchmarks import bodies
from tests.benchmarks.crew import rest, rss_mb, start_worker, workers
from tests.benchmarks.report import Report
from tests.support.waiting import until
from tests.testapp.models import Ledger

SIZE = 1000  # the default of in_batches()
KILLS = 10
ROUNDS = 2
PATIENCE = 300.0


def run(quick: bool, only: Sequence[str], sizes: Sequence[int] = ()) -> Report:
    report, rows = Report("backfill"), sizes[0] if sizes else 50_000 if quick else 1_000_000
    _drop_secondary_indexes()
    if not only or "speed" in only:
        _compare_with_loop(report, rows, 1 if quick else ROUNDS)
    if not only or "kills" in only:
        _kill_workers(report, rows)
    return report


def _compare_with_loop(report: Report, rows: int, rounds: int) -> None:
    plain, durable, memory = [], [], []
    with workers(1) as (worker,):
        bodies.backfill.enqueue().result(timeout=PATIENCE)  # on the empty table, to wait for the worker
        for _ in range(rounds):
            _fill(rows)
            plain.append(_time_plain_loop())
            _check(rows)
            _fill(rows)
            handle = bodies.backfill.enqueue()
            for share in (0.1, 0.9):
                until(partial(_has_reached, handle.id, rows * share), PATIENCE, 0.1)
                memory.append(rss_mb(worker.pid))
            handle.result(timeout=PATIENCE)
            _check(rows)
            row = WorkflowStatus.objects.get(pk=handle.id)
            assert row.completed_at is not None
            durable.append((row.completed_at - row.created_at).total_seconds())
    report.add("plain_loop", median(plain), "s", rows=rows)
    report.add("in_batches", median(durable), "s", rows=rows)
    report.add("ratio", median(durable) / median(plain), "times", rows=rows)
    report.add("memory_at_10_percent", memory[0], "MiB", rows=rows)
    report.add("memory_at_90_percent", memory[1], "MiB", rows=rows)
    report.add("memory_in_last_round", memory[-1], "MiB", rows=rows)


def _time_plain_loop() -> float:
    """Send the same queries as in_batches() and its step, with one transaction for each batch."""
    began, after, keys = monotonic(), 0, Ledger.objects.order_by("pk").values_list("pk", flat=True)
    while batch := list(keys.filter(pk__gt=after)[:SIZE]):
        with transaction.atomic():
            Ledger.objects.filter(pk__in=batch).update(amount=F("amount") + 1)
        after = batch[-1]
    return monotonic() - began


def _kill_workers(report: Report, rows: int) -> None:
    """Kill the worker at a random moment after each twelfth of the table. The last worker finishes."""
    _fill(rows)
    handle, done, kills = bodies.backfill.enqueue(), 0, 0
    for number in range(1, KILLS + 2):
        worker = start_worker(settings="tests.benchmarks.worker_settings", BENCH_LEASE="2")
        try:
            if number > KILLS:
                handle.result(timeout=PATIENCE)
            else:
                target = max(rows * number // (KILLS + 2), done + 1)
                until(partial(_has_reached, handle.id, target), PATIENCE)
                rest(random.uniform(0, 0.01))
        finally:
            worker.kill()
            worker.wait()
        done = _count_done(handle.id)
        kills += handle.status == Status.PENDING and done < rows
    _check(rows)
    assert kills == KILLS, f"only {kills} kills interrupted the backfill; use more rows"
    report.add("kills", kills, "kills", rows=rows)
    report.add("changed_exactly_once", Ledger.objects.filter(amount=1).count(), "rows", rows=rows)
    report.add("history", StepOutput.objects.filter(workflow_id=handle.id).count(), "records", rows=rows)


def _count_done(run_id: str) -> int:
    cursor = StepOutput.objects.filter(workflow_id=run_id, step=1).first()
    return 0 if cursor is None else BatchPosition.loads(cursor.output).rows


def _has_reached(run_id: str, rows: float) -> bool:
    return _count_done(run_id) >= rows or WorkflowStatus.objects.get(pk=run_id).completed_at is not None


def _drop_secondary_indexes() -> None:
    """Make the updates as cheap as possible, so that they hide little of the overhead."""
    with connection.cursor() as cursor:
        for name, found in connection.introspection.get_constraints(cursor, Ledger._meta.db_table).items():
            if found["index"] and not found["primary_key"]:
                cursor.execute(f"DROP INDEX {name}")


def _fill(rows: int) -> None:
    table = Ledger._meta.db_table
    with connection.cursor() as cursor:
        cursor.execute(f"TRUNCATE {table} RESTART IDENTITY")
        insert = f"INSERT INTO {table} (run_id, step, amount) SELECT '', '', 0 FROM generate_series(1, %s)"
        cursor.execute(insert, [rows])
        cursor.execute(f"VACUUM ANALYZE {table}")
        cursor.execute("CHECKPOINT")


def _check(rows: int) -> None:
    wrong = rows - Ledger.objects.filter(amount=1).count()
    assert not wrong, f"{wrong} rows were not changed exactly once"
