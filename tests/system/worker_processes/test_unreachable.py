"""Workers cope with an unreachable database and with connections that stop responding."""

import signal
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from django.db import connection

from django_durable import Status
from django_durable.models import WorkflowStatus
from tests.support.faults import fault
from tests.support.waiting import until
from tests.support.workers import are_all, database_url, open_gate, terminate_backends
from tests.system.worker_processes.proxy import Proxy
from tests.testapp.hosted_workflows import acall, call, call_in_body, read_marks
from tests.testapp.lifecycle_workflows import gated, six_steps
from tests.testapp.models import Ledger, Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.fixture
def proxy(transactional_db: None, tmp_path: Path) -> Iterator[Proxy]:
    proxy = Proxy(tmp_path, database_url())
    yield proxy
    proxy.close()


def entered() -> int:
    return Probe.objects.filter(ev="enter").count()


def test_a_worker_without_a_database_waits_for_it_and_can_be_stopped(start, tmp_path):
    nowhere = f"postgresql://postgres@/nowhere?host={tmp_path}&port=1"
    worker = start(DATABASE_URL=nowhere).says("Lost the connection")
    began = time.monotonic()
    assert worker.stop() == 0
    assert time.monotonic() - began < 10
    assert worker.lines.count("Lost the connection") == 1
    assert "Traceback" not in worker.lines


def test_a_worker_started_without_a_database_works_once_it_is_reachable(start, tmp_path):
    folder = tmp_path / "later"
    folder.mkdir()
    run = six_steps.enqueue()
    url = f"postgresql://postgres@/{database_url().split('/')[3].split('?')[0]}?host={folder}&port=5432"
    start(DATABASE_URL=url).says("Lost the connection")
    proxy = Proxy(folder, database_url())
    try:
        until(lambda: run.status == Status.SUCCESS)
    finally:
        proxy.close()


@pytest.mark.parametrize("processes", [[], ["--processes=2"]], ids=["one process", "two"])
@pytest.mark.parametrize(
    ("change", "told"),
    [
        ({"path": "/nowhere"}, 'database "nowhere" does not exist'),
        ({"netloc": "nobody@"}, 'role "nobody" does not exist'),
        ({"path": "/"}, "Please supply the NAME or OPTIONS['service'] value."),
    ],
    ids=["no database", "no role", "no name"],
)
def test_a_permanent_connection_error_aborts_startup_with_a_one_line_message(start, change, told, processes):
    wrong = urlsplit(database_url())._replace(**change).geturl()
    worker = start(*processes, DATABASE_URL=wrong, DURABLE_LEASE="5")
    assert worker.wait() == 1
    (line,) = worker.lines.splitlines()
    assert line.startswith("CommandError: ")
    assert line.endswith(told)


def test_a_running_worker_keeps_reconnecting_even_if_its_database_role_is_missing(start, proxy):
    with connection.cursor() as cursor:
        cursor.execute("CREATE ROLE durable_passing LOGIN SUPERUSER")
    try:
        address = urlsplit(proxy.url)._replace(netloc="durable_passing@").geturl()
        worker = start(DATABASE_URL=address).says("registered")
        with connection.cursor() as cursor:
            cursor.execute("ALTER ROLE durable_passing RENAME TO durable_passing_away")
        terminate_backends(worker)
        worker.says("Lost the connection")
        run = six_steps.enqueue()
        with connection.cursor() as cursor:
            cursor.execute("ALTER ROLE durable_passing_away RENAME TO durable_passing")
        until(lambda: run.status == Status.SUCCESS)
        assert worker.stop() == 0
    finally:
        worker.kill()
        with connection.cursor() as cursor:
            cursor.execute("DROP ROLE IF EXISTS durable_passing, durable_passing_away")


def test_unresponsive_connections_are_cut_and_reopened(start, proxy):
    worker = start(DATABASE_URL=proxy.url).says("registered")
    first = six_steps.enqueue()
    until(lambda: first.status == Status.SUCCESS)
    proxy.deaden()
    second = six_steps.enqueue()
    worker.says("closing its connection")
    until(lambda: second.status == Status.SUCCESS)
    assert worker.stop() == 0


def test_a_worker_with_unresponsive_connections_still_stops_and_another_takes_over(start, proxy):
    run = gated.enqueue("g")
    worker = start("--shutdown-timeout=1", DATABASE_URL=proxy.url)
    until(lambda: entered() == 1)
    proxy.deaden()
    began = time.monotonic()
    worker.send(signal.SIGTERM)
    assert worker.wait() == 0
    assert time.monotonic() - began < 15
    assert WorkflowStatus.objects.get(pk=run.id).status == Status.PENDING
    open_gate("g")
    start()
    until(are_all(Status.SUCCESS))


@pytest.mark.parametrize("severity", ["FATAL", "ERROR"])
def test_a_disconnect_after_an_internal_pooler_error_does_not_use_an_attempt(
    start, proxy, tmp_path, severity
):
    start(DATABASE_URL=proxy.url)
    kinds = [
        (call, {}),
        (call, {"isolated": "reuse"}),
        (acall, {}),
        (call_in_body, {}),
    ]
    for number, (workflow, options) in enumerate(kinds):
        file = str(tmp_path / f"marks-{number}")
        proxy.fail_once(f'FROM "{Ledger._meta.db_table}"'.encode(), severity, "XX000")
        assert workflow.enqueue("count", file, **options).result(timeout=60) == 0
        assert len(read_marks(file)) == 2


@pytest.mark.parametrize("isolated", [False, "reuse"])
def test_a_step_is_repeated_after_a_disk_full_error_even_if_it_wraps_the_exception(start, tmp_path, isolated):
    file = str(tmp_path / "marks")
    with fault("53100", times=6, condition="OLD.status = 'PENDING'"):
        worker = start()
        call.enqueue("write_and_wrap_errors", file, isolated=isolated).result(timeout=60)
        worker.stop()
    assert len(read_marks(file)) == 2
