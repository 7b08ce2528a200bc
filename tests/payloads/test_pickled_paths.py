"""A serializer that has always stored paths keeps recognizing a task's enqueues by their position."""

from __future__ import annotations

import pickle
from pathlib import Path
from uuid import uuid4

from django.test import override_settings

from django_durable import workflow
from django_durable.models import WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import advance

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}


class Pickled:
    tag = "pickled"

    def dumps(self, value, where):
        return pickle.dumps(value).hex()

    def loads(self, text):
        return pickle.loads(bytes.fromhex(text))


pickled = Pickled()


@workflow
def convert(file):
    pass


with override_settings(TASKS=TASKS):

    @task(max_attempts=2)
    def upload():
        convert.enqueue(Path(str(uuid4())))
        raise ConnectionError


def test_a_retried_task_does_not_enqueue_again_with_another_temporary_path(db, settings):
    settings.TASKS = TASKS
    settings.DURABLE = {"SERIALIZER": f"{__name__}.pickled"}
    result = upload.enqueue()
    advance(60)

    assert len(upload.get_result(result.id).errors) == 2
    assert WorkflowStatus.objects.filter(name=convert.name).count() == 1
