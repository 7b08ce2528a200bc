"""A project's log handlers can't leave a real worker half dead, and its errors show the project's code."""

import signal
import time

import pytest

from tests.support.projects import add_celery

pytestmark = pytest.mark.rotating

SETTINGS = """
DURABLE["LEASE"] = 3
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"console": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["console"], "level": "INFO"},
}
"""
HANDLERS = """
import logging, os, time, types

class Raising(logging.Handler):
    def emit(self, record):
        raise ConnectionError("the mail server is down")

def write(text):
    while "please block" in text and not os.path.exists("is_read"):
        time.sleep(0.05)

class Blocking(logging.Handler):
    def emit(self, record):
        write(record.getMessage())

def blocking():
    return logging.StreamHandler(types.SimpleNamespace(write=write))
"""
WORKFLOWS = """
import asyncio, logging, time
from django_durable import retrieve, step, workflow
from django_durable.tasks import task

def read_total(order):
    return order["total"]

@task
def bill(order):
    return read_total(order)

@step(isolated=True)
def render():
    read_total({})

@step(isolated=True, max_attempts=2, interval=0.01)
def render_with_retries():
    read_total({})

@workflow
def report(retries=False):
    render_with_retries() if retries else render()

@step
async def use_faulty_library():
    asyncio.get_running_loop().call_soon(read_total, {})  # asyncio logs this error.
    await asyncio.sleep(0.01)

@workflow
async def fetch():
    await use_faulty_library()

@workflow
def chat():
    logging.getLogger("app").info("please block")
"""


@pytest.fixture
def project(project):
    project.write("settings.py", SETTINGS)
    project.write("handlers.py", HANDLERS)
    project.write("app/workflows.py", WORKFLOWS)
    return project


def add_handler(project, factory, level="INFO"):
    project.write("settings.py", f'LOGGING["handlers"]["other"] = {{"()": {factory!r}, "level": {level!r}}}')
    project.write("settings.py", 'LOGGING["root"]["handlers"].append("other")')


@pytest.mark.parametrize("level", ["INFO", "ERROR"])
def test_a_handler_that_raises_ends_no_thread_and_fails_no_run(project, level):
    add_handler(project, "handlers.Raising", level)
    worker = project.worker("--slots=1")
    project.python("""
        from datetime import timedelta
        from django.utils.timezone import now
        from app.workflows import *

        logging.disable()
        bill.using(expires_in=0.001).enqueue({})
        failed = retrieve(bill.enqueue({}).id)
        fetch.enqueue().result(30)
        delayed = bill.using(run_after=now() + timedelta(seconds=1)).enqueue({"total": 5})
        assert retrieve(delayed.id).result(30) == 5
        assert failed.status == "ERROR"
    """)
    assert worker.stop() == 0
    assert "A log handler failed" in worker.output
    assert "Exception in thread" not in worker.output


@pytest.mark.parametrize("handler", ["handlers.blocking", "handlers.Blocking"])
def test_a_worker_fails_its_probe_while_its_log_is_blocked(project, handler):
    add_handler(project, handler)
    alive = project.folder / "alive"
    worker = project.worker("--heartbeat-file=alive").says("has registered")
    worker.until(alive.exists)
    project.python("from app.workflows import chat; chat.enqueue()")
    worker.until(lambda: time.time() - alive.stat().st_mtime > 3)
    project.write("is_read", "")
    worker.until(lambda: time.time() - alive.stat().st_mtime < 1)


def test_a_worker_whose_main_loop_raises_exits_to_be_replaced(project):
    project.write("app/workflows.py", "import signal; signal.signal(signal.SIGALRM, lambda *_: 1 / 0)")
    worker = project.worker().says("Started worker").says("has registered")
    worker.send(signal.SIGALRM)
    assert worker.wait() == 75
    assert "ZeroDivisionError" in worker.output


def test_disable_existing_loggers_does_not_silence_the_worker(project):
    project.write("settings.py", 'LOGGING["disable_existing_loggers"] = True')
    project.write("settings.py", 'LOGGING["formatters"] = {"json": {"()": "django_durable.logs.JSONLines"}}')
    add_celery(project).manage("migrate")
    assert "Started worker" in project.manage("run_queues", "--burst")
    assert "Started worker" in project.python("""
        from django.core.asgi import get_asgi_application
        from django_durable import BackgroundWorker

        get_asgi_application()
        worker = BackgroundWorker()
        worker.start()
        worker.stop()
    """)
    project.write("app/workflows.py", "import django; django.setup()")
    assert "Started worker" in project.manage("run_queues", "--burst")


def test_a_worker_warns_if_it_would_wait_for_emails(project):
    def warns():
        return "BackgroundEmailHandler" in project.manage("run_queues", "--burst")

    add_handler(project, "django.utils.log.AdminEmailHandler", "ERROR")
    assert not warns()
    project.write("settings.py", 'ADMINS = ["admin@example.com"]')
    project.write("settings.py", 'EMAIL_BACKEND = "django.core.mail.backends.dummy.EmailBackend"')
    assert warns()
    add_handler(project, "django_durable.logs.BackgroundEmailHandler", "ERROR")
    assert not warns()


@pytest.mark.parametrize("call", ["report.enqueue()", "report.enqueue(True)", "total.delay()"])
def test_an_error_from_another_process_shows_the_projects_frames(project, call):
    add_celery(project).manage("migrate")
    project.write("app/tasks.py", "from app.workflows import *\n@shared_task\ndef total(): read_total({})")
    project.write("settings.py", 'LOGGING["loggers"] = {"celery": {"level": "CRITICAL"}}')
    project.python(f"from app.tasks import *; {call}")
    assert "in read_total" in project.manage("run_queues", "--burst")
    stored = project.python("""
        from django_durable.models import WorkflowStatus
        import json
        print(json.loads(WorkflowStatus.objects.get(status="ERROR").error)["traceback"])
    """)
    assert "in read_total" in stored
