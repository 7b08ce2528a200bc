"""A task with at_most_once=True fails after an interruption, instead of starting again."""

import asyncio
import threading
from functools import partial
from io import StringIO

import pytest
from asgiref.sync import sync_to_async
from django.tasks import task_backends
from django.tasks.signals import task_started

from django_durable import (
    Status,
    aretrieve,
    control,
    gather,
    step,
    workflow,
)
from django_durable.exceptions import Fail, Snooze, TaskInterrupted, TransitionRefused
from django_durable.models import Queue
from django_durable.runs.ownership import Witnesses
from django_durable.testing import advance, drain
from django_durable.testing.draining import EndlessDrain
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.maintenance.timers import enqueue_delayed
from django_durable.worker.pool.slots import Slots
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.admin.forms import open_form
from tests.support.commands import command
from tests.support.crashes import die, lose_connection
from tests.support.waiting import until

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
commits = pytest.mark.django_db(transaction=True)

BACKEND = "django_durable.tasks.DurableBackend"
DAY = 86_400
RUNS = "/admin/durable/workflowstatus/"


class Work:
    """A task's function that counts its starts, and meets one of `disturbances` in each of the first ones."""

    def __init__(self, *disturbances):
        self.disturbances = list(disturbances)
        self.starts = 0

    def __call__(self, *_):
        self.starts += 1
        if self.disturbances:
            self.disturbances.pop(0)()
        return "done"

    async def acall(self, *_):
        return await sync_to_async(self)()


def raises(error):
    def disturb():
        raise error

    return disturb


@pytest.fixture
def worker(transactional_db):
    worker = BackgroundWorker(slots=2, poll_interval=0.05, no_scheduler=True)
    yield worker
    worker.stop()


@commits
@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("disturb", [die, lose_connection])
def test_an_interrupted_task_fails_despite_its_attempts_and_calls_its_handler(enqueue_as, disturb, is_async):
    work = Work(disturb)
    run = enqueue_as("once", work.acall if is_async else work)
    advance(DAY)
    with pytest.raises(TaskInterrupted, match="already done"):
        run.result(timeout=0)
    assert work.starts == 1
    assert [each.result_now for each in run.follow_ups()] == [run.id]
    assert [each.id for each in control.list_workflows(error="TaskInterrupted", was_interrupted=True)] == [
        run.id
    ]


@commits
def test_the_error_after_an_outage_shows_the_query_that_failed(enqueue_as, caplog):
    run = enqueue_as("once", Work(lose_connection))
    drain()
    assert "pg_terminate_backend" in command("show", run.id)
    assert "Retrying" not in caplog.text


@pytest.mark.parametrize("restart", [control.retry, partial(control.rewind, to_step=1), control.fork])
def test_a_command_starts_an_interrupted_task_once_more(enqueue_as, restart):
    work = Work(die, die)
    run = enqueue_as("once", work)
    drain()
    restart(run)
    drain()
    assert (work.starts, control.counts(name=run.record.name).keys()) == (2, {Status.FAILED})
    restart(run)
    drain()
    assert (work.starts, control.counts(name=run.record.name)[Status.SUCCEEDED]) == (3, 1)


def interrupt(enqueue_as):
    run = enqueue_as("once", work := Work(die))
    drain()
    return run, work


def fail_once(enqueue_as):
    run = enqueue_as("once", work := Work(raises(ValueError())))
    drain()
    return run, work


def cancel_while_running(enqueue_as):
    run = enqueue_as("once", work := Work(lambda: run.cancel()))
    drain()
    return run, work


@pytest.mark.parametrize(("name", "stop"), [("retry", interrupt), ("retry_now", fail_once)])
def test_the_admin_warns_that_a_task_starts_again_and_then_starts_it(admin_client, enqueue_as, name, stop):
    run, work = stop(enqueue_as)
    question = f"{RUNS}ask/{name}/?{'interrupted=1' if stop is interrupt else 'queue=default'}"
    assert "first line" in admin_client.get(question).text
    admin_client.post(question)
    drain()
    assert (run.status, work.starts) == (Status.SUCCEEDED, 2)


class TestNaming:
    @pytest.mark.parametrize(
        ("verb", "stop"),
        [("retry", interrupt), ("resume", cancel_while_running), ("rewind", interrupt), ("fork", interrupt)],
    )
    def test_filters_and_selections_skip_it_and_say_so(self, admin_client, enqueue_as, verb, stop):
        run, work = stop(enqueue_as)
        by_command = command(verb, f"--name={run.record.name}", *["--to-step=1"] * (verb == "rewind"))
        question = f"{RUNS}ask/{verb}/?name={run.record.name}"
        pages = [admin_client.get(question), admin_client.post(question, {"from_step": 1}, follow=True)]
        if verb in ("retry", "resume"):
            selected = {"action": verb, "_selected_action": [run.id]}
            pages.append(admin_client.post(RUNS, selected, follow=True))
        with pytest.raises(TransitionRefused, match="name it by its id"):
            getattr(control, verb)(control.list_workflows(name=run.record.name))
        drain()
        assert work.starts == 1
        assert all("1 interrupted" in text for text in [by_command, *(page.text for page in pages)])

    def test_a_listing_retries_only_the_tasks_that_raised_their_own_error(self, enqueue_as, caplog):
        cut_off, _work = interrupt(enqueue_as)
        raised = enqueue_as("once", Work(raises(Fail("declined"))))
        drain()
        assert control.retry(control.list_workflows(status="failed")) == [raised.id]
        assert f"not restarted, such as {cut_off.id!r}" in caplog.text

    @pytest.mark.parametrize(
        "retry",
        [
            lambda run: command("retry", run.id),
            lambda run: command("retry", run.id, "another"),
            lambda run: command("retry", "--interrupted"),
            lambda run: control.retry(control.list_workflows(was_interrupted=True)),
        ],
    )
    def test_its_id_or_the_filter_for_interrupted_runs_names_it(self, enqueue_as, retry):
        run, work = interrupt(enqueue_as)
        retry(run)
        drain()
        assert (run.status, work.starts) == (Status.SUCCEEDED, 2)

    def test_the_filter_also_finds_a_task_that_was_cancelled_after_it_had_begun(self, enqueue_as):
        run, _work = cancel_while_running(enqueue_as)
        fail_once(enqueue_as)[0].cancel()
        assert control.resume(control.list_workflows(was_interrupted=True)) == [run.id]

    @pytest.mark.parametrize(("filters", "starts"), [("status=ERROR", 1), ("interrupted=1", 2)])
    def test_a_change_in_the_background_has_the_same_rule(
        self, admin_client, enqueue_as, monkeypatch, filters, starts
    ):
        monkeypatch.setattr("django_durable.admin.runs.bulk.AT_ONCE", 0)
        _run, work = interrupt(enqueue_as)
        admin_client.post(f"{RUNS}ask/retry/?{filters}")
        drain()
        assert work.starts == starts

    @pytest.mark.parametrize(("verb", "stop"), [("retry", interrupt), ("resume", cancel_while_running)])
    def test_its_button_asks_first(self, admin_client, enqueue_as, verb, stop):
        run, work = stop(enqueue_as)
        button = f"{RUNS}{run.id}/do/{verb}/"
        for page in (RUNS, f"{RUNS}{run.id}/change/"):
            assert f'href="{button}' in admin_client.get(page).text
        for question in (admin_client.get(button), admin_client.post(button)):
            assert "can happen twice" in question.text
        drain()
        assert work.starts == 1
        open_form(admin_client, button, verb.title()).submit(admin_client)
        drain()
        assert (run.status, work.starts) == (Status.SUCCEEDED, 2)


def test_the_terminal_warns_that_a_task_starts_again_when_it_asks_whether_to_resume(enqueue_as, monkeypatch):
    run = enqueue_as("ordinary", Work())
    run.cancel()
    control.pause("default")
    monkeypatch.setattr("sys.stdin", StringIO("y\n"))
    assert "first line" in command("resume", "--queue=default", interactive=True).partition("[y/N]")[0]
    assert run.status == Status.QUEUED


def test_a_task_whose_worker_is_lost_before_its_first_line_is_still_executed(enqueue_as, monkeypatch):
    from django_durable.tasks import execution

    crash, mark = Work(die), execution.mark_as_begun
    monkeypatch.setattr(execution, "mark_as_begun", lambda: crash() and mark())
    work = Work()
    run = enqueue_as("once", work)
    drain()
    assert (run.result_now, crash.starts, work.starts) == ("done", 2, 1)


@commits
def test_a_task_that_meets_an_outage_before_its_first_line_is_still_executed(enqueue_as):
    work = Work()
    run = enqueue_as("once", work)
    task_started.connect(receiver := lambda **_: lose_connection())
    try:
        drain()
    finally:
        task_started.disconnect(receiver)
    assert (run.result_now, work.starts) == ("done", 1)


def test_own_errors_and_snoozes_are_repeated_until_an_interruption(enqueue_as):
    work = Work(raises(ValueError()), raises(Snooze(60)), raises(Snooze(60)), die)
    run = enqueue_as("once", work)
    advance(DAY)
    with pytest.raises(TaskInterrupted):
        run.result(timeout=0)
    assert work.starts == 4


@pytest.mark.parametrize(("task_name", "starts"), [("ordinary", 1), ("repeatable", 2)])
def test_the_default_of_the_backend_applies_unless_the_task_overrides_it(
    enqueue_as, settings, task_name, starts
):
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": {"at_most_once": True}}}
    assert task_backends["default"].check() == []
    work = Work(die)
    enqueue_as(task_name, work)
    drain()
    assert work.starts == starts


@pytest.mark.parametrize(("disturbances", "status"), [([], Status.SUCCEEDED), ([die], Status.FAILED)])
def test_moving_a_retried_task_to_another_queue_neither_fails_nor_repeats_it(
    enqueue_as, disturbances, status
):
    Queue.objects.set("fast")
    work = Work(raises(ValueError()), *disturbances)
    run = enqueue_as("once", work)
    drain()
    control.set_delay(run, delay=0)
    enqueue_delayed("default")
    if disturbances:
        with pytest.raises(EndlessDrain):
            drain(most=0)  # The second attempt crashes, and its run is queued again.
    assert run.status == Status.QUEUED
    run.resume(queue="fast")
    drain()
    assert (run.status, work.starts) == (status, 2)


def test_the_option_is_checked_and_cannot_be_changed_for_one_call(interrupted, settings):
    with pytest.raises(TypeError, match="@task"):
        interrupted.ordinary.using(at_most_once=True)
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": {"at_most_once": "yes"}}}
    assert ["at_most_once" in each.msg for each in task_backends["default"].check()] == [True]


def test_a_failure_frees_the_key_of_a_unique_task(interrupted):
    interrupted.functions["pay"] = Work(die)
    unique = interrupted.once.using(unique=True)
    first = unique.enqueue("pay")
    drain()
    assert unique.enqueue("pay").id != first.id


@commits
def test_an_outage_does_not_repeat_a_step_that_the_task_calls(enqueue_as):
    work = Work(lose_connection)
    run = enqueue_as("once", step(name="pay")(lambda context: work()).call)
    advance(DAY)
    assert (run.status, work.starts) == (Status.FAILED, 1)


def test_a_restart_of_the_database_does_not_fail_a_task_that_has_not_noticed_it(
    enqueue_as, worker, monkeypatch
):
    add_write = Witnesses.add_write

    def add_write_of_old_server(self, fence, server, xid, checked):
        add_write(self, fence, server - 1, xid + 10**6, checked)

    monkeypatch.setattr(Witnesses, "add_write", add_write_of_old_server)
    run = enqueue_as("once", Work())
    worker.start()
    assert run.result(timeout=30) == "done"


@pytest.mark.parametrize("is_async", [False, True])
def test_a_shutdown_between_the_mark_and_the_first_line_leaves_the_task_to_another_worker(
    enqueue_as, transactional_db, monkeypatch, is_async
):
    from django_durable.tasks import execution

    mark, has_ended = execution.mark_as_begun, threading.Event()

    def mark_slowly():
        mark()
        until(lambda: enclosing_workflow().stop.reason)
        has_ended.set()

    monkeypatch.setattr(execution, "mark_as_begun", mark_slowly)
    work = Work()
    run = enqueue_as("once", work.acall if is_async else work)
    worker = BackgroundWorker(slots=1, shutdown_timeout=0, no_scheduler=True)
    worker.start()
    try:
        until(lambda: "begun" in run.record.headers)
    finally:
        worker.stop()
    assert has_ended.wait(30)
    monkeypatch.undo()
    drain()
    assert (run.result_now, work.starts) == ("done", 1)


def test_a_task_that_notices_the_shutdown_before_its_worker_looks_is_left_to_another_worker(
    enqueue_as, transactional_db, monkeypatch
):
    from django_durable.tasks import execution

    reach, forget, has_noticed = execution.reach_first_line, Slots._forget, threading.Event()

    def reach_late():
        until(lambda: enclosing_workflow().stop.reason)
        try:
            reach()
        finally:
            has_noticed.set()

    def forget_slowly(slots, executions):
        runs = forget(slots, executions)
        assert not runs or has_noticed.wait(30)
        return runs

    monkeypatch.setattr(execution, "reach_first_line", reach_late)
    monkeypatch.setattr(Slots, "_forget", forget_slowly)
    work = Work()
    run = enqueue_as("once", work)
    worker = BackgroundWorker(slots=1, shutdown_timeout=0, no_scheduler=True)
    worker.start()
    try:
        until(lambda: "begun" in run.record.headers)
    finally:
        worker.stop()
    monkeypatch.undo()
    drain()
    assert (run.result_now, work.starts) == ("done", 1)


class TestAsChild:
    @pytest.fixture
    def work(self, interrupted):
        interrupted.functions["pay"] = Work(die)
        return interrupted.functions["pay"]

    @pytest.mark.parametrize("depth", [1, 2])
    def test_no_retry_of_an_ancestor_repeats_an_interrupted_task(self, interrupted, work, depth):
        @workflow(name="parent", max_attempts=3 if depth == 1 else 1)
        def parent():
            return gather(interrupted.once.enqueue("pay"))[0]

        @workflow(name="grandparent", max_attempts=3)
        def grandparent():
            return parent()

        run = (parent if depth == 1 else grandparent).enqueue()
        advance(DAY)
        assert (run.status, run.record.attempt, work.starts) == (Status.FAILED, 3, 1)
        run.retry()
        advance(DAY)
        assert (run.status, work.starts) == (Status.FAILED, 1)
        command("retry", "--interrupted")
        run.retry()
        advance(DAY)
        assert (run.result_now, work.starts) == ("done", 2)

    def test_only_a_manual_retry_of_its_parent_repeats_a_task_that_has_raised(self, interrupted):
        work = interrupted.functions["pay"] = Work(raises(ValueError()))

        @workflow(name="parent", max_attempts=3)
        def parent():
            return gather(interrupted.once.using(max_attempts=1).enqueue("pay"))[0]

        run = parent.enqueue()
        advance(DAY)
        assert (run.status, work.starts) == (Status.FAILED, 1)
        run.retry()
        drain()
        assert (run.result_now, work.starts) == ("done", 2)

    def test_an_automatic_retry_does_not_repeat_a_task_that_its_parent_had_stopped_awaiting(
        self, interrupted, work
    ):
        fail_once = Work(raises(ValueError()))
        check = step(name="check")(lambda: fail_once())

        async def pay():
            result = await interrupted.once.aenqueue("pay")
            return await (await aretrieve(result.id)).aresult()

        @workflow(name="parent", max_attempts=3)
        async def parent():
            await asyncio.gather(pay(), check.acall())

        run = parent.enqueue()
        advance(DAY)
        assert (run.status, work.starts) == (Status.FAILED, 1)

    def test_an_automatic_retry_still_repeats_an_ordinary_task(self, interrupted):
        work = interrupted.functions["pay"] = Work(raises(ValueError()))

        @workflow(name="parent", max_attempts=2)
        def parent():
            return gather(interrupted.ordinary.using(max_attempts=1).enqueue("pay"))[0]

        run = parent.enqueue()
        advance(DAY)
        assert (run.result_now, work.starts) == ("done", 2)
