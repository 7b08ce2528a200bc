"""Ordered runs, and runs that follow or replace another, start only when the runs ahead have stopped."""

import re
from datetime import timedelta

import pytest
from django.db import connection

from django_durable import Status, control, gather, health, recv, send, sleep, step, wait_first, workflow
from django_durable.database import sql
from django_durable.exceptions import Deduplicated, InvalidOption, WorkflowCancelled
from django_durable.health.invariants import violations
from django_durable.models import Queue, Turn, WorkflowStatus
from django_durable.signals import transition
from django_durable.testing import assert_survives, drain, eager, shift
from django_durable.testing.assertions import UNFINISHED
from django_durable.worker.maintenance.timers import enqueue_delayed
from django_durable.worker.maintenance.turns import pass_turns
from django_durable.worker.services.maintenance import MaintenanceTimer
from django_durable.workflows.runtime.context import step_number
from tests.support.turns import claim, claim_only, follow, get_arguments, ordered, replace
from tests.support.worker_jobs import free_slot
from tests.system.races.executions import end, owner, recover
from tests.testapp.workflows import echo, two_steps

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@pytest.fixture(autouse=True)
def _no_broken_invariants(db):
    yield
    assert violations("default") == []


@pytest.fixture
def applied():
    return []


@pytest.fixture
def apply(applied):
    failed = set()

    @workflow(name="test.apply", limit_key="customer:{customer}", ordered=True, max_attempts=2)
    def apply(customer, event):
        if event == "flaky" and event not in failed:
            failed.add(event)
            raise ConnectionError
        if event == "sleeps":
            sleep(60)
        if event == "waits":
            recv()
        applied.append(event)

    return apply


# Ordered runs


def test_ordered_runs_keep_their_order_across_retries_and_waits_without_blocking_other_keys(apply, applied):
    events = ["flaky", "sleeps", "waits", "last"]
    runs = [apply.using(priority=priority).enqueue(1, event) for priority, event in enumerate(events)]
    apply.enqueue(2, "other")
    drain(replay=False)
    assert applied == ["other"]
    for _ in range(3):
        shift(61)
        drain(replay=False)
    assert applied == ["other", "flaky", "sleeps"]
    send(runs[2], None)
    drain(replay=False)
    assert applied == ["other", *events]
    assert not Turn.objects.exists()


def test_bulk_enqueued_runs_and_children_execute_in_order_within_each_limit_key(apply, applied):
    @workflow(name="test.parent")
    def parent():
        apply.enqueue_many([((1, "c"), {}), ((2, "y"), {})])
        apply.enqueue(1, "d")

    apply.enqueue_many([((1, "sleeps"), {}), ((2, "x"), {}), ((1, "b"), {})])
    parent.enqueue()
    drain(replay=False)
    assert applied == ["x", "y"]
    shift(61)
    drain(replay=False)
    assert applied[2:] == ["sleeps", "b", "c", "d"]


def test_a_recovered_ordered_run_stays_first_for_its_key():
    first, _ = ordered.enqueue(), ordered.enqueue()
    recover(owner(claim_only(first)))
    claim_only(first)


@pytest.mark.parametrize("how", ["complete", "fail", "cancel", "park"])
def test_the_next_ordered_run_starts_however_the_previous_one_ends(how):
    first, second, _ = (ordered.enqueue() for _ in range(3))
    end(claim_only(first), how)
    claim_only(second)


@pytest.mark.parametrize("is_deleted", [False, True])
@pytest.mark.parametrize("stop", ["returns", "crashes"])
def test_the_next_ordered_run_waits_until_the_code_of_a_cancelled_run_stops(stop, is_deleted):
    first, second = ordered.enqueue(), ordered.enqueue()
    running = claim_only(first)
    executor = owner(running)
    first.cancel()
    if is_deleted:
        first.delete()
    assert claim() == []
    if stop == "returns":
        free_slot(running.fence)
    else:
        recover(executor)
    claim_only(second)


def test_an_ordered_run_resumed_while_still_executing_stays_first_for_its_key():
    first, _ = ordered.enqueue(), ordered.enqueue()
    running = claim_only(first)
    first.cancel()
    control.resume(first)
    assert claim() == []
    free_slot(running.fence)
    claim_only(first)


@pytest.mark.parametrize(
    ("how", "command"),
    [
        ("fail", control.retry),
        ("cancel", control.resume),
        ("complete", control.rewind),
        ("fail", control.fork),
    ],
)
def test_a_restarted_ordered_run_goes_behind_the_others_of_its_key(how, command):
    first, second = ordered.enqueue(), ordered.enqueue()
    end(claim_only(first), how)
    (again,) = command(first)
    end(claim_only(second), "complete")
    claim_only(control.handle(again))


def test_changing_delay_or_priority_does_not_let_an_ordered_run_skip_ahead():
    first, second = ordered.enqueue(), ordered.enqueue()
    control.set_priority(second, 100)
    control.set_delay(second, delay=0)
    promoted = []

    def receiver(run, verb, **kwargs):
        promoted.append((verb, run.id))

    transition.connect(receiver, sender=WorkflowStatus)
    try:
        running = claim_only(first)
    finally:
        transition.disconnect(receiver, sender=WorkflowStatus)
    assert promoted == [("promote", first.id)]
    end(running, "complete")
    claim_only(second)


def test_a_delayed_ordered_run_blocks_later_runs_and_is_reported_as_the_cause():
    first, second, third = ordered.enqueue(), ordered.enqueue(), ordered.enqueue()
    control.set_delay(second, delay=timedelta(days=365))
    drain()
    assert [run.status for run in (first, second, third)] == [Status.SUCCESS, Status.DELAYED, Status.DELAYED]
    (reason,) = [each for each in control.why_waiting(third) if not each.needs_you]
    assert (reason.cause, reason.runs, reason.limit_key) == ("turn", (second.id,), "k")
    assert second.id in reason.text
    assert reason.because[-1].until == second.record.delay_until
    shift(timedelta(days=366))
    assert drain() == 2


def test_the_admin_shows_what_blocks_an_ordered_run_and_makes_a_rerun_wait_its_turn(admin_client):
    first, second = ordered.enqueue(), ordered.enqueue()
    claim_only(first)
    address = "/admin/durable/workflowstatus/"
    page = admin_client.get(f"{address}{second.id}/change/").content.decode()
    assert f"{address}{first.id}/change/" in page
    assert "Scheduled for" not in page
    assert "Start now" not in page
    assert "Waiting for its turn" in admin_client.get(address).content.decode()
    admin_client.post(f"{address}{first.id}/again/", {"arguments": '{"args": [], "kwargs": {}}'})
    assert Turn.objects.filter(state="waiting").count() == 2


def test_a_blocked_ordered_run_can_expire_or_miss_its_deadline_but_does_not_time_out(apply):
    first = apply.enqueue(1, "waits")
    expires = apply.using(expires_in=10).enqueue(1, "a")
    late = apply.using(deadline=first.record.created_at + timedelta(seconds=10)).enqueue(1, "b")
    last = apply.using(timeout=10).enqueue(1, "c")
    drain()
    shift(60)
    drain()
    assert [run.status for run in (expires, late, last)] == [Status.CANCELLED] * 2 + [Status.DELAYED]
    send(first, None)
    drain()
    assert last.status == Status.SUCCESS


def test_blocked_ordered_runs_do_not_wake_an_idle_worker():
    first, _ = ordered.enqueue(), ordered.enqueue()
    claim_only(first)
    due = MaintenanceTimer("default").next_due()
    assert due.turn is None
    assert due.promotion > timedelta(days=365).total_seconds()


def test_assert_survives_reports_a_blocked_ordered_run_as_unfinished(apply):
    with pytest.raises(AssertionError, match=re.escape(UNFINISHED)):
        assert_survives(lambda: [apply.enqueue(1, "waits"), apply.enqueue(1, "held")], check=lambda: True)


def test_the_health_check_reports_an_ordered_run_as_overdue_only_after_its_turn_has_come(execute):
    def find_overdue(age):
        execute("UPDATE durable_workflow_status SET updated_at = updated_at - %s", timedelta(hours=age))
        return [each.split("'")[1] for each in health.problems(timedelta(minutes=5)) if "been due" in each]

    first, second = ordered.enqueue(), ordered.enqueue()
    assert find_overdue(1) == [first.id]
    running = claim_only(first)
    assert find_overdue(1) == []
    end(running, "complete")
    assert find_overdue(0) == []
    assert find_overdue(1) == [second.id]


def test_the_id_of_a_deleted_ordered_run_can_be_reused_with_a_different_limit_key():
    first, second = ordered.using(id="same").enqueue(), ordered.enqueue()
    end(claim_only(first), "complete")
    control.delete(first)
    ordered.using(id="same", limit_key="other").enqueue()
    assert {run.id for run in claim()} == {"same", second.id}


def test_sql_function_durable_turn_after_blocks_a_run_until_its_cancelled_predecessor_stops(execute):
    ordered.using(id="first").enqueue()
    ordered.using(id="second").enqueue()
    echo.using(id="plain").enqueue()
    running = claim()
    for ended in ("first", "plain"):
        control.cancel(ended)
        execute(
            "INSERT INTO durable_workflow_status (id, name, status, queue, priority, delay_until, attempt,"
            " max_attempts, claims, awaited, created_at, updated_at, input, serialization, attributes,"
            " headers) VALUES (%s, 'w', 'DELAYED', 'default', 0, now(), 0, 1, 0, false, now(), now(), '',"
            " 'json', '{}', durable_turn_after(%s))",
            f"after {ended}",
            ended,
        )
    assert claim() == []
    for run in running:
        free_slot(run.fence)
    assert {run.id for run in claim()} == {"after first", "after plain"}


@pytest.mark.parametrize("keys", [1, 1000])
@pytest.mark.usefixtures("new_tables")
def test_unblocking_the_next_ordered_run_reads_few_rows_whatever_the_backlog(keys, apply, execute):
    execute("ANALYZE durable_turn")  # The statistics now say that the table is empty.
    runs = apply.enqueue_many([((number % keys, number), {}) for number in range(2000)])
    while pass_turns("default"):
        pass
    runs[0].cancel()
    with connection.cursor() as cursor:
        for name in ("set_plans_and_timeouts", "set_sorts_forbidden", "lock_turns"):
            cursor.execute(sql.load(name))
        explain = f"EXPLAIN (ANALYZE, FORMAT JSON) {sql.load('update_turns')}"
        cursor.execute(explain, {"batch": 500, "first_change": 0, "oldest": None, "server": None})
        plan = cursor.fetchone()[0][0]["Plan"]
    assert Turn.objects.get(workflow_id=runs[keys].id).state == "current"

    def count_rows(node):
        own = (node["Actual Rows"] + node.get("Rows Removed by Filter", 0)) * node["Actual Loops"]
        return max([own, *map(count_rows, node.get("Plans", ()))])

    assert count_rows(plan) <= 4  # one for each range of the key


# Following


def test_on_duplicate_follow_merges_calls_into_one_waiting_run_with_the_newest_arguments():
    first = follow.enqueue(1)
    running = claim_only(first)
    second = follow.enqueue(2)
    assert follow.using(priority=7).enqueue(3) == second != first
    assert (get_arguments(second), second.record.priority) == ([3], 7)
    assert claim() == []
    end(running, "complete")
    pass_turns("default")
    enqueue_delayed("default")
    assert follow.enqueue(4) == second  # It is queued now.
    assert drain() == 1
    assert get_arguments(second) == [4]


def test_on_duplicate_follow_does_not_extend_the_delay_of_the_waiting_run():
    run = follow.using(delay=60).enqueue()
    shift(50)
    assert follow.using(delay=60).enqueue() == run
    shift(11)
    assert drain() == 1


def test_a_run_can_be_retried_or_recovered_while_a_duplicate_is_queued_behind_it():
    first = follow.enqueue(1)
    running = claim_only(first)
    second = follow.enqueue(2)
    recover(owner(running))
    end(claim_only(first), "defer")
    assert follow.enqueue(3) == second
    shift(61)
    end(claim_only(first), "fail")
    control.retry(first)
    end(claim_only(second), "complete")
    claim_only(first)
    assert get_arguments(first) == [1]


def test_on_duplicate_follow_merges_into_a_queued_run_and_waits_behind_a_running_one():
    plain = echo.using(deduplication_id="d")
    queued = plain.enqueue(1)
    assert follow.enqueue(2) == queued
    assert drain() == 1
    running = claim_only(plain.enqueue(3))
    follower = follow.enqueue(4)
    assert claim() == []
    end(running, "complete")
    claim_only(follower)


def test_a_run_that_follows_another_receives_the_messages_sent_while_it_waited_for_its_turn():
    collect = workflow(name="test.collect")(lambda: recv()).using(deduplication_id="d", on_duplicate="follow")
    first = collect.enqueue()
    drain()
    second = collect.enqueue()
    send(second, "early")
    drain()
    assert second.status == Status.DELAYED
    send(first, "late")
    drain()
    assert (first.result(), second.result()) == ("late", "early")


def test_on_duplicate_follow_reserves_the_deduplication_id_until_the_run_ends():
    first = follow.enqueue()
    running = claim_only(first)
    with pytest.raises(Deduplicated, match=first.id):
        follow.using(on_duplicate="reject").enqueue()
    assert follow.using(on_duplicate="return_existing").enqueue() == first
    end(running, "complete")
    assert follow.using(on_duplicate="reject").enqueue() != first


def test_on_duplicate_follow_raises_if_the_waiting_run_belongs_to_another_workflow():
    first = follow.enqueue(1)
    with pytest.raises(Deduplicated, match=first.id):
        two_steps.using(deduplication_id="d", on_duplicate="follow").enqueue()
    assert get_arguments(first) == [1]


def test_a_run_enqueued_with_on_duplicate_follow_is_unaffected_by_its_callers_replay_or_cancel():
    @workflow(name="test.caller")
    def caller():
        follow.using(delay=600).enqueue("body")
        sleep(60)
        recv()

    parent = caller.using(timeout=120).enqueue()
    drain()
    shared = follow.enqueue("view")
    shift(61)
    drain()
    assert get_arguments(shared) == ["view"]
    parent.cancel(cascade=True)
    shift(600)
    drain()
    assert shared.status == Status.SUCCESS


def test_an_async_workflow_can_await_a_run_enqueued_with_on_duplicate_follow():
    @workflow(name="test.async_caller")
    async def caller():
        first = await follow.aenqueue(1)
        await follow.acall(2)
        return first.id

    parent = caller.enqueue()
    drain()
    assert get_arguments(control.handle(parent.result())) == [2]


@pytest.mark.parametrize("policy", [follow, replace])
def test_run_again_in_the_admin_queues_behind_duplicates_without_merging_or_replacing_them(
    policy, admin_client
):
    first = policy.enqueue(1)
    end(claim_only(first), "fail")
    running = claim_only(policy.enqueue(2))
    waiting = follow.enqueue(3)
    address = f"/admin/durable/workflowstatus/{first.id}/again/"
    admin_client.post(address, {"arguments": '{"args": [4], "kwargs": {}}'})
    assert claim() == []
    end(running, "complete")
    end(claim_only(waiting), "complete")
    (again,) = claim()
    assert [get_arguments(run) for run in (waiting, control.handle(again.id))] == [[3], [4]]
    follow.enqueue(5)
    assert claim() == []


def test_run_again_of_a_moved_run_still_queues_behind_the_calls_to_its_first_queue(admin_client):
    Queue.objects.set("spare")
    first = follow.enqueue(1)
    drain("spare")  # The run gets its turn, and enters the default queue.
    first.resume(queue="spare")
    first.cancel()
    claim_only(follow.enqueue(2))
    address = f"/admin/durable/workflowstatus/{first.id}/again/"
    admin_client.post(address, {"arguments": '{"args": [3], "kwargs": {}}'})
    assert drain("spare") == 0
    assert control.counts(queue="spare", status="delayed") == {Status.DELAYED: 1}


# Replacing


def test_on_duplicate_replace_cancels_other_runs_and_waits_for_their_code_to_stop():
    first = replace.enqueue(1)
    running = claim_only(first)
    second, third = replace.enqueue(2), replace.enqueue(3)
    with pytest.raises(WorkflowCancelled, match=f"replaced by run {second.id}"):
        first.result()
    assert second.status == Status.CANCELLED
    assert claim() == []
    free_slot(running.fence)
    claim_only(third)


def test_on_duplicate_replace_cancels_an_ordinary_deduplicated_run_and_waits_for_its_code_to_stop():
    plain = echo.using(deduplication_id="d").enqueue()
    running = claim_only(plain)
    new = replace.enqueue()
    assert plain.status == Status.CANCELLED
    assert claim() == []
    free_slot(running.fence)
    claim_only(new)


def test_on_duplicate_replace_does_not_cancel_a_run_that_is_enqueued_again_with_the_same_id():
    run = replace.using(id="mine").enqueue()
    assert replace.using(id="mine").enqueue() == run
    assert drain() == 1


@pytest.mark.parametrize("policy", ["follow", "replace"])
@pytest.mark.parametrize("place", ["body", "step"])
def test_a_run_that_enqueues_a_duplicate_of_itself_finishes_before_the_duplicate(policy, place):
    ended = []

    def again():
        own.enqueue(2)

    @workflow(name="test.itself")
    def itself(number):
        if number == 1:
            step(name="again")(again)() if place == "step" else again()
            sleep(60)
        ended.append(number)

    own = itself.using(deduplication_id="d", on_duplicate=policy)
    own.enqueue(1)
    drain(replay=False)
    shift(61)
    drain(replay=False)
    assert ended == [1, 2]


# Bad use


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda: workflow(ordered=True), "limit key"),
        (lambda: ordered.using(limit_key=None), "limit key"),
        (lambda: echo.using(limit_key="k", ordered="yes"), "True or False"),
        (lambda: follow.using(limit_key="k", ordered=True), "only one"),
        (lambda: echo.using(on_duplicate="follow").enqueue(), "deduplication_id"),
        (lambda: echo.using(on_duplicate="replace").enqueue_many([((), {})]), "deduplication_id"),
        (lambda: ordered.debounce("key", 1).enqueue(), "debounce"),
        (ordered.start, "enqueue"),
        (follow.start, "enqueue"),
    ],
)
def test_invalid_ordering_and_deduplication_options_are_rejected(call, message):
    with pytest.raises(InvalidOption, match=message):
        call()
    assert not WorkflowStatus.objects.exists()


@pytest.mark.parametrize("place", ["body", "step"])
@pytest.mark.parametrize(
    ("own", "child"),
    [
        (ordered, ordered),
        (follow, follow),
        # This run takes turns only from the moment that it is followed.
        (echo.using(deduplication_id="d"), follow),
        (echo.using(deduplication_id="d"), replace),
    ],
)
@pytest.mark.parametrize(
    "wait",
    [
        lambda child: child.enqueue().result() if step_number() else child(),
        lambda child: child.enqueue().result(timeout=5),
        lambda child: gather("ended" if step_number() else echo.enqueue(), child.enqueue()),
        lambda child: wait_first(child.enqueue()),
    ],
)
def test_waiting_for_a_run_ordered_behind_the_current_run_raises_an_error(own, child, wait, place):
    @workflow(name="test.blocks_itself")
    def parent():
        return step(name="waits")(lambda: wait(child))() if place == "step" else wait(child)

    echo.using(id="ended").enqueue()
    drain()
    options = {name: getattr(own.options, name) for name in ("limit_key", "ordered", "deduplication_id")}
    run = parent.using(**options, on_duplicate=own.options.on_duplicate).enqueue()
    drain()
    with pytest.raises(InvalidOption, match="forever"):
        run.result(timeout=0)


def test_an_async_step_cannot_wait_for_a_run_ordered_behind_its_own_run():
    @step
    async def waits():
        return await (await follow.aenqueue()).aresult()

    @workflow(name="test.blocks_itself")
    async def parent():
        return await waits()

    run = parent.using(deduplication_id="d").enqueue()
    drain()
    with pytest.raises(InvalidOption, match="forever"):
        run.result(timeout=0)


def test_a_workflow_can_handle_the_error_from_awaiting_a_run_that_is_queued_behind_it():
    @workflow(name="test.catches", limit_key="k", ordered=True)
    def parent():
        behind, other = ordered.enqueue(), ordered.using(limit_key="other").enqueue()
        error, _ = gather(behind, other, return_exceptions=True)
        first = wait_first(behind, other)
        behind.cancel()
        sleep(60)
        return type(error).__name__, first == other

    run = parent.enqueue()
    drain()
    shift(61)
    drain()
    assert run.result() == ("InvalidOption", True)


def test_eager_mode_executes_ordered_runs_in_order(apply, applied):
    with eager():
        first = apply.enqueue(1, "waits")
        apply.enqueue(1, "second")
        assert applied == []
        send(first, None)
        assert applied == ["waits", "second"]
        assert follow.enqueue().status == replace.enqueue().status == Status.SUCCESS


@pytest.mark.parametrize(
    ("damage", "invariant"),
    [
        ("UPDATE durable_turn SET change_seq = NULL", "lost_turn"),
        ("UPDATE durable_turn SET state = 'current'", "wrong_turn"),
        ("DELETE FROM durable_turn", "wrong_turn"),
    ],
)
def test_the_invariant_check_detects_corrupt_ordering_rows(damage, invariant, execute):
    ordered.enqueue_many([((), {})] * 2)
    execute(damage)
    assert invariant in [each.invariant for each in violations("default")]
    WorkflowStatus.objects.all().delete()
