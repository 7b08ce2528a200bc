"""The program against 0.3.0, continued: the commands of manage.py. Leave it as it is."""

from __future__ import annotations

import json
from io import StringIO

import pytest
from django.core.management import CommandError, call_command

from django_durable import control, health, recv, schedules, step, workflow
from django_durable.models import Queue, Schedule
from django_durable.testing import drain, shift

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]


@pytest.fixture
def divide():
    return workflow(name="program.divide", schedulable=True)(lambda by=1: 1 / by)


def manage(line, *more):
    out = StringIO()
    call_command(*line.split(), *more, stdout=out, stderr=StringIO())
    return out.getvalue().strip()


@pytest.mark.parametrize("verb", ["resume", "unpause"])
def test_a_command_lists_pauses_and_resumes_queues(divide, verb):
    Queue.objects.set("mail")
    run = divide.using(queue="mail").enqueue()
    manage("durable_queues pause mail --database default")
    assert "mail" in str(json.loads(manage("durable_queues list --format json")))
    assert (drain(), run.status) == (0, "ENQUEUED")
    manage(f"durable_queues {verb} mail")
    assert (drain(), run.status) == (1, "SUCCESS")


def test_a_command_holds_and_lifts_a_key(divide):
    run = divide.using(limit_key="stripe").enqueue()
    manage("durable_limits hold stripe 10m")
    assert (drain(), run.status) == (0, "ENQUEUED")
    manage("durable_limits lift stripe")
    assert (drain(), run.status) == (1, "SUCCESS")


def test_a_command_turns_a_pattern_on_and_off(divide):
    manage("durable_limits set customer:* --starts 1 --per 1w --pattern")
    divide.using(limit_key="customer:1").enqueue_many([((), {})] * 2)
    assert drain() == 1
    manage("durable_limits set customer:* --starts 1 --per 1w --no-pattern")
    assert drain() == 1


def test_a_command_finds_runs_by_their_error_and_their_end(divide):
    failed, _ = divide.enqueue(0), divide.enqueue(1)
    drain()

    def listed(filters, *more):
        return [row["id"] for row in json.loads(manage(f"durable_runs list --format json {filters}", *more))]

    assert listed("--workflow program.divide --error ZeroDivisionError") == [failed.id]
    assert len(listed("--finished-since yesterday")) == 2
    assert listed("--finished-until", "2 hours") == listed("--status canceled") == []


def test_commands_delete_without_asking(divide):
    failed, _ = divide.enqueue(0), divide.enqueue(1)
    drain()
    manage(f"durable_runs delete {failed.id} --noinput")
    assert len(control.list_workflows()) == 1
    shift(2 * 86400)
    manage("durable_prune --older-than 1d --no-input")
    assert control.list_workflows() == []

    schedules.set("daily", divide, cron="@daily")
    schedules.pause("daily")
    manage("durable_schedules unpause daily")
    assert Schedule.objects.get().paused_at is None
    manage("durable_schedules delete daily --noinput")
    assert not Schedule.objects.exists()


def test_a_command_checks_the_unfinished_runs_against_the_code():
    names = ["charge"]

    @workflow(name="program.changing")
    def changing():
        step(name=names[0])(lambda: None)()
        recv()

    changing.enqueue()
    drain()
    manage("durable_replay --unfinished --name program.changing")
    names[0] = "check_fraud"
    with pytest.raises(CommandError):
        manage("durable_replay --unfinished --workflow program.changing")


def test_the_deep_health_check_misses_only_a_worker(divide):
    divide.enqueue()
    drain()
    (problem,) = health.problems(deep=True)
    assert "no worker is alive" in problem
    with pytest.raises(CommandError, match="no worker is alive"):
        manage("durable_health --deep")
