"""A backend for `django.tasks`.

Enable it with TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}.
"""

from django_durable.exceptions import SoftTimeout
from django_durable.tasks.backend import DummyBackend, DurableBackend, ImmediateBackend
from django_durable.tasks.declaration import DurableTask, task
lazy from django_durable.tasks.attempts import Retry, TaskContext

__all__ = [
    "DummyBackend",
    "DurableBackend",
    "DurableTask",
    "ImmediateBackend",
    "Retry",
    "SoftTimeout",
    "TaskContext",
    "task",
]
