"""With catch_up="all", and in a backfill, the occurrences of a unique job execute one at a time."""

import json
from datetime import UTC, datetime, timedelta

import pytest
from django.db.models import F
from django.urls import reverse

from django_durable import Snooze, Status, control, schedules
from django_durable.exceptions import Deduplicated
from django_durable.models import Schedule, WorkflowStatus
from django_durable.schedules.firing import Scheduler
from django_durable.testing import advance, drain

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]
DAY = timedelta(days=1)
OPTIONS = {
    "arguments": {"unique": True},
    "key": {"unique": "{account}"},
    "follow": {"unique": True, "on_duplicate": "follow"},
    "replace": {"unique": "{account}", "on_duplicate": "replace"},
    "ordered": {"unique": True, "ordered": True, "limit_key": "books"},
}
seen = []


def invoice(account):
    """Take an hour, during which other runs could start."""
    seen.append(schedules.occurrence())
    if seen.count(seen[-1]) == 1:
        raise Snooze(3600)


@pytest.fixture
def declare(settings, monkeypatch):
    from django_durable.tasks import task

    def declare(**options):
        monkeypatch.setitem(globals(), "invoice", task(schedulable=True, **options)(invoice))
        schedules.set("daily", invoice, every=DAY, args=[7], catch_up="all")

    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    seen.clear()
    return declare


def catch_up():
    Schedule.objects.update(starts_after=F("starts_after") - 3 * DAY)
    Scheduler("default").run_once()


def backfill():
    now = datetime.now(UTC)
    assert schedules.backfill("daily", now - 3 * DAY, now) == 3


def list_days(*ago):
    today = datetime.now(UTC).replace(hour=0, minute=0, second=0, microsecond=0)
    return [today - days * DAY for days in ago]


@pytest.mark.parametrize("start", [catch_up, backfill])
@pytest.mark.parametrize("options", OPTIONS)
@pytest.mark.parametrize("duplicate", [None, "queued", "begun"])
def test_every_occurrence_executes_alone_and_in_order(declare, options, start, duplicate):
    declare(**OPTIONS[options])
    if duplicate:
        invoice.enqueue(account=7)
    if duplicate == "begun":
        drain()
    start()
    advance(DAY)
    assert seen == [None, None] * bool(duplicate) + list_days(2, 2, 1, 1, 0, 0)
    assert Schedule.objects.get().skipped_since is None


@pytest.mark.parametrize("options", ["arguments", "key"])
def test_a_call_is_a_duplicate_until_the_last_occurrence_has_ended(declare, options):
    declare(**OPTIONS[options])
    catch_up()
    for _ in range(3):
        assert invoice.enqueue(account=7).id.startswith("sched-")
        with pytest.raises(Deduplicated):
            schedules.run_now("daily")
        advance(3700)
    assert set(WorkflowStatus.objects.values_list("status", flat=True)) == {Status.SUCCEEDED}
    assert not invoice.enqueue(account=7).id.startswith("sched-")


def test_later_occurrences_wait_behind_a_backfill_that_has_given_some_their_runs(declare):
    declare(unique=True)
    assert schedules.backfill("daily", *list_days(3, 1)) == 2
    drain()
    catch_up()
    advance(DAY)
    assert seen == list_days(3, 3, 2, 2, 1, 1, 0, 0)


@pytest.mark.parametrize("verb", ["resume", "rewind", "fork", "again"])
@pytest.mark.parametrize("options", ["arguments", "key"])
def test_an_occurrence_that_starts_again_waits_for_an_unfinished_duplicate(
    declare, admin_client, options, verb
):
    declare(**OPTIONS[options])
    assert schedules.backfill("daily", *list_days(2, 1)) == 1
    occurrence = WorkflowStatus.objects.get().pk
    control.cancel(occurrence)
    invoice.enqueue(account=7)
    drain()
    if verb == "again":
        assert run_again(admin_client, occurrence, 7).status_code == 302
    else:
        getattr(control, verb)(occurrence)
    drain()
    assert seen == [None]
    advance(DAY)
    assert seen == [None, None, *list_days(2, 2)]


@pytest.mark.parametrize("account", [7, 8])
@pytest.mark.parametrize("position", [0, 1])
@pytest.mark.parametrize("options", ["arguments", "key", "follow"])
def test_an_edited_occurrence_waits_only_for_runs_with_its_new_arguments(
    declare, admin_client, options, position, account
):
    declare(**OPTIONS[options])
    backfill()
    occurrence = WorkflowStatus.objects.order_by("pk")[position]
    assert run_again(admin_client, occurrence.pk, account).status_code == 302
    drain()
    assert len(seen) == (1 if account == 7 else 2)


def run_again(client, run, account):
    address = reverse("admin:durable_workflowstatus_again", args=[run])
    return client.post(address, {"arguments": json.dumps({"args": [account], "kwargs": {}})})
