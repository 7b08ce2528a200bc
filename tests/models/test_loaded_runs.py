"""Runs restored from a dump keep their order, ahead of runs that are enqueued later."""

import asyncio
import json

import pytest
from django.core.management import call_command
from django.db import connection, transaction

from django_durable import arecv, send, workflow
from django_durable.claims.claimer import Claimer
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def dump(tmp_path):
    """Runs in line as a file; the tables and their sequences are as new."""
    runs = [echo.enqueue(number).id for number in range(3)]
    file = tmp_path / "runs.json"
    call_command("dumpdata", "durable.workflowstatus", output=str(file), verbosity=0)
    WorkflowStatus.objects.all().delete()
    with connection.cursor() as cursor:
        for sequence in ("line", "claim"):
            cursor.execute(f"ALTER SEQUENCE durable_{sequence}_seq RESTART WITH 1")
    return file, runs


def test_a_run_enqueued_after_loaddata_starts_after_the_loaded_runs(dump):
    file, loaded = dump
    call_command("loaddata", str(file), verbosity=0)
    later = echo.enqueue()
    assert [run.id for run in claim_ready(10)] == [*loaded, later.id]


def test_a_worker_that_started_before_loaddata_finds_the_loaded_runs(dump, settings):
    settings.DURABLE = {"CURSORS": "always"}
    file, loaded = dump
    claimer = Claimer(ExecutorFactory.create().id, "default")
    assert claimer.claim("default", 10).runs == []
    call_command("loaddata", str(file), verbosity=0)
    assert [run.id for run in claimer.claim("default", 10).runs] == loaded


def empty_the_tables():
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE durable_workflow_status, durable_step_output, durable_turn RESTART IDENTITY")


@pytest.mark.parametrize("format", ["json", "xml", "json of 0.3.0"])
def test_a_run_that_waits_for_messages_on_two_topics_continues_after_loaddata(tmp_path, format):
    @workflow
    async def sign():
        return await asyncio.gather(arecv("first"), arecv("second"))

    run = sign.enqueue()
    drain()
    topics = WorkflowStatus.objects.get().wait_topics
    file = tmp_path / f"runs.{format.split()[0]}"
    call_command("dumpdata", "durable.workflowstatus", format=file.suffix[1:], output=str(file), verbosity=0)
    if format == "json of 0.3.0":
        (row,) = json.loads(file.read_text())
        row["fields"]["wait_topics"] = repr(topics)
        file.write_text(json.dumps([row]))
    empty_the_tables()
    call_command("loaddata", str(file), verbosity=0)
    assert WorkflowStatus.objects.get().wait_topics == topics
    send(run.id, 1, "first")
    send(run.id, 2, "second")
    drain()
    assert run.result(timeout=0) == [1, 2]


@pytest.fixture
def book():
    @workflow(limit_key="customer", ordered=True)
    def book(event):
        book.events.append(event)

    book.events = []
    return book


def test_a_new_ordered_run_does_not_overtake_delayed_ones_after_loaddata(tmp_path, book):
    for event in ("opened", "paid"):
        book.using(delay=60).enqueue(event)
    call_command("dumpdata", "durable", output=str(tmp_path / "runs.json"), verbosity=0)
    empty_the_tables()
    call_command("loaddata", str(tmp_path / "runs.json"), verbosity=0)
    book.enqueue("closed")
    shift(60)
    drain(replay=False)
    assert book.events == ["opened", "paid", "closed"]


def test_a_data_only_restore_keeps_all_runs_and_their_order(book):
    """pg_restore copies rows with an empty search_path, the turns before their runs, in any order."""
    unique = echo.using(deduplication_id="digest").enqueue(1)
    for event in ("opened", "paid", "closed"):
        book.using(delay=60).enqueue(event)
    with transaction.atomic(), connection.cursor() as cursor:
        dumps = {}
        for table in ("durable_turn", "durable_workflow_status"):
            with cursor.copy(f"COPY {table} TO STDOUT") as copy:
                dumps[table] = [bytes(row) for row in copy]
        cursor.execute("TRUNCATE durable_workflow_status, durable_turn; SET LOCAL search_path = ''")
        for table, rows in dumps.items():
            with cursor.copy(f"COPY public.{table} FROM STDIN") as copy:
                copy.write(b"".join(reversed(rows)))
    shift(60)
    drain(replay=False)
    assert unique.result(timeout=0) == 1
    assert book.events == ["opened", "paid", "closed"]
