"""Idempotency keys change when a run restarts, and a patch doesn't affect a step that is being retried."""

import asyncio

import pytest

from django_durable import apatch, arecv, continue_as_new, patch, recv, send, step, workflow
from django_durable.testing import drain, shift

pytestmark = pytest.mark.django_db


def test_a_step_gets_a_new_idempotency_key_after_each_continue_as_new():
    keys = []

    @step
    def charge(idempotency_key=""):
        keys.append(idempotency_key)

    @workflow(name="test.monthly")
    def monthly(left):
        charge()
        if left:
            continue_as_new(left - 1)

    monthly.enqueue(2)
    drain()
    assert len(set(keys)) == 3


@pytest.mark.parametrize("in_a_task", [False, True])
def test_a_new_patch_does_not_apply_to_a_run_already_waiting_in_recv_with_a_timeout(in_a_task):
    def waits():
        return [is_deployed and patch("new"), recv(timeout=3600)]

    async def task():
        return [is_deployed and await apatch("new"), await arecv(timeout=3600)]

    async def awaits():
        return await asyncio.create_task(task())

    body = workflow(name="test.patched")(awaits if in_a_task else waits)
    is_deployed, old = False, body.enqueue()
    drain()
    is_deployed, new = True, body.enqueue()
    drain()
    for run in (old, new):
        send(run, "hello")
    drain()
    assert (old.result(), new.result()) == ([False, "hello"], [True, "hello"])


def test_a_new_patch_does_not_apply_to_a_run_already_waiting_to_retry_a_step():
    @step(max_attempts=2, interval=600)
    def flaky():
        assert is_deployed

    @workflow(name="test.patched")
    def body():
        return [is_deployed and patch("new"), flaky()]

    is_deployed, run = False, body.enqueue()
    drain()
    is_deployed = True
    shift(3600)
    drain()
    assert run.result() == [False, None]


def test_a_step_named_like_an_internal_timer_is_not_hidden_from_the_list_of_steps():
    @step(name="billing.timer")
    def timer():
        pass

    @workflow(name="test.timer")
    def body():
        timer()

    run = body.enqueue()
    drain()
    assert [each.name for each in run.steps()] == ["billing.timer"]
