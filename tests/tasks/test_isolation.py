"""The options of isolated tasks, and how tests run them.

`tests/system/worker_processes` has the tests with a worker.
"""

import os
from datetime import date, timedelta
from unittest import mock

import pytest
from django.tasks import task_backends
from django.tasks.exceptions import InvalidTask

from django_durable import get_event, schedules, step, workflow
from django_durable.exceptions import InvalidOption, SoftTimeout, StepTimeout
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, eager, shift
from tests.support.child_processes import day_after

pytestmark = pytest.mark.django_db


@pytest.fixture
def configure(settings):
    def configure(**options):
        settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "OPTIONS": options}}

    return configure


@pytest.fixture
def jobs(configure):
    configure()
    from tests.testapp import isolated_jobs

    isolated_jobs.calls.clear()
    return isolated_jobs


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"soft_timeout": 5}, "isolated=True"),
        ({"max_memory": 500}, "isolated=True"),
        ({"isolated": "yes"}, "True or False"),
        ({"isolated": True, "timeout": 5, "soft_timeout": 5}, "shorter than its timeout"),
        ({"isolated": True, "soft_timeout": "soon"}, "soft_timeout"),
        ({"isolated": True, "max_memory": "1G"}, "megabytes"),
        ({"isolated": True, "max_memory": 0}, "megabytes"),
    ],
)
def test_invalid_isolation_options_are_rejected_in_the_decorator_and_in_the_settings(
    jobs, configure, options, message
):
    with pytest.raises(InvalidTask, match=message):
        jobs.task(**options)(jobs.get_pid.func)
    configure(**options)
    [problem] = task_backends["default"].check()
    assert (problem.id, message in problem.msg) == ("durable.E021", True)


@pytest.mark.parametrize("delay", [60, timedelta(seconds=60)])
def test_a_task_rejects_the_countdown_option_and_a_non_datetime_run_after_option(jobs, delay):
    with pytest.raises(TypeError, match="did you mean 'run_after'"):
        jobs.get_pid.using(countdown=delay)
    with pytest.raises(InvalidTask, match="must be a datetime"):
        jobs.get_pid.using(run_after=delay)


def test_the_run_of_an_isolated_task_stores_no_timeout(jobs, configure):
    configure(isolated=True, timeout=300, soft_timeout=270, max_memory=500)
    tasks = jobs.get_pid, jobs.get_pid.using(timeout=60), jobs.get_pid.using(isolated=False, timeout=30)
    runs = [WorkflowStatus.objects.get(pk=each.enqueue().id) for each in tasks]
    assert [run.timeout for run in runs] == [None, None, timedelta(seconds=30)]


@pytest.mark.parametrize(("defaults", "status"), [({"isolated": True}, "SUCCESSFUL"), ({}, "FAILED")])
def test_a_task_that_opts_out_of_isolation_does_not_inherit_the_isolation_timeout(
    jobs, configure, defaults, status
):
    configure(timeout=300, **defaults)
    result = jobs.fail_once.using(isolated=False).enqueue()
    drain()
    shift(timedelta(hours=2))
    drain()
    result.refresh()
    assert result.status == status


def test_a_scheduled_isolated_task_cannot_override_its_timeout(jobs):
    schedules.set("hourly", jobs.describe, cron="0 * * * *")
    assert schedules.run_now("hourly").record.timeout is None
    with pytest.raises(InvalidOption, match="decorator"):
        schedules.set("quick", jobs.describe.using(timeout=5), cron="0 * * * *")


def test_drain_runs_an_isolated_task_in_the_transaction_of_the_test(jobs):
    result = jobs.describe.enqueue()
    drain()
    result.refresh()
    assert (result.return_value[0], jobs.calls) == (os.getpid(), ["describe"])


@pytest.mark.django_db(transaction=True)
def test_drain_runs_an_isolated_task_in_process_even_if_the_test_commits(jobs):
    result = jobs.describe.enqueue()
    drain()
    result.refresh()
    assert (result.return_value[0], jobs.calls) == (os.getpid(), ["describe"])


@pytest.mark.django_db(transaction=True)
def test_drain_runs_tasks_in_process_even_if_isolation_is_the_project_default(jobs, configure):
    configure(isolated=True)
    result = jobs.get_pid.enqueue()
    drain()
    assert jobs.get_pid.get_result(result.id).return_value == os.getpid()


@pytest.mark.django_db(transaction=True)
def test_eager_mode_runs_isolated_tasks_and_steps_in_the_process_of_the_test(jobs):
    @workflow
    def body():
        return day_after(date(2026, 2, 28))

    with eager():
        result, run = jobs.describe.enqueue(), body.enqueue()
    assert jobs.describe.get_result(result.id).return_value[0] == run.result()[0] == os.getpid()


def test_eager_mode_retries_a_task_that_raises_soft_timeout(jobs):
    with mock.patch.object(jobs, "time") as time, eager():
        time.sleep.side_effect = SoftTimeout
        result = jobs.hang_once.enqueue()
    assert result.return_value == ["django_durable.exceptions.StepTimeout"]


@step(isolated=True, soft_timeout=5)
def reach_soft_timeout():
    raise SoftTimeout


@pytest.mark.django_db(transaction=True)
def test_eager_mode_converts_a_steps_soft_timeout_exception_to_step_timeout():
    @workflow
    def body():
        try:
            reach_soft_timeout()
        except StepTimeout:
            return "timed out"

    with eager():
        assert body.enqueue().result() == "timed out"


def test_an_isolated_task_reports_progress(jobs):
    results = jobs.report.enqueue(), jobs.report_async.enqueue()
    drain(raise_errors=True)
    assert [get_event(result.id, "progress") for result in results] == ["half", "half"]
