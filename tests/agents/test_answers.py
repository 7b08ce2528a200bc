"""An answer counts only for the request that it was given to, whatever happens to the run."""

from datetime import timedelta

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from pydantic_ai import Agent, Tool
from pydantic_ai.capabilities import HandleDeferredToolCalls
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel

from django_durable import Status, continue_as_new, control, get_event, send, step, workflow
from django_durable.agents import Approvals, DjangoDurability, answer
from django_durable.testing import crash_at, drain, shift
from tests.admin.forms import open_form, told
from tests.support.run_page import shown

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

RUNS = "/admin/durable/workflowstatus/"
APPROVED = {"approvals": {"call_1": True}}


class Cashier:
    """An agent whose model makes the calls in `turns`, and gives every call the same id."""

    def __init__(self, capability=None):
        self.turns, self.paid, self.tokens = [[("pay", 10)]], [], []
        self.deploy(capability or Approvals())

    def deploy(self, capability, guarded=("pay", "tip")):
        async def pay(amount: int) -> str:
            self.paid.append(amount)
            return "paid"

        tools = [Tool(pay, name=name, requires_approval=name in guarded) for name in ("pay", "tip")]
        model = FunctionModel(self._respond)
        self.agent = Agent(model, name="cashier", tools=tools, capabilities=[capability, DjangoDurability()])

    def _respond(self, messages, info):
        turn = [*self.turns, []][len(messages) // 2]
        calls = [ToolCallPart(tool, {"amount": amount}, tool_call_id="call_1") for tool, amount in turn]
        return ModelResponse(parts=calls or [TextPart(str(messages[-1].parts[0].content))])

    async def work(self):
        return (await self.agent.run("Pay")).output

    async def hand_on(self, ctx, requests, token):
        self.tokens.append(token)

    def start(self, function=None):
        run = workflow(name="cashier")(function or self.work).enqueue()
        drain()
        return run


@pytest.fixture
def cashier():
    return Cashier()


@pytest.fixture
def external(cashier):
    cashier.deploy(HandleDeferredToolCalls(cashier.hand_on))
    return cashier


def find_topic(run):
    (request,) = get_event(run.id, "approval")
    return f"approval {request['id']}"


def decide(run, decision=True):
    send(run, decision, topic := find_topic(run))
    drain()
    return topic


def find_wait(run):
    return next(each.number for each in control.steps(run) if each.name == "durable.recv")


@pytest.mark.parametrize("command", ["rewind", "fork"])
@pytest.mark.parametrize("page", ["{id}/do/{command}/", "ask/{command}/?q=id:{id}"])
def test_a_run_that_starts_over_needs_a_new_approval(cashier, admin_client, command, page):
    run = cashier.start()
    old_topic = decide(run)
    cashier.turns = [[("pay", 9999)]]
    address = RUNS + page.format(id=run.id, command=command)
    assert "reuses the old message" not in admin_client.get(address).text
    open_form(admin_client, address, command.title()).submit(admin_client)
    (run,) = (control.handle(row.pk) for row in control.list_workflows(status="queued"))
    for _ in range(2):  # before the new request exists, and afterwards
        send(run, True, old_topic)
        drain()
    assert (run.status, cashier.paid) == (Status.WAITING, [10])
    decide(run)
    assert (run.result(), cashier.paid) == ("paid", [10, 9999])


def test_a_retry_that_asks_the_model_again_needs_a_new_approval(cashier):
    @step
    async def ship():
        raise OSError

    async def ship_or_compensate():
        try:
            await ship()
        except OSError:
            await cashier.work()
            raise

    run = cashier.start(ship_or_compensate)
    decide(run)
    cashier.turns = [[("pay", 9999)]]
    run.retry()
    drain()
    assert (run.status, cashier.paid) == (Status.WAITING, [10])


def test_a_retry_of_the_approved_tool_needs_no_new_approval(cashier):
    run = cashier.start()
    cashier.paid = None  # The tool fails.
    decide(run)
    cashier.paid = []
    run.retry()
    drain()
    assert (run.result(), cashier.paid) == ("paid", [10])


@pytest.mark.parametrize("to_wait", [False, True])
def test_a_rejected_call_can_be_approved_after_a_rewind(cashier, admin_client, to_wait):
    run = cashier.start()
    send(run, False, find_topic(run))  # It is sent twice.
    decide(run, False)
    run.rewind(find_wait(run) if to_wait else 1)
    drain()
    open_form(admin_client, f"{RUNS}{run.id}/change/", "Approve").submit(admin_client)
    drain()
    assert (run.result(), cashier.paid) == ("paid", [10])


def test_a_stale_page_does_not_approve_the_request_that_has_replaced_its_own(cashier, admin_client):
    run = cashier.start()
    approve = open_form(admin_client, f"{RUNS}{run.id}/change/", "Approve")
    cashier.turns = [[("pay", 9999)]]
    run.cancel()
    run.rewind(1)
    for _ in range(2):  # before the new request exists, and afterwards
        assert told(approve.submit(admin_client))[0].startswith("Nothing was sent")
        drain()
    assert (run.status, cashier.paid) == (Status.WAITING, [])


def test_an_answer_to_the_providers_id_approves_nothing_in_advance(cashier):
    run = workflow(name="cashier")(cashier.work).enqueue()
    send(run, True, "approval call_1")
    drain()
    assert (run.status, cashier.paid) == (Status.WAITING, [])


def test_an_approval_of_the_original_does_not_count_for_a_fork_with_the_same_request(cashier):
    run = cashier.start()
    fork = run.fork(from_step=None)
    decide(run)
    assert (fork.status, cashier.paid) == (Status.WAITING, [10])
    decide(fork, False)
    assert (fork.status, cashier.paid) == (Status.SUCCEEDED, [10])


@pytest.mark.parametrize("when", ["before", "after"])
def test_a_crash_while_asking_leaves_one_request_that_can_be_answered(cashier, when):
    with crash_at("approval", when=when):
        run = cashier.start()
    decide(run)
    assert (run.result(), cashier.paid) == ("paid", [10])


def test_one_approval_does_not_pay_two_calls_of_one_response_with_the_same_id(cashier):
    cashier.turns = [[("pay", 10), ("pay", 9999)]]
    run = cashier.start()
    for request in get_event(run.id, "approval", timeout=0) or ():
        send(run, request["arguments"] == {"amount": 10}, f"approval {request['id']}")
    drain()
    assert run.status != Status.WAITING
    assert 9999 not in cashier.paid


def test_a_deploy_that_frees_one_tool_does_not_pass_its_approval_to_another(cashier):
    cashier.turns = [[("tip", 1)], [("pay", 9999)]]
    run = cashier.start()
    decide(run)
    cashier.deploy(Approvals(), guarded=["pay"])
    run.cancel()
    run.resume()
    drain()
    assert cashier.paid == [1]


def test_an_approval_after_the_timeout_counts_neither_for_its_call_nor_for_the_next(cashier, admin_client):
    cashier.deploy(Approvals(timeout=timedelta(hours=1)))
    cashier.turns = [[("pay", 10)], [("pay", 9999)]]
    run = cashier.start()
    approve = open_form(admin_client, f"{RUNS}{run.id}/change/", "Approve")
    shift(timedelta(hours=1))
    drain()
    assert told(approve.submit(admin_client))[0].startswith("Nothing was sent")
    drain()
    page = admin_client.get(f"{RUNS}{run.id}/change/")
    assert ("Timed out" in page.text, cashier.paid) == (True, [])
    assert [call.arguments for call in page.context["durable"]["approvals"]] == ['{"amount": 9999}']


def test_the_wait_for_an_approval_is_drawn_from_its_request(cashier, admin_client):
    run = cashier.start()
    decide(run)
    rows = shown(admin_client, run.record)["steps"].rows
    request, wait = (next(row for row in rows if row.name == name) for name in ("approval", "durable.recv"))
    assert request.begin <= wait.begin


def test_an_external_answer_does_not_count_after_a_rewind(external):
    run = external.start()
    answer(external.tokens[0], APPROVED)
    drain()
    external.turns = [[("pay", 9999)]]
    run.rewind(1)
    drain()
    assert (run.status, external.paid) == (Status.WAITING, [10])
    answer(external.tokens[1], APPROVED)
    drain()
    assert (run.result(), external.paid) == ("paid", [10, 9999])


def test_each_round_of_continue_as_new_takes_only_its_own_external_answer(external):
    async def forever():
        await external.work()
        continue_as_new()

    external.start(forever)
    for number in range(3):
        assert (len(external.tokens), len(external.paid)) == (number + 1, number)
        for token in external.tokens:
            answer(token, APPROVED)
        drain()


def test_an_external_answer_does_not_count_for_a_later_turn_after_a_deploy(external):
    external.turns = [[("tip", 1)], [("pay", 9999)]]
    run = external.start()
    answer(external.tokens[0], APPROVED)
    drain()
    external.deploy(HandleDeferredToolCalls(external.hand_on), guarded=["pay"])
    run.cancel()
    run.resume()
    drain()
    assert 9999 not in external.paid
