"""What happens to the workflows that a task has enqueued when that task is retried."""

import asyncio
import re
from datetime import timedelta

import pytest
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext

from django_durable import Status, control, now
from django_durable.exceptions import Fail, Snooze
from django_durable.health.invariants import violations
from django_durable.models import StreamEntry, WorkflowStatus
from django_durable.testing import advance, drain
from tests.support.commands import command
from tests.support.crashes import die, lose_connection
from tests.tasks.delivery import deliver, done

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
commits = pytest.mark.django_db(transaction=True)

ENQUEUES = {
    "enqueue": lambda items: [deliver.enqueue(item).id for item in items],
    "enqueue_many": lambda items: [run.id for run in deliver.enqueue_many(((item,), {}) for item in items)],
    "start": lambda items: [deliver.start(item).id for item in items],
    "atomic": transaction.atomic(lambda items: [deliver.enqueue(item).id for item in items]),
}


@pytest.fixture(autouse=True)
def _clear():
    done.clear()


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import jobs

    return jobs


def fail_before(last, attempt):
    if attempt < last:
        raise ConnectionError


def finish(run):
    advance(3600, replay=False)
    assert violations("default") == []
    return run.result(timeout=0)


@pytest.mark.parametrize("how", [*ENQUEUES, "aenqueue"])
@pytest.mark.parametrize(
    ("attempts", "expected"),
    [(["abc", "de"], "abcde"), (["abc", "", "edcba"], "abcde"), (["aab", "baaa"], "aaab")],
)
def test_workflows_enqueued_across_the_attempts_of_a_task_each_run_once(
    enqueue_task, how, attempts, expected
):
    def body(attempt):
        ids = ENQUEUES[how](attempts[attempt - 1])
        fail_before(len(attempts), attempt)
        return ids

    async def async_body(attempt):
        runs = await asyncio.gather(*map(deliver.aenqueue, attempts[attempt - 1]))
        fail_before(len(attempts), attempt)
        return [run.id for run in runs]

    ids = finish(enqueue_task(async_body if how == "aenqueue" else body))
    assert sorted(done) == list(expected)
    assert "".join(control.handle(each).result() for each in ids) == attempts[-1]


def raises(error):
    def disturb():
        raise error

    return disturb


@commits
@pytest.mark.parametrize(
    "disturb",
    [die, lose_connection, raises(Snooze(60)), raises(Fail())],
    ids=["crash", "outage", "snooze", "manual retry"],
)
def test_a_task_that_starts_again_without_using_an_attempt_repeats_no_workflow(enqueue_task, disturb):
    disturbances = [disturb]

    def body(attempt):
        deliver.enqueue("a")
        if disturbances:
            disturbances.pop()()

    run = enqueue_task(body)
    drain(replay=False)
    if run.status == Status.FAILED:
        run.retry()
    finish(run)
    assert done == ["a"]


def test_enqueue_many_inserts_its_runs_in_one_statement(enqueue_task):
    enqueue_task(lambda attempt: ENQUEUES["enqueue_many"](range(50)))
    with CaptureQueriesContext(connection) as queries:
        drain(most=100, replay=False)
    inserts = [each for each in queries if re.search("INTO durable_workflow_status|insert_runs", each["sql"])]
    assert (len(done), len(inserts)) == (50, 1)


def test_the_ids_outlast_a_new_secret_key_and_their_salt_is_encrypted_and_not_shown(
    enqueue_task, settings, admin_client
):
    settings.DURABLE = {"SERIALIZER": "tests.releases.stored_encrypted.encrypted"}
    run = enqueue_task(lambda attempt: [deliver.enqueue("a").id, fail_before(2, attempt)])
    drain(replay=False)
    salt = StreamEntry.objects.get()
    assert salt.serialization == "stored"
    page = admin_client.get(f"/admin/durable/workflowstatus/{run.id}/change/").text
    assert salt.key.strip() not in page + command("show", run.id)
    settings.SECRET_KEY = "another key"
    finish(run)
    assert done == ["a"]


@pytest.mark.parametrize("how", ["enqueue", "enqueue_many"])
@pytest.mark.parametrize("again", [lambda run: run.rewind(1), lambda run: run.fork()], ids=["rewind", "fork"])
def test_a_rewind_and_a_fork_repeat_the_workflows(enqueue_task, how, again):
    run = enqueue_task(lambda attempt: ENQUEUES[how]("a"))
    drain(replay=False)
    again(run)
    drain(replay=False)
    assert done == ["a", "a"]


@pytest.mark.parametrize("how", ENQUEUES)
def test_a_cancel_with_cascade_reaches_the_workflows(enqueue_task, how):
    def body(attempt):
        ENQUEUES[how]("a")
        control.pause_workflows(deliver.name)
        raise ConnectionError

    run = enqueue_task(body)
    drain()
    run.cancel(cascade=True)
    assert [each.status for each in WorkflowStatus.objects.all()] == [Status.CANCELLED] * 2


@pytest.mark.parametrize(
    ("options", "times"),
    [
        ({"id": "chosen"}, 1),
        ({"on_conflict": "reject"}, 1),
        ({"deduplication_id": "d"}, 1),
        ({"deduplication_id": "d", "on_duplicate": "follow"}, 2),
        ({"deduplication_id": "d", "on_duplicate": "replace"}, 2),
    ],
    ids=str,
)
def test_a_retry_repeats_only_the_enqueues_that_follow_or_replace(enqueue_task, options, times):
    finish(enqueue_task(lambda attempt: [deliver.using(**options).enqueue("a").id, fail_before(2, attempt)]))
    assert done == ["a"] * times


def test_a_retry_repeats_tasks_and_calls_with_other_arguments(enqueue_task):
    from tests.tasks.scripts import echo

    finish(
        enqueue_task(lambda attempt: [echo.enqueue(1).id, deliver.enqueue(now()).id, fail_before(2, attempt)])
    )
    assert (control.counts(name=echo.module_path), len(done)) == ({Status.SUCCEEDED: 2}, 2)


def test_an_enqueue_after_one_that_was_rolled_back_is_not_repeated(enqueue_task):
    def body(attempt):
        with transaction.atomic():
            deliver.enqueue("rolled back")
            transaction.set_rollback(True)
        deliver.enqueue("a")
        fail_before(2, attempt)

    finish(enqueue_task(body))
    assert done == ["a"]


@pytest.mark.parametrize("how", ["enqueue", "enqueue_many", "debounce"])
@pytest.mark.parametrize("name", ["save", "save_async"])
def test_an_enqueue_inside_atomic_is_part_of_the_transaction(jobs, name, how):
    result = getattr(jobs, name).enqueue(how)
    drain()
    result.refresh()
    assert result.status == "SUCCESSFUL"
    (run,) = WorkflowStatus.objects.filter(name=deliver.name)
    assert "committed" in run.input


def test_unique_tasks_match_however_their_arguments_are_passed(jobs):
    first = jobs.bill.enqueue(7)
    same = [jobs.bill.enqueue(account=7), jobs.bill.enqueue(7, 1), jobs.bill.enqueue(times=1, account=7)]
    others = [jobs.bill.enqueue(8), jobs.bill.enqueue(7, 2), jobs.bill.enqueue(7, True)]
    assert {result.id for result in same} == {first.id}
    assert len({result.id for result in [first, *others]}) == 4
    drain()
    assert jobs.bill.enqueue(account=7).id != first.id


def test_a_unique_call_keeps_the_deduplication_id_that_earlier_releases_compute(jobs):
    result = jobs.bill.enqueue(account=7)
    runs = WorkflowStatus.objects.filter(pk=result.id)
    assert runs.get().deduplication_id == '["tests.tasks.jobs.bill", [], {"account": 7}]'
    runs.update(headers={"task": {"backend": "default", "run_after": None}})
    assert jobs.bill.enqueue(account=7).id == result.id


@pytest.mark.parametrize("is_many", [False, True])
def test_a_workflow_outlasts_the_timeout_of_the_task_that_has_enqueued_it(enqueue_task, is_many):
    from tests.tasks import scripts

    later = deliver.using(delay="3d")
    scripts.functions["remind"] = lambda attempt: (
        later.enqueue_many([(("reminder",), {})])[0].id if is_many else later.enqueue("reminder").id
    )
    scripts.call.using(timeout=60).enqueue("remind")
    advance(timedelta(days=4), replay=False)
    assert done == ["reminder"]
