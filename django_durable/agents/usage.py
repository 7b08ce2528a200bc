"""Counts and limits what agents use.

A run's requests, tokens and cost are stored in its attributes. A provider's rate limit applies to the model
requests of all workers.

The totals are written every ten seconds, and when an agent ends or waits for a person. The usage of a tool's
attempt that raises an exception isn't recorded, so it counts only until the next replay. The limit key of a
model without a provider is its `system`.
"""

from __future__ import annotations

import asyncio
import json
import time
from collections.abc import Awaitable, Callable
from copy import copy
from dataclasses import dataclass, field, replace
from typing import Any
from weakref import WeakKeyDictionary

from pydantic_ai.concurrency import AbstractConcurrencyLimiter
from pydantic_ai.usage import RunUsage

from django_durable.core.header_keys import USAGE_HEADER
from django_durable.core.validators import is_number
from django_durable.database import statements
from django_durable.database.retry import retry_on_outage
from django_durable.workflows.replay.numbering import Numbering
from django_durable.workflows.runtime.context import WorkflowContext, current, step_context
from django_durable.workflows.runtime.threads import in_thread

PAUSE = 10.0  # seconds between writes while an agent is running
COUNTS = ("requests", "tool_calls", "input_tokens", "output_tokens")


@dataclass(slots=True)
class UsageTotals:
    """Adds up the model requests, tokens and cost of all agents in a run.

    `earlier` holds the totals from before the last continue_as_new(). `by_agents` pairs each RunUsage object
    with a copy from when tracking began. Only the increase since then is added, so nothing counts twice.
    """

    earlier: dict[str, float]
    by_agents: dict[int, tuple[RunUsage, RunUsage]] = field(default_factory=dict)  # now, and at first
    written_at: float = field(default_factory=time.monotonic)

    def as_json(self) -> str:
        total = dict.fromkeys(COUNTS, 0) | self.earlier
        for name in (*COUNTS, "cost"):
            added = [
                getattr(usage, name) - (getattr(at_first, name) or 0)
                for usage, at_first in self.by_agents.values()
                if getattr(usage, name) is not None
            ]
            if added:
                total[name] = total.get(name, 0) + (float(sum(added)) if name == "cost" else sum(added))
        return json.dumps(total)


_used: WeakKeyDictionary[Numbering, UsageTotals] = WeakKeyDictionary()


def track_usage(workflow: WorkflowContext, usage: RunUsage) -> UsageTotals:
    """Count toward the run's totals whatever is added to `usage` from now on."""
    if workflow.numbering not in _used:
        _used[workflow.numbering] = UsageTotals(_get_earlier_usage(workflow))
    used = _used[workflow.numbering]
    used.by_agents.setdefault(id(usage), (usage, copy(usage)))
    return used


def _get_earlier_usage(workflow: WorkflowContext) -> dict[str, float]:
    """Return the usage totals saved at the run's last continue_as_new(), ignoring malformed values."""
    stored = json.loads(workflow.run.headers).get(USAGE_HEADER) if workflow.run.restarts else None
    if not isinstance(stored, dict):
        return {}
    return {name: stored[name] for name in (*COUNTS, "cost") if is_number(stored.get(name))}


async def save_usage(usage: RunUsage, *, has_ended: bool = False) -> None:
    """Write the run's total requests, tokens and cost to its attributes, at most every PAUSE seconds.

    With `has_ended`, which means that the agent has finished or is suspended, write them immediately.
    """
    workflow = current()
    if workflow is None or workflow.is_dry_run:
        return
    used = track_usage(workflow, usage)
    if has_ended or time.monotonic() - used.written_at >= PAUSE:
        used.written_at = time.monotonic()
        await in_thread(lambda: _write(workflow, used.as_json()))


async def record_tool_usage(call_tool: Callable[[Any], Awaitable[Any]], params: Any) -> Any:
    """Call a tool, and record in its result what it added to `ctx.usage`, such as a second agent's usage.

    The tool gets a copy of the usage, so that concurrent tools do not affect each other. pydantic-ai adds the
    recorded difference to the run's usage, both now and in every replay.
    """
    shared: RunUsage = params.ctx.usage
    before, own = copy(shared), copy(shared)
    try:
        result = await call_tool(replace(params, ctx=replace(params.ctx, usage=own)))
    except BaseException:
        shared.incr(own - before)  # There is no result to record the usage in.
        raise
    return result if own == before else replace(result, usage_delta=own - before)


def _write(workflow: WorkflowContext, usage: str) -> None:
    params = {"id": workflow.run.id, "token": workflow.run.token, "usage": usage}
    retry_on_outage(
        lambda: statements.change("update_used_by_agents", params, workflow.using), workflow.using
    )


# For each provider without a limit, the monotonic time until which its requests don't ask the database.
_unlimited: WeakKeyDictionary[asyncio.AbstractEventLoop, dict[str, float]] = WeakKeyDictionary()


@dataclass(frozen=True, slots=True)
class ProviderLimit(AbstractConcurrencyLimiter):
    """Makes model requests wait for the rate limit, if any, on a provider's limit key, such as `openai`."""

    provider: str

    async def acquire(self, source: str) -> None:
        # This import needs the models, which may not be loaded yet when this module is imported.
        from django_durable.workflows.steps.limits import await_in_place

        unlimited = _unlimited.setdefault(asyncio.get_running_loop(), {})
        await await_in_place(self.provider, 1, step_context().name, unlimited)

    def release(self) -> None:
        """Do nothing. A rate limit counts requests as they start, so there is no slot to give back."""
