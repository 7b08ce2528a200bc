"""An agent's token usage is summed over the whole run, including across continue_as_new()."""

import threading
from decimal import Decimal

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import Agent
from pydantic_ai.messages import ModelResponse, TextPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.models.test import TestModel
from pydantic_ai.usage import RequestUsage, RunUsage

from django_durable import asleep, continue_as_new, workflow
from django_durable.agents import DjangoDurability
from django_durable.database import statements
from django_durable.testing import drain, shift

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def respond(messages, info):
    used = RequestUsage(input_tokens=100, output_tokens=10, cost=Decimal("0.25"))
    return ModelResponse(parts=[TextPart("Hello")], usage=used)


@pytest.mark.parametrize("carries_usage", [False, True])
def test_token_usage_is_summed_across_continue_as_new(carries_usage):
    agent = Agent(FunctionModel(respond), name="chat", capabilities=[DjangoDurability()])

    @workflow(name="chat")
    async def chat(rounds, requests=0):
        result = await agent.run("Hello", usage=RunUsage(requests=requests) if carries_usage else None)
        await asleep(60)  # Each round is replayed once.
        if rounds > 1:
            continue_as_new(rounds - 1, result.usage.requests)

    run = chat.enqueue(3)
    for _ in range(4):
        drain()
        shift(61)
    assert run.status == "SUCCESS"
    used = {"requests": 3, "tool_calls": 0, "input_tokens": 300, "output_tokens": 30, "cost": 0.75}
    assert run.record.attributes == {"usage": used}


def test_the_workflow_function_does_not_wait_for_the_usage_to_be_saved(monkeypatch):
    """If it did, a timeout that came during that write could win in the replay only."""
    agent = Agent(TestModel(), name="prompt", capabilities=[DjangoDurability()])
    has_continued = threading.Event()

    change = statements.change

    def delay_usage(name, *args):
        if name == "update_used_by_agents":
            delayed.append(has_continued.wait(30))
        return change(name, *args)

    @workflow
    async def ask():
        await agent.run("Hello.")
        has_continued.set()

    delayed = []
    run = ask.enqueue()
    monkeypatch.setattr(statements, "change", delay_usage)
    drain()
    assert delayed == [True]
    assert run.record.attributes["usage"]["requests"] == 1
