"""After a failure or a cancel, a run's steps are undone and its failure handler is called."""

import asyncio
from contextlib import suppress
from contextvars import Context
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import transaction
from django.utils import translation

from django_durable import Status, continue_as_new, control, recv, step, workflow
from django_durable.core.states import PARKED
from django_durable.declarations import registry
from django_durable.exceptions import (
    DuplicateDeclaration,
    Fail,
    InvalidOption,
    NotSerializable,
    TransitionRefused,
)
from django_durable.models import Limit, StepOutput, Undo, WorkflowStatus
from django_durable.testing import crash_at, drain, eager, fail_step, shift
from django_durable.worker.maintenance.retention import Pruner
from django_durable.workflows.calls.handle import Handle
from tests.support.follow_ups import prune
from tests.support.follow_ups import shop as shop
from tests.testapp.models import Ledger

pytestmark = pytest.mark.django_db


BOUGHT, UNDONE = ["reserve 7", "charge 7"], ["refund 7", "release 7"]


def quarantine(run, settings):
    settings.DURABLE = {**getattr(settings, "DURABLE", {}), "MAX_RECOVERY_ATTEMPTS": 1}
    with crash_at("shop.charge", times=2):
        drain()
    assert run.status == PARKED


# The handler


def test_a_failed_run_is_undone_in_reverse_order_before_its_failure_handler_runs(shop):
    run = shop.buy.enqueue(7)
    drain()
    assert shop.log == [*BOUGHT, *UNDONE, "close ERROR"]
    undo, handler = run.follow_ups()
    assert (undo.status, handler.result()) == (Status.SUCCESS, (run.id, {"item": 7, "then": "fail"}))
    assert all(control.replay(each.id).fits for each in (run, undo, handler))


def test_a_successful_run_triggers_no_undo_or_failure_handler(shop):
    run = shop.buy.enqueue(7, "succeed")
    drain()
    assert (shop.log, run.follow_ups()) == (BOUGHT, [])


@pytest.mark.parametrize("options", [{}, {"timeout": 60}], ids=["cancel", "timeout"])
def test_a_run_stopped_from_outside_triggers_its_undo_and_failure_handler(shop, options):
    run = shop.buy.using(**options).enqueue(7, "wait")
    drain()
    shift(61) if options else run.cancel()
    drain()
    assert shop.log == [*BOUGHT, *UNDONE, "close CANCELLED"]


def test_a_run_that_expires_before_starting_triggers_its_failure_handler_but_no_undo(shop):
    shop.buy.using(expires_in=60).enqueue(7)
    shift(61)
    drain()
    assert shop.log == ["close CANCELLED"]


def test_the_failure_handler_is_enqueued_in_the_transaction_that_ends_the_run(shop):
    run = shop.fails.enqueue()
    with transaction.atomic():
        run.cancel()
        assert [each.record.name for each in run.follow_ups()] == [shop.handler.name]
        transaction.set_rollback(True)
    assert WorkflowStatus.objects.count() == 1


def test_the_undo_and_handler_run_once_and_only_after_the_last_attempt(shop):
    with fail_step(shop.charge, OSError, times=2):
        shop.buy.using(max_attempts=2).enqueue(7)
        drain()
        assert shop.log == ["reserve 7"]
        shift(60)
        drain()
    assert shop.log == ["reserve 7", *UNDONE, "close ERROR"]


def test_each_failure_or_cancel_of_a_run_starts_its_own_handler(shop):
    run = shop.fails.enqueue()
    drain()
    run.retry()
    run.cancel()
    drain()
    assert (shop.log, len(run.follow_ups())) == (["close ERROR", "close CANCELLED"], 2)


def test_a_failure_handler_waits_for_its_run_to_end_if_the_run_is_resumed_after_a_cancel(shop):
    @step
    def interrupt():
        if not run.follow_ups():
            run.cancel()
            Context().run(run.resume)  # from outside the run, because a cancelled body cannot

    run = workflow(name="job", on_failure=shop.handler)(lambda: interrupt()).enqueue()
    drain()
    shift(60)
    drain()
    assert shop.log == ["close SUCCESS"]


def test_the_failure_handler_also_applies_to_forked_bulk_enqueued_and_child_runs(shop):
    @workflow
    def parent():
        shop.fails.enqueue()
        shop.fails.enqueue_many([((), {})] * 2)

    parent.enqueue()
    first, _ = shop.fails.enqueue_many([((), {})] * 2)
    drain()
    fork = first.fork()
    fork.cancel()
    drain()
    assert shop.log == ["close ERROR"] * 5 + ["close CANCELLED"]
    assert len(fork.follow_ups()) == 1


@pytest.mark.parametrize("is_async", [False, True])
def test_a_run_enqueued_from_sql_triggers_its_failure_handler_when_it_fails(shop, execute, is_async):
    @workflow(on_failure=shop.handler)
    async def afails():
        raise ValueError

    execute("SELECT durable_enqueue(%s)", afails.name if is_async else shop.fails.name)
    drain()
    assert shop.log == ["close ERROR"]


def test_a_failure_handler_uses_its_own_options_and_the_language_of_the_failed_run(shop):
    @workflow(priority=3, max_attempts=2, timeout=90, limit_key="mail", on_failure=shop.handler)
    async def handler(run):
        raise Fail(f"{translation.get_language()} {await run.aarguments()}")

    @workflow(on_failure=handler)
    def fails(number):
        raise ValueError

    with translation.override("de"):
        run = fails.enqueue(1)
    drain()
    row = run.follow_ups()[0].record
    assert (row.priority, row.max_attempts, row.timeout.seconds, row.limit_key) == (3, 2, 90, "mail")
    assert "de {'number': 1}" in row.error
    assert shop.log == ["close ERROR"]


def test_the_handler_of_a_failed_failure_handler_can_look_up_the_original_run():
    @workflow(on_failure=workflow(name="alert")(lambda run: run.arguments()["failed"].id))
    def broken(failed):
        raise ValueError

    run = workflow(name="job", on_failure=broken)(lambda: 1 / 0).enqueue()
    drain()
    (first,) = run.follow_ups()
    assert first.arguments() == {"failed": run}
    assert first.follow_ups()[0].result() == run.id


def test_a_cascading_cancel_does_not_cancel_the_undos_and_handlers(shop):
    @workflow(on_failure=shop.handler)
    def parent():
        shop.buy(7, "wait")

    run = parent.enqueue()
    drain()
    run.cancel(cascade=True)
    with suppress(TransitionRefused):
        run.cancel(cascade=True)
    drain()
    assert sorted(shop.log) == sorted([*BOUGHT, *UNDONE, "close CANCELLED", "close CANCELLED"])


def test_eager_mode_executes_the_undos_and_handlers(shop):
    with eager(raise_errors=False):
        shop.buy.enqueue(7)
    assert shop.log == [*BOUGHT, *UNDONE, "close ERROR"]


# What is undone


def test_an_atomic_step_that_rolled_back_is_not_undone(shop):
    @step(atomic=True, undo=shop.release)
    def reserve(item):
        Ledger.objects.create()
        raise ValueError

    @workflow
    def buy():
        reserve(7)

    run = buy.enqueue()
    drain()
    assert (shop.log, run.follow_ups()) == ([], [])
    run.retry()


def test_a_step_cancelled_while_running_is_undone_after_it_returns(shop):
    @step(undo=shop.refund)
    def charge(item):
        run.cancel()
        shop.log.append(f"{run.follow_ups()[0].status} while charging")

    @workflow
    def buy():
        charge(7)

    run = buy.enqueue()
    drain()
    assert (shop.log, run.steps()) == (["DELAYED while charging", "refund 7"], [])


@pytest.mark.slow
@pytest.mark.parametrize("name", ["reserve", "charge", "refund", "release"])
def test_a_crash_repeats_only_the_step_that_it_interrupts(shop, name):
    with crash_at(f"shop.{name}", when="after"):
        shop.buy.enqueue(7)
        drain()
    expected = [*BOUGHT, *UNDONE, "close ERROR"]
    expected.insert(expected.index(f"{name} 7"), f"{name} 7")
    assert shop.log == expected


def test_a_cancel_does_not_undo_a_step_that_is_still_waiting_for_its_rate_limit(shop):
    Limit.objects.set("bank", max_starts=1, per=3600)
    charge = step(name="charge", undo=shop.refund, limit_key="bank")(lambda item: None)
    buy = workflow(name="buy")(lambda item: [charge(item), recv()])
    runs = [buy.enqueue(1), buy.enqueue(2)]
    drain()
    control.cancel(runs)
    drain()
    assert shop.log == ["refund 1"]


def test_the_undos_and_handlers_of_an_ordered_run_come_before_the_next_run_of_its_key(shop):
    @workflow(ordered=True, limit_key="stock", on_failure=shop.handler)
    def buy(item):
        shop.reserve(item)
        if item == 1:
            raise ValueError

    buy.enqueue(1)
    buy.enqueue(2)
    drain()
    assert shop.log == ["reserve 1", "release 1", "close ERROR", "reserve 2"]


def test_an_undo_gets_the_arguments_as_they_were_before_the_step_ran(shop):
    @step(undo=shop.release)
    def reserve(items):
        items.clear()
        raise ValueError

    workflow(name="buy")(lambda: reserve([1, 2])).enqueue()
    drain()
    assert shop.log == ["release [1, 2]"]


def test_async_steps_in_branches_are_undone(shop):
    @step
    async def unbook(what):
        shop.log.append(what)

    @step(undo=unbook)
    async def book(what):
        if what == "car":
            raise ValueError

    @workflow
    async def trip():
        await shop.reserve.acall(7)
        await asyncio.gather(book("hotel"), book("flight"))
        await book("car")

    trip.enqueue()
    drain()
    assert shop.log == ["reserve 7", "car", "flight", "hotel", "release 7"]


def test_quarantine_triggers_the_failure_handler_but_only_a_cancel_triggers_the_undo(shop, settings):
    run = shop.buy.enqueue(7)
    quarantine(run, settings)
    prune()
    assert shop.log == ["reserve 7", f"close {PARKED}"]
    run.cancel()
    drain()
    assert shop.log[2:] == [*UNDONE, "close CANCELLED"]


def test_a_quarantined_run_can_be_resumed(shop, settings):
    run = shop.buy.enqueue(7, "succeed")
    quarantine(run, settings)
    run.resume()
    drain()
    assert (run.status, shop.log[2:]) == (Status.SUCCESS, ["charge 7"])


@pytest.mark.slow
@pytest.mark.parametrize("reserves", [True, False])
def test_only_steps_since_the_last_continue_as_new_are_undone(shop, reserves):
    @workflow
    def rounds(number):
        if number == 1 or reserves:
            shop.reserve(number)
        if number == 2:
            raise ValueError
        continue_as_new(2)

    run = rounds.enqueue(1)
    drain()
    assert shop.log[1:] == (["reserve 2", "release 2"] if reserves else [])
    assert len(run.follow_ups()) == reserves


def test_an_atomic_step_that_a_rewind_repeats_is_undone_twice(shop):
    run = shop.buy.enqueue(7, "succeed")
    drain()
    run.rewind(1)
    with fail_step(shop.charge, OSError):
        drain()
    assert shop.log[3:] == ["release 7", *UNDONE, "close ERROR"]


def test_a_failed_undo_step_blocks_the_remaining_undos_until_it_is_retried(shop):
    with fail_step(shop.refund, OSError):
        run = shop.buy.enqueue(7)
        drain()
    assert shop.log == [*BOUGHT, "close ERROR"]
    Pruner("default", {Status.SUCCESS: 0}).run_once()
    (undo,) = run.follow_ups()
    undo.retry()
    drain()
    assert shop.log[3:] == UNDONE


@pytest.mark.slow
@pytest.mark.parametrize("then", ["wait", "succeed"])
def test_an_imported_run_can_be_continued_and_undone(shop, tmp_path, then):
    run = shop.buy.enqueue(7, then)
    drain()
    call_command("durable_runs", "export", run.id, stdout=(document := StringIO()))
    (path := tmp_path / "run.json").write_text(document.getvalue())
    WorkflowStatus.objects.all().delete()
    call_command("durable_runs", "import", path, stdout=StringIO())
    run.resume() if then == "wait" else run.rewind(3)
    run.cancel()
    drain()
    assert shop.log == [*BOUGHT, *UNDONE, "close CANCELLED"]


def test_on_duplicate_replace_starts_the_new_run_after_the_old_runs_undos_and_failure_handler(shop):
    buy = shop.buy.using(deduplication_id="cart", on_duplicate="replace")
    buy.enqueue(7, "wait")
    drain()
    buy.enqueue(8, "succeed")
    drain()
    assert shop.log == [*BOUGHT, *UNDONE, "close CANCELLED", "reserve 8", "charge 8"]


@pytest.mark.slow
def test_a_worker_that_lacks_the_code_of_an_undo_step_delays_the_undo_instead_of_failing_it(
    shop, monkeypatch
):
    run = shop.buy.enqueue(7, "wait")
    drain()
    run.cancel()
    with monkeypatch.context() as patch:
        patch.delitem(registry.steps, shop.refund.declaration.path)
        drain()
    assert run.follow_ups()[0].status == Status.DELAYED
    shift(60)
    drain()
    assert shop.log[2:] == [*UNDONE, "close CANCELLED"]


@pytest.mark.slow
def test_the_undos_of_an_earlier_run_with_the_same_id_are_ignored(shop, execute):
    shop.buy.using(id="order").enqueue(1, "succeed")
    drain()
    execute("DELETE FROM durable_step_output; DELETE FROM durable_workflow_status")  # This leaves the undos.
    shop.buy.using(id="order").enqueue(7)
    drain()
    assert shop.log[2:] == [*BOUGHT, *UNDONE, "close ERROR"]


# After the undo


@pytest.mark.slow
@pytest.mark.parametrize(("verb", "then"), [("retry", "fail"), ("rewind", "fail"), ("resume", "wait")])
def test_an_undone_run_cannot_be_restarted(shop, verb, then):
    run = shop.buy.enqueue(7, then)
    drain()
    if then == "wait":
        run.cancel()
    with pytest.raises(TransitionRefused, match="undone"):
        getattr(run, verb)()
    assert getattr(control, verb)([run.id, "another"]) == []
    assert len(run.steps()) >= 2


def test_retrying_a_parent_does_not_restart_a_child_that_was_undone(shop):
    run = workflow(name="parent")(lambda: shop.buy(7)).enqueue()
    drain()
    run.retry()
    drain()
    assert (run.status, shop.log) == (Status.ERROR, [*BOUGHT, *UNDONE, "close ERROR"])


def test_a_run_with_undos_can_be_forked_only_from_step_1_and_not_while_it_is_being_undone(shop):
    run = shop.buy.enqueue(7, "wait")
    drain()
    with pytest.raises(TransitionRefused, match="step 1"):
        run.fork(3)
    run.cancel()
    with pytest.raises(TransitionRefused, match="being undone"):
        run.fork()
    drain()
    shop.log.clear()
    fork = run.fork()
    drain()
    fork.cancel()
    drain()
    assert shop.log == [*BOUGHT, *UNDONE, "close CANCELLED"]


@pytest.mark.slow
def test_a_fork_made_by_an_older_release_fails_if_it_copied_undoable_steps(shop):
    run = shop.buy.enqueue(7, "wait")
    drain()
    copy = shop.buy.enqueue(7, "succeed")
    WorkflowStatus.objects.filter(pk=copy.id).update(headers=run.record.headers)
    for row in StepOutput.objects.filter(workflow_id=run.id, step=1):
        row.workflow_id = copy.id
        row.save(force_insert=True)
    drain()
    assert "copied from another run" in copy.record.error
    assert shop.log == [*BOUGHT, "close ERROR"]


def test_pruning_keeps_a_run_until_its_undos_and_failure_handlers_have_succeeded(shop):
    run, plain = shop.buy.enqueue(7, "wait"), shop.fails.using(delay=60).enqueue()
    drain()
    control.cancel([run.id, plain.id])
    prune()
    with pytest.raises(TransitionRefused, match="being undone"):
        run.delete()
    assert plain.status == Status.CANCELLED
    drain()
    prune()
    prune()
    assert (WorkflowStatus.objects.count(), Undo.objects.count()) == (0, 0)


@pytest.mark.slow
@pytest.mark.parametrize("next_id", ["order", "another"])
def test_the_undo_of_a_deleted_run_fails_and_leaves_a_new_run_with_its_id_alone(shop, next_id):
    run = shop.buy.using(id="order").enqueue(7, "wait")
    drain()
    run.cancel()
    undo = Handle(run.follow_ups()[0])
    undo.cancel()
    run.delete()
    shop.buy.using(id=next_id).enqueue(8, "succeed")
    drain()
    undo.resume()
    drain()
    assert "refund 8" not in shop.log
    assert "has been deleted" in undo.record.error


def test_forking_an_undo_run_does_not_undo_the_steps_a_second_time(shop):
    run = shop.buy.enqueue(7)
    drain()
    copy = run.follow_ups()[0].fork()
    drain()
    assert (copy.status, shop.log) == (Status.ERROR, [*BOUGHT, *UNDONE, "close ERROR"])


# Bad use


def test_invalid_undo_and_handler_declarations_are_rejected(shop):
    for undo in (print, shop.handler, shop.reserve):
        with pytest.raises(InvalidOption, match="undo"):
            step(undo=undo)
    keyed = workflow(name="keyed", limit_key="{run}")(lambda run: None)
    for handler in (print, shop.close, shop.fails, shop.handler.using(priority=1), keyed):
        with pytest.raises(InvalidOption, match="failure"):
            workflow(on_failure=handler)


@pytest.mark.parametrize(
    ("args", "error"), [((1, 2), TypeError), ((object(),), NotSerializable), ((1,), DuplicateDeclaration)]
)
def test_a_step_does_not_start_if_its_undo_is_invalid(shop, args, error):
    @step(undo=shop.release)
    def reserve(*args):
        shop.log.append("reserve")

    if error is DuplicateDeclaration:

        def namesake(item): ...

        namesake.__module__ = shop.release.__module__
        step(name=shop.release.name)(namesake)
    run = workflow(name="buy")(lambda: reserve(*args)).enqueue()
    with pytest.raises(error):
        drain(raise_errors=True)
    assert (shop.log, run.follow_ups()) == ([], [])
