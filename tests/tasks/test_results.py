"""A task's result can be found by its id as a UUID, and stored in a cache."""

import pickle
from uuid import UUID

import pytest
from asgiref.sync import async_to_sync

pytestmark = pytest.mark.django_db


@pytest.fixture
def remind(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import typed_jobs

    return typed_jobs.remind


@pytest.mark.parametrize("backend", ["DurableBackend", "backend.DummyBackend"])
def test_a_result_is_found_by_its_id_as_a_uuid(remind, settings, backend):
    settings.TASKS = {"default": {"BACKEND": f"django_durable.tasks.{backend}"}}
    result_id = remind.enqueue().id
    assert remind.get_result(UUID(result_id)).id == result_id
    assert async_to_sync(remind.aget_result)(UUID(result_id)).id == result_id


def test_a_result_can_be_pickled_although_its_task_has_lambdas_as_options(remind):
    result = remind.using(priority=5, max_attempts=3).enqueue()
    copy = pickle.loads(pickle.dumps(result))
    assert copy == result
    assert (copy.task.priority, copy.task.max_attempts, copy.task.backoff) == (5, 3, remind.backoff)
    assert pickle.loads(pickle.dumps(remind.get_result(result.id))).task.priority == 5
