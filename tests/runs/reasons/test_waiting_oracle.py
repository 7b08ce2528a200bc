"""The reported reasons for waiting agree with what a worker actually claims."""

import random

import pytest

from django_durable import Status, control
from django_durable.control import Cause
from django_durable.models import WorkflowStatus
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory, WorkflowFactory
from tests.support.sizes import size
from tests.support.worker_jobs import claim_ready

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
HELD = {Cause.LIMIT_FULL, Cause.NO_VERSION, Cause.LIMIT_BLOCKS_ITSELF}


def a_world(dice):
    """A queue with limits, full of runs of some keys and partitions."""
    queue = QueueFactory.create(
        concurrency=dice.choice([None, 3, 6]),
        partition_concurrency=dice.choice([None, 1, 2]),
        fair=dice.random() < 0.5,
    )
    for key in ("a", "b"):
        LimitFactory(key=key, max_running=dice.choice([1, 2, 9]))
    for status in [Status.PENDING] * 3 + [Status.ENQUEUED] * 15:
        WorkflowFactory.create(
            status=status,
            queue=queue.name,
            limit_key=dice.choice([None, "a", "b"]),
            partition_key=dice.choice([None, "p", "q"]),
            priority=dice.choice([0, 0, 1]),
        )
    return queue


@pytest.mark.parametrize("seed", range(size(3, thorough=8)))
def test_a_worker_claims_exactly_the_runs_that_why_waiting_reports_as_next(seed):
    queue = a_world(random.Random(seed))
    worker = ExecutorFactory.create()
    waiting = list(WorkflowStatus.objects.filter(status=Status.ENQUEUED).values_list("pk", flat=True))
    next_ones = {pk for pk in waiting if control.why_waiting(pk)[0].cause == Cause.NEXT}
    taken = {run.id for run in claim_ready(100, queue.name, executor=worker.pk)}
    assert next_ones == taken
    for pk in set(waiting) - taken:
        assert HELD & {reason.cause for reason in control.why_waiting(pk)}, control.why_waiting(pk)
