"""All agents and workers share a provider's rate limit."""

import asyncio
import time
from datetime import timedelta
from types import SimpleNamespace

import pytest
from django.db.models import F

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from pydantic_ai import Agent
from pydantic_ai.messages import ModelResponse, TextPart
from pydantic_ai.models.function import FunctionModel

from django_durable import step, workflow
from django_durable.agents import DjangoDurability, StepOptions
from django_durable.agents.usage import ProviderLimit
from django_durable.models import Limit, RateStart
from django_durable.testing import drain
from django_durable.workflows.steps import limits

pytestmark = pytest.mark.django_db

PER = timedelta(seconds=0.4)
HOUR = timedelta(hours=1)


@pytest.fixture
def waits(monkeypatch):
    """The seconds that the database told each request to wait; 0 where it granted the start."""
    waits, take_start = [], limits.take_start

    def noted(request, using):
        answer = take_start(request, using)
        waits.append(0 if answer.due is None else answer.due - answer.limit.now)
        return answer

    monkeypatch.setattr(limits, "take_start", noted)
    return waits


@pytest.fixture
def begun():
    """For each request, how many starts had been granted when it began."""
    return []


@pytest.fixture
def greeting(begun, waits):
    def respond(messages, info):
        begun.append(waits.count(0))
        return ModelResponse(parts=[TextPart("Hello")])

    quick = DjangoDurability(model=StepOptions(timeout=60))
    agent = Agent(FunctionModel(respond), name="greeting", capabilities=[quick])

    @workflow(name="greeting")
    async def greeting():
        return (await agent.run("Hello")).output

    return greeting


def test_model_requests_respect_the_rate_limit_of_their_provider(greeting, begun):
    Limit.objects.set("function", max_starts=2, per=PER)
    runs = [greeting.enqueue() for _ in range(5)]
    drain()
    assert [run.result() for run in runs] == ["Hello"] * 5
    assert begun == [1, 2, 3, 4, 5]
    starts = sorted(RateStart.objects.values_list("started_at", flat=True))
    assert len(starts) == 5
    assert all(third - first >= PER for first, third in zip(starts, starts[2:], strict=False))


def test_waiting_for_a_rate_limit_does_not_count_toward_the_request_timeout(greeting, waits, monkeypatch):
    take_start = limits.take_start

    def skip_the_wait(request, using):
        if (answer := take_start(request, using)).due is not None:
            RateStart.objects.update(started_at=F("started_at") - HOUR)
        return answer

    clock = SimpleNamespace(monotonic=lambda: time.monotonic() + sum(waits))
    monkeypatch.setattr(asyncio.BaseEventLoop, "time", lambda loop: clock.monotonic())
    monkeypatch.setattr("django_durable.workflows.runtime.context.time", clock)
    monkeypatch.setattr(limits, "take_start", skip_the_wait)
    monkeypatch.setattr(limits, "RECHECK", 0.0)
    Limit.objects.set("function", max_starts=1, per=HOUR)
    runs = [greeting.enqueue() for _ in range(2)]
    drain()
    assert [run.result() for run in runs] == ["Hello"] * 2
    assert sum(waits) > 3000


def test_concurrent_requests_to_an_unlimited_provider_check_the_limit_only_once(waits, monkeypatch):
    @step
    async def request():
        await asyncio.gather(*(ProviderLimit("function").acquire("test") for _ in range(20)))

    monkeypatch.setattr(limits, "RECHECK", 60.0)
    run = workflow(name="requests")(lambda: request()).enqueue()
    drain()
    assert (run.result(), waits) == (None, [0])


def test_model_requests_ignore_a_concurrency_limit_on_their_provider(greeting):
    Limit.objects.set("function", max_running=1)
    run = greeting.using(limit_key="function").enqueue()
    drain()
    assert run.result() == "Hello"


def test_pausing_a_providers_limit_key_delays_model_requests_even_if_no_limit_is_set(
    greeting, waits, monkeypatch
):
    take_start = limits.take_start

    def lift_afterwards(request, using):
        answer = take_start(request, using)
        Limit.objects.lift("function")
        return answer

    monkeypatch.setattr(limits, "take_start", lift_afterwards)
    monkeypatch.setattr(limits, "RECHECK", 0.0)
    Limit.objects.hold("function", HOUR)
    run = greeting.enqueue()
    drain()
    assert (run.result(), [seconds > 3000 for seconds in waits]) == ("Hello", [True, False])
