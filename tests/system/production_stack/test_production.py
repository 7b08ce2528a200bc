"""The guarantees hold on a production stack, even through failovers that lose commits.

With THOROUGH=1 there are more orders and failovers, and a worker and the poolers are killed in between.
"""

import json
import signal
from collections import Counter, defaultdict
from itertools import count
from typing import NamedTuple

import pytest

from tests.stages import only_if_thorough
from tests.support.sizes import IS_THOROUGH, size
from tests.system.production_stack.production.deployment import TENANTS, Deployment

pytestmark = only_if_thorough

ROUNDS = size(1, thorough=2, nightly=5)
CHECKOUTS = size(3, thorough=20)  # of each kind and tenant in a batch
TIMEOUT = size(240, thorough=600)
ACTIONS = {  # the atomic steps of each workflow
    "checkout": ["reserve", "charge", "book", "ship"],
    "async_checkout": ["reserve", "charge", "book", "ship"],
    "invoice": ["invoice"],
    "declined": ["reserve"],
    "transfer": ["debit", "credit"],
}
BATCH = ["checkout", "async_checkout"] * CHECKOUTS + ["invoice", "declined"]
UNFINISHED = """
SELECT id, name, status FROM durable_workflow_status
WHERE status NOT IN ('SUCCESS', 'ERROR') AND name <> 'tick'
"""

numbers = count(1)


class Order(NamedTuple):
    id: str
    kind: str
    tenant: str


@pytest.mark.timeout(size(900, thorough=3600))
@pytest.mark.parametrize("migrated", [False])
def test_a_mixed_workload_survives_failovers(cleanup, postgres, tmp_path):
    shop = Deployment(cleanup, postgres, tmp_path).start()
    orders = []
    for _ in range(ROUNDS):
        orders += fail_over_under_load(shop)
        if IS_THOROUGH:
            orders += crash_under_load(shop)
    undisturbed = place(shop, create_orders(BATCH))
    complete(shop, undisturbed)
    orders += undisturbed

    check_entries(shop, orders)
    check_results(shop, orders)
    check_web_servers(shop, undisturbed[0])
    check_sentry(shop, undisturbed)
    check_traces(shop, undisturbed)
    check_metrics(shop)
    shop.project.manage("durable_health", "--deep")
    check_shutdown(shop)


def create_orders(kinds):
    return [Order(f"{tenant}-{next(numbers)}", kind, tenant) for kind in kinds for tenant in TENANTS]


def post(shop, path, tenant):
    """Send a request to the next web server. Repeat it if it fails, as it may just after a failover."""
    server = next(shop.turns)
    shop.until(lambda: shop.request("POST", path, tenant, server).ok, TIMEOUT)


def place(shop, orders):
    for order in orders:
        post(shop, f"place/{order.kind}/{order.id}", order.tenant)
    return orders


def complete(shop, orders):
    for order in orders:
        if "checkout" in order.kind:
            post(shop, f"approve/{order.id}", order.tenant)
    try:
        shop.until(lambda: not shop.primary.query(UNFINISHED), TIMEOUT)
    finally:
        print("Unfinished:", shop.primary.query(UNFINISHED))


def fail_over_under_load(shop):
    """Promote a replica that lacks new orders, and steps of runs that are still executing."""

    def wait_at(gate):
        files = [shop.project.folder / f"{order.id}-{gate}.reached" for order in transfers]
        shop.until(lambda: all(file.exists() for file in files), TIMEOUT)

    def open_gate(gate):
        for order in transfers:
            (shop.project.folder / f"{order.id}-{gate}.open").touch()

    replica = shop.add_replica()
    transfers = place(shop, create_orders(["transfer"]))
    wait_at("debit")
    early = place(shop, create_orders(BATCH))
    replica.hold_back()
    open_gate("debit")
    late = place(shop, create_orders(BATCH))
    wait_at("credit")
    lost = read_entries(shop.primary) - read_entries(replica)
    assert all(lost[order.tenant, order.id, "debit"] for order in transfers)

    shop.fail_over(replica)
    open_gate("credit")
    place(shop, late)  # Their runs were lost with the commits, so the customers order again.
    orders = transfers + early + late
    complete(shop, orders)
    return orders


def crash_under_load(shop):
    orders = place(shop, create_orders(BATCH))
    shop.processes["worker"].kill()
    shop.start_process("worker")
    orders += place(shop, create_orders(BATCH))
    for pooler in shop.poolers:
        pooler.kill()
        pooler.start()
    complete(shop, orders)
    return orders


def read_entries(server):
    return Counter(
        (schema, *row)
        for schema in ["public", *TENANTS]
        for row in server.query(f'SELECT "order", action FROM {schema}.shop_entry')
    )


def check_entries(shop, orders):
    """Each atomic step took effect exactly once, in the schema of its tenant."""
    expected = Counter((order.tenant, order.id, action) for order in orders for action in ACTIONS[order.kind])
    assert read_entries(shop.primary) == expected


def check_results(shop, orders):
    rows = shop.primary.query("SELECT id, name, status, output, error, input FROM durable_workflow_status")
    runs = {row[0]: row for row in rows}
    for order in orders:
        _, _, status, output, error, _ = runs[order.id]
        if order.kind == "declined":
            assert (status, "CardDeclined" in error) == ("ERROR", True), error
        else:
            assert status == "SUCCESS", error
            assert set(json.loads(output)) == {order.tenant}, order

    receipts = Counter(
        (*json.loads(arguments)["args"], output)
        for _, name, _, output, _, arguments in rows
        if name.endswith("send_receipt")
    )
    assert receipts == Counter((each.id, f'["{each.tenant}"]') for each in orders if "checkout" in each.kind)
    ticks = {output for _, name, status, output, _, _ in rows if name == "tick" and status == "SUCCESS"}
    assert ticks == {'"public"'}


def check_web_servers(shop, order):
    for server in shop.web_servers:
        assert shop.request("GET", f"runs/{order.id}", order.tenant, server).json()["status"] == "SUCCESS"
        shop.until(lambda server=server: shop.request("GET", "health", order.tenant, server).ok, TIMEOUT)


def check_sentry(shop, orders):
    """Each failed run and each message from an isolated step is one event. No execution has crashed."""
    ids = {order.id for order in orders}

    def count_events():
        found = Counter()
        for event in shop.receiver.events.copy():
            entry = event.get("logentry", {})
            errors = {error["type"] for error in event.get("exception", {}).get("values", [])}
            if "message" in event:
                found[event["message"].split()[-1].rstrip("."), "invoice"] += 1
            else:
                kind = "declined" if "CardDeclined" in errors else str(entry)
                found[event.get("extra", {}).get("workflow_id"), kind] += 1
        return Counter({key: total for key, total in found.items() if key[0] in ids})

    expected = Counter((order.id, order.kind) for order in orders if order.kind in {"declined", "invoice"})
    shop.until(lambda: count_events() >= expected, TIMEOUT)
    assert count_events() == expected
    assert [event for event in shop.receiver.events if event["level"] == "fatal"] == []


def check_traces(shop, orders):
    """One trace leads from the request to each step, across processes."""
    checkout = {"step record", "step quote", "step charge", "run book"}
    steps = {"invoice": {"step render", "draw"}, "declined": {"step decline"}}

    def find_missing():
        names, traces = defaultdict(set), {}
        for span in shop.receiver.spans.copy():
            names[span.trace_id].add(span.name)
            for attribute in span.attributes:
                if attribute.key == "messaging.message.id" and span.name.startswith("enqueue"):
                    traces[attribute.value.string_value] = span.trace_id
        return [
            (order.id, name)
            for order in orders
            for name in {
                "request",
                f"enqueue {order.kind}",
                f"run {order.kind}",
                *steps.get(order.kind, checkout),
            }
            if name not in names[traces.get(order.id)]
        ]

    try:
        shop.until(lambda: not find_missing(), TIMEOUT)
    finally:
        print("Missing spans:", find_missing())


def check_metrics(shop):
    """Prometheus scrapes the three web servers and both `run_queues`, and sees all four workers."""
    for expression in [
        "count(up == 1) == 5",
        "count(durable_database_up == 1) == 3",
        "min(durable_workers) == 4",
        'max(durable_queue_limit_runs{queue="ledger"}) == 3',
        'max(durable_queue_waiting_runs{queue="ledger"}) == 0',
        f'sum(durable_runs_total{{workflow="book", outcome="completed"}}) >= {2 * CHECKOUTS * len(TENANTS)}',
    ]:
        print("Waiting for", expression)
        shop.until(lambda expression=expression: shop.measure(expression) is not None, TIMEOUT)


def check_shutdown(shop):
    """On SIGTERM every worker signs off, also those inside web servers."""
    for process in shop.processes.values():
        process.send(signal.SIGTERM)
    for name, process in shop.processes.items():
        assert process.wait() in {0, -signal.SIGTERM}, name  # uvicorn ends by raising the signal again
    assert shop.primary.query("SELECT * FROM durable_executor") == []
