"""A task records nothing, so it is refused if it calls a step or waits."""

import linecache
import re
from contextlib import nullcontext

import pytest
from asgiref.sync import async_to_sync
from django.core.management import call_command

from django_durable import Status, control, gather, retrieve, step, workflow
from django_durable.exceptions import NeedsWorkflow
from django_durable.models import Message, WorkflowStatus
from django_durable.testing import advance, drain, eager, shift
from tests.support.child_processes import burst
from tests.support.lenient_runs import make_lenient
from tests.support.waiting import LONGEST
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db, pytest.mark.rotating]
commits = pytest.mark.django_db(transaction=True)

DAY = 86_400


@pytest.fixture
def refused(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import refused

    echo.using(id=refused.UNFINISHED, delay=100 * DAY).enqueue(1)
    return refused


def list_notes(run):
    return list(Ledger.objects.filter(run_id=run.id).order_by("pk").values_list("step", flat=True))


@pytest.mark.parametrize("is_async", [False, True], ids=["sync", "async"])
@pytest.mark.parametrize("isolated", [False, True], ids=["thread", "isolated"])
@pytest.mark.parametrize(
    "mode", ["drain", "eager", pytest.param("worker", marks=[commits, pytest.mark.slow])]
)
def test_a_refusal_names_the_task_and_the_line_and_is_neither_hidden_nor_retried(
    refused, mode, isolated, is_async
):
    task, calls = (refused.ahide, refused.ASYNC_CALLS) if is_async else (refused.hide, refused.CALLS)
    with eager() if mode == "eager" else nullcontext():
        runs = {call: retrieve(task.using(isolated=isolated).enqueue(call).id) for call in calls}
    if mode == "worker":
        call_command("run_queues", "--burst", "--slots=2", "-v0")
    elif mode == "drain":
        drain()

    assert {call: run.status for call, run in runs.items()} == dict.fromkeys(calls, Status.FAILED)
    for call, run in runs.items():
        with pytest.raises(NeedsWorkflow, match="'wrap'" if "nested" in call else task.module_path) as raised:
            run.result()
        path, line = re.search(r"\((\S+):(\d+)\)", str(raised.value)).groups()
        assert re.search(f'"{call}":|await ASYNC_CALLS', linecache.getline(path, int(line))), raised.value
        assert "workflow" in str(raised.value)
        assert (list_notes(run), run.steps()) == (["begun"], [])


def test_a_refused_task_whose_parent_has_undos_is_held_until_it_is_started(refused, monkeypatch):
    @workflow
    def parent():
        refused.reserve("released")
        return gather(refused.hide.using(id="held").enqueue("step"))

    run = parent.enqueue()
    advance(30 * DAY)
    held = retrieve("held")
    assert (run.status, held.status, list_notes(held)) == (Status.WAITING, Status.DELAYED, ["begun"])
    assert "NeedsWorkflow" in held.record.error

    monkeypatch.setitem(refused.CALLS, "step", lambda: refused.note.call("repaired"))
    control.set_delay(held, delay=0)
    drain()
    assert (run.status, run.follow_ups()) == (Status.SUCCEEDED, [])
    assert list_notes(held) == ["begun", "begun", "repaired"]


@commits
@pytest.mark.slow
def test_the_retry_of_an_isolated_task_repeats_no_workflow_or_message(refused):
    run = retrieve(refused.fan_out.using(isolated=True).enqueue().id)
    burst()
    shift(60)
    burst()
    assert (run.status, run.record.attempt) == (Status.SUCCEEDED, 1)
    assert (WorkflowStatus.objects.filter(parent_id=run.id).count(), Message.objects.count()) == (1, 1)


@commits
@pytest.mark.slow
def test_a_task_from_before_0_12_waits_without_its_slot(enqueue_task):
    run = make_lenient(enqueue_task(lambda attempt: echo.enqueue(7).result(timeout=LONGEST)))
    call_command("run_queues", "--burst", "--slots=1", "-v0")
    assert run.result(timeout=0) == 7


class TestCall:
    def test_each_attempt_of_a_task_repeats_the_step(self, refused, enqueue_task):
        def body(attempt):
            # An inner step needs no call().
            value = refused.wrap.call(lambda: refused.note("noted")), refused.charge.call("key")
            if attempt == 1:
                raise ConnectionError
            return value

        run = enqueue_task(body)
        advance(DAY)
        assert (run.result(), list_notes(run), run.steps()) == (["noted", "key"], ["noted"] * 2, [])

    def test_an_async_step_keeps_its_retries_in_a_task(self, enqueue_task):
        errors = [ConnectionError]

        @step(max_attempts=2, interval=0)
        async def fetch():
            if errors:
                raise errors.pop()
            return "fetched"

        async def body(attempt):
            return attempt, await fetch.call()

        run = enqueue_task(body)
        drain()
        assert (run.result(), async_to_sync(body)(0)) == ([1, "fetched"], (0, "fetched"))

    def test_it_is_an_ordinary_call_in_a_workflow(self, refused):
        @workflow
        def book():
            refused.reserve.call("released")
            assert refused.charge.call()
            raise LookupError

        run = book.enqueue()
        drain()
        assert [each.name for each in run.steps()] == ["reserve", "charge"]
        assert Ledger.objects.get().step == "released"
