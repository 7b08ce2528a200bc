"""The program against 0.10.0: interruptions, more options of tasks, and the trends. Leave it as it is."""

from __future__ import annotations

import io
import json
from pathlib import Path

import pytest
import requests
from asgiref.sync import async_to_sync
from django.core.management import call_command
from django.db import connection
from django.test import override_settings
from pydantic import HttpUrl

from django_durable import Status, control, retrieve, schedules, step, workflow
from django_durable.exceptions import DurableError, TaskInterrupted
from django_durable.tasks import task
from django_durable.testing import advance, drain

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.filterwarnings("default::DeprecationWarning"),
]
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
effects = []
out_of_order = set()


def perform(effect):
    """Note an effect. The first time, one that is out of order is followed by an outage."""
    effects.append(effect)
    if effect in out_of_order:
        out_of_order.remove(effect)
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")


@step
def fetch_token():
    form = {"client_id": "shop", "client_secret": "dummy"}
    request = requests.Request("POST", "https://bank.example/", data=form, headers={"Shop-Key": "dummy"})
    raise requests.ConnectionError(request=request.prepare())


@workflow(name="program.connect_bank")
def connect_bank():
    fetch_token()


with override_settings(TASKS=TASKS):

    @task(at_most_once=True, max_attempts=3)
    def transfer(account):
        perform(account)

    @task(takes_context=True)
    def print_label(context, parcel):
        perform(parcel)
        return context.was_interrupted

    @task(limit_key="journal", ordered=True, max_attempts=2, interval=60)
    def book(entry):
        if entry in out_of_order:
            out_of_order.remove(entry)
            raise ConnectionError(entry)
        effects.append(entry)

    @task(schedulable=True)
    def archive(folder, url):
        return folder / url.host


@pytest.fixture(autouse=True)
def _fresh_start(settings):
    settings.TASKS = TASKS
    effects.clear()
    out_of_order.clear()


def manage(*arguments):
    call_command(*arguments, stdout=(output := io.StringIO()))
    return output.getvalue()


def test_an_interrupted_task_with_at_most_once_fails_until_it_is_retried():
    assert issubclass(TaskInterrupted, DurableError)
    out_of_order.add("savings")
    run = retrieve(transfer.enqueue("savings").id)
    advance(3600)
    with pytest.raises(TaskInterrupted):
        run.result(timeout=0)
    assert effects == ["savings"]

    manage("durable_runs", "retry", "--interrupted", "--noinput")
    drain()
    assert (run.status, effects) == (Status.SUCCEEDED, ["savings", "savings"])


def test_a_restart_is_visible_to_the_task_and_to_filters():
    out_of_order.add("box")
    box, letter = (print_label.enqueue(parcel).id for parcel in ("box", "letter"))
    advance(3600)
    assert [retrieve(id).result_now for id in (box, letter)] == [True, False]
    assert [row.id for row in control.list_workflows(was_interrupted=True)] == [box]
    listed = json.loads(manage("durable_runs", "list", "--interrupted", "--format", "json"))
    assert [row["id"] for row in listed] == [box]


def test_tasks_are_enqueued_in_bulk():
    results = print_label.enqueue_many([(["box"], {}), ((), {"parcel": "letter"})])
    results += async_to_sync(print_label.aenqueue_many)([(["tube"], {})])
    drain()
    assert [retrieve(result.id).status for result in results] == [Status.SUCCEEDED] * 3
    assert sorted(effects) == ["box", "letter", "tube"]


def test_a_task_has_an_id_and_attributes():
    labelled = print_label.using(id="label-7", attributes={"shop": "north"})
    assert [labelled.enqueue("box").id for _ in range(2)] == ["label-7"] * 2
    with pytest.raises(DurableError):
        labelled.using(on_conflict="reject").enqueue("box")
    manage("durable_enqueue", print_label.module_path, "parcel=tube", "--id", "label-8")
    drain()
    assert (sorted(effects), retrieve("label-8").status) == (["box", "tube"], Status.SUCCEEDED)
    assert [row.id for row in control.list_workflows(attributes={"shop": "north"})] == ["label-7"]


def test_ordered_tasks_wait_for_the_retry_of_an_earlier_one():
    out_of_order.add("opening")
    for entry in ("opening", "sale", "closing"):
        book.enqueue(entry)
    advance(3600)
    assert effects == ["opening", "sale", "closing"]


def test_a_schedule_takes_paths_and_urls():
    schedules.set("archive", archive, every=3600, args=[Path("copies"), HttpUrl("https://example.com/")])
    run = schedules.run_now("archive")
    drain()
    assert run.result_now == Path("copies/example.com")


def test_a_stored_error_masks_the_secrets_of_a_request():
    run = connect_bank.enqueue()
    drain()
    with pytest.raises(requests.ConnectionError) as raised:
        run.result(timeout=0)
    request = raised.value.request
    assert request.body == "client_id=shop&client_secret=********"
    assert request.headers["Shop-Key"] == "********"


def test_the_trends_count_the_runs_of_each_job():
    print_label.enqueue_many(([parcel], {}) for parcel in ("box", "letter"))
    drain()
    options = ["--period", "hour", "--sample", "100", "--format", "json", "--database", "default"]
    report = json.loads(manage("durable_workflows", "trends", *options))
    assert [(job["name"], job["current"]["runs"]) for job in report["jobs"]] == [(print_label.module_path, 2)]
