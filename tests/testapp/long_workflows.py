"""Workflows that execute one short step after another until a gate opens, for tests that restart workers.

Each step notes its start under a name of its own. A workflow returns the names of the steps that it called.
"""

import asyncio
import time

from django_durable import step, workflow, workflow_id
from tests.testapp.models import Ledger, Probe

GATE = "long workflows"
STEP_SECONDS = 0.2


@step
def is_gate_open() -> bool:
    return Probe.objects.filter(run_id=GATE, ev="open").exists()


@step
def work(place: str) -> str:
    Probe.note(str(workflow_id()), place)
    time.sleep(STEP_SECONDS)
    return place


@step(atomic=True)
def work_atomically(place: str) -> str:
    Probe.note(str(workflow_id()), place)
    Ledger.objects.create(run_id=str(workflow_id()), step=place)
    time.sleep(STEP_SECONDS)
    return place


@step
async def work_on_loop(place: str, seconds: float = STEP_SECONDS) -> str:
    await asyncio.to_thread(Probe.note, str(workflow_id()), place)
    await asyncio.sleep(seconds)
    return place


@workflow(name="long.sync")
def sync_sequence() -> list[str]:
    done: list[str] = []
    while not is_gate_open():
        done.append(work(f"plain {len(done)}"))
        done.append(work_atomically(f"atomic {len(done)}"))
    return done


@workflow(name="long.async")
async def async_sequence() -> list[str]:
    return await _work_in_sequence("main", STEP_SECONDS)


@workflow(name="long.gathered_steps")
async def gathered_steps() -> list[str]:
    done: list[str] = []
    while not await is_gate_open.acall():
        done += await asyncio.gather(
            work.acall(f"plain {len(done)}"),
            work_atomically.acall(f"atomic {len(done)}"),
            work_on_loop(f"quick {len(done)}", STEP_SECONDS / 4),
            work_on_loop(f"slow {len(done)}", STEP_SECONDS * 2),
        )
    return done


@workflow(name="long.gathered_branches")
async def gathered_branches() -> list[str]:
    """The branches have different paces, so one is in the middle of a step when the other begins its next."""
    left, right = await asyncio.gather(
        _work_in_sequence("left", STEP_SECONDS / 2), _work_in_sequence("right", STEP_SECONDS * 2)
    )
    return left + right


async def _work_in_sequence(branch: str, seconds: float) -> list[str]:
    done: list[str] = []
    while not await is_gate_open.acall():
        done.append(await work_on_loop(f"async {branch} {len(done)}", seconds))
        done.append(await work.acall(f"plain {branch} {len(done)}"))
        done.append(await work_atomically.acall(f"atomic {branch} {len(done)}"))
    return done
