"""Sends the scenarios to one of the two workers, and reports what became of them. It runs in the project."""

import json
import os
import signal
import sys
from contextlib import contextmanager

from django.utils import timezone, translation

from django_durable.models import WorkflowStatus
from tests.system.beside_celery.scenarios import DISTURBANCES, SCENARIOS, TERMINATIONS, Case
from tests.system.beside_celery.tasks import app, describe, get_folder, read_notes
from tests.system.production_stack.processes import Process, until

IS_CELERY = "REDIS" in os.environ
CELERY = "-m celery --app app worker --without-gossip --without-mingle --prefetch-multiplier 1 --concurrency"
ADAPTER = "-m django run_queues --preload --slots"
RUN_STATUSES = {"SUCCESS": "SUCCESS", "FAILURE": "ERROR", "REVOKED": "CANCELLED"}


@contextmanager
def start_worker(processes):
    command = [sys.executable, *(CELERY if IS_CELERY else ADAPTER).split(), processes]
    worker = Process(command, get_folder() / "log")
    try:
        worker.until(lambda: app.control.ping(timeout=0.2, limit=1))
        yield worker
    finally:
        worker.kill()


def is_idle():
    if not IS_CELERY:
        return not WorkflowStatus.objects.filter(completed_at=None).exists()
    before, inspect, redis = read_notes(), app.control.inspect(timeout=30, limit=1), app.backend.client
    for _ in range(2):  # A message may be on its way from one of these places to the next.
        if redis.exists("celery", "unacked") or any(inspect.active().values()):
            return False
    return read_notes() == before


def send(disturbance):
    cases = []
    for name, build in SCENARIOS.items():
        cases.append(case := Case(name, disturbance))
        signature = build(case)
        if "revoked" in case.ids:
            app.control.revoke(case.ids["revoked"], reply=True, limit=1, timeout=30)
        with timezone.override("Pacific/Auckland"), translation.override("de"):
            signature.delay()
    return cases


def wait_for_note(task_id, *beginnings):
    return until(lambda: [each for each in read_notes()[task_id] if each.startswith(beginnings)])[0]


def terminate(disturbance, beginning):
    """Terminate the subjects of those scenarios once they have made this note, unless they fail first."""
    for scenario, name in TERMINATIONS.items():
        task_id = f"{scenario}/{disturbance}/subject"
        if wait_for_note(task_id, beginning, "task_failure").startswith(beginning):
            app.control.revoke(task_id, terminate=True, signal=name, reply=True, limit=1, timeout=30)
            if name == "TERM":
                wait_for_note(task_id, "task_postrun")


def compare():
    """Write the notes and the final state of each task to a file, by case and label."""
    with start_worker(len(SCENARIOS)) as worker:
        cases = send("TERM")
        for case in cases:
            wait_for_note(case.ids["subject"], "run")
        terminate("TERM", "run")
        worker.send(signal.SIGTERM)
        worker.says("Warm shutdown" if IS_CELERY else "Stopping")
        if IS_CELERY:  # Its last read from Redis could still take one of the next tasks.
            until(lambda: not app.backend.client.info("clients")["blocked_clients"])
        (get_folder() / "stopping").touch()
        assert worker.wait() == 0
    with start_worker(12):
        for disturbance in DISTURBANCES[:-1]:
            cases += send(disturbance)
            terminate(disturbance, "hanging")
        until(is_idle)
    notes = read_notes()
    for each in notes.values():  # The worker sends this signal while the task's process is cleaning up.
        each.sort(key=lambda note: note.startswith("task_revoked"))
    seen = {
        case.name: {label: [*notes[task_id], read_state(task_id)] for label, task_id in case.ids.items()}
        for case in cases
    }
    (get_folder() / "seen.json").write_text(json.dumps(seen))


def read_state(task_id):
    meta = app.backend.get_task_meta(task_id, cache=False)
    # A task that was replaced or never sent gets its result from other tasks.
    run = (
        None
        if IS_CELERY or task_id.startswith("replace/")
        else WorkflowStatus.objects.filter(pk=task_id).first()
    )
    if run is not None and meta["status"] in RUN_STATUSES:
        assert run.status == RUN_STATUSES[meta["status"]], (task_id, run.status, meta)
    return f"{meta['status']} {describe(meta['result'])}"
