"""sleep() waits until a datetime."""

from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from django.utils import timezone

from django_durable import Status, asleep, sleep, workflow
from django_durable.exceptions import InvalidOption
from django_durable.testing import advance, drain

pytestmark = pytest.mark.django_db

DAY = timedelta(days=1)


@workflow
def remind(*moments):
    for moment in moments:
        sleep(moment)


@workflow
async def async_remind(*moments):
    for moment in moments:
        await asleep(moment)


@pytest.mark.parametrize("function", [remind, async_remind])
def test_each_sleep_ends_at_its_moment_in_any_time_zone(function):
    now = timezone.now()
    run = function.enqueue(now + DAY, (now + 3 * DAY).astimezone(ZoneInfo("Asia/Tokyo")))
    advance(3 * DAY - timedelta(minutes=1))
    assert run.status == Status.WAITING
    advance(timedelta(minutes=2))
    assert run.status == Status.SUCCESS


def test_a_moment_in_the_past_does_not_delay_the_run():
    run = remind.enqueue(timezone.now() - DAY)
    drain()
    assert run.status == Status.SUCCESS


def test_a_naive_datetime_is_refused():
    run = remind.enqueue(datetime.fromisoformat("2030-01-01"))
    drain()
    with pytest.raises(InvalidOption, match="aware datetime"):
        run.result()
