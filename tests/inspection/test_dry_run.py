"""A dry run accepts unchanged code however the run ended, and never writes."""

from contextlib import suppress

import pytest
from django.contrib.auth.models import Group
from django.core.management import CommandError, call_command
from django.db import transaction
from django.db.models.functions import Now

from django_durable import Cancel, Fail, Snooze, control, gather, recv, sleep, step, wait_first
from django_durable.exceptions import WorkflowNotFound
from django_durable.models import AppVersion, Queue, WorkflowStatus
from tests.support.replays import (
    _nothing_ran_yet,
    deploy,
    first,
    recorded,
    replay,
)

__all__ = ["_nothing_ran_yet"]
pytestmark = [pytest.mark.slow, pytest.mark.django_db]


class Unimportable(Exception):
    pass


Unimportable.__qualname__ = "Gone"


@step
def breaks():
    raise Unimportable("in a step")


def raises(error):
    raise error


def passes_on_what_is_not_there():
    for look in (
        lambda: gather(control.handle("nobody")),
        lambda: wait_first(control.handle("nobody")),
        lambda: control.handle("nobody").status,
    ):
        with suppress(WorkflowNotFound):
            look()
    sleep(0)


ENDS = {
    "a value": lambda: 1,
    "nothing": lambda: None,
    "what equals nothing": lambda: [float("nan")],
    "Fail": lambda: raises(Fail("no")),
    "Cancel": lambda: raises(Cancel("no")),
    "Snooze": lambda: raises(Snooze(60)),
    "an error": lambda: raises(ValueError("no")),
    "an unimportable error": lambda: raises(Unimportable("no")),
    "an unimportable error of a step": lambda: breaks(),
    "SystemExit": lambda: raises(SystemExit(3)),
    "a value that cannot be stored": lambda: object(),
    "a long sleep": lambda: sleep(3600),
    "what is not there": passes_on_what_is_not_there,
}


@pytest.mark.parametrize("end", ENDS)
@pytest.mark.parametrize("use_tz", [True, False], ids=["aware", "naive"])
def test_unchanged_code_matches_the_history_however_the_run_ended(settings, end, use_tz):
    settings.USE_TZ = use_tz
    run = recorded(ENDS[end])
    assert "calls replayed" in replay(run)


def test_a_quarantined_run_replays_without_a_mismatch():
    run = recorded(lambda: first())
    WorkflowStatus.objects.filter(pk=run.id).update(status="MAX_RECOVERY_ATTEMPTS_EXCEEDED", output=None)
    assert "1 of 1 calls replayed" in replay(run)


def test_a_replay_that_returns_the_same_set_in_a_different_order_is_not_a_mismatch():
    texts = [f"text {n}" for n in range(1000)]
    backwards = texts[::-1]
    run = recorded(lambda: set(texts))
    deploy(lambda: set(backwards))
    assert "0 of 0 calls replayed" in replay(run)


@pytest.mark.parametrize("now", [{"other"}, {"text", "more"}, None])
def test_a_replay_that_returns_a_set_with_different_members_is_a_mismatch(now):
    run = recorded(lambda: {"text"})
    deploy(lambda: now)
    with pytest.raises(CommandError, match="different value"):
        replay(run)


@pytest.mark.parametrize("now", [Fail("no"), KeyError("no"), SystemExit(3)])
def test_a_replay_that_raises_a_different_error_is_a_mismatch(now):
    run = recorded(lambda: raises(ValueError("no")))
    deploy(lambda: raises(now))
    with pytest.raises(CommandError, match="raised"):
        replay(run)


def test_a_dry_run_does_not_pause_or_unpause_queues_or_promote_versions():
    AppVersion.objects.create(name="one", registered_at=Now(), promoted_at=Now())

    def manages():
        first()
        control.pause(["default"])
        control.unpause(["default"])
        control.pause(["default"])
        control.set_latest_version("one")
        return 2

    run = recorded(manages)
    control.unpause(["default"])
    before = AppVersion.objects.values().get()
    assert "5 of 5 calls replayed" in replay(run)
    assert Queue.objects.get(pk="default").paused_at is None
    assert AppVersion.objects.values().get() == before


def writes():
    first()
    Group.objects.create(name=f"group {Group.objects.count()}")


def writes_and_goes_on():
    first()
    with suppress(Exception), transaction.atomic():
        Group.objects.create(name=f"group {Group.objects.count()}")


def locks():
    first()
    with transaction.atomic():
        list(Group.objects.select_for_update())


@pytest.mark.parametrize(
    ("body", "is_strict"),
    [(writes, True), (writes_and_goes_on, True), (locks, True), (writes, False), (locks, False)],
)
def test_a_write_outside_a_step_is_reported_and_changes_nothing(body, is_strict):
    run = recorded(lambda: [first(), recv()])
    WorkflowStatus.objects.update(rules=None, is_strict=is_strict)
    deploy(body)
    before = list(Group.objects.values())
    with pytest.raises(CommandError, match=r"test_dry_run.py:\d+" if is_strict else "read-only"):
        replay(run)
    assert list(Group.objects.values()) == before
    Group.objects.create(name="the transaction around it goes on")


def test_a_dry_run_lets_a_lenient_run_read_outside_a_step_and_runs_no_commit_callbacks(
    django_capture_on_commit_callbacks,
):
    told = []

    def reads():
        first()
        transaction.on_commit(lambda: told.append("committed"))
        return Group.objects.count()

    run = recorded(lambda: first() and 0)
    WorkflowStatus.objects.update(rules=None, is_strict=False)
    deploy(reads)
    with django_capture_on_commit_callbacks(execute=True):
        assert "1 of 1 calls replayed" in replay(run)
    assert told == []


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize(("is_strict", "told"), [(True, "outside a step"), (False, "INSERT in a read-only")])
def test_a_write_outside_a_step_is_reported_in_an_async_workflow(is_strict, told):
    async def writes():
        await Group.objects.acreate(name=f"group {await Group.objects.acount()}")

    run = recorded(lambda: recv())
    WorkflowStatus.objects.update(rules=None, is_strict=is_strict)
    deploy(writes)
    with pytest.raises(CommandError, match=told):
        call_command("durable_replay", run.id)
    assert Group.objects.count() == 0


def test_a_waiting_run_replays_up_to_its_wait():
    run = recorded(lambda: recv("m"))
    assert "call 1, durable.recv" in replay(run)
