"""The options that this backend adds to Django tasks: retries, timeouts and keys."""

from dataclasses import FrozenInstanceError, replace
from datetime import timedelta
from typing import Any
from unittest import mock
from uuid import UUID

import pytest
from django.tasks import task_backends
from django.tasks.exceptions import InvalidTask

from django_durable import sleep, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, shift

pytestmark = pytest.mark.django_db

BACKEND = "django_durable.tasks.DurableBackend"


@pytest.fixture(autouse=True)
def backend(settings: Any) -> None:
    settings.TASKS = {"default": {"BACKEND": BACKEND}}


@pytest.fixture
def jobs() -> Any:
    from tests.testapp import jobs

    jobs.calls.clear()
    return jobs


def test_each_enqueue_reads_the_current_settings_and_patched_options(jobs, settings):
    def store_attempts():
        return WorkflowStatus.objects.get(pk=jobs.add.enqueue(1).id).max_attempts

    assert store_attempts() == 1
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": {"max_attempts": 3}}}
    assert store_attempts() == 3
    with mock.patch.object(type(jobs.add), "max_attempts", mock.PropertyMock(return_value=8)):
        assert store_attempts() == 8


def test_enqueueing_a_task_takes_one_query(jobs, django_assert_num_queries):
    jobs.add.enqueue(1)
    with django_assert_num_queries(1):
        jobs.add.enqueue(2)


def test_key_templates_are_filled_from_the_task_arguments(jobs):
    run = WorkflowStatus.objects.get(pk=jobs.bill.enqueue(7).id)
    assert (run.limit_key, run.partition_key) == ("account:7", "eu")


def test_a_unique_task_is_deduplicated_until_it_finishes(jobs):
    first = jobs.bill.enqueue(7)
    assert jobs.bill.enqueue(7, region="us").id == first.id
    assert jobs.bill.enqueue(8).id != first.id
    drain()
    assert jobs.bill.enqueue(7).id != first.id


def test_different_tasks_with_the_same_deduplication_key_are_both_enqueued(jobs):
    assert jobs.bill.enqueue(7).id != jobs.remind.enqueue(7).id


def test_a_task_with_unique_true_is_deduplicated_only_if_all_its_arguments_are_equal(jobs):
    first = jobs.index.enqueue(["a", "b"])
    assert jobs.index.enqueue(["a", "b"]).id == first.id
    assert jobs.index.enqueue(["b", "a"]).id != first.id


def test_a_task_that_takes_longer_than_its_timeout_fails_with_a_warning(jobs, caplog):
    result = jobs.wait_too_long.enqueue()
    drain()
    shift(timedelta(hours=3))
    drain()
    result.refresh()
    assert result.status == "FAILED"
    assert [
        record.levelname for record in caplog.records if record.__dict__.get("workflow_id") == result.id
    ] == ["WARNING"]


def test_a_backoff_function_sets_the_retry_delays_of_a_task(jobs):
    result = jobs.fail.enqueue()
    drain()
    for hours in (1, 2):
        shift(timedelta(hours=hours, minutes=-1))
        assert drain() == 0
        shift(timedelta(minutes=2))
        assert drain() == 1
    result.refresh()
    assert (result.status, result.attempts, len(result.errors)) == ("FAILED", 3, 3)
    assert jobs.calls == [("LookupError", 1), ("LookupError", 2)]


def test_an_option_that_the_backend_does_not_support_raises_an_error_naming_the_backend(settings):
    settings.TASKS = {"default": {"BACKEND": "django.tasks.backends.immediate.ImmediateBackend"}}
    from django_durable.tasks import task

    with pytest.raises(TypeError, match=r"ImmediateBackend.*'max_attempts'.*TASKS.*DurableBackend"):
        task(max_attempts=3)(test_enqueueing_a_task_takes_one_query)


def test_backend_options_are_the_defaults_for_tasks(jobs, settings):
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": {"max_attempts": 4, "timeout": 60}}}
    plain = WorkflowStatus.objects.get(pk=jobs.add.enqueue(1).id)
    own = WorkflowStatus.objects.get(pk=jobs.succeed_at.enqueue(1).id)
    assert (plain.max_attempts, own.max_attempts) == (4, 3)
    assert plain.timeout == own.timeout == timedelta(seconds=60)


def test_a_replayed_workflow_does_not_enqueue_its_tasks_again(jobs):
    @workflow(name="tasks.start_two")
    def start_two() -> list[str]:
        started = [jobs.bill.enqueue(1).id, jobs.add.enqueue(1).id]
        sleep(timedelta(hours=1))
        return started

    run = start_two.enqueue()
    drain()
    shift(timedelta(hours=2))
    drain()
    children = WorkflowStatus.objects.exclude(pk=run.id)
    assert sorted(run.result()) == sorted(children.values_list("id", flat=True))


@pytest.mark.parametrize(
    ("options", "told"),
    [
        ({"limit_key": "{acount_id}"}, "'acount_id', which is not an argument"),
        ({"limit_key": "{"}, "is not a valid template"),
        ({"partition_key": 7}, "partition_key must be a string"),
        ({"max_attempts": 0}, "max_attempts must be an integer"),
        ({"timeout": "soon"}, "timeout: .soon. is not a duration"),
        ({"expires_in": -1}, "expires_in must"),
        ({"backoff": "often"}, "backoff"),
    ],
)
def test_the_task_decorator_rejects_invalid_options(jobs, options, told):
    with pytest.raises(InvalidTask, match=told):
        jobs.task(**options)(jobs.bill.func)


@pytest.mark.parametrize(
    ("options", "hint"), [({"max_atempts": 3}, "Did you mean 'max_attempts'?"), ({"x": 1}, "Known options: ")]
)
def test_the_system_check_reports_an_unknown_backend_option_with_a_hint(settings, options, hint):
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": options}}
    [problem] = task_backends["default"].check()
    assert (problem.id, problem.hint[: len(hint)]) == ("durable.E021", hint)


@pytest.mark.parametrize("value", [0, [3]])
def test_enqueue_names_the_backend_option_that_has_an_invalid_value(jobs, settings, value):
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": {"max_attempts": value}}}
    with pytest.raises(InvalidOption, match="max_attempts"):
        jobs.add.enqueue(1)


def test_setting_id_function_to_random_uuid_gives_tasks_uuid4_ids(jobs, settings):
    options = {"id_function": "django.contrib.postgres.functions.RandomUUID"}
    settings.TASKS = {"default": {"BACKEND": BACKEND, "OPTIONS": options}}
    assert UUID(jobs.add.enqueue(1).id).version == 4


def test_a_task_that_has_not_started_in_time_expires(jobs):
    late, patient = (jobs.add.using(expires_in=seconds).enqueue(1) for seconds in (60, 600))
    shift(timedelta(minutes=2))
    drain()
    assert [jobs.add.get_result(each.id).status for each in (late, patient)] == ["FAILED", "SUCCESSFUL"]


@pytest.mark.parametrize("name", ["DurableBackend", "ImmediateBackend", "DummyBackend"])
def test_a_queue_in_the_durable_setting_need_not_be_listed_in_the_tasks_setting(jobs, settings, name):
    settings.TASKS = {"default": {"BACKEND": f"django_durable.tasks.{name}"}}
    settings.DURABLE = {"QUEUES": {"mail": {"concurrency": 5}}}
    assert jobs.add.using(queue_name="mail").enqueue(1).task.queue_name == "mail"
    with pytest.raises(InvalidTask, match="reports"):
        jobs.add.using(queue_name="reports")


def test_a_patch_of_enqueue_does_not_affect_the_task_that_using_returns(jobs):
    with mock.patch("tests.testapp.jobs.add.enqueue") as enqueue:
        result = jobs.add.using(priority=1).enqueue(1)
    enqueue.assert_not_called()
    assert WorkflowStatus.objects.get().id == result.id


def test_the_methods_of_a_task_can_be_patched_but_its_options_cannot(jobs):
    with mock.patch("tests.testapp.jobs.add.enqueue") as enqueue:
        jobs.add.enqueue(1)
    enqueue.assert_called_once_with(1)
    assert not WorkflowStatus.objects.exists()
    assert jobs.add.enqueue(1).status == "READY"
    with pytest.raises(FrozenInstanceError):
        jobs.add.timeout = 5


def test_celery_style_calls_raise_errors_with_a_hint(jobs):
    with pytest.raises(TypeError, match=r"add\.call\(\)"):
        jobs.add(1)
    with pytest.raises(AttributeError, match=r"enqueue\(\)"):
        jobs.add.delay(1)
    with pytest.raises(TypeError, match="did you mean 'expires_in'"):
        jobs.add.using(expires=60)


def test_a_task_that_is_declared_with_an_id_is_refused(jobs, monkeypatch):
    jobs.add.using(id="one-call").enqueue(1)
    # Django's own decorator passes any option to the task's class.
    monkeypatch.setattr(jobs, "add", replace(jobs.add, id="report"))
    with pytest.raises(InvalidTask, match=r"using\(id"):
        jobs.add.enqueue(1)


@pytest.mark.parametrize(("name", "status"), [("ImmediateBackend", "FAILED"), ("DummyBackend", "READY")])
def test_a_backend_for_tests_accepts_retry_options_but_retries_nothing_and_stores_no_run(
    jobs, settings, name, status
):
    settings.TASKS = {"default": {"BACKEND": f"django_durable.tasks.{name}"}}
    assert jobs.succeed_at.enqueue(2).status == status
    assert not WorkflowStatus.objects.exists()
