"""A wait that can never succeed ends at once, and does the same on replay."""

from typing import Any

import pytest

from django_durable import (
    Status,
    agather,
    control,
    gather,
    get_event,
    recv,
    retrieve,
    send,
    set_event,
    sleep,
    wait_first,
    workflow,
    workflow_id,
)
from django_durable.exceptions import WorkflowNotFound
from django_durable.models import StepOutput, WorkflowStatus

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

LOOKS = {
    "gather": lambda: gather(control.handle("late")),
    "gather of two": lambda: gather(control.handle("there"), control.handle("late")),
    "gather with exceptions": lambda: str(gather(control.handle("late"), return_exceptions=True)),
    "wait_first": lambda: wait_first(control.handle("late")).id,
    "status": lambda: control.handle("late").status,
    "retrieve": lambda: retrieve("late").id,
    "result": lambda: control.handle("late").result(),
    "get_event": lambda: get_event("late", "key"),
}


@pytest.fixture
def answers():
    """Answers at once, and publishes."""

    @workflow(name="answers")
    def answers():
        set_event("other", 1)
        return "there"

    return answers


@pytest.mark.parametrize("look", LOOKS)
def test_a_replay_raises_workflow_not_found_again_even_if_the_missing_run_now_exists(drain, answers, look):
    said = []

    @workflow(name="looks")
    def looks():
        try:
            said.append(str(LOOKS[look]()))
        except WorkflowNotFound as missing:
            said.append(str(missing))
        recv("go on")

    answers.using(id="there").enqueue()
    run = looks.enqueue()
    drain(replay=False)
    answers.using(id="late").enqueue()
    drain(replay=False)
    send(run.id, None, "go on")
    drain()
    assert run.status == Status.SUCCESS
    assert said[0] == said[1]
    assert "late" in said[0]
    assert StepOutput.objects.get(workflow_id=run.id, name="durable.recv").step > 1


def test_a_retry_succeeds_once_the_missing_run_that_gather_awaited_has_been_created(drain, answers):
    @workflow(name="gathers")
    def gathers():
        return gather(control.handle("there"), control.handle("late"))

    answers.using(id="there").enqueue()
    run = gathers.enqueue()
    drain()
    assert run.status == Status.ERROR
    answers.using(id="late").enqueue()
    run.retry()
    drain()
    assert run.result() == ["there", "there"]


def test_gather_outside_a_workflow_returns_or_raises_workflow_not_found_for_a_missing_run(answers):
    (error,) = gather(control.handle("nobody"), return_exceptions=True)
    assert isinstance(error, WorkflowNotFound)
    with pytest.raises(WorkflowNotFound):
        gather(control.handle("nobody"))


def as_a_child_of_itself():
    itself, *_ = [each for each in _declared if each.name == "waits"]
    return itself.using(id=workflow_id())()


_declared: list[Any] = []
FOR_ITSELF = {
    "result": lambda: control.handle(workflow_id()).result(),
    "gather": lambda: gather(control.handle("there"), control.handle(workflow_id())),
    "wait_first": lambda: wait_first(control.handle(workflow_id())),
    "child": as_a_child_of_itself,
}


@pytest.mark.parametrize("how", FOR_ITSELF)
def test_a_workflow_that_waits_for_its_own_result_fails(drain, answers, how):
    @workflow(name="waits")
    def waits():
        return FOR_ITSELF[how]()

    _declared[:] = [waits]
    answers.using(id="there").enqueue()
    run = waits.enqueue()
    drain()
    assert run.status == Status.ERROR
    assert "its own result" in run.record.error


def test_an_async_workflow_that_gathers_its_own_result_fails(drain):
    @workflow(name="waits")
    async def waits():
        return await agather(control.handle(workflow_id()))

    run = waits.enqueue()
    drain()
    assert "its own result" in run.record.error


@pytest.mark.parametrize("ended", [True, False], ids=["has ended", "ends later"])
def test_get_event_returns_none_if_the_run_ends_without_setting_the_event(drain, ended):
    @workflow(name="publishes")
    def publishes():
        recv("end")
        set_event("other", 1)

    @workflow(name="watches")
    def watches(target):
        return [get_event(target, "other"), get_event(target, "never")]

    publisher = publishes.enqueue()
    watcher = watches.enqueue(publisher.id)
    if not ended:
        drain()
        assert watcher.status == Status.WAITING
    send(publisher.id, None, "end")
    drain()
    drain()
    assert watcher.result() == [1, None]


def test_cancelling_a_run_wakes_the_runs_that_wait_for_its_event(drain):
    @workflow(name="publishes")
    def publishes():
        sleep(3600)

    @workflow(name="watches")
    def watches(target):
        return get_event(target, "never")

    publisher = publishes.enqueue()
    watcher = watches.enqueue(publisher.id)
    drain()
    publisher.cancel()
    drain()
    assert watcher.result() is None
    assert not WorkflowStatus.objects.filter(status=Status.WAITING).exists()
