"""Tasks that are scripted by their arguments, and record each effect, hook and signal."""

import fcntl
import json
import os
import signal
import time
from collections import defaultdict
from contextlib import contextmanager, nullcontext, suppress
from pathlib import Path

from celery import Celery, Task, signals
from celery.exceptions import Ignore, Reject, SoftTimeLimitExceeded
from django.db import connection, transaction
from django.utils import timezone, translation

app = Celery("shop")
app.config_from_object("django.conf:settings", namespace="CELERY")
app.set_default()


def get_folder():
    return Path(os.environ["NOTES"])


def note(task_id, *words):
    with (get_folder() / "notes").open("a") as file:
        file.write(json.dumps([task_id, " ".join(map(describe, words))]) + "\n")


def describe(value):
    return type(value).__name__ if isinstance(value, BaseException) else str(value)


def read_notes():
    notes = defaultdict(list)
    for line in (get_folder() / "notes").read_text().split("\n")[:-1]:
        task_id, text = json.loads(line)
        notes[task_id].append(text)
    return notes


class Noted(Task):
    def before_start(self, task_id, *_):
        note(task_id, "before_start")

    def on_success(self, value, task_id, *_):
        note(task_id, "on_success", value)

    def on_retry(self, error, task_id, *_):
        note(task_id, "on_retry", error)

    def on_failure(self, error, task_id, *_):
        note(task_id, "on_failure", error)

    def after_return(self, state, value, task_id, *_):
        note(task_id, "after_return", state)


def note_signal(signal, sender, **facts):
    task_id = facts.get("task_id") or facts.get("request", sender.request).id
    details = [facts[name] for name in ("state", "exception", "terminated", "expired") if name in facts]
    # Celery sends a retry before it calls the hooks, so the notes of two attempts could be interleaved.
    if "REDIS" in os.environ and signal is signals.task_prerun:
        sender.request.lock = (get_folder() / f"{task_id.replace('/', ' ')}.lock").open("w")
        fcntl.flock(sender.request.lock, fcntl.LOCK_EX)
    note(task_id, signal.name, *details)
    if "REDIS" in os.environ and signal is signals.task_postrun:
        sender.request.lock.close()


for name in ("prerun", "postrun", "success", "retry", "failure", "revoked", "internal_error"):
    getattr(signals, f"task_{name}").connect(note_signal)


def interrupt_once(number, frame):
    """A Celery worker that is stopping signals a soft limit twice, the second time at any moment."""
    signal.signal(number, signal.SIG_IGN)
    raise SoftTimeLimitExceeded


def disturb(task_id, disturbance):
    """Disturb the first execution of a task."""
    marker = get_folder() / task_id.replace("/", " ")
    if marker.exists():
        return
    marker.touch()
    if disturbance == "lost connection":
        connection.ensure_connection()
        with suppress(connection.Database.OperationalError):
            connection.connection.execute("SELECT pg_terminate_backend(pg_backend_pid())")
    elif disturbance in ("killed", "killed with acks_late"):
        # Celery's pool hands a task to another process unless it has noticed that the task has started.
        while "REDIS" in os.environ and task_id not in str(app.control.inspect(limit=1).active()):
            time.sleep(0.05)
        os.kill(os.getpid(), signal.SIGKILL)
    elif disturbance == "TERM":
        if "REDIS" in os.environ:
            signal.signal(signal.SIGUSR1, interrupt_once)
        while not (get_folder() / "stopping").exists():
            time.sleep(0.05)


@contextmanager
def holding_lock(task_id):
    try:
        yield
    except SystemExit as error:
        note(task_id, "released at", error, error.code)
        raise


def act(self, *args, action="return", value=1, disturbance=None):
    with holding_lock(self.request.id) if value == "with a lock" else nullcontext():
        return perform(self, args, action, value, disturbance)


def perform(self, args, action, value, disturbance):
    request = self.request
    note(request.id, "run", list(args), request.retries)
    if disturbance:
        disturb(request.id, disturbance)
    match action:
        case "fail":
            raise ValueError("declined")
        case "retry" if not request.retries:
            raise self.retry(args=["again"], exc=KeyError(), countdown=0.1)
        case "keep failing":
            raise ConnectionError
        case "ignore":
            self.update_state(state="SKIPPED", meta=value)
            raise Ignore
        case "reject":
            raise Reject(requeue=False)
        case "requeue" if not request.delivery_info["redelivered"]:
            raise Reject(requeue=True)
        case "replace":
            return self.replace(app.signature(value))
        case "hang" if not (value == "once" and request.delivery_info["redelivered"]):
            if disturbance != "TERM":  # Such a task may be stopped while it still waits in disturb().
                note(request.id, "hanging")
            time.sleep(600)
        case "query":
            with transaction.atomic(), connection.cursor() as cursor:
                cursor.execute("SELECT pg_sleep(0.01)")
        case "locale":
            return [timezone.get_current_timezone_name(), translation.get_language(), request.hostname]
        case "unserializable":
            return {1, 2}
    return value


def declare(name, **options):
    retries = {"autoretry_for": [ConnectionError], "max_retries": 1, "default_retry_delay": 0}
    return app.task(name=name, base=Noted, bind=True, shared=False, **retries, **options)(act)


unlimited = declare("unlimited")
limited = declare("limited", time_limit=600)
late = declare("late", time_limit=600, acks_late=True, reject_on_worker_lost=True)
only_late = declare("only late", acks_late=True)
retried = declare("retried", time_limit=600, retry_on_worker_lost=True)
patient = declare("patient", acks_late=True, acks_on_failure_or_timeout=False)


@app.task(name="refund", shared=False)
def refund():
    """An errback that is sent as a task."""
    note(refund.request.id, "run")


@app.task(name="alert", shared=False)
def alert(request, error, traceback):
    """An errback that Celery calls in place."""
    note(request.id, "errback", error)
