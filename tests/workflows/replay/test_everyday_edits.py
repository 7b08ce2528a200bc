"""No everyday edit of a workflow makes a run that is in progress end with the wrong result.

An order is parked at every kind of point. For each edit, the test deploys it, calls `durable_replay
--unfinished`, lets the runs go as far as they can, and rolls back. Every run must either end correctly under
the new code, or stop before any effect, be reported, and end correctly after the rollback. The changes that
the manual calls safe must neither stop a run nor be reported.

An order has ended correctly if it and all the runs that it enqueued have succeeded, and:

* Each call that both versions make has taken effect once. Requests with the same idempotency key are one
  effect. Only a step without a key that was interrupted takes effect twice, as it would without a deploy.
* A call that was added or removed follows the new code if the order had not reached it. An order that had
  reached it may follow either version, and one that was rolled back must follow the old one.
* Nothing was undone.
* Each enqueue returned the run that did its work, and not that of another enqueue.
"""

import json
from collections import Counter
from contextlib import suppress
from io import StringIO

import pytest
from django.core.management import CommandError, call_command

from django_durable import Status, control
from django_durable.management.commands import durable_replay
from django_durable.models import WorkflowStatus
from tests.stages import usually_only
from tests.support.sizes import IS_THOROUGH
from tests.testapp.models import Ledger
from tests.workflows.replay.everyday_edits import EDITS, NAMES, ORIGINAL, WAITS
from tests.workflows.replay.everyday_shop import (
    CUT_OFF,
    POINTS,
    QUEUED,
    RETRYING,
    Deployer,
    let_runs_finish,
    outside,
    park_orders,
    restoring_orders,
    send_messages,
)

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

# The edits that can't be detected, and the orders for which each one must go wrong.
UNDETECTABLE = {
    # A recv() has no record until it ends, so a replay has nothing to compare the new topic with. The run
    # still listens to the old one, and the message doesn't wake it.
    "rename the topic": {"awaiting a message"},
}


@pytest.fixture
def deploy(durable_clock, settings, monkeypatch, tmp_path):
    """Park the orders under the original code, and return a function that deploys an edit."""
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setattr(durable_replay, "EXAMPLES", 1000)  # Make it list every run.
    deployer = Deployer(tmp_path)
    outside.reset()
    try:
        deployer.deploy(ORIGINAL)
        park_orders()
        yield deployer.deploy
    finally:
        deployer.unload()


def list_reported():
    output = StringIO()
    with suppress(CommandError):
        call_command("durable_replay", "--unfinished", "--format=json", stdout=output)
    return {id for mismatch in json.loads(output.getvalue())["mismatches"] for id in mismatch["ids"]}


def list_unfinished():
    return list(WorkflowStatus.objects.exclude(status=Status.SUCCEEDED).order_by("name"))


def list_stopped():
    """Return the runs that haven't succeeded, except for those that only wait for such a child."""
    unfinished = list_unfinished()
    parents = {run.parent_id for run in unfinished}
    return [run for run in unfinished if run.status != Status.WAITING or run.id not in parents]


def count_actions():
    """Return how many requests, atomic writes and enqueues each run has made, by its id."""
    return Counter(
        [
            *(request.run_id for request in outside.requests),
            *Ledger.objects.values_list("run_id", flat=True),
            *WorkflowStatus.objects.values_list("parent_id", flat=True),
        ]
    )


def count_effects(order_id):
    written = Ledger.objects.filter(run_id=order_id).values_list("step", flat=True)
    return Counter([*written, *(request.name for request in outside.list_effects(order_id))])


def get_allowed_counts(edit, point, is_rolled_back):
    """Return how often each call may take effect for an order."""
    allowed = {name: {1} for name in NAMES if name not in WAITS}
    if point.call == "send_invoice" and point.kind in (CUT_OFF, RETRYING):
        allowed["send_invoice"] = {2}
    if is_rolled_back:
        return allowed
    has_reached_edit = point.calls_begun > edit.position
    for name in edit.added:
        allowed[name] = {0, 1} if has_reached_edit else {1}
    if edit.removed in allowed and not has_reached_edit:
        allowed[edit.removed] = {0}
    elif edit.removed in allowed and edit.removed == point.call:
        # The attempt may be the last one. That of the atomic step was rolled back.
        allowed[edit.removed].add(0 if point.call == "reserve" else 1)
    return allowed


def find_wrong_results(order_id, allowed):
    counts = count_effects(order_id)
    for name in allowed | counts:
        if counts[name] not in allowed.get(name, {0}):
            yield f"{name} took effect {counts[name]} times"
    order = control.handle(order_id)
    if order.status == Status.SUCCEEDED:
        done_by = {(request.name, request.run_id) for request in outside.list_effects(order_id)}
        for name, run_id in order.result_now.items():
            if (name, run_id) not in done_by:
                yield f"the enqueue of {name} returned another run"


def find_problems(edit, deploy):
    """Deploy an edit and roll it back. Return what went wrong for each order that had a problem."""
    problems = {order_id: [] for order_id in POINTS}

    def get_function(run):
        return run.name.rpartition(".")[2]

    def add(run, problem):
        problems[run.parent_id or run.id].append(f"{get_function(run)} {problem}")

    deploy(edit)
    actions_before = count_actions()
    reported = list_reported()
    for run in WorkflowStatus.objects.filter(pk__in=reported):
        if get_function(run) not in edit.may_stop:
            add(run, "was reported, although the edit is safe for it")

    send_messages(edit.topic)
    let_runs_finish()
    stopped = list_stopped()
    actions = count_actions()
    for run in stopped:
        if run.id not in reported:
            add(run, "stopped without being reported")
        if actions[run.id] != actions_before[run.id]:
            add(run, "stopped only after an effect")

    if stopped:
        deploy(ORIGINAL)
        control.retry([run.id for run in stopped if run.status == Status.FAILED])
        let_runs_finish()
    for run in list_unfinished():
        add(run, "did not succeed after the rollback")
    for order_id, point in POINTS.items():
        allowed = get_allowed_counts(edit, point, is_rolled_back=order_id in {run.id for run in stopped})
        problems[order_id] += find_wrong_results(order_id, allowed)
    return {order_id: found for order_id, found in problems.items() if found}


def choose_edits(kind):
    """Return the edits at every third position and the undetectable ones, unless THOROUGH is set."""
    edits = EDITS[kind]
    if IS_THOROUGH or len(edits) < 3:
        return edits
    sample = edits[list(EDITS).index(kind) % 3 :: 3]  # Together, the kinds cover every position.
    return [edit for edit in edits if edit in sample or edit.name in UNDETECTABLE]


@pytest.mark.parametrize("kind", usually_only(["change nothing", "rename", "swap", "add a task"], EDITS))
def test_each_run_ends_correctly_or_stops_safely_until_the_rollback(deploy, kind):
    failures = []
    for edit in choose_edits(kind):
        with restoring_orders():
            problems = find_problems(edit, deploy)
        for order_id in UNDETECTABLE.get(edit.name, ()):
            if not problems.pop(order_id, None):
                problems[order_id] = ["it is listed as undetectable, but nothing went wrong"]
        failures += [f"{edit.name} | {id} | {'; '.join(found)}" for id, found in problems.items()]
    if failures:
        pytest.fail("\n".join(failures), pytrace=False)


def test_each_undetectable_edit_is_tried():
    assert set(UNDETECTABLE) <= {edit.name for kind in EDITS for edit in choose_edits(kind)}


def test_the_orders_are_parked_at_their_points(deploy):
    for order_id, point in POINTS.items():
        status = Status.QUEUED if point.kind in (QUEUED, CUT_OFF) else Status.WAITING
        assert control.handle(order_id).status == status, order_id
        if point.call != "sleep":  # A sleep is recorded when it begins, so a replay would go past it.
            call = {"recv": "durable.recv", "ship": "durable.result"}.get(point.call, point.call)
            assert control.replay(order_id).stopped_at.endswith(call), order_id
        has_made_request = any(request.name == point.call for request in outside.list_effects(order_id))
        assert has_made_request == (point.kind in (CUT_OFF, RETRYING) and point.call != "reserve"), order_id
