"""A run that keeps killing its worker is named as a suspect, and is quarantined early."""

from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.db.models.functions import Now
from django.urls import reverse

from django_durable import Status, control, step, workflow
from django_durable.core.states import PARKED
from django_durable.health import problems
from django_durable.models import Executor, WorkflowStatus
from django_durable.testing import crash_at, drain
from django_durable.worker.maintenance.recovery import Recovery
from tests.admin.runs import claim
from tests.factories import ExecutorFactory
from tests.support.crashes import die
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@step
def load(number=0):
    return number


@workflow(name="test.quarantine.export")
def export():
    return load()


def lose_worker(*runs, **fields):
    """Let a worker claim these runs, and let its lease expire."""
    worker = ExecutorFactory.create()
    for run in runs:
        claim(run.record, worker.id)
    Executor.objects.filter(pk=worker.pk).update(lease_expires_at=Now() - timedelta(seconds=1), **fields)


def crash(*runs, times=1, batch=200, **fields):
    for _ in range(times):
        lose_worker(*runs, **fields)
        Recovery("default", 30, batch).run_once()


def output(*arguments):
    text = StringIO()
    call_command(*arguments, stdout=text)
    return text.getvalue()


def test_a_run_is_quarantined_after_three_crashes_as_the_only_suspect():
    culprit, innocent = echo.enqueue(1), echo.enqueue(2)
    crash(culprit, innocent, times=6)
    crash(culprit, times=2)
    assert culprit.status == Status.ENQUEUED
    crash(culprit)
    assert (culprit.status, innocent.status) == (PARKED, Status.ENQUEUED)
    assert "Lost its worker 9 times" in output("durable_runs", "show", culprit.id)


def test_drain_quarantines_each_run_that_keeps_crashing():
    runs = [export.enqueue(), export.enqueue()]
    with crash_at(load, times=100) as hits:
        drain()
    assert [run.status for run in runs] == [PARKED, PARKED]
    assert hits.count == 18


def test_a_project_that_sets_the_limit_gets_that_many_recoveries(settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 100}
    run = export.enqueue()
    with crash_at(load, times=12):
        drain()
    assert run.status == Status.SUCCESS


@pytest.mark.parametrize(("crashes_per_step", "status"), [(2, Status.SUCCESS), (3, PARKED)])
def test_recording_a_step_resets_the_evidence(crashes_per_step, status):
    crashes = [crashes_per_step] * 6

    @step
    def part(number):
        if crashes[number]:
            crashes[number] -= 1
            die()

    @workflow(name="test.quarantine.parts")
    def parts():
        for number in range(len(crashes)):
            part(number)

    run = parts.enqueue()
    drain()
    assert run.status == status


@pytest.mark.parametrize("restart", [control.resume, lambda ids: control.rewind(ids, to_step=1)])
def test_a_quarantined_run_gets_a_fresh_start(restart):
    run = export.enqueue()
    crash(run, times=9)
    restart([run.id])
    assert run.id not in output("durable_status")
    crash(run, times=8)
    assert run.status == Status.ENQUEUED
    crash(run)
    assert run.status == PARKED


@pytest.mark.parametrize("batch", [1, 200])
def test_a_suspect_is_not_blamed_for_new_runs_that_kill_its_workers(batch):
    innocent = echo.using(id="z").enqueue(0)
    crash(innocent, times=6)
    for number in range(4):
        culprit = echo.enqueue(number)
        crash(innocent, culprit, times=2, batch=batch)  # Then it is a suspect, and is kept apart.
        culprit.cancel()
    assert innocent.status == Status.ENQUEUED


def test_bystanders_that_crash_only_once_do_not_protect_the_culprit():
    culprit = echo.enqueue(0)
    crash(culprit, times=6)
    for number in range(3):
        crash(culprit, echo.enqueue(number))
    assert culprit.status == PARKED


def test_a_crash_counts_once_the_other_suspect_has_succeeded():
    culprit, innocent = echo.enqueue(0), echo.enqueue(1)
    crash(culprit, times=6)
    crash(culprit, innocent, times=2)
    lose_worker(culprit)
    drain()
    assert innocent.status == Status.SUCCESS
    Recovery("default", 30).run_once()
    assert culprit.status == PARKED


def test_a_worker_that_fell_silent_before_the_database_started_does_not_count():
    run = echo.enqueue(0)
    crash(run, times=8)
    crash(run, times=3, heartbeat_at=Now() - timedelta(days=3650))
    assert run.status == Status.ENQUEUED
    crash(run)
    assert run.status == PARKED


@pytest.mark.parametrize("junk", [5, "text", {"a": 1}, [5, {"event": []}, {"evidence": 5}]])
def test_the_arbitrary_json_of_an_imported_run_does_not_break_recovery(junk):
    run = echo.enqueue(0)
    WorkflowStatus.objects.update(claims=6, activity=junk, headers={"excused": junk})
    crash(run, times=3)
    assert run.status == PARKED


@pytest.mark.parametrize("state", ["queued", "running", "delayed", "on a dead worker"])
def test_a_suspect_is_named_until_it_has_succeeded(admin_client, state):
    ahead = echo.using(priority=5).enqueue(0)
    run = echo.enqueue(1)
    page = reverse("admin:durable_workflowstatus_change", args=[run.id])
    crash(run, ahead)
    assert run.id not in output("durable_status")
    assert "Suspected" not in admin_client.get(page).text
    assert "Lost its worker 1 time." in output("durable_runs", "show", run.id)

    if state == "on a dead worker":
        lose_worker(run)
    else:
        crash(run)
    if state == "running":
        claim(run.record, ExecutorFactory.create().id)
    elif state == "delayed":
        position = {"line": None, "group_line": None, "enqueued_xid": None}
        WorkflowStatus.objects.filter(pk=run.id).update(status=Status.DELAYED, delay_until=Now(), **position)
    status = output("durable_status")
    assert f"'{run.id}' ({echo.name}) has lost its worker 2 times" in status
    assert ahead.id not in status
    assert "Suspected" in admin_client.get(page).text
    assert "2 times, and is suspected" in output("durable_runs", "show", run.id)

    Executor.objects.update(lease_expires_at=Now() - timedelta(seconds=1))
    Recovery("default", 30).run_once()
    drain()
    assert run.status == Status.SUCCESS
    assert run.id not in output("durable_status")
    assert "Suspected" not in admin_client.get(page).text


def test_the_deep_health_check_fails_once_a_run_has_crashed_as_the_only_suspect():
    ExecutorFactory.create()
    run = echo.enqueue(0)
    crash(run, times=6)
    assert not problems(deep=True)
    crash(run)
    assert not problems()
    assert run.id in str(problems(deep=True))
