"""An agent can move between workers of two releases, even if its provider reuses tool call ids."""

import os

import pytest

from tests.releases import old_code
from tests.stages import only_if_thorough

pytestmark = only_if_thorough

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

WORKFLOWS = """
from pydantic_ai import Agent, RunContext
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel
from django_durable import workflow
from django_durable.agents import Approvals, DjangoDurability

def respond(messages, info):
    calls = [ToolCallPart(tool, {}, tool_call_id="call") for tool in ("research", *["refund"] * 3)]
    return ModelResponse(parts=[[*calls, TextPart("done")][len(messages) // 2]])

agent = Agent(FunctionModel(respond), name="support", capabilities=[Approvals(), DjangoDurability()])
researcher = Agent(FunctionModel(lambda messages, info: ModelResponse(parts=[TextPart("found")])))

@agent.tool
async def research(ctx: RunContext) -> str:
    return (await researcher.run("Find it", usage=ctx.usage)).output

@agent.tool_plain(requires_approval=True)
async def refund() -> str:
    return "refunded"

@workflow(name="support")
async def support():
    return (await agent.run("It is broken")).output
"""
TURN = """
from django_durable import __version__, get_event, send
from django_durable.testing import drain
from app.workflows import support

run = support.using(id="run").enqueue()
drain()
if {approves}:
    send(run, True, f"approval {{get_event(run, 'approval')[0]['id']}}")
if {continues}:
    drain()
print(__version__, run.result_now, len(get_event(run, "approval")))
"""


def test_an_agent_run_can_move_between_workers_of_the_previous_and_the_current_release(project):
    old, libraries = old_code.extract(old_code.PREVIOUS), old_code.install_libraries()
    old_path = os.pathsep.join([str(old), str(libraries), project.environment["PYTHONPATH"]])
    project.write("app/workflows.py", WORKFLOWS)

    def take_turn(*, approves=True, continues=True, **environment):
        turn = TURN.format(approves=approves, continues=continues)
        return project.python(turn, **environment).splitlines()[-1].split()

    assert take_turn(approves=False)[1:] == ["None", "1"]
    assert take_turn(PYTHONPATH=old_path) == [old_code.PREVIOUS, "None", "1"]
    take_turn(continues=False, PYTHONPATH=old_path)  # This leaves its own request with an unread answer.
    assert take_turn(approves=False)[1:] == ["None", "1"]
    assert take_turn()[1:] == ["done", "0"]
