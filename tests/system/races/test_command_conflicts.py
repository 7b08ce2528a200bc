"""Commands survive deadlocks, and concurrent readers see a consistent state."""

import pytest
from django.db import connection

from django_durable import Status, control
from django_durable.exceptions import WorkflowCancelled
from django_durable.models import StepOutput, WorkflowStatus
from tests.factories import StepFactory, WorkflowFactory

pytestmark = pytest.mark.slow


def hold(run):
    return list(WorkflowStatus.objects.select_for_update().filter(pk=run))


def let_others_be_given_up():
    """Who looks for a deadlock first is its victim."""
    with connection.cursor() as cursor:
        cursor.execute("SET LOCAL deadlock_timeout = '20s'")


@pytest.mark.parametrize(
    "verb",
    [
        lambda ids: control.cancel(ids),
        lambda ids: control.resume(ids),
        lambda ids: control.set_priority(ids, 7),
        lambda ids: control.set_delay(ids, delay=60),
    ],
    ids=["cancel", "resume", "set_priority", "set_delay"],
)
def test_a_command_on_several_runs_is_retried_after_a_deadlock(race, verb):
    first, second = (WorkflowFactory.create(status=Status.ENQUEUED, id=name).id for name in "ab")
    rival, ours = race.side(), race.side()
    rival.begin()
    rival.do(let_others_be_given_up)
    rival.do(hold, second)
    late = ours.blocked(verb, [first, second])
    rival.do(hold, first)
    rival.commit()
    assert late.result(30) == [first, second]


def test_a_fork_keeps_its_history_if_the_original_is_deleted_concurrently(race):
    run = WorkflowFactory.create(status=Status.ERROR).id
    for number in (1, 2):
        StepFactory.create(workflow_id=run, step=number)
    forking = race.side()
    forking.begin()
    (copy,) = forking.do(control.fork, run, from_step=3)
    deleting = race.blocked(control.delete, run)
    forking.commit()
    assert deleting.result(30) == [run]
    assert StepOutput.objects.filter(workflow_id=copy).count() == 2


def test_result_reads_the_status_and_the_outcome_in_one_query(db, django_assert_num_queries):
    """With two, a retry in between would leave it with a status that doesn't fit the outcome."""
    run = control.handle(WorkflowFactory.create(status=Status.ENQUEUED).id)
    run.cancel(reason="enough")
    with django_assert_num_queries(1), pytest.raises(WorkflowCancelled, match="enough"):
        run.result()
