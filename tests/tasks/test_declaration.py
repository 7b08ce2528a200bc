"""What this package's @task adds to Django's: typed arguments, names, direct calls and retries."""

from collections import OrderedDict
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from unittest import mock
from uuid import UUID

import pytest
from asgiref.sync import async_to_sync
from django.tasks.exceptions import InvalidTask
from django.utils import timezone

from django_durable import agather, arecv, control, enqueue_by_name, gather, recv, send, workflow
from django_durable.exceptions import (
    DuplicateDeclaration,
    NeedsWorkflow,
    NotSerializable,
    PayloadTooLarge,
)
from django_durable.models import WorkflowStatus
from django_durable.testing import assert_enqueued, drain, shift

pytestmark = pytest.mark.django_db

CART = UUID(int=7)
TYPED = {"cart": CART, "lines": [{CART: Decimal("1.10")}], "at": datetime(2030, 1, 1, tzinfo=UTC)}


def use_backend(settings, name):
    settings.TASKS = {"default": {"BACKEND": f"django_durable.tasks.{name}"}}


@pytest.fixture
def jobs(settings):
    use_backend(settings, "DurableBackend")
    from tests.tasks import typed_jobs

    typed_jobs.seen.clear()
    return typed_jobs


def finish(result):
    drain()
    result.refresh()
    return result


def get_delay(result):
    return (WorkflowStatus.objects.get(pk=result.id).delay_until - timezone.now()).total_seconds()


@pytest.mark.parametrize("name", ["echo", "echo_async"])
def test_arguments_and_results_keep_their_types(jobs, name):
    result = finish(getattr(jobs, name).enqueue(TYPED))
    assert jobs.seen == result.args == [result.return_value] == [TYPED]


def test_a_task_converts_ordered_dicts_and_bytes_to_json_types_as_django_does(jobs):
    result = finish(jobs.echo.enqueue(OrderedDict(pair=(1, CART), text=b"abc")))
    assert result.return_value == {"pair": [1, CART], "text": "abc"}


def test_a_task_declared_with_djangos_own_decorator_rejects_non_json_arguments(jobs):
    with pytest.raises(TypeError, match="Unsupported type"):
        jobs.echo_json.enqueue(CART)


@pytest.mark.parametrize("backend", ["DurableBackend", "ImmediateBackend", "DummyBackend"])
def test_all_backends_accept_and_reject_the_same_calls(jobs, settings, backend):
    use_backend(settings, backend)
    result = jobs.echo.enqueue(TYPED)
    assert result.args == [TYPED]
    if backend == "ImmediateBackend":
        assert result.return_value == TYPED
    with pytest.raises(NotSerializable, match=r"argument 1.*\['file'\]"):
        jobs.echo.enqueue({"file": object()})
    with pytest.raises(TypeError, match=r"typed_jobs\.echo.*missing a required argument"):
        jobs.echo.enqueue()


def test_enqueue_does_not_require_the_arguments_that_a_wrapping_decorator_supplies(jobs):
    assert finish(jobs.call_partner.enqueue(1)).return_value == ["client", 1]


def test_a_unique_task_is_deduplicated_by_arguments_that_are_not_json_types(jobs):
    first = jobs.once.enqueue(TYPED)
    assert jobs.once.enqueue(value=dict(reversed(TYPED.items()))).id == first.id
    assert len({first.id, jobs.once.enqueue(CART).id, jobs.once.enqueue(str(CART)).id}) == 3


@pytest.mark.parametrize("name", ["echo", "echo_json", "once"])
def test_oversized_or_circular_task_arguments_are_rejected(jobs, name):
    task, loop = getattr(jobs, name), []
    loop.append(loop)
    with pytest.raises(PayloadTooLarge):
        task.enqueue([["x" * 1000] * 10_000] * 200)
    with pytest.raises(NotSerializable, match="more than 8000000 values"):
        task.enqueue(range(10**10))
    with pytest.raises(NotSerializable, match="contains itself"):
        task.enqueue(loop)


def test_a_task_declared_with_none_for_queue_and_priority_uses_the_defaults(jobs):
    assert (jobs.greet.queue_name, jobs.greet.priority) == ("default", 0)


def test_a_task_with_an_explicit_name_enqueues_runs_under_that_name(jobs):
    result = jobs.greet.enqueue("Ada")
    assert assert_enqueued(jobs.greet, "Ada").name == "mail.greet"
    assert jobs.greet.get_result(finish(result).id).return_value == "Hello, Ada"


@pytest.mark.parametrize("name", ["old.module.greet", "tests.tasks.typed_jobs.greet"])
def test_a_task_executes_runs_enqueued_under_its_aliases(jobs, name):
    run = enqueue_by_name(name, "Ada")
    drain()
    assert run.result() == "Hello, Ada"


def test_a_name_already_used_by_a_task_cannot_be_declared_again(jobs):
    with pytest.raises(DuplicateDeclaration, match=r"mail\.greet"):
        jobs.task(aliases=["mail.greet"])(finish)
    with pytest.raises(DuplicateDeclaration, match=r"old\.module\.greet"):
        workflow(name="old.module.greet")(finish)


def test_a_directly_called_task_gets_a_task_context(jobs):
    count = jobs.count
    assert [count.call(), count.call(5), count.call(step=5), async_to_sync(count.acall)(5)] == [2, 6, 6, 6]
    assert not WorkflowStatus.objects.exists()


def test_a_directly_called_task_accepts_a_task_context_from_its_caller(jobs):
    context = mock.Mock(attempt=10)
    assert [jobs.count.call(context), jobs.count.call(context, 5), jobs.count.call(context=context)] == [
        11,
        15,
        11,
    ]


def test_a_workflow_gathers_the_results_of_tasks(jobs):
    @workflow(name="tasks.chord")
    def chord():
        return gather(*[jobs.echo.enqueue(value) for value in (1, CART)])

    run = chord.enqueue()
    drain()
    assert run.result() == [1, CART]


@pytest.mark.parametrize("is_async", [False, True], ids=["sync", "async"])
def test_a_workflow_still_replays_after_a_finished_task_that_it_enqueued_is_deleted(jobs, is_async):
    def body():
        result = jobs.echo.enqueue(CART)
        values = gather(result)
        return [result.id, result.args, *values, recv("go")]

    async def async_body():
        result = await jobs.echo.aenqueue(CART)
        values = await agather(result)
        return [result.id, result.args, *values, await arecv("go")]

    run = workflow(name="tasks.outlive")(async_body if is_async else body).enqueue()
    drain()
    task_id = WorkflowStatus.objects.get(parent=run.id).id
    control.delete(task_id)
    send(run, "done", "go")
    drain()
    assert run.result(timeout=0) == [task_id, [CART], CART, "done"]


def test_a_task_cannot_gather_other_tasks(jobs):
    assert finish(jobs.wait_for_another_task.enqueue()).errors[0].exception_class is NeedsWorkflow


def test_retry_delays_of_a_task_grow_from_interval_to_max_interval(jobs):
    result = jobs.fail_slowly.enqueue(CART)
    for delay in (100, 200, 300):
        drain()
        assert 0.85 * delay < get_delay(result) <= delay
        shift(delay)
    assert finish(result).status == "FAILED"
    assert jobs.seen == [(attempt, 4, attempt == 4, [CART]) for attempt in (1, 2, 3, 4)]


@pytest.mark.parametrize("in_step", [False, True])
@pytest.mark.parametrize(("after", "delay"), [(timedelta(hours=2), 7200), (None, 100)])
def test_raising_retry_uses_an_attempt_and_ignores_the_retry_on_option(jobs, after, delay, in_step):
    result = finish(jobs.ask_for_a_retry.enqueue(after, in_step))
    assert 0.85 * delay < get_delay(result) <= delay
    shift(delay)
    assert finish(result).status == "FAILED"
    assert [error.exception_class for error in result.errors] == [jobs.Retry] * 2


def test_a_backoff_function_gets_the_attempt_and_the_error_whatever_it_calls_them(jobs):
    result = jobs.back_off_like_a_step.enqueue()
    for delay in (100, 200):
        drain()
        assert 0.85 * delay < get_delay(result) <= delay
        shift(delay)
    assert finish(result).status == "FAILED"


def test_a_task_is_retried_after_the_default_delay_if_its_backoff_function_raises(jobs, caplog):
    result = jobs.fail_to_back_off.enqueue()
    drain()
    shift(1)
    assert [error.exception_class for error in finish(result).errors] == [ConnectionError] * 2
    assert "backoff raised ZeroDivisionError" in result.errors[0].traceback
    (record,) = [each for each in caplog.records if vars(each).get("event") == "backoff_failed"]
    assert record.levelname == "ERROR"
    assert "has to take (attempt, error)" in record.getMessage()


def test_a_retry_interval_cannot_exceed_the_max_interval_in_settings(jobs, settings):
    settings.TASKS = {"default": {**settings.TASKS["default"], "OPTIONS": {"max_interval": 60}}}
    with pytest.raises(InvalidTask, match="longer than max_interval"):
        jobs.task(interval=120)(finish)
