"""The SQL functions enqueue runs and send messages with the same validation as Python."""

import json
import re
from datetime import timedelta

import pytest
from django.db import InternalError, connection, transaction
from django.db.utils import DataError, Error, IntegrityError

from django_durable import Status, control, recv, workflow
from django_durable.models import Message, WorkflowStatus
from tests.support.worker_jobs import end_delays
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def call(function, **given):
    named = ", ".join(f"{name} => %s" for name in given)
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT {function}({named})", list(given.values()))
        return cursor.fetchone()[0]


def enqueue(**given):
    return control.handle(call("durable_enqueue", **{"name": "testapp.echo", **given}))


def test_durable_enqueue_stores_the_same_run_as_an_enqueue_from_python(drain):
    by_sql = enqueue(args='[1, "two"]', kwargs='{"three": 3.0}', priority=5, partition_key="p", limit_key="k")
    here = echo.using(priority=5, partition_key="p", limit_key="k").enqueue(1, "two", three=3.0)
    differ = {"id", "seq", "line", "group_line", "created_at", "updated_at", "input"}
    differ |= {"headers"}
    rows = [WorkflowStatus.objects.filter(pk=run.id).values().get() for run in (by_sql, here)]
    assert [{name: row[name] for name in row.keys() - differ} for row in rows] == [
        {name: rows[1][name] for name in rows[1].keys() - differ}
    ] * 2
    drain()
    assert by_sql.result() == here.result() == [1, "two", {"three": 3.0}]


def test_durable_enqueue_stores_the_delay_timeout_attributes_and_max_attempts(drain):
    run = enqueue(
        delay=timedelta(hours=1), timeout=timedelta(minutes=5), attributes='{"a": 1}', max_attempts=3
    )
    row = run.record
    assert (row.status, row.timeout, row.attributes) == (Status.DELAYED, timedelta(minutes=5), {"a": 1})
    assert (row.max_attempts, row.line, row.seq) == (3, None, None)
    end_delays()
    drain()
    assert run.status == Status.SUCCESS


def test_durable_enqueue_with_an_existing_id_returns_that_run_unless_the_workflow_differs():
    assert enqueue(id="one") == enqueue(id="one", args="[2]")
    assert WorkflowStatus.objects.count() == 1
    with pytest.raises(IntegrityError, match="already belongs"), transaction.atomic():
        call("durable_enqueue", name="other", id="one")


def test_a_deduplication_id_that_is_taken_is_refused(drain):
    enqueue(deduplication_id="d")
    with pytest.raises(IntegrityError, match="deduplication_id d"), transaction.atomic():
        enqueue(deduplication_id="d")
    drain()
    assert enqueue(deduplication_id="d").status == Status.ENQUEUED


@pytest.mark.parametrize(
    "given",
    [
        {"id": ""},
        {"id": "  "},
        {"id": "\u200b"},
        {"id": "\u00a0\ufeff"},
        {"id": "\u3164\u2800\u034f"},
        {"deduplication_id": "\ufe0f\U000e0100"},
        {"id": " x"},
        {"id": "a\nb"},
        {"id": "x" * 256},
        {"queue": ""},
        {"queue": None},
        {"name": ""},
        {"partition_key": ""},
        {"deduplication_id": "\t"},
        {"priority": 101},
        {"priority": None},
        {"args": "{}"},
        {"args": "null"},
        {"kwargs": "[]"},
        {"args": "nonsense"},
        {"max_attempts": 0},
        {"attributes": "[]"},
        {"delay": timedelta(seconds=-5)},
        {"delay": timedelta(days=300 * 366)},
        {"timeout": timedelta(0)},
        {"timeout": timedelta(days=300 * 366)},
        {"args": '["' + "x" * 8_388_608 + '"]'},
        {"args": '[{"$": 5}]'},
        {"kwargs": "{" + '"a": {' * 501 + "}" * 502},
    ],
    ids=str,
)
def test_sql_rejects_the_same_input_as_python(given):
    with pytest.raises(Error), transaction.atomic():
        enqueue(**given)
    assert not WorkflowStatus.objects.exists()


def test_a_message_sent_from_sql_wakes_the_run_that_waits_for_it(drain):
    @workflow(name="receives")
    def receives():
        return recv("post")

    run = receives.enqueue()
    drain()
    assert (
        call("durable_send", workflow_id=run.id, message='{"n": 1}', topic="post", idempotency_key="k")
        is True
    )
    assert call("durable_send", workflow_id=run.id, message="2", topic="post", idempotency_key="k") is False
    drain()
    assert run.result() == {"n": 1}
    assert json.loads(Message.objects.get().payload) == {"n": 1}


@pytest.mark.parametrize(
    "given", [{"workflow_id": "nobody", "message": "1"}, {"workflow_id": None, "message": "1"}]
)
def test_a_message_to_an_unknown_run_is_refused(given):
    with pytest.raises((DataError, InternalError, Error)), transaction.atomic():
        call("durable_send", **given)


@pytest.mark.parametrize(
    ("given", "reason"),
    [
        ({"message": '{"$": 5}'}, 'the key "$"'),
        ({"message": r'{"a": [{"\u0024" : 5}]}'}, 'the key "$"'),
        ({"message": "[" * 501 + "]" * 501}, "nested deeper than 500"),
        ({"message": "1", "topic": "x" * 256}, "topic takes 256 bytes"),
        ({"message": "1", "idempotency_key": " "}, "idempotency key must not be empty"),
    ],
)
def test_durable_send_rejects_an_unreadable_message(given, reason):
    run = echo.enqueue()
    with pytest.raises(Error, match=re.escape(reason)), transaction.atomic():
        call("durable_send", workflow_id=run.id, **given)


@pytest.mark.parametrize(
    "message", ["[" * 500 + "]" * 500, '{"a$": "$", "b": ",\\"$\\":1"}', "[" + "[{}]," * 5000 + "0]"]
)
def test_durable_send_accepts_unusual_json_as_long_as_python_can_decode_it(message):
    assert call("durable_send", workflow_id=echo.enqueue().id, message=message) is True


def test_the_functions_find_their_tables_whatever_the_search_path():
    with connection.cursor() as cursor:
        cursor.execute("SELECT current_schema()")
        schema = cursor.fetchone()[0]
        cursor.execute("SET LOCAL search_path = pg_catalog")
        cursor.execute(f"SELECT {schema}.durable_enqueue('testapp.echo')")
        cursor.execute(f"SET LOCAL search_path = {schema}")
    assert WorkflowStatus.objects.count() == 1
