"""An agent's events can be read from a stream, even after its worker crashes."""

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from pydantic_ai import Agent
from pydantic_ai.models.function import DeltaToolCall, FunctionModel

from django_durable import read_stream, workflow
from django_durable.agents import DjangoDurability, live_events, write_to
from django_durable.testing import crash_at, drain
from tests.support.still_clock import StillClock

LOOKED_UP = [
    {"request": 1},
    {"tool": "look_up", "id": "a", "arguments": {"order": 7}},
    {"id": "a", "result": {"print": "Oslo"}},
]


async def respond(messages, info):
    if len(messages) == 1:
        yield {0: DeltaToolCall("look_up", '{"order": 7}', tool_call_id="a")}
    else:
        for word in ("A print", " of", " Oslo"):
            yield word


@pytest.fixture
def answer(db, monkeypatch):
    StillClock(monkeypatch, "agents.live_events")
    durability = DjangoDurability(event_stream_handler=write_to("agent"))
    agent = Agent(FunctionModel(stream_function=respond), name="live", capabilities=[durability])

    @agent.tool_plain
    async def look_up(order: int) -> dict[str, str]:
        return {"print": "Oslo"}

    @workflow(name="live")
    async def answer():
        return (await agent.run("What did I order?")).output

    return answer


def test_model_requests_tool_calls_and_text_are_streamed_in_order(answer):
    run = answer.enqueue()
    drain()
    assert list(read_stream(run.id, "agent")) == [*LOOKED_UP, {"request": 2}, {"text": "A print of Oslo"}]


def test_text_is_streamed_in_chunks_as_it_arrives(answer, monkeypatch):
    monkeypatch.setattr(live_events, "PAUSE", 0)
    run = answer.enqueue()
    drain()
    texts = [value["text"] for value in read_stream(run.id, "agent") if "text" in value]
    assert texts == ["A print", " of", " Oslo"]


def test_a_model_request_repeated_after_a_crash_writes_its_start_event_to_the_stream_again(answer):
    run = answer.enqueue()
    with crash_at("live__event_stream_handler", when="before"):
        drain()
    assert list(read_stream(run.id, "agent"))[:3] == LOOKED_UP

    run = answer.enqueue()
    with crash_at("live__model.request_stream", when="after"):
        drain()
    assert list(read_stream(run.id, "agent"))[:2] == [{"request": 1}, {"request": 1}]
    assert run.result() == "A print of Oslo"
