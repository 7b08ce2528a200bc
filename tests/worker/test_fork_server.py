"""How a real worker loads the project for its processes, and what becomes of their logs and metrics."""

import json
import signal
from contextlib import closing
from urllib.request import ProxyHandler, build_opener

import psutil
import pytest

from tests.support.child_processes import is_gone
from tests.system.beside_celery.conftest import SETTINGS
from tests.system.production_stack.processes import Project, free_port, until
from tests.system.production_stack.servers import Postgres

pytestmark = [pytest.mark.slow, pytest.mark.rotating("fork server")]

CODE = """
import logging, os, socket, sys, tempfile, threading, time

from django.conf import settings

from django_durable import step, workflow

print("loading the project")

@step(isolated=True)
def isolated():
    work()

@workflow(name="job")
def job():
    isolated()

def work():
    pass
"""
THREAD = """
def refresh():
    while not os.path.exists("flag"):
        time.sleep(0.05)
    settings.FLAG = "fresh"
    print("refreshed")

threading.Thread(target=refresh, daemon=True).start()
"""
WANDERING = """
@step(isolated="reuse")
def reused():
    work()

@workflow(name="reusing")
def reusing():
    reused()

@workflow(name="wander")
def wander():
    step(wander_off)()

def wander_off():
    os.chdir(tempfile.mkdtemp(dir=os.path.dirname(__file__)))
    os.rmdir(os.getcwd())
"""
SWITCH_INTERVAL = """
@workflow(name="interval")
def interval():
    print(f"switches after {sys.getswitchinterval():g} s")
"""
CALL_COMMAND = "from django.core.management import call_command; call_command('run_queues', '--burst', {})"


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with closing(Postgres()) as postgres:
        postgres.create()
        with closing(Project(tmp_path_factory.mktemp("project"), postgres.url())) as project:
            project.write("settings.py", SETTINGS)
            project.manage("migrate", "--skip-checks")  # This project has no Celery app.
        yield postgres


@pytest.fixture
def project(server, tmp_path):
    server.query("TRUNCATE durable_workflow_status, durable_executor CASCADE")
    with closing(Project(tmp_path, server.url())) as project:
        project.write("app/workflows.py", CODE)
        yield project


@pytest.fixture
def enqueue(server, project):
    return lambda count=1: server.query(f"SELECT durable_enqueue('job') FROM generate_series(1, {count})")


def test_the_project_is_loaded_again_only_after_the_fork_server_has_died(project, enqueue):
    enqueue()
    worker = project.worker().says("succeeded")
    assert worker.output.count("loading the project") == 1
    [fork_server] = psutil.Process(worker.pid).children()
    fork_server.kill()
    enqueue()
    worker.until(lambda: worker.output.count("succeeded") == 2)
    assert worker.stop() == 0


@pytest.mark.parametrize("deleted", ["the worker's first folder", "a job's folder", "isolated code's folder"])
def test_isolated_code_runs_after_the_working_directory_was_deleted(project, server, deleted):
    def run(*names):
        for name in names:
            run_id = server.value(f"SELECT durable_enqueue('{name}')")
            worker.says(f"{run_id}.* (succeeded|failed)")

    project.write("app/workflows.py", WANDERING)
    if deleted == "isolated code's folder":
        project.write("app/workflows.py", "work = wander_off")
    release = project.folder / "release"
    release.mkdir()
    script = "import os, sys; os.chdir('release'); os.execv(sys.executable, [sys.executable, *sys.argv[1:]])"
    worker = project.start("-c", script, "-m", "django", "run_queues")
    worker.until(lambda: server.value("SELECT count(*) FROM durable_executor"))
    if deleted == "the worker's first folder":
        release.rmdir()
    elif deleted == "a job's folder":
        run("wander")
    run("job", "reusing", "reusing")
    [fork_server] = psutil.Process(worker.pid).children()
    fork_server.kill()  # Its successor starts in the worker's directory.
    until(lambda: is_gone(fork_server.pid))
    run("job")
    assert server.value("SELECT array_agg(DISTINCT status::text) FROM durable_workflow_status") == ["SUCCESS"]


def test_a_project_with_a_connection_pool_is_loaded_once(project, enqueue):
    project.write("settings.py", "DATABASES['default']['OPTIONS'] = {'pool': {'max_size': 20}}")
    enqueue()
    output = project.manage("run_queues", "--burst", "--slots=1")
    assert "succeeded" in output
    assert output.count("loading the project") == 1


def test_isolated_code_sees_a_setting_that_a_background_thread_of_the_project_has_updated(project, enqueue):
    project.write("app/workflows.py", THREAD + "def work(): print('the flag is', settings.FLAG)")
    worker = project.worker("--format=json").says('"event": "start"')
    assert worker.output.count("loading the project") == 2
    project.write("flag", "")
    worker.until(lambda: worker.output.count("refreshed") == 2)
    enqueue()
    worker.says("the flag is fresh")
    descendants = psutil.Process(worker.pid).children(recursive=True)
    worker.send(signal.SIGKILL)
    until(lambda: all(is_gone(each.pid) for each in descendants))


def test_isolated_code_still_runs_if_loading_the_project_in_a_second_process_fails(project, enqueue):
    project.write("app/workflows.py", f"port = socket.create_server(('127.0.0.1', {free_port()})){THREAD}")
    enqueue()
    assert "succeeded" in project.manage("run_queues", "--burst")


def test_an_isolated_process_can_run_a_celery_task_that_only_the_workers_script_imported(project):
    project.write("settings.py", SETTINGS)
    project.write("app/__init__.py", "from tests.system.beside_celery.tasks import app")
    project.write("exports.py", "from app import app\n@app.task\ndef export(): print('exported')")
    project.environment["NOTES"] = str(project.folder)
    assert "exported" in project.python(f"import exports; exports.export.delay(); {CALL_COMMAND.format('')}")


def test_a_worker_on_macos_mentions_the_objc_fork_safety_variable_once(project, server, enqueue):
    project.write("app/workflows.py", "import django_durable.worker.worker, urllib.request")
    project.write("app/workflows.py", "sys.platform = 'darwin'")
    enqueue(2)
    output = project.manage("run_queues", "--burst", "--processes=2")
    assert output.count("OBJC_DISABLE_INITIALIZE_FORK_SAFETY") == 1
    assert server.value("SELECT array_agg(status::text) FROM durable_workflow_status") == ["SUCCESS"] * 2


@pytest.mark.parametrize(
    "command",
    [
        "shop.py --outbox=own run_queues --reload",
        "-m shop --outbox=own --processes=2",
    ],
)
def test_child_processes_get_the_settings_made_by_the_projects_custom_entry_script(project, enqueue, command):
    project.write(
        "shop.py",
        """
        import sys
        from django.core.management import execute_from_command_line

        if __name__ == "__main__":
            import settings

            settings.OUTBOX = sys.argv.pop(1)
            execute_from_command_line(["shop", "run_queues", sys.argv[-1]])
        """,
    )
    project.write("app/workflows.py", "def work(): print(f'sent with {settings.OUTBOX}')")
    enqueue()
    assert project.start(*command.split()).says("sent with --outbox=own").stop() == 0


def test_child_processes_of_call_command_do_not_rerun_the_calling_script(project, enqueue):
    project.write("script.py", "import django; django.setup(); print('the script runs')")
    project.write("script.py", CALL_COMMAND.format("processes=2"))
    enqueue()
    script = project.start("script.py").says("succeeded")
    assert script.wait() == 0
    assert script.output.count("the script runs") == 1


def test_the_parent_process_fails_if_its_child_processes_cannot_start(project):
    project.write("settings.py", f"import socket; port = socket.create_server(('127.0.0.1', {free_port()}))")
    parent = project.worker("--processes=2", "--heartbeat-file=beat")
    assert parent.wait() == 1
    assert "already in use" in parent.output
    assert "--preload" in parent.output
    assert not (project.folder / "beat").exists()


def test_the_parent_process_removes_its_heartbeat_file_while_it_cannot_restart_its_children(project):
    project.write("settings.py", "assert not os.path.exists('broken')")
    parent = project.worker("--processes=2", "--heartbeat-file=beat")
    heartbeat = project.folder / "beat"
    parent.until(heartbeat.exists)
    project.write("broken", "")
    for child in psutil.Process(parent.pid).children():
        child.terminate()
    parent.until(lambda: not heartbeat.exists())
    (project.folder / "broken").unlink()
    parent.until(heartbeat.exists)


@pytest.mark.parametrize("host", ["command line", "call_command"])
def test_log_handlers_get_each_line_of_an_isolated_process_once_even_if_it_is_killed(project, enqueue, host):
    project.write("settings.py", "DEBUG = True")
    project.write(
        "app/workflows.py",
        """
        import atexit, queue
        from logging import FileHandler, handlers

        def mask(record):
            record.args = (*record.args[:2], "***")
            return True

        listener = handlers.QueueListener(queue.Queue(), FileHandler("queue.log"))
        listener.start()
        atexit.register(listener.stop)
        outputs = {
            "queue": handlers.QueueHandler(listener.queue),
            "rotating": handlers.RotatingFileHandler("rotating.log", maxBytes=200, backupCount=100),
            "memory": handlers.MemoryHandler(1000, target=FileHandler("memory.log")),
        }
        for name, handler in outputs.items():
            getattr(handler, "target", handler).addFilter(mask)
            logging.getLogger(name).addHandler(handler)

        def work():
            for number in range(20):
                for name in outputs:
                    logging.getLogger(name).warning("%d %d %s", os.getpid(), number, "s3cret")
            logging.getLogger("django.shop").warning("shown by Django")
            os.kill(os.getpid(), 9)
        """,
    )
    enqueue(3)
    if host == "call_command":
        output = project.python(CALL_COMMAND.format("format='json'"))
    else:
        output = project.manage("run_queues", "--burst", "--format=json")
    records = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    for name in ("queue", "rotating", "memory"):
        lines = "".join(file.read_text() for file in project.folder.glob(f"{name}.log*")).splitlines()
        assert len(lines) == len(set(lines)) == 60
        assert all(line.endswith("***") for line in lines)
        assert [each["workflow"] for each in records if each["logger"] == name] == ["job"] * 60
    assert output.count("shown by Django") == 3


def test_customized_log_handlers_get_each_line_from_an_isolated_process_once(project, enqueue):
    project.write(
        "app/workflows.py",
        """
        class ProcessErrors(logging.FileHandler):
            def filter(self, record):
                is_wanted = record.levelno == logging.ERROR and record.process == os.getpid()
                return super().filter(record) and is_wanted

        logger = logging.getLogger("shop")
        cleared = logging.FileHandler("cleared.log")
        replaced = logging.FileHandler("replaced.log")
        logger.handlers = [ProcessErrors("errors.log"), cleared, replaced]

        def work():
            cleared.filters.clear()
            logger.removeHandler(replaced)
            logger.addHandler(logging.FileHandler("replaced.log"))
            logger.warning("late")
            logger.error("lost")
        """,
    )
    enqueue()
    project.manage("run_queues", "--burst")
    assert (project.folder / "errors.log").read_text().split() == ["lost"]
    assert (project.folder / "cleared.log").read_text().split() == ["late", "lost"]
    assert (project.folder / "replaced.log").read_text().split() == ["late", "lost"]


def test_a_log_handler_with_its_own_handle_method_runs_in_the_worker(project, enqueue):
    project.write(
        "app/workflows.py",
        """
        class Direct(logging.Handler):
            def handle(self, record):
                place = "process" if record.process == os.getpid() else "worker"
                with open("direct.log", "a") as file:
                    print(record.getMessage(), place, file=file)

        logging.getLogger("shop").addHandler(Direct())

        def work():
            logging.getLogger("shop").error("lost")
        """,
    )
    enqueue()
    project.manage("run_queues", "--burst")
    assert (project.folder / "direct.log").read_text() == "lost worker\n"


def test_a_log_filter_that_raises_does_not_fail_an_isolated_step(server, project, enqueue):
    project.write(
        "app/workflows.py",
        """
        handler = logging.FileHandler("shop.log")
        handler.addFilter(lambda record: record.customer)
        logging.getLogger("shop").addHandler(handler)

        def work():
            logging.getLogger("shop").error("anonymous")
            logging.getLogger("shop").error("known", extra={"customer": "acme"})
        """,
    )
    enqueue()
    output = project.manage("run_queues", "--burst")
    assert "--- Logging error ---" in output
    assert (project.folder / "shop.log").read_text() == "known\n"
    assert server.query("SELECT status FROM durable_workflow_status") == [("SUCCESS",)]


def test_a_log_filter_added_at_process_start_can_read_thread_locals_set_by_the_job(project, enqueue):
    project.write(
        "app/workflows.py",
        """
        from django_durable.signals import process_started

        state = threading.local()

        def add_customer(record):
            record.customer = getattr(state, "customer", "")
            return True

        def set_up(**_):
            logging.root.handlers[0].addFilter(add_customer)

        process_started.connect(set_up)

        def work():
            state.customer = "acme"
            logging.warning("charged")
        """,
    )
    enqueue()
    output = project.manage("run_queues", "--burst", "--format=json")
    assert [json.loads(line)["customer"] for line in output.splitlines() if "charged" in line] == ["acme"]


def test_a_worker_exports_custom_metrics_for_all_processes_but_run_metrics_only_for_itself(project, enqueue):
    project.write("app/workflows.py", "from prometheus_client import Counter")
    project.write("app/workflows.py", "work = Counter('orders', 'Orders taken').inc")
    project.environment["PROMETHEUS_MULTIPROC_DIR"] = str(project.folder)
    ports = [free_port(), free_port()]
    for port in ports:
        project.worker(f"--metrics-port={port}").listens(port)
    enqueue(3)

    def read(port, name, query=""):
        with build_opener(ProxyHandler({})).open(f"http://127.0.0.1:{port}/metrics{query}") as response:
            return sum(float(line.split()[-1]) for line in response if line.startswith(name))

    until(lambda: sum(read(port, b"durable_runs_total") for port in ports) == 3)
    assert [read(port, b"orders_total") for port in ports] == [3, 3]
    assert read(ports[0], b"python_info") == 1
    assert read(ports[0], (b"orders", b"python_info"), "?name[]=orders_total") == 3


QUEUED_LOG = """
import queue
from logging import FileHandler, handlers

from django_durable.signals import process_started

listener = handlers.QueueListener(queue.Queue(), FileHandler("queue.log"))
logging.getLogger("shop").addHandler(handlers.QueueHandler(listener.queue))

def work():
    logging.getLogger("shop").error("declined")
"""


def test_preload_warns_that_its_workers_lack_the_thread_of_a_queued_log(project):
    project.write("app/workflows.py", QUEUED_LOG + "listener.start()")
    output = project.manage("run_queues", "--burst", "--preload")
    assert "QueueListener" in output
    assert "process_started" in output
    assert "QueueListener" not in project.manage("run_queues", "--burst")


def test_a_preloaded_worker_writes_a_queued_log_whose_listener_starts_with_the_process(project, enqueue):
    project.write("app/workflows.py", QUEUED_LOG)
    project.write("app/workflows.py", "process_started.connect(lambda **_: listener.start(), weak=False)")
    enqueue()
    worker = project.worker("--preload")
    log = project.folder / "queue.log"
    assert worker.until(lambda: log.exists() and log.read_text()) == "declined\n"
    assert "QueueListener" not in worker.output


@pytest.mark.parametrize(
    ("setting", "option", "interval"),
    [("", "--preload", 0.002), ("import sys; sys.setswitchinterval(0.02)", "--processes=1", 0.02)],
)
def test_a_worker_shortens_the_switch_interval_unless_the_project_has_changed_it(
    project, server, setting, option, interval
):
    project.write("settings.py", setting)
    project.write("app/workflows.py", SWITCH_INTERVAL)
    server.query("SELECT durable_enqueue('interval')")
    assert f"switches after {interval} s" in project.manage("run_queues", "--burst", option)


def test_a_worker_needs_no_hash_function_that_a_host_in_fips_mode_refuses(project, enqueue):
    project.write(
        "settings.py",
        """
        import hashlib

        def refuse(*args, usedforsecurity=True, md5=hashlib.md5):
            if usedforsecurity:
                raise ValueError("[digital envelope routines] unsupported")
            return md5(*args, usedforsecurity=False)

        hashlib.md5 = refuse
        del hashlib.blake2b, hashlib.blake2s
        """,
    )
    enqueue()
    assert "succeeded" in project.manage("run_queues", "--burst")
