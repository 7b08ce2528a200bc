"""The refusal of an async step in a sync task shows a repair that executes the step."""

import pytest
from django.test import override_settings

from django_durable import retrieve, step
from django_durable.tasks import task
from django_durable.testing import drain

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}


@step
async def fetch():
    return "fetched"


with override_settings(TASKS=TASKS):

    @task
    def report(is_repaired):
        return fetch.call() if is_repaired else fetch()


@pytest.mark.django_db
def test_the_repair_awaits_the_step(settings):
    settings.TASKS = TASKS
    refused, repaired = (retrieve(report.enqueue(each).id) for each in (False, True))
    drain()
    assert "write fetch.call() instead" in refused.record.error
    assert repaired.result(timeout=0) == "fetched"
