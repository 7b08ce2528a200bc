"""Each way to start a run stores exactly the options that it supports, as declared in core/options.py."""

from dataclasses import fields
from datetime import UTC, datetime, timedelta
from inspect import signature
from io import StringIO
from typing import get_overloads

import pytest
from django.core.management import call_command
from django.db import connection

from django_durable import enqueue_by_name, schedules, workflow
from django_durable.core.durations import in_seconds
from django_durable.core.options import DECLARATIONS, NAMES, CreatedVia, Storage, list_options
from django_durable.exceptions import InvalidOption, InvalidSchedule
from django_durable.models import Queue, WorkflowStatus
from django_durable.tasks import task
from django_durable.tasks.declaration import DurableTask, UsingOptions
from django_durable.testing import drain

pytestmark = pytest.mark.slow

LATER = datetime(2200, 1, 1, tzinfo=UTC)
DAY = timedelta(days=1)
SAMPLES = {
    "id": "chosen",
    "queue": "mail",
    "priority": 7,
    "partition_key": "eu",
    "limit_key": "stripe",
    "deduplication_id": "once",
    "delay": 2 * DAY,
    "run_at": LATER,
    "expires_in": DAY,
    "expires_at": LATER,
    "timeout": DAY,
    "deadline": LATER,
    "max_attempts": 7,
    "app_version": "1.5",
    "attributes": {"team": "ops"},
    "on_conflict": "reject",
    "on_duplicate": "follow",
    "ordered": True,
    "keep": timedelta(hours=1),
    "about": "auth.group:7",
}
REQUIRES = {"on_duplicate": {"deduplication_id": "once"}, "ordered": {"limit_key": "stripe"}}
DERIVED = {
    "delay": lambda run: run.delay_until is not None and run.delay_until > run.created_at + DAY,
    "run_at": lambda run: run.delay_until == LATER,
    "expires_in": lambda run: run.expires_at is not None,
    "on_duplicate": lambda run: "turn" in run.headers,
    "ordered": lambda run: "turn" in run.headers,
    "about": lambda run: run.headers.get("durable.about") == [SAMPLES["about"]],
}
TASK_NAMES = {"queue": "queue_name", "run_at": "run_after", "deduplication_id": "unique"}
SUPPORTED = {way.name: set(list_options(way)) for way in CreatedVia}
# These ways have no flag, because the package never looks up their options.
SUPPORTED |= {
    "ENQUEUE_MANY": SUPPORTED["ENQUEUE"] - {"id", "deduplication_id", "on_duplicate"},
    "DEBOUNCE": SUPPORTED["ENQUEUE"] - {"deduplication_id", "on_duplicate", "delay", "run_at", "ordered"},
    "BY_NAME": SUPPORTED["DECORATOR"],
    "CHILD": SUPPORTED["ENQUEUE"],
    "COMMAND": SUPPORTED["DECORATOR"] | {"id", "delay"},
    "FORK": SUPPORTED["AGAIN"],
}


def job(run=None):
    pass


def start(way, options, client):
    """Start a run in this way, and return its id."""
    if way == "TASK":
        return (
            task(job)
            .using(**{TASK_NAMES.get(name, name): value for name, value in options.items()})
            .enqueue()
            .id
        )
    if way == "COMMAND":
        flags = {name: options.pop(name) for name in ("id", "delay") if name in options}
        call_command("durable_enqueue", workflow(**options)(job).name, stdout=(output := StringIO()), **flags)
        return output.getvalue().strip()
    if way == "DECORATOR":
        return workflow(**options)(job).enqueue().id
    if way == "BY_NAME":
        return enqueue_by_name(workflow(**options)(job).name).id
    if way == "HANDLER":
        run = workflow(name="failing", on_failure=workflow(**options)(job))(job).enqueue()
        run.cancel()
        return run.follow_ups()[0].id
    enqueuer = workflow(schedulable=True)(job).using(**options)
    if way == "ENQUEUE_MANY":
        return enqueuer.enqueue_many([((), {})])[0].id
    if way == "DEBOUNCE":
        return enqueuer.debounce("key", 60).enqueue().id
    if way == "CHILD":
        parent = workflow(name="parent", queue="parents")(lambda: enqueuer.enqueue().id).enqueue()
        drain("parents")
        return parent.result()
    if way == "SCHEDULE":
        schedules.set("daily", enqueuer, every=DAY)
        return schedules.run_now("daily").id
    run = enqueuer.enqueue()
    if way in ("FORK", "AGAIN"):
        run.cancel()  # An unfinished run keeps its deduplication id to itself.
    if way == "FORK":
        return run.fork().id
    if way == "AGAIN":
        client.post(f"/admin/durable/workflowstatus/{run.id}/again/", {"arguments": '{"args": []}'})
        return WorkflowStatus.objects.exclude(pk=run.id).get().id
    assert way == "ENQUEUE"
    return run.id


def is_carried(name, way, client):
    try:
        run = WorkflowStatus.objects.get(
            pk=start(way, {name: SAMPLES[name], **REQUIRES.get(name, {})}, client)
        )
    except InvalidOption, InvalidSchedule, TypeError:
        if name in SUPPORTED[way]:
            raise
        return False
    match DECLARATIONS[name].storage:
        case Storage.COLUMN:
            return getattr(run, name) == SAMPLES[name]
        case Storage.HEADER:
            return run.headers.get(name) == in_seconds(SAMPLES[name])
        case Storage.DERIVED:
            return DERIVED[name](run)
    return way not in ("FORK", "AGAIN")  # It was accepted, and there is nothing to store or to copy.


@pytest.mark.django_db
@pytest.mark.parametrize("way", SUPPORTED)
def test_each_way_to_start_a_run_stores_exactly_its_supported_options(way, admin_client, settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "QUEUES": []}}
    for queue in ("mail", "parents"):
        Queue.objects.create(name=queue)
    carried = set()
    for name in NAMES:
        savepoint = connection.savepoint()  # drain() refuses to run inside atomic().
        if is_carried(name, way, admin_client):
            carried.add(name)
        connection.savepoint_rollback(savepoint)
    assert carried == SUPPORTED[way]


def test_workflow_and_task_signatures_list_every_option_that_they_support():
    for function in (get_overloads(workflow)[-1], workflow):
        assert signature(function).parameters.keys() & NAMES == {*list_options(CreatedVia.DECORATOR), "about"}
    of_tasks = {TASK_NAMES.get(name, name) for name in list_options(CreatedVia.TASK)}
    assert of_tasks <= UsingOptions.__optional_keys__
    assert of_tasks <= {field.name for field in fields(DurableTask)}
