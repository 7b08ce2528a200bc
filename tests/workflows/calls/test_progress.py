"""progress() and cancelled() under drain(). `tests/worker/test_progress.py` tests them in workers."""

import pytest
from django.db import transaction

from django_durable import (
    aprogress,
    arecv,
    cancelled,
    continue_as_new,
    control,
    progress,
    recv,
    send,
    set_event,
    step,
    workflow,
    workflow_id,
)
from django_durable.models import EventHistory
from django_durable.tasks import task
from django_durable.testing import advance, drain, eager
from django_durable.workflows.runtime.context import running_workflow

pytestmark = pytest.mark.django_db


@step
def pack():
    pass


def test_progress_reported_after_a_cancel_does_not_overwrite_the_earlier_progress():
    @workflow(name="test.export")
    def export():
        run_id = workflow_id()
        progress("before")
        with running_workflow(None):  # as if another process did it
            control.cancel(run_id)
        progress("after")

    run = export.enqueue()
    drain()
    assert control.events(run.id) == {"progress": "before"}


def test_a_workflow_that_reports_progress_and_checks_for_a_cancel_can_be_replayed():
    @workflow(name="test.order")
    def order():
        pack()
        progress("half way")
        if not cancelled():
            pack()

    run = order.enqueue()
    drain()
    assert control.replay(run.id).fits


@pytest.mark.parametrize("is_async", [False, True])
def test_a_replay_does_not_move_the_progress_backwards(is_async):
    @step
    def load():
        progress(0.5)

    def export():
        progress("starting")
        load()
        recv()
        recv(timeout=60)
        progress(0.9)
        recv()

    async def aexport():
        await aprogress("starting")
        await load.acall()
        await arecv()
        await arecv(timeout=60)
        await aprogress(0.9)
        await arecv()

    run = workflow(name="test.export")(aexport if is_async else export).enqueue()
    for expected in (0.5, 0.5, 0.9):
        drain()
        assert control.events(run.id) == {"progress": expected}
        send(run.id, "next")


def report_attempt(context):
    progress(f"attempt {context.attempt}")
    raise ConnectionError


def test_a_retried_task_reports_again(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setitem(globals(), "report_attempt", task(takes_context=True, max_attempts=2)(report_attempt))
    result = report_attempt.enqueue()
    advance(60)
    assert control.events(result.id) == {"progress": "attempt 2"}


@pytest.mark.parametrize("ending", ["return", "raise", "wait"])
def test_a_value_that_the_throttle_skipped_is_stored_when_the_execution_ends(ending):
    @workflow(name="test.export")
    def export():
        progress(0.1)
        progress(0.2)
        assert ending != "raise"
        if ending == "wait":
            recv()

    run = export.enqueue()
    drain()
    assert control.events(run.id) == {"progress": 0.2}


def test_progress_is_visible_in_the_tests_transaction_and_survives_a_rollback():
    @step
    def export():
        with transaction.atomic():
            progress("half way")
            seen.append(control.events(workflow_id()))
            transaction.set_rollback(True)

    seen = []
    with eager():
        run = workflow(name="test.export")(lambda: export()).enqueue()
    assert [*seen, control.events(run.id)] == [{"progress": "half way"}] * 2


@pytest.mark.parametrize("in_step", [False, True])
def test_a_skipped_value_does_not_overwrite_a_later_set_event(in_step):
    @step
    def finish():
        set_event("progress", "done")

    @workflow(name="test.export")
    def export():
        progress(0.1)
        progress(0.2)
        finish() if in_step else set_event("progress", "done")

    run = export.enqueue()
    drain()
    assert control.events(run.id) == {"progress": "done"}


def test_the_last_value_before_continue_as_new_belongs_to_the_earlier_round():
    @workflow(name="test.export")
    def export(is_first):
        if is_first:
            pack()
            progress(0.1)
            progress(0.2)
            continue_as_new(False)

    run = export.enqueue(True)
    drain()
    assert control.events(run.id) == {"progress": 0.2}
    assert not EventHistory.objects.filter(step__gte=0).exists()
