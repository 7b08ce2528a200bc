"""Each status change sends `transition` once per run, inside its transaction."""

import logging
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import timedelta
from types import SimpleNamespace
from typing import Any

import pytest
from django.db import DatabaseError, connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext

from django_durable import Status, control, recv, workflow
from django_durable.core.run import Deferred, Fence, Run, Wait, Waiting
from django_durable.core.states import TRANSITIONS
from django_durable.exceptions import Refused
from django_durable.models import Queue, WorkflowStatus
from django_durable.signals import transition
from tests.factories import ExecutorFactory, WorkflowFactory
from tests.support.worker_jobs import (
    claim_ready,
    end_delays,
    enforce_deadlines,
    queue_delayed,
    queue_woken,
    recover_lost,
)
from tests.support.writers import StandaloneWriter
from tests.testapp.workflows import echo
from tests.worker.results import claimed, desk

__all__ = ["desk"]
pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]

PAST = Now() - timedelta(seconds=1)


class Ear:
    """A receiver that notes what it hears, and refuses what is in `refused`."""

    def __init__(self) -> None:
        self.heard: list[tuple[str, str, str]] = []
        self.refused: set[str] = set()

    def __call__(self, run: Any, verb: str, **_: Any) -> None:
        assert connection.in_atomic_block
        if run.id in self.refused:
            raise ValueError("not now")
        self.heard.append((verb, run.id, Status.PENDING if isinstance(run, Run) else run.status))


@pytest.fixture
def ear() -> Iterator[Ear]:
    """Hears nothing until it is connected."""
    ear = Ear()
    yield ear
    transition.disconnect(ear)


def two(status: Status, **columns: Any) -> list[str]:
    return [WorkflowFactory.create(status=status, **columns).id for _ in range(2)]


def of_a_lost_executor(claims: int) -> list[str]:
    return two(Status.PENDING, executor_id=ExecutorFactory.create(lost=True).id, claims=claims, seq=1)


def sleepers() -> list[str]:
    return two(Status.WAITING, wake_at=PAST, claim_seq=None)


def recovers(ids: list[str]) -> None:
    recover_lost()


def promotes(ids: list[str]) -> None:
    queue_delayed()


def cancels_the_late(ids: list[str]) -> None:
    enforce_deadlines()


def wakes(ids: list[str]) -> None:
    queue_woken()


def releases(ids: list[str]) -> None:
    rows = WorkflowStatus.objects.filter(pk__in=ids).values_list("id", "claim_token")
    writer = StandaloneWriter("default")
    writer.release([SimpleNamespace(fence=Fence(*row)) for row in rows])
    writer.write()


Made = Callable[[], list[str]]
MAINTENANCE: dict[str, tuple[Made, Callable[[list[str]], object]]] = {
    "promote": (lambda: two(Status.DELAYED, delay_until=PAST), promotes),
    "expire": (lambda: two(Status.DELAYED, expires_at=PAST), cancels_the_late),
    "time_out": (lambda: two(Status.WAITING, deadline=PAST), cancels_the_late),
    "recover": (lambda: of_a_lost_executor(1), recovers),
    "park": (lambda: of_a_lost_executor(1000), recovers),
    "wake": (sleepers, wakes),
    "release": (lambda: two(Status.PENDING, seq=1), releases),
}
CONTROL: dict[str, tuple[Made, Callable[[list[str]], object]]] = {
    "cancel": (lambda: two(Status.WAITING), control.cancel),
    "resume": (lambda: two(Status.CANCELLED), control.resume),
    "retry": (lambda: two(Status.ERROR), control.retry),
    "rewind": (lambda: two(Status.SUCCESS), lambda ids: control.rewind(ids, to_step=1)),
    "postpone": (lambda: two(Status.DELAYED), lambda ids: control.set_delay(ids, delay=60)),
}
OF_EXECUTIONS = {"claim", "defer", "suspend", "complete", "fail"}  # told as claim, defer, suspend and settle


def test_these_tests_cover_every_transition():
    assert MAINTENANCE.keys() | CONTROL.keys() | OF_EXECUTIONS == TRANSITIONS.keys()


@pytest.mark.parametrize("verb", sorted(MAINTENANCE.keys() | CONTROL.keys()))
def test_the_signal_is_sent_once_for_each_changed_run_with_its_new_status(verb, ear):
    made, act = {**MAINTENANCE, **CONTROL}[verb]
    ids = made()
    transition.connect(ear)
    act(ids)
    assert ear.heard == [(verb, each, TRANSITIONS[verb][1]) for each in sorted(ids)]


def test_suspending_and_deferring_a_run_send_the_signal(desk, ear):
    sleeping, deferred = claimed(2)
    transition.connect(ear)
    desk.end(sleeping, Waiting(Wait(until=None)))
    desk.end(deferred, Deferred(60.0, forgiven=1))
    while desk.writer.backlog:
        desk.writer.tick()
    assert sorted(ear.heard) == [
        ("defer", deferred.id, Status.DELAYED),
        ("suspend", sleeping.id, Status.WAITING),
    ]


@pytest.mark.parametrize("verb", CONTROL)
def test_a_receiver_that_raises_rolls_back_the_transition_and_the_caller_gets_the_error(verb, ear):
    made, act = CONTROL[verb]
    ids = made()
    before = statuses(ids)
    transition.connect(ear)
    ear.refused = {ids[1]}
    with pytest.raises(Refused, match=f"refused the {verb} of run '{ids[1]}'") as refused:
        act(ids)
    assert isinstance(refused.value.__cause__, ValueError)
    assert statuses(ids) == before


@pytest.mark.parametrize("verb", MAINTENANCE)
def test_a_receiver_that_raises_for_some_runs_does_not_block_the_transitions_of_others(
    verb, ear, caplog, monkeypatch
):
    # No pass is cut short.
    monkeypatch.setattr("django_durable.worker.maintenance.recovery.LONGEST_PASS", 60.0)
    made, act = MAINTENANCE[verb]
    ids = [*made(), *made()]
    before = statuses(ids)
    transition.connect(ear)
    ear.refused = set(ids[:2])
    with caplog.at_level(logging.ERROR):
        act(ids)
    assert statuses(ids[:2]) == before[:2]
    assert statuses(ids[2:]) == [TRANSITIONS[verb][1]] * 2
    assert f"refused the {verb} of run '{ids[0]}'" in caplog.text
    ear.refused = set()
    act(ids[:2])
    assert statuses(ids) == [TRANSITIONS[verb][1]] * 4


def test_a_receiver_that_raises_for_every_run_ends_the_maintenance_pass_with_its_error(ear):
    for _ in range(15):
        two(Status.DELAYED, delay_until=PAST)
    transition.connect(ear)
    ear.refused = set(WorkflowStatus.objects.values_list("id", flat=True))
    with pytest.raises(Refused):
        promotes([])
    assert set(WorkflowStatus.objects.values_list("status", flat=True)) == {Status.DELAYED}


def test_a_receiver_that_raises_on_suspending_or_deferring_a_run_does_not_block_other_runs(desk, ear):
    sleeping, deferred, other = claimed(3)
    transition.connect(ear)
    ear.refused = {sleeping.id, deferred.id}
    desk.end(sleeping, Waiting(Wait(until=None)))
    desk.end(deferred, Deferred(60.0, forgiven=1))
    desk.end(other, Deferred(60.0, forgiven=1))
    while desk.writer.backlog > 2:
        desk.writer.tick()
    assert statuses([other.id, sleeping.id, deferred.id]) == [Status.DELAYED, Status.PENDING, Status.PENDING]
    ear.refused = set()
    while desk.writer.backlog:
        desk.writer.tick()
    assert statuses([sleeping.id, deferred.id]) == [Status.WAITING, Status.DELAYED]


def test_suspending_a_run_is_retried_later_if_a_receiver_raises(drain, ear):
    @workflow(name="listens")
    def listens():
        return recv()

    def refuse(run, verb, **_):
        if verb == "suspend":
            raise ValueError("stay")

    run = listens.enqueue()
    transition.connect(refuse)
    try:
        drain()
    finally:
        transition.disconnect(refuse)
    assert (run.status, run.record.attempt) == (Status.DELAYED, 0)
    end_delays()
    drain()
    assert run.status == Status.WAITING


def test_a_receiver_that_swallows_a_database_error_rolls_back_the_transition():
    def swallow(**_):
        with suppress(DatabaseError), connection.cursor() as cursor:
            cursor.execute("SELECT 1 / 0")

    ids = two(Status.WAITING)
    transition.connect(swallow)
    try:
        with pytest.raises(Refused) as refused:
            control.cancel(ids)
    finally:
        transition.disconnect(swallow)
    assert "swallowed" in str(refused.value.__cause__)
    assert statuses(ids) == [Status.WAITING] * 2


def test_the_signal_is_sent_for_a_child_retried_with_its_parent(drain, ear):
    @workflow(name="breaks")
    def breaks():
        raise ValueError("always")

    @workflow(name="calls")
    def calls():
        return breaks()

    run = calls.enqueue()
    drain()
    transition.connect(ear)
    run.retry()
    child = f"{run.id}-1"
    assert ear.heard == [("retry", run.id, Status.ENQUEUED), ("retry", child, Status.ENQUEUED)]


def test_an_automatic_retry_of_a_parent_reports_its_child_as_retried_and_postponed(drain, ear):
    @workflow(name="breaks")
    def breaks():
        raise ValueError("always")

    @workflow(name="calls", max_attempts=2)
    def calls():
        return breaks()

    run = calls.enqueue()
    transition.connect(ear)
    drain()
    child = f"{run.id}-1"
    again = ear.heard[ear.heard.index(("retry", child, Status.ENQUEUED)) :]
    assert again == [
        ("retry", child, Status.ENQUEUED),
        ("postpone", child, Status.DELAYED),
        ("defer", run.id, Status.DELAYED),
    ]


def test_a_cascading_cancel_sends_the_signal_once_per_run(ear):
    parent, _ = two(Status.WAITING)
    children = two(Status.DELAYED, parent_id=parent)
    grandchildren = two(Status.ENQUEUED, parent_id=children[0])
    transition.connect(ear)
    control.cancel(parent, cascade=True)
    told = [("cancel", each, Status.CANCELLED) for each in (parent, *children, *grandchildren)]
    assert sorted(ear.heard) == sorted(told)


@pytest.mark.parametrize("verb", sorted(MAINTENANCE.keys() | CONTROL.keys()))
def test_runs_are_loaded_for_the_signal_only_if_it_has_a_receiver(verb, ear):
    made, act = {**MAINTENANCE, **CONTROL}[verb]
    counts = []
    for listens in (False, True):
        WorkflowStatus.objects.all().delete()
        ids = made()
        if listens:
            transition.connect(ear)
        with CaptureQueriesContext(connection) as sent:
            act(ids)
        counts.append(len([query for query in sent if '"durable_workflow_status"."input"' in query["sql"]]))
    assert counts == [0, 1]


def test_claiming_a_run_to_execute_it_in_the_calling_process_sends_the_transition_signal(ear):
    from django_durable.worker.inline import _claim

    run = echo.enqueue(1)
    transition.connect(ear)
    (held,) = _claim(run.id, ExecutorFactory.create().id, "default")
    assert ear.heard == [("claim", held.id, Status.PENDING)]


def test_claiming_a_woken_run_sends_the_signal(ear):
    Queue.objects.get_or_create(name="default")
    ids = two(Status.WAITING, wake_at=PAST)
    transition.connect(ear)
    claim_ready(5)
    assert sorted(ear.heard) == [("claim", each, Status.PENDING) for each in sorted(ids)]


def statuses(ids: list[str]) -> list[str]:
    found = dict(WorkflowStatus.objects.filter(pk__in=ids).values_list("id", "status"))
    return [found[each] for each in ids]
