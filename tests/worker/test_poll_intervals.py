"""When one queue is polled next."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from django_durable.claims.claimer import ClaimResult
from django_durable.planner.capacity import Candidate, FreeCapacity
from django_durable.planner.plan import Planner
from django_durable.worker.services.timing import EARLY_SHARE, SLOWEST, QueueState, ServedQueue


class TestPollInterval:
    def test_a_conflict_doubles_the_interval_and_success_brings_it_back_by_tenths(self):
        state = QueueState(ServedQueue("q", 1.0, None))
        state.met_conflict()
        state.met_conflict()
        assert state.interval == 4.0
        state.was_empty(0.0, 1.0)
        assert state.interval == pytest.approx(3.6)
        for _ in range(50):
            state.was_empty(0.0, 1.0)
        assert state.interval == 1.0

    def test_conflicts_raise_the_interval_only_up_to_its_maximum(self):
        state = QueueState(ServedQueue("q", 1.0, None))
        for _ in range(100):
            state.met_conflict()
        assert state.interval == SLOWEST

    def test_a_conflict_does_not_change_an_interval_that_is_above_the_maximum(self):
        state = QueueState(ServedQueue("q", 1_000.0, None))
        state.met_conflict()
        assert state.interval == 1_000.0

    def test_the_interval_follows_a_change_of_the_queues_interval(self):
        state = QueueState(ServedQueue("q", 1.0, None))
        state.follow(ServedQueue("q", 5.0, None), is_listening=False)
        assert state.interval == 5.0


class TestQueueState:
    @pytest.fixture
    def state(self, monkeypatch) -> QueueState:
        monkeypatch.setattr(
            "django_durable.worker.services.timing.time", SimpleNamespace(monotonic=lambda: 0.0)
        )
        monkeypatch.setattr("django_durable.worker.services.timing.jitter", lambda: 1.0)
        return QueueState(ServedQueue("q", 10.0, None))

    def test_a_queue_is_polled_at_once_and_then_when_it_is_due(self, state):
        assert state.needs_poll(0.0, False, False)
        state.was_empty(0.0, 1.0)
        assert not state.needs_poll(9.9, False, False)
        assert state.needs_poll(10.0, False, False)

    def test_a_queue_that_is_almost_due_joins_the_poll_of_other_queues(self, state):
        state.was_empty(0.0, 1.0)
        assert not state.joins_poll(7.9, False, False)
        assert state.joins_poll(10.0 - 10.0 * EARLY_SHARE, False, False)

    def test_a_full_claim_leaves_a_backlog_that_is_polled_once_an_interval_only(self, state):
        state.was_polled(0.0)
        state.was_claimed(ClaimResult([None, None]), 2)  # type: ignore[list-item]
        assert state.has_backlog
        assert not state.needs_poll(9.9, True, True)
        assert state.needs_poll(10.0, False, False)

    def test_a_claim_that_leaves_a_woken_run_marks_the_queue_as_limited(self, state):
        state.was_claimed(ClaimResult([], leaves_woken=True), 2)
        assert state.is_limited

    @pytest.mark.parametrize("queue_ended", [True, False])
    def test_a_claim_that_stops_before_the_end_of_the_queue_marks_it_as_limited(self, state, queue_ended):
        planner = Planner(FreeCapacity(2, queue=None if queue_ended else 0))
        planner.read([Candidate("w", 0, 1)], ended=True)
        state.was_claimed(ClaimResult([], planner), 2)
        assert state.is_limited is not queue_ended

    def test_a_limited_queue_is_left_out_of_follow_up_polls(self, state):
        state.was_claimed(ClaimResult([], Planner(FreeCapacity(2, queue=0))), 2)
        assert not state.needs_poll(1.0, False, True)
        assert state.needs_poll(1.0, True, False)

    def test_a_queue_that_a_peer_holds_is_polled_again_after_a_short_pause(self, state):
        state.met_a_peer()
        assert not state.joins_poll(0.01, False, False)
        assert state.needs_poll(0.02, False, False)

    def test_a_conflict_postpones_the_next_poll(self, state):
        state.met_conflict()
        assert state.due == 20.0
