"""An agent continues on another worker after SIGKILL during a tool call."""

import pytest

pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")

from django_durable import Status
from tests.support.waiting import until
from tests.support.workers import are_all, hits
from tests.testapp.lifecycle_workflows import run_agent
from tests.testapp.models import Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def test_after_a_worker_is_killed_its_agent_repeats_only_the_interrupted_tool_call(start):
    run = run_agent.enqueue()
    victim = start()
    until(lambda: Probe.objects.filter(step="second").exists())
    victim.kill()
    assert hits() == {(run.id, "model"): 2, (run.id, "first"): 1, (run.id, "second"): 1}

    start()
    until(are_all(Status.SUCCESS))
    assert hits() == {(run.id, "model"): 3, (run.id, "first"): 1, (run.id, "second"): 2}
