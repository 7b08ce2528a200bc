"""The option `keep`, which gives the successful runs of one workflow or task their own retention period."""

import time
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.db.models.functions import Now

from django_durable import schedules, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import WorkflowStatus
from django_durable.worker.maintenance import retention
from django_durable.worker.maintenance.retention import Pruner
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db

HOUR, DAY, YEAR = timedelta(hours=1), timedelta(days=1), timedelta(days=365)
A_WEEK = {"SUCCESS": 7 * 86_400.0, "ERROR": 7 * 86_400.0}


def finish_ago(age, *runs):
    WorkflowStatus.objects.filter(pk__in=[run.id for run in runs]).update(completed_at=Now() - age)


def stored():
    return set(WorkflowStatus.objects.values_list("id", flat=True))


@pytest.mark.parametrize("periods", [{}, A_WEEK], ids=["without RETENTION", "with RETENTION"])
def test_the_keep_option_sets_the_retention_period_of_each_run(drain, periods):
    @workflow(keep=HOUR)
    def poll():
        pass

    old, young, long = poll.enqueue(), poll.enqueue(), poll.using(keep=YEAR).enqueue()
    many = poll.using(keep=DAY).enqueue_many([((), {})] * 3)
    ordinary = poll.using(keep=None).enqueue()
    drain()
    finish_ago(2 * HOUR, old, ordinary)
    finish_ago(30 * DAY, long, *many)
    pruner = Pruner("default", periods, batch=2)
    while pruner.run_once().is_cut_short:
        pass
    assert stored() == {young.id, long.id, ordinary.id}


def test_the_keep_option_applies_to_a_successful_failure_handler_but_not_to_the_failed_run(drain):
    @workflow(keep=HOUR)
    def notify(run):
        pass

    @workflow(keep=HOUR, on_failure=notify)
    def broken():
        raise ValueError

    run = broken.enqueue()
    drain()
    finish_ago(DAY, run, *run.follow_ups())
    Pruner("default", A_WEEK).run_once()
    assert stored() == {run.id}
    finish_ago(8 * DAY, run)
    Pruner("default", A_WEEK).run_once()
    assert stored() == set()


def test_a_child_is_kept_past_its_retention_while_its_parent_may_need_it(drain):
    @workflow
    def parent():
        echo.using(keep=HOUR)(1)
        raise ValueError

    parent.enqueue()
    drain()
    finish_ago(DAY, *WorkflowStatus.objects.all())
    assert not Pruner("default", {}).run_once().runs.total()


def test_a_task_accepts_the_keep_option(drain, settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "OPTIONS": {"keep": DAY}}}
    from tests.tasks.typed_jobs import echo as task

    short, default = task.using(keep=HOUR).enqueue(1), task.enqueue(1)
    drain()
    finish_ago(2 * HOUR, short, default)
    Pruner("default", {}).run_once()
    assert stored() == {default.id}
    finish_ago(2 * DAY, default)
    Pruner("default", {}).run_once()
    assert stored() == set()


def test_scheduled_runs_and_forks_inherit_the_keep_option(drain):
    @workflow(schedulable=True)
    def poll():
        pass

    schedules.set("poll", poll.using(keep=HOUR), every=60)
    run = schedules.run_now("poll")
    drain()
    fork = run.fork()
    drain()
    finish_ago(DAY, run, fork)
    assert Pruner("default", {}).run_once().runs.total() == 2


def test_pruning_rescans_old_retained_runs_only_periodically(drain, monkeypatch):
    long, behind = echo.using(keep=YEAR).enqueue(1), echo.enqueue(1)
    drain()
    finish_ago(100 * DAY, long)
    pruner = Pruner("default", {"SUCCESS": 3600.0})
    monkeypatch.setattr(retention, "BATCH", 1)
    pruner.run_once()
    ahead = echo.enqueue(1)
    drain()
    finish_ago(100 * DAY, behind)
    finish_ago(HOUR, ahead)
    pruner.run_once()
    assert stored() == {long.id, behind.id}

    later = time.monotonic() + retention.FULL_PASS_INTERVAL
    monkeypatch.setattr(time, "monotonic", lambda: later)
    pruner.run_once()
    assert stored() == {long.id}


def test_durable_prune_respects_the_keep_option(drain):
    short, long, ordinary = (echo.using(keep=keep).enqueue(1) for keep in (HOUR, YEAR, None))
    drain()
    finish_ago(30 * DAY, short, long, ordinary)

    def prune(*options):
        call_command("durable_prune", "--noinput", *options, stdout=(output := StringIO()))
        return [int(line.split()[0]) for line in output.getvalue().splitlines()]

    assert prune("--older-than", "1d", "--status", "ERROR") == [0, 0]
    assert prune() == [1, 0, 1]
    assert stored() == {long.id, ordinary.id}
    assert prune("--older-than", "1d", "--status", "SUCCESS") == [1, 0, 1]
    assert stored() == {long.id}


def test_the_admin_and_the_command_show_the_retention_period(admin_client):
    for keep in (36 * HOUR, None):
        run, output = echo.using(keep=keep).enqueue(1), StringIO()
        call_command("durable_runs", "show", run.id, stdout=output)
        html = admin_client.get(f"/admin/durable/workflowstatus/{run.id}/change/").text
        assert ("1 d 12 h" in html) == ("1 d 12 h" in output.getvalue()) == bool(keep)


@pytest.mark.parametrize("keep", [timedelta(seconds=59), 0, 90, 3600.0, -1, "30", True])
def test_a_keep_option_below_a_minute_or_of_the_wrong_type_is_rejected(keep):
    with pytest.raises(InvalidOption, match="keep"):
        workflow(keep=keep)
    with pytest.raises(InvalidOption, match="keep"):
        echo.using(keep=keep)
