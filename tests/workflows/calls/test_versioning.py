"""A worker with old code leaves runs that have recorded a new patch() to newer workers."""

import pytest

from django_durable import Status, control, deprecate_patch, patch, recv, send, step, workflow
from django_durable.exceptions import UnexpectedStep
from tests.support.stopped_runs import raise_mismatch
from tests.support.worker_jobs import end_delays

pytestmark = pytest.mark.django_db
hits: list[str] = []


@step
def do(what: str) -> str:
    hits.append(what)
    return what


def old():
    do("first")
    recv("go")
    return "old"


def new():
    do("first")
    if patch("check"):
        do("check")
    recv("go")
    return "new"


def longer():
    do("first")
    recv("go")
    if patch("thank"):
        do("thanks")
        recv("more")
    return "longer"


@pytest.fixture
def deploy(drain):
    """A run begun by the first code, and the code that runs it from then on, changed at will."""
    hits.clear()
    code = []

    @workflow(name="deploys.rolling")
    def body():
        return code[-1]()

    def begin(first):
        code.append(first)
        run = body.enqueue()
        drain()
        return run, code.append

    return begin


@pytest.mark.parametrize("newer", [new, longer], ids=["in the middle", "at the end"])
def test_a_worker_with_old_code_defers_a_run_that_recorded_a_new_patch(deploy, drain, newer, caplog):
    run, change = deploy(newer)
    send(run, 1, "go")
    if newer is longer:
        drain()
        send(run, 1, "more")
    change(old)
    drain()
    assert run.status == Status.DELAYED
    assert "patch(" in caplog.text
    change(newer)
    end_delays()
    drain()
    assert run.result() == newer.__name__
    assert len(hits) == len(set(hits))


def test_deferring_a_run_to_newer_workers_does_not_increase_its_attempt_or_claim_count(deploy, drain):
    run, change = deploy(new)
    claims = run.record.claims
    send(run, 1, "go")
    change(old)
    for _ in range(3):
        drain()
        end_delays()
    assert (run.record.attempt, run.record.claims) == (0, claims)


def test_a_run_with_an_unknown_patch_is_deferred_even_if_its_workflow_swallows_the_error(deploy, drain):
    def stubborn():
        do("first")
        try:
            do("second")
        except BaseException:
            return "swallowed"

    run, change = deploy(new)
    send(run, 1, "go")
    change(stubborn)
    drain()
    assert run.status == Status.DELAYED


def test_code_that_deprecates_a_patch_continues_a_run_that_recorded_it(deploy, drain):
    def later():
        do("first")
        deprecate_patch("check")
        do("check")
        recv("go")
        return "later"

    run, change = deploy(new)
    send(run, 1, "go")
    change(later)
    drain()
    assert run.result() == "later"


def test_calling_patch_does_not_hide_a_replay_mismatch_in_a_later_step(deploy, drain):
    def other():
        do("first")
        patch("check")
        recv("go")

    run, change = deploy(new)
    send(run, 1, "go")
    change(other)
    drain()
    with pytest.raises(UnexpectedStep, match=r"patch\(\)"):
        raise_mismatch(run)


def test_the_replay_check_names_a_recorded_patch_that_is_missing_from_the_code(deploy):
    run, change = deploy(new)
    change(old)
    assert "patch('check')" in control.replay(run).divergence
