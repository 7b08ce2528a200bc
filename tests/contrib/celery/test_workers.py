"""Celery tasks on `run_queues`, with its threads and processes."""

import os
import signal
import subprocess
import sys

import psutil
import pytest
from celery import chord
from celery.exceptions import TaskRevokedError, TimeLimitExceeded
from django.core.management import CommandError, call_command

from django_durable import retrieve
from django_durable.models import Executor
from tests.contrib.celery.project import (
    add,
    calls,
    die_once,
    echo,
    flaky,
    nap,
    ping_own_worker,
    return_in_outage,
    timed,
    total,
)
from tests.support.commands import read_trends
from tests.support.waiting import LONGEST, until
from tests.support.workers import _environment

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]


def test_a_worker_refuses_to_start_until_the_project_has_chosen_a_pool(app):
    app.conf.update(worker_pool=None)
    result = nap.delay(0)
    with pytest.raises(CommandError, match="Set CELERY_WORKER_POOL = 'prefork'"):
        call_command("run_queues", "--burst")
    assert retrieve(result.id).status == "ENQUEUED"


@pytest.mark.parametrize("slots", [1, 2])
def test_a_worker_that_executes_tasks_in_threads_sends_worker_process_init(slots):
    results = [nap.delay(0.3), nap.delay(0.3)]
    call_command("run_queues", "--burst", f"--slots={slots}")
    assert [each.get(LONGEST) for each in results] == [True, True]


@pytest.mark.parametrize(("tasks", "seconds", "retries"), [(200, 0.02, 0), (1, 0.3, 1)])
def test_the_trends_count_the_attempts_of_tasks_but_not_their_waits(app, tasks, seconds, retries):
    app.conf.update(worker_pool="threads")
    results = [timed.delay(seconds, retries) for _ in range(tasks)]
    until(lambda: call_command("run_queues", "--burst") or all(each.ready() for each in results))
    (row,) = read_trends()["jobs"]
    worked = sum(end - begin for begin, end in calls)
    assert row["current"]["runs"] == row["current"]["working_runs"] == row["current"]["wait_runs"] == tasks
    # An attempt includes Celery's own work, and its queries.
    assert worked <= row["current"]["working_total"] < worked + tasks * (1.6 if retries else 0.25)
    assert (row["kept_for"], row["previous"]["runs"]) == (24 * 60 * 60, None)


def test_a_worker_enforces_time_limits_and_terminates_revoked_tasks(start):
    worker = start("--slots=4")
    in_time = nap.apply_async([0], time_limit=LONGEST)
    soft = nap.apply_async([100], soft_time_limit=1, time_limit=LONGEST)
    hard = nap.apply_async([100], time_limit=0.5, link_error=echo.si(3).set(task_id="errback"))
    terminated = nap.apply_async([100], time_limit=100)
    until(lambda: retrieve(terminated.id).status == "PENDING")
    terminated.revoke(terminate=True)
    assert (in_time.get(LONGEST), soft.get(LONGEST)) == (True, "interrupted")
    with pytest.raises(TimeLimitExceeded):
        hard.get(LONGEST)
    with pytest.raises(TaskRevokedError):
        terminated.get(LONGEST)
    assert add.AsyncResult("errback").get(LONGEST) == 3
    assert worker.stop() == 0


def test_time_limits_do_not_fail_a_task_while_an_outage_delays_storing_its_result(start):
    start()
    result = (return_in_outage.s().set(soft_time_limit=2.9, time_limit=3) | echo.s()).delay()
    assert result.get(LONGEST) == "returned"


@pytest.mark.parametrize(("countdown", "state"), [(1, "SUCCESS"), (600, "RETRY")])
def test_a_burst_worker_waits_only_for_a_retry_with_a_short_countdown(monkeypatch, countdown, state):
    monkeypatch.setattr(flaky, "default_retry_delay", countdown)
    result = flaky.delay(1)
    call_command("run_queues", "--burst")
    assert result.state == state


def test_with_preload_child_processes_exit_with_their_parent_and_a_dead_one_is_replaced(start, tmp_path):
    worker = start("--processes=2", "--slots=1", "--preload")
    members = [die_once.s(str(tmp_path), 1), add.s(1, 1), add.s(2, 2).set(time_limit=LONGEST)]
    assert chord(members, total.s()).delay().get(LONGEST) == 7
    worker.says("died with exit code -9; replacing it")
    children = until(lambda: len(found := psutil.Process(worker.pid).children()) == 2 and found)
    assert {tuple(each.cmdline()) for each in children} == {tuple(psutil.Process(worker.pid).cmdline())}
    until(lambda: Executor.objects.filter(pid__in=[each.pid for each in children]).count() == 2)
    os.kill(worker.pid, signal.SIGKILL)
    until(lambda: not worker.backends())


def test_a_worker_started_with_preload_stops_all_its_processes_cleanly_on_a_signal(start):
    worker = start("--processes=2", "--preload")
    until(lambda: Executor.objects.count() == 2)
    assert worker.stop() == 0
    assert (Executor.objects.count(), "Traceback" in worker.lines) == (0, False)


def test_preload_works_with_burst_but_is_rejected_with_reload(start):
    results = [add.delay(number, 1) for number in range(5)]
    assert start("--processes=2", "--preload", "--burst").wait() == 0
    assert [each.result for each in results] == [1, 2, 3, 4, 5]
    with pytest.raises(CommandError, match="--reload"):
        call_command("run_queues", "--preload", "--reload")


def test_a_task_knows_the_name_of_its_worker(start):
    start("--worker-id=mail")
    for options in ({}, {"time_limit": LONGEST}):
        assert ping_own_worker.apply_async(**options).get(LONGEST) == [{"celery@mail": {"ok": "pong"}}]


def run_celery(*arguments, **variables):
    command = [sys.executable, "-m", "celery", "-A", "tests.contrib.celery.project", *arguments]
    variables = _environment(DJANGO_SETTINGS_MODULE="tests.contrib.celery.settings", **variables)
    return subprocess.run(
        command, env=variables, capture_output=True, text=True, timeout=LONGEST, check=False
    )


def test_the_celery_command_sends_a_task_and_shows_its_result():
    task_id = run_celery("call", "add", "--args=[1, 2]").stdout.strip()
    call_command("run_queues", "--burst")
    assert run_celery("result", task_id).stdout == "3\n"


def test_the_celery_command_refuses_a_leftover_broker_url():
    finished = run_celery("call", "add", CELERY_BROKER_URL="memory+socket://")
    assert (finished.returncode, "broker URL" in finished.stderr) == (1, True)
