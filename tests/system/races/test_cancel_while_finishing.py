"""When a run finishes while it is being cancelled, the first commit wins."""

import pytest

from django_durable import Status
from django_durable.exceptions import TransitionRefused
from tests.system.races.executions import ENDINGS, cancel, checkpoint, claim_the_head, end, running, status
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow

LEFT_IN = {
    "complete": Status.SUCCESS,
    "fail": Status.ERROR,
    "cancel": Status.CANCELLED,
    "park": Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED,
    "defer": Status.DELAYED,
}


@pytest.mark.parametrize("how", ENDINGS)
def test_the_outcome_of_a_run_is_rejected_if_a_concurrent_cancel_commits_first(race, how):
    run = running()
    with race.holding(cancel):
        late = race.blocked(end, run, how)
    assert late.result(30) is False
    assert status() == Status.CANCELLED


@pytest.mark.parametrize("how", ENDINGS)
def test_the_outcome_of_a_run_is_written_if_a_concurrent_cancel_rolls_back(race, how):
    run = running()
    with race.holding(cancel, commits=False):
        late = race.blocked(end, run, how)
    assert late.result(30) is True
    assert status() == LEFT_IN[how]


@pytest.mark.parametrize("how", ["complete", "fail", "cancel"])
def test_a_cancel_is_rejected_if_the_run_finishes_first(race, how):
    run = running()
    with race.holding(end, run, how):
        late = race.blocked(cancel)
    with pytest.raises(TransitionRefused, match=LEFT_IN[how]):
        late.result(30)
    assert status() == LEFT_IN[how]


@pytest.mark.parametrize("how", ["defer", "park"])
def test_a_cancel_blocked_by_another_write_succeeds_if_the_run_is_still_cancellable(race, how):
    run = running()
    with race.holding(end, run, how):
        late = race.blocked(cancel)
    late.result(30)
    assert status() == Status.CANCELLED


def test_a_cancel_succeeds_if_the_transaction_that_finishes_the_run_rolls_back(race):
    run = running()
    with race.holding(end, run, "complete", commits=False):
        late = race.blocked(cancel)
    late.result(30)
    assert status() == Status.CANCELLED
    assert end(run, "complete") is False


def test_a_checkpoint_blocked_by_a_concurrent_cancel_is_rejected(race):
    run = running()
    with race.holding(cancel):
        late = race.blocked(checkpoint, run)
    assert late.result(30) is False


def test_a_cancel_blocked_by_a_claim_cancels_the_running_run(race):
    echo.using(id="w").enqueue()
    with race.holding(claim_the_head) as runs:
        late = race.blocked(cancel)
    late.result(30)
    assert status() == Status.CANCELLED
    assert end(runs[0], "complete") is False


@pytest.mark.parametrize("commits", [True, False])
def test_a_claim_skips_a_row_that_is_being_cancelled(race, commits):
    echo.using(id="w").enqueue()
    with race.holding(cancel, commits=commits):
        assert race.side().do(claim_the_head) == []
    assert len(claim_the_head()) == (0 if commits else 1)


def test_the_second_of_two_concurrent_cancels_is_refused(race):
    running()
    with race.holding(cancel):
        late = race.blocked(cancel)
    with pytest.raises(TransitionRefused):
        late.result(30)
