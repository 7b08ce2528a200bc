"""The program against 0.3.0: undos, turns, limits on steps, batches and test helpers. Leave it as it is."""

from __future__ import annotations

import threading
from datetime import UTC, datetime, timedelta
from functools import partial
from uuid import UUID

import pytest
from asgiref.sync import async_to_sync
from django.contrib import admin
from django.contrib.auth.models import User
from django.core.management import CommandError, call_command
from django.db import connection
from django.db.migrations import Migration
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
from django.db.models import F, Q
from django.test import override_settings

import django_durable as durable
from django_durable import Selection, Status, exceptions, in_batches, signals, step, workflow
from django_durable.admin import batch_action, enqueue_selection
from django_durable.models import Limit
from django_durable.operations import RequireBackfill, StartBackfill
from django_durable.payloads.supported_types import register_codec
from django_durable.tasks import SoftTimeout, task
from django_durable.testing import aassert_survives, adrain, assert_survives, drain, eager, shift
from django_durable.workflows.calls.handle import Handle
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
HOUR = timedelta(hours=1)
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
log: list[str] = []


@pytest.fixture(autouse=True)
def _empty_log():
    log.clear()


@step
def note(text):
    log.append(text)
    return text


@step(atomic=True)
def release(order):
    log.append(f"release {order}")


@step(atomic=True, undo=release)
def reserve(order):
    log.append(f"reserve {order}")


@step(max_attempts=10)
def refund(order):
    log.append(f"refund {order}")


@step(undo=refund)
def charge(order):
    log.append(f"charge {order}")


@step(limit_key="mail:{account}", cost=lambda account, recipients: len(recipients))
def send_receipts(account, recipients):
    return len(recipients)


@step(atomic=True)
def increment(rows, by=1):
    rows.update(amount=F("amount") + by)


@step(isolated=True, soft_timeout=0.1, timeout=60)
def dawdle():
    try:
        threading.Event().wait(60)
    except exceptions.SoftTimeout:
        return "cleaned up"


class Coupon:
    def __init__(self, code):
        self.code = code


register_codec("program.coupon", Coupon, lambda coupon: coupon.code, Coupon)


@workflow(name="program.close_order")
def close_order(run):
    if run.status in (Status.ERROR, Status.CANCELLED):
        note(f"close {run.arguments()['order']}")


with override_settings(TASKS=TASKS):

    @task(unique="{order}", on_duplicate="follow", expires_in=HOUR, on_failure=close_order)
    def export(order):
        return order

    @task(isolated=True, timeout=300, soft_timeout=200, max_memory=1000)
    def convert(order):
        return order


@pytest.fixture
def buy():
    @workflow(name="program.buy", on_failure=close_order)
    def buy(order):
        reserve(order)
        charge(order)
        if durable.recv() == "out of stock":
            raise LookupError(order)

    return buy


@pytest.fixture
def wait_for_message():
    @workflow(name="program.wait_for_message")
    def wait_for_message(name):
        note(name)
        durable.recv()

    return wait_for_message


@pytest.fixture
def rows():
    Ledger.objects.bulk_create(Ledger(amount=0) for _ in range(5))
    return Ledger.objects.all()


def amounts():
    return set(Ledger.objects.values_list("amount", flat=True))


@pytest.mark.parametrize("end", [Handle.cancel, lambda run: durable.send(run, "out of stock")])
def test_a_run_that_ends_without_success_is_undone_and_then_handled(buy, end):
    run = buy.enqueue(7)
    drain()
    end(run)
    drain()
    assert log == ["reserve 7", "charge 7", "refund 7", "release 7", "close 7"]
    assert [each.record.name for each in run.follow_ups()] == ["django_durable.undo", "program.close_order"]
    assert async_to_sync(run.afollow_ups)() == run.follow_ups()
    assert async_to_sync(run.aarguments)() == run.arguments() == {"order": 7}
    with pytest.raises(exceptions.TransitionRefused):
        run.rewind()

    copy = run.fork()
    durable.send(copy, "shipped")
    drain()
    assert (copy.status, copy.follow_ups(), log[5:]) == ("SUCCESS", [], ["reserve 7", "charge 7"])


def test_calls_that_follow_a_run_share_one_more_run(wait_for_message):
    follow = wait_for_message.using(deduplication_id="post:1", on_duplicate="follow")
    first = follow.enqueue("first")
    drain()
    second = follow.enqueue("second")
    assert follow.enqueue("third") == second
    drain()
    assert second.status == "DELAYED"
    durable.send(first, None)
    drain()
    assert log == ["first", "third"]


def test_a_new_run_replaces_the_old_one(wait_for_message):
    replace = wait_for_message.using(deduplication_id="post:1", on_duplicate="replace")
    old = replace.enqueue("old")
    drain()
    new = replace.enqueue("new")
    drain()
    assert (old.status, new.status, log) == ("CANCELLED", "WAITING", ["old", "new"])


def test_ordered_runs_of_a_key_execute_one_at_a_time():
    @workflow(name="program.apply_event", limit_key="customer:{customer}", ordered=True)
    def apply_event(customer, event):
        note(event)
        durable.recv()

    first = apply_event.enqueue(1, "first")
    apply_event.using(priority=10).enqueue(1, "second")
    options = durable.Options(limit_key="customer:1", ordered=True)
    durable.enqueue_by_name("program.apply_event", 1, "third", options=options)
    apply_event.using(ordered=False).enqueue(1, "unordered")
    drain()
    assert sorted(log) == ["first", "unordered"]
    durable.send(first, None)
    drain()
    assert log[2:] == ["second"]


def test_a_pattern_limits_each_key_separately(wait_for_message):
    Limit.objects.set("customer:*", max_running=1, pattern=True)
    runs = [wait_for_message.using(limit_key=f"customer:{key}").enqueue(key) for key in "aab"]
    drain()
    assert [run.status for run in runs] == ["WAITING", "ENQUEUED", "WAITING"]


def test_a_step_waits_for_the_rate_of_its_key_and_for_a_hold():
    receipts = workflow(name="program.receipts")(lambda: send_receipts(1, ["ada", "grace"]))
    Limit.objects.set("mail:1", max_starts=3, per=HOUR)
    runs = [receipts.enqueue(), receipts.enqueue()]
    drain()
    assert [run.result_now for run in runs] == [2, None]

    Limit.objects.hold("mail:1", until=2 * HOUR)
    shift(HOUR)
    drain()
    assert runs[1].status == "WAITING"
    assert Limit.objects.lift("mail:1")
    drain()
    assert runs[1].result_now == 2

    async def hold_and_lift():
        await Limit.objects.ahold("mail:2", until=60)
        return [await Limit.objects.alift("mail:2") for _ in range(2)]

    assert async_to_sync(hold_and_lift)() == [True, False]


def test_batches_change_each_row_once(rows):
    busy = [False, True]

    @workflow(name="program.batches")
    def batches():
        twice = partial(increment, by=2)
        return in_batches(rows.all(), twice, size=3, pause=HOUR, pause_while=lambda: busy and busy.pop())

    @workflow(name="program.async_batches")
    async def async_batches():
        return await durable.ain_batches(rows.all(), increment, size=2)

    runs = [batches.enqueue(), async_batches.enqueue()]
    for _ in range(4):
        drain()
        shift(HOUR)
    assert ([run.result_now for run in runs], amounts()) == ([5, 5], {3})


def test_a_selection_is_handed_to_a_workflow(rows):
    @workflow(name="program.add")
    def add(selection, by):
        assert isinstance(selection, Selection)
        return selection.count, in_batches(selection, partial(increment, by=by))

    run = enqueue_selection(add, rows, 4)
    drain()
    assert (run.result(), amounts()) == ((5, 5), {4})


def test_an_admin_action_changes_the_selected_rows(admin_client, monkeypatch):
    deactivate = step(name="deactivate", atomic=True)(lambda users: users.update(is_active=False))
    deactivate_users = workflow(name="program.deactivate")(lambda users: in_batches(users, deactivate))
    action = batch_action(deactivate_users, description="Deactivate these", permissions=["change"])
    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [action])
    user = User.objects.create(username="ada")
    assert "Deactivate these" in admin_client.get("/admin/auth/user/").text
    admin_client.post("/admin/auth/user/", {"action": "program.deactivate", "_selected_action": [user.pk]})
    drain()
    assert list(User.objects.filter(is_active=False)) == [user]


def test_a_migration_starts_a_backfill_and_a_later_one_requires_it(rows, monkeypatch):
    workflow(name="program.backfill")(lambda: in_batches(rows.filter(amount=0), increment))
    start, require = Migration("start", "testapp"), Migration("require", "testapp")
    start.operations = [StartBackfill("ledger", "program.backfill", condition=Q(amount=0))]
    require.operations = [RequireBackfill("ledger", "program.backfill", condition=Q(amount=0))]
    (previous,) = MigrationLoader(None).graph.leaf_nodes("testapp")
    start.dependencies, require.dependencies = [previous], [("testapp", "start")]
    load_disk = MigrationLoader.load_disk

    def load_these_too(loader):
        load_disk(loader)
        loader.disk_migrations |= {("testapp", "start"): start, ("testapp", "require"): require}

    monkeypatch.setattr(MigrationLoader, "load_disk", load_these_too)
    with pytest.raises(CommandError, match=r"program\.backfill"):
        MigrationExecutor(connection).migrate([("testapp", "require")])
    drain()
    MigrationExecutor(connection).migrate([("testapp", "require")])
    assert (durable.retrieve("backfill:program.backfill").result(), amounts()) == (5, {1})


def test_the_time_and_random_values_are_the_same_in_each_replay():
    seen = []

    @workflow(name="program.values")
    def values():
        seen.append((durable.now(), durable.uuid4(), durable.random()))
        durable.sleep(HOUR)

    @workflow(name="program.async_values")
    async def async_values():
        seen.append((await durable.anow(), await durable.auuid4(), await durable.arandom()))
        await durable.arecv()

    values.enqueue()
    run = async_values.enqueue()
    drain()
    durable.send(run, None)
    drain()
    assert (len(seen), len(set(seen))) == (3, 2)
    for time, identifier, number in seen:
        assert abs(time - datetime.now(UTC)) < HOUR
        assert isinstance(identifier, UUID)
        assert 0 <= number < 1


def test_a_registered_type_can_be_an_argument():
    run = workflow(name="program.redeem")(lambda coupon: coupon.code).enqueue(Coupon("spring"))
    drain()
    assert run.result() == "spring"


def test_an_isolated_step_cleans_up_at_its_soft_timeout():
    run = workflow(name="program.dawdle")(lambda: dawdle()).enqueue()
    drain()
    assert run.result() == "cleaned up"


def test_tasks_follow_each_other_expire_and_have_handlers(settings):
    settings.TASKS = TASKS
    first = export.enqueue(7)
    assert export.enqueue(7).id == first.id
    shift(2 * HOUR)
    drain()
    first.refresh()
    assert (first.status, log) == ("FAILED", ["close 7"])


def test_an_isolated_task_has_limits(settings):
    settings.TASKS = TASKS
    assert SoftTimeout is exceptions.SoftTimeout
    with eager():
        assert convert.enqueue(8).return_value == 8


def test_drain_can_raise_the_error_of_a_run():
    divide = workflow(name="program.divide")(lambda by: 1 / by)
    for execute in drain, async_to_sync(adrain):
        divide.enqueue(0)
        with pytest.raises(ZeroDivisionError):
            execute(raise_errors=True)


def test_eager_mode_executes_a_run_when_it_is_enqueued(settings):
    divide = workflow(name="program.divide")(lambda by: 1 / by)
    with eager():
        assert (divide.using(delay=HOUR).enqueue(2).result_now, divide.enqueue(0).status) == (0.5, "ERROR")
    with eager(raise_errors=True), pytest.raises(ZeroDivisionError):
        divide.enqueue(0)

    settings.DURABLE = {"EAGER": True, "EAGER_RAISE_ERRORS": True}
    with pytest.raises(ZeroDivisionError):
        divide.enqueue(0)
    with eager(False):
        assert divide.enqueue(0).status == "ENQUEUED"


def test_the_eager_fixture_does_the_same(durable_eager):
    assert workflow(name="program.one")(lambda: 1).enqueue().result_now == 1


def test_a_run_is_crashed_at_every_step():
    remind = workflow(name="program.remind")(lambda: note("reminder"))

    def start():
        log.clear()
        return remind.enqueue()

    assert assert_survives(start, check=lambda run: run.result() == "reminder")
    with pytest.raises(AssertionError, match="note"):
        async_to_sync(aassert_survives)(start, check=lambda: log == ["reminder"])


@pytest.mark.django_db(transaction=True)
def test_a_worker_says_when_it_starts_and_stops():
    def receiver(signal, isolated, **kwargs):
        heard.append((signal, isolated))

    heard = []
    for signal in signals.process_started, signals.process_stopping:
        signal.connect(receiver)
    try:
        call_command("run_queues", "--burst", "-v0")
    finally:
        for signal in signals.process_started, signals.process_stopping:
            signal.disconnect(receiver)
    assert heard == [(signals.process_started, False), (signals.process_stopping, False)]
