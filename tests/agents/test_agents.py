"""An agent in a workflow never repeats a recorded model request or tool call."""

import asyncio
from collections import Counter
from datetime import timedelta
from decimal import Decimal
from html import unescape
from unittest.mock import ANY

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from django.urls import reverse
from pydantic_ai import Agent, RunContext
from pydantic_ai.capabilities import AbstractCapability, Instrumentation
from pydantic_ai.exceptions import UsageLimitExceeded
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart, ToolReturnPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.usage import RequestUsage, UsageLimits

from django_durable import asleep, continue_as_new, get_event, send, workflow
from django_durable.agents import Approvals, DjangoDurability, usage
from django_durable.testing import crash_at, drain, shift

REFUND = "support__function_toolset__<agent>.call_tool:refund"

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


class Support:
    """An agent that looks an order up and refunds it, and counts what it really does."""

    def __init__(self):
        self.done = Counter()
        self.agent = self.deployed()

        @workflow(name="support")
        async def support(question):
            return (await self.agent.run(question)).output

        self.workflow = support

    def deployed(self, *capabilities, approve=False, timeout=None, respond=None):
        agent = Agent(
            FunctionModel(respond or self._respond),
            name="support",
            capabilities=[*capabilities, Approvals(timeout=timeout), DjangoDurability()],
        )

        @agent.tool_plain
        async def look_up(order: int) -> str:
            self.done["look_up"] += 1
            return f"order {order}: a cup, 12 €"

        @agent.tool_plain(requires_approval=approve)
        async def refund(order: int) -> str:
            self.done["refund"] += 1
            return f"refunded order {order}"

        return agent

    def _respond(self, messages, info):
        self.done["model"] += 1
        results = [part for each in messages for part in each.parts if isinstance(part, ToolReturnPart)]
        if len(results) == 2:
            return ModelResponse(parts=[TextPart(str(results[-1].content))])
        tool = ("look_up", "refund")[len(results)]
        return ModelResponse(parts=[ToolCallPart(tool, {"order": 7}, tool_call_id=f"call {tool}")])


@pytest.fixture
def support():
    return Support()


def test_after_a_worker_dies_in_the_second_tool_call_only_that_call_is_repeated(support):
    run = support.workflow.enqueue("My cup is broken")
    with crash_at(REFUND, when="after"):
        drain()
    assert run.result() == "refunded order 7"
    assert support.done == {"model": 3, "look_up": 1, "refund": 2}


def test_an_agent_suspended_for_approval_resumes_when_approved_and_repeats_no_call(support):
    support.agent = support.deployed(approve=True)
    run = support.workflow.enqueue("My cup is broken")
    drain()
    assert run.status == "WAITING"
    assert get_event(run.id, "approval") == [{"id": ANY, "tool": "refund", "arguments": {"order": 7}}]
    assert support.done == {"model": 2, "look_up": 1}

    send(run.id, True, f"approval {waiting_ids(run)[0]}")
    drain()
    assert run.result() == "refunded order 7"
    assert get_event(run.id, "approval") == []
    assert support.done == {"model": 3, "look_up": 1, "refund": 1}


class InTasks(AbstractCapability):
    """Starts tasks of its own around all that the agent does, as tracing may."""

    async def wrap_run(self, ctx, *, handler):
        return await _in_a_task(handler)

    async def wrap_model_request(self, ctx, *, request_context, handler):
        return await _in_a_task(lambda: handler(request_context))

    async def wrap_tool_execute(self, ctx, *, call, tool_def, args, handler):
        return await _in_a_task(lambda: handler(args))


async def _in_a_task(work):
    async def run():
        return await work()

    return await asyncio.create_task(run())


def test_adding_a_pydantic_ai_capability_to_a_waiting_agent_repeats_no_model_or_tool_call(support):
    support.agent = support.deployed(approve=True)
    run = support.workflow.enqueue("My cup is broken")
    drain()

    support.agent = support.deployed(InTasks(), Instrumentation(), approve=True)
    send(run.id, True, f"approval {waiting_ids(run)[0]}")
    drain()
    assert run.result() == "refunded order 7"
    assert support.done == {"model": 3, "look_up": 1, "refund": 1}


@pytest.mark.parametrize(
    ("answer", "told"),
    [(False, "The tool call was denied."), ("It was used", "It was used"), (1, "The tool call was denied.")],
)
def test_a_tool_call_is_not_approved_by_any_answer_other_than_true(support, answer, told):
    support.agent = support.deployed(approve=True)
    run = support.workflow.enqueue("My cup is broken")
    drain()
    send(run.id, answer, f"approval {waiting_ids(run)[0]}")
    drain()
    assert run.result() == told
    assert support.done["refund"] == 0


def test_an_approval_applies_only_to_its_own_tool_call_even_if_it_is_sent_twice(support, admin_client):
    def respond(messages, info):
        results = [part for each in messages for part in each.parts if isinstance(part, ToolReturnPart)]
        if results:
            return ModelResponse(parts=[TextPart(", ".join(str(each.content) for each in results))])
        calls = [ToolCallPart("refund", {"order": order}, tool_call_id=f"{order}") for order in (1, 2)]
        return ModelResponse(parts=calls)

    support.agent = support.deployed(approve=True, respond=respond)
    run = support.workflow.enqueue("Both are broken")
    drain()
    first, second = waiting_ids(run)
    assert [row.pk for row in runs_that_wait_for_approval(admin_client)] == [run.id]
    for _ in range(2):
        send(run.id, True, f"approval {second}")
        drain()
        assert waiting_ids(run) == [first]
    send(run.id, "It was used", f"approval {first}")
    drain()
    assert run.result() == "It was used, refunded order 2"
    assert support.done["refund"] == 1


def refund_in_turn(*orders):
    """Script a model that refunds one order per response, and gives every call the same id."""

    def respond(messages, info):
        done = sum(isinstance(part, ToolReturnPart) for each in messages for part in each.parts)
        calls = [ToolCallPart("refund", {"order": order}, tool_call_id="call_0") for order in orders]
        return ModelResponse(parts=[[*calls, TextPart("done")][done]])

    return respond


def waiting_ids(run):
    return [call["id"] for call in get_event(run.id, "approval")]


def test_a_second_click_in_the_admin_does_not_approve_a_later_call_with_the_same_id(support, admin_client):
    support.agent = support.deployed(approve=True, respond=refund_in_turn(1, 2, 3))
    run = support.workflow.enqueue("Three are broken")
    drain()
    address = reverse("admin:durable_workflowstatus_change", args=[run.id])
    for order in (1, 2, 3):
        page = admin_client.get(address).context["durable"]
        (call,) = page["approvals"]
        assert call.arguments == f'{{"order": {order}}}'
        for clicks in (2, 1):  # a double click, and then one on a stale page
            for _ in range(clicks):
                admin_client.post(page["message"]["address"], {"topic": call.topic, "message": "true"})
            drain()
            assert support.done["refund"] == order
    assert run.result() == "done"


def test_a_duplicate_approval_does_not_approve_the_next_tool_call_after_continue_as_new(support):
    agent = support.deployed(approve=True, respond=refund_in_turn(1))

    @workflow(name="chat")
    async def chat():
        await agent.run("It is broken")
        continue_as_new()

    run = chat.enqueue()
    drain()
    for refunds in (1, 2, 3):
        (request_id,) = waiting_ids(run)
        for _ in range(2):
            send(run.id, True, f"approval {request_id}")
        drain()
        assert support.done["refund"] == refunds


def test_concurrent_agents_with_the_same_tool_call_id_are_approved_separately(support):
    agents = [support.deployed(approve=True, respond=refund_in_turn(order)) for order in (1, 2)]

    @workflow(name="pair")
    async def pair():
        results = await asyncio.gather(*(agent.run("It is broken") for agent in agents))
        return [each.all_messages()[-2].parts[0].content for each in results]

    run = pair.enqueue()
    drain()
    ids = {call["arguments"]["order"]: call["id"] for call in get_event(run.id, "approval")}
    send(run.id, True, f"approval {ids[2]}")
    drain()
    assert waiting_ids(run) == [ids[1]]
    send(run.id, "No", f"approval {ids[1]}")
    drain()
    assert run.result() == ["No", "refunded order 2"]


def test_a_tool_call_is_denied_when_its_approval_times_out(support):
    support.agent = support.deployed(approve=True, timeout=timedelta(hours=1))
    run = support.workflow.enqueue("My cup is broken")
    drain()
    shift(timedelta(hours=1))
    drain()
    assert run.result() == "Nobody has approved this call."
    assert support.done["refund"] == 0


def test_concurrent_agents_repeat_no_call_on_replay(support):
    agents = {name: support.deployed() for name in "ab"}

    @workflow(name="both")
    async def both():
        runs = [agent.run(name) for name, agent in agents.items()]
        results = await asyncio.gather(*runs)
        await asleep(60)
        return [each.output for each in results]

    run = both.enqueue()
    drain()
    first = dict(support.done)
    shift(60)
    drain()
    assert run.result() == ["refunded order 7"] * 2
    assert support.done == first == {"model": 6, "look_up": 2, "refund": 2}


def test_token_usage_is_stored_in_the_attributes_of_the_run_and_keeps_the_other_attributes(support):
    support.agent = support.deployed(approve=True)
    run = support.workflow.using(attributes={"customer": 3}).enqueue("My cup is broken")
    drain()
    used = run.record.attributes["usage"]  # while a person is asked
    assert (used["requests"], used["tool_calls"]) == (2, 1)
    send(run.id, True, f"approval {waiting_ids(run)[0]}")
    drain()
    attributes = run.record.attributes
    assert (attributes["customer"], attributes["usage"]["requests"]) == (3, 3)
    assert attributes["usage"]["input_tokens"] > used["input_tokens"] > 0


@pytest.mark.parametrize("pause", [0, 10])
def test_token_usage_that_two_agent_runs_share_is_counted_once(support, monkeypatch, pause):
    monkeypatch.setattr(usage, "PAUSE", pause)

    def respond(messages, info):
        used = RequestUsage(input_tokens=100, output_tokens=10, cost=Decimal("0.002"))
        return ModelResponse(parts=[TextPart("Hello")], usage=used)

    agent = support.deployed(respond=respond)

    @workflow(name="together")
    async def together():
        first = await agent.run("Hello")
        await agent.run("Hello", usage=first.usage)

    run = together.enqueue()
    drain()
    used = {"requests": 2, "tool_calls": 0, "input_tokens": 200, "output_tokens": 20, "cost": 0.004}
    assert run.record.attributes == {"usage": used}


@pytest.mark.parametrize("limit", [None, 2500])
def test_token_usage_of_nested_agents_survives_a_replay_and_counts_toward_usage_limits(support, limit):
    async def find(messages, info):
        await asyncio.sleep(0)
        return ModelResponse(parts=[TextPart("found")], usage=RequestUsage(input_tokens=1000))

    def respond(messages, info):
        tools = [["research", "research"], ["refund"], ["research"], []][len(messages) // 2]
        parts = [ToolCallPart(tool, {"order": 7}) for tool in tools] or [TextPart("done")]
        return ModelResponse(parts=parts, usage=RequestUsage(input_tokens=5))

    researcher = Agent(FunctionModel(find), name="researcher")
    agent = support.deployed(approve=True, respond=respond)

    @agent.tool
    async def research(ctx: RunContext, order: int) -> str:
        return (await researcher.run("Find it", usage=ctx.usage)).output

    @workflow(name="delegate")
    async def delegate():
        await agent.run("It is broken", usage_limits=UsageLimits(input_tokens_limit=limit))

    run = delegate.enqueue()
    drain()
    assert run.record.attributes["usage"]["input_tokens"] == 2010
    send(run.id, True, f"approval {waiting_ids(run)[0]}")
    drain()
    if limit is None:
        used = run.record.attributes["usage"]
        assert (used["input_tokens"], used["requests"]) == (3020, 7)
    else:
        with pytest.raises(UsageLimitExceeded):
            run.result()


def test_an_agent_runs_normally_outside_a_workflow(support):
    assert asyncio.run(support.agent.run("My cup is broken")).output == "refunded order 7"


def runs_that_wait_for_approval(client):
    """As the front page of the admin counts them, and the list shows them."""
    problems = client.get("/admin/durable/").context["durable"]["problems"]
    count = sum(row.runs.number for row in problems if row.problem.cause == "approval")
    rows = client.get("/admin/durable/workflowstatus/?status=approval").context["cl"].result_list
    assert count == len(rows)
    return rows


def test_the_admin_shows_a_pending_tool_call_and_can_approve_it(support, admin_client):
    support.agent = support.deployed(approve=True)
    run = support.workflow.enqueue("My cup is broken")
    drain()
    assert [row.pk for row in runs_that_wait_for_approval(admin_client)] == [run.id]
    address = reverse("admin:durable_workflowstatus_change", args=[run.id])
    page = admin_client.get(address)
    assert '"requests": 2' in unescape(page.content.decode())  # among the attributes
    (call,) = page.context["durable"]["approvals"]
    assert call == (f"approval {waiting_ids(run)[0]}", "refund", '{"order": 7}')
    send = page.context["durable"]["message"]["address"]
    admin_client.post(send, {"topic": call.topic, "message": "true"})
    assert admin_client.get(address).context["durable"]["approvals"] == []  # though no worker came by yet
    drain()
    assert run.result() == "refunded order 7"
