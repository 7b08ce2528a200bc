"""Concurrent steps and claims together never exceed the rate limit of a key."""

from contextlib import closing

import pytest

from django_durable import step, workflow
from django_durable.claims.rates import StartRequest, take_start
from django_durable.models import Limit, RateStart
from django_durable.testing import drain
from django_durable.workflows.steps import limits
from tests.factories import QueueFactory
from tests.support.queue_world import HERE
from tests.support.race import LONGEST, Side
from tests.system.races.lines import claim, ids, line

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


def ask(call):
    return take_start(StartRequest({"k:1": 1}, "step", call, None), "default").due


@pytest.fixture(params=["k:1", "k:*"])
def sides(request):
    Limit.objects.set(request.param, max_starts=1, per=3600, pattern=request.param == "k:*")
    QueueFactory(name=HERE)
    line("k:1")
    with closing(Side()) as first, closing(Side()) as second:
        yield first, second


def test_a_step_waits_for_a_concurrent_step_to_commit_before_checking_the_rate_limit(sides):
    first, second = sides
    first.begin()
    assert first.do(ask, "first") is None
    due = second.blocked(ask, "second")
    first.commit()
    assert due.result(LONGEST) is not None
    assert RateStart.objects.count() == 1


def test_a_claim_skips_a_limit_key_that_a_step_has_locked(sides):
    first, _ = sides
    first.begin()
    assert first.do(ask, "first") is None
    claims = claim()
    first.commit()
    assert (ids(claims), claims.found_limit_locked, ids(claim())) == ([], True, [])


def test_unpausing_a_limit_key_wakes_a_run_that_was_suspended_concurrently(race, monkeypatch):
    call = step(name="call", limit_key="k")(lambda: None)
    run = workflow(name="test.held")(lambda: call()).enqueue()
    Limit.objects.hold("k", 3600)
    lifter = race.side()
    lifter.begin()

    def lift_afterwards(request, using):
        answer = take_start(request, using)
        lifter.do(Limit.objects.lift, "k")
        return answer

    monkeypatch.setattr(limits, "take_start", lift_afterwards)
    drained = race.blocked(drain)
    assert run.status == "WAITING"
    lifter.commit()
    drained.result(LONGEST)
    assert run.status == "SUCCESS"


def test_a_step_does_not_deadlock_with_a_transaction_that_unpauses_and_edits_its_limit(sides):
    first, second = sides
    Limit.objects.hold("k:1", 3600)
    first.begin()
    first.do(Limit.objects.lift, "k:1")
    due = second.blocked(ask, "step")
    first.do(Limit.objects.set, "k:1", max_starts=2, per=3600)
    first.commit()
    assert due.result(LONGEST) is None
