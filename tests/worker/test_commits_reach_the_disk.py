"""A run's writes commit synchronously, because a server crash could otherwise lose them unnoticed."""

import pytest
from django.db import connection

from django_durable import send, set_event, step, workflow, workflow_id
from django_durable.models import Queue
from django_durable.testing import drain
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db(transaction=True)

RECORD_COMMITS = """
    CREATE TEMPORARY TABLE commits (setting text);
    CREATE FUNCTION pg_temp.record_commit() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN INSERT INTO commits VALUES (current_setting('synchronous_commit')); RETURN NULL; END $$;
    CREATE CONSTRAINT TRIGGER record_commit AFTER INSERT ON durable_step_output INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION pg_temp.record_commit();
    CREATE CONSTRAINT TRIGGER record_commit AFTER INSERT ON durable_message INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION pg_temp.record_commit();
"""
RECORD_CLAIMS = """
    CREATE CONSTRAINT TRIGGER record_commit AFTER UPDATE ON durable_workflow_status INITIALLY DEFERRED
        FOR EACH ROW WHEN (NEW.status = 'PENDING') EXECUTE FUNCTION pg_temp.record_commit();
"""


@step
def notify():
    send(workflow_id(), "hello")


@step(atomic=True)
def hurry():
    with connection.cursor() as cursor:
        cursor.execute("SET LOCAL synchronous_commit = off")


@workflow
def write_in_every_way():
    notify()
    hurry()
    set_event("stage", 1)


def test_a_runs_writes_commit_synchronously_even_if_the_session_turns_off_synchronous_commit():
    write_in_every_way.enqueue()
    with connection.cursor() as cursor:
        cursor.execute(f"{RECORD_COMMITS} SET synchronous_commit = off")
        try:
            drain()
            cursor.execute("SELECT setting FROM commits")
            assert cursor.fetchall() == [("local",)] * 4
            cursor.execute("SHOW synchronous_commit")
            assert cursor.fetchall() == [("off",)]
        finally:
            cursor.execute("DROP FUNCTION pg_temp.record_commit CASCADE; DROP TABLE commits")
            cursor.execute("RESET synchronous_commit")


@pytest.mark.parametrize("limits", [{}, {"concurrency": 5}])
def test_the_claim_of_a_task_waits_for_the_disk_unlike_that_of_a_workflow(settings, limits):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.jobs import add

    Queue.objects.set("default", **limits)
    with connection.cursor() as cursor:
        cursor.execute(f"{RECORD_COMMITS} {RECORD_CLAIMS}")
        try:
            for job in (add, echo):
                job.enqueue(1)
                drain()
            cursor.execute("SELECT setting FROM commits")
            assert cursor.fetchall() == [("local",), ("off",)]
        finally:
            cursor.execute("DROP FUNCTION pg_temp.record_commit CASCADE; DROP TABLE commits")
