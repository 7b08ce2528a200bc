"""`durable_replay` checks whether the current code matches a run's history."""

import json

import pytest
from django.core.management import CommandError, call_command
from django.db import connection

from django_durable import recv, send, set_event, sleep, step
from django_durable.models import Message, StepOutput, WorkflowStatus
from tests.support.replays import _nothing_ran_yet as _nothing_ran_yet
from tests.support.replays import deploy, first, ran, recorded, replay

pytestmark = pytest.mark.django_db


@step
def second():
    ran.append("second")
    return 2


def snapshot():
    return [list(table.objects.values()) for table in (WorkflowStatus, StepOutput, Message)]


def whole():
    set_event("stage", 1)
    sleep(0)
    return first() + second()


def test_durable_replay_reports_how_many_calls_matched_without_running_steps_or_writing():
    run = recorded(whole)
    before = snapshot()
    assert "4 of 4 calls replayed" in replay(run)
    assert (ran, snapshot()) == ([], before)


def test_the_replay_of_an_unfinished_run_names_its_next_call():
    def waits():
        first()
        return recv("m")

    run = recorded(waits)
    send(run.id, 1, "m")
    before = snapshot()
    assert "call 2, durable.recv" in replay(run)
    assert snapshot() == before
    assert json.loads(replay(run, format="json"))["stopped_at"] == "call 2, durable.recv"


@pytest.mark.parametrize(
    ("changed", "told"),
    [
        (lambda: (set_event("stage", 1), sleep(0), second()), "second"),
        (lambda: set_event("stage", 1), "the history continues with 'durable.sleep'"),
        (lambda: (set_event("stage", 1), sleep(0), first(), second()), "different value"),
        (lambda: (set_event("stage", 1), sleep(0), 1 / (first() + second() - 3)), "replay raised"),
    ],
)
def test_the_first_mismatch_between_the_code_and_the_history_is_reported(changed, told):
    run = recorded(whole)
    deploy(changed)
    with pytest.raises(CommandError, match=told):
        replay(run)
    assert ran == []


def test_an_unknown_id_is_reported():
    for workflow_id in ("nobody", "no\0body", "\udcff", ""):
        with pytest.raises(CommandError, match="no run has the id") as refused:
            call_command("durable_replay", workflow_id)
        assert str(refused.value).isascii()


def test_a_database_without_the_tables_is_reported_in_one_line():
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE durable_workflow_status RENAME TO elsewhere")
    with pytest.raises(
        CommandError,
        match=r"manage\.py migrate",
    ):
        call_command("durable_replay", "nobody")
