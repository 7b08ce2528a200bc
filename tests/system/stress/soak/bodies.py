"""Two workflows that make the calls of a planned run: one blocking, one async.

A step returns its label and a random number, so each value tells which call of the step made it.
"""

import asyncio
import os
import secrets
import time
from datetime import UTC, datetime
from typing import Any

from django_durable import arecv, asend, asleep, gather, recv, send, sleep, step, workflow, workflow_id
from django_durable.payloads.lazy_instances import unsealed
from tests.system.stress.soak.plan import CHILD_CALLS, child_ids

SECONDS = {"step": 0.05, "slow": 2.0, "atomic": 0.05, "isolated": 0.3}
SLEEPS = {"nap": 0.2, "sleep": 1.5}  # below and above SUSPEND_AFTER


# When an execution began, and the value of its last step. The time differs in each replay.
Origin = tuple[datetime, str]


def note(*facts: object) -> None:
    """Add a line and the time to the record. It is a file, as the database may be away."""
    record = os.open(os.environ["STRESS_RECORD"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    os.write(record, f"{' '.join(map(str, facts))} {time.time()}\n".encode())
    os.close(record)


@unsealed()
def begin_execution() -> datetime:
    """Note which worker executes the workflow function, and since when."""
    since = datetime.now(UTC)
    note("execution", os.getpid(), since.timestamp())
    return since


def begin(label: str, origin: Origin) -> str:
    """Note that a step begins."""
    since, before = origin
    value = f"{label}={secrets.randbits(31)}"
    note(value, since.timestamp(), before)
    return value


@step(ignore_changes=["origin"])
def plain(label: str, origin: Origin, seconds: float) -> str:
    value = begin(label, origin)
    time.sleep(seconds)
    return value


@step(ignore_changes=["origin"])
async def awaited(label: str, origin: Origin, seconds: float) -> str:
    value = begin(label, origin)
    await asyncio.sleep(seconds)
    return value


@step(atomic=True, ignore_changes=["origin"])
def atomic(label: str, origin: Origin, seconds: float) -> str:
    from tests.testapp.models import Ledger

    value = begin(label, origin)
    Ledger.objects.create(run_id=workflow_id(), step=label, amount=int(value.partition("=")[2]))
    time.sleep(seconds)
    return value


@step(isolated=True, ignore_changes=["origin"])
def isolated(label: str, origin: Origin, seconds: float) -> str:
    value = begin(label, origin)
    time.sleep(seconds)
    return value


STEPS = {"step": plain, "slow": plain, "atomic": atomic, "isolated": isolated}


@workflow(name="soak.blocking")
def blocking(calls: tuple[str, ...], fails: bool = False, parent: str = "") -> list[Any]:
    execution, before, results = begin_execution(), "-", []
    for place, call in enumerate(calls):
        label, result = f"{workflow_id()}/{place}", None
        if call in STEPS:
            result = before = STEPS[call](label, (execution, before), SECONDS[call])
        elif call in SLEEPS:
            sleep(SLEEPS[call])
        elif call == "recv":
            result = recv("outside")
        elif call == "send":
            send(parent, workflow_id(), "children")
        else:
            runs = [child.enqueue(CHILD_CALLS, parent=workflow_id()) for child in children(label, call)]
            result = [list(gather(*runs)), sorted(recv("children") for _ in runs)]
        results.append(result)
    if fails:
        raise LookupError(repr(results))
    return results


@workflow(name="soak.awaiting")
async def awaiting(calls: tuple[str, ...], fails: bool = False, parent: str = "") -> list[Any]:
    execution, before, results = begin_execution(), "-", []
    for place, call in enumerate(calls):
        label, result = f"{workflow_id()}/{place}", None
        if call in STEPS:
            function = awaited if call in ("step", "slow") and place != 1 else STEPS[call].acall
            result = before = await function(label, (execution, before), SECONDS[call])
        elif call in SLEEPS:
            await asleep(SLEEPS[call])
        elif call == "recv":
            result = await arecv("outside")
        elif call == "send":
            await asend(parent, workflow_id(), "children")
        else:
            runs = [child.acall(CHILD_CALLS, parent=workflow_id()) for child in children(label, call)]
            result = [await asyncio.gather(*runs), sorted([await arecv("children") for _ in runs])]
        results.append(result)
    if fails:
        raise LookupError(repr(results))
    return results


def children(label: str, call: str) -> list[Any]:
    pairs = zip((awaiting, blocking), child_ids(label, call), strict=False)
    return [function.using(id=id, queue="children") for function, id in pairs]
