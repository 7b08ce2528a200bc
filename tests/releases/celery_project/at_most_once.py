"""The tasks that are cut off or on hold in the dumps from 0.6.0 on. Leave the tasks as they are."""

import json
import os
import signal
from datetime import timedelta

from django.core.management import call_command

from tests.releases.celery_project.tasks import app, calls

QUEUE = "celery-payments"
RUNS = ("celery cut off", "celery not begun", "celery held")


@app.task(name="stored.transfer", at_most_once=True)
def transfer(name):
    from django_durable import control

    calls.append(name)
    if os.environ.get("KILLS_WORKER"):
        transfer.apply_async(["not begun"], task_id="celery not begun", queue=QUEUE, countdown=60)
        control.pause(QUEUE)  # Otherwise, the next worker that fills the dump would take these runs.
        os.kill(os.getpid(), signal.SIGKILL)
    return name


@app.task(name="stored.remind")
def remind(name):
    calls.append(name)
    return name


def work():
    call_command("run_queues", "--burst", "--no-scheduler", f"--queue={QUEUE}", "-v0")


def cut_off():
    """Kill this process in the middle of a task."""
    from django_durable.models import Limit, Queue

    Queue.objects.set(QUEUE)
    Limit.objects.hold("celery:stored.remind", timedelta(days=36_500))
    remind.apply_async(["held"], task_id="celery held", queue=QUEUE)
    transfer.apply_async(["cut off"], task_id="celery cut off", queue=QUEUE)
    os.environ["KILLS_WORKER"] = "1"
    work()


def recover():
    work()
    results = [app.AsyncResult(run) for run in RUNS]
    outcomes = [
        [each.state, type(each.result).__name__ if each.failed() else each.result] for each in results
    ]
    print(json.dumps({"outcomes": outcomes, "calls": calls}))
