"""Agents with the real OpenAI client and mocked HTTP responses."""

import json
from datetime import timedelta

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")
pytest.importorskip("openai", reason="needs openai, from the extra agents-test")

import httpx2
from pydantic_ai import Agent

from django_durable import read_stream, workflow
from django_durable.agents import Approvals, DjangoDurability, write_to
from django_durable.testing import drain, shift
from tests.support.commands import command
from tests.support.run_page import page

USAGE = {"prompt_tokens": 1000, "completion_tokens": 100, "total_tokens": 1100}
ABOUT = {"id": "a", "created": 1, "model": "gpt-4o"}

pytestmark = pytest.mark.django_db


def answer(text):
    choice = {"index": 0, "finish_reason": "stop", "message": {"role": "assistant", "content": text}}
    return httpx2.Response(
        200, json={**ABOUT, "object": "chat.completion", "choices": [choice], "usage": USAGE}
    )


def stream(*words):
    choices = [[{"index": 0, "delta": {"role": "assistant", "content": word}}] for word in words]
    chunks = [{"choices": each} for each in choices] + [{"choices": [], "usage": USAGE}]
    lines = [json.dumps({**ABOUT, "object": "chat.completion.chunk", **chunk}) for chunk in chunks]
    text = "".join(f"data: {line}\n\n" for line in [*lines, "[DONE]"])
    return httpx2.Response(200, text=text, headers={"content-type": "text/event-stream"})


class Provider:
    """Gives these answers, one after the other, and keeps the requests."""

    def __init__(self):
        self.answers = []
        self.requests = []

    def answer(self, request):
        self.requests.append(request)
        return self.answers.pop(0)

    def asked(self, *answers, **options):
        """A run that asks it."""
        self.answers = list(answers)
        agent = Agent("openai-chat:gpt-4o", name="openai", capabilities=[DjangoDurability(**options)])

        @workflow(name="openai")
        async def ask():
            return (await agent.run("Hello")).output

        return ask.enqueue()


@pytest.fixture
def provider(monkeypatch):
    """In the place of the network."""
    provider = Provider()
    transport = httpx2.MockTransport(provider.answer)
    monkeypatch.setattr(
        httpx2.AsyncHTTPTransport,
        "handle_async_request",
        lambda self, request: transport.handle_async_request(request),
    )
    monkeypatch.setenv("OPENAI_API_KEY", "a key")
    return provider


def test_a_request_honors_the_retry_after_header_and_records_its_cost(provider):
    busy = httpx2.Response(429, headers={"retry-after": "60"}, json={"error": {"message": "too many"}})
    run = provider.asked(busy, answer("Hello"))
    drain()
    shift(timedelta(seconds=50))
    drain()
    assert (run.status, len(provider.requests)) == ("WAITING", 1)  # the client did not try by itself
    shift(timedelta(seconds=10))
    drain()
    assert run.result() == "Hello"
    assert provider.requests[1].headers["authorization"] == "Bearer a key"
    used = run.record.attributes["usage"]
    assert (used["input_tokens"], used["output_tokens"]) == (1000, 100)
    assert used["cost"] > 0


def test_an_insufficient_quota_error_is_not_retried(provider):
    spent = {"error": {"message": "no credit", "code": "insufficient_quota", "type": "insufficient_quota"}}
    run = provider.asked(httpx2.Response(429, json=spent))
    drain()
    assert (run.status, len(provider.requests)) == ("ERROR", 1)


def test_a_streamed_response_is_written_to_the_runs_stream_and_its_tokens_are_counted(provider):
    run = provider.asked(stream("Hel", "lo"), event_stream_handler=write_to("agent"))
    drain()
    assert run.result() == "Hello"
    assert list(read_stream(run.id, "agent")) == [{"request": 1}, {"text": "Hello"}]
    assert run.record.attributes["usage"]["output_tokens"] == 100


IBAN = "DE02120300000000202051"


def mask(value, **about):
    if isinstance(value, dict):
        return {key: "•••" if key == "iban" else mask(item) for key, item in value.items()}
    return [mask(item) for item in value] if isinstance(value, list) else value


def call_refund(is_streamed):
    """Return a response that calls a tool. A stream has the arguments in pieces."""
    pieces = ['{"order": 4711, "iban": "', IBAN, '"}']
    call = {"index": 0, "id": "call_1", "type": "function"}
    if not is_streamed:
        calls = [{**call, "function": {"name": "refund", "arguments": "".join(pieces)}}]
        choice = {
            "index": 0,
            "finish_reason": "tool_calls",
            "message": {"role": "assistant", "tool_calls": calls},
        }
        return httpx2.Response(200, json={**ABOUT, "object": "chat.completion", "choices": [choice]})
    calls = [{**call, "function": {"name": "refund", "arguments": pieces[0]}}]
    calls += [{"index": 0, "function": {"arguments": piece}} for piece in pieces[1:]]
    choices = [{"index": 0, "delta": {"role": "assistant", "tool_calls": [each]}} for each in calls]
    lines = [json.dumps({**ABOUT, "object": "chat.completion.chunk", "choices": [each]}) for each in choices]
    text = "".join(f"data: {line}\n\n" for line in [*lines, "[DONE]"])
    return httpx2.Response(200, text=text, headers={"content-type": "text/event-stream"})


@pytest.mark.parametrize("is_streamed", [False, True])
def test_the_arguments_of_a_tool_call_are_redacted_wherever_they_are_shown(
    provider, admin_client, settings, is_streamed
):
    durability = DjangoDurability(event_stream_handler=write_to("agent") if is_streamed else None)
    agent = Agent("openai-chat:gpt-4o", name="support", capabilities=[Approvals(), durability])

    @agent.tool_plain(requires_approval=True)
    def refund(order: int, iban: str) -> str:
        return "done"

    @workflow(name="support")
    async def support():
        return (await agent.run("Refund me")).output

    provider.answers = [call_refund(is_streamed)]
    run = support.enqueue()
    drain()
    assert IBAN in command("show", run.id, "--format", "json")
    settings.DURABLE = {"REDACT": f"{__name__}.mask"}
    response = admin_client.get(page(run))
    for text in (response.text, command("show", run.id), command("show", run.id, "--format", "json")):
        assert IBAN not in text
    assert "4711" in response.text
    titles = {row.title for row in response.context["durable"]["steps"].rows}
    assert "Model request" in titles
    assert not any("__" in title for title in titles)
