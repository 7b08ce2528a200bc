"""An agent that logs its requests and tool calls. Its second tool hangs on the first call."""

import asyncio

from asgiref.sync import sync_to_async
from pydantic_ai import Agent
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart, ToolReturnPart
from pydantic_ai.models.function import FunctionModel

from django_durable import workflow_id
from django_durable.agents import DjangoDurability
from tests.testapp.models import Probe

LONGER_THAN_THE_TEST = 600


async def note(place):
    await sync_to_async(Probe.note)(workflow_id(), place)


async def respond(messages, info):
    await note("model")
    results = [part for message in messages for part in message.parts if isinstance(part, ToolReturnPart)]
    if len(results) == 2:
        return ModelResponse(parts=[TextPart("done")])
    return ModelResponse(parts=[ToolCallPart(("first", "second")[len(results)], {})])


async def first() -> None:
    await note("first")


async def second() -> None:
    await note("second")
    if await Probe.objects.filter(run_id=workflow_id(), step="second").acount() == 1:
        await asyncio.sleep(LONGER_THAN_THE_TEST)


agent = Agent(FunctionModel(respond), name="killed", tools=[first, second], capabilities=[DjangoDurability()])
