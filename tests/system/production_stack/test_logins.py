"""A worker whose password or role is rejected leaves its runs to other workers."""

import time

import pytest

from tests.system.production_stack.processes import until

pytestmark = pytest.mark.rotating

LEASE = 4
WORKFLOWS = """
    import time
    from pathlib import Path

    from django.db import connection

    from django_durable import set_event, step, workflow

    @step
    def query():
        connection.cursor().execute("SELECT 1")

    @step
    def report():
        set_event("stage", "halfway")

    @step
    def keep_connection():
        query()
        Path("connected").touch()
        while not Path("finish").exists():
            time.sleep(0.05)
        query()

    @workflow(name="step")
    def in_step():
        query()

    @workflow(name="async")
    async def in_async_body():
        await query.acall()

    @workflow(name="process")
    def in_process():
        query.using(isolated="reuse")()

    @workflow(name="event")
    def with_event():
        report.using(isolated="reuse")()

    @workflow(name="connected")
    def connected():
        keep_connection()
"""
CELERY_SETTINGS = """
    INSTALLED_APPS += ["django_durable.contrib.celery"]
    CELERY_BROKER_TRANSPORT = "django_durable.contrib.celery.transport:Transport"
    CELERY_WORKER_POOL = "threads"
    CELERY_RESULT_BACKEND = "django_durable.contrib.celery.results:Backend"
"""
CELERY_TASK = """
    from celery import Celery

    app = Celery("shop")
    app.config_from_object("django.conf:settings", namespace="CELERY")
    app.set_default()

    @app.task(name="greet")
    def greet():
        return "hello"
"""
TOKEN_BACKEND = """
    from pathlib import Path

    from django.db.backends.postgresql import base

    class DatabaseWrapper(base.DatabaseWrapper):
        def get_new_connection(self, params):
            return super().get_new_connection({**params, "password": Path("token").read_text()})
"""
SLOW_TOKEN = """
    from unittest import mock

    from django_durable.exceptions import SoftTimeout

    @step(isolated=True, soft_timeout=0.5)
    def wait_for_token():
        with mock.patch.object(Path, "read_text", lambda path: time.sleep(60)):
            try:
                connection.ensure_connection()
            except SoftTimeout:
                return "cleaned up"

    @workflow(name="slow token")
    def slow_token():
        assert wait_for_token() == "cleaned up"
"""
ALSO_IN_POOL = """
        def get_connection_params(self):
            return {**super().get_connection_params(), "password": Path("token").read_text()}
"""


class Shop:
    """A project that logs in with the password "old"."""

    def __init__(self, postgres, project):
        self.postgres = postgres
        self.project = project

    def start_worker(self):
        worker = self.project.worker("--heartbeat-file=alive")
        sessions = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'shop'"
        worker.until(lambda: (self.project.folder / "alive").exists() and self.postgres.value(sessions) >= 4)
        return worker

    def enqueue(self, name):
        self.postgres.query("SELECT durable_enqueue(%s)", name, dbname="shop")

    def list_runs(self, status):
        query = "SELECT name FROM durable_workflow_status WHERE status = %s"
        return {name for (name,) in self.postgres.query(query, status, dbname="shop")}

    def fails_probe(self):
        return time.time() - (self.project.folder / "alive").stat().st_mtime > LEASE


@pytest.fixture
def shop(postgres, project):
    postgres.query("CREATE ROLE shop LOGIN PASSWORD 'old'")
    postgres.query("CREATE DATABASE shop OWNER shop")
    rules = "host all postgres 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n"
    (postgres.data / "pg_hba.conf").write_text(rules)
    postgres.query("SELECT pg_reload_conf()")
    project.environment |= {"DATABASE_URL": postgres.url("shop", "shop"), "PGPASSWORD": "old"}
    project.write("settings.py", f"DURABLE['LEASE'] = {LEASE}")
    project.write("app/workflows.py", WORKFLOWS)
    project.manage("migrate")
    return Shop(postgres, project)


def test_runs_that_cannot_connect_are_left_to_a_worker_with_the_new_password(shop, postgres, project):
    old = shop.start_worker()
    shop.enqueue("connected")
    old.until((project.folder / "connected").exists)
    postgres.query("ALTER ROLE shop PASSWORD 'new'")
    project.environment["PGPASSWORD"] = "new"
    names = {"step", "async", "process", "event"}
    for name in names:
        shop.enqueue(name)

    old.until(shop.fails_probe)
    (project.folder / "finish").touch()
    old.until(lambda: not shop.list_runs("PENDING"))

    assert "connected" in shop.list_runs("SUCCESS")
    assert "rejecting the login" in project.manage("durable_status")
    used = "SELECT max(claims + attempt) FROM durable_workflow_status WHERE status <> 'SUCCESS'"
    assert postgres.value(used, dbname="shop") == 0
    project.manage("run_queues", "--burst")
    assert shop.list_runs("SUCCESS") == {"connected", *names}


@pytest.mark.parametrize("pool", ["threads", "prefork"])
def test_a_celery_task_is_left_to_a_worker_with_the_new_password(shop, postgres, project, pool):
    project.write("settings.py", CELERY_SETTINGS)
    project.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    project.write("app/workflows.py", CELERY_TASK)
    project.manage("migrate")
    old = shop.start_worker()
    postgres.query("ALTER ROLE shop PASSWORD 'new'")
    project.environment["PGPASSWORD"] = "new"
    project.python("from app.workflows import greet; greet.delay()")

    old.says("keeps rejecting").until(lambda: shop.fails_probe() and not shop.list_runs("PENDING"))

    assert postgres.value("SELECT claims + attempt FROM durable_workflow_status", dbname="shop") == 0
    project.manage("run_queues", "--burst")
    assert shop.list_runs("SUCCESS") == {"greet"}


@pytest.mark.parametrize("pool", [False, {"max_size": 22, "timeout": 2}], ids=["direct", "pool"])
def test_a_worker_that_cannot_log_in_to_the_database_fails_its_health_probe_until_it_can(
    shop, postgres, project, pool
):
    project.write("settings.py", f"DATABASES['default'].update(OPTIONS={{'pool': {pool}}}, CONN_MAX_AGE=0)")
    worker = shop.start_worker()
    postgres.query("ALTER ROLE shop NOLOGIN")
    postgres.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop'")
    worker.says("keeps rejecting").until(shop.fails_probe)

    postgres.query("ALTER ROLE shop LOGIN")
    shop.enqueue("step")

    worker.until(lambda: shop.list_runs("SUCCESS") and not shop.fails_probe())


def test_a_worker_that_logs_in_with_tokens_resumes_claiming_once_it_gets_a_valid_token(
    shop, postgres, project
):
    project.write("tokens/base.py", TOKEN_BACKEND)
    project.write("settings.py", "DATABASES['default']['ENGINE'] = 'tokens'")
    (project.folder / "token").write_text("old")
    worker = shop.start_worker()
    postgres.query("ALTER ROLE shop PASSWORD 'new'")
    shop.enqueue("step")
    worker.says("keeps rejecting").until(lambda: not shop.list_runs("PENDING"))

    (project.folder / "token").write_text("new")

    until(lambda: shop.list_runs("SUCCESS") and not shop.fails_probe())


@pytest.mark.parametrize("since", ["the start", "a restart of the server"])
@pytest.mark.parametrize("is_pooled", [False, True])
def test_runs_wait_while_the_backend_gets_no_token(shop, postgres, project, is_pooled, since):
    project.write("tokens/base.py", TOKEN_BACKEND + ALSO_IN_POOL)
    project.write("settings.py", "DATABASES['default']['ENGINE'] = 'tokens'")
    if is_pooled:
        project.write("settings.py", "DATABASES['default']['OPTIONS'] = {'pool': {'max_size': 20}}")
    token = project.folder / "token"
    if since == "the start":
        worker = project.worker()
    else:
        token.write_text("old")
        worker = shop.start_worker()
        shop.enqueue("connected")
        worker.until((project.folder / "connected").exists)
        token.unlink()
        postgres.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop'")
    (project.folder / "finish").touch()
    for name in ("step", "async", "process"):
        shop.enqueue(name)
    worker.says("connection failed: FileNotFoundError")

    token.write_text("old")

    worker.until(lambda: not any(map(shop.list_runs, ["ENQUEUED", "PENDING", "DELAYED"])))
    assert not shop.list_runs("ERROR")
    assert "Traceback" not in worker.output


def test_a_soft_time_limit_that_ends_while_connecting_is_no_outage(shop, project):
    project.write("tokens/base.py", TOKEN_BACKEND)
    project.write("settings.py", "DATABASES['default']['ENGINE'] = 'tokens'")
    project.write("app/workflows.py", SLOW_TOKEN)
    (project.folder / "token").write_text("old")
    shop.enqueue("slow token")
    project.manage("run_queues", "--burst")
    assert shop.list_runs("SUCCESS") == {"slow token"}


def test_runs_wait_while_only_new_connections_get_no_token(shop, project):
    project.write("tokens/base.py", TOKEN_BACKEND)
    project.write("settings.py", "DATABASES['default']['ENGINE'] = 'tokens'")
    (token := project.folder / "token").write_text("old")
    worker = shop.start_worker()
    token.unlink()
    names = {"step", "async", "process"}
    for name in names:
        shop.enqueue(name)
    worker.until(lambda: shop.list_runs("PENDING") == names and worker.output.count("is unreachable") > 20)

    token.write_text("old")

    worker.until(lambda: shop.list_runs("SUCCESS") == names)


def test_a_run_survives_a_brief_login_rejection(shop, postgres, project):
    project.write("settings.py", "DURABLE['LEASE'] = 60")
    worker = shop.start_worker()
    postgres.query("ALTER ROLE shop NOLOGIN")
    shop.enqueue("step")
    worker.says("not permitted to log in")

    postgres.query("ALTER ROLE shop LOGIN")

    worker.until(lambda: shop.list_runs("SUCCESS"))
    assert postgres.value("SELECT claims FROM durable_workflow_status", dbname="shop") == 1
