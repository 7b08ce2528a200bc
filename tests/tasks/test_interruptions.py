"""A task that starts again can tell, and so can an operator.

`tests/system/worker_processes` has kills and shutdowns.
"""

import json
import logging
import threading
from datetime import timedelta

import pytest
from asgiref.sync import sync_to_async
from django.db import connection
from django.db.models.functions import Now

from django_durable import control, set_event, step, workflow
from django_durable.exceptions import InvalidOption, Snooze
from django_durable.models import WorkflowStatus
from django_durable.runs.ownership import Witnesses
from django_durable.testing import advance, drain, shift
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.services import poller
from tests.support.commands import command
from tests.support.crashes import die, lose_connection
from tests.support.run_page import page
from tests.support.waiting import LONGEST

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]

LIST = "/admin/durable/workflowstatus/"
DAY = 86_400


class Observer:
    """A task's function that notes `was_interrupted`. Each of its first starts meets one of `events`."""

    def __init__(self, *events):
        self.events = list(events)
        self.seen = []

    def __call__(self, context):
        self.seen.append(context.was_interrupted)
        if self.events:
            self.events.pop(0)()

    async def acall(self, context):
        await sync_to_async(self)(context)


def fail():
    raise ValueError


def snooze():
    raise Snooze(60)


def list_interrupted():
    return [run.id for run in control.list_workflows(was_interrupted=True)]


def list_warnings(caplog):
    return [each for each in caplog.records if getattr(each, "event", None) == "task_restarted"]


@pytest.fixture
def worker(monkeypatch):
    monkeypatch.setattr(poller, "RECHECK_DELAY", 0.02)
    worker = BackgroundWorker(slots=1, poll_interval=0.05, no_scheduler=True)
    yield worker
    worker.stop()


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("event", [die, lose_connection])
def test_a_restart_is_visible_to_the_task_and_in_the_log(enqueue_as, caplog, event, is_async):
    observer = Observer(event)
    run = enqueue_as("ordinary", observer.acall if is_async else observer)
    drain(raise_errors=True)
    assert (observer.seen, list_interrupted()) == ([False, True], [run.id])
    assert [(each.levelno, each.workflow_id) for each in list_warnings(caplog)] == [(logging.WARNING, run.id)]


def test_retries_and_snoozes_are_not_interruptions(enqueue_as, caplog):
    observer = Observer(fail, snooze)
    run = enqueue_as("ordinary", observer)
    advance(DAY)
    assert (run.status, observer.seen) == ("SUCCESS", [False] * 3)
    assert list_interrupted() == list_warnings(caplog) == []
    assert [each.id for each in control.list_workflows(was_interrupted=False)] == [run.id]


@pytest.mark.parametrize("event", [die, lose_connection])
def test_an_interruption_outlasts_attempts_and_retries_but_is_not_forked(enqueue_as, event):
    observer = Observer(event, fail, fail, fail)
    run = enqueue_as("ordinary", observer)
    advance(DAY)
    run.retry()
    drain()
    run.fork()
    drain()
    assert (observer.seen, list_interrupted()) == ([False, True, True, True, True, False], [run.id])


def test_a_task_whose_claim_is_revoked_after_a_failover_is_interrupted(enqueue_as, worker):
    def revoke():
        with connection.cursor() as cursor:
            cursor.execute("UPDATE durable_workflow_status SET claim_token = gen_random_uuid()")

    observer = Observer(revoke)
    run = enqueue_as("ordinary", observer)
    worker.start()
    run.result(timeout=30)
    assert (observer.seen, list_interrupted()) == ([False, True], [run.id])


def test_noting_an_interruption_after_a_restart_of_the_database_causes_no_replay(worker, monkeypatch):
    add_write, restarts, calls = Witnesses.add_write, [True], []

    def add_write_before_restart(self, fence, server, xid, checked):
        add_write(self, fence, server - bool(restarts and restarts.pop()), xid, checked)

    @step
    def export():
        calls.append("export")
        if len(calls) == 1:
            set_event("state", "exporting")
            lose_connection()

    monkeypatch.setattr(Witnesses, "add_write", add_write_before_restart)
    run = workflow(name="exports")(lambda: export()).enqueue()
    worker.start()
    run.result(timeout=30)
    assert (calls, restarts, list_interrupted()) == (["export"] * 2, [], [run.id])


class TestForOperators:
    @pytest.fixture
    def runs(self, enqueue_as):
        events = {"calm": (), "crashed": (die,), "cut": (lose_connection,)}
        runs = {name: enqueue_as("ordinary", Observer(*each)) for name, each in events.items()}
        drain(raise_errors=True)
        return runs

    def test_the_commands_list_show_and_change_interrupted_runs(self, runs):
        listed = json.loads(command("list", "--status", "succeeded", "--interrupted", "--format", "json"))
        assert {each["id"] for each in listed} == {runs["crashed"].id, runs["cut"].id}
        assert "Interrupted by" in command("show", runs["cut"].id).partition("\n")[2]
        assert "Lost its worker" in command("show", runs["crashed"].id)
        command("delete", "--interrupted", "--noinput")
        assert [each.id for each in control.list_workflows()] == [runs["calm"].id]

    def test_the_admin_lists_and_shows_interrupted_runs(self, runs, admin_client):
        listed = admin_client.get(LIST, {"interrupted": "1"}).context["cl"].result_list
        assert {each.id for each in listed} == {runs["crashed"].id, runs["cut"].id}
        shown = {name: "Interrupted by" in admin_client.get(page(run)).text for name, run in runs.items()}
        assert shown == {"calm": False, "crashed": False, "cut": True}

    def test_the_filter_takes_only_a_boolean(self):
        with pytest.raises(InvalidOption, match="was_interrupted"):
            control.list_workflows(was_interrupted="yes")


@pytest.mark.parametrize(("task_name", "error"), [("ordinary", None), ("once", "TaskInterrupted")])
def test_a_task_that_a_shutdown_cuts_off_does_not_expire(enqueue_as, task_name, error):
    has_begun, may_end = threading.Event(), threading.Event()
    run = enqueue_as(task_name, lambda context: has_begun.set() or may_end.wait(LONGEST))
    WorkflowStatus.objects.update(expires_at=Now() + timedelta(hours=1))
    worker = BackgroundWorker(slots=1, shutdown_timeout=0.05, no_scheduler=True)
    worker.start()
    assert has_begun.wait(LONGEST)
    worker.stop()
    may_end.set()
    shift(7200)
    drain()
    assert run.status == ("ERROR" if error else "SUCCESS")
    assert not error or error in run.record.error
