"""The options of `run_queues`, how they reach child processes, and its log output."""

import json
import logging
import os
import subprocess
import sys
from argparse import ArgumentParser
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from io import StringIO
from pathlib import Path

import pytest
from django.core.management import CommandError, call_command

from django_durable import Status, control, logs, schedules, step, workflow
from django_durable.core.run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    NoLongerOwned,
    Quarantined,
    Wait,
    Waiting,
)
from django_durable.instrumentation import Span, report
from django_durable.management import log_setup
from django_durable.models import Limit, Schedule
from django_durable.payloads.errors import describe
from django_durable.worker.options import add_arguments, build_child_arguments, build_options, get_child_file
from django_durable.worker.signals import StopRequests
from django_durable.worker.supervisor import ProcessSupervisor, build_command
from tests.admin.runs import back_off, call_step, run_in

BASE = {"verbosity": 1, "settings": None, "pythonpath": None}


def parse(*arguments: str) -> dict[str, object]:
    parser = ArgumentParser()
    add_arguments(parser)
    return {**BASE, **vars(parser.parse_args(arguments))}


SAYS_ALL = (
    "--queue=a",
    "--queue=b c",
    "--exclude=x'; DROP TABLE t;--",
    "--slots=7",
    "--async-slots=70",
    "--burst",
    "--max-tasks=5",
    "--max-memory=100",
    "--poll-interval=0.5",
    "--shutdown-timeout=3.5",
    "--no-listen",
    "--no-maintenance",
    "--database=default",
    "--heartbeat-file=beat",
    "--format=json",
)


def test_a_child_process_gets_the_options_of_its_parent():
    told = parse(*SAYS_ALL)
    again = parse(
        *[argument for argument in build_child_arguments(told, 1) if not argument.startswith("--verbosity")]
    )
    assert again == {**told, "child": True, "heartbeat_file": Path("beat.1").absolute()}


def test_the_supervisors_heartbeat_file_reflects_the_oldest_heartbeat_of_its_child_processes(tmp_path):
    file = tmp_path / "beat"
    parent = ProcessSupervisor(
        [["a"], ["b"]], StopRequests(), shutdown_timeout=0, burst=False, heartbeat_file=file
    )
    get_child_file(file, 1).touch()
    parent._beat()
    assert not file.exists()
    get_child_file(file, 2).touch()
    os.utime(get_child_file(file, 2), (1_000, 1_000))
    parent._beat()
    assert file.stat().st_mtime == 1_000


def test_the_child_processes_share_the_worker_id():
    assert "--worker-id=here" in build_child_arguments(parse("--worker-id=here"), 2)


def test_each_child_process_gets_its_own_cpu_core():
    assert "--core=3" in build_child_arguments(parse("--core=1"), 3)


def test_threads_inherit_the_cpu_core_that_their_process_is_pinned_to():
    code = (
        "import threading; from django_durable.worker.options import get_cores, pin_to_core; "
        "own = get_cores(); pin_to_core(len(own) + 1); seen = []; "
        "thread = threading.Thread(target=lambda: seen.append(get_cores())); thread.start(); thread.join(); "
        "print(seen == [[own[1 % len(own)]]])"
    )
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, timeout=30)
    assert done.stdout == "True\n", done.stderr


def test_the_core_option_is_rejected_without_cpu_pinning_support(monkeypatch, capsys):
    monkeypatch.delattr("os.sched_getaffinity")
    with pytest.raises(SystemExit):
        parse("--core=0")
    assert "CPU pinning" in capsys.readouterr().err


def test_a_child_process_gets_only_default_options_if_none_were_given():
    assert build_child_arguments(parse(), 1) == ["--child", "--async-slots=1000", "--verbosity=1"]


@pytest.mark.parametrize(
    "arguments", [["--queue=a", "--exclude=a"], ["--queue=a", "--exclude=b", "--exclude=a"]]
)
@pytest.mark.parametrize("processes", ["--processes=1", "--processes=2"])
def test_excluding_every_selected_queue_is_rejected(arguments, processes):
    with pytest.raises(CommandError, match=r"--exclude .*: a"):
        call_command("run_queues", "--skip-checks", processes, *arguments)


def test_excluding_only_some_queues_is_accepted():
    assert build_options(parse("--queue=a", "--queue=b", "--exclude=a")).queues == ("a", "b")
    assert build_options(parse("--exclude=a")).exclude == ("a",)


def test_the_settings_apply_when_no_option_is_given(settings):
    settings.DURABLE = {"POLL_INTERVAL": 3.0, "NOTIFY": False, "DATABASE": "default"}
    options = build_options(parse())
    assert (options.using, options.poll_interval, options.listens, options.maintains) == (
        "default",
        3.0,
        False,
        True,
    )


@pytest.mark.parametrize(
    "argument",
    [
        *(f"--worker-id={name}" for name in ("", " ", "a\0b", "\udcff", "x" * 300, "mail@%h")),
        *(f"--shutdown-timeout={number}" for number in ("1e10", "inf", "nan", "-1", "9" * 5000)),
        "--poll-interval=1e10",
        f"--slots={10**10}",
    ],
)
def test_an_invalid_option_is_refused_with_a_short_message_that_names_it(argument, capsys):
    with pytest.raises(SystemExit):
        parse(argument)
    *_, told = capsys.readouterr().err.splitlines()
    assert argument.split("=")[0] in told
    assert len(told) < 300


def test_a_queue_given_twice_on_the_command_line_is_listed_once_in_the_options():
    assert build_options(parse("--queue=a", "--queue=a")).queues == ("a",)


def test_a_child_process_is_started_with_the_same_manage_py(monkeypatch, tmp_path):
    manage = tmp_path / "manage.py"
    manage.touch()
    monkeypatch.setattr(sys.modules["__main__"], "__spec__", None)
    monkeypatch.setattr(sys, "argv", [str(manage), "run_queues"])
    command = build_command("run_queues", ["--burst"])
    assert command[0] == sys.executable
    assert command[-3:] == [str(manage), "run_queues", "--burst"]


def test_a_child_process_is_started_with_python_m_django_if_there_is_no_manage_py(monkeypatch):
    monkeypatch.setattr(sys.modules["__main__"], "__spec__", None)
    monkeypatch.setattr(sys, "argv", ["/usr/bin/pytest"])
    assert build_command("run_queues", [])[-3:] == ["-m", "django", "run_queues"]


@pytest.fixture
def lines(monkeypatch):
    """Lines as a project without logging of its own gets them."""
    stream = StringIO()
    for name, value in (("handlers", []), ("propagate", True), ("level", logging.NOTSET)):
        monkeypatch.setattr(logs.package, name, value)
    undo = []

    def configure(verbosity: int | None = None, style: str | None = "text") -> StringIO:
        undo.append(log_setup.configure(verbosity, style, stream))
        return stream

    yield configure
    for each in reversed(undo):
        each()


@pytest.mark.parametrize("name", ["django.tasks", "django_tasks"])
@pytest.mark.parametrize("verbosity", [0, 1])
def test_the_lowest_verbosity_hides_the_routine_lines_of_django_tasks(caplog, lines, name, verbosity):
    caplog.set_level(logging.INFO)
    stream = lines(verbosity)
    logging.getLogger(name).info("state=RUNNING")
    logging.getLogger(name).error("state=FAILED")
    assert ("RUNNING" in stream.getvalue()) == bool(verbosity)
    assert "FAILED" in stream.getvalue()


def ended(outcome: object) -> Span:
    return Span("workflow", {"workflow": "shop.fulfil", "id": "w1", "queue": "q", "outcome": outcome}, 0.012)


ENDS = [
    (Completed("secret"), "INFO", "succeeded"),
    (Failed(describe(ValueError("no stock\nat all"))), "ERROR", "failed: ValueError: no stock"),
    (Cancelled("{}"), "INFO", "cancelled"),
    (Quarantined("{}"), "ERROR", "parked"),
    (
        Deferred(5.0, failures=1, cause=ValueError("x")),
        "WARNING",
        "to be retried: due in 5.0 s: ValueError: x",
    ),
    (Deferred(5.0), "INFO", "deferred: due in 5.0 s"),
    (Waiting(Wait(datetime(2027, 1, 1, tzinfo=UTC))), "INFO", "suspended: sleeping until 2027-01-01"),
    (Waiting(Wait(mailboxes=("paid",))), "INFO", "suspended: waiting for a message on topic 'paid'"),
    (Waiting(Wait(runs=("a", "b"))), "INFO", "suspended: waiting for 2 runs"),
    (NoLongerOwned(), "INFO", "superseded"),
]


@pytest.mark.parametrize(("outcome", "level", "words"), ENDS, ids=lambda value: type(value).__name__)
def test_each_outcome_is_logged_in_one_line(lines, outcome, level, words):
    stream = lines()
    report(ended(outcome))
    line = stream.getvalue().splitlines()[0]  # what follows is a traceback
    assert f" {level}" in line
    assert f"workflow: shop.fulfil w1 {words}" in line
    assert line.endswith("12 ms")
    assert "secret" not in line


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("does", "awaited"),
    [
        (back_off, "the next attempt of step call_carrier"),
        (lambda: call_step("charge", limit_key="stripe"), "limit key 'stripe' in step charge"),
    ],
)
def test_the_log_line_of_a_suspended_step_says_what_it_waits_for(lines, does, awaited):
    Limit.objects.hold("stripe", until=600)
    stream = lines()
    run_in(Status.WAITING, does=does)
    assert f"suspended: waiting for {awaited} until " in stream.getvalue()


def test_a_json_log_line_has_structured_fields(lines):
    stream = lines(style="json")
    report(ended(Completed("1")))
    line = json.loads(stream.getvalue())
    wanted = {
        "level": "INFO",
        "logger": "django_durable.workflow",
        "event": "workflow",
        "workflow_id": "w1",
        "workflow": "shop.fulfil",
        "queue": "q",
        "outcome": "succeeded",
        "seconds": 0.012,
    }
    assert {key: line[key] for key in wanted} == wanted
    assert line["at"].endswith("+00:00")


def test_a_json_log_line_holds_the_traceback_in_one_field(lines):
    stream = lines(style="json")
    try:
        raise ValueError("x")
    except ValueError:
        logs.package.exception("it broke")
    assert "ValueError: x" in json.loads(stream.getvalue())["traceback"]


SHOWN = [(0, {"failed"}), (1, {"failed", "succeeded"}), (2, {"failed", "succeeded", "claim"})]


@pytest.mark.parametrize(("verbosity", "shown"), SHOWN)
def test_verbosity_decides_which_lines_are_logged(lines, verbosity, shown):
    stream = lines(verbosity)
    report(ended(Failed(describe(ValueError()))))
    report(ended(Completed("1")))
    report(Span("claim", {"queue": "q", "claimed": 3}))
    text = stream.getvalue()
    assert {word for word in ("failed", "succeeded", "claim") if word in text} == shown


def test_a_log_field_with_a_reserved_name_gets_a_trailing_underscore(lines):
    stream = lines(2, "json")
    report(Span("anything", {"name": "n", "args": 1}))
    line = json.loads(stream.getvalue())
    assert (line["name_"], line["args_"]) == ("n", 1)


@pytest.mark.parametrize(
    ("span", "words"),
    [
        (
            Span("recovery", {"workers": ["web-1:7"], "run_ids": ["a", "b"], "returned": 2, "parked": 1}),
            "web-1:7: 2 queued again, 1 quarantined (a, b, ",
        ),
        (Span("deadlines", {"timed_out": 1, "expired": 2}), "2 expired"),
        (Span("prune", {"runs": {"SUCCESS": 3}, "starts": 0}), "pruned 3"),
        (
            Span("workflow.unknown", {"workflow": "w", "id": "i", "problem": "no code"}),
            ": no code",
        ),
    ],
)
def test_maintenance_work_is_logged(lines, span, words):
    stream = lines()
    report(span)
    assert words in stream.getvalue()


@pytest.mark.parametrize(("style", "named"), [(None, " order-7]"), ("json", '"workflow_id": "order-7"')])
def test_a_steps_own_log_line_is_shown_with_the_id_of_its_run(drain, monkeypatch, style, named):
    @step
    def pack():
        logging.getLogger("warehouse").info("packed the tea")

    @workflow
    def fulfil():
        pack()

    fulfil.using(id="order-7").enqueue()
    stream = StringIO()
    with monkeypatch.context() as patch, ExitStack() as stack:
        for logger in (logs.package, log_setup.everything):  # as under Django's defaults
            patch.setattr(logger, "handlers", [])
        stack.callback(log_setup.configure(None, style, stream))
        drain()
    (line,) = [line for line in stream.getvalue().splitlines() if "packed the tea" in line]
    assert named in line


def test_a_project_that_configures_logging_keeps_its_handlers(lines):
    own = logging.Handler()
    logs.package.addHandler(own)
    logs.package.setLevel(logging.ERROR)
    lines(style=None)
    assert (logs.package.handlers, logs.package.level) == ([own], logging.ERROR)
    lines(verbosity=2, style=None)
    assert logs.package.level == logging.DEBUG


def test_the_command_leaves_the_projects_console_as_it_found_it(monkeypatch):
    console = logging.StreamHandler()
    monkeypatch.setattr(log_setup.everything, "handlers", [console])
    undo = log_setup.configure(None, None)
    undo()
    assert (log_setup.everything.handlers, console.filters) == ([console], [])


WITHOUT_PSYCOPG_3 = """
import sys
sys.modules["psycopg"] = None
from django.conf import settings
lite = {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}
apps = ["django.contrib.contenttypes", "django_durable"]
settings.configure(DATABASES={"default": lite}, INSTALLED_APPS=apps, SECRET_KEY="for tests only")
from django.core.management import execute_from_command_line
execute_from_command_line(["manage.py", "run_queues"])
"""


def test_the_command_reports_a_missing_psycopg_3_in_one_line():
    done = subprocess.run(
        [sys.executable, "-c", WITHOUT_PSYCOPG_3],
        capture_output=True,
        text=True,
        cwd=Path(__file__).parents[2],
    )
    assert done.returncode == 1
    (line,) = done.stderr.splitlines()
    assert line.startswith("CommandError: psycopg 3 cannot be loaded: ")
    assert "pip install" in line


@pytest.mark.parametrize("option", ["--queue", "--exclude"])
@pytest.mark.parametrize("name", ["", " ", "a\nb", "x" * 256])
def test_an_invalid_queue_name_is_rejected(capsys, option, name):
    parser = ArgumentParser()
    add_arguments(parser)
    with pytest.raises(SystemExit):
        parser.parse_args([f"{option}={name}"])
    assert f"argument {option}: queue name" in capsys.readouterr().err


def test_a_memory_limit_is_rejected_if_memory_cannot_be_measured(monkeypatch, capsys):
    monkeypatch.setitem(sys.modules, "resource", None)
    with pytest.raises(SystemExit):
        parse("--max-memory=100")
    assert "--max-tasks instead" in capsys.readouterr().err


@pytest.mark.django_db(transaction=True)
def test_run_queues_accepts_timedelta_options_and_logs_its_slot_count(capsys):
    run = run_in(Status.ENQUEUED)
    durations = {"shutdown_timeout": timedelta(seconds=5), "poll_interval": timedelta(seconds=0.05)}
    call_command("run_queues", burst=True, slots=1, format="text", verbosity=1, **durations)
    run.refresh_from_db()
    assert run.status == Status.SUCCESS
    assert "with 1 slot and" in "".join(capsys.readouterr())
    assert sys.getswitchinterval() == pytest.approx(0.005)  # The process belongs to the caller.


def test_reloading_can_be_turned_on_and_off():
    assert [parse(flag)["reload"] for flag in ("--reload", "--no-reload")] == [True, False]


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_worker_with_no_scheduler_leaves_a_due_schedule_to_other_workers():
    schedules.set("daily", workflow(name="shop.report", schedulable=True)(lambda: None), cron="@daily")
    Schedule.objects.update(next_at=datetime.now(UTC) - timedelta(days=2))
    call_command("run_queues", "--burst", "--no-scheduler", "-v0")
    assert control.list_workflows(schedule="daily") == []
    call_command("run_queues", "--burst", "-v0")
    assert control.list_workflows(schedule="daily", status="succeeded")


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_worker_executes_no_more_async_runs_at_once_than_it_has_async_slots():
    order = []

    @step
    async def note(what):
        order.append(what)

    @workflow(name="shop.turns")
    async def turns():
        await note("begins")
        await note("ends")

    turns.enqueue_many([((), {})] * 3)
    call_command("run_queues", "--burst", "--async-slots", "1", "-v0")
    assert order == ["begins", "ends"] * 3
