"""Workers delete finished runs according to `DURABLE["RETENTION"]`."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.apps import apps
from django.core.management import call_command
from django.db import connection, models
from django.db.models.functions import Now

from django_durable import Status, recv, send, workflow
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.worker.maintenance.retention import Pruner
from django_durable.worker.services.maintenance import PRUNE_INTERVAL, Prune
from tests.factories import StepFactory, WorkflowFactory
from tests.testapp.workflows import echo

DAY = 86_400.0


def ended(days, status=Status.SUCCESS):
    run = WorkflowFactory.create(status=status, completed_at=Now() - timedelta(days=days))
    StepFactory.create(workflow=run)
    return run.id


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("options", [[], ["--no-maintenance"]], ids=["a worker", "one without maintenance"])
def test_a_worker_deletes_runs_past_their_retention(settings, options):
    settings.DURABLE = {"RETENTION": {"SUCCESS": 7 * DAY, "ERROR": None}}
    old, young, failed = ended(8), ended(6), ended(90, Status.ERROR)
    run = echo.enqueue(1)
    call_command("run_queues", "--burst", *options)
    kept = {young, failed, run.id} | ({old} if options else set())
    assert set(WorkflowStatus.objects.values_list("id", flat=True)) == kept
    assert set(StepOutput.objects.values_list("workflow_id", flat=True)) == kept - {run.id}


@pytest.mark.django_db
def test_a_child_is_kept_until_its_parent_has_ended(drain):
    @workflow
    def child():
        return 7

    @workflow
    def parent():
        started = child.enqueue()
        recv("go on")
        return started.result()

    run = parent.enqueue()
    drain()
    WorkflowStatus.objects.filter(parent=run.id).update(completed_at=Now() - timedelta(days=9))
    pruner = Pruner("default", {"SUCCESS": DAY})
    assert not pruner.run_once().runs.total()

    send(run.id, None, "go on")
    drain()
    assert run.result() == 7
    assert pruner.run_once().runs.total() == 1
    assert not WorkflowStatus.objects.filter(parent=run.id).exists()


@pytest.mark.django_db
def test_the_prune_job_deletes_a_backlog_without_pausing_and_then_waits_its_interval():
    for _ in range(5):
        ended(8)
    pruning = Prune(Pruner("default", {"SUCCESS": DAY}, batch=2))
    rests = [pruning.tick() for _ in range(3)]
    assert rests[:2] == [0.0, 0.0]
    assert rests[2] == pytest.approx(PRUNE_INTERVAL, rel=0.1)
    assert not WorkflowStatus.objects.exists()


def count_rows_read():
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = %s",
            [WorkflowStatus._meta.db_table],
        )
        return cursor.fetchone()[0]


@pytest.mark.slow
@pytest.mark.django_db
@pytest.mark.parametrize(
    ("kept", "retention"),
    [
        (Status.SUCCESS, {"CANCELLED": DAY, "ERROR": DAY}),
        (Status.ERROR, {"SUCCESS": 7 * DAY, "ERROR": 30 * DAY, "CANCELLED": 30 * DAY}),
    ],
)
@pytest.mark.usefixtures("new_tables")
def test_pruning_does_not_read_the_runs_that_are_kept(kept, retention, monkeypatch):
    monkeypatch.setattr("django_durable.worker.maintenance.retention.BATCH", 10)
    old = Now() - timedelta(days=9)
    WorkflowStatus.objects.bulk_create(WorkflowFactory.build_batch(500, status=kept, completed_at=old))
    with connection.cursor() as cursor:
        cursor.execute("ANALYZE durable_workflow_status")
    pruner = Pruner("default", retention)
    pruner.run_once()
    before = count_rows_read()
    assert not pruner.run_once().total
    assert count_rows_read() - before < 100

    if kept == Status.SUCCESS:  # Not even the first pass reads these.
        assert not Pruner("default", retention).run_once().total
        assert count_rows_read() - before < 100


@pytest.fixture
def export_model(db):
    class Export(models.Model):  # noqa: DJ008
        run = models.ForeignKey(WorkflowStatus, null=True, on_delete=models.SET_NULL, related_name="+")

        class Meta:
            app_label = "testapp"

    with connection.schema_editor() as editor:
        editor.create_model(Export)
    yield Export
    del apps.all_models["testapp"]["export"]
    apps.clear_cache()


def test_runs_that_a_foreign_key_refers_to_are_kept_and_the_others_are_deleted(export_model, caplog):
    referenced = {export_model.objects.create(run_id=ended(9)).run_id for _ in range(3)}
    ended(8)
    pruner = Pruner("default", {"SUCCESS": DAY}, batch=2)
    while pruner.run_once().is_cut_short:
        pass
    assert set(WorkflowStatus.objects.values_list("id", flat=True)) == referenced
    assert caplog.text.count("testapp.Export.run") == 1
