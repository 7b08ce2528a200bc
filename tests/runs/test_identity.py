"""An id identifies one run of one workflow, however often it is enqueued."""

import pytest

from django_durable import Options, Status, control, enqueue_by_name, retrieve, workflow
from django_durable.exceptions import ConflictingWorkflow, WorkflowIDInUse, WorkflowNotFound
from django_durable.models import WorkflowStatus
from tests.testapp.workflows import echo, two_steps

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("end", ["none", "success"])
def test_a_second_enqueue_with_the_same_id_returns_the_existing_run_unchanged(drain, end):
    first = echo.using(id="a", priority=3).enqueue("first")
    if end == "success":
        drain()
    before = WorkflowStatus.objects.values().get()
    again = echo.using(id="a", priority=9, queue="other").enqueue("again", and_more=True)
    assert again == first
    assert WorkflowStatus.objects.values().get() == before
    drain()
    assert again.result() == "first"


@pytest.mark.parametrize("status", [Status.ENQUEUED, Status.SUCCESS])
def test_reusing_an_id_for_another_workflow_raises_and_keeps_the_transaction_usable(drain, status):
    echo.using(id="a").enqueue("mine")
    if status == Status.SUCCESS:
        drain()
    before = WorkflowStatus.objects.values().get()
    with pytest.raises(ConflictingWorkflow) as refused:
        two_steps.using(id="a").enqueue()
    assert "'a'" in str(refused.value)
    assert "testapp.echo" in str(refused.value)
    assert "testapp.two_steps" in str(refused.value)
    assert WorkflowStatus.objects.values().get() == before
    two_steps.using(id="b").enqueue()
    assert WorkflowStatus.objects.count() == 2


def test_on_conflict_reject_raises_if_the_id_is_in_use(db):
    echo.using(id="a").enqueue()
    with pytest.raises(WorkflowIDInUse):
        echo.using(id="a", on_conflict="reject").enqueue()
    assert echo.using(id="b", on_conflict="reject").enqueue().id == "b"


def test_an_id_enqueued_under_an_alias_does_not_conflict_with_the_current_name():
    @workflow(name="after", aliases=["before"])
    def body():
        pass

    old = enqueue_by_name("before")
    assert body.using(id=old.id).enqueue() == old


def test_enqueue_by_name_with_an_existing_id_accepts_an_alias_but_rejects_other_workflow_names():
    @workflow(name="after", aliases=["before"])
    def body():
        pass

    run = body.enqueue()
    assert enqueue_by_name("before", options=Options(id=run.id)) == run
    with pytest.raises(ConflictingWorkflow):
        enqueue_by_name("testapp.echo", options=Options(id=run.id))
    with pytest.raises(ConflictingWorkflow):
        enqueue_by_name("unknown here", options=Options(id=run.id))


def test_a_run_enqueued_under_an_alias_executes_the_workflow(drain):
    @workflow(name="after", aliases=["before"])
    def body(value):
        return value

    run = enqueue_by_name("before", 1)
    drain()
    assert run.result() == 1


def test_ids_that_differ_in_case_or_unicode_form_are_different_runs():
    for workflow_id in ("a", "A", "\u00e9", "e\u0301", "\u00c9"):
        echo.using(id=workflow_id).enqueue()
    assert WorkflowStatus.objects.count() == 5


def test_long_ids_that_differ_only_in_the_last_character_are_different_runs():
    for last in "ab":
        echo.using(id="x" * 254 + last).enqueue()
    assert WorkflowStatus.objects.count() == 2


def test_retrieve_returns_the_handle_of_an_existing_run():
    echo.using(id="a").enqueue()
    assert retrieve("a") == control.handle("a")
    assert retrieve("a").record.name == "testapp.echo"


@pytest.mark.parametrize("workflow_id", ["b", "", " ", "\x00", "\ud800", "x" * 10_000])
def test_an_unknown_run_id_raises_workflow_not_found_and_keeps_the_transaction_usable(workflow_id):
    for ask in (
        retrieve,
        lambda given: control.handle(given).status,
        lambda given: control.handle(given).record,
        lambda given: control.handle(given).result(timeout=0),
        lambda given: control.handle(given).cancel(),
        lambda given: control.handle(given).resume(),
        lambda given: control.handle(given).retry(),
    ):
        with pytest.raises(WorkflowNotFound):
            ask(workflow_id)
    assert echo.enqueue().status == Status.ENQUEUED
