"""Runs pydantic-ai's conformance suite for durable engines."""

from collections.abc import Callable
from typing import Any

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")
pytest.importorskip("fastmcp", reason="needs fastmcp, from the extra agents-test")

from asgiref.sync import sync_to_async
from django.db import connections
from pydantic_ai import Agent
from pydantic_ai.durable_exec.conformance import DurableEngineSuite, EngineRun

from django_durable import control, workflow
from django_durable.agents import DjangoDurability, StepOptions
from django_durable.testing import drain

AGENTS: dict[str, Agent[None, str]] = {}


class Engine:
    name = "django_durable"

    def __init__(self) -> None:
        @workflow(name="conformance.ask")
        async def ask(agent: str, prompt: str) -> str:
            return (await AGENTS[agent].run(prompt)).output

        self.ask = ask

    def durability(self) -> DjangoDurability[None]:
        return DjangoDurability(model=StepOptions(interval=0))

    async def run(self, agent: Agent[None, str], prompt: str) -> EngineRun:
        AGENTS[str(agent.name)] = agent
        return await _in_thread(lambda: _ended(self.ask.enqueue(agent.name, prompt)))

    async def recover(self, run: EngineRun, *, after: int | None = None) -> EngineRun:
        return await _in_thread(lambda: _recover(run.id, after))


async def _in_thread(function: Callable[[], EngineRun]) -> EngineRun:
    def run() -> EngineRun:
        try:
            return function()
        finally:
            connections.close_all()  # the thread's own

    return await sync_to_async(run)()


def _recover(run_id: str, after: int | None) -> EngineRun:
    run = control.handle(run_id)
    if after is None:
        run.rewind()
        return _ended(run)
    kept = [each for each in run.steps() if not each.failed][:after]
    return _ended(run.fork(from_step=kept[-1].number + 1))


def _ended(run: Any) -> EngineRun:
    drain()
    output: Any
    try:
        output = run.result(timeout=0)
    except Exception as error:
        output = error
    steps = run.steps()
    return EngineRun(
        run.id,
        output,
        units=[_unit(each.name) for each in steps if not each.failed],
        failed=[_unit(each.name) for each in steps if each.failed],
    )


def _unit(name: str) -> str:
    return name.partition("__")[2] or name


@pytest.mark.django_db(transaction=True)
class TestDjangoDurable(DurableEngineSuite):
    @pytest.fixture
    def engine(self, transactional_db: None) -> Engine:
        return Engine()

    @pytest.fixture
    def anyio_backend(self) -> str:
        return "asyncio"
