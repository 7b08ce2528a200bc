"""A task's enqueue_many() has the effect of a loop, but stores all of its calls or none."""

from datetime import timedelta
from decimal import Decimal

import pytest
from asgiref.sync import async_to_sync
from django.contrib.auth.models import Group
from django.db import IntegrityError, transaction
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.signals import task_enqueued
from django.utils import timezone, translation

from django_durable import agather, asleep, control, gather, retrieve, sleep, step, workflow
from django_durable.exceptions import (
    Deduplicated,
    InvalidIdentifier,
    InvalidOption,
    NotSerializable,
    PayloadTooLarge,
)
from django_durable.models import Queue, WorkflowStatus
from django_durable.testing import advance, assert_enqueued, drain, eager

pytestmark = pytest.mark.django_db

BACKEND = "django_durable.tasks.DurableBackend"
OF_DJANGO = "django.tasks.backends.dummy.DummyBackend"
COLUMNS = [
    "name",
    "queue",
    "priority",
    "status",
    "input",
    "limit_key",
    "partition_key",
    "max_attempts",
    "attributes",
    "headers",
]


@pytest.fixture
def jobs(settings):
    others = {
        "immediate": {"BACKEND": "django_durable.tasks.ImmediateBackend"},
        "dummy": {"BACKEND": "django_durable.tasks.DummyBackend"},
        "django": {"BACKEND": OF_DJANGO},
    }
    settings.TASKS = {"default": {"BACKEND": BACKEND, "QUEUES": []}, **others}
    from tests.testapp import jobs

    return jobs


@pytest.fixture
def announced():
    ids = []
    task_enqueued.connect(receiver := lambda task_result, **_: ids.append(task_result.id))
    yield ids
    task_enqueued.disconnect(receiver)


def calls(*numbers):
    return [((number,), {}) for number in numbers]


def echo(value, group=None):
    return value


def declare(monkeypatch, **options):
    from django_durable.tasks import task

    monkeypatch.setitem(globals(), "echo", task(**options)(echo))
    return globals()["echo"]


def test_many_calls_take_few_statements_and_give_their_results_in_order(
    jobs, announced, django_assert_max_num_queries
):
    jobs.add.enqueue(0)  # This creates the queue.
    with django_assert_max_num_queries(8):
        results = jobs.add.enqueue_many(((number,), {"other": 2}) for number in range(2500))
    assert [each.args for each in results] == [[number] for number in range(2500)]
    assert [each.id for each in results] == announced[1:]
    assert jobs.add.get_result(results[-1].id) == results[-1]
    assert jobs.add.enqueue_many([]) == []


@pytest.mark.parametrize(
    "options",
    [
        {},
        {
            "queue_name": "new",
            "priority": 7,
            "max_attempts": 3,
            "keep": timedelta(hours=1),
            "at_most_once": True,
        },
        {"limit_key": "value:{value}", "partition_key": "eu", "ordered": True},
        {"about": "group"},
        {"unique": True},
        {"unique": "{value}", "on_duplicate": "follow"},
    ],
    ids=lambda options: "-".join(options),
)
def test_the_runs_equal_those_of_a_loop(jobs, monkeypatch, options):
    groups = [Group.objects.create(name="first"), None, Group.objects.create(name="last")]
    pairs = [((Decimal(number),), {"group": group}) for number, group in enumerate(groups)]
    later = timezone.now() + timedelta(hours=1)
    task = declare(monkeypatch, **options).using(run_after=later, attributes={"batch": 7})

    def store(enqueue):
        with transaction.atomic(), translation.override("de"):
            rows = [WorkflowStatus.objects.values(*COLUMNS).get(pk=each.id) for each in enqueue()]
            assert Queue.objects.filter(name=task.queue_name).exists()
            transaction.set_rollback(True)
        return rows

    loop = store(lambda: [task.enqueue(*args, **kwargs) for args, kwargs in pairs])
    assert store(lambda: task.enqueue_many(pairs)) == loop


@pytest.mark.parametrize(
    ("options", "call", "error"),
    [
        ({}, 7, InvalidOption),
        ({}, ((), {"valeu": 1}), TypeError),
        ({}, ((object(),), {}), NotSerializable),
        ({}, (("x" * 3000,), {}), PayloadTooLarge),
        ({}, ((b"\xff",), {}), ValueError),
        ({"limit_key": "{value}"}, (("",), {}), InvalidIdentifier),
        ({"unique": True}, ((object(),), {}), NotSerializable),
        ({"unique": True, "on_duplicate": "reject"}, ((1,), {}), Deduplicated),
    ],
)
@pytest.mark.parametrize("in_workflow", [False, True])
def test_an_invalid_call_is_refused_with_its_position_and_nothing_is_stored(
    jobs, monkeypatch, settings, announced, options, call, error, in_workflow
):
    settings.DURABLE = {"MAX_PAYLOAD": 2000}
    task = declare(monkeypatch, **options)

    def enqueue():
        with pytest.raises(error, match=r"call 2\b"):
            task.enqueue_many([*calls(0, 1), call, *calls(3)])

    if in_workflow:
        workflow(name="parent")(enqueue).enqueue()
        drain(raise_errors=True)
    else:
        enqueue()
    assert (control.list_workflows(name=task.module_path), announced) == ([], [])


def test_the_calls_cannot_share_an_id(jobs):
    with pytest.raises(InvalidOption, match="share an id"):
        jobs.add.using(id="one").enqueue_many(calls(1, 2))


def test_a_duplicate_gets_the_existing_result(jobs, announced):
    first = jobs.remind.enqueue(1)
    two, one, two_again = jobs.remind.enqueue_many(calls(2, 1, 2))
    assert (one.id, two_again.id, announced) == (first.id, two.id, [first.id, two.id])


def test_each_call_gets_an_id_from_the_id_function(jobs, settings):
    ids = iter("abc")
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": {"id_function": lambda: next(ids)}}}
    assert [each.id for each in jobs.add.enqueue_many(calls(1, 2))] == ["a", "b"]


def test_async_code_can_enqueue_many(jobs):
    results = async_to_sync(jobs.add.aenqueue_many)(calls(1, 2))
    drain()
    assert [retrieve(each.id).result_now for each in results] == [2, 3]


@pytest.mark.parametrize("unique", [None, True])
@pytest.mark.parametrize("is_async", [False, True])
def test_a_workflow_starts_children_that_a_replay_does_not_start_again(jobs, is_async, unique):
    group = Group.objects.create(name="buyers")
    add = jobs.add.using(unique=unique)

    def fan_out():
        results = add.enqueue_many(calls(1, 2))
        sleep(3600)
        return gather(*results)

    async def afan_out():
        results = await add.aenqueue_many(calls(1, 2))
        await asleep(3600)
        return await agather(*results)

    run = workflow(name="fan_out")(afan_out if is_async else fan_out).using(about=group).enqueue()
    advance(7200, raise_errors=True)
    assert list(run.result_now) == [2, 3]
    assert len(control.list_workflows(parent=run, about=group)) == len(control.list_workflows()) - 1 == 2


def test_a_replay_gets_past_children_that_were_deleted(jobs):
    @workflow(name="fan_out")
    def fan_out():
        results = jobs.add.enqueue_many(calls(1, 2))
        sleep(3600)
        return [each.args for each in results]

    run = fan_out.enqueue()
    drain()
    control.delete(control.list_workflows(parent=run)[0].id)
    advance(7200, raise_errors=True)
    assert run.result_now == [[1], [2]]


@pytest.mark.parametrize("unique", [None, True])
@pytest.mark.parametrize("place", ["task", "transaction", "step"])
def test_a_task_or_a_step_enqueues_independent_runs(jobs, enqueue_task, place, unique):
    def enqueue(*_):
        return [each.id for each in jobs.add.using(unique=unique).enqueue_many(calls(1, 2))]

    wrap = {
        "task": lambda function: function,
        "transaction": transaction.atomic,
        "step": lambda function: step(name="hand_out")(function).call,
    }
    run = enqueue_task(wrap[place](enqueue))
    drain(raise_errors=True)
    assert [(retrieve(each).result_now, retrieve(each).record.parent_id) for each in run.result_now] == [
        (2, None),
        (3, None),
    ]


def test_the_test_helpers_see_each_call(jobs):
    with eager():
        assert [each.return_value for each in jobs.add.enqueue_many(calls(1, 2))] == [2, 3]
    jobs.add.enqueue_many(calls(5, 6))
    assert_enqueued(jobs.add, 6)


def test_the_immediate_backend_executes_each_call(jobs):
    results = async_to_sync(jobs.add.using(backend="immediate").aenqueue_many)(calls(1, Decimal(2)))
    assert [each.return_value for each in results] == [2, Decimal(3)]


@pytest.mark.parametrize(("backend", "invalid"), [("dummy", object()), ("django", Decimal(1))])
@pytest.mark.parametrize("is_declared", [False, True])
def test_another_backend_gets_all_calls_or_none(jobs, monkeypatch, backend, invalid, is_declared):
    task = declare(monkeypatch, backend=backend) if is_declared else jobs.add.using(backend=backend)
    for call in [((invalid,), {}), ((), {"unknown": 1})]:
        with pytest.raises(TypeError, match=r"call 2\b"):
            task.enqueue_many([*calls(0, 1), call])
    assert task.get_backend().results == []
    assert task.enqueue_many(calls(1, 2)) == task.get_backend().results
    assert [each.args for each in task.get_backend().results] == [[1], [2]]


class TableBackend(BaseTaskBackend):
    def enqueue(self, task, args, kwargs):
        return Group.objects.create(name=args[0])


def test_another_backend_that_uses_the_database_keeps_no_call_if_one_fails(jobs, settings):
    settings.TASKS |= {"table": {"BACKEND": f"{__name__}.TableBackend"}}
    with pytest.raises(IntegrityError, match=r"call 2\b"):
        jobs.add.using(backend="table").enqueue_many(calls(0, 1, 1))
    assert not Group.objects.exists()
