"""Versions of Django's test backends that accept and ignore the options of DurableTask."""

from __future__ import annotations

from django_durable.tasks import contract
from django_durable.tasks.durable_task import DurableTask


class ImmediateBackend(contract.ImmediateBackend):
    """Runs a task at once, where it is enqueued."""

    task_class = DurableTask


class DummyBackend(contract.DummyBackend):
    """Runs nothing, and keeps in `results` what was enqueued."""

    task_class = DurableTask
