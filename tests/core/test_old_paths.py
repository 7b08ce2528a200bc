"""The import paths of earlier releases still work, in code and in stored values."""

from __future__ import annotations

import subprocess
import sys
from importlib import import_module

import pytest

import django_durable
from django_durable import Status
from django_durable.core import old_paths
from django_durable.payloads import serializer

FORMER = [
    ("django_durable.claimed_run", "Run"),
    ("django_durable.claims.reason_types", "Reason"),
    ("django_durable.claims.waiting_reasons", "Reason"),
    ("django_durable.core.payloads.codecs", "register_codec"),
    ("django_durable.core.payloads.serialization", "json_serializer"),
    ("django_durable.diagnostics.reasons", "Reason"),
    ("django_durable.diagnostics.stats", "QueueAtWork"),
    ("django_durable.engine.declared", "workflows"),
    ("django_durable.engine.execution.replay", "Replay"),
    ("django_durable.engine.execution.step_context", "StepContext"),
    ("django_durable.engine.listing", "Filters"),
    ("django_durable.find_queues", "QueueAtWork"),
    ("django_durable.find_runs", "Filters"),
    ("django_durable.options", "Options"),
    ("django_durable.statuses", "Status"),
    ("django_durable.workflow_function", "Workflow"),
    ("django_durable.workflows.handle", "Handle"),
    ("django_durable.workflows.recorded_steps", "RecordedStep"),
    ("django_durable.workflows.step_context", "StepContext"),
]


@pytest.mark.parametrize(("module", "name"), FORMER)
def test_an_old_module_path_gives_the_same_objects_as_the_current_one(module, name):
    assert getattr(import_module(module), name) is getattr(import_module(old_paths.MODULES[module]), name)


def test_a_status_stored_under_its_old_import_path_can_be_decoded():
    now = serializer.encode(Status.SUCCESS, "x", "json")
    assert "django_durable:Status" in now
    before = now.replace("django_durable:Status", "django_durable.core.states:Status")
    assert serializer.decode(before, "json") is Status.SUCCESS


def test_importing_the_package_does_not_import_its_models():
    program = "import django_durable, sys; print('django_durable.models' in sys.modules)"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert (done.stdout, done.stderr) == ("False\n", "")
    assert django_durable.__version__
