"""drain() calls on_commit() callbacks at the same points, whether or not the test is in a transaction."""

from contextlib import suppress
from functools import partial

import pytest
from django.db import transaction
from django.utils import translation

from django_durable import retrieve, sleep, step, workflow
from django_durable.testing import drain, shift
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.fixture(
    autouse=True,
    params=[
        pytest.param("TestCase", marks=pytest.mark.django_db),
        pytest.param("TransactionTestCase", marks=pytest.mark.django_db(transaction=True)),
    ],
)
def _kind_of_test():
    pass


def test_on_commit_callbacks_run_after_their_step_unless_the_step_is_rolled_back():
    seen = []

    def register(name, fails=False):
        seen.append(name)
        transaction.on_commit(partial(seen.append, f"after {name}"))
        if fails:
            raise ValueError

    plain, atomic = step(name="plain")(register), step(name="atomic", atomic=True)(register)

    @workflow
    def job():
        atomic("a")
        with suppress(ValueError):
            atomic("b", fails=True)
        plain("c")
        atomic("d")

    job.enqueue()
    drain(raise_errors=True)
    assert seen == ["a", "after a", "b", "c", "after c", "d", "after d"]


@pytest.mark.parametrize("atomic", [False, True])
def test_an_enqueue_in_a_commit_callback_runs_once_and_does_not_affect_replay(atomic):
    @step(atomic=atomic)
    def save():
        transaction.on_commit(lambda: echo.using(id="later", on_conflict="reject").enqueue(1))

    @workflow
    def job():
        save()
        sleep(60)
        return "done"

    run = job.enqueue()
    drain()
    shift(60)
    drain()
    assert (run.result(), retrieve("later").result()) == ("done", 1)


def test_an_on_commit_callback_registered_outside_a_step_uses_the_language_of_its_run():
    languages = []

    @workflow
    def job():
        transaction.on_commit(lambda: 1 / 0, robust=True)
        transaction.on_commit(lambda: languages.append(translation.get_language()))

    with translation.override("de"):
        job.enqueue()
    drain(raise_errors=True, replay=False)
    assert languages == ["de"]


def test_a_callback_of_a_sync_step_in_an_async_workflow_is_called():
    seen = []

    @step
    def save():
        transaction.on_commit(partial(seen.append, "called"))

    @workflow
    async def job():
        await save.acall()
        return list(seen)

    run = job.enqueue()
    drain()
    assert run.result() == ["called"]
