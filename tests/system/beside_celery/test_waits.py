"""Waits for results end as on Celery, even if the waiting task has the worker's only slot."""

import json
from contextlib import closing, contextmanager

import psutil
import pytest

from tests.stages import only_if_thorough
from tests.system.beside_celery.conftest import SETTINGS
from tests.system.production_stack.processes import Process, Project, find_program, free_port

pytestmark = [pytest.mark.slow, only_if_thorough]

CELERY = "-m celery --app app worker --without-gossip --without-mingle --concurrency 3"
# What Celery and the adapter do. See the rows "Waiting" and "Transactions" in the manual's differences.
DIFFERENCES = {"not allowed": ("RuntimeError", 2), "no timeout": (2, "TimeoutError")}


@contextmanager
def create_shop(folder, server):
    with closing(Project(folder, server.url())) as shop:
        shop.write("settings.py", SETTINGS)
        shop.write("app/__init__.py", "from tests.system.beside_celery.waiting import app")
        shop.environment |= {"NOTES": str(folder), "C_FORCE_ROOT": "1"}
        yield shop


def start_redis(shop):
    port = free_port()
    command = [find_program("redis-server"), "--bind", "127.0.0.1", "--port", port, "--save", ""]
    redis = Process(command, shop.folder / "redis.log", cwd=shop.folder)
    shop.processes.append(redis)
    redis.listens(port)
    return f"redis://127.0.0.1:{port}"


def run(shop, code):
    return shop.python(f"from tests.system.beside_celery.waiting import *\n{code}")


def observe(shop, names=None, **options):
    return json.loads(run(shop, f"report({names}, **{options})").splitlines()[-1])


@pytest.fixture(scope="module")
def on_celery(server, tmp_path_factory):
    with create_shop(tmp_path_factory.mktemp("celery"), server) as shop:
        shop.environment["REDIS"] = start_redis(shop)
        shop.start(*CELERY.split())
        return observe(shop)


@pytest.fixture
def shop(project, server, tmp_path):
    tables = "durable_workflow_status, durable_step_output, durable_executor, durable_celery_result"
    server.query(f"TRUNCATE {tables} CASCADE")
    with create_shop(tmp_path, server) as shop:
        yield shop


@pytest.mark.parametrize(("pool", "time_limit"), [("prefork", None), ("threads", None), ("threads", 600)])
def test_waiting_for_results_differs_from_celery_only_in_the_intended_ways(on_celery, shop, pool, time_limit):
    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    worker = shop.worker("--slots=1")
    ours = observe(shop, time_limit=time_limit)
    assert {name: (seen, ours[name]) for name, seen in on_celery.items() if seen != ours[name]} == DIFFERENCES
    assert worker.stop() == 0


def test_waiting_for_results_inside_a_task_matches_celery_with_the_redis_result_backend(on_celery, shop):
    shop.write("settings.py", f"CELERY_RESULT_BACKEND = {start_redis(shop)!r}")
    shop.worker("--slots=1")
    names = ["task", "group", "nested", "failure"]
    assert observe(shop, names) == {name: on_celery[name] for name in names}


@pytest.mark.parametrize("pool", ["prefork", "threads"])
def test_tasks_waiting_for_other_tasks_all_finish_even_if_they_outnumber_the_worker_slots(shop, server, pool):
    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    run(shop, "for _ in range(10): wait.delay('group')")
    assert shop.worker("--slots=2", "--burst").wait() == 0
    assert server.query("SELECT status, count(*) FROM durable_workflow_status GROUP BY 1") == [
        ("SUCCESS", 30)
    ]


def test_the_health_check_reports_a_worker_with_too_many_tasks_waiting_for_results(shop, server):
    shop.write("app/models.py", "from django_durable.worker.pool import threads; threads.MAX_COSTLY = 2")
    shop.write("settings.py", "DURABLE = {'LEASE': 10}")
    run(shop, "for _ in range(3): wait.delay('task')")
    find_problems = """
        from datetime import timedelta
        from django_durable.health.survey import Survey
        print(Survey("default", max_age=timedelta(seconds=1)).find_problems())
    """
    worker = shop.worker("--slots=1")
    worker.until(lambda: "get()" in shop.python(find_problems))
    shop.worker("--slots=1")
    worker.until(lambda: not server.query("SELECT 1 FROM durable_workflow_status WHERE status <> 'SUCCESS'"))
    worker.until(lambda: "get()" not in shop.python(find_problems))


@pytest.mark.parametrize(
    ("options", "error"),
    [
        ({}, "TaskRevokedError"),
        ({"time_limit": 6}, "TimeLimitExceeded"),
        ({"soft_time_limit": 6}, "SoftTimeLimitExceeded"),
    ],
)
def test_a_task_waiting_for_another_task_can_be_stopped(shop, server, options, error):
    run(shop, f"wait_forever.apply_async(task_id='parent', **{options})")
    worker = shop.worker("--slots=1")
    held = "SELECT 1 FROM durable_workflow_status WHERE name = 'hold' AND status = 'PENDING'"
    worker.until(lambda: server.query(held))
    if not options:
        run(shop, "app.control.revoke('parent', terminate=True)")
    pid = int((shop.folder / "waiting").read_text())
    worker.until(lambda: not psutil.pid_exists(pid))
    shop.write("go", "")
    assert error in run(shop, "print(repr(app.AsyncResult('parent').get(PATIENCE, propagate=False)))")
