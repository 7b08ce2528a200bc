"""What a real worker prints and mails under common LOGGING settings, and how it follows edited templates."""

import json
import re
from contextlib import closing

import pytest

from tests.docs.page import find_snippet
from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = [pytest.mark.slow, pytest.mark.rotating("daily loop")]

SETTINGS = """

TASKS = {
    "default": {"BACKEND": "django_durable.tasks.DurableBackend"},
    "immediate": {"BACKEND": "django_durable.tasks.ImmediateBackend"},
}
TEMPLATES = [
    {"BACKEND": "django.template.backends.django.DjangoTemplates", "DIRS": ["own"], "APP_DIRS": True},
]
ADMINS = ["admin@example.com"]
"""
CODE = """
import logging

from django.template.loader import render_to_string

from django_durable import workflow
from django_durable.tasks import task

@task
def greet():
    logging.getLogger("app").warning("hello")

@task(max_attempts=2, interval=0)
def divide():
    return 1 / 0

@task(isolated=True)
def divide_in_process():
    return 2 / 0

@workflow
def settle():
    return 3 / 0

@task(backend="immediate")
def divide_at_once():
    return 4 / 0

@task
def delegate():
    divide_at_once.enqueue()

def render():
    return render_to_string("edited.txt") + render_to_string(["added.txt", "fallback.txt"])

@task
def in_thread():
    return render()

@task(isolated=True)
def in_new_process():
    return render()

@task(isolated="reuse")
def in_reused_process():
    return render()
"""
HANDLERS = {
    "console": {"class": "logging.StreamHandler"},
    "errors": {"class": "logging.FileHandler", "filename": "errors.log", "level": "ERROR"},
    "file": {"class": "logging.FileHandler", "filename": "all.log"},
    "mail": {"class": "django.utils.log.AdminEmailHandler"},
}
LOGGERS = {
    "default": {},
    "errors of the package": {"django_durable": {"handlers": ["errors"]}},
    "errors of the root": {"": {"handlers": ["errors"]}, "app": {"handlers": ["console"]}},
    "no propagation": {"django_durable": {"handlers": ["errors"], "propagate": False}},
    "errors of a child": {"django_durable.workflow": {"handlers": ["errors"], "propagate": False}},
    "root console": {"": {"handlers": ["console"], "level": "INFO"}},
    "package console": {"django_durable": {"handlers": ["console"], "level": "INFO", "propagate": False}},
}


@pytest.fixture(scope="module")
def server():
    with closing(Postgres()) as postgres:
        yield postgres.create()


@pytest.fixture
def project(server, tmp_path):
    server.query("TRUNCATE durable_workflow_status, durable_executor CASCADE")
    with closing(Project(tmp_path, server.url())) as project:
        project.write("settings.py", SETTINGS)
        project.write("app/workflows.py", CODE)
        set_email_backend(project, "django.core.mail.backends.filebased.EmailBackend")
        yield project


def set_email_backend(project, backend):
    mailers = {"default": {"BACKEND": backend, "OPTIONS": {"file_path": "mails"}}}
    project.write("settings.py", f"MAILERS = {mailers}")


def set_loggers(project, loggers):
    # An unused file handler would cause a ResourceWarning in Python's development mode.
    handlers = {name: HANDLERS[name] for logger in loggers.values() for name in logger.get("handlers", ())}
    logging = {"version": 1, "disable_existing_loggers": False, "handlers": handlers, "loggers": loggers}
    project.write("settings.py", f"LOGGING = {logging}")


def work(project, *options, jobs="greet, divide, divide_in_process, settle"):
    project.python(f"from app.workflows import *\nfor job in [{jobs}]: job.enqueue()")
    return project.manage("run_queues", "--burst", *options)


def count_tracebacks(output):
    return [output.count(f"return {number} / 0") for number in (1, 2, 3)]


def list_subjects(project):
    lines = [line for file in project.folder.glob("mails/*") for line in file.read_text().splitlines()]
    return [line for line in lines if line.startswith("Subject:")]


@pytest.mark.parametrize(("name", "debug"), [("default", False), *((name, True) for name in LOGGERS)])
def test_each_outcome_is_printed_once(project, name, debug):
    project.write("settings.py", f"DEBUG = {debug}")
    set_loggers(project, LOGGERS[name])
    output = work(project)
    assert count_tracebacks(output) == [1, 1, 1]
    assert output.count("most recent call last") == 3
    assert output.count("hello") == 1
    assert len([line for line in output.splitlines() if ".greet" in line and "hello" not in line]) == 1


@pytest.mark.parametrize("name", ["default", "root console", "package console"])
def test_with_debug_and_the_json_format_every_line_is_json(project, name):
    project.write("settings.py", "DEBUG = True")
    set_loggers(project, LOGGERS[name])
    lines = map(json.loads, work(project, "--format", "json").splitlines())
    assert count_tracebacks("".join(line.get("traceback", "") for line in lines)) == [1, 1, 1]


def test_a_log_file_replaces_the_console_and_still_gets_djangos_lines(project):
    set_loggers(project, {"": {"handlers": ["file"], "level": "INFO"}})
    assert work(project) == ""
    assert "state=FAILED" in (project.folder / "all.log").read_text()


def test_a_failure_that_only_django_logs_is_printed(project):
    assert work(project, jobs="delegate").count("return 4 / 0") == 1


def test_djangos_routine_lines_are_printed_if_its_logger_has_a_level(project):
    set_loggers(project, {name: {"level": "INFO"} for name in ("django.tasks", "django_tasks")})
    output = work(project)
    assert "state=RUNNING" in output
    assert count_tracebacks(output) == [1, 1, 1]


@pytest.mark.parametrize(
    ("handlers", "states"),
    [(["console"], []), (["console", "errors"], []), (["console", "file"], ["RUNNING", "SUCCESSFUL"])],
)
def test_djangos_routine_lines_are_built_only_if_a_handler_accepts_them(project, handlers, states):
    set_loggers(project, {"": {"handlers": handlers, "level": "INFO"}})
    project.write(
        "app/workflows.py",
        """
        def build_record(*args, **kwargs):
            record = logging.LogRecord(*args, **kwargs)
            print("built", record.getMessage())
            return record

        logging.setLogRecordFactory(build_record)
        """,
    )
    assert re.findall(r"built .*state=(\w+)", work(project, jobs="greet")) == states
    if states:
        assert re.findall(r"state=(\w+)", (project.folder / "all.log").read_text()) == states


def test_a_mail_handler_without_a_level_gets_no_routine_lines(project):
    set_loggers(project, {"django_durable": {"handlers": ["mail"]}})
    assert count_tracebacks(work(project)) == [1, 1, 1]
    assert {"INFO" in subject for subject in list_subjects(project)} == {False}


def test_django_mails_each_failed_task(project):
    work(project)
    assert len(list_subjects(project)) == 2


def test_the_manuals_setting_mails_each_failed_workflow_and_task_once(project):
    project.write("settings.py", find_snippet("production/monitoring.md", "LOGGING"))
    assert count_tracebacks(work(project)) == [1, 1, 1]
    assert len(list_subjects(project)) == 3


SLOW_MAIL = """
import time
from pathlib import Path

from django.core.mail.backends.filebased import EmailBackend

class Slow(EmailBackend):
    def send_messages(self, messages):
        while not Path("answer").exists():
            time.sleep(0.05)
        time.sleep(1)
        return super().send_messages(messages)
"""
BROKEN_MAIL = """
from django.core.mail.backends.filebased import EmailBackend

class Broken(EmailBackend):
    def send_messages(self, messages):
        raise ConnectionError("no mail server")
"""


@pytest.mark.parametrize("processes", ["1", "2"])
def test_a_slow_mail_server_delays_no_run_and_gets_every_email(project, server, processes):
    project.write("app/mail.py", SLOW_MAIL)
    set_email_backend(project, "app.mail.Slow")
    project.write("settings.py", find_snippet("production/monitoring.md", "LOGGING"))
    project.python("from app.workflows import *\nfor _ in range(5): settle.enqueue()")
    worker = project.start("-m", "django", "run_queues", "--burst", "--slots=1", "--processes", processes)
    failed = "SELECT count(*) FROM durable_workflow_status WHERE status = 'ERROR'"
    worker.until(lambda: server.value(failed) == 5)
    project.write("answer", "")
    assert worker.wait() == 0
    assert len(list_subjects(project)) == 5


@pytest.mark.parametrize("follows_manual", [True, False])
def test_a_failure_is_printed_although_its_email_cannot_be_sent(project, follows_manual):
    project.write("app/mail.py", BROKEN_MAIL)
    set_email_backend(project, "app.mail.Broken")
    if follows_manual:
        project.write("settings.py", find_snippet("production/monitoring.md", "LOGGING"))
    else:
        set_loggers(project, {"django_durable": {"handlers": ["mail"]}})
    output = work(project, jobs="settle, settle")
    assert output.count("failed: ZeroDivisionError") == 2
    assert "no mail server" in output


def test_edited_and_new_templates_take_effect_without_a_restart(project):
    def render():
        return project.python("""
            import logging; logging.disable()  # A long wait would log a warning.
            from app.workflows import *
            from django_durable import retrieve

            for job in (in_thread, in_new_process, in_reused_process):
                print(retrieve(job.enqueue().id).result(timeout=60))
        """).split()

    project.write("settings.py", "DEBUG = True")
    project.write("own/edited.txt", "old")
    project.write("own/fallback.txt", "fallback")
    project.write("app/workflows.py", "render()  # New processes inherit the cached templates.")
    worker = project.worker().says("has registered")
    assert render() == ["old", "fallback"] * 3
    project.write("own/edited.txt", "new")
    project.write("app/templates/added.txt", "added")
    worker.until(lambda: render() == ["old", "new", "added"] * 3)
    assert "restarting" not in worker.output
