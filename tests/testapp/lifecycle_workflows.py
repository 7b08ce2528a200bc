"""Workflows that record their progress, for tests that kill workers."""

import asyncio
import os
import signal
import time
from importlib import import_module

from django.db import OperationalError, connection

from django_durable import step, workflow, workflow_id
from django_durable.payloads.lazy_instances import unsealed
from tests.testapp.models import Ledger, Probe

GATE = "gate"
LONGEST = 60.0  # seconds until a gate that nobody opens fails its step
GLANCE = 0.01


@step(max_attempts=5, interval=0.05, retry_on=OperationalError)
def trace(place: str) -> str:
    """An effect beside the transactions. Its own connection may be cut: a failure like any other."""
    if "DURABLE_QUICK_TRACES" in os.environ:  # on the slot's connection, as hundreds of new ones take seconds
        Probe.objects.create(run_id=str(workflow_id()), step=place, pid=os.getpid(), ev="hit")
    else:
        Probe.note(str(workflow_id()), place)
    return place


@step(atomic=True)
def enter_ledger(place: str) -> str:
    Ledger.objects.create(run_id=str(workflow_id()), step=place)
    return place


@step
def pass_gate(gate: str, place: str = GATE) -> str:
    """Note the arrival, and wait until the gate is open."""
    run = str(workflow_id())
    Probe.note(run, place, "enter")
    until = time.monotonic() + LONGEST
    while not Probe.objects.filter(run_id=gate, ev="open").exists():
        if time.monotonic() > until:
            raise TimeoutError(f"gate {gate!r} stayed shut")
        time.sleep(GLANCE)
    Probe.note(run, place, "exit")
    return gate


@workflow(name="lifecycle.six_steps")
def six_steps() -> list[str]:
    return [
        trace("one"),
        enter_ledger("two"),
        trace("three"),
        trace("four"),
        enter_ledger("five"),
        trace("six"),
    ]


@workflow(name="lifecycle.gated")
def gated(gate: str) -> list[str]:
    """One step before the gate, and one behind it."""
    return [trace("before"), pass_gate(gate), trace("behind")]


@workflow(name="lifecycle.killer")
def killer() -> None:
    trace("before")
    with unsealed():
        Probe.note(str(workflow_id()), "kill")
    os.kill(os.getpid(), signal.SIGKILL)


@workflow(name="lifecycle.only_gate")
def only_gate(gate: str) -> str:
    return pass_gate(gate)


@workflow(name="lifecycle.gated_books")
def gated_books(gate: str) -> str:
    """Between the gate and the end, one atomic step."""
    pass_gate(gate)
    return enter_ledger("behind")


@workflow(name="lifecycle.books")
def books() -> list[str]:
    """Uses one connection at a time."""
    return [enter_ledger("one"), enter_ledger("two")]


@workflow(name="lifecycle.agent")
async def run_agent() -> str:
    agent = await asyncio.to_thread(import_module, "tests.testapp.agent")  # needs the extra pydantic-ai
    return str((await agent.agent.run("go")).output)


@step
def count_probes() -> bool:
    return Probe.objects.count() >= 0


@step
async def acount_probes() -> bool:
    return await Probe.objects.acount() >= 0


@step(isolated=True)
def hold_a_connection() -> bool:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_sleep(0.3)")
    return getattr(connection, "pool", None) is None


@workflow(name="lifecycle.queries_then_awaits")
def queries_then_awaits() -> list[object]:
    return [count_probes(), acount_probes()]


@workflow(name="lifecycle.queries_then_isolates")
def queries_then_isolates() -> list[bool]:
    return [count_probes(), hold_a_connection()]


@workflow(name="lifecycle.iterates_and_awaits")
def iterates_and_awaits() -> list[object]:
    return [async_echo(probe.step) for probe in Probe.objects.order_by("step").iterator(chunk_size=1)]


@step
async def async_echo(value: str) -> str:
    return value


@step
async def count_probes_on_a_thread() -> bool:
    return await asyncio.to_thread(Probe.objects.count) >= 0


@workflow(name="lifecycle.queries_on_a_thread")
async def queries_on_a_thread() -> bool:
    return await count_probes_on_a_thread()
