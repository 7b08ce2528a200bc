"""The commands `durable_status`, `durable_enqueue`, `durable_prune` and `durable_queues`."""

import json
import sys
from argparse import ArgumentTypeError
from contextlib import suppress
from datetime import datetime, timedelta
from io import StringIO
from unittest.mock import patch
from zoneinfo import ZoneInfo

import pytest
from django.core.management import CommandError, call_command, load_command_class
from django.utils import timezone

from django_durable import Status, control, enqueue_by_name, schedules, workflow
from django_durable.management.arguments import format_age, parse_instant
from django_durable.management.output import ProgressBar
from django_durable.models import Queue, Schedule, WorkflowStatus
from django_durable.testing import drain
from django_durable.workflows.calls.handle import Handle
from tests.admin.runs import PARKED, altered, run_in
from tests.factories import ExecutorFactory, QueueFactory
from tests.support.commands import call_confirmed

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def command(name, *arguments):
    out = StringIO()
    call_confirmed(name, *arguments, stdout=out, stderr=out)
    return out.getvalue()


@pytest.fixture
def add():
    @workflow(name="shop.add", schedulable=True)
    def add(number, text="", *, fails=False):
        if fails:
            raise LookupError(text)
        return [number, text]

    return add


def test_durable_status_shows_queues_and_failures(add):
    QueueFactory(name="mail", paused_at=timezone.now())
    for queue in ("default", QueueFactory(name="post").name):
        add.using(queue=queue).enqueue(1, "gone", fails=True)
    drain()
    add.enqueue(1)
    told = command("durable_status")
    assert "no workers" in told
    assert "mail (paused)" in told
    assert "shop.add" in told
    assert "LookupError" in told
    now = json.loads(command("durable_status", "--format", "json"))
    assert {queue["queue"]: queue["in_line"] for queue in now["queues"]}["default"] == 1
    assert [failure["times"] for failure in now["failures"]] == [2]  # of both queues


def test_durable_status_reports_how_many_runs_failed_with_the_same_error(add):
    add.enqueue_many([((1, "gone"), {"fails": True})] * 12)
    drain()
    (failure,) = json.loads(command("durable_status", "--format", "json"))["failures"]
    assert failure["times"] == 12


def test_the_commands_work_in_a_project_without_time_zones(add, settings):
    settings.USE_TZ, settings.TIME_ZONE = False, "Asia/Kolkata"
    ExecutorFactory()
    run = add.using(id="here").enqueue(1)
    schedules.set("hourly", add, every=3600, args=[1])
    drain()
    assert "1 worker" in command("durable_status")
    assert "here" in command("durable_runs", "list", "--since", "5m")
    assert f"ended {run.record.completed_at:%Y-%m-%d %H:%M}" in command("durable_runs", "show", "here")
    created = json.loads(command("durable_runs", "export", "here"))["run"]["created_at"]
    assert datetime.fromisoformat(created) == run.record.created_at.replace(tzinfo=ZoneInfo("Asia/Kolkata"))
    assert "hourly" in command("durable_schedules", "list")
    assert "started" in command("durable_schedules", "backfill", "hourly", "--since", "2h")


def test_durable_enqueue_parses_command_line_arguments(add):
    for arguments in (["number=7", "text=a=b"], ['{"number": 7, "text": "a=b"}']):
        run = control.handle(command("durable_enqueue", "shop.add", *arguments, "--queue", "default").strip())
        drain()
        assert run.result() == [7, "a=b"]
    later = command("durable_enqueue", "shop.add", "number=1", "--delay", "1h30m", "--id", "once").strip()
    run = WorkflowStatus.objects.get(pk=later)
    assert (run.pk, run.status) == ("once", "DELAYED")
    assert run.delay_until - run.created_at == timedelta(minutes=90)


@pytest.mark.parametrize(
    ("arguments", "why"),
    [
        (["shop.add", "7"], "expected NAME=VALUE"),
        (["shop.add", "numbr=7"], "cannot be called with these arguments"),
        (["add", "number=7"], r"did you mean '[\w.]+\.add'"),
        (["shop.add", "number=7", "--priority", "99999999"], "priority"),
    ],
)
def test_durable_enqueue_refuses_invalid_input_with_the_reason(add, arguments, why):
    with pytest.raises(CommandError, match=why):
        command("durable_enqueue", *arguments)


def test_durable_enqueue_with_wait_shows_the_traceback_of_a_failed_run(add, monkeypatch):
    result = Handle.result
    monkeypatch.setattr(Handle, "result", lambda run, timeout: drain() and result(run, timeout))
    with pytest.raises(CommandError, match=r"the run failed:\nTraceback (?s:.*)\nLookupError: gone$"):
        command("durable_enqueue", "shop.add", "number=1", "text=gone", "fails=true", "--wait")


@pytest.mark.django_db(transaction=True)
def test_durable_enqueue_with_wait_0_times_out_immediately(add):
    with pytest.raises(CommandError, match="0 s"):
        command("durable_enqueue", "shop.add", "number=1", "--wait", "0")


def test_durable_prune_rejects_an_active_status_and_lists_the_valid_ones(db):
    with pytest.raises(CommandError, match=r"finished .* succeeded"):
        command("durable_prune", "--status", "queued", "--older-than", "7d")


def test_durable_prune_deletes_old_runs_immediately(add):
    add.enqueue(1)
    drain()
    add.enqueue(2)
    WorkflowStatus.objects.filter(status="SUCCESS").update(completed_at=timezone.now() - timedelta(days=8))
    with pytest.raises(CommandError, match="--older-than"):
        command("durable_prune")
    assert "1 succeeded" in command("durable_prune", "--older-than", "7d", "--dry-run")
    assert WorkflowStatus.objects.count() == 2
    assert command("durable_prune", "--older-than", "7d").splitlines()[-1].split() == ["1", "deleted"]
    assert command("durable_prune", "--older-than", "0s", "--status", "failed").split()[-2:] == [
        "0",
        "deleted",
    ]
    assert WorkflowStatus.objects.get().status == "ENQUEUED"


def test_absolute_and_relative_times_are_parsed_and_ages_are_formatted(settings):
    settings.TIME_ZONE = "Asia/Tokyo"
    assert str(parse_instant("2027-03-01")) == "2027-03-01 00:00:00+09:00"
    assert str(parse_instant("2027-03-01T09:30Z")) == "2027-03-01 09:30:00+00:00"
    assert abs(timezone.now() - parse_instant("7d") - timedelta(days=7)) < timedelta(minutes=1)
    for text in ("soon", "2027-13-01", "2027-02-30T10:00", "", "20271301", "1798248181", "25:00"):
        with pytest.raises(ArgumentTypeError, match="not a time"):
            parse_instant(text)
    assert parse_instant("20270301") == parse_instant("2027-03-01")
    midnight = timezone.localtime().replace(hour=0, minute=0, second=0, microsecond=0)
    assert parse_instant("today") == parse_instant("00:00") == midnight
    assert parse_instant("yesterday 2:00") == midnight - timedelta(hours=22)
    assert timezone.now() - timedelta(days=1) < parse_instant("23:59") <= timezone.now()
    for text, hours in {"2 hours ago": 2, "1w": 168, "3600s": 1}.items():
        assert abs(timezone.now() - parse_instant(text) - timedelta(hours=hours)) < timedelta(minutes=1)
    lengths = (0, 59, 60, 3 * 3600 + 1, 50 * 3600)
    assert [format_age(timedelta(seconds=each)) for each in lengths] == ["0 s", "59 s", "1 min", "3 h", "2 d"]


class Screen(StringIO):
    def isatty(self):
        return True

    def write(self, text, style=None, ending="\n"):
        return super().write((style or str.upper)(text) + ending)


def test_a_slow_command_shows_a_progress_bar_and_clears_it_at_the_end():
    screen = Screen()
    with patch("django_durable.management.output.SHOWN_AFTER", 0), ProgressBar(400, screen) as progress:
        progress.advance(100)
    assert screen.getvalue() == f"\r[{'#' * 7}{'.' * 23}]  25%  100 of 400\r\x1b[K"
    with ProgressBar(400, screen := Screen()) as progress:
        progress.advance(400)
    assert screen.getvalue() == ""


def test_durable_health_fails_with_the_reason_or_prints_healthy(add):
    add.enqueue(1)
    with pytest.raises(CommandError, match="no worker is alive"):
        command("durable_health")
    ExecutorFactory()
    assert command("durable_health") == "healthy\n"
    with pytest.raises(CommandError, match="no worker runs version 2"):
        command("durable_health", "--app-version", "2")
    WorkflowStatus.objects.update(updated_at=timezone.now() - timedelta(hours=1))
    with pytest.raises(CommandError, match="waiting for 1 h"):
        command("durable_health", "--max-age", "30m")
    assert (
        command("durable_health", "--max-age", "2h", "--format", "json")
        == '{"healthy": true, "problems": []}\n'
    )


def test_durable_status_lists_pending_approvals():
    ExecutorFactory()
    run_in(Status.WAITING, topic="approval 1")
    run_in(Status.WAITING, topic="paid")
    problems = json.loads(command("durable_status", "--format", "json"))["problems"]
    assert [(each["cause"], each["runs"]) for each in problems] == [("approval", 1)]


def test_durable_status_shows_problems_that_need_attention(add):
    assert "Nothing needs attention" in command("durable_status")
    ExecutorFactory()
    QueueFactory(name="mail", paused_at=timezone.now())
    for queue in ("mail", "mial"):
        add.using(queue=queue).enqueue(1)
    run_in(PARKED)
    run_in(Status.PENDING, worker=ExecutorFactory(lost=True))
    enqueue_by_name("gone.away")
    drain("default")
    problems = json.loads(command("durable_status", "--format", "json"))["problems"]
    causes = {(each["cause"], each["runs"]) for each in problems}
    assert causes == {(cause, 1) for cause in ("paused", "no_queue", "parked", "worker_silent", "no_code")}
    assert all(each["text"] in command("durable_status") for each in problems if each["queue"] is None)


def test_queues_are_listed_paused_and_resumed(add):
    QueueFactory(name="mail")
    add.using(queue="mail").enqueue(1)
    with pytest.raises(CommandError, match="did you mean 'mail'"):
        command("durable_queues", "pause", "default", "mial")
    assert not Queue.objects.filter(paused_at__isnull=False).exists()
    assert command("durable_queues", "pause", "mail") == "mail: paused\n"
    assert drain() == 0
    assert "is paused" in command("durable_queues", "list")
    listed = json.loads(command("durable_queues", "list", "--format", "json"))
    assert [(each["queue"], each["in_line"]) for each in listed if each["paused"]] == [("mail", 1)]
    assert (
        command("durable_queues", "resume", "mail", "default") == "mail: resumed\ndefault: was not paused\n"
    )
    assert drain() == 1


@pytest.fixture
def shell(monkeypatch, capsys):
    """Run a command line and return its stderr. `typed` is its input, which None closes."""
    monkeypatch.setattr("django.core.management.base.connections.close_all", lambda: None)

    def run(line, typed):
        monkeypatch.setattr(sys, "stdin", None if typed is None else StringIO(typed))
        with suppress(SystemExit):
            load_command_class("django_durable", line.split()[0]).run_from_argv(["manage.py", *line.split()])
        return capsys.readouterr().err

    return run


@pytest.mark.parametrize(
    ("line", "model"),
    [
        ("durable_runs delete --status succeeded", WorkflowStatus),
        ("durable_prune --older-than 0s", WorkflowStatus),
        ("durable_schedules delete hourly", Schedule),
    ],
)
@pytest.mark.parametrize(
    ("option", "typed", "asks", "deletes"),
    [
        ("", "y\n", True, True),
        ("", "\n", True, False),
        ("", "n\n", True, False),
        ("", "", True, False),
        ("--noinput", "", False, True),
        ("", None, True, False),
    ],
)
def test_a_destructive_command_needs_a_yes_or_noinput(add, shell, line, model, option, typed, asks, deletes):
    schedules.set("hourly", add, every=3600, args=[1])
    altered(run_in(), completed_at=timezone.now() - timedelta(hours=1))
    said = shell(f"{line} {option}", typed)
    assert ("[y/N]" in said and " 1 " in said) == asks
    assert model.objects.exists() != deletes


def test_durable_prune_rejects_an_ambiguous_age(shell):
    altered(run_in(), completed_at=timezone.now() - timedelta(hours=1))
    assert "ambiguous" in shell("durable_prune --older-than 1M", None)
    assert WorkflowStatus.objects.exists()


@pytest.mark.parametrize("number", ["3", "0.5", " 30 "])
@pytest.mark.parametrize(
    "line",
    ["durable_prune --older-than", "durable_runs delete --until", "durable_runs delete --finished-until"],
)
def test_a_command_that_deletes_rejects_an_age_without_a_unit(db, line, number):
    hour_ago = timezone.now() - timedelta(hours=1)
    altered(run_in(), created_at=hour_ago, completed_at=hour_ago)
    with pytest.raises(CommandError, match="d for days"):
        command(*line.split(), number)
    assert WorkflowStatus.objects.exists()


def test_durable_prune_rejects_a_number_from_call_command(db):
    with pytest.raises(CommandError, match=r"ambiguous.*days=3"):
        call_command("durable_prune", older_than=3)


@pytest.mark.parametrize(
    "options", ["--no-color", "--settings tests.settings -v 2", "--verbosity=0 --traceback"]
)
def test_the_options_of_django_can_follow_a_subcommand(shell, options):
    queue = QueueFactory(name="mail")
    assert shell(f"durable_queues pause {options} mail", None) == ""
    queue.refresh_from_db()
    assert queue.paused_at is not None


def test_durable_status_with_watch_refreshes_until_it_is_interrupted(add):
    class Watched(StringIO):
        def flush(self):
            if WorkflowStatus.objects.exists():
                raise KeyboardInterrupt
            add.enqueue(1)

    call_command("durable_status", "--watch", "0.1", "--format", "json", stdout=(out := Watched()))
    reports = map(json.loads, out.getvalue().strip().splitlines())
    assert [sum(queue["in_line"] for queue in report["queues"]) for report in reports] == [0, 1]


def test_durable_enqueue_gives_the_run_its_queue_and_its_priority(add):
    QueueFactory(name="mail")
    command("durable_enqueue", "shop.add", "number=1", "--queue", "mail", "--priority", "4")
    assert list(WorkflowStatus.objects.values_list("queue", "priority")) == [("mail", 4)]


def test_durable_prune_with_a_status_keeps_the_old_runs_of_other_statuses(add):
    succeeded = add.enqueue(1)
    add.enqueue(2).cancel()
    drain()
    WorkflowStatus.objects.update(completed_at=timezone.now() - timedelta(days=2))
    command("durable_prune", "--older-than", "1d", "--status", "cancelled", "--no-input")
    assert WorkflowStatus.objects.get().id == succeeded.id
