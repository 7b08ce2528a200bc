"""The program against 0.7.0: import paths, status names, filters and `advance()`. Leave it as it is.

It also uses the documented classes and attributes that the lists of earlier releases missed.
"""

from __future__ import annotations

import asyncio
import json
from datetime import timedelta
from fractions import Fraction
from io import StringIO
from pkgutil import resolve_name
from uuid import uuid4

import pytest
from asgiref.sync import async_to_sync
from django.core.management import call_command

import django_durable as durable
from django_durable import Handle, Status, Step, StepContext, Workflow, control, step, workflow
from django_durable.decorators import Debounced, Enqueuer
from django_durable.instrumentation import Span, subscribe
from django_durable.models import Limit, LimitInUse
from django_durable.run_progress import RunProgress, progress_of
from django_durable.testing import aadvance, advance, drain
from django_durable.views import MetricsView

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
DAY = timedelta(days=1)
contexts = []


class Share(Fraction):
    pass


@step(timeout=60)
def remind():
    contexts.append(durable.step_context())


@workflow(name="program.chase")
def chase():
    for _ in range(3):
        if paid := durable.recv(timeout=DAY):
            return paid
        remind()
    return "gave up"


@workflow(name="program.await_signature")
async def await_signature():
    try:
        async with asyncio.timeout(DAY.total_seconds()):
            return await durable.arecv()
    except TimeoutError:
        return "expired"


@workflow(name="program.invert")
def invert(number):
    return 1 / number


@workflow(name="program.supervise")
def supervise():
    return chase.enqueue().result()


def command(line):
    output = StringIO()
    call_command("durable_runs", *line.split(), stdout=output)
    return output.getvalue()


def find(**filters):
    return {row.id for row in control.list_workflows(**filters)}


@pytest.mark.parametrize(
    ("name", "module"),
    [
        ("BackgroundWorker", "worker.in_web_server"),
        ("Handle", "workflows.calls.handle"),
        ("Step", "decorators"),
        ("Workflow", "decorators"),
        ("json_serializer", "payloads.serializer"),
        ("register_codec", "payloads.supported_types"),
        ("with_worker", "worker.in_web_server"),
    ],
)
def test_the_package_exports_the_same_object_as_the_earlier_path(name, module):
    assert getattr(durable, name) is resolve_name(f"django_durable.{module}:{name}")


def test_declarations_and_runs_have_the_documented_types():
    enqueuer, debounced = invert.using(priority=1), invert.debounce("key", period=DAY)
    run = enqueuer.enqueue(2)
    kinds = {Step: remind, Workflow: invert, Enqueuer: enqueuer, Debounced: debounced, Handle: run}
    kinds[RunProgress] = progress_of(run)
    assert [kind for kind, value in kinds.items() if not isinstance(value, kind)] == []
    assert debounced.enqueue(1).id == async_to_sync(debounced.aenqueue)(2).id


def test_a_value_with_a_codec_keeps_its_type():
    durable.register_codec("program.share", Share, dump=str, load=Share)
    loaded = durable.json_serializer.loads(durable.json_serializer.dumps(Share(1, 3), "the share"))
    assert (loaded, type(loaded)) == (Fraction(1, 3), Share)


def test_each_status_equals_its_stored_value_under_either_name():
    stored = [Status.ENQUEUED, Status.PENDING, Status.SUCCESS, Status.ERROR]
    assert stored == [Status.QUEUED, Status.RUNNING, Status.SUCCEEDED, Status.FAILED]
    assert Status.QUARANTINED is Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED is Status("quarantined")
    assert [Status.DELAYED, Status.WAITING, Status.CANCELLED] == ["DELAYED", "WAITING", "CANCELLED"]

    runs = invert.enqueue(1), invert.enqueue(0)
    assert [run.status for run in runs] == [Status.QUEUED] * 2
    drain()
    assert [run.status for run in runs] == [Status.SUCCEEDED, Status.FAILED]


@pytest.mark.parametrize("pass_time", [advance, async_to_sync(aadvance)], ids=["sync", "async"])
def test_advancing_passes_each_wait_within_that_time(pass_time):
    contexts.clear()
    run = chase.enqueue()
    pass_time(by=2.5 * DAY, most=100, raise_errors=True)
    assert (run.status, len(contexts)) == (Status.WAITING, 2)
    pass_time(DAY)
    assert (run.result_now, len(contexts)) == ("gave up", 3)


def test_an_asyncio_timeout_wakes_a_suspended_run_which_then_receives_no_message():
    signed, late = await_signature.enqueue(), await_signature.enqueue()
    advance(DAY / 2)
    assert durable.send(signed, "signed") is True
    advance(DAY)
    assert durable.send(late, "signed") is False
    assert (signed.result_now, late.result_now) == ("signed", "expired")


def test_a_step_reads_its_context():
    contexts.clear()
    run = chase.enqueue()
    advance(1.5 * DAY)
    (context,) = contexts
    (recorded,) = [each for each in run.steps() if each.name == context.name == remind.name]
    assert isinstance(context, StepContext)
    assert (context.workflow_id, context.number, context.attempt) == (run.id, recorded.number, 1)
    assert context.remaining() is not None


def test_a_replay_reports_how_far_the_code_matches():
    run = chase.enqueue()
    advance(1.5 * DAY)
    replay = control.replay(run.id)
    assert isinstance(replay, control.Replay)
    assert (replay.fits, replay.divergence, list(replay.warnings)) == (True, "", [])
    assert replay.replayed == replay.steps > 0
    assert "recv" in replay.stopped_at


def test_runs_are_found_by_error_search_and_level():
    failed, parent = invert.using(attributes={"order": 4711}).enqueue(0), supervise.enqueue()
    drain()
    assert find(error="ZeroDivisionError") == find(search="order=4711") == {failed.id}
    assert find(status="failed") == {failed.id}
    assert find(is_top_level=True) == {failed.id, parent.id}
    assert find(is_top_level=False) == find(name="program.chase") != set()


def test_the_command_selects_runs_by_parent_executor_search_and_level():
    def listed(options):
        return {row["id"] for row in json.loads(command(f"list --format json {options}"))}

    parent, other = supervise.enqueue(), chase.using(attributes={"order": 4711}).enqueue()
    drain()
    (child,) = find(parent=parent.id)
    assert listed(f"--parent {parent.id}") == {child}
    assert listed("--level top") == {parent.id, other.id}
    assert listed(f"--executor {uuid4()}") == set()

    command("cancel --search order=4711 --noinput")
    assert listed("--status cancelled") == {other.id}


def test_a_limit_reports_its_usage():
    Limit.objects.set("mail", max_running=2, max_starts=1, per=DAY)
    for number in (1, 2):
        invert.using(limit_key="mail").enqueue(number)
    drain()
    (usage,) = Limit.objects.in_use()
    assert isinstance(usage, LimitInUse)
    assert (usage.key, usage.max_running, usage.running, usage.waiting) == ("mail", 2, 0, 1)
    assert (usage.max_starts, usage.window, usage.starts) == (1, DAY, 1)


def test_a_subscriber_gets_a_span_for_each_execution():
    spans = []
    unsubscribe = subscribe(spans.append)
    run = invert.enqueue(1)
    drain()
    unsubscribe()
    (span,) = [each for each in spans if each.name == "workflow"]
    assert isinstance(span, Span)
    assert (span.facts["id"], span.error, span.seconds > 0) == (run.id, None, True)


def test_a_paused_workflow_needs_a_person_and_shows_in_the_metrics(rf):
    run = chase.enqueue()
    control.pause_workflows("program.chase")
    assert [each.needs_you for each in control.why_waiting(run.id) if each.workflow] == [True]
    view = MetricsView.as_view(token="word")
    page = view(rf.get("/", headers={"Authorization": "Bearer word"})).content.decode()
    for metric in ("durable_workflow_paused", "durable_workflow_paused_runs"):
        assert f'{metric}{{workflow="program.chase"}} 1' in page
