"""A step never exceeds its maximum attempts, even across crashes and lost connections."""

import json
import logging
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from django.db import connection

from django_durable import Status, step, workflow
from django_durable.core.retry import Backoff
from django_durable.database import retry
from django_durable.exceptions import StepRetriesExhausted
from django_durable.models import StepOutput
from django_durable.workflows.steps import call
from django_durable.workflows.steps.attempts import KEPT_ERRORS
from tests.support.crashes import die
from tests.support.lenient_runs import make_lenient
from tests.support.worker_jobs import claim_ready, execute_claimed, recover_all

pytestmark = pytest.mark.slow

tries: list[int] = []


@pytest.fixture(autouse=True)
def _nothing_was_tried():
    tries.clear()


@pytest.mark.django_db
@pytest.mark.parametrize("atomic", [False, True])
def test_the_attempt_count_of_a_step_survives_worker_crashes(drain, monkeypatch, atomic):
    @step(max_attempts=4, interval=0.001, atomic=atomic)
    def fails():
        tries.append(1)
        raise ValueError(len(tries))

    @workflow(name="tries.killed")
    def body():
        fails()

    run = body.enqueue()
    for _ in range(3):
        with monkeypatch.context() as patched:
            patched.setattr(call, "ShortSleep", die)
            execute_claimed(*claim_ready())
        recover_all()
    drain()
    with pytest.raises(StepRetriesExhausted, match="failed 4 times") as raised:
        run.result()
    assert [error.args for error in raised.value.errors] == [(1,), (2,), (3,), (4,)]
    assert len(tries) == 4


@pytest.mark.django_db
def test_a_step_that_fails_many_times_stores_the_full_attempt_count_but_only_the_latest_errors(drain):
    @step(max_attempts=50, interval=0.0001, backoff=1)
    def fails():
        tries.append(1)
        raise ValueError(len(tries))

    @workflow(name="tries.many")
    def body():
        fails()

    run = body.enqueue()
    drain()
    with pytest.raises(StepRetriesExhausted, match="failed 50 times") as raised:
        run.result()
    assert [error.args[0] for error in raised.value.errors] == list(range(51 - KEPT_ERRORS, 51))
    kept = StepOutput.objects.get(workflow_id=run.id, step=-1)
    assert (kept.attempts, len(json.loads(kept.output)["errors"])) == (49, KEPT_ERRORS)


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("atomic", [False, True])
def test_a_step_that_ends_its_own_connection_fails_after_a_few_tries(drain, monkeypatch, caplog, atomic):
    monkeypatch.setattr(retry, "LOSS_BACKOFF", Backoff(0.001, 5.0))

    @step(atomic=atomic)
    def hangs_up():
        tries.append(1)
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")

    @workflow(name="tries.lost")
    def body():
        hangs_up()

    run = body.enqueue()
    with closing(connection.copy()) as other:  # It has the same alias, but is not the run's connection.
        other.ensure_connection()
    with caplog.at_level(logging.WARNING, "django_durable"):
        drain()
    assert run.status == Status.ERROR
    assert len(tries) == retry.MAX_LOSSES
    assert f"hangs_up' of run {run.id}" in caplog.text


@pytest.mark.django_db(transaction=True)
def test_a_workflow_that_ends_its_own_connection_fails_after_a_few_tries(drain, monkeypatch):
    monkeypatch.setattr(retry, "LOSS_BACKOFF", Backoff(0.001, 5.0))

    @workflow(name="tries.body")
    def body():
        tries.append(1)
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")

    run = body.enqueue()
    make_lenient(run)
    drain()
    assert run.status == Status.ERROR
    assert len(tries) == retry.MAX_LOSSES


@step
def pay(what=""):
    tries.append(1)
    return what


def in_a_pool(call):
    with ThreadPoolExecutor(2) as pool:
        return pool.submit(call).exception()


@pytest.mark.django_db
def test_threads_that_do_not_belong_to_a_workflow_call_steps_as_plain_functions(drain):
    with ThreadPoolExecutor(1) as pool:

        @step
        def inside():
            return [pool.submit(pay, "shared").result(), in_a_pool(pay)]

        @workflow(name="tries.free")
        def body():
            pool.submit(str).result()  # starts the pool's thread
            return inside()

        run = body.enqueue()
        drain()
        assert run.result() == ["shared", None]
        assert pool.submit(pay, "later").result() == "later"


@pytest.mark.django_db
def test_threads_of_a_step_in_an_async_workflow_call_steps_as_plain_functions(drain):
    @step
    def inside():
        return in_a_pool(pay)

    @workflow(name="tries.async_free")
    async def body():
        return await inside.acall()

    run = body.enqueue()
    drain()
    assert (run.result(), tries) == (None, [1])


@pytest.mark.django_db
def test_an_exception_with_thousands_of_chained_causes_is_recorded_as_the_error_of_the_run(drain):
    @workflow(name="tries.causes")
    def body():
        error = ValueError(0)
        for number in range(3000):
            error, error.__cause__ = ValueError(number), error
        raise error

    run = body.enqueue()
    drain()
    with pytest.raises(ValueError, match="2999"):
        run.result()
