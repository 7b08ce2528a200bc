"""The workflows that the operator of a soak run manages. Each atomic step adds a row to the ledger."""

import secrets
import time

from django_durable import asleep, continue_as_new, sleep, step, workflow, workflow_id

PREFIX = "managed"  # of the names of these workflows, and of the ids in their ledger rows
QUEUE = "managed"
STEPS = ("first", "second", "third")


def ledger():
    from tests.testapp.models import Ledger

    return Ledger.objects


@step(atomic=True)
def enter(label: str) -> int:
    row = ledger().create(run_id=f"{PREFIX} {workflow_id()}", step=label, amount=secrets.randbits(31))
    time.sleep(0.2)
    return row.amount


@step
def require(fix: str) -> None:
    if not ledger().filter(run_id=f"{PREFIX} commands", step=fix).exists():
        raise LookupError(fix)


@workflow(name="managed.blocking", queue=QUEUE)
def blocking(fix: str | None = None) -> list[int]:
    results = [enter("first"), enter("second")]
    sleep(1)
    if fix:
        require(fix)
    return [*results, enter("third")]


@workflow(name="managed.awaiting", queue=QUEUE)
async def awaiting(fix: str | None = None) -> list[int]:
    results = [await enter.acall("first"), await enter.acall("second")]
    await asleep(1)
    if fix:
        await require.acall(fix)
    return [*results, await enter.acall("third")]


@workflow(name="managed.rounds", queue=QUEUE)
def rounds(results: list[int]) -> list[int]:
    results = [*results, enter(STEPS[len(results)])]
    if len(results) < len(STEPS):
        continue_as_new(results)
    return results


@workflow(name="managed.latest", queue=QUEUE)
def latest(value: int) -> int:
    return value
