"""Explains the package's statements on a temporary server: `python -m tests.support.plans` prints JSON.

For each state of the tables and each statement, it gives the plan, the indexes used and the buffers touched.
"""

import json
import os
import re
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

from tests.support.plan_budgets import EXPECTED, QUEUE, ROWS, Wanted

PINNED, PRUNED = "pinned horizon", "pinned horizon, pruned"
UNANALYZED = "no statistics"
JOINED = "\x1f"
EMPTY, IDLE = "analyzed while empty", "analyzed while idle"
DEAD = "dead entries in every partial index"
WITHOUT_DEAD_ROWS = ("fresh statistics", IDLE, EMPTY)
STATES = (*WITHOUT_DEAD_ROWS, PINNED, PRUNED, DEAD)
HOW = ("", ", planned in general")  # with its parameters at hand, or for any, as one that is sent often
BIG = (
    "durable_workflow_status",
    "durable_step_output",
    "durable_rate_start",
    "durable_message",
    "durable_event",
    "durable_event_history",
    "durable_stream_entry",
    "durable_schedule",
)


def main() -> None:
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.settings"
    sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "example_project"))
    import django
    from django.core.management import call_command

    django.setup()
    call_command("migrate", verbosity=0)
    json.dump({state: explain_all(places) for state, places in states()}, sys.stdout)


def explain_all(places: dict[str, Any]) -> dict[str, dict[str, Any]]:
    return {
        f"{name}{how}": explain(name, wanted, places, is_general=bool(how))
        for name, wanted in EXPECTED.items()
        for how in HOW
    }


def states() -> Iterator[tuple[str, dict[str, Any]]]:
    """Take the tables from one state to the next. Yields each, with the places from which cursors read."""
    from django.db import connection

    from tests.benchmarks.pinned import hold_snapshot

    with closing(connection.copy()) as pin, connection.cursor() as cursor:
        cursor.execute("ALTER SYSTEM SET autovacuum = off")
        cursor.execute("SELECT pg_reload_conf()")
        cursor.execute("TRUNCATE durable_queue, durable_limit, durable_workflow_status")
        load(cursor)
        places = arrive(cursor)
        yield UNANALYZED, places
        cursor.execute("VACUUM ANALYZE")
        yield STATES[0], places
        for state, changes in ((PINNED, f"{CLAIM_ALL}; {SETTLE_ALL}"), (PRUNED, PRUNE_ALL)):
            cursor.execute("DELETE FROM durable_workflow_status WHERE id LIKE 'live%'")
            if state == PINNED:
                cursor.execute("VACUUM durable_workflow_status")
                hold_snapshot(pin)
            cursor.execute(changes)
            cursor.execute("VACUUM ANALYZE durable_workflow_status")
            yield state, arrive(cursor)
        cursor.execute("DELETE FROM durable_workflow_status WHERE id LIKE 'live%'")
        leave_dead_entries(cursor)
        yield DEAD, arrive(cursor)
        pin.close()
        for state in (IDLE, EMPTY):
            analyze_without_work(cursor, ended=2000 if state == IDLE else 0)
            load(cursor)
            yield state, arrive(cursor)


def analyze_without_work(cursor: Any, ended: int) -> None:
    """Take statistics as autovacuum does when only ended runs are left. The tables keep their pages."""
    for table in (*BIG, "durable_turn", "durable_undo", "durable_queue", "durable_limit"):
        cursor.execute(f"DELETE FROM {table}")
    cursor.execute(LOAD_ENDED, [ended])
    cursor.execute("VACUUM (ANALYZE, TRUNCATE false)")


def leave_dead_entries(cursor: Any) -> None:
    """Under a held snapshot, leave entries in every partial index, with times in the past and the future."""
    cursor.execute(PARTIAL_INDEXES)
    indexes = cursor.fetchall()
    cursor.execute(LOAD_PASSING)
    for name, table, condition in indexes:
        cursor.execute(f"SELECT count(*) FROM {table} WHERE {condition}")
        assert cursor.fetchone()[0] >= 1000, f"LOAD_PASSING has too few rows for {name}"
    cursor.execute(DELETE_PASSING)
    cursor.execute("VACUUM ANALYZE")


def arrive(cursor: Any) -> dict[str, Any]:
    cursor.execute(PLACES)
    places = dict(zip(("cursor", "oldest", "xmax"), cursor.fetchone(), strict=True))
    cursor.execute(ARRIVE)
    return places


def load(cursor: Any) -> None:
    from django_durable.models import Limit, Queue
    from tests.benchmarks.data_sets import LOAD_READY, LOAD_RUNNING

    Queue.objects.create(name=QUEUE)
    Limit.objects.bulk_create([Limit(key=f"k{number}", max_running=5) for number in range(1000)])
    ready = LOAD_READY.format(n=ROWS, queue=QUEUE, key="'k' || mod(i, 400)", partition="NULL", priority="0")
    cursor.execute(ready + " ORDER BY hashint4(i)")
    cursor.execute(LOAD_RUNNING.format(queue=QUEUE, column="limit_key"), [[f"k{n}" for n in range(400)]])
    cursor.execute(LOAD_OTHERS)
    for text in (*LOAD_WHAT_HANGS, LOAD_STARTS):
        cursor.execute(text.format(rows=ROWS))


def explain(name: str, wanted: Wanted, places: dict[str, Any], *, is_general: bool) -> dict[str, Any]:
    """Run the statement, sorts forbidden if it is sent so, and undo it."""
    from django.db import connection, transaction

    from django_durable.database import sql
    from django_durable.database.prepared import Prepared

    text = sql.load(name)
    kept = Prepared.of("explained", text)
    with transaction.atomic(), connection.cursor() as cursor:
        if is_general:
            cursor.execute(f"{sql.load('set_plans_and_timeouts')}; {kept.make}")
            text = kept.use
        if sql.PlannerSetting.NO_SORTS in sql.load_planner(name):
            cursor.execute(sql.load("set_sorts_forbidden"))
            cursor.execute("SET LOCAL jit = off")
        cursor.execute(f"EXPLAIN (ANALYZE, BUFFERS, TIMING OFF) {text}", _placed(wanted.params, places))
        plan = "\n".join(line for (line,) in cursor.fetchall())
        if is_general:
            cursor.execute(kept.drop)
        transaction.set_rollback(True)
    body = plan.split("Planning:")[0]
    used = re.findall(rf"using (\w+) on (?:{'|'.join(BIG)})\b|Bitmap Index Scan on (\w+)", body)
    buffers = re.search(r"Buffers: ([^\n]*)", body)
    return {
        "plan": plan,
        "indexes": sorted({one or other for one, other in used}),
        "buffers": sum(map(int, re.findall(r"(?:hit|read)=(\d+)", buffers[1]))) if buffers else 0,
    }


def _placed(params: dict[str, Any], places: dict[str, Any]) -> dict[str, Any]:
    """Fill in the places for their names."""

    def place(value: Any) -> Any:
        if isinstance(value, list):
            return [place(one) for one in value]
        if isinstance(value, str) and JOINED in value:
            return JOINED.join(str(place(one)) for one in value.split(JOINED))
        return places.get(value, value) if isinstance(value, str) else value

    return {name: place(value) for name, value in params.items()}


PLACES = """
SELECT
    (SELECT last_value FROM durable_line_seq),
    (SELECT coalesce(min(claim_seq), nextval('durable_claim_seq')) FROM durable_workflow_status),
    pg_snapshot_xmax(pg_current_snapshot())::text
"""
CLAIM_ALL = """
UPDATE durable_workflow_status
SET status = 'PENDING', claim_token = gen_random_uuid(), executor_id = gen_random_uuid(),
    claim_seq = nextval('durable_claim_seq'), started_at = now(),
    line = NULL, group_line = NULL, enqueued_xid = NULL
WHERE status = 'ENQUEUED'
"""
SETTLE_ALL = """
UPDATE durable_workflow_status
SET status = 'SUCCESS', completed_at = now() - interval '30 minutes', -- old runs are the ones that get pruned
    claim_seq = NULL, claim_token = NULL, executor_id = NULL
WHERE status = 'PENDING'
"""
PRUNE_ALL = "DELETE FROM durable_workflow_status WHERE started_at IS NOT NULL"
ARRIVE = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, seq, line, group_line, enqueued_xid, limit_key,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, attributes, headers, awaited
)
SELECT
    'live' || lpad(i::text, 8, '0'), 'benchmark', 'ENQUEUED', 'default', 0, place, place, place,
    pg_current_xact_id(), 'k' || i,
    0, 1, 0, now(), now(), '[[], {}]', 'json', '{}', '{}', false
FROM (SELECT i, nextval('durable_line_seq') AS place FROM generate_series(0, 39) AS i) AS given
"""
LOAD_OTHERS = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, seq, delay_until, completed_at, wake_at, error,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, attributes, headers, awaited
)
SELECT
    'other' || i, 'benchmark', status, 'default', 0, i,
    CASE WHEN status = 'DELAYED' THEN now() + interval '1 day' END,
    CASE status WHEN 'SUCCESS' THEN now() WHEN 'ERROR' THEN now() - i * interval '1 minute' END,
    CASE WHEN status = 'WAITING' THEN now() + interval '1 day' END,
    CASE WHEN status = 'ERROR' THEN '{"type":"shop:Error' || mod(i, 3) || '"}' END,
    0, 1, 0, now(), now(), '[[], {}]', 'json', '{}', '{}', false
FROM (
    SELECT i, (ARRAY['DELAYED', 'WAITING', 'SUCCESS', 'ERROR'])[1 + mod(i, 4)] AS status
    FROM generate_series(1, 4000) AS i
) AS given
"""
LOAD_ENDED = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, completed_at,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, attributes, headers, awaited
)
SELECT 'idle' || i, 'benchmark', 'SUCCESS', 'default', 0, now(),
    0, 1, 0, now(), now(), '[[], {}]', 'json', '{}', '{}', false
FROM generate_series(1, %s) AS i
"""
# Limits are configuration, so no rows pass through their index.
PARTIAL_INDEXES = """
SELECT indexrelid::regclass::text, indrelid::regclass::text, pg_get_expr(indpred, indrelid)
FROM pg_index
WHERE indpred IS NOT NULL AND indrelid::regclass::text ~ '^durable_(?!limit|celery)'
"""
LOAD_PASSING = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, line, group_line, enqueued_xid, claim_seq, executor_id, completed_at,
    delay_until, wake_at, deadline, expires_at, wait_topic, wait_topics,
    parent_id, partition_key, limit_key, schedule_name, deduplication_id, attributes, headers,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, awaited, error,
    rules, cancelled_claim, last_executor
)
SELECT
    id, 'django_durable.undo', status, 'default', 0, line, line, line::text::xid8,
    CASE WHEN i <= 1000 THEN 0 END, gen_random_uuid(),
    CASE WHEN status IN ('SUCCESS', 'ERROR', 'CANCELLED') THEN now() - interval '2 hours' END,
    at, at, at, at, 'any', ARRAY[id], id, id, id, id, id, '{"a": 1}',
    jsonb_build_object(
        'turn', id, 'unique_call', id, 'keep', 60, 'preferred_version', '1', 'durable.about', ARRAY[id]
    ),
    0, 1, 0, now(), now(), '[[], {}]', 'json', false, '{"beside":{"stopped":"charge","record":null}}', 13,
    gen_random_uuid(), gen_random_uuid()
FROM generate_series(1, 2000) AS i,
    unnest('{ENQUEUED,DELAYED,WAITING,SUCCESS,ERROR,CANCELLED}'::text[]) AS status,
    LATERAL (
        SELECT 'passing' || status || i AS id, CASE WHEN status = 'ENQUEUED' THEN 3 END AS line,
            now() + (mod(i, 2) - 0.5) * interval '8 hours' + random() * interval '1 hour' AS at
    ) AS own;
INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
SELECT 'passing' || i, 't', '1', 'json', 'key', now() FROM generate_series(1, 2000) AS i;
UPDATE durable_schedule SET next_at = next_at - interval '10 years'
"""
DELETE_PASSING = """
DELETE FROM durable_workflow_status WHERE id LIKE 'passing%';
DELETE FROM durable_turn;
DELETE FROM durable_message WHERE workflow_id LIKE 'passing%';
UPDATE durable_event_history SET step = -1 - step WHERE step > 2;
UPDATE durable_stream_entry SET step = 0 WHERE step > 2;
UPDATE durable_schedule SET next_at = next_at + interval '10 years 2 days'
"""
LOAD_STARTS = """
INSERT INTO durable_rate_start (bucket, started_at)
SELECT E'limit\\x1fk' || mod(i, 400), now() - i * interval '1 second' FROM generate_series(1, 50000) AS i
"""
# There are always 100,000 messages and stream entries. With 25,000, the tests have missed bad plans.
LOAD_WHAT_HANGS = (
    """
    INSERT INTO durable_schedule (
        name, workflow, interval, zone, input, serialization, options, catch_up, next_at,
        code_owned, created_at, updated_at
    )
    SELECT
        's' || i, 'benchmark', interval '1 hour', 'UTC', '[[], {{}}]', 'json', '{{}}', 'latest',
        now() + i * interval '1 hour', false, now(), now()
    FROM generate_series(1, 10000) AS i
    """,
    """
    INSERT INTO durable_step_output (
        workflow_id, step, name, output, attempts, started_at, completed_at, serialization
    )
    SELECT 'ended' || i / 5, i % 5 + 1, 'step', 'null', 1, now(), now(), 'json'
    FROM generate_series(1, {rows}) AS i
    """,
    """
    INSERT INTO durable_message (workflow_id, topic, payload, serialization, sent_at)
    SELECT 'ended' || i / 5, 't', '1', 'json', now() FROM generate_series(1, 100000) AS i
    """,
    """
    INSERT INTO durable_event (workflow_id, key, value, serialization, updated_at)
    SELECT 'ended' || i, 'key', '1', 'json', now() FROM generate_series(1, {rows}) AS i
    """,
    """
    INSERT INTO durable_event_history (workflow_id, key, step, value, serialization, set_at)
    SELECT 'ended' || i / 5, 'key', i % 5, '1', 'json', now() FROM generate_series(1, {rows}) AS i
    """,
    """
    INSERT INTO durable_stream_entry (
        workflow_id, key, position, step, value, serialization, closes, written_at
    )
    SELECT 'ended' || i / 5, 'log', i % 5, i % 5, '1', 'json', false, now()
    FROM generate_series(1, 100000) AS i
    """,
)

if __name__ == "__main__":
    main()
