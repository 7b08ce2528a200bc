"""What becomes of a Django task when its worker is killed or stopped."""

import signal
from typing import Any

import pytest
from django.db.models.functions import Now

from django_durable import control, retrieve
from django_durable.exceptions import StepProcessDied, StepTimeout, TaskInterrupted
from django_durable.inspection.history import Timeline
from django_durable.models import WorkflowStatus
from tests.support.waiting import until
from tests.support.workers import hits, open_gate
from tests.testapp.models import Probe

pytestmark = pytest.mark.slow


def test_the_task_of_a_killed_worker_starts_again_at_its_first_line(start: Any, settings: Any) -> None:
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.jobs import pass_gate_by_steps

    result = pass_gate_by_steps.enqueue("shared")
    victim = start()
    until(lambda: Probe.objects.filter(run_id=result.id, ev="enter").exists())
    victim.kill()
    result.refresh()
    assert result.status == "RUNNING"

    open_gate("shared")
    start()
    until(lambda: result.refresh() or result.is_finished)
    assert result.return_value == ["before", "shared", "behind"]
    assert hits() == {(result.id, "before"): 2, (result.id, "behind"): 1}


@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGTERM])
def test_an_interrupted_task_starts_again_visibly_unless_it_has_at_most_once(start, settings, how):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.jobs import wait_at_gate, wait_at_gate_once

    def enqueue(task):
        return [retrieve(task.using(isolated=each).enqueue("shared").id) for each in (False, True)]

    ordinary, once = enqueue(wait_at_gate), enqueue(wait_at_gate_once)
    victim = start("--slots=4", "--shutdown-timeout=0.1")
    until(lambda: Probe.objects.filter(ev="enter").count() == 4)
    unstarted = enqueue(wait_at_gate_once)
    victim.send(how)
    victim.wait()
    victim.kill()

    open_gate("shared")
    successor = start()
    assert [run.result(timeout=60) for run in ordinary + unstarted] == [True, True, None, None]
    for run in once:
        with pytest.raises(TaskInterrupted):
            run.result(timeout=60)
    assert [Probe.hits(run.id, "gate", "enter") for run in ordinary + once + unstarted] == [2, 2, 1, 1, 1, 1]
    assert {run.id for run in control.list_workflows(was_interrupted=True)} == {
        run.id for run in ordinary + once
    }
    for run in once:  # The page shows when the task's code began, not when a worker refused to repeat it.
        row = WorkflowStatus.objects.annotate(clock=Now()).get(pk=run.id)
        assert Timeline(row, "default").first_start < Probe.objects.get(run_id=run.id, ev="enter").at
    assert successor.lines.count("starts again") == 2


def test_an_isolated_task_with_at_most_once_is_retried_only_after_its_own_errors(start, settings, tmp_path):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.isolated_jobs import start_once

    errors = {"dies": StepProcessDied, "hangs": StepTimeout, "raises": ConnectionError}
    timeouts = {"dies": 60, "hangs": 3, "raises": 60}
    results = [
        start_once.using(timeout=timeouts[each]).enqueue(str(tmp_path / each), each) for each in errors
    ]
    start()
    for result, error in zip(results, errors.values(), strict=True):
        with pytest.raises(error):
            retrieve(result.id).result(timeout=60)
    assert [len((tmp_path / each).read_text()) for each in errors] == [1, 1, 3]


def test_a_stop_signal_that_misses_the_worker_interrupts_an_isolated_task_or_step(start, settings, tmp_path):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.isolated_jobs import signalled, signalled_in_step, signalled_once

    tasks = [signalled, signalled_once, signalled_in_step]
    ordinary, *once = (retrieve(each.enqueue(str(tmp_path / each.name)).id) for each in tasks)
    start()
    assert ordinary.result(timeout=60) is True
    for run in once:
        with pytest.raises(TaskInterrupted):
            run.result(timeout=60)
    assert [len((tmp_path / each.name).read_text()) for each in tasks] == [2, 1, 1]
