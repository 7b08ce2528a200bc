"""advance() passes the waits within a stretch of time, in their order."""

from datetime import timedelta

import pytest
from django.db import transaction
from django.test import TestCase

from django_durable import Status, asleep, continue_as_new, now, recv, send, sleep, step, workflow
from django_durable.exceptions import InsideTransaction, InvalidOption
from django_durable.models import Limit
from django_durable.testing import aadvance, advance, eager, fail_step
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db
DAY = timedelta(days=1)


@pytest.fixture
def sent():
    return []


@pytest.fixture
def drip(sent):
    @step(name="mail", max_attempts=3)
    def mail(name):
        sent.append(name)

    @workflow(name="drip")
    def drip(name, pauses):
        for days in pauses:
            sleep(days * DAY)
            mail(name)

    return drip


@pytest.mark.parametrize("is_eager", [False, True])
def test_the_waits_of_several_runs_end_in_their_order(drip, sent, is_eager):
    with eager(is_eager):
        drip.enqueue("a", [1, 1, 3])
        drip.enqueue("b", [3, 1, 2])
        advance(6 * DAY)
    assert "".join(sent) == "aabbab"


def test_time_that_is_left_over_counts_toward_the_next_wait(drip, sent):
    drip.enqueue("a", [1, 3])
    advance(4 * DAY - timedelta(minutes=1))
    assert len(sent) == 1
    advance(60)
    assert len(sent) == 2


def test_a_message_arrives_only_if_it_is_sent_before_the_timeout():
    @workflow(name="asks")
    def asks():
        return recv(timeout=2 * DAY)

    @workflow(name="answers")
    def answers(run_id, days):
        sleep(days * DAY)
        send(run_id, "yes")

    early, late = asks.enqueue(), asks.enqueue()
    answers.enqueue(early.id, 1)
    answers.enqueue(late.id, 3)
    advance(7 * DAY)
    assert (early.result(), late.result()) == ("yes", None)


def test_a_run_times_out_between_two_of_its_waits(drip, sent):
    run = drip.using(timeout=2 * DAY).enqueue("a", [1, 2])
    advance(7 * DAY)
    assert (run.status, sent) == (Status.CANCELLED, ["a"])


def test_a_rate_limit_admits_runs_in_each_period():
    Limit.objects.set("api", rate_limit=2, rate_period=DAY)
    runs = [echo.using(limit_key="api").enqueue(number) for number in range(7)]
    assert advance(2.5 * DAY) == 6
    assert runs[-1].status == Status.QUEUED


def test_an_error_is_raised_only_if_no_retry_succeeds(drip, sent):
    drip.enqueue("a", [1])
    with fail_step("mail", ConnectionError, times=2):
        advance(2 * DAY, raise_errors=True)
    assert sent == ["a"]

    drip.enqueue("b", ["tomorrow"])
    with pytest.raises(TypeError):
        advance(DAY, raise_errors=True)


def test_children_and_continuations_see_the_time_that_has_passed(sent):
    @workflow(name="child")
    def child(began):
        sent.append((now() - began).days)

    @workflow(name="daily")
    def daily(began):
        sleep(DAY)
        child.enqueue(began)
        continue_as_new(began)

    daily.enqueue(now())
    advance(3 * DAY, replay=False)
    assert sent == [1, 2, 3]


def test_too_many_executions_fail_the_test(drip):
    drip.enqueue("a", [1] * 10)
    with pytest.raises(AssertionError, match="executions"):
        advance(10 * DAY, most=2)


@pytest.mark.parametrize("by", [-1, "soon", None])
def test_an_invalid_duration_is_rejected(by):
    with pytest.raises(InvalidOption):
        advance(by)


def test_it_cannot_be_called_inside_a_transaction():
    with transaction.atomic(), pytest.raises(InsideTransaction, match="advance"):
        advance(DAY)


class AsyncTests(TestCase):
    async def test_an_async_test_passes_several_sleeps(self):
        @workflow(name="naps")
        async def naps():
            await asleep(DAY)
            await asleep(1)

        run = await naps.aenqueue()
        await aadvance(DAY + timedelta(seconds=1))
        assert await run.astatus() == Status.SUCCEEDED
