"""The program against 0.6.0: pauses, staging copies and tenants. Leave it as it is.

It also uses the documented names that the lists of earlier releases missed. Its Celery tasks are in
`celery_project`, and its tenants in `tenant_project`.
"""

from __future__ import annotations

import json
import logging
import os
import subprocess
import sys
from decimal import Decimal
from io import StringIO
from pkgutil import resolve_name

import pytest
from asgiref.sync import async_to_sync
from django.core.management import call_command
from django.urls import reverse
from prometheus_client import CollectorRegistry

import django_durable as durable
from django_durable import control, exceptions, instrumentation, metrics, schedules, signals, step, workflow
from django_durable.core.run import Run
from django_durable.decorators import Step, Workflow
from django_durable.logs import JSONLines, RunFields
from django_durable.models import Queue, Schedule
from django_durable.payloads.serializer import json_serializer
from django_durable.testing import drain, freeze
from tests.meta.tree import ROOT
from tests.releases.celery_project.scenario import play
from tests.releases.dumps import new_database
from tests.system.worker_processes.workers import database_url

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
logger = logging.getLogger("program")
refunds = []

# Stored values, migrations, settings and the programs of earlier releases refer to these.
PATHS = """
    :Selection :Status .core.states:Status .statuses:Status .migrations._schema .models.fields
    .models.limit:validate_key .models.queue:validate_name .operations .testing.plugin .contrib.celery
    .claimed_run .claims.reason_types .claims.waiting_reasons .core.payloads.codecs
    .core.payloads.serialization .engine.declared .engine.execution.replay .engine.execution.step_context
    .engine.listing .find_queues .find_runs .options .workflow_function .workflows.dry_run .workflows.filters
    .workflows.handle .workflows.history .workflows.recorded_steps .workflows.step_context
"""
CELERY_PROGRAM = """
import django
import environ
from django.conf import settings
from django.core.management import call_command
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider

from django_durable.contrib.celery.gradual import Celery

app = Celery("program")
app.conf.update(
    broker_url="memory://",
    durable_queues=["moved"],
    result_backend="django_durable.contrib.celery.results:Backend",
    worker_pool="threads",
)
settings.configure(
    DATABASES={"default": environ.Env().db("DATABASE_URL")},
    DURABLE={"CONTEXT": ["django_durable.tracing.TraceContext"]},
    INSTALLED_APPS=["django_durable", "django_durable.contrib.celery"],
    SECRET_KEY="for tests only",
)
django.setup()
call_command("migrate", verbosity=0)
trace.set_tracer_provider(TracerProvider())

from django_durable.contrib.celery.backend import Backend as FormerBackend
from django_durable.contrib.celery.results import Backend
from django_durable.contrib.celery.transport import Transport
from django_durable.tracing import TraceContext

@app.task(at_most_once=True)
def read_trace():
    return trace.get_current_span().get_span_context().trace_id

with trace.get_tracer("program").start_as_current_span("request") as span:
    moved = read_trace.apply_async(queue="moved")
    left = read_trace.apply_async(queue="left")
call_command("run_queues", "--burst", "--queue=moved", "-v0")

assert moved.get(timeout=30) == span.get_span_context().trace_id
assert left.state == "PENDING"
assert type(app.backend) is Backend is FormerBackend
assert Transport.driver_name == "durable"
assert "traceparent" in TraceContext().capture()
"""


@step
def refund(order):
    refunds.append(order)


@step(undo=refund)
def charge(order):
    logger.warning("Charging")


@workflow(name="program.sell", aliases=["program.old_sell"], schedulable=True)
def sell(order):
    charge(order)
    return durable.recv()


@workflow(name="program.double")
def double(number):
    return 2 * number


@workflow
def delegate():
    durable.sleep(60)
    return double(2)


def command(line):
    call_command(*line.split(), stdout=StringIO())


@pytest.mark.parametrize(
    ("pause", "unpause"),
    [
        (control.pause_workflows, control.unpause_workflows),
        (async_to_sync(control.apause_workflows), async_to_sync(control.aunpause_workflows)),
        (
            lambda name: command(f"durable_workflows pause {name} --database default"),
            lambda name: command(f"durable_workflows resume {name} --database default"),
        ),
        (
            lambda name: command(f"durable_workflows pause {name}"),
            lambda name: command(f"durable_workflows unpause {name} --database default"),
        ),
    ],
    ids=["sync", "async", "resume", "unpause"],
)
def test_runs_of_a_paused_workflow_neither_start_nor_wake_until_it_is_resumed(pause, unpause):
    begun = sell.enqueue(1)
    drain()
    pause("program.old_sell")
    new, other = sell.enqueue(2), double.enqueue(2)
    durable.send(begun, "first")
    durable.send(new, "second")
    drain()
    assert (begun.result_now, new.status, other.result_now) == (None, "ENQUEUED", 4)
    assert "program.sell" in [reason.workflow for reason in control.why_waiting(new.id)]

    unpause("program.sell")
    drain()
    assert (begun.result_now, new.result_now) == ("first", "second")


def test_a_staging_copy_loses_its_unfinished_runs_without_undoing_them():
    refunds.clear()
    schedules.set("nightly", sell, cron="0 3 * * *", args=[1])
    finished, unfinished = double.enqueue(1), sell.enqueue(1)
    drain()
    command("durable_discard --dry-run --no-input")
    assert unfinished.status == "WAITING"

    command("durable_discard --noinput --database default")
    drain()
    assert [row.id for row in control.list_workflows()] == [finished.id]
    assert Schedule.objects.get(name="nightly").paused_at is not None
    assert refunds == []


def test_an_admin_search_with_an_equals_sign_matches_attributes_and_arguments(admin_client):
    found = [double.using(attributes={"order": 4711}).enqueue(1), sell.enqueue(order=4711)]
    other = sell.enqueue(order=4712)
    page = admin_client.get(reverse("admin:durable_workflowstatus_changelist"), {"q": "order=4711"})
    assert [run.id in page.text for run in (*found, other)] == [True, True, False]


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_runs_execute_in_the_schema_of_their_tenant_and_fail_once_it_is_gone():
    from django_durable.tenants import TenantContext
    from tests.releases.tenant_project.settings import DURABLE

    assert list(map(resolve_name, DURABLE["CONTEXT"])) == [TenantContext]
    play("begin", project="tenant_project")
    outcomes = json.loads(play("finish", project="tenant_project"))
    assert outcomes == {"acme": ["acme", "acme"], "gone": exceptions.TenantNotFound.__name__}


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_celery_task_of_a_moved_queue_continues_the_trace_of_its_request():
    with new_database():
        environment = os.environ | {"DATABASE_URL": database_url()}
        del environment["DJANGO_SETTINGS_MODULE"]
        program = [sys.executable, "-c", CELERY_PROGRAM]
        subprocess.run(program, cwd=ROOT, env=environment, check=True, timeout=120)


def test_log_lines_name_their_run_and_step():
    output = StringIO()
    handler = logging.StreamHandler(output)
    handler.addFilter(RunFields())
    handler.setFormatter(JSONLines())
    logger.addHandler(handler)
    run = sell.enqueue(1)
    drain()
    logger.removeHandler(handler)
    line = json.loads(output.getvalue())
    assert (line["message"], line["workflow_id"], line["step"]) == ("Charging", run.id, "charge")


def test_subscribers_metrics_and_receivers_hear_of_a_run():
    events, senders, registry = [], {}, CollectorRegistry()

    def receiver(sender, verb, **_):
        senders[verb] = sender

    signals.transition.connect(receiver)
    unsubscribe, disconnect = instrumentation.subscribe(events.append), metrics.connect(registry)
    run = double.enqueue(1)
    drain()
    unsubscribe()
    disconnect()
    signals.transition.disconnect(receiver)

    (event,) = [each for each in events if each.name == "workflow"]
    assert (event.facts["id"], event.error, event.seconds > 0) == (run.id, None, True)
    samples = [sample for metric in registry.collect() for sample in metric.samples]
    assert "program.double" in {sample.labels.get("workflow") for sample in samples}
    assert senders["claim"] is Run


def test_the_history_of_a_parent_names_its_child():
    run = delegate.enqueue()
    with freeze() as clock:
        drain()
        clock.shift(60)
        drain()
    (child,) = control.list_workflows(parent=run.id)
    assert child.id in [each.child for each in run.steps()]
    assert run.result() == 4


def test_the_documented_types_serializer_and_queryset_work():
    assert isinstance(charge, Step)
    assert isinstance(sell, Workflow)
    assert json_serializer.loads(json_serializer.dumps(Decimal("1.10"), "the price")) == Decimal("1.10")
    assert double.enqueue(1).record.serialization == json_serializer.tag
    Queue.objects.set("mail", concurrency=2)
    assert Queue.objects.for_queue("mail").get(name="mail").concurrency == 2


def test_the_paths_that_are_stored_or_were_once_documented_can_be_imported():
    found = {path: resolve_name(f"django_durable{path}") for path in PATHS.split()}
    assert found[".core.states:Status"] is found[".statuses:Status"] is durable.Status
