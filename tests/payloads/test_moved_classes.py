"""Stored values may name the package's classes under the modules that used to define them."""

import pytest

from django_durable import Options, Status, StepContext, control
from django_durable.core.run import Run
from django_durable.inspection.filters import Filters
from django_durable.payloads.classes import find_class
from django_durable.payloads.serializer import json_serializer

STORED = {
    "claimed_run": Run,
    "claims.reason_types": control.Reason,
    "claims.waiting_reasons": control.Reason,
    "diagnostics.reasons": control.Cause,
    "diagnostics.stats": control.QueueAtWork,
    "engine.execution.replay": control.Replay,
    "engine.execution.step_context": StepContext,
    "engine.listing": Filters,
    "find_queues": control.QueueAtWork,
    "find_runs": Filters,
    "options": Options,
    "statuses": Status,
    "workflows.dry_run": control.Replay,
    "workflows.filters": Filters,
    "workflows.recorded_steps": control.RecordedStep,
    "workflows.step_context": StepContext,
}


@pytest.mark.parametrize(("module", "kind"), STORED.items())
def test_a_class_is_found_under_its_stored_path(module, kind):
    assert find_class(f"django_durable.{module}:{kind.__name__}") is kind


@pytest.mark.parametrize("module", ["django_durable.core.states", "django_durable.statuses"])
def test_a_status_that_is_stored_under_another_path_can_be_decoded(module):
    text = json_serializer.dumps(Status.SUCCESS, "result")
    assert "django_durable:Status" in text
    assert json_serializer.loads(text.replace("django_durable:", f"{module}:")) is Status.SUCCESS
