"""However a project connects, a job sees the session that Django would give it on a new connection."""

import json
import random

import psycopg
import pytest

from tests.stages import usually_only

pytestmark = pytest.mark.rotating

JOBS = """
    from django.contrib.contenttypes.models import ContentType
    from django.db import connection
    from django.db.models import Func, IntegerField

    from django_durable import step, workflow
    from django_durable.models import Queue
    from django_durable.tasks import task

    STATE = '''
        SELECT current_setting('work_mem'), current_setting('lock_timeout'), current_setting('TimeZone'),
            current_setting('search_path'), current_user::text, to_regclass('left_over')::text,
            (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())
    '''

    def ask(statement):
        with connection.cursor() as cursor:
            cursor.execute(statement)
            return list(cursor.fetchone()) if cursor.description else None

    @step
    def read_and_change(change):
        before = ask(STATE)
        ask(change)
        return [before, ask(STATE)]

    @workflow
    def in_step(change):
        return read_and_change(change)

    @workflow
    def in_process(change):
        return read_and_change.using(isolated="reuse")(change)

    @workflow
    async def in_async_body(change):
        return await read_and_change.acall(change)

    @workflow(name="atomic")
    def in_atomic_step():
        return step(ask, atomic=True)("SELECT current_setting('work_mem'), configure('work_mem', '71MB')")[0]

    @task
    def in_task(change):
        return read_and_change.__wrapped__(change)

    @task
    def identify_with_orm():
        pid = Func(function="pg_backend_pid", output_field=IntegerField())
        return ContentType.objects.values_list(pid, flat=True).first()

    @task
    def identify_with_sql():
        return ask("SELECT pg_backend_pid()")[0]

    @workflow(name="count_queues")
    def count_queues():
        return enqueue_and_count()

    @step
    def enqueue_and_count():
        run = in_step.using(delay=3600).enqueue("SELECT 1")
        for statement in "SELECT 1", "SET search_path = own, public":
            ask(statement)
            assert run.status == "DELAYED"
        return Queue.objects.count()
"""
RECEIVER = """
    from django.db.backends.signals import connection_created

    def set_up(connection, **_):
        connection.cursor().execute("SET work_mem = '5MB'")

    connection_created.connect(set_up)
"""
BACKEND = """
    from django.db.backends.postgresql import base

    class DatabaseWrapper(base.DatabaseWrapper):
        def init_connection_state(self):
            super().init_connection_state()
            self.connection.execute("SET lock_timeout = '77s'")
"""
TENANT_JOBS = """
    from contextlib import contextmanager
    from contextvars import ContextVar

    from django.db.backends.signals import connection_created
    from django_durable import sleep

    tenant = ContextVar("tenant", default=None)

    class TenantHook:
        def capture(self):
            return tenant.get()

        @contextmanager
        def restored(self, value):
            token = tenant.set(value)
            try:
                yield
            finally:
                tenant.reset(token)

    def select_schema(connection, **_):
        if tenant.get():
            ask(f"SET search_path = {tenant.get()}, public")

    connection_created.connect(select_schema)

    @step(atomic=True)
    def load_report():
        return "x" * 5000  # A claim doesn't include such a history, so the slot reads it.

    @workflow
    def show_path():
        load_report()
        sleep(2)
        return step(ask)("SHOW search_path")[0]
"""
TENANT_MODELS = """
    from django_tenants.models import DomainMixin, TenantMixin

    class Client(TenantMixin): ...
    class Domain(DomainMixin): ...
"""
SETTINGS = {
    "default": "",
    "persistent": "DATABASE['CONN_MAX_AGE'] = None",
    "pool": "DATABASE['OPTIONS'] = {'pool': {'max_size': 22}}",
    "assumed role": "DATABASE['OPTIONS'] = {'assume_role': 'shop'}",
    "custom backend": "DATABASE['ENGINE'] = 'backend'",
    "custom connect": "DATABASE['ENGINE'] = 'connector'",
    "session pooler": "",
    "transaction pooler": "",
    "tenants": """
        DATABASE["ENGINE"] = "django_tenants.postgresql_backend"
        DATABASE_ROUTERS = ["django_tenants.routers.TenantSyncRouter"]
        INSTALLED_APPS += ["django_tenants"]
        SHARED_APPS = TENANT_APPS = INSTALLED_APPS
        TENANT_MODEL = "app.Client"
        TENANT_DOMAIN_MODEL = "app.Domain"
    """,
}
CHANGES = [
    "SELECT 1",
    "SET work_mem = '71MB'",
    "SET TIME ZONE 'Asia/Kolkata'",
    "SET search_path = acme, public",
    "BEGIN; SET LOCAL work_mem = '72MB'; COMMIT",
    "SELECT configure('lock_timeout', '99s')",
]
# A transaction pooler shares the session with other clients, so no Django project can use these behind one.
CHANGES_OF_OWN_SESSION = ["SET ROLE pg_monitor", "SELECT pg_advisory_lock(7)", "SELECT 1 INTO TEMP left_over"]
RESULTS = "SELECT output::json FROM durable_workflow_status ORDER BY created_at"


@pytest.fixture
def project(project, postgres):
    settings = """
        DATABASE = DATABASES["default"]
        DATABASE["CONN_MAX_AGE"] = 0
        INSTALLED_APPS += ["django.contrib.contenttypes", "django.contrib.postgres"]
        TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    """
    project.write("settings.py", settings)
    project.write("app/workflows.py", JOBS)
    project.write("backend/base.py", BACKEND)
    project.write("connector/base.py", BACKEND.replace("init_connection_state", "connect"))
    project.manage("migrate")
    postgres.query("CREATE ROLE shop SUPERUSER")
    postgres.query("CREATE FUNCTION configure(text, text) RETURNS text RETURN set_config($1, $2, false)")
    return project


@pytest.mark.parametrize("setup", usually_only(["default", "pool", "transaction pooler"], SETTINGS))
def test_a_job_sees_the_same_session_state_in_a_worker_as_on_a_new_django_connection(
    project, postgres, start_pgbouncer, setup
):
    project.write("settings.py", SETTINGS[setup])
    project.write("app/models.py", RECEIVER)
    if setup == "tenants":
        project.write("app/models.py", TENANT_MODELS)
    changes = CHANGES if setup == "transaction pooler" else CHANGES + CHANGES_OF_OWN_SESSION
    kinds = ["in_step", "in_process", "in_task"]
    if setup != "transaction pooler":  # An async run would use the shared session at the same time as others.
        kinds.append("in_async_body")
    jobs = [(kind, change) for kind in kinds for change in changes]
    random.Random(setup).shuffle(jobs)
    expected = project.python(f"""
        import json
        from django.db import connection
        from app import workflows

        for kind, change in {jobs}:
            getattr(workflows, kind).enqueue(change)
            print(json.dumps(workflows.read_and_change(change)))
            connection.close()
            connection.close_pool()
    """)
    url = postgres.url()
    if setup == "session pooler":
        url = start_pgbouncer(pool_mode="session").url()
    elif setup == "transaction pooler":
        url = start_pgbouncer(default_pool_size=1).url()

    project.manage("run_queues", "--burst", "--slots=1", DATABASE_URL=url)

    seen = [result for (result,) in postgres.query(RESULTS)]
    for job, result, line in zip(jobs, seen, expected.splitlines(), strict=True):
        assert result == json.loads(line), job


def test_a_woken_run_gets_its_tenants_search_path_on_a_pooled_connection(project, postgres):
    project.write("settings.py", SETTINGS["pool"])
    project.write("settings.py", "DURABLE.update(CONTEXT=['app.workflows.TenantHook'], SUSPEND_AFTER=0)")
    project.write("app/workflows.py", TENANT_JOBS)
    names = ["a", None, "b", None, "c"]
    project.python(f"""
        from app.workflows import show_path, tenant

        for name in {names}:
            tenant.set(name)
            show_path.enqueue()
    """)

    project.worker("--slots=1").until(lambda: (None,) not in postgres.query(RESULTS))

    schemas = [path.split(",")[0] for (path,) in postgres.query(RESULTS)]
    assert schemas == [name or '"$user"' for name in names]


def test_jobs_reuse_one_connection_if_they_do_not_change_its_session_state(project, postgres):
    project.python("""
        from app.workflows import identify_with_orm, identify_with_sql

        for _ in range(50):
            identify_with_orm.enqueue()
            identify_with_sql.enqueue()
    """)

    project.manage("run_queues", "--burst", "--slots=1")

    pids = [pid for (pid,) in postgres.query(RESULTS)]
    assert pids[0] > 0
    assert pids == pids[:1] * 100


@pytest.mark.parametrize("receiver", ["", RECEIVER], ids=["plain", "receiver"])
def test_a_worker_never_reapplies_settings_that_another_pooler_client_left_behind(
    project, postgres, start_pgbouncer, receiver
):
    project.write("app/models.py", receiver)
    url = start_pgbouncer(default_pool_size=1).url()
    with psycopg.connect(url, autocommit=True) as stranger:
        stranger.execute("SET search_path = stranger, public; SET lock_timeout = 987654")
    postgres.query("SELECT durable_enqueue('count_queues') FROM generate_series(1, 3)")
    postgres.set("log_statement", "all")

    project.manage("run_queues", "--burst", "--slots=1", DATABASE_URL=url)

    assert postgres.query(RESULTS)[:3] == [(1,)] * 3
    statements = (postgres.data / "server.log").read_text()
    assert "RESET ALL" in statements
    assert "stranger" not in statements
    assert "987654" not in statements


@pytest.mark.parametrize("mode", ["transaction", "session"])
def test_resetting_the_database_session_keeps_settings_from_pgbouncers_connect_query(
    project, postgres, start_pgbouncer, mode
):
    postgres.query("SELECT durable_enqueue('atomic') FROM generate_series(1, 3)")
    postgres.query("ALTER SCHEMA public RENAME TO shop")
    pooler = start_pgbouncer(
        connect_query="SET search_path = shop",
        pool_mode=mode,
        default_pool_size=1 if mode == "transaction" else 20,
        server_reset_query="",
    )

    project.manage("run_queues", "--burst", "--slots=1", DATABASE_URL=pooler.url())

    assert pooler.query(RESULTS) == [("4MB",)] * 3
