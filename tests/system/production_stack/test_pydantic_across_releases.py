"""A worker of 0.8.0 can't read pydantic models or paths, and leaves their runs to a later release."""

from __future__ import annotations

import os

import pytest
from cryptography.fernet import Fernet

from tests.releases import old_code

SETTINGS = """
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
DURABLE["QUEUES"] = {"held": {}}
"""
WORKFLOWS = """
from pathlib import Path

from pydantic import BaseModel

from django_durable import continue_as_new, gather, get_event, recv, set_event, step, workflow
from django_durable.tasks import task

class Job(BaseModel):
    file: Path

JOB = Job(file="a.mp4")

@workflow(queue="held")
def convert(job):
    assert job == JOB

@task(queue_name="held")
def convert_in_task(job):
    assert job == JOB

@workflow
def parent():
    convert.enqueue(JOB)
    convert.using(id="named child").enqueue(JOB)
    convert.enqueue_many([((JOB,), {})] * 2)

@workflow
def restart(job=None):
    if job is None:
        continue_as_new(JOB)
    recv()

@step
def fetch():
    return JOB

@workflow
def replay():
    try:
        job = fetch()
    except Exception:
        job = None
    recv()
    assert job == JOB

@workflow
def publish():
    set_event("job", JOB)
    return JOB

@workflow
def read(source):
    child = publish.enqueue()
    message = recv()
    readers = {
        "message": lambda: message,
        "result": child.result,
        "gather": lambda: gather(child)[0],
        "event": lambda: get_event(child, "job"),
    }
    try:
        job = readers[source]()
    except Exception:
        job = None
    assert job == JOB

@step
def release(job):
    assert job == JOB

@step(undo=release)
def reserve(job):
    pass

@workflow
def undone():
    reserve(JOB)
    recv()

@workflow
def close(run):
    assert run.arguments() == {"job": JOB}

@workflow(on_failure=close)
def handled(job):
    recv()
"""
IMPORTS = """
from app.workflows import *
from django.core.management import call_command
from django_durable import control, send
from django_durable.models import WorkflowStatus
from django_durable.testing import shift
"""
BEGIN = """
parent.enqueue()
restart.using(id="restart").enqueue()
replay.using(id="replay").enqueue()
undone.using(id="undone").enqueue()
handled.using(id="handled").enqueue(JOB)
convert.using(id="original", queue="default").enqueue(JOB)
for source in ("message", "result", "gather", "event"):
    read.using(id=source).enqueue(source)
"""
CONTINUE = """
convert.enqueue(JOB)
convert.enqueue_many([((JOB,), {})] * 2)
convert_in_task.enqueue(JOB)
for job in (None, JOB):
    convert.debounce("debounced", 600).enqueue(job)
    convert.using(deduplication_id="followed", on_duplicate="follow").enqueue(job)
control.fork("original", from_step=1)
with open("run.json", "w") as file:
    call_command("durable_runs", "export", "named child", stdout=file)
call_command("durable_runs", "import", "run.json", "--id", "imported")
control.resume(["imported"])
control.cancel(["undone", "handled"])
send("message", JOB)
for run in ("restart", "replay", "result", "gather", "event"):
    send(run, None)
"""
LIST_UNFINISHED = """
shift(3600)
failed = WorkflowStatus.objects.filter(status="ERROR").values_list("id", "name", "error")
assert not failed, list(failed)
print(sorted(WorkflowStatus.objects.active().values_list("id", flat=True)))
"""


@pytest.mark.parametrize("is_encrypted", [False, True], ids=["plain", "encrypted"])
def test_release_0_8_fails_no_run_however_it_got_a_model(project, is_encrypted):
    old = old_code.extract("0.8.0")
    old_path = os.pathsep.join([str(old), project.environment["PYTHONPATH"]])
    project.write("settings.py", SETTINGS)
    if is_encrypted:
        project.write(
            "settings.py", 'DURABLE["SERIALIZER"] = "tests.system.features_under_events.encryption.encrypted"'
        )
        project.environment["PAYLOAD_KEYS"] = Fernet.generate_key().decode()
    project.write("app/workflows.py", WORKFLOWS)
    project.manage("migrate")

    def list_unfinished():
        return project.python(IMPORTS + LIST_UNFINISHED).splitlines()[-1]

    project.python(IMPORTS + BEGIN)
    project.manage("run_queues", "--burst", "--queue", "default")
    project.python(IMPORTS + CONTINUE)
    unfinished = list_unfinished()
    assert "imported" in unfinished
    assert "durable.path" in project.manage("run_queues", "--burst", PYTHONPATH=old_path)
    assert list_unfinished() == unfinished
    project.manage("run_queues", "--burst")
    assert list_unfinished() == "[]"
