"""The program against 0.2.0, continued: agents. Leave it as it is."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from asgiref.sync import async_to_sync
from pydantic_ai import Agent, Tool
from pydantic_ai.capabilities import HandleDeferredToolCalls
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import DeltaToolCall, FunctionModel

from django_durable import aclose_stream, get_event, read_stream, send, workflow
from django_durable.agents import (
    Approvals,
    DjangoDurability,
    StepOptions,
    aanswer,
    adecline,
    answer,
    decline,
    write_to,
)
from django_durable.testing import drain, shift

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
DAY = timedelta(days=1)


def script(messages, info):
    """Calls the tool, and then repeats what it gave."""
    if len(messages) > 1:
        return ModelResponse(parts=[TextPart(str(messages[-1].parts[0].content))])
    return ModelResponse(parts=[ToolCallPart("refund", {"order": 7}, tool_call_id="a")])


async def streamed(messages, info):
    (part,) = script(messages, info).parts
    if isinstance(part, TextPart):
        yield part.content
    else:
        yield {0: DeltaToolCall(part.tool_name, json.dumps(part.args), tool_call_id="a")}


async def refund(order: int) -> str:
    return f"refunded {order}"


def workflow_of(tool, *capabilities):
    model = FunctionModel(script, stream_function=streamed)
    agent = Agent(model, name="support", tools=[tool], capabilities=list(capabilities))

    @workflow(name="program.support")
    async def support():
        output = (await agent.run("My cup came broken")).output
        await aclose_stream("agent")
        return output

    return support


def test_a_tool_waits_until_it_is_approved_refused_or_too_late():
    support = workflow_of(Tool(refund, requires_approval=True), Approvals(timeout=DAY), DjangoDurability())
    runs = support.enqueue_many([((), {})] * 3)
    drain()
    assert get_event(runs[0], "approval") == [{"id": "a", "tool": "refund", "arguments": {"order": 7}}]
    send(runs[0], True, "approval a"), send(runs[1], "too old", "approval a"), drain()
    assert [run.result_now for run in runs] == ["refunded 7", "too old", None]
    shift(DAY), drain()
    assert runs[2].result() != "refunded 7"
    assert runs[0].record.attributes["usage"]["requests"] == 2


@pytest.mark.parametrize("by_name", [False, True])
def test_a_tool_is_tried_again_as_its_options_say_and_the_stream_tells_of_it(by_name):
    failures = [ConnectionError()]

    async def shaky(order: int) -> str:
        if failures:
            raise failures.pop()
        return "at last"

    twice = StepOptions(max_attempts=2, interval=0, timeout=60)
    durability = DjangoDurability(
        model=StepOptions(),
        tool=StepOptions() if by_name else twice,
        tools={"refund": twice} if by_name else None,
        event_stream_handler=write_to("agent"),
    )
    run = workflow_of(Tool(shaky, name="refund"), durability).enqueue()
    drain()
    assert (run.result(), max(each.attempts for each in run.steps())) == ("at last", 2)
    told = list(read_stream(run, "agent"))
    assert (told[0], told[-1]) == ({"request": 1}, {"text": "at last"})
    assert {"id": "a", "result": "at last"} in told


def test_a_token_wakes_its_run_with_an_answer_or_a_refusal():
    tokens = []

    async def hand_on(ctx, requests, token):
        tokens.append(token)

    handler = HandleDeferredToolCalls(hand_on)
    support = workflow_of(Tool(refund, requires_approval=True), handler, DjangoDurability())
    runs = []
    for _ in range(4):
        runs.append(support.enqueue()), drain()
    approved = {"approvals": {"a": True}}
    answer(tokens[0], approved), async_to_sync(aanswer)(tokens[1], approved)
    decline(tokens[2], "on leave"), async_to_sync(adecline)(tokens[3], "on leave")
    drain()
    assert [run.result() for run in runs[:2]] == ["refunded 7"] * 2
    assert ["on leave" in run.result() for run in runs[2:]] == [True] * 2
