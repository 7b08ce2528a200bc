"""A worker replaces a connection that has hit an idle timeout, unless the job may have lost state with it."""

import sys

import pytest

from tests.stages import thorough_cases

pytestmark = [pytest.mark.skipif(sys.platform != "linux", reason="only on Linux"), pytest.mark.rotating]

SETTINGS = """
    INSTALLED_APPS += ["django.contrib.contenttypes"]
    TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
"""
JOBS = """
    import select
    from pathlib import Path

    from asgiref.sync import sync_to_async
    from django.contrib.contenttypes.models import ContentType
    from django.db import connection, transaction
    from django.db.models import Func, Q, TextField, Window
    from django.db.models.functions import RowNumber

    from django_durable import step, workflow
    from django_durable.tasks import task

    def is_first_start(name):
        with Path(f"{name}.starts").open("a") as starts:
            return starts.write("x") and starts.tell() == 1

    def outlast_timeout(name):
        '''The first time, work until the server or the pooler has ended this job's connection.'''
        if is_first_start(name):
            hang_up = select.poll()
            hang_up.register(connection.connection, select.POLLRDHUP)
            assert hang_up.poll(60_000)

    def ask(statement):
        with connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchone()[0] if cursor.description else None

    def write(name):
        return ContentType.objects.create(app_label="job", model=name)

    def work(name):
        ContentType.objects.count()
        outlast_timeout(name)
        with transaction.atomic():
            write(name)

    @task
    def between_queries():
        work("between_queries")

    @task
    def after_other_queries():
        rows = ContentType.objects.order_by()
        list(rows.union(rows))
        list(rows.annotate(number=Window(RowNumber())).filter(number=1))
        Q(name="ada").check({"name": "ada"})
        connection.is_usable()  # as with CONN_HEALTH_CHECKS
        work("after_other_queries")

    @workflow
    def do_nothing():
        pass

    @task
    def after_enqueue():
        do_nothing.enqueue()
        work("after_enqueue")

    @task(at_most_once=True)
    def at_most_once():
        work("at_most_once")

    @task(isolated=True)
    def isolated():
        work("isolated")

    @task
    async def awaited():
        await sync_to_async(work)("awaited")

    @workflow
    def in_later_step():
        step(ContentType.objects.count, name="count")()
        step(outlast_timeout)("in_later_step")
        step(write, atomic=True)("in_later_step")

    @task
    def after_set():
        ask("SET work_mem = '7MB'")
        work("after_set")

    @task
    def after_function():
        ask("SELECT take_lock()")
        work("after_function")

    @task
    def after_callproc():
        with connection.cursor() as cursor:
            cursor.callproc("take_lock")
        work("after_callproc")

    @task
    def in_iterator():
        for _ in ContentType.objects.filter(model="contenttype").iterator():
            work("in_iterator")

    @task
    @transaction.atomic
    def in_transaction():
        row = write("first half")
        work("in_transaction")
        row.delete()

    @task
    def in_slow_query():
        try:
            if is_first_start("in_slow_query"):
                report = Func(60, function="pg_sleep", output_field=TextField())
                ContentType.objects.annotate(report=report).first()
        finally:
            ContentType.objects.count()
        write("in_slow_query")
"""
STATELESS = [
    "between_queries",
    "after_other_queries",
    "after_enqueue",
    "at_most_once",
    "isolated",
    "awaited",
    "in_later_step",
]
STATEFUL = ["after_set", "after_function", "after_callproc", "in_iterator", "in_transaction", "in_slow_query"]
END_SLOW_QUERY = """
    SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE wait_event = 'PgSleep' AND query_start < now() - interval '2 s'
"""


@pytest.mark.parametrize("route", ["pgbouncer", *thorough_cases("direct", "pool")])
def test_only_jobs_that_may_have_lost_state_to_an_idle_timeout_start_again(
    postgres, project, start_pgbouncer, route
):
    project.write("settings.py", SETTINGS)
    project.write("app/workflows.py", JOBS)
    project.manage("migrate")
    postgres.query("CREATE FUNCTION take_lock() RETURNS void RETURN pg_advisory_lock_shared(7)")
    project.python(f"""
        from app import workflows

        for name in {STATELESS + STATEFUL}:
            getattr(workflows, name).enqueue()
    """)
    postgres.set("idle_in_transaction_session_timeout", "3s")
    postgres.set("idle_session_timeout", "3s")
    if route == "pgbouncer":
        project.environment["DATABASE_URL"] = start_pgbouncer(pool_mode="session", default_pool_size=40).url()
    elif route == "pool":
        project.write("settings.py", "DATABASES['default']['OPTIONS'] = {'pool': {'max_size': 36}}")

    worker = project.worker("--slots=14")
    worker.until(lambda: postgres.query(END_SLOW_QUERY))
    worker.until(lambda: not postgres.query("SELECT FROM durable_workflow_status WHERE completed_at IS NULL"))

    assert postgres.query("SELECT DISTINCT status FROM durable_workflow_status") == [("SUCCESS",)]
    starts = {file.stem: len(file.read_text()) for file in project.folder.glob("*.starts")}
    assert starts == dict.fromkeys(STATELESS, 1) | dict.fromkeys(STATEFUL, 2)
    written = postgres.query("SELECT model FROM django_content_type WHERE app_label = 'job'")
    assert sorted(name for (name,) in written) == sorted(STATELESS + STATEFUL)


def test_a_task_keeps_going_when_a_transaction_pooler_ends_the_connection_of_the_previous_run(
    postgres, project, start_pgbouncer
):
    project.write("settings.py", SETTINGS)
    project.write("app/workflows.py", JOBS)
    project.write(
        "app/workflows.py",
        """
        @task
        def before_first_query():
            outlast_timeout("before_first_query")
            write("before_first_query")
        """,
    )
    project.manage("migrate")
    project.python("from app.workflows import *; between_queries.enqueue(); before_first_query.enqueue()")

    url = start_pgbouncer(client_idle_timeout=2).url()
    project.manage("run_queues", "--burst", "--slots=1", "--no-listen", DATABASE_URL=url)

    assert postgres.query("SELECT status FROM durable_workflow_status") == [("SUCCESS",)] * 2
    assert [file.read_text() for file in project.folder.glob("*.starts")] == ["x"] * 2
