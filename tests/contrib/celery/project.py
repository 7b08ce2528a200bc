"""A Celery app with its tasks, which know nothing of this package."""

import asyncio
import os
import signal
import time
from pathlib import Path

from celery import Celery, Task, signals
from celery.exceptions import Reject, SoftTimeLimitExceeded
from django.db import connection, transaction
from django.db.backends.signals import connection_created

ADAPTER = "django_durable.contrib.celery"
CONFIG = {
    "broker_transport": f"{ADAPTER}.transport:Transport",
    "result_backend": f"{ADAPTER}.results:Backend",
    "worker_pool": "threads",
}

app = Celery("shop", set_as_current=False)
app.conf.update(CONFIG)

calls = []
initialized = []


@signals.worker_process_init.connect
def note_process(**_):
    initialized.append(os.getpid())


class Hooked(Task):
    def __call__(self, *args, **kwargs):
        calls.append("__call__")
        return super().__call__(*args, **kwargs)

    def on_success(self, value, *_):
        calls.append(("on_success", value))

    def on_retry(self, error, *_):
        calls.append(("on_retry", type(error)))

    def on_failure(self, error, *_):
        calls.append(("on_failure", type(error)))


@app.task(name="echo")
def echo(value):
    calls.append(value)
    return value


@app.task(name="add")
def add(first, second):
    return first + second


@app.task(name="total")
def total(numbers):
    calls.append(numbers)
    return sum(numbers)


@app.task(name="fail")
def fail(*_):
    raise ValueError("out of stock")


@app.task(name="needs_repair")
def needs_repair(value):
    if "repaired" not in calls:
        raise ValueError("broken")
    return value


@app.task(name="flaky", base=Hooked, bind=True, autoretry_for=[ConnectionError], default_retry_delay=60)
def flaky(self, failures):
    if self.request.retries < failures:
        raise ConnectionError("no route")
    return self.request.retries


@app.task(name="timed", bind=True)
def timed(self, seconds, retries=0):
    began = time.time()
    time.sleep(seconds)
    calls.append((began, time.time()))
    if self.request.retries < retries:
        raise self.retry(countdown=2)


@app.task(name="count_down", bind=True, max_retries=None)
def count_down(self, left, **options):
    with transaction.atomic():
        if left:
            raise self.retry(args=[left - 1], countdown=0, **options)
    return self.request.retries


@app.task(name="double_later", bind=True)
def double_later(self, number, in_transaction=False):
    if in_transaction:
        with transaction.atomic():
            return self.replace(add.s(number, number))
    return self.replace(add.s(number, number))


@app.task(name="replace_with", bind=True)
def replace_with(self, signature):
    return self.replace(app.signature(signature))


@app.task(name="translate", bind=True)
def translate(self, folder, on_loop=False, locks_run=True):
    """Report progress until the file "stop" exists, and return how many connections that has opened."""
    opened = set()

    def note_connection(connection, **_):
        opened.add(connection.connection)

    def report():
        self.update_state(state="PROGRESS", meta={"done": len(reports)})
        reports.append(None)

    async def report_on_loop():
        report()

    reports = []
    with transaction.atomic():
        if locks_run:
            echo.delay(1)  # This locks the task's run.
        connection_created.connect(note_connection)
        while len(reports) < 20 or not Path(folder, "stop").exists():
            asyncio.run(report_on_loop()) if on_loop else report()
            assert self.AsyncResult(self.request.id).state in ("PROGRESS", "REVOKED")
        report()
        connection_created.disconnect(note_connection)
    return len(opened)


@app.task(name="report_progress", bind=True)
def report_progress(self):
    with transaction.atomic():
        self.update_state(state="PROGRESS", meta={"done": 1})
        transaction.set_rollback(True)
    calls.append((self.AsyncResult(self.request.id).state, self.AsyncResult(self.request.id).info))


@app.task(name="reject", bind=True, acks_late=True)
def reject(self, requeue):
    if not self.request.delivery_info["redelivered"]:
        raise Reject("not now", requeue=requeue)


@app.task(name="leave")
def leave(is_cancelled=False):
    raise asyncio.CancelledError if is_cancelled else SystemExit(3)


@app.task(name="limited", rate_limit="2/m")
def limited(value):
    calls.append(value)


@app.task(name="nap")
def nap(seconds):
    try:
        time.sleep(seconds)
    except SoftTimeLimitExceeded:
        return "interrupted"
    return os.getpid() in initialized


@app.task(name="return_in_outage", bind=True)
def return_in_outage(self):
    """Lose the connection at each query until well after the hard limit."""
    ends_at = time.monotonic() + self.request.timelimit[0] + 0.5

    def interrupt(execute, sql, params, *rest):
        if time.monotonic() < ends_at:
            sql, params = "SELECT pg_terminate_backend(pg_backend_pid())", None
        return execute(sql, params, *rest)

    connection.execute_wrappers.append(interrupt)
    return "returned"


@app.task(name="die_once", acks_late=True)
def die_once(folder, value):
    marker = Path(folder) / "died"
    if not marker.exists():
        marker.touch()
        os.kill(os.getpid(), signal.SIGKILL)
    return value


@app.task(name="ping_own_worker", bind=True)
def ping_own_worker(self):
    return app.control.ping([self.request.hostname])
