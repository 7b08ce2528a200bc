"""An error is classified by its cause, wherever it is raised and however it is wrapped."""

from pathlib import Path

import pytest
from asgiref.sync import sync_to_async
from django.contrib.auth.models import Group
from django.db import DatabaseError, connection

from django_durable import Cancel, Fail, Status, in_batches, step, workflow
from django_durable.core.retry import Backoff
from django_durable.database import retry
from django_durable.models import WorkflowStatus
from django_durable.payloads.serializer import json_serializer
from django_durable.tasks import task
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.lenient_runs import make_lenient
from tests.support.waiting import until

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.rotating]


class StockError(Exception):
    pass


def execute(statement):
    with connection.cursor() as cursor:
        cursor.execute("SELECT 1")  # The connection was alive when the code began.
        cursor.execute(statement)


def raise_sqlstate(code):
    execute(f"DO $$ BEGIN RAISE EXCEPTION 'failed' USING ERRCODE = '{code}'; END $$")


CAUSES = {
    "lost connection": lambda: execute("SELECT pg_terminate_backend(pg_backend_pid())"),
    "full disk": lambda: raise_sqlstate("53100"),
    "deadlock": lambda: raise_sqlstate("40P01"),
    "unknown model": lambda: json_serializer.loads('{"$": "model", "v": ["shop.Gone", 1, "default"]}').pk,
    "bug": lambda: execute("SELECT 1 / 0"),
}
WRAPPERS = ["bare", "from", "from None", "group", "Fail", "Cancel"]


def fail_once(marker, cause, wrapper):
    if Path(marker).exists():
        return
    Path(marker).touch()
    try:
        CAUSES[cause]()
    except Exception as error:
        if wrapper == "bare":
            raise
        if wrapper != "group":
            kind = {"Fail": Fail, "Cancel": Cancel}.get(wrapper, StockError)
            raise kind from (None if wrapper == "from None" else error)
        errors = [StockError(), ExceptionGroup("inner", [error])]
    raise ExceptionGroup("outer", errors)


async def fail_once_async(*args):
    await sync_to_async(fail_once)(*args)


@step(isolated=True)
def isolated_step(*args):
    fail_once(*args)


def job(*args):
    fail_once(*args)


def declare(place, monkeypatch):
    if place == "task":
        monkeypatch.setitem(globals(), "job", task(job))
        return job
    function = fail_once_async if place.startswith("async") else fail_once
    if place in ("body", "async body"):
        return workflow(function)
    isolated = {
        "isolated step": isolated_step,
        "step in a reused process": isolated_step.using(isolated="reuse"),
    }
    call = isolated.get(place) or step(atomic="atomic" in place)(function)

    async def async_body(*args):
        await call.acall(*args)

    def batches(*args):
        each = step(name="each", atomic="atomic" in place)(lambda rows: fail_once(*args))
        in_batches(Group.objects.all(), each)

    def body(*args):
        call(*args)

    Group.objects.create()
    return workflow(async_body if "async" in place else batches if "batch" in place else body)


def get_expected_status(place, cause, wrapper):
    if wrapper in ("Fail", "Cancel"):
        return Status.ERROR if wrapper == "Fail" else Status.CANCELLED
    if cause == "bug" or (cause == "deadlock" and "atomic" not in place):
        return Status.ERROR
    return Status.DELAYED if cause == "unknown model" else Status.SUCCESS


@pytest.fixture(autouse=True)
def _without_pauses(monkeypatch):
    monkeypatch.setattr(retry, "LOSS_BACKOFF", Backoff(0.001, 0.001))


@pytest.mark.slow
@pytest.mark.parametrize(
    "place",
    [
        "body",
        "async body",
        "task",
        "step",
        "async step",
        "step of async body",
        "atomic step",
        "atomic step of async body",
        "isolated step",
        "step in a reused process",
        "batch",
        "atomic batch",
    ],
)
def test_the_cause_of_a_wrapped_error_decides_which_status_the_run_gets(
    place, settings, monkeypatch, tmp_path
):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    declared, seen = declare(place, monkeypatch), {}
    cases = [(cause, wrapper) for cause in CAUSES for wrapper in WRAPPERS]
    runs = {declared.enqueue(str(tmp_path / str(case)), *case).id: case for case in cases}
    if place in ("body", "async body"):  # Only a lenient run's function may query.
        for run in WorkflowStatus.objects.all():
            make_lenient(run)

    def have_all_stopped():
        for run in WorkflowStatus.objects.exclude(status__in=[Status.ENQUEUED, Status.PENDING]):
            seen.setdefault(runs[run.id], run.status)
        return len(seen) == len(cases)

    worker = BackgroundWorker(slots=4, poll_interval=0.05)
    worker.start()
    try:
        until(have_all_stopped)
    finally:
        worker.stop()
    assert seen == {case: get_expected_status(place, *case) for case in cases}


def test_a_step_that_fails_while_the_workflow_handles_a_database_outage_gets_no_extra_retries():
    calls = []

    @step
    def reserve():
        calls.append("reserve")
        try:
            raise_sqlstate("53100")
        except DatabaseError as error:
            raise StockError from error

    @step
    def apologize():
        calls.append("apologize")
        raise ValueError

    @workflow
    def buy():
        try:
            reserve()
        except StockError:
            apologize()

    run = buy.enqueue()
    drain()
    assert (run.status, calls) == (Status.ERROR, ["reserve"] * retry.MAX_LOSSES + ["apologize"])
