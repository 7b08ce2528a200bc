"""The support agent. It can look up an order, and refund it with a staff member's approval.

By default its model is scripted, and needs no API key. To use a real model, set `SHOP_MODEL=openai:gpt-5`,
install its client (`pydantic-ai-slim[openai]`) and provide a key.
"""

import asyncio
import json
from collections.abc import AsyncIterator

from asgiref.sync import sync_to_async
from django.conf import settings
from pydantic_ai import Agent, RunContext
from pydantic_ai.messages import ModelMessage, ToolReturnPart, UserPromptPart
from pydantic_ai.models.function import AgentInfo, DeltaToolCall, DeltaToolCalls, FunctionModel

from django_durable.agents import Approvals, DjangoDurability, write_to
from shop import gateway
from shop.models import Order

REFUND_KEYWORDS = ("broken", "damaged", "refund", "torn")
WORD_DELAY = 0.1  # seconds


async def follow_script(messages: list[ModelMessage], info: AgentInfo) -> AsyncIterator[str | DeltaToolCalls]:
    """Look up the order, and request a refund if the question mentions damage."""
    parts = [part for message in messages for part in message.parts]
    results = [part for part in parts if isinstance(part, ToolReturnPart)]
    question = " ".join(str(part.content) for part in parts if isinstance(part, UserPromptPart))
    if not results:
        yield {0: DeltaToolCall("look_up", "{}", tool_call_id="look-up")}
    elif len(results) == 1 and any(word in question.lower() for word in REFUND_KEYWORDS):
        yield {0: DeltaToolCall("refund", json.dumps({"reason": question}), tool_call_id="refund")}
    else:
        refused = results[-1].outcome == "denied"
        answer = "We can't refund this order." if refused else results[-1].content
        for word in f"Thank you for writing to us. {answer}".split(" "):
            await asyncio.sleep(WORD_DELAY)
            yield f"{word} "


agent = Agent(
    settings.SHOP_MODEL or FunctionModel(stream_function=follow_script),
    name="support",
    deps_type=int,  # The order's id. It isn't a tool argument, so the model can't choose another order.
    instructions="You answer customers of a shop that sells prints of airports. Refund what arrived broken.",
    capabilities=[Approvals(), DjangoDurability(event_stream_handler=write_to("support"))],
)


@agent.tool
async def look_up(ctx: RunContext[int]) -> str:
    """Return the order's total and status."""
    order = await Order.objects.aget(pk=ctx.deps)
    return f"Order {order.number} for €{order.total} is {order.get_state_display().lower()}."


@agent.tool(requires_approval=True)
async def refund(ctx: RunContext[int], reason: str) -> str:
    """Refund the order. The reason is shown to the person who approves the refund."""
    order = await Order.objects.aget(pk=ctx.deps)
    if order.state == Order.State.PLACED:  # Its workflow may still charge the card, or ship the prints.
        return f"Order {order.number} hasn't been shipped yet, so we haven't refunded it."
    payment = await sync_to_async(gateway.find_charge)(order.number)
    if payment is None:
        return f"You weren't charged for order {order.number}, so there is nothing to refund."
    if not await sync_to_async(gateway.refund)(payment):
        return f"Order {order.number} has already been refunded."
    return f"We have refunded €{payment.amount} for order {order.number}."
