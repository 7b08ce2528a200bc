"""What happens to the jobs that a task has enqueued when that task is retried."""

from __future__ import annotations

from itertools import count

import pytest

from django_durable import control, send
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.testing import drain, shift
from django_durable.testing.draining import EndlessDrain
from tests.tasks.delivery import deliver, done

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")
pytestmark = pytest.mark.django_db


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import jobs

    done.clear()
    jobs.clock = count()
    return jobs


@pytest.mark.parametrize("how", ["enqueue", "enqueue_many", "aenqueue", "by_id"])
@pytest.mark.parametrize(
    ("attempts", "expected"),
    [
        (["abc", "abcd"], "abcd"),
        (["abc", "de"], "abcde"),
        (["abc", "cdb", "edcba"], "abcde"),
        (["aab", "baaa"], "aaab"),
    ],
)
def test_jobs_enqueued_across_the_attempts_of_a_task_each_run_once(jobs, caplog, how, attempts, expected):
    task = jobs.hand_out_async if how == "aenqueue" else jobs.hand_out
    result = task.enqueue(attempts, how)
    drain()
    result.refresh()
    assert result.status == "SUCCESSFUL"
    assert sorted(done) == sorted(set(expected) if how == "by_id" else expected)
    assert not [record for record in caplog.records if record.name == "django_durable.bodies"]


@pytest.mark.parametrize("how", ["enqueue", "enqueue_many", "by_id"])
def test_a_retried_task_does_not_repeat_enqueues_that_were_recorded_without_argument_hashes(jobs, how):
    jobs.hand_out.enqueue(["abc", "cde"], how)
    with pytest.raises(EndlessDrain):
        drain(most=0)  # stops after the first attempt
    assert StepOutput.objects.update(fingerprints=None)
    drain()
    assert sorted(done) == list("abcde")


def test_a_retried_task_can_enqueue_a_new_job_at_the_step_where_its_enqueue_was_rejected(jobs):
    deliver.using(id="taken").enqueue("first")
    jobs.hand_out.enqueue([["taken"], ["free"]], "unless_taken")
    drain()
    assert sorted(done) == ["first", "free"]


def test_a_woken_task_does_not_repeat_an_earlier_enqueue_and_warns_if_its_arguments_changed(jobs, caplog):
    result = jobs.ask.enqueue()
    drain()
    send(result.id, "yes")
    drain()
    result.refresh()
    assert (result.return_value, done) == (["yes", 0], [0])
    assert "other arguments" in caplog.text


def test_a_task_that_waited_and_then_failed_can_enqueue_a_new_job_when_retried_manually(jobs):
    result = jobs.hand_out_once.enqueue(waits=True)
    drain()
    shift(61)
    drain()
    control.retry(result.id)
    drain()
    assert done == [0, 2]  # the execution that woke returned the recorded job


def test_a_task_started_before_an_upgrade_can_enqueue_a_different_job_when_retried(jobs):
    result = jobs.hand_out_once.enqueue(waits=False)
    drain()
    assert StepOutput.objects.update(fingerprints=None)
    control.retry(result.id)  # like a deploy, it leaves no trace in the run's counters
    drain()
    assert done == [0, 1]


@pytest.mark.parametrize("what", ["message", "time", "child"])
def test_a_task_suspended_before_an_upgrade_does_not_repeat_its_enqueue_when_it_wakes(jobs, what):
    result = jobs.wait_for.enqueue(what)
    drain()
    assert StepOutput.objects.update(fingerprints=None)
    if what == "message":
        send(result.id, "yes")
    shift(61)
    drain()
    result.refresh()
    assert (result.status, done) == ("SUCCESSFUL", [0])


def test_a_retried_task_reuses_the_recorded_result_of_a_job_instead_of_enqueueing_it_again(jobs):
    result = jobs.wait_then_fail.enqueue()
    drain()
    result.refresh()
    assert (result.return_value, done) == (0, [0])


def test_enqueueing_a_new_job_in_a_retry_does_not_change_the_idempotency_key_of_a_later_step(jobs):
    jobs.enqueue_then_charge.enqueue()
    drain()
    keys = [each for each in done if isinstance(each, str)]
    assert len(keys) == 2
    assert keys[0] == keys[1]


def test_a_replay_of_a_task_enqueues_nothing(jobs):
    result = jobs.enqueue_then_charge.enqueue()
    drain()
    before = WorkflowStatus.objects.count()
    assert control.replay(result.id).fits
    assert WorkflowStatus.objects.count() == before


@pytest.mark.parametrize("how", ["enqueue", "enqueue_many", "debounce"])
@pytest.mark.parametrize("name", ["save", "save_async"])
def test_an_enqueue_inside_atomic_is_part_of_the_transaction(jobs, name, how):
    result = getattr(jobs, name).enqueue(how)
    drain()
    result.refresh()
    assert result.status == "SUCCESSFUL"
    (run,) = WorkflowStatus.objects.filter(name=deliver.name)
    assert "committed" in run.input


def test_unique_tasks_match_however_their_arguments_are_passed(jobs):
    first = jobs.bill.enqueue(7)
    same = [jobs.bill.enqueue(account=7), jobs.bill.enqueue(7, 1), jobs.bill.enqueue(times=1, account=7)]
    others = [jobs.bill.enqueue(8), jobs.bill.enqueue(7, 2), jobs.bill.enqueue(7, True)]
    assert {result.id for result in same} == {first.id}
    assert len({result.id for result in [first, *others]}) == 4
    drain()
    assert jobs.bill.enqueue(account=7).id != first.id


def test_a_unique_call_keeps_the_deduplication_id_that_earlier_releases_compute(jobs):
    result = jobs.bill.enqueue(account=7)
    runs = WorkflowStatus.objects.filter(pk=result.id)
    assert runs.get().deduplication_id == '["tests.tasks.jobs.bill", [], {"account": 7}]'
    runs.update(headers={"task": {"backend": "default", "run_after": None}})
    assert jobs.bill.enqueue(account=7).id == result.id
