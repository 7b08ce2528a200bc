"""Lets people approve an agent's tool calls. The run holds no worker while it waits for their message."""

from __future__ import annotations

import asyncio
from datetime import timedelta
from typing import Any
from weakref import WeakKeyDictionary

from pydantic_ai.capabilities import HandleDeferredToolCalls
from pydantic_ai.messages import ToolCallPart
from pydantic_ai.tools import DeferredToolRequests, DeferredToolResults, RunContext, ToolDenied

from django_durable import arecv, aset_event
from django_durable.agents.operations import run_as_step
from django_durable.agents.run_ids import calls_of
from django_durable.workflows.context import current
from django_durable.workflows.step_numbers import Numbering

EVENT = "approval"

_waiting: WeakKeyDictionary[Numbering, dict[str, object]] = WeakKeyDictionary()  # calls of one execution


class Approvals(HandleDeferredToolCalls[Any]):
    """Asks people before tools with `requires_approval=True` are called.

    The run's event `approval` lists the calls that wait, with `id`, `tool` and `arguments`. A message to the
    run with the topic `approval <id>` decides one: True approves it; False, or a text that says why, refuses
    it. After `timeout` without a message it is refused.
    """

    def __init__(self, *, timeout: timedelta | None = None) -> None:
        super().__init__(handler=self._ask)
        self._answer_timeout = timeout

    async def _ask(self, ctx: RunContext[Any], requests: DeferredToolRequests) -> DeferredToolResults | None:
        workflow = current()
        if workflow is None or not requests.approvals:
            return None
        waiting = _waiting.setdefault(workflow.numbering, {})
        for call in requests.approvals:
            waiting[call.tool_call_id] = {
                "id": call.tool_call_id,
                "tool": call.tool_name,
                "arguments": call.args_as_dict(),
            }
        await _publish(waiting)
        decisions = await asyncio.gather(*(self._decided(call, waiting) for call in requests.approvals))
        return requests.build_results(approvals=dict(decisions))

    async def _decided(self, call: ToolCallPart, waiting: dict[str, object]) -> tuple[str, bool | ToolDenied]:
        topic = f"{EVENT} {call.tool_call_id}"
        with calls_of(topic):
            answer = await arecv(topic, timeout=self._answer_timeout)
        del waiting[call.tool_call_id]
        await _publish(waiting)
        if answer is None:
            return call.tool_call_id, ToolDenied("Nobody has approved this call.")
        return call.tool_call_id, ToolDenied(answer) if isinstance(answer, str) else answer is True


async def _publish(waiting: dict[str, object]) -> None:
    """Publish the waiting calls in a step, so that the admin shows them as its result."""
    calls = list(waiting.values())

    async def publish() -> list[object]:
        await aset_event(EVENT, calls)
        return calls

    await run_as_step(EVENT, publish)
