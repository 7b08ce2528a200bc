"""A run that the code doesn't fit waits. It keeps its locks, stays in view, and lets other runs through."""

import asyncio
from contextlib import suppress

import pytest

from django_durable import Status, arecv, continue_as_new, control, recv, send, step, workflow
from django_durable.exceptions import UnexpectedStep
from django_durable.health.invariants import violations
from django_durable.health.survey import Survey
from django_durable.models import WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import advance, drain, shift
from django_durable.workflows.deferrals import SHARE_OF_SLOT, Deferrals
from tests.support.commands import command
from tests.support.declarations import undeclare
from tests.support.stopped_runs import change_code, deploy, stop_at_changed_arguments
from tests.support.worker_jobs import queue_delayed

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

effects = []


@pytest.fixture(autouse=True)
def _no_effects():
    effects.clear()


@step
def do(what, text=""):
    effects.append(what)


@step
def other():
    effects.append("other")


def greet(name):
    pass


def fail():
    raise KeyError("id")


MISMATCHES = {
    "ArgumentsChanged": lambda: do("enter", "changed"),
    "UnexpectedStep": other,
    "ReplayFailed": fail,
    "CallLeftBehind": continue_as_new,
}


def declare(first, **options):
    undeclare("ledger")

    @workflow(name="ledger", **options)
    def ledger():
        first()
        recv()
        do("leave")

    return ledger


def list_stopped():
    return [(each.group, each.runs.number) for each in Survey("default").find_problems() if each.group]


@pytest.mark.parametrize("error", MISMATCHES)
@pytest.mark.parametrize("lock", [{"limit_key": "books"}, {"queue": "books"}])
def test_a_stopped_run_keeps_its_lock_and_continues_after_a_rollback(settings, error, lock):
    settings.DURABLE = {"LIMITS": {"books": {"concurrency": 1}}, "QUEUES": {"books": {"concurrency": 1}}}
    ledger = declare(lambda: do("enter"), **lock)
    first, second = ledger.enqueue(), ledger.enqueue()
    drain()
    declare(MISMATCHES[error], **lock)
    send(first.id, None)
    send(second.id, None)
    advance(60)
    assert (first.status, second.status, effects) == (Status.DELAYED, Status.QUEUED, ["enter"])
    assert control.why_waiting(first)[-1].error == error
    assert not list(violations("default"))

    declare(lambda: do("enter"), **lock)
    advance(600)
    assert effects == ["enter", "leave"] * 2
    assert not list_stopped()


def test_an_error_before_the_end_of_the_history_uses_no_attempt():
    run = declare(lambda: do("enter"), max_attempts=5).enqueue()
    drain()
    declare(fail, max_attempts=5)
    send(run.id, None)
    drain()
    assert (run.record.attempt, list_stopped()) == (0, [(("ledger", "stopped:ReplayFailed"), 1)])


def test_cancelling_a_stopped_run_frees_its_lock(settings):
    settings.DURABLE = {"LIMITS": {"books": {"concurrency": 1}}}
    ledger = declare(lambda: do("enter"), limit_key="books")
    first, second = ledger.enqueue(), ledger.enqueue()
    drain()
    declare(other, limit_key="books")
    send(first.id, None)
    drain()
    first.cancel()
    drain()
    assert second.status == Status.WAITING


def test_a_run_that_has_not_begun_takes_no_lock_while_it_waits_for_code(settings):
    settings.DURABLE = {"LIMITS": {"books": {"concurrency": 1}}}
    unfit = deploy(lambda: None).using(limit_key="books").enqueue()
    deploy(lambda region: None)
    later = declare(other, limit_key="books").enqueue()
    drain()
    assert (unfit.status, later.status) == (Status.DELAYED, Status.WAITING)
    assert list_stopped() == [(("order", "stopped:ArgumentMismatch"), 1)]


@pytest.mark.parametrize("holds_slot", [True, False])
def test_a_run_stays_in_view_and_can_be_accepted_while_it_is_queued_for_another_try(settings, holds_slot):
    settings.DURABLE = {"QUEUES": {"default": {"waiting_holds_slot": holds_slot}}}
    (run,) = stop_at_changed_arguments()
    shift(600)
    queue_delayed()
    assert run.status == (Status.WAITING if holds_slot else Status.QUEUED)
    assert list_stopped() == [(("order", "stopped:greet"), 1)]
    assert run.id in command("list", "--search", "stopped:greet")
    assert control.why_waiting(run)[-1].text.endswith("Changed: text.")
    assert control.accept_arguments(run) == [run.id]
    assert not list_stopped()
    drain()
    assert run.status == Status.SUCCEEDED


def test_a_run_that_has_got_further_no_longer_counts_as_stopped():
    (run,) = change_code(lambda: do("a"), lambda: do("b"))
    deploy(lambda: [do("a"), recv(), recv()])
    advance(600)
    assert (run.status, run.record.error) == (Status.WAITING, None)


def test_a_new_secret_key_does_not_release_a_stopped_run(settings):
    (run,) = stop_at_changed_arguments()
    settings.SECRET_KEY = "another key"
    for _ in range(2):
        advance(600)
        assert run.status == Status.DELAYED
    assert "SECRET_KEY_FALLBACKS" in run.record.error
    control.accept_arguments(run)
    drain()
    assert run.status == Status.SUCCEEDED


@pytest.mark.parametrize("call", [other, lambda: do("enter", "changed")])
def test_no_except_clause_sees_a_mismatch(call):
    def catching():
        for _ in range(2):
            try:
                call()
            except Exception as error:
                effects.append(error)

    (run,) = change_code(lambda: do("enter"), catching)
    assert not control.replay(run).fits
    assert effects == ["enter"]
    with pytest.raises(UnexpectedStep):
        advance(600, raise_errors=True)


def test_no_except_clause_of_an_asyncio_task_sees_a_mismatch():
    def declare_async(text):
        async def greet():
            try:
                await do.acall("enter", text)
            except Exception as error:
                effects.append(error)

        async def order():
            with suppress(Exception):
                await asyncio.gather(greet(), other.acall())
            await arecv()

        return deploy(order)

    run = declare_async("Helo").enqueue()
    drain()
    declare_async("Hello")
    send(run.id, None)
    drain()
    assert (run.status, sorted(effects)) == (Status.DELAYED, ["enter", "other"])


def test_slow_replays_come_back_rarely_enough_to_leave_room_for_other_runs():
    deferrals, cost = Deferrals(), 0.75
    due = [now + deferrals.after(5, now, cost) for now in (cost * number for number in range(2000))]
    assert len(due) * cost / (due[-1] - due[0]) <= 1.01 * SHARE_OF_SLOT


def test_a_queued_task_waits_while_its_arguments_do_not_fit(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setitem(globals(), "greet", task(greet))
    result = greet.enqueue("Ada")
    WorkflowStatus.objects.filter(pk=result.id).update(input='{"args": ["Ada", "an earlier parameter"]}')
    drain()
    assert list_stopped() == [((greet.module_path, "stopped:ArgumentMismatch"), 1)]


def test_a_run_that_needs_attention_is_not_said_to_need_no_action():
    run = deploy(lambda: None).using(app_version="gone", delay=60).enqueue()
    shown = command("show", run.id)
    assert "Needs attention" in shown
    assert "No action needed" not in shown
