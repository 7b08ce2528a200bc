"""Sentry's SDK captures a failed run as one event with its traceback."""

import logging
from datetime import timedelta

import pytest
from django.db.models.functions import Now

from django_durable import step, workflow
from django_durable.core.states import PARKED
from django_durable.models import Executor, WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import drain
from django_durable.worker.services.maintenance import RecoverCrashedWorkers
from tests.admin.runs import claim
from tests.factories import ExecutorFactory

sentry_sdk = pytest.importorskip("sentry_sdk")
sentry_logging = pytest.importorskip("sentry_sdk.integrations.logging")
pytestmark = pytest.mark.django_db


@pytest.fixture(params=[None, logging.ERROR], ids=["alone", "with LoggingIntegration"])
def events(request):
    found = []

    class Collected(sentry_sdk.transport.Transport):
        def capture_envelope(self, envelope):
            if envelope.get_event() is not None:
                found.append(envelope.get_event())

    sentry_sdk.init(
        dsn="https://key@sentry.invalid/1",
        transport=Collected,
        default_integrations=False,  # They would patch this process. A test of the stack has the defaults.
        auto_enabling_integrations=False,
        auto_session_tracking=False,
        integrations=[sentry_logging.LoggingIntegration(event_level=request.param)] if request.param else [],
    )
    yield found
    sentry_sdk.get_client().close(timeout=0)
    sentry_sdk.get_global_scope().set_client(None)


def test_a_failed_run_creates_one_sentry_event_with_its_traceback(events):
    @step(max_attempts=2, interval=0)
    def charge():
        raise LookupError("card declined")

    @workflow(name="reported.charge")
    def pay():
        charge()

    run = pay.enqueue()
    drain()
    [event] = events
    raised = event["exception"]["values"]
    assert "card declined" in str([error["value"] for error in raised])
    frames = [frame for error in raised for frame in error["stacktrace"]["frames"]]
    assert {"pay", "charge"} <= {frame["function"] for frame in frames}
    assert event["extra"]["workflow_id"] == run.id
    assert not any("vars" in frame for frame in frames)


@task
def export():
    pass


def test_a_task_that_is_quarantined_after_a_crash_creates_one_event(
    events, settings, django_capture_on_commit_callbacks
):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    run = export.enqueue()
    service = RecoverCrashedWorkers("default", 30, on_work=lambda: None, get_executor=lambda: None)
    with django_capture_on_commit_callbacks(execute=True):
        while WorkflowStatus.objects.get().status != PARKED:
            worker = ExecutorFactory.create()
            claim(WorkflowStatus.objects.get(), worker.id)
            Executor.objects.update(lease_expires_at=Now() - timedelta(seconds=1))
            service.tick()
    [event] = events
    assert f"1 quarantined ({run.id})" in event["logentry"]["formatted"]
