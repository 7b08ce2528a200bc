"""Lets an agent wait for a reply from an external system.

The agent gives that system a token. Calling `answer()` with the token sends the reply to the agent's run.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from datetime import timedelta
from secrets import token_hex
from typing import Any

from pydantic_ai._run_context import get_current_run_context
from pydantic_ai.exceptions import UserError
from pydantic_ai.external_events import ExternalEventError, ExternalEventWaiter
from pydantic_core import to_jsonable_python

from django_durable import arecv, asend, send, workflow_id
from django_durable.agents.operations import key_calls, run_as_step

TOPIC = "pydantic_ai:"  # the topic prefix for answers


@dataclass(frozen=True, slots=True)
class MessageWaiter(ExternalEventWaiter):
    """Makes an agent wait until an outside system calls `answer()` or `decline()`.

    The `ask` callback gets a token, "<run id>/<topic>", to pass on to that system. The reply reaches the run
    as a message on that topic. Each call of `ask` gets a new topic, so no reply counts for another request.
    """

    agent_name: str

    async def wait(
        self, name: str, *, ask: Callable[[str], Awaitable[Any]], timeout: timedelta | None
    ) -> Any:
        title, run = f"{self.agent_name}__external_event.{name}", get_current_run_context()
        turn = run and run.run_step

        async def hand_out() -> dict[str, Any]:
            topic = TOPIC + token_hex(8)
            return {"topic": topic, "turn": turn, "answer": await ask(f"{workflow_id()}/{topic}")}

        # After a deploy has changed which tools ask, a record may belong to an earlier turn. Skip it.
        while True:
            request = await run_as_step(title, hand_out)
            message = {"payload": request["answer"]}
            if request["answer"] is None:
                with key_calls(f"{title}.answer"):
                    message = await arecv(request["topic"], timeout=timeout)
            if request.get("turn", turn) == turn:
                break
        if message is None:
            raise ExternalEventError(f"No answer arrived within {timeout}.")
        if "error" in message:
            raise ExternalEventError(message["error"])
        return message["payload"]


def answer(token: str, payload: object) -> None:
    """Send `payload` to the agent that is waiting for the external event identified by `token`.

    Only the first reply for a token counts.
    """
    _reply(send, token, {"payload": to_jsonable_python(payload)})


async def aanswer(token: str, payload: object) -> None:
    """Send `payload` to the agent that is waiting on `token`. This is the async version of `answer()`."""
    await _reply(asend, token, {"payload": to_jsonable_python(payload)})


def decline(token: str, reason: str) -> None:
    """End an agent's wait for the external event identified by `token`, without an answer.

    The wait raises ExternalEventError with `reason` as its message.
    """
    _reply(send, token, {"error": reason})


async def adecline(token: str, reason: str) -> None:
    """End an agent's wait on `token` without an answer. This is the async version of `decline()`."""
    await _reply(asend, token, {"error": reason})


def _reply(sender: Callable[..., Any], token: str, message: dict[str, Any]) -> Any:
    run, _, topic = token.rpartition("/")
    if not run or not topic.startswith(TOPIC):
        raise UserError("This token was not issued by an agent run.")
    return sender(run, message, topic, idempotency_key=topic)
