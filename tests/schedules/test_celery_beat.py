"""Periodic tasks of django-celery-beat become schedules, or stay there with a reason."""

from __future__ import annotations

from datetime import timedelta
from types import SimpleNamespace

import pytest

from django_durable import workflow
from django_durable.models import Schedule
from django_durable.schedules.celery_beat import take_over_rows

pytestmark = pytest.mark.django_db


class Row(SimpleNamespace):
    """What a `PeriodicTask` of django-celery-beat has."""

    def __init__(self, **given):
        none = dict.fromkeys(
            (
                *("interval", "crontab", "solar", "clocked", "start_time", "expires", "expire_seconds"),
                *("queue", "priority"),
            )
        )
        own = {"name": "nightly", "task": "shop.tasks.clean", "args": "[]", "kwargs": "{}", "one_off": False}
        super().__init__(enabled=True, saved=[], **{**none, **own, **given})

    def save(self, update_fields):
        self.saved += update_fields


def crontab(**given):
    every = dict.fromkeys(("minute", "hour", "day_of_week", "day_of_month", "month_of_year"), "*")
    return SimpleNamespace(**{**every, "timezone": "Europe/Berlin", **given})


@pytest.fixture(autouse=True)
def clean():
    @workflow(name="shop.clean", aliases=["shop.tasks.clean"], schedulable=True)
    def clean(days: int = 7) -> None: ...

    return clean


def test_a_crontab_and_an_interval_become_schedules_and_are_disabled_in_beat():
    by_clock = Row(
        crontab=crontab(minute="30", hour="2", day_of_week="monday, friday"),
        kwargs='{"days": 3}',
        expire_seconds=60,
    )
    often = Row(name="often", interval=SimpleNamespace(every=5, period="minutes"), queue="slow", priority=3)
    found = take_over_rows([by_clock, often], "default", dry_run=False)
    assert [task.is_taken for task in found] == [True, True]
    nightly, other = Schedule.objects.all()
    assert (nightly.cron, nightly.zone, nightly.options) == (
        "30 2 * * mon,fri",
        "Europe/Berlin",
        {"expires_in": 60},
    )
    assert (nightly.workflow, '"days":3' in nightly.input.replace(" ", "")) == ("shop.clean", True)
    assert (other.interval, other.queue) == (timedelta(minutes=5), "slow")
    assert found[1].says.endswith("Every 5 min; without its priority, 3")
    assert (by_clock.enabled, by_clock.saved) == (False, ["enabled"])


def test_a_dry_run_changes_nothing_on_either_side():
    row = Row(crontab=crontab(hour="2"))
    (found,) = take_over_rows([row], "default", dry_run=True)
    assert found.is_taken
    assert row.enabled
    assert not Schedule.objects.exists()


@pytest.mark.parametrize(
    ("given", "reason"),
    [
        ({"task": "shop.tasks.unknown"}, "no workflow is called"),
        ({"task": "celery.backend_cleanup"}, "RETENTION"),
        ({"one_off": True}, "runs once"),
        ({"solar": object()}, "solar"),
        ({"expires": object()}, "end date"),
        ({"crontab": crontab(day_of_month="1", day_of_week="mon")}, "where both fit"),
        ({"crontab": crontab(minute="90")}, "cannot be read"),
        ({"crontab": crontab(), "args": "[1, 2]"}, "cannot be called with these arguments"),
        ({"crontab": crontab(), "args": "[1,"}, "stays there"),
    ],
)
def test_a_task_that_cannot_be_imported_stays_in_beat_with_a_reason_and_blocks_no_other(given, reason):
    bad, good = Row(**given), Row(name="good", crontab=crontab(hour="3"))
    refused, taken = take_over_rows([bad, good], "default", dry_run=False)
    assert reason in refused.says
    assert bad.enabled
    assert taken.is_taken
    assert [row.name for row in Schedule.objects.all()] == ["good"]
