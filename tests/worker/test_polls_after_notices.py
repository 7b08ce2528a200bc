"""When a poller asks out of turn, and how a fleet of them does not ask as one."""

from __future__ import annotations

import random

from django_durable.worker.services.timing import EXTRA_BACKOFFS, FOLLOW_UP, LONGEST_BACKOFF, SOON, PollTimer


def latest(low: float, high: float) -> float:
    return high


def earliest(low: float, high: float) -> float:
    return low


def answered(timer: PollTimer, now: float) -> float:
    """The instant at which a notice of now is answered."""
    timer.take_follow_up(now)  # what an answer before has left to ask
    timer.noticed(now)
    at = timer.next_at(now)
    assert timer.take_notice(at)
    return at


def test_the_first_notice_and_the_one_after_a_find_are_answered_at_once():
    timer = PollTimer(latest)
    assert answered(timer, 1.0) == 1.0
    assert answered(timer, 2.0) > 2.0
    timer.found(3.0)
    assert answered(timer, 4.0) == 4.0


def test_each_empty_poll_delays_the_next_notice_longer_up_to_a_maximum():
    timer = PollTimer(latest)
    waits = [answered(timer, float(now)) - now for now in range(0, 100, 10)]
    assert waits == sorted(waits)
    assert waits[1] > SOON / 2
    assert waits[-1] == LONGEST_BACKOFF


def test_the_more_workers_there_are_the_longer_a_notice_may_wait_but_no_longer_than_a_second():
    longest = []
    for workers in (1, 12, 25, 50, 500):
        timer = PollTimer(latest)
        timer.set_worker_count(workers)
        longest.append(max(answered(timer, float(now)) - now for now in range(0, 100, 10)))
    assert longest == [LONGEST_BACKOFF, LONGEST_BACKOFF, 0.5, 1.0, 1.0]


def test_further_notices_do_not_move_a_poll_that_is_already_planned():
    timer = PollTimer(latest)
    answered(timer, 0.0)
    assert timer.take_follow_up(1.0)
    timer.noticed(1.0)
    at = timer.next_at(1.0)
    timer.backoff.between = earliest
    timer.noticed(1.001)
    assert timer.next_at(1.001) == at > 1.001


def test_an_empty_poll_after_a_notice_gets_one_follow_up_poll():
    timer = PollTimer(latest)
    answered(timer, 1.0)
    again = timer.next_at(1.0)
    assert 1.0 + SOON <= again <= 1.0 + FOLLOW_UP
    assert not timer.take_follow_up(again - 0.001)
    assert timer.take_follow_up(again)
    assert timer.next_at(again) == float("inf")


def test_follow_up_polls_come_quickly_after_work_is_found_and_then_stop():
    timer = PollTimer(latest)
    timer.found(1.0)
    assert timer.take_follow_up(1.0)
    assert not timer.take_follow_up(1.0 + SOON / 2)
    assert timer.take_follow_up(1.0 + SOON)
    assert not timer.take_follow_up(1.0 + FOLLOW_UP)


def test_each_worker_makes_fewer_follow_up_polls_when_there_are_many_workers():
    asked = []
    for workers in (1, 5, 50):
        timer = PollTimer(latest)
        timer.set_worker_count(workers)
        timer.found(1.0)
        asked.append(sum(timer.take_follow_up(1.0 + SOON / 2 * step) for step in range(21)))
    assert asked == [5, 5, 2]


def test_fifty_workers_answer_each_notice_promptly_with_fewer_than_two_polls_each():
    draw = random.Random(7)
    fleet = [PollTimer(draw.uniform) for _ in range(50)]
    notices = [number * 0.2 for number in range(100)]
    asked, delays = 0, []
    for notice, until in zip(notices, [*notices[1:], notices[-1] + 0.2], strict=True):
        answers = []
        for timer in fleet:
            timer.noticed(notice)
            asked += questions(timer, notice, until, answers)
        delays.append(min(answers) - notice)
    assert max(delays) < LONGEST_BACKOFF / 5
    assert asked < 2 * len(fleet) * len(notices)


def questions(timer: PollTimer, start: float, end: float, answers: list[float]) -> int:
    """How often it asks in that time, finding nothing; `answers` gets the instants of those to notices."""
    count, now = 0, start
    while (now := max(timer.next_at(now), start)) < end:
        if timer.take_notice(now):
            answers.append(now)
            count += 1
        elif timer.take_follow_up(now):
            count += 1
    return count


def test_the_follow_up_poll_comes_later_after_many_empty_polls():
    timer = PollTimer(latest)
    ats = [answered(timer, float(now)) for now in range(0, 100, 10)]
    at = ats[-1]
    assert timer.next_at(at) - at == FOLLOW_UP + EXTRA_BACKOFFS * LONGEST_BACKOFF
