"""wait_first() with topics and a timeout."""

import asyncio

import pytest

from django_durable import (
    arecv,
    await_first,
    control,
    recv,
    send,
    sleep,
    wait_first,
    workflow,
)
from django_durable.exceptions import InvalidIdentifier, InvalidOption, OutsideWorkflow
from django_durable.health.invariants import violations
from django_durable.testing import shift

pytestmark = pytest.mark.django_db


@pytest.fixture(params=["sync", "async"])
def race(request, drain):
    """A waiting run, whose result says what came first. It then sleeps, so that the wait is replayed."""

    @workflow
    def deliver():
        recv("delivered")

    @workflow
    def follow():
        first = wait_first(deliver.using(id="delivery").enqueue(), topics=["cancel", "change"], timeout=3600)
        found = [first, recv(first, timeout=0)] if isinstance(first, str) else first and first.id
        recv("end")
        return found

    @workflow
    async def afollow():
        end = asyncio.create_task(arecv("end"))
        delivery = await deliver.using(id="delivery").aenqueue()
        first = await await_first(delivery, topics=["cancel", "change"], timeout=3600)
        found = [first, await arecv(first, timeout=0)] if isinstance(first, str) else first and first.id
        await end
        return found

    run = (follow if request.param == "sync" else afollow).enqueue()
    drain()
    return run


def finish(run, drain):
    drain()
    assert control.replay(run).fits
    send(run, None, "end")
    drain()
    assert not violations("default")
    return run.result()


def test_wait_first_returns_the_run_that_finishes(race, drain):
    send("delivery", None, "delivered")
    send(race, None, "unrelated")
    assert finish(race, drain) == "delivery"


def test_wait_first_picks_the_oldest_message_and_leaves_it_for_recv(race, drain):
    send(race, "older", "change")
    send(race, "newer", "cancel")
    assert finish(race, drain) == ["change", "older"]


def test_wait_first_returns_none_on_timeout_even_if_a_message_arrives_later(race, drain):
    shift(3599)
    drain()
    shift(2)
    drain()
    send(race, None, "cancel")
    assert finish(race, drain) is None


@pytest.mark.parametrize("is_message_first", [True, False])
def test_wait_first_returns_the_earlier_of_a_finished_run_and_a_message(race, drain, is_message_first):
    events = [lambda: control.cancel("delivery"), lambda: send(race, "now", "cancel")]
    for happen in reversed(events) if is_message_first else events:
        happen()
    assert finish(race, drain) == (["cancel", "now"] if is_message_first else "delivery")


def test_why_waiting_and_the_admin_show_all_topics_of_wait_first(race, admin_client, drain):
    reason = control.why_waiting(race)[-1]
    assert all(f"'{topic}'" in reason.text for topic in ("cancel", "change"))
    assert reason.runs == ("delivery",)
    assert reason.until is not None
    assert control.replay(race).fits

    page = f"/admin/durable/workflowstatus/{race.id}/change/"
    assert all(text in admin_client.get(page).text for text in ("&#x27;change&#x27;", "Times out at"))
    shift(3601)
    drain()
    assert "Timed out" in admin_client.get(page).text


def test_wait_first_without_a_timeout_counts_as_a_single_step(drain):
    @workflow
    def listen():
        wait_first(topics=["a", "b"])
        sleep(0)

    run = listen.enqueue()
    drain()
    send(run, None, "b")
    drain()
    assert [step.number for step in control.steps(run)] == [1, 2]


def test_removing_the_recorded_topic_from_wait_first_is_a_replay_mismatch(drain):
    topics = ["a", "b"]

    @workflow
    def listen():
        wait_first(topics=topics)
        recv("end")

    run = listen.enqueue()
    send(run, None, "b")
    drain()
    topics.remove("b")
    assert not control.replay(run).fits


def test_wait_first_outside_a_workflow_accepts_a_timeout_but_not_topics(drain):
    run = workflow(name="quick")(lambda: None).enqueue()
    assert wait_first(run, timeout=0) is None
    drain()
    assert wait_first(run, timeout=0) == run
    with pytest.raises(OutsideWorkflow):
        wait_first(run, topics=["cancel"])


@pytest.mark.parametrize(
    "options", [{"topics": "cancel"}, {"topics": [None]}, {"topics": ["a"], "timeout": -1}, {"timeout": 1}]
)
def test_wait_first_rejects_invalid_options(options):
    with pytest.raises((InvalidOption, InvalidIdentifier)):
        wait_first(**options)


@pytest.mark.parametrize(("receives", "warnings"), [(True, 0), (False, 1)])
def test_wait_first_warns_if_the_workflow_repeatedly_leaves_the_message_unread(
    drain, caplog, receives, warnings
):
    @workflow
    def listen():
        for _ in range(5):
            topic = wait_first(topics=["paid"])
            if receives:
                recv(topic)
            sleep(60)

    run = listen.enqueue()
    for _ in range(5):
        send(run, None, "paid")
        drain()
        shift(61)
    assert [getattr(each, "event", "") for each in caplog.records].count("message_never_received") == warnings
