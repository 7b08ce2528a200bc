"""A task that is cut off starts again only if it has `acks_late`, and one that hasn't begun always runs."""

import os
import signal
import time
from collections import Counter
from contextlib import closing

import pytest

from tests.releases import old_code
from tests.stages import thorough_cases
from tests.system.beside_celery.conftest import SETTINGS
from tests.system.production_stack.processes import Process, Project, find_program, free_port, until

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

CODE = """
import os, time

from django.db import connection, transaction

from tests.system.beside_celery.tasks import app

def work(name, queries=False):
    with open("starts", "a") as file:
        file.write(f"{name} {os.getpid()}\\n")
    while name.startswith("held") and not os.path.exists("go"):
        if queries:
            with transaction.atomic():
                connection.cursor().execute("SELECT pg_sleep(0.05)")
        time.sleep(0.05)

charge = app.task(name="charge", shared=False)(work)
late = app.task(name="repeatable", shared=False, acks_late=True)(work)
"""
STATUSES = "SELECT id, status FROM durable_workflow_status WHERE name IN ('charge', 'repeatable')"
CELERY = "-m celery --app app worker --without-gossip --without-mingle --concurrency=2"
SLOTS = 4


class Shop(Project):
    def send(self, task, *names, **kwargs):
        self.python(f"import app\nfor id in {names}: app.{task}.apply_async([id], {kwargs}, task_id=id)")

    def list_starts(self):
        lines = (self.folder / "starts").read_text().split("\n")[1:-1]
        return [(name, int(pid)) for name, pid in map(str.split, lines)]

    def count_starts(self):
        return Counter(name for name, _ in self.list_starts())


@pytest.fixture
def shop(project, server, tmp_path):
    tables = "durable_workflow_status, durable_step_output, durable_executor, durable_celery_result"
    server.query(f"TRUNCATE {tables} CASCADE")
    with closing(Shop(tmp_path, server.url())) as shop:
        shop.write("settings.py", SETTINGS)
        shop.write("settings.py", "DURABLE = {'LEASE': 5}")
        shop.write("app/__init__.py", CODE)
        shop.write("starts", "")
        shop.environment |= {"NOTES": str(tmp_path), "C_FORCE_ROOT": "1"}
        yield shop


@pytest.fixture
def statuses(server):
    return lambda: dict(server.query(STATUSES))


def start_redis(shop):
    port = free_port()
    command = [find_program("redis-server"), "--bind", "127.0.0.1", "--port", port, "--save", ""]
    shop.processes.append(Process(command, shop.folder / "redis.log", cwd=shop.folder).listens(port))
    shop.environment["REDIS"] = f"redis://127.0.0.1:{port}"
    shop.write("settings.py", "CELERY_BROKER_TRANSPORT_OPTIONS = {'visibility_timeout': 1}")


@pytest.mark.parametrize("side", ["celery", "adapter"])
@pytest.mark.parametrize(
    ("pool", "way"),
    [("prefork", "kill"), ("prefork", "cold shutdown"), *thorough_cases(("threads", "kill"))],
)
def test_both_workers_repeat_only_a_task_with_acks_late_and_lose_none_that_is_waiting(shop, side, pool, way):
    def start_worker():
        if side == "celery":
            return shop.start(*CELERY.split(), f"--pool={pool}")
        return shop.worker("--slots=2", "--shutdown-timeout=0.1")

    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    if side == "celery":
        start_redis(shop)
    shop.send("charge", "held")
    shop.send("late", "held-late")
    shop.send("charge", "waiting")
    worker = start_worker()
    worker.until(lambda: len(shop.list_starts()) == 2)
    time.sleep(2)  # Celery's main process acknowledges a task a little after its start.
    if way == "kill":
        worker.kill()
    else:
        worker.send(signal.SIGQUIT if side == "celery" else signal.SIGTERM)
        worker.wait()
    shop.write("go", "")
    worker = start_worker()
    worker.until(lambda: shop.count_starts().total() >= 4)
    shop.send("charge", "last")
    worker.until(lambda: shop.count_starts()["last"])
    assert worker.stop() == 0
    assert shop.count_starts() == {"held": 1, "held-late": 2, "waiting": 1, "last": 1}


@pytest.mark.parametrize(
    ("pool", "victim"),
    [
        ("prefork", "process"),
        ("prefork", "database"),
        ("prefork", "lease"),
        ("threads", "shutdown"),
        ("threads", "worker"),
        *thorough_cases(
            ("prefork", "shutdown"), ("prefork", "worker"), ("threads", "database"), ("threads", "lease")
        ),
    ],
)
def test_an_interrupted_task_fails_and_can_be_retried_manually(shop, server, statuses, pool, victim):
    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    shop.send("charge", "held", "queued", queries=True)
    first = worker = shop.worker("--slots=1", "--shutdown-timeout=0.1")
    ((_, pid),) = worker.until(shop.list_starts)
    if victim == "process":
        os.kill(pid, signal.SIGKILL)
    elif victim == "database":
        server.crash()
        server.start()
    else:
        worker.send({"worker": signal.SIGKILL, "shutdown": signal.SIGTERM, "lease": signal.SIGSTOP}[victim])
        worker = shop.worker("--slots=1")
    if victim == "lease":  # The frozen worker may be a supervisor.
        os.killpg(first.pid, signal.SIGSTOP)
    worker.until(lambda: statuses() == {"held": "ERROR", "queued": "SUCCESS"})
    error = shop.python("import app; print(repr(app.charge.AsyncResult('held').get(60, propagate=False)))")
    assert ("OperationalError" if victim == "database" else "WorkerLostError") in error
    assert "durable_runs retry" in server.value("SELECT error FROM durable_workflow_status WHERE id = 'held'")
    assert shop.count_starts()["held"] == 1

    shop.write("go", "")
    shop.manage("durable_runs", "retry", "held", "--noinput")
    worker.until(lambda: statuses()["held"] == "SUCCESS")
    assert shop.count_starts()["held"] == 2


def start_this_release(shop):
    return shop.worker("--slots=1")


def start_previous_release(shop):
    path = os.pathsep.join([str(old_code.extract(old_code.PREVIOUS)), shop.environment["PYTHONPATH"]])
    return shop.worker("--slots=1", PYTHONPATH=path)


@pytest.mark.parametrize(
    ("start_first", "start_second"),
    [(start_this_release, start_previous_release), (start_previous_release, start_this_release)],
    ids=["back", "forward"],
)
def test_a_task_that_was_interrupted_under_one_release_is_not_repeated_by_the_other(
    shop, statuses, start_first, start_second
):
    shop.send("charge", "held", "queued")
    worker = start_first(shop)
    worker.until(shop.list_starts)
    worker.kill()
    shop.write("go", "")
    worker = start_second(shop)
    worker.until(lambda: statuses() == {"held": "ERROR", "queued": "SUCCESS"})
    assert shop.count_starts() == {"held": 1, "queued": 1}

    shop.manage("durable_runs", "retry", "held", "--noinput")
    worker.until(lambda: statuses()["held"] == "SUCCESS")


@pytest.mark.parametrize("pool", ["prefork", *thorough_cases("threads")])
def test_a_task_that_needs_no_database_survives_an_outage(shop, server, statuses, pool):
    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    shop.send("charge", "held")
    worker = shop.worker("--slots=1")
    worker.until(shop.list_starts)
    server.crash()
    time.sleep(8)  # longer than the lease
    shop.write("go", "")
    server.start()
    worker.until(lambda: statuses()["held"] != "PENDING")
    assert (statuses(), shop.count_starts()) == ({"held": "SUCCESS"}, {"held": 1})


@pytest.mark.parametrize("pool", ["prefork", "threads"])
@pytest.mark.parametrize("stop", [signal.SIGKILL, signal.SIGTERM], ids=["crash", "shutdown"])
def test_a_busy_worker_loses_none_of_the_tasks_that_it_has_claimed_ahead(shop, server, statuses, pool, stop):
    def count_claimed():
        return server.value("SELECT count(*) FROM durable_workflow_status WHERE status = 'PENDING'")

    names = [str(number) for number in range(1000)]
    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    # A worker claims ahead in proportion to its speed, which would be too few runs on a busy machine.
    shop.write("app/tasks.py", "from django_durable.worker.pool import slots\nslots.BATCH = 1.0")
    shop.send("charge", *names)
    worker = shop.worker(f"--slots={SLOTS}")
    worker.until(lambda: count_claimed() > 3 * SLOTS)
    os.killpg(worker.pid, stop)
    worker.wait()
    shop.worker(f"--slots={SLOTS}")
    until(lambda: set(statuses().values()) <= {"SUCCESS", "ERROR"})

    starts, failed = shop.count_starts(), {name for name, status in statuses().items() if status == "ERROR"}
    assert set(starts.values()) == {1}
    assert set(names) - set(starts) <= failed  # A slot may be killed between the mark and the first line.
    assert len(failed) <= (SLOTS if stop == signal.SIGKILL else 0)
