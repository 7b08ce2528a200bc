"""Re-exports `django.tasks`, or its backport django-tasks on Django 5.2."""

# Everything that is imported here is exported.
# mypy: implicit-reexport
# ruff: noqa: F401

from __future__ import annotations

from importlib.util import find_spec
from typing import TYPE_CHECKING, Any, Generic, ParamSpec, TypeVar

if TYPE_CHECKING or find_spec("django.tasks"):
    from django.tasks import task_backends
    from django.tasks.backends.base import BaseTaskBackend
    from django.tasks.backends.dummy import DummyBackend
    from django.tasks.backends.immediate import ImmediateBackend
    from django.tasks.base import Task, TaskContext, TaskError, TaskResult, TaskResultStatus
    from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
    from django.tasks.signals import (
        log_task_enqueued,
        log_task_finished,
        log_task_started,
        task_enqueued,
        task_finished,
        task_started,
    )
    from django.tasks.signals import logger as task_logger
    from django.utils.json import normalize_json
elif not find_spec("django_tasks"):
    raise ModuleNotFoundError(
        "django.tasks requires Django 6.0 or later. Install its backport: pip install django-tasks",
        # Celery imports the module `tasks` of every installed app, and skips it only if it has this name.
        name="django_durable.tasks",
    )
else:
    from django_tasks import task_backends
    from django_tasks.backends.base import BaseTaskBackend
    from django_tasks.backends.dummy import DummyBackend
    from django_tasks.backends.immediate import ImmediateBackend
    from django_tasks.base import Task, TaskContext, TaskError, TaskResult, TaskResultStatus
    from django_tasks.exceptions import InvalidTaskError as InvalidTask
    from django_tasks.exceptions import TaskResultDoesNotExist
    from django_tasks.signals import (
        log_task_enqueued,
        log_task_finished,
        log_task_started,
        task_enqueued,
        task_finished,
        task_started,
    )
    from django_tasks.signals import logger as task_logger
    from django_tasks.utils import normalize_json

P = ParamSpec("P")
R = TypeVar("R")

# Django's Task is generic only in the stubs for type checkers.
if TYPE_CHECKING:
    AnyTask = Task[..., Any]
    AnyTaskContext = TaskContext[..., Any]

    class GenericTask(Task[P, R]): ...

else:
    AnyTask = Task
    AnyTaskContext = TaskContext

    class GenericTask(Task, Generic[P, R]): ...
