"""Isolated tasks in a real worker. Each test covers many tasks, because a fork server is slow to start."""

import os
import signal

import pytest
from django.db import connection, transaction
from django.utils import translation

from django_durable import retrieve
from tests.support.child_processes import is_running
from tests.support.waiting import until
from tests.testapp.models import Customer, Ledger, Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp import isolated_jobs

    return isolated_jobs


def wait_for(result):
    until(lambda: result.refresh() or result.is_finished, 90)
    return result


def get_errors(result):
    return [error.exception_class.__name__ for error in wait_for(result).errors]


def get_writes(result):
    return list(Ledger.objects.filter(run_id=result.id).order_by("id").values_list("step", flat=True))


def count_sleeping_queries():
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep' "
            "AND datname = current_database()"
        )
        return cursor.fetchone()[0]


def test_an_isolated_task_stops_at_its_time_or_memory_limit_and_can_clean_up_after_a_soft_timeout(
    start, jobs
):
    in_transaction, in_autocommit = jobs.clean_up.enqueue(True), jobs.clean_up.enqueue(False)
    in_coroutine, stubborn = jobs.clean_up_async.enqueue(), jobs.ignore_soft_timeout.enqueue()
    retried = jobs.hang_once.using(timeout=3).enqueue()
    small, large = jobs.allocate.enqueue(10), jobs.allocate.enqueue(500)
    start("--slots", "2", DURABLE_LEASE="30")

    for result in (in_transaction, in_autocommit, in_coroutine, stubborn):
        assert get_errors(result) == ["StepTimeout"]
    assert get_writes(in_transaction) == get_writes(in_coroutine) == ["cleanup"]
    assert get_writes(in_autocommit) == ["work", "cleanup"]
    assert "query_for_a_minute" in in_transaction.errors[0].traceback
    assert wait_for(retried).return_value == ["django_durable.exceptions.StepTimeout"]
    assert (get_errors(small), get_errors(large)) == ([], ["StepOutOfMemory"])


def test_an_isolated_task_has_the_same_context_and_outcomes_as_an_ordinary_task(start, jobs):
    with translation.override("de"):
        described = jobs.describe.enqueue()
    plain, isolated = jobs.get_pid.enqueue(), jobs.get_pid.using(isolated=True).enqueue()
    ended = {how: jobs.end.enqueue(how) for how in ("fail", "unstorable", "exit", "sleep", "snooze")}
    kept, deleted = Customer.objects.create(), Customer.objects.create()
    readers = [(each.enqueue(kept), each.enqueue(deleted)) for each in (jobs.read_key, jobs.aread_key)]
    deleted.delete()
    worker = start("--slots", "2", DURABLE_LEASE="30")

    pid, *context = wait_for(described).return_value
    assert context == [described.id, 1, "de", True]
    assert wait_for(plain).return_value == worker.pid != wait_for(isolated).return_value
    assert get_errors(ended["fail"]) == ["Fail"]
    assert get_errors(ended["unstorable"]) == ["TypeError"]
    assert get_errors(ended["exit"]) == ["StepProcessDied"] * 2
    assert get_errors(ended["sleep"]) == ["NeedsWorkflow"]
    assert "@workflow" in ended["sleep"].errors[0].traceback
    for found, lost in readers:
        assert (wait_for(found).return_value, get_errors(lost)) == (str(kept.pk), ["ReferenceLost"])
    until(lambda: retrieve(ended["snooze"].id).status == "DELAYED")
    assert retrieve(ended["snooze"].id).record.attempt == 0
    signals = Probe.objects.filter(run_id="signals", pid=pid).order_by("id")
    assert [probe.step for probe in signals] == ["started", "stopping"]


def test_a_cancel_kills_an_isolated_task_its_subprocesses_and_its_query(start, jobs):
    result = jobs.hold_transaction.enqueue()
    start("--slots", "1", DURABLE_LEASE="30")
    until(count_sleeping_queries, 90)
    probe = Probe.objects.get(run_id=result.id)

    # The task's transaction must not have locked the run. The worker does so briefly, to store the progress.
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL lock_timeout = '20s'")
        cursor.execute("SELECT 1 FROM durable_workflow_status FOR NO KEY UPDATE")
    assert count_sleeping_queries() == 1
    retrieve(result.id).cancel()
    until(lambda: not (is_running(probe.pid) or is_running(probe.step) or count_sleeping_queries()))
    assert (get_errors(result), get_writes(result)) == (["WorkflowCancelled"], [])
    assert wait_for(jobs.get_pid.enqueue()).status == "SUCCESSFUL"


def test_sigterm_to_a_worker_and_its_subprocesses_requeues_the_task_without_using_an_attempt(
    start, jobs, tmp_path
):
    result = jobs.convert.enqueue(str(tmp_path / "done"))
    worker, probes = start(DURABLE_LEASE="30"), Probe.objects.filter(run_id=result.id)
    until(probes.exists, 90)
    for pid in (worker.pid, probes.get().pid, *probes.get().step.split()):
        os.kill(int(pid), signal.SIGTERM)
    until(lambda: not is_running(worker.pid))
    assert (retrieve(result.id).record.attempt, probes.count()) == (0, 1)
    (tmp_path / "done").touch()
    start(DURABLE_LEASE="30")
    assert (get_errors(result), result.status) == ([], "SUCCESSFUL")


def test_isolated_tasks_reuse_one_process_which_exits_when_the_worker_is_killed(start, jobs):
    worker = start("--slots=1")
    results = [jobs.get_reused_pid.enqueue(), jobs.get_reused_pid.using(timeout=60).enqueue()]
    (pid,) = {wait_for(result).return_value for result in results}
    for result in [jobs.count_loops.enqueue(), jobs.count_loops.enqueue()]:
        assert wait_for(result).return_value == [1, result.id]
    assert pid != worker.pid
    assert is_running(pid)
    worker.send(signal.SIGKILL)
    until(lambda: not is_running(pid))
