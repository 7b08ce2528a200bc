"""A Django task continues after its recorded steps when its worker is killed."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.waiting import until
from tests.support.workers import hits, open_gate
from tests.testapp.models import Probe

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")


def test_the_task_of_a_killed_worker_continues_after_its_recorded_steps(start: Any, settings: Any) -> None:
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.jobs import pass_gate_by_steps

    result = pass_gate_by_steps.enqueue("shared")
    victim = start()
    until(lambda: Probe.objects.filter(run_id=result.id, ev="enter").exists())
    victim.kill()
    result.refresh()
    assert result.status == "RUNNING"

    open_gate("shared")
    start()
    until(lambda: result.refresh() or result.is_finished)
    assert result.return_value == ["before", "shared", "behind"]
    assert hits() == {(result.id, "before"): 1, (result.id, "behind"): 1}
