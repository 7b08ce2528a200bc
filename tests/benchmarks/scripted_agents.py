"""Agents of pydantic-ai whose model follows a script: three requests that take 5 s in all, and two tools."""

import asyncio
import time

from pydantic_ai import Agent
from pydantic_ai.messages import ModelMessage, ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import AgentInfo, FunctionModel

from django_durable import workflow
from django_durable.agents import DjangoDurability

SECONDS = (1.0, 2.0, 2.0)  # of each request


async def respond(messages: list[ModelMessage], info: AgentInfo) -> ModelResponse:
    request = sum(isinstance(message, ModelResponse) for message in messages)
    await asyncio.sleep(SECONDS[request])
    if request == 2:
        return ModelResponse(parts=[TextPart("done")])
    return ModelResponse(parts=[ToolCallPart("look_up", {"order": request}, tool_call_id=f"call {request}")])


async def look_up(order: int) -> str:
    return f"order {order}"


plain = Agent(FunctionModel(respond), name="plain", tools=[look_up])
scripted = Agent(FunctionModel(respond), name="scripted", tools=[look_up], capabilities=[DjangoDurability()])


@workflow(name="benchmarks.scripted")
async def scripted_agent() -> str:
    return (await scripted.run("My cup is broken")).output


def run_without_durability(count: int) -> float:
    """The seconds that as many agents take by themselves, all at once in this process."""

    async def run() -> None:
        await asyncio.gather(*(plain.run("My cup is broken") for _ in range(count)))

    started = time.monotonic()
    asyncio.run(run())
    return time.monotonic() - started
