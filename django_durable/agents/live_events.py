"""Writes an agent's events to a stream of its run, so that a page can show them live."""

import time
from collections.abc import AsyncIterable, Awaitable, Callable
from typing import Any

from pydantic_ai.messages import (
    AgentStreamEvent,
    FunctionToolCallEvent,
    FunctionToolResultEvent,
    PartDeltaEvent,
    PartStartEvent,
    TextPart,
    TextPartDelta,
)
from pydantic_ai.tools import RunContext
from pydantic_core import to_jsonable_python

from django_durable import awrite_stream

PAUSE = 0.2  # seconds between writes of text

EventHandler = Callable[[RunContext[Any], AsyncIterable[AgentStreamEvent]], Awaitable[None]]


def write_to(stream: str) -> EventHandler:
    """Return an `event_stream_handler` that appends the agent's events to the given stream of the run.

    The handler writes `{"request": 1}` when the model begins to answer, and `{"text": "…"}` for each piece of
    the answer. If a request number is repeated, the answer to that request starts over.

    It writes `{"tool": name, "id": id, "arguments": {…}}` for a tool call, and `{"id": id, "result": …}` for
    its result. If the call did not succeed, the result also has an `"outcome"`, such as `"denied"`.
    """

    async def handle(ctx: RunContext[Any], events: AsyncIterable[AgentStreamEvent]) -> None:
        text, written_at = "", time.monotonic()
        async for event in events:
            value = _to_stream_value(event, ctx.run_step)
            if text and (value is not None or time.monotonic() - written_at >= PAUSE):
                await awrite_stream(stream, {"text": text})
                text, written_at = "", time.monotonic()
            if value is not None:
                await awrite_stream(stream, value)
            text += _get_text(event)
        if text:
            await awrite_stream(stream, {"text": text})

    return handle


def _to_stream_value(event: AgentStreamEvent, request: int) -> dict[str, Any] | None:
    match event:
        case PartStartEvent(index=0):
            return {"request": request}
        case FunctionToolCallEvent(part=call):
            return {"tool": call.tool_name, "id": call.tool_call_id, "arguments": call.args_as_dict()}
        case FunctionToolResultEvent(part=given):
            result = {"id": given.tool_call_id, "result": to_jsonable_python(given.content, fallback=str)}
            return result if given.outcome == "success" else {**result, "outcome": given.outcome}
    return None


def _get_text(event: AgentStreamEvent) -> str:
    match event:
        case PartStartEvent(part=TextPart(content=text)):
            return text
        case PartDeltaEvent(delta=TextPartDelta(content_delta=text)):
            return text
    return ""
