"""A step isn't retried after its run is cancelled or times out."""

import pytest

from django_durable import Status, step, workflow
from django_durable.payloads.lazy_instances import unsealed
from django_durable.runs import commands
from tests.support.worker_jobs import claim_ready, execute_claimed

pytestmark = pytest.mark.django_db


@pytest.fixture
def tries():
    return []


def cancel(run):
    """From outside of the body that may be running."""
    with unsealed():
        commands.cancel([run.id], using="default")


@pytest.mark.parametrize("atomic", [False, True])
def test_a_step_is_not_retried_once_its_run_was_cancelled(drain, tries, atomic):
    @step(max_attempts=200, interval=0.001, backoff=1, atomic=atomic)
    def fails():
        tries.append(1)
        raise ValueError("not yet")

    @workflow(name="cancelled")
    def body():
        cancel(run)
        fails()

    run = body.enqueue()
    drain()
    assert run.status == Status.CANCELLED
    assert len(tries) == 1


def test_a_cancel_between_attempts_prevents_the_next_attempt(drain, tries):
    @step(max_attempts=200, interval=0.001, backoff=1)
    def fails():
        tries.append(1)
        if len(tries) == 3:
            cancel(run)
        raise ValueError("not yet")

    @workflow(name="cancelled")
    def body():
        fails()

    run = body.enqueue()
    drain()
    assert run.status == Status.CANCELLED
    assert len(tries) == 3


def test_a_step_of_an_async_workflow_is_not_retried_once_its_run_was_cancelled(db, tries):
    @step(max_attempts=200, interval=0.001, backoff=1)
    async def fails():
        tries.append(1)
        raise ValueError("not yet")

    @workflow(name="cancelled")
    async def body():
        await fails()

    run = body.enqueue()
    (claimed,) = claim_ready()
    cancel(run)
    execute_claimed(claimed)
    assert run.status == Status.CANCELLED
    assert len(tries) == 1


def test_a_step_is_not_retried_once_the_deadline_has_passed(drain, tries):
    @step(max_attempts=200, interval=0.001, backoff=1)
    def fails():
        tries.append(1)
        raise ValueError("not yet")

    @workflow(name="late", timeout=0.05)
    def body():
        fails()

    run = body.enqueue()
    drain()
    assert run.status == Status.CANCELLED
    assert "deadline" in run.record.error
    assert len(tries) < 200
