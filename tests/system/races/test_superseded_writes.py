"""A superseded execution's writes of every kind are refused, however it was superseded."""

from datetime import timedelta
from functools import partial

import pytest
from django.db import transaction
from django.db.models.functions import Now

from django_durable.database import statements
from django_durable.exceptions import Superseded
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Ending, Receipt
from tests.support.worker_jobs import claim_ready
from tests.system.races.executions import (
    ENDINGS,
    USING,
    as_it_stands,
    cancel,
    checkpoint,
    claim,
    end,
    owner,
    recover,
    release,
    running,
    status,
)
from tests.testapp.models import Ledger

pytestmark = pytest.mark.slow


def recovered(run):
    recover(owner(run))


def claimed_again(run):
    recover(owner(run))
    claim(run.queue)


def claimed_again_by_the_same_worker(run):
    mine = owner(run)
    recover(mine)
    claim_ready(1, run.queue, executor=mine)


def cancelled(run):
    cancel(run.id)


def ended_by_its_successor(run):
    recover(owner(run))
    (successor,) = claim(run.queue)
    checkpoint(successor)
    end(successor, "complete")


def timed_out(run):
    WorkflowStatus.objects.filter(pk=run.id).update(deadline=Now() - timedelta(seconds=1))
    statements.fetch(
        "update_past_deadline", {"batch": 10, "error": "{}", "refused": [], "lookback": None}, USING
    )


def released(run):
    release(run)


@transaction.atomic
def atomic_step(run):
    Ledger.objects.create(run_id=run.id, step="a")
    try:
        with Writer(USING).joining() as write:
            write(Checkpoint(run.id, run.token, 1, "step", "1", None, "json"))
    except Superseded:
        transaction.set_rollback(True)
        return False
    return True


WRITES = {
    "checkpoint": checkpoint,
    "next checkpoint": lambda run: checkpoint(run, 2),
    "atomic step": atomic_step,
    "release": release,
    **{how: partial(end, how=how) for how in ENDINGS},
}
SUPERSEDED = [
    recovered,
    claimed_again,
    claimed_again_by_the_same_worker,
    cancelled,
    ended_by_its_successor,
    timed_out,
    released,
]


@pytest.mark.parametrize("superseded", SUPERSEDED, ids=lambda way: way.__name__)
def test_every_write_is_rejected_after_a_worker_has_lost_ownership_of_the_run(race, superseded):
    zombie, other = race.side(), race.side()
    for write in WRITES:
        run = zombie.do(running, write, write)
        other.do(superseded, run)
        before = as_it_stands(write)
        assert (write, zombie.do(WRITES[write], run)) == (write, False)
        assert as_it_stands(write) == before
    assert not Ledger.objects.exists()


def test_every_kind_of_write_by_the_current_execution_is_accepted(race):
    side = race.side()
    assert {write: side.do(call, running(write, write)) for write, call in WRITES.items()} == dict.fromkeys(
        WRITES, True
    )


def test_a_bulk_write_rejects_the_rows_of_a_cancelled_run_and_stores_those_of_other_runs(race):
    runs = [running(name) for name in "abc"]
    cancel("b")
    rows = [Checkpoint(run.id, run.token, 1, "step", "1", None, "json") for run in runs]
    Writer(USING).submit(*map(Receipt, rows))
    assert set(StepOutput.objects.values_list("workflow_id", "step")) == {("a", 1), ("c", 1)}
    endings = [Ending(run.fence, ENDINGS["complete"]) for run in runs]
    receipts = list(map(Receipt, endings))
    Writer(USING).submit(*receipts)
    assert [receipt.error is None for receipt in receipts] == [True, False, True]
    assert [status(name) for name in "abc"] == ["SUCCESS", "CANCELLED", "SUCCESS"]
