"""Workers delete finished runs according to `DURABLE["RETENTION"]`."""

from datetime import timedelta
from io import StringIO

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
from tests.support.commands import call_confirmed
from tests.testapp.workflows import echo

DAY = 86_400.0


def ended(days, status=Status.SUCCESS):
    run = WorkflowFactory.create(status=status, completed_at=Now() - timedelta(days=days))
    StepFactory.create(workflow=run)
    return run.id


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("options", [[], ["--no-maintenance"]], ids=["a worker", "one without maintenance"])
def test_a_worker_deletes_runs_past_their_retention(settings, options):
    settings.DURABLE = {"RETENTION": {"SUCCESS": timedelta(days=7), "ERROR": None}}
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
    assert list(pruner.count().values()) == [1]
    while pruner.run_once().is_cut_short:
        pass
    assert set(WorkflowStatus.objects.values_list("id", flat=True)) == referenced
    assert caplog.text.count("testapp.Export.run") == 1


def build_chain(*statuses, parent=None):
    """Store runs that ended over a week ago, each the parent of the next. Return their ids."""
    runs = []
    for depth, status in enumerate(statuses):
        end = Now() - timedelta(days=8, seconds=depth)
        runs.append(WorkflowFactory.build(status=status, completed_at=end, parent_id=parent))
        parent = runs[-1].id
    return [run.id for run in WorkflowStatus.objects.bulk_create(runs)]


def prune(*options):
    """Run durable_prune, check that it deletes as many runs as it lists, and return the ids of the others."""
    call_confirmed("durable_prune", "--older-than=7d", *options, stdout=(out := StringIO()))
    *listed, deleted = (int(line.split()[0]) for line in out.getvalue().splitlines())
    assert sum(listed) == deleted
    return set(WorkflowStatus.objects.values_list("id", flat=True))


@pytest.mark.django_db
def test_durable_prune_deletes_every_generation():
    root, *_ = build_chain(*[Status.ERROR] * 11, Status.SUCCESS)
    for _ in range(3):
        build_chain(Status.CANCELLED, Status.CANCELLED, parent=root)
    assert not prune()


@pytest.mark.django_db
def test_durable_prune_neither_lists_nor_deletes_the_runs_that_are_still_needed(export_model):
    unfinished, young = echo.enqueue(1).id, ended(1, Status.ERROR)
    referenced = export_model.objects.create(run_id=ended(9, Status.ERROR)).run_id
    kept = {unfinished, young, referenced}
    for parent in list(kept):
        *needed, _ = build_chain(Status.ERROR, Status.CANCELLED, Status.SUCCESS, Status.ERROR, parent=parent)
        kept.update(needed)
    assert prune() == kept


@pytest.mark.django_db
def test_durable_prune_keeps_the_descendants_that_are_young_or_have_another_status():
    _, *others = build_chain(Status.ERROR, Status.CANCELLED, Status.ERROR)
    _, *young = build_chain(Status.ERROR, Status.ERROR, Status.ERROR)
    WorkflowStatus.objects.filter(pk=young[0]).update(completed_at=Now())
    assert prune("--status=failed") == {*others, *young}


@pytest.mark.django_db
@pytest.mark.parametrize(("handler_age", "left"), [(8, 0), (1, 3)])
def test_a_run_is_pruned_together_with_its_failed_handler(drain, handler_age, left):
    @workflow
    def report(failure):
        raise ConnectionError

    @workflow(on_failure=report)
    def order():
        echo.enqueue(1)
        raise LookupError

    run = order.enqueue()
    drain()
    [handler] = run.follow_ups()
    assert handler.status == Status.ERROR
    WorkflowStatus.objects.update(completed_at=Now() - timedelta(days=9))
    WorkflowStatus.objects.filter(pk=handler.id).update(completed_at=Now() - timedelta(days=handler_age))
    assert len(prune()) == left


@pytest.mark.django_db
def test_a_worker_deletes_every_generation_without_a_pause():
    build_chain(*[Status.ERROR] * 5)
    pruning = Prune(Pruner("default", {"ERROR": DAY}, batch=2))
    while not pruning.tick():
        pass
    assert not WorkflowStatus.objects.exists()


@pytest.mark.slow
@pytest.mark.django_db
@pytest.mark.usefixtures("new_tables")
@pytest.mark.parametrize("is_kept", [False, True])
def test_the_cost_of_pruning_a_chain_is_linear(is_kept):
    build_chain(*[Status.ERROR] * 200, parent=echo.enqueue(1).id if is_kept else None)
    before = count_rows_read()
    assert len(prune()) == (201 if is_kept else 0)
    assert count_rows_read() - before < 200 * 25
