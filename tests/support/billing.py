"""A fixture that declares the task `bill` again and again, as deploys with other options would."""

import sys

import pytest

from django_durable.declarations.registry import schedulable_tasks
from tests.support.declarations import undeclare


@pytest.fixture
def deploy(settings, monkeypatch):
    from django_durable.tasks import task

    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "QUEUES": []}}

    def bill(customer):
        pass

    def deploy(**options):
        undeclare(f"{__name__}.bill")
        declared = task(schedulable=True, **options)(bill)
        monkeypatch.setattr(sys.modules[__name__], "bill", declared, raising=False)
        return declared

    bill.__qualname__ = "bill"
    yield deploy
    schedulable_tasks.discard(f"{__name__}.bill")
