"""An agent can wait for an external answer, which is delivered once through a token."""

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from asgiref.sync import async_to_sync
from pydantic_ai import Agent, Tool
from pydantic_ai.capabilities import HandleDeferredToolCalls
from pydantic_ai.exceptions import UserError
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel

from django_durable import workflow
from django_durable.agents import DjangoDurability, aanswer, adecline, answer, decline
from django_durable.testing import drain

pytestmark = pytest.mark.django_db

APPROVED = {"approvals": {"a": True}}


def respond(messages, info):
    if len(messages) > 1:
        return ModelResponse(parts=[TextPart(str(messages[-1].parts[0].content))])
    return ModelResponse(parts=[ToolCallPart("refund", {}, tool_call_id="a")])


async def refund() -> str:
    return "refunded"


@pytest.fixture
def asked():
    """A run that waits, and the tokens that it has handed out."""
    tokens = []

    async def hand_on(ctx, requests, token):
        tokens.append(token)

    agent = Agent(
        FunctionModel(respond),
        name="asks",
        tools=[Tool(refund, requires_approval=True)],
        capabilities=[HandleDeferredToolCalls(hand_on), DjangoDurability()],
    )

    @workflow(name="asks")
    async def asks():
        return (await agent.run("Hello")).output

    run = asks.enqueue()
    drain()
    assert (run.status, len(tokens)) == ("WAITING", 1)
    return run, tokens


@pytest.mark.parametrize("send", [answer, async_to_sync(aanswer)])
def test_answer_resumes_the_agent_with_the_first_answer_and_ignores_a_second_one(asked, send):
    run, tokens = asked
    send(tokens[0], APPROVED)
    send(tokens[0], {"approvals": {"a": False}})
    drain()
    assert (run.result(), len(tokens)) == ("refunded", 1)


@pytest.mark.parametrize("send", [decline, async_to_sync(adecline)])
def test_decline_resumes_the_agent_with_the_reason(asked, send):
    run, tokens = asked
    send(tokens[0], "the shop has closed")
    drain()
    assert "the shop has closed" in run.result()


@pytest.mark.parametrize("token", ["", "run", "run/topic"])
def test_a_malformed_token_is_refused(token):
    with pytest.raises(UserError, match="token"):
        answer(token, APPROVED)
