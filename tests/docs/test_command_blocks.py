"""The commands in the docs' shell blocks, transcripts and service files run successfully."""

import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import time
import tomllib
from configparser import ConfigParser
from contextlib import ExitStack, redirect_stdout
from copy import deepcopy
from datetime import timedelta
from io import StringIO
from pathlib import Path

import psycopg
import pytest
import yaml
from django.core.management import CommandError, load_command_class
from django.db import connection, connections
from packaging.requirements import Requirement

from django_durable import control, step, workflow
from django_durable.core import conf
from django_durable.core.states import Status
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.options import build_options
from django_durable.worker.supervisor import GRACE
from example_project.database import database
from tests.benchmarks.__main__ import arguments as benchmark_arguments
from tests.benchmarks.breadth import FEATURES
from tests.benchmarks.celery import LOADS as CELERY_LOADS
from tests.benchmarks.data_sets import DATA_SETS
from tests.benchmarks.fleet import LOADS as FLEET_LOADS
from tests.benchmarks.ordinary.sides import SIDES
from tests.benchmarks.shapes import LOADS
from tests.docs.blocks import NOT_RUN, blocks, commands, commands_to_run
from tests.docs.project_files import PROGRAMS, PYTHONPATH, write_file
from tests.factories import WorkflowFactory
from tests.meta.tree import ROOT
from tests.support.commands import call_confirmed
from tests.support.waiting import LONGEST
from tests.system import simulation
from tests.system.simulation.__main__ import parse_arguments as simulation_arguments
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def words_of(line):
    """Split a command line. A worker gets --burst, so that it ends when its work is done."""
    words = shlex.split(line, comments=True)
    return [*words, "--burst"] if "run_queues" in words else words


def manage(line):
    """Run a line of manage.py in this process, and return what a terminal would show."""
    line, _, file = line.removeprefix("python ").partition(" > ")
    script, *arguments = words_of(line)
    assert script == "manage.py"
    with redirect_stdout(StringIO()) as output:
        call_confirmed(*arguments)
    if file:
        Path(file).write_text(output.getvalue())
    return "" if file else output.getvalue()


def spawn(line):
    """Run a line as a process that knows nothing of the tests' settings, and return its output."""
    program, *arguments = words_of(line)
    environment = {**os.environ, "PYTHONPATH": PYTHONPATH}
    del environment["DJANGO_SETTINGS_MODULE"]
    command = [*PROGRAMS[Path(program).name], *arguments]
    done = subprocess.run(command, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout


def transcript(page):
    """Each command of the page's console blocks, with the output that is shown below it."""
    before, *parts = re.split(r"^\$ ", "".join(blocks("console", page)), flags=re.MULTILINE)
    assert not before
    return [part.split("\n", 1) for part in parts]


@pytest.fixture
def new_project(transactional_db):
    """A new project on the test database, with the workflow of the package's description."""
    for line in commands_to_run("docs/quickstart.md")[:2]:
        spawn(line)
    address = {**database(os.environ["DATABASE_URL"]), "NAME": connection.settings_dict["NAME"]}
    settings = f"INSTALLED_APPS += ['django_durable', 'shop']\nDATABASES = {{'default': {address!r}}}"
    write_file(Path(), f"# mysite/settings.py (add at the end)\n{settings}")
    write_file(Path(), *blocks("python", "docs/description.md"))


@pytest.fixture(scope="class")  # so that it is there before Django lists the test's databases
def bulk(django_db_setup):
    name = f"bulk_{os.getpid()}"
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(f"CREATE DATABASE {name}")
        connections.settings["bulk"] = {**deepcopy(connection.settings_dict), "NAME": name}
        yield
        connections["bulk"].close()
        del connections["bulk"], connections.settings["bulk"]
        server.execute(f"DROP DATABASE {name} WITH (FORCE)")


@pytest.mark.django_db(transaction=True, databases="__all__")
def test_the_commands_for_two_databases_migrate_and_serve_both(bulk, settings):
    page = {}
    for block in blocks("python", "docs/integrating/databases.md"):
        if "QueueRouter" in block:
            exec(block, page)
    settings.DURABLE, settings.DATABASE_ROUTERS = page["DURABLE"], [page["QueueRouter"]()]
    lines = commands_to_run("docs/integrating/databases.md")
    for line in lines[:2]:
        manage(line)
    echo.enqueue(7)
    echo.using(queue="imports").enqueue(7)
    for line, alias in zip(lines[2:], ("default", "bulk"), strict=True):
        manage(line)
        assert WorkflowStatus.objects.using(alias).get().status == Status.SUCCESS


def options_of(line):
    parser = load_command_class("django_durable", "run_queues").create_parser("manage.py", "run_queues")
    return build_options(vars(parser.parse_args(words_of(line)[3:])))


def seconds_to_stop(line):
    return options_of(line).shutdown_timeout + GRACE


@pytest.mark.django_db(transaction=True)
def test_the_procfile_starts_a_worker_that_stops_within_herokus_30_seconds():
    (block,) = blocks("text", "docs/production/hosts.md")
    procfile = yaml.safe_load(block)
    manage(procfile["release"])
    run = echo.enqueue(7)
    manage(procfile["worker"])
    assert run.status == Status.SUCCEEDED
    assert seconds_to_stop(procfile["worker"]) < 30


def test_the_commands_for_two_kinds_of_worker_are_valid():
    everyday = options_of("python manage.py run_queues --exclude exports --slots 30")
    exports = options_of("python manage.py run_queues --queue exports --processes 4 --slots 1")
    assert (everyday.slots, exports.slots) == (30, 1)
    assert set(everyday.exclude) == set(exports.queues) == {"exports"}


def test_the_systemd_unit_starts_workers_and_gives_them_time_to_stop(new_project):
    (block,) = blocks("ini", "docs/production/deploying.md")
    unit = ConfigParser()
    unit.read_string(block)
    service = unit["Service"]
    call = '{"args": [42], "kwargs": {}}'
    WorkflowFactory(name="shop.workflows.fulfil", status=Status.ENQUEUED, input=call)
    spawn(service["ExecStart"])
    assert WorkflowStatus.objects.get().status == Status.SUCCESS
    assert (service["KillSignal"], service["KillMode"]) == ("SIGTERM", "mixed")
    assert service.getint("TimeoutStopSec") > seconds_to_stop(service["ExecStart"])


@pytest.mark.django_db(transaction=True)
def test_the_container_starts_a_worker_and_gives_it_time_to_stop():
    compose, _ = map(yaml.safe_load, blocks("yaml", "docs/production/hosts.md"))
    (service,) = compose["services"].values()
    run, line = echo.enqueue(7), shlex.join(service["command"])
    manage(line)
    assert run.status == Status.SUCCESS
    assert int(service["stop_grace_period"].removesuffix("s")) > seconds_to_stop(line)


@pytest.mark.django_db(transaction=True)
def test_the_pod_has_time_to_stop_and_its_probe_passes_only_after_a_recent_heartbeat():
    _, deployment = map(yaml.safe_load, blocks("yaml", "docs/production/hosts.md"))
    pod = deployment["spec"]["template"]["spec"]
    (container,) = pod["containers"]
    probe = container["livenessProbe"]["exec"]["command"]
    assert subprocess.call(probe) == 1
    run, line = echo.enqueue(7), shlex.join(container["command"])
    manage(line)
    assert run.status == Status.SUCCESS
    assert pod["terminationGracePeriodSeconds"] > seconds_to_stop(line)
    (heartbeat,) = Path().iterdir()
    for leases, exit_code in ((1, 0), (5, 1)):
        touched = time.time() - leases * conf.settings().lease
        os.utime(heartbeat, (touched, touched))
        assert subprocess.call(probe) == exit_code


def without_ages(output):
    return re.sub(r"[\d.]+ (µs|ms|s|min)\b", "AGE", output).split()


@pytest.mark.django_db(transaction=True)
def test_the_documented_commands_for_runs_print_the_output_shown_in_the_docs(request):
    @workflow(name="shop.report")
    def report(team, days):
        return [team, days]

    id_shown = "01a29a34-6ff5-7566-a24f-26cc1975a00b"
    Queue.objects.set("orders")
    WorkflowFactory(
        id=id_shown, name="shop.fulfil", queue="orders", status=Status.ERROR, raised=ConnectionError()
    )
    worker = BackgroundWorker(slots=1)  # for --wait
    worker.start()
    request.addfinalizer(worker.stop)
    for line, shown in transcript("docs/reference/commands.md"):
        output = manage(line)
        assert not shown or without_ages(output) == without_ages(shown)
    assert output.endswith('["ops", 7]\n')
    assert WorkflowStatus.objects.get(status=Status.DELAYED).name == "shop.report"


@pytest.mark.django_db
def test_the_documented_command_sets_a_rate_limit_for_a_model_provider():
    (line,) = commands_to_run("docs/integrating/agents.md")
    manage(line)
    limit = Limit.objects.get(key="openai")
    assert (limit.max_starts, limit.window) == (500, timedelta(minutes=1))


@pytest.mark.django_db
def test_the_documented_command_explains_why_a_run_has_not_started():
    (line,) = (each for each in commands_to_run("docs/production/troubleshooting.md") if " show " in each)
    control.pause("default")
    echo.using(id="order-42").enqueue(7)
    assert "paused" in manage(line)


@pytest.mark.django_db(transaction=True)
def test_the_commands_in_the_incidents_guide_work(monkeypatch):
    outage = [ConnectionError()]

    @step
    def charge():
        if outage:
            raise outage.pop()

    @workflow(name="shop.fulfil", queue="orders")
    def fulfil():
        charge()

    @workflow(name="shop.newsletter")
    def newsletter(): ...

    Queue.objects.set("orders")
    order = fulfil.using(id="order-42").enqueue()
    drain()
    mistake = newsletter.enqueue()
    for line in commands_to_run("docs/production/troubleshooting.md"):
        if "durable_health" in line:
            with pytest.raises(CommandError, match="worker"):  # none is running
                manage(line)
        elif line.endswith("durable_discard"):
            monkeypatch.setattr("sys.stdin", StringIO())
            with pytest.raises(CommandError, match="--noinput"):  # Nobody answers.
                manage(line)
        else:
            manage(line)
        if "durable_queues pause" in line:
            assert Queue.objects.get(name="orders").paused_at is not None
            manage(line.replace("pause", "resume"))
    drain()
    assert (order.status, mistake.status) == (Status.SUCCESS, Status.CANCELLED)


STUCK = """# shop/workflows.py
import asyncio
from urllib.request import urlopen

from django_durable import step, workflow

@step
def fetch_rates(url):
    return urlopen(url).read()

@workflow
def invoice(port):
    fetch_rates(f"http://127.0.0.1:{port}/")

@step
async def ask_supplier(port):
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    writer.write(b"?")
    await reader.readline()

@workflow
async def restock(port):
    await ask_supplier(port)
"""


@pytest.fixture
def stuck_run(new_project, monkeypatch):
    """A run in a worker process, in which a sync and an async step wait for a server that never answers."""
    write_file(Path(), STUCK)
    monkeypatch.setenv("PYTHONPATH", PYTHONPATH)
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.delenv("DJANGO_SETTINGS_MODULE")
    with ExitStack() as stack:
        server = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(LONGEST)
        call = f'{{"args": [{server.getsockname()[1]}], "kwargs": {{}}}}'
        for name in ("invoice", "restock"):
            run = WorkflowFactory(name=f"shop.workflows.{name}", status=Status.ENQUEUED, input=call)
        command = [*PROGRAMS["python"], "manage.py", "run_queues", "--no-reload"]
        worker = stack.enter_context(subprocess.Popen(command, start_new_session=True))
        stack.callback(os.killpg, worker.pid, signal.SIGKILL)
        for _ in range(2):
            stack.enter_context(server.accept()[0]).recv(1)
        yield run


def fits(shown, output):
    """Return whether the output has the shown text, with anything in place of "...", and other numbers."""
    shown, output = (re.sub(r"0x\w+|\d+", "0", " ".join(each.split())) for each in (shown, output))
    return re.search(".*".join(re.escape(part.strip()) for part in shown.split("...")), output)


def test_pythons_tools_show_where_a_live_worker_is_stuck(stuck_run):
    (pid,) = re.findall(r"^worker: .+:(\d+)$", manage(f"manage.py durable_runs show {stuck_run.pk}"), re.M)
    shown = {line: text for line, text in transcript("docs/production/troubleshooting.md") if "4711" in line}
    assert len(shown) == 3
    for line, text in shown.items():
        _, *arguments = words_of(line.replace("4711", pid).replace("--duration 10", "--duration 1"))
        done = subprocess.run([sys.executable, *arguments], capture_output=True, text=True)
        if done.returncode and re.search("permission|privileges", done.stdout + done.stderr, re.IGNORECASE):
            pytest.skip("only root may trace another process here")
        assert done.returncode == 0, done.stderr
        assert fits(text, done.stdout), done.stdout


def test_the_documented_benchmark_commands_are_valid(monkeypatch):
    """They take minutes each, so they are only parsed."""
    for words in map(words_of, commands_to_run("docs/benchmarks.md")):
        assert words[:3] == ["python", "-m", "tests.benchmarks"]
        monkeypatch.setattr(sys, "argv", words[2:])
        names = {*LOADS, *CELERY_LOADS, *FLEET_LOADS, *FEATURES, *SIDES, *(each.name for each in DATA_SETS)}
        assert set(benchmark_arguments().only) <= names


def test_the_documented_simulation_commands_are_valid(monkeypatch):
    lines = re.findall(r"^    (python .*)", simulation.__doc__, re.MULTILINE)
    assert lines
    for line in lines:
        words = words_of(line)
        assert words[:3] == ["python", "-m", "tests.system.simulation"]
        monkeypatch.setattr(sys, "argv", words[2:])
        assert simulation_arguments().seeds


def test_documented_pip_commands_use_existing_extras():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    asked = ",".join(re.findall(r"pip install .*?\[(.+?)\]", "".join(blocks("sh"))))
    assert set(asked.split(",")) <= set(project["optional-dependencies"])


def test_the_documented_requirements_line_uses_the_real_package_name_and_extras():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    (line,) = blocks("text", "docs/installing.md")
    requirement = Requirement(line.strip())
    assert requirement.name == project["name"]
    assert requirement.extras <= set(project["optional-dependencies"])


def test_each_command_exempt_from_testing_still_appears_in_the_docs():
    assert set(NOT_RUN) <= set(commands(*blocks("sh")))
