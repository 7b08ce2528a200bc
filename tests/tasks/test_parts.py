"""A task that waits for a task that it has enqueued keeps its thread, so that it enqueues that task once."""

from __future__ import annotations

import asyncio
from datetime import timedelta

import pytest
from django.db import connection, transaction
from django.utils import timezone

from django_durable import Status, aretrieve, control, gather, retrieve, wait_first
from django_durable.exceptions import DurableError
from django_durable.models import Queue, WorkflowStatus
from django_durable.testing import drain, shift
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.crashes import DieOnce
from tests.support.waiting import LONGEST, until

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")
pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def part(enqueue_task):
    from tests.tasks.scripts import echo

    return echo


@pytest.fixture
def tomorrow(part):
    return part.using(run_after=timezone.now() + timedelta(days=1))


@pytest.fixture
def start_worker():
    workers = []

    def start_worker(slots=1, **options):
        workers.append(BackgroundWorker(slots=slots, poll_interval=0.05, no_scheduler=True, **options))
        workers[-1].start()
        return workers[-1]

    yield start_worker
    for worker in workers:
        worker.stop()


@pytest.fixture(params=["drain", "worker"])
def execute(request, start_worker):
    return (lambda: drain(most=50)) if request.param == "drain" else start_worker


def count_parts():
    return WorkflowStatus.objects.filter(name__endswith="echo").count()


def list_warnings(caplog):
    return [each.getMessage() for each in caplog.records if vars(each).get("event") == "enqueues_again"]


def one_by_one(part):
    return [retrieve(part.enqueue(name).id).result() for name in "ab"]


def together(part):
    return gather(*[result.id for result in part.enqueue_many(((name,), {}) for name in "ab")])


def first_of_one(part):
    return [wait_first(part.enqueue(name).id).result() for name in "ab"]


def after_a_transaction(part):
    with transaction.atomic():
        ids = [part.enqueue(name).id for name in "ab"]
    return gather(*ids)


@pytest.mark.parametrize("wait", [one_by_one, together, first_of_one, after_a_transaction])
def test_each_part_is_executed_once(enqueue_task, part, execute, wait, caplog):
    run = enqueue_task(lambda attempt: wait(part))
    execute()
    assert (run.result(LONGEST), count_parts(), list_warnings(caplog)) == (["a", "b"], 2, [])


def test_each_part_of_an_async_task_is_executed_once(enqueue_task, part, execute):
    async def whole(attempt):
        runs = [await aretrieve((await part.aenqueue(name)).id) for name in "abc"]
        return [await runs[0].aresult(), *await asyncio.gather(*[run.aresult() for run in runs[1:]])]

    run = enqueue_task(whole)
    execute()
    assert (run.result(LONGEST), count_parts()) == (["a", "b", "c"], 3)


def test_a_task_that_starts_again_does_not_take_one_result_for_another(enqueue_task, part):
    results, die_once = {}, DieOnce()

    def whole(attempt):
        for name in [each for each in "ab" if each not in results]:
            results[name] = retrieve(part.enqueue(name).id).result()
            die_once()

    die_once.then_run(enqueue_task(whole))
    assert results == {"a": "a", "b": "b"}


@pytest.mark.parametrize("is_ready", [False, True])
def test_after_a_retry_each_part_has_its_own_result_and_timeout(enqueue_task, part, start_worker, is_ready):
    results = {}

    def whole(attempt):
        for name in [each for each in "abc" if each not in results]:
            id = part.enqueue(name).id
            if is_ready:  # The task doesn't have to wait for this part.
                until(WorkflowStatus.objects.filter(pk=id, status=Status.SUCCESS).exists)
            results[name] = retrieve(id).result(timeout=60)
            if name == "a":
                raise SystemExit

    run = enqueue_task(whole)
    worker = start_worker(slots=2)
    until(lambda: run.status == Status.ERROR)
    worker.stop()
    shift(3600)
    run.retry()
    start_worker(slots=2)
    run.result(LONGEST)
    assert results == {"a": "a", "b": "b", "c": "c"}


def test_a_part_with_an_id_lets_the_task_be_suspended(enqueue_task, tomorrow, start_worker, caplog):
    run = enqueue_task(lambda attempt: retrieve(tomorrow.using(id="part").enqueue("a").id).result())
    start_worker()
    until(lambda: run.status == Status.WAITING)
    assert list_warnings(caplog) == []


@pytest.mark.parametrize("obstacle", ["limit", "lock", "pause", "stop", "max_tasks", "drain"])
def test_a_task_that_cannot_stay_is_suspended_with_advice(
    enqueue_task, tomorrow, start_worker, caplog, obstacle
):
    def whole(attempt):
        waiting = retrieve(tomorrow.enqueue("a").id)
        if obstacle == "lock":
            connection.cursor().execute("SELECT pg_advisory_lock(7)")
        waiting.result()

    if obstacle == "limit":
        Queue.objects.set("default", worker_concurrency=1)
    run = enqueue_task(whole)
    if obstacle == "drain":
        drain()
    else:
        worker = start_worker(**({"max_tasks": 1} if obstacle == "max_tasks" else {}))
        until(count_parts)
    if obstacle == "pause":
        control.pause_workflows(run.record.name)
    elif obstacle == "stop":
        worker.stop()
    until(lambda: run.status == Status.WAITING)
    (warning,) = list_warnings(caplog)
    assert "workflow" in warning


def test_a_waiting_task_lends_its_slot_and_can_be_cancelled(enqueue_task, part, tomorrow, start_worker):
    run = enqueue_task(lambda attempt: retrieve(tomorrow.enqueue("a").id).result())
    start_worker()
    until(count_parts)
    assert retrieve(part.enqueue("other").id).result(LONGEST) == "other"
    assert run.status == Status.PENDING
    run.cancel()
    until(lambda: run.record.executor_id is None)


def test_a_task_with_at_most_once_still_may_not_wait(enqueue_as, part, caplog):
    run = enqueue_as("once", lambda context: one_by_one(part))
    drain()
    with pytest.raises(DurableError, match="at_most_once"):
        run.result()
    assert (count_parts(), list_warnings(caplog)) == (1, [])
