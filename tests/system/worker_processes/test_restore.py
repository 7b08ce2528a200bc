"""A copy of the database on a new server takes over the unfinished work, after `migrate` alone."""

from contextlib import closing

import pytest

from tests.stages import thorough_cases
from tests.system.production_stack.processes import Project, until
from tests.system.production_stack.servers import Postgres

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

SETTINGS = """
from celery import Celery

INSTALLED_APPS += ["django_durable.contrib.celery"]
DURABLE |= {"QUEUES": {"later": {}}, "CURSORS": "always"}
CELERY_BROKER_TRANSPORT = "django_durable.contrib.celery.transport:Transport"
CELERY_RESULT_BACKEND = "django_durable.contrib.celery.results:Backend"
CELERY_WORKER_POOL = "threads"
app = Celery("app")
app.config_from_object("django.conf:settings", namespace="CELERY")
app.set_default()
"""
WORKFLOWS = """
from celery import chord, shared_task
from django_durable import recv, send, step, workflow

def write(name, value):
    with open(f"{name}.txt", "a") as file:
        print(value, file=file)

@step
def note(name, value):
    write(name, value)

@workflow(queue="later")
def queued(number):
    note("queued", number)

@workflow(queue="later", limit_key="account", ordered=True)
def ordered(number):
    note("ordered", number)

@workflow
def waiting():
    note("waiting", "started")
    recv("closed")
    note("waiting", [recv() for _ in range(6)])

@shared_task
def say(word):
    write("chord", word)
    return word

def add_work(numbers):
    for number in numbers:
        queued.enqueue(number)
        ordered.enqueue(number)
        send("waiting", number)
"""
BEFORE = """
from app.workflows import *
waiting.using(id="waiting").enqueue()
add_work([0, 1, 2])
chord([say.s("a"), say.s("b").set(queue="later")])(say.s())
"""
AFTER = """
from app.workflows import *
add_work([3, 4, 5])
send("waiting", None, "closed")
"""
USE_TRANSACTION_IDS = (
    "DO $$ BEGIN FOR n IN 1..20000 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$"
)
FOREIGN_IDS = "SELECT count(*) FROM durable_workflow_status WHERE enqueued_xid > pg_current_xact_id()"


def restore_dump(old, new):
    new.restore_from(old)


def replicate(old, new):
    new.restore_from(old, "--schema-only")
    old.query("CREATE PUBLICATION everything FOR ALL TABLES")
    new.query(f"CREATE SUBSCRIPTION copy CONNECTION '{old.url()}' PUBLICATION everything")
    until(lambda: new.value("SELECT bool_and(srsubstate IN ('s', 'r')) FROM pg_subscription_rel"))
    new.query("DROP SUBSCRIPTION copy")
    assert new.value("SELECT pg_sequence_last_value('durable_line_seq')") is None


@pytest.fixture
def old():
    with closing(Postgres()) as server:
        yield server.create(migrated=False, wal_level="logical", max_replication_slots=40)


@pytest.fixture
def new():
    with closing(Postgres()) as server:
        yield server.create(migrated=False, wal_retrieve_retry_interval="100ms")


@pytest.fixture
def project(old, tmp_path):
    with closing(Project(tmp_path, old.url())) as project:
        project.write("settings.py", SETTINGS)
        project.write("app/workflows.py", WORKFLOWS)
        yield project


@pytest.mark.parametrize("copy", [restore_dump, *thorough_cases(replicate)])
def test_each_run_finishes_once_and_in_order_on_a_restored_database(copy, old, new, project):
    def read_notes():
        return {file.stem: file.read_text().splitlines() for file in project.folder.glob("*.txt")}

    old.query(USE_TRANSACTION_IDS)
    project.manage("migrate")
    project.python(BEFORE)
    project.manage("run_queues", "--burst", "--exclude", "later")
    assert read_notes() == {"waiting": ["started"], "chord": ["a"]}

    copy(old, new)
    old.crash()
    assert new.value(FOREIGN_IDS) > 0
    project.environment["DATABASE_URL"] = new.url()
    project.manage("migrate")
    assert new.value(FOREIGN_IDS) == 0

    project.python(AFTER)
    worker = project.worker("--slots", "1")
    worker.until(lambda: new.value("SELECT bool_and(status = 'SUCCESS') FROM durable_workflow_status"))
    assert read_notes() == {
        "queued": list("012345"),
        "ordered": list("012345"),
        "waiting": ["started", "[0, 1, 2, 3, 4, 5]"],
        "chord": ["a", "b", "['a', 'b']"],
    }
    project.manage("durable_health", "--deep")
