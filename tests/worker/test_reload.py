"""A worker in development starts again when the code changes."""

import os
import sys
import threading
from importlib import import_module

import pytest
from django.apps import apps

from django_durable.worker.signals import StopRequests
from django_durable.worker.supervisor import CodeChanges, ProcessSupervisor, Program, watch_other_modules

pytestmark = pytest.mark.slow

CHILD = """
import sys
with open({log!r}, "a") as log:
    log.write("x")
sys.exit(({code}) or (sys.stdin.read(1) and 0))
"""
LONGEST = 30.0


class Changes:
    """Tells of one change, once `starts` children began; then asks for the end when one more has."""

    def __init__(self, log, requests, starts=1):
        self.log, self.requests, self.starts = log, requests, starts
        self.is_told = False

    def next(self):
        begun = len(self.log.read_text()) if self.log.exists() else 0
        if begun > self.starts:
            self.requests.stop()
        if begun < self.starts or self.is_told:
            return None
        self.is_told = True
        return self.log


def run(tmp_path, code):
    log, requests = tmp_path / "log", StopRequests()
    command = [sys.executable, "-c", CHILD.format(log=str(log), code=code)]
    parent = ProcessSupervisor(
        [Program(command)], requests, shutdown_timeout=5, burst=False, changes=Changes(log, requests)
    )
    guard = threading.Timer(LONGEST, requests.force)
    guard.start()
    assert parent.run() == 0
    guard.cancel()
    return log.read_text()


def test_a_code_change_stops_the_worker_gracefully_and_starts_a_new_one(tmp_path):
    assert run(tmp_path, code=0) == "xx"


def test_a_worker_that_cannot_start_is_started_again_after_a_code_change(tmp_path, caplog):
    caplog.set_level("INFO", "django_durable.worker")
    assert run(tmp_path, code=1) == "xx"


def test_the_reloader_restarts_a_failed_worker_if_the_code_has_changed_in_the_meantime(tmp_path):
    assert run(tmp_path, code="sys.stdin.read(1) and 1") == "xx"


def test_changed_and_new_files_of_the_projects_apps_are_noticed(tmp_path, monkeypatch):
    monkeypatch.setattr("django_durable.worker.supervisor.INTERVAL", 0)
    monkeypatch.setattr(apps.get_app_config("testapp"), "path", str(tmp_path))
    changed, new = tmp_path / "workflows.py", tmp_path / "tasks.py"
    changed.touch()
    changes = CodeChanges()
    assert changes.next() is None
    os.utime(changed, (0, 0))
    assert changes.next() == changed
    new.touch()
    assert changes.next() == new


@pytest.mark.parametrize("name", ["prices.py", "billing/rates/euro.py"])
def test_files_beside_manage_py_are_watched_although_the_parent_has_not_imported_them(
    tmp_path, monkeypatch, name
):
    monkeypatch.setattr("django_durable.worker.supervisor.INTERVAL", 0)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "billing/rates").mkdir(parents=True)
    for each in (name, "billing/__init__.py"):
        (tmp_path / each).touch()
    changes = CodeChanges()
    assert changes.next() is None
    os.utime(tmp_path / name, (0, 0))
    assert changes.next() == tmp_path / name


def test_a_worker_stops_for_a_reload_when_an_imported_module_outside_the_project_changes(
    tmp_path, monkeypatch
):
    monkeypatch.setattr("django_durable.worker.supervisor.INTERVAL", 0.01)
    monkeypatch.syspath_prepend(tmp_path)
    (tmp_path / "outside_the_project.py").touch()
    import_module("outside_the_project")
    requests = StopRequests()
    try:
        watch_other_modules(requests)
        os.utime(tmp_path / "outside_the_project.py", (0, 0))
        assert requests.wakeup.wait(LONGEST)
    finally:
        requests.stop()
        del sys.modules["outside_the_project"]
