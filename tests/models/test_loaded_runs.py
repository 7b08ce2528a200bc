"""A backlog that was dumped and loaded elsewhere stays before what is enqueued after it."""

from __future__ import annotations

import pytest
from django.core.management import call_command
from django.db import connection

from django_durable.claims.claimer import Claimer
from django_durable.models import WorkflowStatus
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo
from tests.worker_jobs import claim_ready

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def dump(tmp_path):
    """Runs in line as a file; the tables and their sequences are as new."""
    runs = [echo.enqueue(number).id for number in range(3)]
    file = tmp_path / "runs.json"
    call_command("dumpdata", "durable.workflowstatus", output=str(file), verbosity=0)
    WorkflowStatus.objects.all().delete()
    with connection.cursor() as cursor:
        for sequence in ("line", "claim"):
            cursor.execute(f"ALTER SEQUENCE durable_{sequence}_seq RESTART WITH 1")
    return file, runs


def test_a_run_enqueued_after_loaddata_starts_after_the_loaded_runs(dump):
    file, loaded = dump
    call_command("loaddata", str(file), verbosity=0)
    later = echo.enqueue()
    assert [run.id for run in claim_ready(10)] == [*loaded, later.id]


def test_a_worker_that_started_before_loaddata_finds_the_loaded_runs(dump, settings):
    settings.DURABLE = {"CURSORS": "always"}
    file, loaded = dump
    claimer = Claimer(ExecutorFactory.create().id, "default")
    assert claimer.claim("default", 10).runs == []
    call_command("loaddata", str(file), verbosity=0)
    assert [run.id for run in claimer.claim("default", 10).runs] == loaded
