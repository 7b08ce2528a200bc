"""A step with a limit key waits for the key's rate or hold, in order and without using an attempt."""

import asyncio
import os
from datetime import UTC, datetime, timedelta

import pytest
from asgiref.sync import async_to_sync
from django.contrib.auth.models import Permission
from django.db import transaction

from django_durable import Status, control, step, step_context, workflow
from django_durable.claims import rates
from django_durable.exceptions import (
    InsideTransaction,
    InvalidIdentifier,
    InvalidLimit,
    InvalidOption,
)
from django_durable.models import Limit, RateStart
from django_durable.models.limit import LimitHold, RateWaiter, read_holds
from django_durable.runs import commands
from django_durable.testing import drain, shift
from django_durable.worker.maintenance.retention import Pruner
from django_durable.workflows.steps import limits
from tests.factories import QueueFactory
from tests.support.child_processes import burst
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db

HOUR = 3600


@pytest.fixture
def calls():
    return []


@pytest.fixture(params=["sync", "atomic", "async step", "async body", "sync step of an async body"])
def any_charge(request, calls):
    def record(order):
        calls.append(order)
        return step_context().attempt

    async def arecord(order):
        return record(order)

    is_async = request.param in ("async step", "async body")
    options = {"timeout": 5} if is_async else {"atomic": request.param == "atomic"}
    call = step(limit_key="stripe", **options)(arecord if is_async else record)

    async def async_body(order):
        return await call.acall(order)

    def sync_body(order):
        return call(order)

    return workflow(name="charge")(async_body if "async body" in request.param else sync_body)


@pytest.fixture
def charge(calls):
    @step(limit_key="stripe", cost=lambda order, cost: cost)
    def call(order, cost):
        calls.append(order)

    @workflow(name="charge")
    def charge(order, cost=1):
        call(order, cost)

    return charge


@async_to_sync
async def wait(coroutine):
    return await coroutine


def get_causes(run):
    return [reason.cause for reason in control.why_waiting(run.id) if reason.cause != "no_worker"]


def test_rate_limited_steps_suspend_their_runs_and_only_as_many_wake_as_the_rate_allows(any_charge, calls):
    Limit.objects.set("stripe", max_starts=2, per=HOUR)
    runs = [any_charge.enqueue(order) for order in range(5)]
    drain()
    assert [run.status for run in runs] == [Status.SUCCESS] * 2 + [Status.WAITING] * 3
    shift(HOUR + 1)
    assert (drain(), sorted(calls)) == (2, [0, 1, 2, 3])
    shift(HOUR + 1)
    assert (drain(), sorted(calls)) == (1, [0, 1, 2, 3, 4])
    assert [run.result() for run in runs] == [1] * 5
    assert not RateWaiter.objects.exists()


def test_a_limit_key_without_a_rate_limit_does_not_delay_steps(charge, calls):
    charge.enqueue(1)
    drain()
    Limit.objects.set("stripe", max_running=1)
    charge.using(limit_key="stripe").enqueue(2)
    drain()
    assert (calls, RateStart.objects.count()) == ([1, 2], 0)


def test_each_attempt_counts_toward_the_rate_limit_and_waiting_uses_no_attempt():
    attempts = []

    @step(limit_key="stripe", max_attempts=3, interval=0.001)
    def call():
        attempts.append(step_context().attempt)
        if len(attempts) < 3:
            raise ConnectionError

    Limit.objects.set("stripe", max_starts=2, per=HOUR)
    run = workflow(name="retries")(lambda: call()).enqueue()
    drain()
    assert (attempts, run.status) == ([1, 2], Status.WAITING)
    shift(HOUR + 1)
    drain()
    assert (attempts, run.status) == ([1, 2, 3], Status.SUCCESS)


def test_runs_that_wake_late_do_not_exceed_the_rate_and_keep_their_order(charge, calls):
    Limit.objects.set("stripe", max_starts=1, per=HOUR)
    for order in range(4):
        charge.enqueue(order)
    drain()
    shift(10 * HOUR)
    drain()
    charge.enqueue(4)
    for done in range(2, 6):
        drain()
        assert calls == list(range(done))
        shift(HOUR + 1)


def test_a_short_rate_limit_wait_does_not_suspend_the_run(charge, calls):
    Limit.objects.set("stripe", max_starts=1, per=0.1)
    charge.enqueue_many([((order,), {}) for order in range(3)])
    assert (drain(), calls) == (3, [0, 1, 2])
    first, second, third = sorted(RateStart.objects.values_list("started_at", flat=True))
    assert min(second - first, third - second) >= timedelta(seconds=0.1)


def test_rate_limited_steps_start_in_order_and_all_proceed_once_the_limit_is_removed(
    charge, calls, monkeypatch
):
    monkeypatch.setattr(rates, "MAX_SCHEDULED", 2)
    Limit.objects.set("stripe", max_starts=1, per=HOUR)
    charge.enqueue_many([((order,), {}) for order in range(12)])
    drain()
    for done in range(2, 6):
        shift(HOUR + 1)
        assert (drain(), calls) == (1, list(range(done)))
    Limit.objects.clear("stripe")
    drain()
    assert sorted(calls) == list(range(12))


@pytest.mark.parametrize("change", ["set", "update"])
def test_raising_a_rate_limit_starts_waiting_steps_sooner(charge, calls, change):
    Limit.objects.set("stripe", max_starts=1, per=HOUR)
    charge.enqueue_many([((order,), {}) for order in range(12)])
    drain()
    Limit.objects.set("stripe", max_starts=6) if change == "set" else Limit.objects.update(max_starts=6)
    drain()
    assert sorted(calls) == list(range(6))
    shift(HOUR + 1)
    drain()
    assert sorted(calls) == list(range(12))


@pytest.mark.slow
@pytest.mark.parametrize("change", ["lift", "clear", "set"])
def test_a_limit_change_just_before_suspension_still_wakes_the_run(any_charge, monkeypatch, change):
    if change == "lift":
        Limit.objects.hold("stripe", HOUR)
    else:
        Limit.objects.set("stripe", max_starts=1, per=HOUR)
        any_charge.enqueue(0)
        drain()

    def change_afterwards(request, using):
        answer = rates.take_start(request, using)
        if answer.due is not None:
            getattr(Limit.objects, change)("stripe", **({"max_starts": 2} if change == "set" else {}))
        return answer

    monkeypatch.setattr(limits, "take_start", change_afterwards)
    run = any_charge.enqueue(1)
    drain()
    assert run.status == Status.SUCCESS


def test_cancelling_a_rate_limited_run_lets_the_next_one_take_its_position(charge, calls):
    Limit.objects.set("stripe", max_starts=1, per=HOUR)
    runs = [charge.enqueue(order) for order in range(4)]
    drain()
    control.cancel(runs[2].id)
    for _ in range(2):
        shift(HOUR + 1)
        drain()
    assert (calls, runs[2].status) == ([0, 1, 3], Status.CANCELLED)
    assert not RateWaiter.objects.exists()


@pytest.mark.parametrize("is_nested", [False, True])
def test_cancelling_a_run_interrupts_a_step_that_is_waiting_for_a_blocked_limit_key(
    calls, settings, monkeypatch, is_nested
):
    settings.DURABLE = {"SUSPEND_AFTER": 2 * HOUR}
    monkeypatch.setattr(limits, "RECHECK", 0.01)
    take_start = rates.take_start

    def cancel_afterwards(request, using):
        answer = take_start(request, using)
        commands.cancel([run.id], using=using)
        return answer

    monkeypatch.setattr(limits, "take_start", cancel_afterwards)
    call = step(name="call", limit_key="stripe")(lambda: calls.append(1))
    outer = step(name="outer")(lambda: call())
    Limit.objects.hold("stripe", HOUR)
    run = workflow(name="cancelled")(lambda: (outer if is_nested else call)()).enqueue()
    drain()
    assert (run.status, calls) == (Status.CANCELLED, [])


def test_a_rate_limited_step_in_a_paused_queue_blocks_other_steps_only_briefly(charge, calls):
    QueueFactory(name="other")
    Limit.objects.set("stripe", max_starts=1, per=HOUR)
    charge.enqueue(0)
    drain()
    charge.using(queue="other").enqueue(1)
    drain()
    control.pause("other")
    shift(HOUR + 10)
    charge.enqueue(2)
    drain()
    assert calls == [0, 2]


def test_new_runs_do_not_starve_steps_waiting_for_the_same_rate_limit(charge):
    Limit.objects.set("stripe", max_starts=3, per=HOUR)
    charge.enqueue(0), charge.enqueue(1, cost=3)
    drain()
    queued = echo.using(limit_key="stripe").enqueue(1)
    assert (drain(), get_causes(queued)) == (0, ["rate_full"])


@pytest.mark.parametrize(("key", "still_counts"), [("stripe", True), ("other", False)])
def test_waking_a_run_does_not_consume_the_rate_capacity_that_its_step_needs(charge, key, still_counts):
    QueueFactory(name="free", waiting_holds_slot=False)
    Limit.objects.set("stripe", max_starts=1, per=HOUR)
    Limit.objects.set("other", max_running=1)
    first, second = (charge.using(queue="free", limit_key=key).enqueue(order) for order in range(2))
    drain()
    waiting = first if still_counts else second
    assert (waiting.status, waiting.record.claim_seq is not None) == (Status.WAITING, still_counts)
    shift(HOUR + 1)
    drain()
    assert waiting.status == Status.SUCCESS


def test_a_step_with_a_low_rate_limit_cost_does_not_overtake_a_waiting_step_with_a_high_cost(charge, calls):
    Limit.objects.set("stripe", max_starts=5, per=HOUR)
    for order, cost in enumerate([3, 4, 1, 1]):
        charge.enqueue(order, cost)
    drain()
    assert calls == [0]
    shift(HOUR + 1)
    drain()
    assert (sorted(calls), Limit.objects.in_use()[0].starts) == ([0, 1, 2], 5)


@pytest.mark.parametrize(("cost", "error"), [(6, InvalidLimit), (-1, InvalidOption), ("1", InvalidOption)])
def test_an_invalid_or_excessive_rate_limit_cost_fails_the_step(charge, calls, cost, error):
    Limit.objects.set("stripe", max_starts=5, per=HOUR)
    run = charge.enqueue(1, cost)
    drain()
    with pytest.raises(error, match="cost"):
        run.result()
    assert calls == []


def test_a_step_whose_cost_function_returns_zero_still_counts_once_toward_the_rate_limit(charge, calls):
    Limit.objects.set("stripe", max_starts=5, per=HOUR)
    charge.enqueue(1, 0)
    drain()
    assert (calls, RateStart.objects.count()) == ([1], 1)


def test_starting_a_rate_limited_step_removes_cancelled_runs_from_the_waiting_list(charge):
    Limit.objects.hold("stripe", HOUR)
    runs = [charge.enqueue(order) for order in range(3)]
    drain()
    control.cancel(runs)
    Limit.objects.lift("stripe")
    charge.enqueue(3)
    assert (drain(), RateWaiter.objects.count()) == (1, 0)


def test_each_async_branch_waits_for_its_own_limit_key(calls):
    @step(limit_key="account:{account}")
    async def call(account, number):
        calls.append((account, number))
        return number

    @workflow(name="branches")
    async def branches():
        return await asyncio.gather(*(call(account, n) for account in "ab" for n in range(3)))

    Limit.objects.set("account:a", max_starts=1, per=HOUR)
    run = branches.enqueue()
    for done in (4, 5, 6):
        drain()
        assert len(calls) == len(set(calls)) == done
        assert control.replay(run.id).fits
        shift(HOUR + 1)
    assert run.result() == [0, 1, 2] * 2


@step(limit_key="stripe", isolated=True, timeout=60)
def get_pid():
    return os.getpid()


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_an_isolated_step_suspends_its_run_while_its_limit_key_is_on_hold():
    Limit.objects.hold("stripe", HOUR)
    run = workflow(name="isolated")(lambda: get_pid()).enqueue()
    burst()
    assert run.status == Status.WAITING
    Limit.objects.lift("stripe")
    burst()
    assert run.result() != os.getpid()


def test_a_rate_limited_step_outside_a_workflow_blocks_until_it_may_start():
    async def answer():
        return 2

    Limit.objects.set("stripe", max_starts=1, per=0.05)
    call, acall = step(name="call", limit_key="stripe")(lambda: 1), step(limit_key="stripe")(answer)
    assert (call(), async_to_sync(acall)(), call()) == (1, 2, 1)
    first, _, last = sorted(RateStart.objects.values_list("started_at", flat=True))
    assert last - first >= timedelta(seconds=0.1)
    with transaction.atomic(), pytest.raises(InsideTransaction, match="stripe"):
        call()


def test_a_rate_limited_run_shows_why_it_is_waiting(charge, admin_client):
    Limit.objects.set("stripe", max_starts=1, per=HOUR)
    charge.enqueue(1)
    second = charge.enqueue(2)
    drain()
    (reason,) = [reason for reason in control.why_waiting(second.id) if not reason.needs_you]
    assert (reason.cause, reason.limit_key, reason.until) == ("rate_full", "stripe", second.record.wake_at)
    page = admin_client.get(f"/admin/durable/workflowstatus/{second.id}/change/").content.decode()
    assert "1 per hour" in page


@pytest.mark.parametrize(
    ("options", "error"),
    [
        ({"limit_key": ""}, InvalidIdentifier),
        ({"limit_key": "account:{missing}"}, InvalidOption),
        ({"limit_key": "stripe", "cost": 0}, InvalidOption),
        ({"cost": 2}, InvalidOption),
    ],
)
def test_the_step_decorator_rejects_an_invalid_limit_key_or_cost(options, error):
    with pytest.raises(error):
        step(name="call", **options)(lambda account: None)


class TestHold:
    @pytest.mark.parametrize("rate", [None, 100])
    @pytest.mark.parametrize("end", ["time", "lift"])
    def test_a_hold_on_a_limit_key_blocks_steps_and_runs_until_it_expires_or_is_lifted(
        self, charge, calls, rate, end
    ):
        if rate:
            Limit.objects.set("stripe", max_starts=rate, per=60)
        Limit.objects.hold("stripe", until=datetime.now(UTC) + timedelta(hours=1))
        runs = [*(charge.enqueue(order) for order in range(5)), echo.using(limit_key="stripe").enqueue(1)]
        other = echo.using(limit_key="other").enqueue(1)
        drain()
        assert (calls, other.status) == ([], Status.SUCCESS)
        assert get_causes(runs[0]) == get_causes(runs[-1]) == ["limit_held"]
        with pytest.raises(InvalidOption, match="stripe"):
            echo.using(limit_key="stripe").start(1)
        shift(HOUR + 1) if end == "time" else wait(Limit.objects.alift("stripe"))
        drain()
        assert sorted(calls) == list(range(5))
        assert {run.status for run in runs} == {Status.SUCCESS}
        assert Limit.objects.lift("stripe") is False

    def test_the_time_for_which_a_limit_key_is_blocked_can_be_extended_but_not_shortened(self, charge, calls):
        Limit.objects.hold("stripe", HOUR)
        charge.enqueue(1)
        drain()
        wait(Limit.objects.ahold("stripe", timedelta(hours=2)))
        Limit.objects.hold("stripe", 1)
        for expected in ([], [1]):
            shift(HOUR + 1)
            drain()
            assert calls == expected

    @pytest.mark.parametrize("atomic", [False, True])
    def test_a_limit_key_stays_blocked_after_the_step_that_called_hold_is_rolled_back(self, calls, atomic):
        @step(limit_key="stripe", atomic=atomic, max_attempts=2, interval=0.001)
        @transaction.atomic
        def call():
            calls.append(Ledger.objects.create(step="call"))
            if len(calls) == 1:
                Limit.objects.hold("stripe", until=HOUR)
                raise ConnectionError("429")

        run = workflow(name="throttled")(lambda: call()).enqueue()
        drain()
        assert (len(calls), Ledger.objects.count(), run.status) == (1, 0, Status.WAITING)
        shift(HOUR + 1)
        drain()
        assert (Ledger.objects.count(), run.status) == (1, Status.SUCCESS)

    @pytest.mark.parametrize(
        "until", [None, "soon", 1_800_000_000, datetime(2030, 1, 1), datetime.max.replace(tzinfo=UTC)]
    )
    def test_blocking_a_limit_key_until_an_invalid_time_is_rejected(self, until):
        with pytest.raises(InvalidOption, match="until"):
            Limit.objects.hold("stripe", until)

    @pytest.mark.parametrize("until", [-1, timedelta(seconds=-1)])
    def test_blocking_a_limit_key_until_a_past_time_has_no_effect(self, charge, calls, until):
        Limit.objects.hold("stripe", until)
        charge.enqueue(1)
        drain()
        assert calls == [1]

    @pytest.mark.parametrize("limit", ["stripe", "str*"])
    def test_a_limit_key_can_be_blocked_and_unblocked_in_the_admin(self, admin_client, charge, calls, limit):
        Limit.objects.set(limit, max_running=10, pattern=limit != "stripe")
        admin_client.post("/admin/durable/limit/hold/", {"key": "stripe", "duration": "1h"})
        charge.enqueue(1), charge.enqueue(2), echo.using(limit_key="stripe").enqueue(1)
        drain()
        for page in ("/admin/durable/limit/stripe/change/", "/admin/durable/limit/"):
            context = admin_client.get(page, follow=True).context
            assert [(hold.key, hold.queued.number, hold.steps) for hold in context["holds"]] == [
                ("stripe", 1, 2)
            ]
        assert [row.steps for row in context["cl"].result_list] == [2]
        admin_client.post("/admin/durable/limit/lift/", {"key": "stripe"})
        drain()
        assert sorted(calls) == [1, 2]

    @pytest.mark.parametrize(
        ("key", "duration"),
        [("", "1h"), ("a\0", "1h"), ("a", ""), ("a", "soon"), ("a", "0"), ("a", "99999d")],
    )
    def test_the_admin_shows_an_error_for_a_hold_with_an_invalid_key_or_duration(
        self, admin_client, key, duration
    ):
        form = {"key": key, "duration": duration}
        (message,) = admin_client.post("/admin/durable/limit/hold/", form, follow=True).context["messages"]
        assert (message.level_tag, read_holds("default")) == ("error", {})

    def test_changing_a_hold_in_the_admin_requires_permission_to_change_limits(
        self, client, django_user_model
    ):
        user = django_user_model.objects.create_user("ada", is_staff=True)
        user.user_permissions.add(Permission.objects.get(codename="view_limit"))
        client.force_login(user)
        Limit.objects.hold("stripe", HOUR)
        assert "/lift/" not in client.get("/admin/durable/limit/").text
        for change in ("hold", "lift"):
            form = {"key": "stripe", "duration": "2h"}
            assert client.post(f"/admin/durable/limit/{change}/", form).status_code == 403

    def test_the_admin_lists_a_blocked_limit_key_even_if_it_has_no_limit(self, admin_client):
        Limit.objects.hold("stripe", HOUR), Limit.objects.hold("ended", 0)
        page = admin_client.get("/admin/durable/limit/").content.decode()
        assert ("stripe" in page, page.count("On hold until")) == (True, 1)

    def test_pruning_deletes_expired_holds_and_the_waiting_list_entries_of_cancelled_runs(self, charge):
        Limit.objects.hold("stripe", HOUR), Limit.objects.hold("other", 100 * HOUR)
        run = charge.enqueue(1)
        drain()
        control.cancel(run.id)
        shift(26 * HOUR)
        Pruner("default", {}).run_once()
        assert ([hold.key for hold in LimitHold.objects.all()], RateWaiter.objects.count()) == (["other"], 0)
