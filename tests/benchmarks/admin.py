"""Response times of the admin with millions of finished runs.

A logged-in client requests each page several times, and the median is reported. For a group of URLs, such as
the filters or the searches, the slowest is reported.
"""

import time
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from statistics import median

from django.conf import settings
from django.contrib.auth.models import User
from django.db import connection
from django.test import Client

from django_durable.database.statements import ClockTimestamp
from django_durable.models import Limit, Queue, Schedule
from tests.benchmarks.report import Report
from tests.factories import ExecutorFactory
from tests.testapp.models import Customer, Order

RUNS = 2_000_000
QUICK = 50_000
ROUNDS = 9
QUEUES = 20
STEPS = 200

# One run in 200 failed, one in 400 waits in line, one in 10,000 runs; one in ten has a key and attributes.
# One in 1,000 waits, a tenth of them for a step's next attempt, and one in 1,000 timed out. Half of the
# failures are steps that used up their attempts. One in 100 comes from a schedule.
# One of all has a queue and a workflow of its own. Every other run is about an order.
FILL = """
WITH drawn AS (
    SELECT n, now() - (%(runs)s - n) * interval '0.1 s' AS at, CASE
        WHEN n %% 200 = 7 THEN 'ERROR'
        WHEN n %% 400 = 9 THEN 'ENQUEUED'
        WHEN n %% 10000 = 11 THEN 'PENDING'
        WHEN n %% 1000 = 15 THEN 'WAITING'
        WHEN n %% 1000 = 17 THEN 'CANCELLED'
        ELSE 'SUCCESS'
    END AS status
    FROM generate_series(1, %(runs)s) AS n
), placed AS (
    SELECT *, CASE WHEN status = 'ENQUEUED' THEN n END AS place,
        CASE WHEN status = 'PENDING' THEN n END AS claim,
        CASE WHEN status = 'PENDING' THEN gen_random_uuid() END AS worker,
        status IN ('SUCCESS', 'ERROR', 'CANCELLED') AS ended
    FROM drawn
)
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, attempt, max_attempts, claims, created_at, updated_at, started_at,
    completed_at, input, output, error, serialization, attributes, headers, awaited, partition_key, limit_key,
    seq, line, group_line, enqueued_xid, claim_token, executor_id, claim_seq, wake_at, deadline, schedule_name
)
SELECT 'run-' || lpad(n::text, 9, '0'),
    CASE n WHEN 13 THEN 'shop.rare' ELSE 'shop.work' || n %% 30 END, status,
    CASE n WHEN 13 THEN 'rare' ELSE 'queue-' || n %% %(queues)s END, 0, 0,
    1, 1, at, at, CASE WHEN place IS NULL THEN at END, CASE WHEN ended THEN at END,
    '{"args": [1], "kwargs": {}}', '1',
    CASE WHEN status = 'ERROR'
        THEN format((%(errors)s::text[])[1 + n / 200 %% 2], n %% 7, repeat('x', 1500))
    END, 'json',
    CASE WHEN n %% 10 = 0 THEN jsonb_build_object('order', n) ELSE '{}' END,
    CASE n %% 2 WHEN 0 THEN '{}' ELSE jsonb_build_object('durable.about', ARRAY['testapp.order:' || n / 4])
    END, false,
    CASE WHEN n %% 10 = 0 THEN 'customer-' || n %% 5000 END, CASE WHEN n %% 10 = 5 THEN 'key-' || n %% 50 END,
    place, place, place, CASE WHEN place IS NOT NULL THEN '1'::xid8 END, worker, worker, claim,
    CASE WHEN status = 'WAITING' THEN now() + interval '1 day' END,
    CASE WHEN status = 'CANCELLED' THEN at END,
    CASE WHEN n %% 100 = 1 THEN 'schedule-' || n / 100 %% %(queues)s END
FROM placed
"""
ERRORS = [
    '{"type":"builtins:Error%s","message":"no answer","traceback":"%s"}',
    '{"type":"django_durable.exceptions:StepRetriesExhausted","root":"builtins:Error%1$s","message":"%2$s",'
    '"cause":{"type":"builtins:Error%1$s","message":"no answer"},"traceback":"%2$s"}',
]
RETRIES = """
INSERT INTO durable_step_output (
    workflow_id, step, name, output, serialization, attempts, started_at, completed_at
)
SELECT id, -1, 'durable.retries', '{"until": 0, "failures": 1, "errors": []}', 'json', 1, now(), now()
FROM durable_workflow_status WHERE status = 'WAITING' AND right(id, 4) = '0015'
"""
INDEXES = """
SELECT indexname, indexdef FROM pg_indexes
WHERE tablename = 'durable_workflow_status' AND indexdef NOT LIKE 'CREATE UNIQUE%'
"""  # built when the rows are there, they take a third of the time
STEPS_OF_ONE = """
INSERT INTO durable_step_output (
    workflow_id, step, name, output, serialization, attempts, started_at, completed_at
)
SELECT 'run-000000007', n, 'step', '{"a": 1}', 'json', 1, at, at + interval '1 s'
FROM generate_series(1, %s) AS n, LATERAL (SELECT now() + n * interval '1 s' AS at) AS begun
"""
LIST = "/admin/durable/workflowstatus/"


def hours_ago(hours: int) -> str:
    return f"{datetime.now(UTC) - timedelta(hours=hours):%Y-%m-%dT%H:%MZ}"


PAGES = {
    "front_ms": ["/admin/durable/", "/admin/durable/?failures=day", "/admin/durable/?failures=week"],
    "list_ms": [LIST, f"{LIST}?p=2"],
    "page_ms": [f"{LIST}run-000000007/change/", f"{LIST}run-000000009/change/"],
    "trends_ms": [f"{LIST}trends/?period={period}" for period in ("hour", "day", "week")],
    "panel_ms": ["/admin/testapp/order/1/change/", "/admin/testapp/order/2/change/"],
    "filter_ms": [
        f"{LIST}?{filters}"
        for filters in (
            "status=ERROR",
            "status=ENQUEUED",
            "status=PENDING",
            "status=WAITING",
            "status=SUCCESS",
            "queue=queue-3",
            "name=shop.work7",
            "queue=rare",
            "name=shop.rare",
            "status=SUCCESS&name=shop.rare",
            "status=ERROR&queue=queue-7&ended=hour",
            "status=ERROR&name=shop.work7&error=builtins:Error3",
            "status=ENQUEUED&queue=queue-9",
            "q=run-000000007",
            "q=run-0000001",
            "q=order=4710",
            "q=customer-10",
            "q=key-5",
            "q=nothing-like-it",
            "status=retrying",
            "status=timed_out",
            "status=no_code",
            "status=ERROR&error=Error3",
            "status=ERROR&error=RareError",
            "status=ERROR&name=shop.work7&error=Error3&ended=week",
            f"status=ERROR&ended_after={hours_ago(3)}&ended_before={hours_ago(2)}",
            f"ended_before={hours_ago(1)}",
            f"created_after={hours_ago(3)}&created_before={hours_ago(2)}",
            "queue=rare&ended=week",
            "q=shop.rare",
            "q=Error3",
            "q=00000207",
            "q=no answer",
            "q=number=5",
            "about=testapp.order:2",
        )
    ],
    "other_lists_ms": [f"/admin/durable/{model}/" for model in ("queue", "limit", "schedule", "executor")],
}


def run(quick: bool, only: Sequence[str], *, runs: int = 0) -> Report:
    report = Report("admin")
    count = runs or (QUICK if quick else RUNS)
    _fill(count)
    ExecutorFactory.create(lease_expires_at=ClockTimestamp() + timedelta(hours=1))
    settings.ALLOWED_HOSTS = ["testserver"]
    client = Client()
    client.force_login(User.objects.create_superuser("admin"))
    for measure, addresses in PAGES.items():
        times = {}
        for address in addresses:
            times[address] = _milliseconds(client, address)
            print(f"   {times[address]:8.1f} ms  {address}", flush=True)
        slowest = max(times, key=lambda address: times[address])
        report.add(measure, times[slowest], "ms", runs=count, slowest=slowest)
    return report


def _fill(count: int) -> None:
    Queue.objects.bulk_create([Queue(name=f"queue-{number}", concurrency=50) for number in range(QUEUES)])
    Limit.objects.bulk_create([Limit(key=f"key-{number}", max_running=5) for number in range(50)])
    Schedule.objects.bulk_create(
        Schedule(name=f"schedule-{number}", workflow="shop.work1", cron="@daily") for number in range(QUEUES)
    )
    customer = Customer.objects.create()
    Order.objects.bulk_create(Order(pk=number, customer=customer) for number in (1, 2))
    with connection.cursor() as cursor:
        cursor.execute(INDEXES)
        indexes = cursor.fetchall()
        for name, _definition in indexes:
            cursor.execute(f"DROP INDEX {name}")
        cursor.execute(FILL, {"runs": count, "queues": QUEUES, "errors": ERRORS})
        cursor.execute(STEPS_OF_ONE, [STEPS])
        cursor.execute(RETRIES)
        cursor.execute("SET maintenance_work_mem = '512MB'")
        for _name, definition in indexes:
            cursor.execute(definition)
        cursor.execute("VACUUM ANALYZE durable_workflow_status")
        cursor.execute("VACUUM ANALYZE durable_step_output")
        cursor.execute("CHECKPOINT")  # Otherwise, the rows are written to disk while the pages are timed.


def _milliseconds(client: Client, address: str) -> float:
    times = []
    for _ in range(ROUNDS):
        began = time.perf_counter()
        response = client.get(address)
        times.append((time.perf_counter() - began) * 1000)
        if response.status_code != 200:
            raise RuntimeError(f"{address} answered {response.status_code}")
    return median(times[1:])
