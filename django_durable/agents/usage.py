"""Tracks the model requests, tokens and cost of agents, and applies the rate limits of model providers.

The totals are saved in the run's attributes every ten seconds, and when an agent ends or waits for a person.
A rate limit applies across all workers, and is looked up by the provider's name (`model.system`).
"""

import asyncio
import json
import time
from collections.abc import Awaitable, Callable
from copy import copy
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any
from weakref import WeakKeyDictionary

from pydantic_ai.concurrency import AbstractConcurrencyLimiter
from pydantic_ai.usage import RunUsage

from django_durable.core.headers import USAGE_HEADER
from django_durable.core.validators import is_number
from django_durable.database import statements
from django_durable.database.retry import retry_on_outage
from django_durable.workflows.replay.numbering import Numbering
from django_durable.workflows.runtime.context import WorkflowContext, current_workflow, step_context
from django_durable.workflows.runtime.threads import in_thread
lazy from django_durable.workflows.steps.limits import await_in_place

PAUSE = 10.0  # seconds between writes while an agent is running
COUNTS = ("requests", "tool_calls", "input_tokens", "output_tokens")


@dataclass(slots=True)
class UsageTotals:
    """Adds up the model requests, tokens and cost of all agents in a run."""

    earlier: dict[str, float]  # the totals from before the last continue_as_new()
    # Each agent's initial usage is subtracted from its live usage, so that nothing counts twice.
    by_agents: dict[int, tuple[RunUsage, RunUsage]] = field(default_factory=dict)  # (live, initial)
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
    """Start tracking an agent's `usage` object, and return the usage totals of the workflow's run.

    Only requests, tokens and cost that are added to `usage` from now on count toward those totals.
    """
    if workflow.numbering not in _used:
        _used[workflow.numbering] = UsageTotals(_get_earlier_usage(workflow))
    used = _used[workflow.numbering]
    used.by_agents.setdefault(id(usage), (usage, copy(usage)))
    return used


def _get_earlier_usage(workflow: WorkflowContext) -> dict[str, float]:
    """Return the usage totals saved at the run's last continue_as_new(), ignoring malformed values."""
    stored = workflow.run.headers.get(USAGE_HEADER) if workflow.run.headers.restarts else None
    if not isinstance(stored, dict):
        return {}
    return {name: stored[name] for name in (*COUNTS, "cost") if is_number(stored.get(name))}


async def save_usage(usage: RunUsage, *, has_ended: bool = False) -> None:
    """Save the run's total model requests, tokens and cost in its `attributes` column.

    Do nothing if the last save was less than PAUSE seconds ago. Pass `has_ended=True` to save regardless,
    when the agent finishes or is suspended.
    """
    workflow = current_workflow()
    if workflow is None or workflow.is_dry_run:
        return
    used = track_usage(workflow, usage)
    if not has_ended and time.monotonic() - used.written_at < PAUSE:
        return
    used.written_at = time.monotonic()
    await workflow.write_unrecorded(in_thread(partial(_write, workflow, used.as_json())))


async def record_tool_usage(call_tool: Callable[[Any], Awaitable[Any]], params: Any) -> Any:
    """Call an agent's tool, and attach any model usage (such as a subagent's tokens) to its result."""
    shared: RunUsage = params.ctx.usage
    # The tool gets its own copy, so that concurrent tools don't affect each other.
    before, own = copy(shared), copy(shared)
    try:
        result = await call_tool(replace(params, ctx=replace(params.ctx, usage=own)))
    except BaseException:
        # This usage drops out of the totals at the next replay.
        shared.incr(own - before)  # There is no result to record the usage in.
        raise
    # pydantic-ai adds `usage_delta` to the calling agent's usage, both now and in every replay.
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
    """Makes an agent's model requests wait for their provider's rate limit, if one is set.

    The limit is looked up with the provider's name, such as "openai", as its limit key.
    """

    provider: str

    async def acquire(self, source: str) -> None:
        unlimited = _unlimited.setdefault(asyncio.get_running_loop(), {})
        await await_in_place(self.provider, 1, step_context().name, unlimited)

    def release(self) -> None:
        """Do nothing. A rate limit counts requests as they start, so there is nothing to give back."""
