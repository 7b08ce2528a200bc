from inspect import iscoroutinefunction
from uuid import uuid4

import pytest

from django_durable import retrieve
from django_durable.declarations.registry import workflows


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


@pytest.fixture
def interrupted(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import interrupted

    workflows.add(interrupted.report.declaration)  # Each test forgets what it has imported.
    yield interrupted
    interrupted.functions.clear()


@pytest.fixture
def enqueue_as(interrupted):
    """Return a function that enqueues the named task of `interrupted.py`, which calls the given function."""

    def enqueue_as(task_name, function):
        name = uuid4().hex
        interrupted.functions[name] = function
        task = getattr(interrupted, f"a{task_name}" if iscoroutinefunction(function) else task_name)
        return retrieve(task.enqueue(name).id)

    return enqueue_as
