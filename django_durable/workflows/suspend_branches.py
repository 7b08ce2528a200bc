"""Suspends an async run once all its branches wait. Until then, a waiting branch polls."""

from __future__ import annotations

import asyncio
from contextlib import suppress

from django_durable.claimed_run import Wait
from django_durable.exceptions import Suspended
from django_durable.workflows.branch_state import Branches
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.result_order import LEAVING
from django_durable.workflows.skipped_calls import refuse_left_behind

POLL_TAKES = 0.002  # seconds that one poll of a waiting branch takes
LINGER = 0.25  # seconds between polls of a waiting branch while other branches still run
TURNS = 3  # loop iterations before suspending, in which a branch may make another call
TURNS_AFTER = 24  # loop iterations before suspending, in which branches may react to a result


async def suspend_or_linger(context: WorkflowContext, wait: Wait) -> None:
    """Suspend the run if all its branches wait. Otherwise return after a pause, to poll again."""
    await context.deliveries.turn(LEAVING)
    branches = context.branches
    branches.waits.append(wait)
    try:
        suspend_soon(context, TURNS)
        await _linger(branches)
    finally:
        branches.waits.remove(wait)


def suspend_soon(context: WorkflowContext, turns: int = TURNS_AFTER) -> None:
    """Suspend the run if all its active calls are waiting after `turns` loop iterations."""
    branches = context.branches
    if turns:
        asyncio.get_running_loop().call_soon(suspend_soon, context, turns - 1)
    elif branches.waits and len(branches.waits) == branches.running and branches.left_for is None:
        refuse_left_behind(context)
        branches.left_for = branches.joined()
        branches.leaves.set()


async def _linger(branches: Branches) -> None:
    """Sleep until the next poll; raises Suspended as soon as the run suspends."""
    # long enough for every waiting branch to poll once, or they would never all wait at the same time
    seconds = LINGER + POLL_TAKES * len(branches.waits)
    with suppress(TimeoutError):
        async with asyncio.timeout(seconds):  # makes no task, which would count as a branch
            await branches.leaves.wait()
    if branches.left_for is not None:
        raise Suspended(branches.left_for)
