"""The async workflows that are in the dumps from 0.6.0 on. Leave them as they are."""

import asyncio

from django_durable import arecv, step, workflow
from tests.releases.stored_features import perform, record

QUEUE = "races"


@step
async def search(name):
    """Never return. A replay that calls this again leaves an effect."""
    perform(f"search {name}")
    await asyncio.Event().wait()


@step
async def look_up():
    await asyncio.sleep(0.5)  # Meanwhile, the search begins.
    return perform("look up")


@workflow(name="stored.time_out")
async def time_out():
    try:
        async with asyncio.timeout(0.5):
            outcome = await search("timed out")
    except TimeoutError:
        outcome = await record.acall("fall back")
    return [outcome, await record.acall(f"answer {await arecv()}")]


@workflow(name="stored.cancel_step")
async def cancel_step():
    task = asyncio.create_task(search("cancelled"))
    await look_up()
    task.cancel()
    try:
        outcome = await task
    except asyncio.CancelledError:
        outcome = await record.acall("give up")
    return [outcome, await record.acall(f"answer {await arecv()}")]


@workflow(name="stored.invoice")
async def invoice(orders):
    """Invoice orders as they are paid. The dump's payments arrived singly, so each `done` had one task."""
    pending = {asyncio.create_task(arecv(order)) for order in orders}
    invoices = []
    while pending:
        done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
        for task in done:
            invoices.append(await record.acall(f"invoice {task.result()}"))
    return invoices


@workflow(name="stored.tally")
async def tally(voters):
    """Count votes, several to a `done`. No call depends on the order of that set, which 0.6.0 didn't keep."""
    pending = {asyncio.create_task(arecv(voter)) for voter in voters}
    votes, receipts = [], []
    while pending:
        done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
        for task in done:
            votes.append(task.result())
            receipts.append(await record.acall(f"receipt {len(votes)}"))
    return [sorted(votes), receipts]
