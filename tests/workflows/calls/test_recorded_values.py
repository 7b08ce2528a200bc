"""now(), uuid4() and random() return the same values in a replay."""

from datetime import timedelta
from uuid import UUID

import pytest
from asgiref.sync import async_to_sync
from django.utils import timezone

from django_durable import anow, arandom, asleep, auuid4, control, now, random, sleep, step, uuid4, workflow
from django_durable.exceptions import AwaitNeeded
from django_durable.testing import shift

DAY = timedelta(days=1)


@pytest.mark.parametrize("is_async", [False, True])
def test_now_uuid4_and_random_return_the_same_values_on_replay(drain, is_async):
    seen = []

    def body():
        seen.append((now(), uuid4(), random(), uuid4()))
        sleep(DAY)

    async def async_body():
        seen.append((await anow(), await auuid4(), await arandom(), await auuid4()))
        await asleep(DAY)

    before = timezone.now()
    run = workflow(async_body if is_async else body).enqueue()
    drain(replay=False)
    shift(DAY)
    drain(replay=False)
    assert control.replay(run).fits
    time, one, number, other = seen[0]
    assert (run.status, seen) == ("SUCCESS", [seen[0]] * 3)
    assert before <= time <= timezone.now()
    assert isinstance(one, UUID)
    assert one != other
    assert 0 <= number < 1


def test_shifting_the_test_clock_changes_the_time_seen_by_workflows_and_steps(drain):
    @step
    def read_time():
        return now()

    @workflow
    def waits():
        end, days = now() + 2 * DAY, 0
        while now() < end:
            sleep(DAY)
            days += 1
        return days, read_time() >= end

    run = waits.enqueue()
    for _ in range(3):
        drain()
        shift(DAY)
    assert run.result() == (2, True)


def test_uuid4_and_random_inside_a_step_are_not_recorded_separately(drain):
    @step
    def draw():
        return uuid4(), random()

    run = workflow(name="draws")(lambda: draw()).enqueue()
    drain()
    assert [each.name for each in run.steps()] == [draw.name]


def test_now_and_uuid4_work_outside_a_run_without_a_database(settings):
    assert uuid4() != async_to_sync(auuid4)()
    assert timezone.is_aware(now())
    settings.USE_TZ = False
    assert timezone.is_naive(now())


def test_now_in_an_async_workflow_raises_an_error_that_suggests_anow(drain):
    @workflow
    async def body():
        return now()

    body.enqueue()
    with pytest.raises(AwaitNeeded, match=r"anow\(\)"):
        drain(raise_errors=True)
