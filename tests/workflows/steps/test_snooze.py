"""A step that raises Snooze is called again after the delay, without using an attempt."""

import asyncio

import pytest
from django.contrib.auth.models import Group

from django_durable import Snooze, Status, arecv, control, send, sleep, step, step_context, workflow
from django_durable.exceptions import NeedsStep
from django_durable.testing import advance, drain, shift

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("delay", [0, 0.01, 3600])
@pytest.mark.parametrize("atomic", [False, True])
def test_a_cleanup_step_in_a_finally_block_does_not_run_while_an_earlier_step_is_snoozed(delay, atomic):
    log = []

    @step(atomic=atomic)
    def poll():
        log.append(step_context().attempt)
        Group.objects.create(name=len(log))
        if len(log) < 3:
            raise Snooze(delay)

    @step
    def clean_up():
        log.append("clean up")

    @workflow
    def render():
        try:
            poll()
        finally:
            clean_up()

    run = render.enqueue()
    for _ in range(3):
        drain()
        shift(3600)
    assert (run.status, log) == (Status.SUCCESS, [1, 1, 1, "clean up"])
    assert Group.objects.count() == (1 if atomic else 3)


def test_snooze_leaves_the_attempt_count_of_a_step_unchanged():
    errors = [ValueError(), Snooze(3600), Snooze(3600), ValueError()]

    @step(max_attempts=2, interval=0)
    def poll():
        raise errors.pop(0)

    run = workflow(name="snooze.attempts")(lambda: poll()).enqueue()
    for _ in range(3):
        drain()
        shift(3600)
    assert (run.status, errors) == (Status.ERROR, [])


def test_a_message_wakes_a_run_whose_other_branch_snoozes():
    @step
    async def poll():
        raise Snooze(3600)

    @workflow
    async def track():
        tasks = [asyncio.ensure_future(poll()), asyncio.ensure_future(arecv())]
        (first,), _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        return first.result()

    run = track.enqueue()
    drain()
    assert run.status == Status.WAITING
    send(run.id, "stop")
    drain()
    assert run.result() == "stop"


def test_a_step_that_keeps_snoozing_briefly_is_eventually_suspended_so_that_other_runs_can_start(settings):
    settings.DURABLE = {"SUSPEND_AFTER": 0.05}

    @step
    def poll():
        if not Group.objects.exists():
            raise Snooze(0.02)

    @step
    def prepare():
        Group.objects.create(name="ready")

    run = workflow(name="snooze.waits")(lambda: poll()).enqueue()
    workflow(name="snooze.prepares")(lambda: prepare()).enqueue()
    drain()
    shift(1)
    drain()
    assert run.status == Status.SUCCESS


def test_snooze_in_a_nested_step_snoozes_the_outer_step():
    @step(max_attempts=3)
    def inner():
        raise Snooze(3600)

    @step
    def outer():
        inner()

    run = workflow(name="snooze.nested")(lambda: outer()).enqueue()
    drain()
    assert run.status == Status.WAITING
    with pytest.raises(Snooze):
        inner()


def test_an_invalid_snooze_delay_fails_the_run():
    @step
    def poll():
        raise Snooze("soon")

    run = workflow(name="snooze.invalid")(lambda: poll()).enqueue()
    drain()
    assert run.status == Status.ERROR
    assert "the delay of Snooze" in run.record.error


@step
def has_arrived():
    return False


def poll():
    if not has_arrived():
        raise Snooze(60)


async def apoll():
    if not await has_arrived.acall():
        raise Snooze(60)


async def poll_in_a_group():
    async with asyncio.TaskGroup() as group:
        group.create_task(apoll())


@pytest.mark.parametrize(("function", "culprit"), [(poll, poll), (apoll, apoll), (poll_in_a_group, apoll)])
def test_a_workflow_function_that_snoozes_on_a_recorded_result_is_refused_at_once(function, culprit):
    run = workflow(name=f"snooze.{function.__name__}")(function).enqueue()
    drain()
    line = culprit.__code__.co_firstlineno + 2
    with pytest.raises(NeedsStep, match=rf"raised Snooze outside a step \(.*test_snooze\.py:{line}\)"):
        run.result(timeout=0)


def test_a_run_whose_snooze_was_refused_can_be_retried_after_the_repair():
    checks = []
    is_repaired = False

    @step
    def check():
        checks.append(True)

    @workflow(name="snooze.repaired", max_attempts=3)
    def waits():
        check()
        if not is_repaired:
            raise Snooze(60)
        sleep(60)

    run = waits.enqueue()
    advance(3600)
    copy = run.fork(from_step=2)
    advance(3600)
    assert (run.status, copy.status) == (Status.FAILED, Status.FAILED)

    is_repaired = True
    assert control.replay(run.id).stopped_at == "call 2, durable.sleep"
    run.retry()
    advance(3600)
    assert (run.status, len(checks)) == (Status.SUCCEEDED, 1)


def test_a_refused_snooze_undoes_nothing():
    undone = []

    @step
    def release():
        undone.append(True)

    @step(undo=release)
    def reserve():
        pass

    @workflow(name="snooze.reserves")
    def reserves():
        reserve()
        poll()

    run = reserves.enqueue()
    drain()
    assert run.status == Status.DELAYED
    assert "raised Snooze outside a step" in run.record.error
    assert not undone
