"""Deleting a run during concurrent writes leaves no rows for a later run with the same id."""

from datetime import timedelta

import pytest
from django.db.models.functions import Now

from django_durable import Status, control, send
from django_durable.exceptions import WorkflowNotFound
from django_durable.models import Message, WorkflowStatus
from django_durable.worker.maintenance.retention import Pruner
from tests.factories import WorkflowFactory
from tests.system.races.stage import Stage

pytestmark = pytest.mark.slow


def test_a_message_that_is_being_sent_to_a_run_is_deleted_with_the_run(race):
    run = WorkflowFactory.create(status=Status.ERROR).id
    with race.holding(send, run, "late"):
        deletion = race.blocked(control.delete, [run])
    assert deletion.result(30) == [run]
    assert not WorkflowStatus.objects.exists()
    assert not Message.objects.exists()


def test_a_send_to_a_run_that_is_being_deleted_raises_workflow_not_found(race):
    run = WorkflowFactory.create(status=Status.ERROR).id
    with race.holding(control.delete, [run]):
        sending = race.blocked(send, run, "late")
    with pytest.raises(WorkflowNotFound):
        sending.result(30)
    assert not Message.objects.exists()


def test_a_delete_blocked_by_a_concurrent_retry_does_not_delete_the_retried_run(race):
    run = WorkflowFactory.create(status=Status.ERROR).id
    with race.holding(control.retry, [run]):
        deletion = race.blocked(control.delete, [run, "another"])
    assert deletion.result(30) == []
    assert WorkflowStatus.objects.get().status == Status.ENQUEUED


def test_a_send_to_a_run_that_is_being_pruned_raises_workflow_not_found(race):
    run = WorkflowFactory.create(completed_at=Now() - timedelta(days=2)).id
    stage = Stage()
    try:
        stage.enter("pruner", Pruner("default", {"SUCCESS": 60.0}).run_once)
        stage.run_to("pruner", "delete_runs")
        sending = race.blocked(send, run, "late")
        stage.finish("pruner")
    finally:
        stage.close()
    with pytest.raises(WorkflowNotFound):
        sending.result(30)
    assert not Message.objects.exists()
