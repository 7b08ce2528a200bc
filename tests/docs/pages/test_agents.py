from datetime import timedelta
from unittest.mock import AsyncMock, Mock

import pytest
from django.http import Http404

from django_durable import get_event, send, workflow
from django_durable.models import Limit
from django_durable.testing import drain, freeze

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from pydantic_ai import Agent
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart, ToolReturnPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.models.test import TestModel

pytestmark = pytest.mark.slow


def script(messages, info):
    """Look the order up, refund it, and tell the customer."""
    results = [part for message in messages for part in message.parts if isinstance(part, ToolReturnPart)]
    if len(results) == 2:
        return ModelResponse(parts=[TextPart(f"Done: {results[-1].content}")])
    return ModelResponse(parts=[ToolCallPart("refund" if results else "look_up", {"order": 7})])


@pytest.fixture
def page(load_page, settings):
    settings.SUPPORT_MODEL = FunctionModel(script)
    orders = Mock(describe=AsyncMock(return_value="one cup"), refund=AsyncMock(return_value="refunded"))
    return load_page("integrating/agents.md", orders=orders)


@pytest.fixture
def run(page):
    """A run that is waiting for the approval of its refund."""
    Limit.objects.set("function", max_starts=500, per=timedelta(minutes=1))
    run = page.answer_customer.enqueue("The cup in order 7 arrived broken.")
    drain()
    assert run.status == "WAITING"
    return run


def test_an_event_lists_the_refund_and_a_message_approves_it(page, run):
    (call,) = get_event(run.id, "approval")
    assert (call["tool"], call["arguments"]) == ("refund", {"order": 7})
    page.orders.refund.assert_not_called()

    send(run.id, True, f"approval {call['id']}")
    drain()
    assert (run.result(), get_event(run.id, "approval")) == ("Done: refunded", [])


def test_an_agent_records_its_usage_and_a_fork_repeats_only_its_last_model_request(page, run):
    assert run.record.attributes["usage"].keys() == {
        "requests",
        "tool_calls",
        "input_tokens",
        "output_tokens",
    }
    assert Limit.objects.in_use()[0].starts == 2
    requests = [call for call in run.steps() if "model.request" in call.name]
    second_opinion = run.fork(from_step=requests[-1].number)
    drain()
    assert (len(requests), second_opinion.status) == (2, "WAITING")
    assert (Limit.objects.in_use()[0].starts, page.orders.describe.await_count) == (3, 1)


def ask(page, *tools):
    """Run an agent that has the capability of the last snippet."""
    agent = Agent(TestModel(), name="helper", tools=tools, capabilities=[page.durability])

    @workflow
    async def ask_helper():
        return (await agent.run("Hello")).output

    run = ask_helper.enqueue()
    drain()
    return run


def test_a_tool_can_have_its_own_number_of_attempts(page):
    answers = Mock(side_effect=[ConnectionError, "one cup"])

    async def look_up() -> str:
        return answers()

    page.run_snippet("StepOptions")
    with freeze() as clock:
        run = ask(page, look_up)
        clock.shift(60)
        drain()
    assert "one cup" in run.result()


def test_the_example_view_streams_a_run_only_if_its_id_is_in_the_users_session(page):
    page.run_snippet("write_to")
    run = ask(page)

    def fetch(headers):
        return list(page.agent_events(Mock(session={"runs": [run.id]}, headers=headers), run.id))

    first, *rest = fetch({})
    assert first == b'id: 1\ndata: {"request": 1}\n\n'
    assert rest[0].startswith(b'id: 2\ndata: {"text": ')
    assert rest[-1].startswith(b"event: end\n")
    assert fetch({"Last-Event-ID": "1"}) == rest
    with pytest.raises(Http404):
        page.agent_events(Mock(session={}), run.id)
