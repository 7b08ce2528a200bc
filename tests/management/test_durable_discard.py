"""`durable_discard` removes pending work, so that a copy of a database executes nothing."""

import sys
from datetime import timedelta
from io import StringIO

import pytest
from django.apps import apps
from django.core.management import CommandError, call_command
from django.db import connection, models
from django.db.models.functions import Now

from django_durable import Status, control, recv, schedule, step, workflow
from django_durable.core.headers import BACKFILL_HEADER
from django_durable.core.states import PARKED
from django_durable.health.invariants import violations
from django_durable.models import Schedule, WorkflowStatus
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def discard(*arguments):
    output = StringIO()
    call_command("durable_discard", *arguments, stdout=output)
    return output.getvalue()


@pytest.fixture
def buy():
    """A workflow with an undo and a failure handler, which waits for a message."""

    @step
    def refund(): ...

    @step(undo=refund)
    def charge(): ...

    @workflow
    def apologize(run): ...

    @workflow(on_failure=apologize, timeout=60)
    def buy():
        charge()
        recv()

    return buy


def test_durable_discard_removes_all_pending_work_and_keeps_finished_runs(buy):
    finished = echo.enqueue(1)
    cancelled, quarantined, _waiting = (buy.enqueue() for _ in range(3))
    for _ in range(2):
        buy.using(limit_key="account", ordered=True).enqueue()
    drain()
    control.cancel(cancelled)  # This enqueues its undo and its handler.
    WorkflowStatus.objects.filter(pk=quarantined.id).update(status=PARKED, completed_at=Now())
    buy.enqueue()
    buy.using(delay=30).enqueue()
    discard("--noinput")
    shift(3600)
    assert drain() == 0
    assert {run.id for run in control.list_workflows()} == {finished.id, cancelled.id}
    assert not violations("default")
    echo.using(limit_key="account", ordered=True).enqueue(1)
    assert drain() == 1


def test_durable_discard_cancels_an_unfinished_backfill_run_instead_of_deleting_it(buy):
    run = buy.enqueue()
    drain()
    WorkflowStatus.objects.update(headers=run.record.headers | {BACKFILL_HEADER: True})
    discard("--noinput")
    assert run.status == Status.CANCELLED
    assert drain() == 0


@pytest.fixture
def create_model():
    """Create a model with a table, whose field `run` is given."""
    before = set(apps.all_models["testapp"])

    def create(field):
        model = type("Export", (models.Model,), {"__module__": "tests.testapp.models", "run": field})
        with connection.schema_editor() as editor:
            editor.create_model(model)
        return model

    yield create
    for name in set(apps.all_models["testapp"]) - before:
        del apps.all_models["testapp"][name]
    apps.clear_cache()


@pytest.mark.parametrize(
    ("kind", "options"),
    [
        (models.ForeignKey, {"on_delete": models.SET_NULL, "null": True}),
        (models.ForeignKey, {"on_delete": models.CASCADE}),
        (models.ForeignKey, {"on_delete": models.PROTECT}),
        (models.OneToOneField, {"on_delete": models.CASCADE}),
        (models.ManyToManyField, {}),
    ],
)
def test_durable_discard_cancels_the_runs_that_rows_refer_to(buy, create_model, kind, options):
    model = create_model(kind(WorkflowStatus, related_name="+", **options))
    waiting, quarantined, _other = (buy.enqueue() for _ in range(3))
    in_turn = [buy.using(limit_key="account", ordered=True).enqueue() for _ in range(2)]
    drain()
    WorkflowStatus.objects.filter(pk=quarantined.id).update(status=PARKED, completed_at=Now())
    kept = {run.id for run in (waiting, quarantined, *in_turn, buy.enqueue(), buy.using(delay=30).enqueue())}
    for run_id in kept:
        if kind is models.ManyToManyField:
            model.objects.create().run.add(run_id)
        else:
            model.objects.create(run_id=run_id)
    assert "8 unfinished runs" in discard("--noinput")  # One is the handler of the quarantined run.
    connection.check_constraints()
    shift(3600)
    assert drain() == 0
    assert {run.id: run.status for run in control.list_workflows()} == dict.fromkeys(kept, Status.CANCELLED)
    assert set(model.objects.values_list("run", flat=True)) == kept
    assert not violations("default")


def test_durable_discard_cancels_a_run_that_a_table_without_a_model_refers_to(buy, execute):
    run = buy.enqueue()
    execute("CREATE TABLE export (run text REFERENCES durable_workflow_status DEFERRABLE INITIALLY DEFERRED)")
    execute("INSERT INTO export SELECT id FROM durable_workflow_status")
    connection.check_constraints()
    discard("--noinput")
    assert run.status == Status.CANCELLED
    assert drain() == 0


def test_durable_discard_pauses_a_declared_schedule_that_is_not_yet_in_the_database():
    schedule(name="nightly", cron="0 3 * * *")(workflow(name="shop.report")(lambda: None))
    discard("--noinput")
    assert Schedule.objects.get(pk="nightly").paused_at is not None
    assert not Schedule.objects.filter(paused_at=None).exists()


def test_a_dry_run_of_durable_discard_names_the_database_and_changes_nothing():
    echo.enqueue(1)
    output = discard("--dry-run")
    assert connection.settings_dict["NAME"] in output
    assert "1 unfinished run " in output
    assert drain() == 1


def test_durable_discard_requires_noinput_without_an_answer(monkeypatch):
    monkeypatch.setattr(sys, "stdin", StringIO())
    echo.enqueue(1)
    with pytest.raises(CommandError, match="--noinput"):
        discard()
    assert drain() == 1


def test_durable_discard_is_refused_while_any_worker_has_a_lease():
    echo.enqueue(1)
    worker = ExecutorFactory.create(hostname="production")
    with pytest.raises(CommandError, match="production:"):
        discard("--noinput")
    assert WorkflowStatus.objects.exists()
    worker.lease_expires_at = Now() - timedelta(seconds=1)
    worker.save()
    discard("--noinput")
    assert not WorkflowStatus.objects.exists()


@pytest.mark.parametrize(("answer", "worker_starts"), [("yes", False), ("", False), ("yes", True)])
def test_durable_discard_asks_for_confirmation(monkeypatch, capsys, answer, worker_starts):
    class Terminal:
        def readline(self):
            if worker_starts:
                ExecutorFactory.create()
            return f"{answer}\n"

    monkeypatch.setattr(sys, "stdin", Terminal())
    echo.enqueue(1)
    if answer and not worker_starts:
        discard()
        assert drain() == 0
    else:
        with pytest.raises(CommandError, match="nothing was changed"):
            discard()
        assert drain() == 1
    assert connection.settings_dict["NAME"] in capsys.readouterr().err
