from __future__ import annotations

from inspect import iscoroutinefunction
from uuid import uuid4

import pytest

from django_durable import retrieve


@pytest.fixture
def enqueue_task(settings):
    """Return a function that enqueues a task, whose attempts call the given function with their number."""
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import scripts

    def enqueue_task(function):
        name = uuid4().hex
        scripts.functions[name] = function
        task = scripts.acall if iscoroutinefunction(function) else scripts.call
        return retrieve(task.enqueue(name).id)

    yield enqueue_task
    scripts.functions.clear()
