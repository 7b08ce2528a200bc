"""When commands race with a run's end, no undo is lost and no undone run continues."""

import json

import pytest

from django_durable import control
from django_durable.exceptions import TransitionRefused
from django_durable.models import Undo
from django_durable.runs.headers import build_follow_up
from django_durable.runs.writes import Change
from django_durable.testing import drain
from django_durable.workflows.calls.handle import Handle
from django_durable.workflows.follow_ups import UNDO_WORKFLOW
from tests.system.races.executions import cancel, end, owner, recover, running, write

pytestmark = pytest.mark.slow


def store_undo(run):
    headers = json.dumps(build_follow_up("undo", UNDO_WORKFLOW, run=run.id))
    texts = dict.fromkeys(
        ("step_name", "name", "key", "idempotency_key", "input", "serialization"), "lost:step"
    )
    write(Change(run.fence, "insert_undo", {**texts, "step": 1, "headers": headers}))


def test_cancelling_a_run_enqueues_an_undo_that_was_registered_concurrently(race):
    run = running()
    with race.holding(store_undo, run):
        late = race.blocked(cancel)
    late.result(30)
    (undo,) = Handle("w").follow_ups()
    assert undo.status == "DELAYED"
    recover(owner(run))
    drain()
    assert "UnknownUndo" in undo.record.error


def test_an_undo_is_not_registered_if_a_concurrent_cancel_commits_first(race):
    run = running()
    with race.holding(cancel):
        late = race.blocked(store_undo, run)
    late.result(30)
    assert (Undo.objects.count(), Handle("w").follow_ups()) == (0, [])


@pytest.mark.parametrize(("how", "verb"), [("fail", control.retry), ("cancel", control.resume)])
def test_retry_and_resume_are_rejected_if_a_concurrent_transaction_starts_undoing_the_run(race, how, verb):
    run = running()
    store_undo(run)
    with race.holding(end, run, how):
        late = race.blocked(verb, "w")
    with pytest.raises(TransitionRefused, match="undone"):
        late.result(30)
