"""Checks the demo's results for lost or duplicated work."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any

from django_durable import Status, get_event
from shop.demo.kill import Kill
from shop.demo.results import Results, StepKey
from shop.models import Order
from shop.progress import ENDED

Card, State = Order.Card, Order.State


@dataclass
class Finding:
    """The result of a check. It has passed if there are no `problems`."""

    title: str
    summary: str
    problems: list[str] = field(default_factory=list)


def check_work(results: Results) -> list[Finding]:
    """Run the checks of the orders and the import, in the order of the report."""
    checks = (
        _check_orders,
        _check_stock,
        _check_charges,
        _check_parcels,
        _check_rows,
        _check_steps,
        _check_bodies,
        _check_emails,
    )
    return [check(results) for check in checks]


def check_support(question: str) -> Finding:
    """Check that the support agent is waiting for approval of the refund."""
    calls = get_event(question, "approval", timeout=0)
    problems = [] if calls else [f"{question} didn't ask for approval"]
    return Finding("support", "the agent has requested a refund, which needs your approval", problems)


def check_takeover(results: Results, kill: Kill) -> Finding:
    """Check that another worker has claimed every run that the killed worker left unfinished."""
    runs = results.interrupted_runs(kill)
    waits = {
        pk: (workflow.started_at - kill.at).total_seconds()
        for pk, workflow in runs.items()
        if workflow.started_at is not None and workflow.started_at >= kill.at
    }
    # A slow database may commit the worker's last results after the kill. Those runs need no takeover.
    ended = {
        pk for pk, run in runs.items() if run.status in ENDED and run.last_executor == kill.executors[pk]
    }
    problems = [f"{pk} was never taken over" for pk in kill.run_ids if pk not in waits and pk not in ended]
    last = max(waits.values(), default=0)
    summary = f"{len(waits)} workflows moved to another worker, the last {last:.1f} s after the kill"
    return Finding("takeover", summary, problems)


def _check_orders(results: Results) -> Finding:
    orders = results.orders.values()
    states = [order.state for order in orders]
    shipped, declined = states.count(State.SHIPPED), states.count(State.DECLINED)
    problems = [
        f"{order.number} is {order.state}, and its run is {_status(results, order.workflow_id)}"
        for order in orders
        if (order.state, _status(results, order.workflow_id)) != _expected_outcome(order)
    ]
    summary = f"{shipped + declined} of {len(orders)} done: {shipped} shipped, {declined} declined and undone"
    return Finding("orders", summary, problems)


def _check_stock(results: Results) -> Finding:
    """Check the rows written by the atomic steps `reserve` and `release`."""
    problems = [*_expect_once("reserved", results.ordered, results.reserved)]
    declined = {key for key in results.ordered if results.orders[key[0]].card == Card.DECLINED}
    problems += _expect_once("released", declined, results.released)
    problems += results.find_stock_mismatches()
    summary = (
        f"{results.reserved.total()} order lines reserved once, {results.released.total()} released once"
    )
    return Finding("stock", summary, problems)


def _check_charges(results: Results) -> Finding:
    problems = []
    for order in results.orders.values():
        amounts = [payment.amount for payment in results.payments.get(order.number, [])]
        if amounts != ([] if order.card == Card.DECLINED else [order.total]):
            problems.append(f"{order.number} for {order.total} was charged {amounts}")
    payments = [payment for group in results.payments.values() for payment in group]
    requests = sum(payment.requests for payment in payments)
    return Finding("charges", f"{len(payments)} cards charged once, in {requests} requests", problems)


def _check_parcels(results: Results) -> Finding:
    """Check the rows written by the atomic step `ship`."""
    expected = {pk for pk, order in results.orders.items() if order.card != Card.DECLINED}
    problems = [*_expect_once("shipped", expected, results.shipped)]
    return Finding("parcels", f"{results.shipped.total()} shipped once", problems)


def _check_rows(results: Results) -> Finding:
    """Check the rows written by the atomic step `import_chunk`."""
    total = results.work.catalogue_import.rows_total
    imported = results.imported()
    expected = {"rows": total, "distinct": total, "first": 0, "last": total - 1}
    problems = [] if imported == expected else [f"expected {expected}, found {imported}"]
    status = _status(results, results.work.catalogue_import.workflow_id)
    if status != Status.SUCCEEDED:
        problems.append(f"the import's workflow is {status}")
    return Finding("rows", f"{imported['rows']:,} of {total:,} imported once", problems)


def _check_steps(results: Results) -> Finding:
    """Check that exactly the expected steps are recorded, and that none ran again afterwards."""
    expected, recorded = set(_expected_steps(results)), set(results.records)
    problems = [f"{key.workflow_id} has no record of {key.step} {key.part}" for key in expected - recorded]
    problems += [f"{key.workflow_id} should not have {key.step}" for key in recorded - expected]
    again = [
        f"{key.workflow_id} began {key.step} again after it was recorded"
        for key, runs in results.body_runs.items()
        for run in runs
        if any(run.began_at > record.completed_at for record in results.records.get(key, []))
    ]
    summary = f"{len(results.records):,} recorded, {len(again)} ran again after being recorded"
    return Finding("steps", summary, problems + again)


def _check_bodies(results: Results) -> Finding:
    """Check that a step's body was repeated only for a retry, or after its run was claimed again."""
    executions = sum(len(runs) for runs in results.body_runs.values())
    retried = sum(record.attempts - 1 for records in results.records.values() for record in records)
    interrupted = {key: count for key in results.records if (count := _count_interruptions(results, key))}
    problems = [
        f"{key.workflow_id} ran {key.step} a wrong number of times ({count:+d})"
        for key, count in interrupted.items()
        if count < 0 or results.workflows[results.records[key][0].workflow_id].claims < 2
    ]
    summary = f"{executions:,} step executions: {retried} retries, {sum(interrupted.values())} interrupted"
    return Finding("bodies", summary, problems)


def _check_emails(results: Results) -> Finding:
    """Check that each order got an email, and a second one only if the sending step was repeated."""
    emails = results.count_emails()
    problems = []
    for order in results.orders.values():
        attempts = len(results.body_runs.get(StepKey(order.workflow_id, "confirm", 0), []))
        if not 1 <= emails[order.number] <= attempts:
            problems.append(f"{order.number} got {emails[order.number]} emails from {attempts} attempts")
    sent = sum(emails[order.number] for order in results.orders.values())
    summary = f"{sent} for {len(results.orders)} orders"
    if sent > len(results.orders) and not problems:
        summary += " (an interrupted step sends its email again, with the same Message-ID)"
    return Finding("emails", summary, problems)


def _expected_outcome(order: Order) -> tuple[str, str]:
    """Return the expected state of the order and the expected status of its run."""
    return (
        (State.DECLINED, Status.FAILED) if order.card == Card.DECLINED else (State.SHIPPED, Status.SUCCEEDED)
    )


def _expected_steps(results: Results) -> Iterator[StepKey]:
    for order in results.orders.values():
        is_declined = order.card == Card.DECLINED
        end = ("refund", "release", "order_exists", "decline") if is_declined else ("ship",)
        for step in ("reserve", "charge", *end, "confirm"):
            yield StepKey(order.workflow_id, step, 0)
    catalogue_import = results.work.catalogue_import
    yield StepKey(catalogue_import.workflow_id, "list_remaining_chunks", 0)
    for part in range(len(catalogue_import.chunks)):
        yield StepKey(catalogue_import.workflow_id, "import_chunk", part)
    yield StepKey(catalogue_import.workflow_id, "close_import", 0)


def _expect_once(verb: str, expected: Iterable[Any], found: Counter[Any]) -> Iterator[str]:
    for key in set(expected) | set(found):
        if (times := found[key]) != (1 if key in expected else 0):
            yield f"{key} was {verb} {times} time(s)"


def _count_interruptions(results: Results, key: StepKey) -> int:
    attempts = sum(record.attempts for record in results.records[key])
    return len(results.body_runs.get(key, [])) - attempts


def _status(results: Results, workflow_id: str) -> str:
    workflow = results.workflows.get(workflow_id)
    return workflow.status if workflow else "missing"
