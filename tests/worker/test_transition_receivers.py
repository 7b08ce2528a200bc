"""Receivers of `transition` run in the transaction of an outcome, and don't block other outcomes."""

import logging
from contextlib import suppress
from uuid import uuid4

import pytest
from django.contrib.auth.models import Group
from django.db import DatabaseError, connection

from django_durable import Status, recv, send, workflow
from django_durable.core.run import Completed, Deferred, Failed, Run
from django_durable.exceptions import Refused
from django_durable.models import Queue, WorkflowStatus
from django_durable.signals import transition
from tests.support.worker_jobs import claim_ready
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo
from tests.worker.results import claimed, desk, statuses

__all__ = ["desk"]
pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def listen():
    connected = []

    def connect(receiver):
        transition.connect(receiver, sender=WorkflowStatus)
        connected.append(receiver)

    yield connect
    for receiver in connected:
        transition.disconnect(receiver, sender=WorkflowStatus)


def test_a_receiver_is_called_for_each_outcome_inside_its_transaction(desk, listen):
    told = []

    def note(run, verb, **_):
        told.append((run.id, run.status, verb, connection.in_atomic_block))

    runs = claimed(3)
    listen(note)
    for run, outcome in zip(runs, (Completed("1"), Failed("{}"), Deferred(60.0, failures=1)), strict=True):
        desk.end(run, outcome)
    while desk.writer.backlog:
        desk.writer.tick()
    assert sorted(told) == sorted(
        [
            (runs[0].id, Status.SUCCESS, "settle", True),
            (runs[1].id, Status.ERROR, "settle", True),
            (runs[2].id, Status.DELAYED, "defer", True),
        ]
    )
    assert {held for _, held in desk.told} == {True}


def test_a_signal_receiver_error_delays_saving_that_runs_result_but_not_the_rest_of_the_batch(
    desk, listen, caplog
):
    runs = claimed(5)
    refused: str | None = runs[2].id

    def refuse(run, **_):
        Ledger.objects.create(run_id=run.id, step="settled")
        if run.id == refused:
            raise ValueError("not yet")

    listen(refuse)
    for run in runs:
        desk.end(run)
    with caplog.at_level(logging.ERROR):
        desk.writer.tick()
    assert [run for run, status in statuses().items() if status != Status.SUCCESS] == [refused]
    assert refused not in dict(desk.told)
    assert Ledger.objects.filter(run_id=refused).count() == 0
    assert "not yet" in caplog.text
    refused = None
    while desk.writer.backlog:
        desk.writer.tick()
    assert set(statuses().values()) == {Status.SUCCESS}
    assert sorted(desk.told) == sorted((run.id, True) for run in runs)
    assert Ledger.objects.count() == 5


def test_a_runs_outcome_is_rolled_back_and_retried_if_a_receiver_swallows_a_database_error(desk, listen):
    swallows = True

    def swallow(run, **_):
        if swallows:
            with suppress(DatabaseError), connection.cursor() as cursor:
                cursor.execute("SELECT 1 / 0")

    (run,) = claimed(1)
    listen(swallow)
    desk.end(run)
    desk.writer.tick()
    assert (statuses(), desk.told) == ({run.id: Status.PENDING}, [])
    swallows = False
    while desk.writer.backlog:
        desk.writer.tick()
    assert (statuses(), desk.told) == ({run.id: Status.SUCCESS}, [(run.id, True)])


def test_an_unstorable_outcome_fails_only_its_run_and_the_signal_is_sent_for_all_runs(desk, listen):
    told = []
    runs = claimed(3)

    def note(run, **_):
        told.append(run.id)

    listen(note)
    for run, text in zip(runs, ('"a"', "\0", '"c"'), strict=True):
        desk.end(run, Completed(text))
    while desk.writer.backlog:
        desk.writer.tick()
    assert statuses() == {runs[0].id: Status.SUCCESS, runs[1].id: Status.ERROR, runs[2].id: Status.SUCCESS}
    assert sorted(desk.told) == sorted((run.id, True) for run in runs)
    assert set(told) == {run.id for run in runs}


def test_a_child_wakes_its_parent_when_a_transition_receiver_is_connected(drain, listen):
    told = []

    def note(run, verb, **_):
        if verb == "settle":
            told.append(run.name)

    @workflow(name="obeys")
    def obeys():
        return recv()

    @workflow(name="parent")
    def parent():
        return obeys()

    listen(note)
    run = parent.enqueue()
    drain()
    send(f"{run.id}-1", "told")
    drain()
    assert run.result() == "told"
    assert told == ["obeys", "parent"]


def test_no_transition_signal_is_sent_if_the_worker_no_longer_owns_the_finished_run(desk, listen):
    told = []

    def note(run, **_):
        told.append(run.id)

    (run,) = claimed(1)
    WorkflowStatus.objects.filter(pk=run.id).update(claim_token=uuid4())
    listen(note)
    desk.end(run)
    desk.writer.tick()
    assert (told, desk.told) == ([], [(run.id, False)])


def test_drain_raises_if_a_transition_receiver_fails_while_a_result_is_being_saved(drain, listen):
    def refuse(**_):
        raise ValueError("no")

    run = echo.enqueue(1)
    listen(refuse)
    with pytest.raises(Refused, match=run.id):
        drain()
    assert run.status == Status.PENDING


@pytest.mark.parametrize("rejected", [{0}, {2}, {4}, {1, 3}, {0, 1, 2, 3, 4}], ids=str)
def test_a_signal_receiver_error_during_a_claim_rolls_back_only_the_writes_for_that_run(rejected):
    Queue.objects.set("default")
    ids = [echo.enqueue(number).id for number in range(5)]

    def record(run, **_):
        Group.objects.create(name=run.id)
        if ids.index(run.id) in rejected:
            raise RuntimeError("not this one")

    transition.connect(record, sender=Run)
    try:
        runs = claim_ready(5)
    finally:
        transition.disconnect(record, sender=Run)
    accepted = [each for index, each in enumerate(ids) if index not in rejected]
    assert [run.id for run in runs] == accepted
    assert sorted(Group.objects.values_list("name", flat=True)) == sorted(accepted)
    assert WorkflowStatus.objects.filter(status=Status.DELAYED).count() == len(rejected)
