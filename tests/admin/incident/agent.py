"""A support agent that follows a script: it looks the order up, and then asks to refund it."""

from pydantic_ai import Agent
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart, ToolReturnPart
from pydantic_ai.models.function import FunctionModel

from django_durable.agents import Approvals, DjangoDurability


async def respond(messages, info):
    results = [part for message in messages for part in message.parts if isinstance(part, ToolReturnPart)]
    if len(results) == 2:
        return ModelResponse(parts=[TextPart(str(results[-1].content))])
    tool = ("look_up", "refund")[len(results)]
    return ModelResponse(parts=[ToolCallPart(tool, {"order": 4711}, tool_call_id=tool)])


agent = Agent(FunctionModel(respond), name="support", capabilities=[Approvals(), DjangoDurability()])


@agent.tool_plain
async def look_up(order: int) -> str:
    return f"Order {order} was delivered yesterday."


@agent.tool_plain(requires_approval=True)
async def refund(order: int) -> str:
    return f"Order {order} is refunded."
