"""Retries of an agent's model requests and tool calls."""

from datetime import timedelta

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from pydantic_ai import Agent
from pydantic_ai.exceptions import ModelHTTPError
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.fallback import FallbackModel
from pydantic_ai.models.function import FunctionModel

from django_durable import workflow
from django_durable.agents import DjangoDurability, StepOptions
from django_durable.testing import drain, shift

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def enqueued(respond, durability, *tools):
    model = FunctionModel(respond) if callable(respond) else respond
    agent = Agent(model, name="tries", tools=tools, capabilities=[durability])

    @workflow(name="tries")
    async def tries():
        return (await agent.run("Hello")).output

    return tries.enqueue()


@pytest.mark.parametrize(("status", "requests"), [(503, 3), (401, 1)])
def test_only_transient_errors_are_retried(status, requests):
    made = []

    def respond(messages, info):
        made.append(status)
        raise ModelHTTPError(status, "scripted")

    run = enqueued(respond, DjangoDurability(model=StepOptions(max_attempts=3, interval=0)))
    drain()
    assert run.status == "ERROR"
    assert len(made) == requests


def test_a_fallback_model_is_not_retried_when_all_its_models_return_401():
    made = []

    def respond(messages, info):
        made.append(1)
        raise ModelHTTPError(401, "scripted")

    run = enqueued(FallbackModel(FunctionModel(respond), FunctionModel(respond)), DjangoDurability())
    drain()
    assert (run.status, len(made)) == ("ERROR", 2)


def test_retrying_a_failed_agent_run_repeats_only_the_model_request_that_failed():
    made = []

    async def look_up() -> str:
        made.append("look_up")
        return "a cup"

    def respond(messages, info):
        made.append("model")
        if made.count("model") == 2:
            raise ModelHTTPError(402, "scripted")
        return ModelResponse(parts=[TextPart("done") if len(messages) > 1 else ToolCallPart("look_up", {})])

    run = enqueued(respond, DjangoDurability(), look_up)
    drain()
    assert run.status == "ERROR"
    assert run.retry()
    drain()
    assert run.result() == "done"
    assert made == ["model", "look_up", "model", "model"]


def test_the_next_request_waits_as_long_as_the_provider_asks():
    made = []

    def respond(messages, info):
        made.append(1)
        if len(made) == 1:
            raise ModelHTTPError(429, "scripted", headers={"retry-after": "60"})
        return ModelResponse(parts=[TextPart("Hello")])

    run = enqueued(respond, DjangoDurability())
    drain()
    shift(timedelta(seconds=50))
    drain()
    assert (run.status, len(made)) == ("WAITING", 1)
    shift(timedelta(seconds=10))
    drain()
    assert (run.result(), len(made)) == ("Hello", 2)


@pytest.mark.parametrize(("name", "status"), [("look_up", "SUCCESS"), ("another", "ERROR")])
def test_a_tool_can_have_its_own_retry_options(name, status):
    made = []

    async def look_up() -> str:
        made.append(1)
        if len(made) < 3:
            raise ConnectionError("scripted")
        return "a cup"

    def respond(messages, info):
        part = TextPart("done") if len(messages) > 1 else ToolCallPart("look_up", {})
        return ModelResponse(parts=[part])

    tries = {name: StepOptions(max_attempts=3, interval=0)}
    run = enqueued(respond, DjangoDurability(tools=tries), look_up)
    drain()
    assert run.status == status


@pytest.mark.parametrize(
    ("tools", "status"), [(None, "SUCCESS"), ({"look_up": StepOptions(max_attempts=1)}, "ERROR")]
)
def test_the_options_for_all_tools_apply_unless_a_tool_has_its_own(tools, status):
    outages = [ConnectionError("scripted")]

    async def look_up() -> str:
        if outages:
            raise outages.pop()
        return "a cup"

    def respond(messages, info):
        part = TextPart("done") if len(messages) > 1 else ToolCallPart("look_up", {})
        return ModelResponse(parts=[part])

    twice = StepOptions(max_attempts=2, interval=0)
    run = enqueued(respond, DjangoDurability(tool=twice, tools=tools), look_up)
    drain()
    assert run.status == status
