"""Runs released before they start don't count against a rate limit."""

from datetime import timedelta
from uuid import uuid4

import pytest

from django_durable import sleep, step, workflow
from django_durable.claims.claimer import Claimer
from django_durable.core.run import Run
from django_durable.models import Limit, Queue, RateStart, WorkflowStatus
from django_durable.runs.writer import Writer
from tests.support.worker_jobs import claim_ready, end_delays, execute_claimed, release
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
HOUR = timedelta(hours=1)


@pytest.fixture
def claimer() -> Claimer:
    return Claimer(uuid4(), "default")


@pytest.fixture(params=["queue", "partition", "key"], autouse=True)
def _three_an_hour(request: pytest.FixtureRequest) -> None:
    match request.param:
        case "queue":
            Queue.objects.set("default", rate_limit=3, rate_period=HOUR)
        case "partition":
            Queue.objects.set("default", partition_rate_limit=3, partition_rate_period=HOUR)
        case "key":
            Limit.objects.set("k", max_starts=3, per=HOUR)


def enqueued(count: int) -> list[str]:
    return [echo.using(limit_key="k", partition_key="p").enqueue(number).id for number in range(count)]


def claimed(claimer: Claimer, slots: int = 9) -> list[Run]:
    return claimer.claim("default", slots).runs


def test_runs_that_are_released_before_they_start_do_not_count_against_the_rate(claimer: Claimer) -> None:
    ids = enqueued(5)
    taken = claimed(claimer)
    assert len(taken) == 3
    release(taken[1:], unstarted=taken[1:])
    assert RateStart.objects.count() == 1
    assert [run.id for run in claimed(claimer)] == ids[1:3]
    assert claimed(claimer) == []


def test_runs_that_are_released_after_they_start_count_against_the_rate(claimer: Claimer) -> None:
    enqueued(5)
    taken = claimed(claimer)
    Writer("default").release(taken[2:])
    Writer("default").release(taken[:2], is_unstarted=False)
    assert RateStart.objects.count() == 2
    assert len(claimed(claimer)) == 1


def test_runs_whose_code_the_worker_lacks_do_not_count_against_the_rate(drain) -> None:
    here, gone = enqueued(3), enqueued(2)
    WorkflowStatus.objects.filter(pk__in=gone).update(name="gone.app", priority=5)
    for _ in range(4):
        end_delays()
        runs = claim_ready(slots=2)
        assert sorted(run.id for run in runs) == sorted(gone)
        for run in runs:
            execute_claimed(run)
    assert not RateStart.objects.exists()
    drain()
    assert WorkflowStatus.objects.filter(pk__in=here, status="SUCCESS").count() == 3


def test_releasing_a_run_does_not_refund_the_rate_limit_usage_of_another_run(claimer: Claimer) -> None:
    """As where the rate came while the run was under way: others have started since."""
    enqueued(2)
    (first,) = claimed(claimer, 1)
    RateStart.objects.all().delete()
    claimed(claimer, 1)
    release([first], unstarted=[first])
    assert RateStart.objects.count() == 1


def test_releasing_a_run_with_a_stale_claim_token_does_not_refund_rate_limit_usage(claimer: Claimer) -> None:
    enqueued(1)
    mine = claimed(claimer)
    release(mine)
    claimed(claimer)
    release(mine, unstarted=mine)
    assert RateStart.objects.count() == 2


@step
def said(word: str) -> str:
    return word


@workflow(name="starts.napper")
def napper() -> str:
    sleep(3600)
    return said("awake")


def test_releasing_a_woken_run_does_not_refund_rate_limit_usage(drain) -> None:
    run = napper.using(limit_key="k", partition_key="p").enqueue()
    drain()
    assert RateStart.objects.count() == 1
    WorkflowStatus.objects.filter(pk=run.id).update(wake_at=WorkflowStatus.objects.get(pk=run.id).created_at)
    other = enqueued(1)
    runs = claim_ready()
    assert sorted(r.id for r in runs) == sorted([run.id, *other])
    release(runs, unstarted=[r for r in runs if r.id == run.id])
    assert RateStart.objects.count() == 2


def test_runs_that_started_before_a_rate_was_set_do_not_count_against_it(claimer: Claimer) -> None:
    Queue.objects.set("free", concurrency=9)
    for number in range(3):
        echo.using(queue="free").enqueue(number)
    assert len(claimer.claim("free", 1).runs) == 1
    Queue.objects.set("free", rate_limit=1, rate_period=HOUR)
    assert len(claimer.claim("free", 2).runs) == 1
    assert claimer.claim("free", 1).runs == []
