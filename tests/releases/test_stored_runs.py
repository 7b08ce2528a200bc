"""A database that an earlier release filled opens whole after `migrate`, and its runs go on."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from itertools import count
from pathlib import Path
from unittest.mock import patch

import psycopg
import pytest
from django.core.management import call_command
from django.db import connection
from psycopg import sql

from django_durable import control, get_event, read_stream, retrieve, schedules, send
from django_durable.exceptions import WorkflowCancelled, WorkflowParked
from django_durable.models import Limit, Queue, Schedule
from django_durable.registry import workflows
from django_durable.schedules.declare import declared
from django_durable.testing import drain, shift
from tests.releases.fill import CENTURY, DAY, values
from tests.releases.stored_schedules import TASKS, asked, confirm, declare
from tests.releases.stored_workflows import HOUR, Declined, called, keeps

BEGUN = ["plain", "atomic", "retried", 404, True, "child"]
WAITING = {  # id: what it gets from its wait, and the steps that it still has to call
    "time": (None, ["last"]),
    "message": ("go on", ["last"]),
    "timeout": (None, ["last"]),
    "children": (["go on", 1], ["last"]),
    "event": ("go on", ["last"]),
    "retry": ("later", ["later", "last"]),
    "step": ("in flight", ["in flight", "last"]),
    "forked": (None, ["last"]),
}
STATUSES = dict.fromkeys(WAITING, "WAITING") | {"step": "PENDING", "forked": "ENQUEUED", "nothing": "SUCCESS"}
STATUSES |= {"branches": "WAITING", "child": "WAITING", "values": "SUCCESS", "fails": "ERROR"}
STATUSES |= {"parked": "MAX_RECOVERY_ATTEMPTS_EXCEEDED", "cancelled": "CANCELLED", "delayed": "DELAYED"}
STATUSES |= {"closed": "ENQUEUED", "limited 1": "SUCCESS", "limited 2": "ENQUEUED", "limited 3": "ENQUEUED"}
NEW_SERVER = (
    "UPDATE durable_workflow_status SET enqueued_xid = pg_current_xact_id() WHERE enqueued_xid IS NOT NULL"
)
DUMPS = sorted(Path(__file__).parent.glob("stored-*.sql"))
_numbers = count()
since_0_2 = pytest.mark.parametrize("migrated", DUMPS[1:], indirect=True, ids=lambda path: path.stem)


def administer(statement: str, *names: str) -> None:
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(sql.SQL(statement).format(*map(sql.Identifier, names)))


def database(statement: str, *more: str) -> Iterator[str]:
    """A new database in the place of the tests' own."""
    name, own = f"released_{os.getpid()}_{next(_numbers)}", connection.settings_dict["NAME"]
    connection.close()
    administer(statement, name, *more)
    connection.settings_dict["NAME"] = name
    try:
        yield name
    finally:
        connection.close()
        connection.settings_dict["NAME"] = own
        administer("DROP DATABASE {} WITH (FORCE)", name)


@pytest.fixture(scope="module", params=DUMPS, ids=lambda path: path.stem)
def migrated(request, django_db_blocker) -> Iterator[str]:
    with django_db_blocker.unblock():
        for name in database("CREATE DATABASE {}"):
            with connection.cursor() as cursor:
                cursor.execute(request.param.read_text())
                cursor.execute(f"SET search_path TO public; {NEW_SERVER}")
            with patch.dict(declared):  # migrate deletes the schedules that the code no longer declares
                report = declare()
                call_command("migrate", "durable", verbosity=0)
                workflows.remove(report.declaration)
            connection.close()
            yield name


@pytest.fixture(autouse=True)
def _opened(migrated, django_db_blocker, settings, _only_the_declarations_of_the_project) -> Iterator[None]:
    settings.TASKS = TASKS
    declare()
    with django_db_blocker.unblock():
        for _ in database("CREATE DATABASE {} TEMPLATE {}", migrated):
            yield


def test_runs_have_their_statuses_results_and_errors():
    found = {row.id: row.status for row in control.list_workflows(limit=None)}
    assert {id: found[id] for id in STATUSES} == STATUSES
    assert retrieve("nothing").result() == [*BEGUN, None, "last"]
    given, expected = retrieve("values").result(), values()
    assert given == expected
    assert {type(value) for value in given.values()} >= {type(value) for value in expected.values()} - {Queue}
    for id, kind in {"fails": Declined, "parked": WorkflowParked, "cancelled": WorkflowCancelled}.items():
        with pytest.raises(kind) as raised:
            retrieve(id).result()
        assert getattr(raised.value, "code", 404) == 404


def test_what_runs_published_and_how_they_are_found_is_there():
    assert (get_event("nothing", "stage"), get_event("time", "stage")) == ("ended", "begun")
    assert list(read_stream("nothing", "log")) == ["nothing"]
    assert [row.id for row in control.list_workflows(attributes={"tenant": "blue"})] == ["values"]
    assert [row.id for row in control.list_workflows(partition_key="p")] == ["closed"]
    assert len(control.list_workflows(is_debounced=True)) == len(control.list_workflows(is_fork=True)) == 1
    assert keeps.using(deduplication_id="held", on_duplicate="return_existing").enqueue(1) == retrieve(
        "delayed"
    )
    assert [control.replay(id).divergence for id in WAITING] == [""] * len(WAITING)


def test_queues_and_limits_hold():
    mail, closed = Queue.objects.get(name="mail"), Queue.objects.get(name="closed")
    assert (mail.concurrency, mail.rate_limit, mail.fair, closed.paused_at is None) == (2, 5, True, False)
    (limit,) = Limit.objects.in_use()
    assert (limit.max_running, limit.max_starts, limit.starts, limit.window) == (1, 2, 1, CENTURY)
    drain()
    assert [retrieve(id).status for id in ("limited 2", "limited 3", "closed")] == [
        "SUCCESS",
        "ENQUEUED",
        "ENQUEUED",
    ]


def test_a_worker_goes_on_with_the_runs_and_repeats_no_recorded_step():
    called.clear()
    for id in ("message", "child"):
        send(id, "go on", "go")
    send("branches", 2, "b")
    shift(HOUR)
    call_command("run_queues", "--burst", "--slots=4", "-v0")
    found = {id: retrieve(id).result_now for id in WAITING}
    assert found == {id: [*BEGUN, value, "last"] for id, (value, _) in WAITING.items()}
    assert retrieve("branches").result_now == [["a 1", 1, "a 2"], ["b 1", 2, "b 2"]]
    assert Counter(called) == Counter(["b 2", *(step for _, steps in WAITING.values() for step in steps)])


@since_0_2
def test_schedules_keep_their_times_arguments_and_pauses():
    rows = {
        row.name: (row.code_owned, row.paused_at is not None, row.jitter) for row in Schedule.objects.all()
    }
    assert rows == {
        "yearly": (True, True, None),
        "often": (False, False, None),
        "paused": (False, True, timedelta(minutes=1)),
    }
    assert f"{schedules.next_times('paused', 1)[0]:%a %H:%M %z}" == "Mon 02:30 +0900"
    assert schedules.resume("paused")
    runs = [schedules.run_now(name) for name in ("yearly", "paused")]
    shift(60), drain()
    assert [run.result()[0] for run in runs] == ["declared", DAY]


@since_0_2
def test_a_worker_fires_a_stored_schedule_again_and_repeats_no_occurrence():
    before = {row.id for row in control.list_workflows(schedule="often")}
    last = max(retrieve(id).result()[1] for id in before)
    assert schedules.backfill("often", last, last + timedelta(seconds=1)) == 0
    began = datetime.now(UTC).replace(microsecond=0)
    call_command("run_queues", "--burst", "-v0")
    new = [row for row in control.list_workflows(schedule="often", status="SUCCESS") if row.id not in before]
    results = [retrieve(row.id).result() for row in new]
    assert {(row.priority, value) for row, (value, _) in zip(new, results, strict=True)} == {
        (7, Decimal("1.10"))
    }
    assert min(occurrence for _, occurrence in results) >= began  # only the latest is made up for
    assert control.list_workflows(schedule="paused") == control.list_workflows(schedule="yearly") == []


@since_0_2
def test_stored_tasks_have_their_results_or_go_on():
    found = [confirm.get_result(row.id) for row in control.list_workflows(name=confirm.module_path)]
    results = {result.args[0]: result for result in found}
    statuses = {name: result.status for name, result in results.items()}
    assert statuses == {"ended": "SUCCESSFUL", "waiting": "RUNNING", "ready": "READY"}
    assert (results["ready"].task.priority, confirm.enqueue("ready").id) == (3, results["ready"].id)
    asked.clear()
    send(results["waiting"].id, "yes"), send(results["ready"].id, "yes"), drain()
    for name, result in results.items():
        result.refresh()
        assert result.return_value == [name, "yes"]
    assert asked == ["ready"]
