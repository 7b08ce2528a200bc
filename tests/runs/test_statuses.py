"""Each command applies only to the statuses that the transition table allows."""

from datetime import timedelta

import pytest

from django_durable import Status, control
from django_durable.core.run import Fence
from django_durable.core.states import ACTIVE, FINAL, PARKED, TRANSITIONS, sources
from django_durable.exceptions import TransitionRefused, WorkflowNotFound
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.runs import cleanups
from tests.factories import StepFactory, WorkflowFactory
from tests.support.worker_jobs import free_slot

pytestmark = pytest.mark.django_db

VERBS = ["cancel", "resume", "retry"]
PAIRS = [(verb, status) for verb in VERBS for status in Status]


def one(status, **columns):
    return WorkflowFactory.create(status=status, **columns)


def columns_of(workflow_id):
    return WorkflowStatus.objects.filter(pk=workflow_id).values().get()


@pytest.mark.parametrize(("verb", "status"), PAIRS)
def test_handle_methods_accept_only_the_statuses_they_are_allowed_for(verb, status):
    run = one(status)
    before = columns_of(run.id)
    if status in sources(verb):
        getattr(control.handle(run.id), verb)()
        assert columns_of(run.id)["status"] == TRANSITIONS[verb][1]
    else:
        with pytest.raises(TransitionRefused) as refused:
            getattr(control.handle(run.id), verb)()
        assert (refused.value.verb, refused.value.status) == (verb, status)
        assert columns_of(run.id) == before


@pytest.mark.parametrize("verb", VERBS)
def test_a_bulk_control_function_changes_and_returns_only_the_runs_whose_status_allows_it(verb):
    runs = {status: one(status) for status in Status}
    before = {status: columns_of(run.id) for status, run in runs.items()}
    changed = getattr(control, verb)([*(run.id for run in runs.values()), "nobody"])
    assert set(changed) == {run.id for status, run in runs.items() if status in sources(verb)}
    for status, run in runs.items():
        expected = TRANSITIONS[verb][1] if status in sources(verb) else status
        assert columns_of(run.id)["status"] == expected
        assert (columns_of(run.id) == before[status]) == (status not in sources(verb))


@pytest.mark.parametrize("verb", VERBS)
def test_control_functions_raise_for_an_unknown_id_only_if_it_is_the_only_id_given(verb):
    assert getattr(control, verb)([]) == []
    assert getattr(control, verb)(["nobody", "no one"]) == []
    with pytest.raises(WorkflowNotFound):
        getattr(control, verb)(["nobody"])


@pytest.mark.parametrize("status", sorted(ACTIVE | {PARKED}))
def test_a_cancelled_run_releases_its_claim_and_deduplication_id_once_its_code_stops(status):
    run = one(status, deduplication_id="k", limit_key="stripe")
    control.handle(run.id).cancel(reason="not wanted")
    if status == Status.PENDING:
        free_slot(Fence(run.id, columns_of(run.id)["cancelled_claim"]))
    row = columns_of(run.id)
    held = ("line", "group_line", "enqueued_xid", "claim_token", "executor_id", "claim_seq")
    also_held = ("deduplication_id", "wake_at", "wait_topic")
    assert {name: row[name] for name in (*held, *also_held)} == dict.fromkeys((*held, *also_held))
    assert row["completed_at"] is not None
    assert "not wanted" in row["error"]
    assert row["limit_key"] == "stripe"


@pytest.mark.parametrize("status", [Status.CANCELLED, PARKED])
def test_resuming_a_run_resets_its_counters_and_keeps_its_steps(drain, status):
    timed_out = {"timeout": timedelta(hours=1), "deadline": "2020-01-01T00:00:00Z"}
    run = one(status, claims=102, attempt=3, error="{}", seq=0, **timed_out)
    StepFactory.create(workflow=run, step=1)
    StepFactory.create(workflow=run, step=2, output=None, error="{}")
    control.handle(run.id).resume()
    row = columns_of(run.id)
    reset = ("claims", "attempt", "error", "output", "deadline", "completed_at", "started_at")
    assert {name: row[name] for name in reset} == {**dict.fromkeys(reset), "claims": 0, "attempt": 0}
    assert row["line"] == row["seq"] > 0
    assert StepOutput.objects.count() == 2
    drain()
    assert control.handle(run.id).status == Status.SUCCESS


def test_a_queued_run_can_be_moved_to_another_queue():
    run = one(Status.ENQUEUED)
    control.handle(run.id).resume(queue="other")
    row = columns_of(run.id)
    assert (row["queue"], row["status"], row["line"]) == ("other", Status.ENQUEUED, row["seq"])


def test_a_retry_drops_only_the_final_failed_step():
    run = one(Status.ERROR, attempt=1)
    StepFactory.create(workflow=run, step=1, output=None, error="{}")
    StepFactory.create(workflow=run, step=2)
    StepFactory.create(workflow=run, step=3, output=None, error="{}")
    control.handle(run.id).retry()
    assert sorted(StepOutput.objects.values_list("step", flat=True)) == [1, 2]
    assert columns_of(run.id)["attempt"] == 0


def test_runs_resumed_together_are_queued_in_the_given_order():
    runs = [one(Status.CANCELLED) for _ in range(5)]
    named = [runs[n].id for n in (3, 0, 4, 1, 2)]
    assert sorted(control.resume(named)) == sorted(named)
    assert list(WorkflowStatus.objects.order_by("line").values_list("id", flat=True)) == named


def test_every_status_is_reachable_and_every_active_status_has_an_outgoing_transition():
    """Every status but the first is reached by a verb, and every active one is left by one."""
    reached = {target for _, target in TRANSITIONS.values()}
    left = set().union(*(origins for origins, _ in TRANSITIONS.values()))
    assert reached | {Status.ENQUEUED, Status.DELAYED} == set(Status)
    assert left >= ACTIVE
    assert left - ACTIVE <= FINAL


def test_an_id_given_twice_to_resume_is_queued_at_its_first_position():
    runs = [one(Status.CANCELLED).id for _ in range(4)]
    named = [runs[2], runs[0], runs[2], runs[3], runs[1]]
    control.resume(named)
    in_line = WorkflowStatus.objects.order_by("line").values_list("id", flat=True)
    assert list(in_line) == [runs[2], runs[0], runs[3], runs[1]]


def test_a_bulk_rewind_deletes_steps_in_batches(monkeypatch):
    monkeypatch.setattr(cleanups, "RUNS_PER_STATEMENT", 2)
    runs = [one(Status.ERROR).id for _ in range(5)]
    for run in runs:
        for number in (1, 2):
            StepFactory.create(workflow_id=run, step=number)
    assert sorted(control.rewind(runs, to_step=2)) == sorted(runs)
    assert sorted(StepOutput.objects.values_list("workflow_id", "step")) == [(run, 1) for run in sorted(runs)]
