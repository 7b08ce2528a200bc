"""With at_most_once, a task that is cut off runs only once, as it does on Celery by default."""

from __future__ import annotations

import os
import signal
from contextlib import closing

import pytest

from tests.docs.blocks import blocks
from tests.stages import thorough_cases
from tests.system.beside_celery.conftest import SETTINGS
from tests.system.production_stack.processes import Project

pytestmark = pytest.mark.slow

CODE = """
import os, time

from django.db import connection, transaction

from tests.system.beside_celery.tasks import app

@app.task
def charge(name):
    with transaction.atomic():
        with open(name, "a") as file:
            file.write(f"{os.getpid()}\\n")
        while name == "started" and not os.path.exists("go"):
            connection.cursor().execute("SELECT pg_sleep(0.05)")
"""
STATUSES = "SELECT id, status FROM durable_workflow_status WHERE id IN ('started', 'queued')"


@pytest.fixture
def shop(project, server, tmp_path):
    tables = "durable_workflow_status, durable_step_output, durable_executor, durable_celery_result"
    server.query(f"TRUNCATE {tables} CASCADE")
    with closing(Project(tmp_path, server.url())) as shop:
        shop.write("settings.py", SETTINGS)
        shop.write("settings.py", blocks("py", "docs/integrating/celery.md")[1])
        shop.write("settings.py", "DURABLE = {'LEASE': 5}")
        shop.write("app/__init__.py", CODE)
        shop.write("started", "")
        shop.environment["NOTES"] = str(tmp_path)
        yield shop


@pytest.mark.parametrize(
    ("pool", "victim"),
    [
        ("prefork", "process"),
        ("prefork", "database"),
        ("prefork", "shutdown"),
        ("threads", "worker"),
        *thorough_cases(("prefork", "worker"), ("threads", "database")),
    ],
)
def test_an_interrupted_at_most_once_task_fails_and_can_be_retried_manually(shop, server, pool, victim):
    def list_starts():
        return (shop.folder / "started").read_text().split()

    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    shop.python("import app\nfor id in ('started', 'queued'): app.charge.apply_async([id], task_id=id)")
    worker = shop.worker("--slots=1", "--shutdown-timeout=0.1")
    (pid,) = worker.until(list_starts)
    if victim == "process":
        os.kill(int(pid), signal.SIGKILL)
    elif victim == "database":
        server.crash()
        server.start()
    else:
        worker.send(signal.SIGKILL if victim == "worker" else signal.SIGTERM)
        worker = shop.worker("--slots=1")
    worker.until(lambda: dict(server.query(STATUSES)) == {"started": "ERROR", "queued": "SUCCESS"})
    error = shop.python("import app; print(repr(app.charge.AsyncResult('started').get(60, propagate=False)))")
    assert "WorkerLostError" in error or (victim == "database" and "OperationalError" in error)
    assert list_starts() == [pid]

    shop.write("go", "")
    shop.python("from django_durable import control; control.retry('started')")
    worker.until(lambda: dict(server.query(STATUSES))["started"] == "SUCCESS")
    assert len(list_starts()) == 2
