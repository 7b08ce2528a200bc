"""A project with a queue for each customer has all of them checked, listed and searched."""

from io import StringIO

import pytest
from django.core.management import call_command

from django_durable import control, health
from django_durable.models import Queue
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db, pytest.mark.slow]


def test_the_last_of_over_a_thousand_queues_is_not_overlooked():
    Queue.objects.bulk_create(Queue(name=f"customer-{number}") for number in range(1001))
    Queue.objects.set("videos")
    ExecutorFactory(queues=["default"])
    run = echo.using(queue="videos", deduplication_id="intro").enqueue(1)

    assert "videos" in str(health.problems())
    call_command("durable_queues", "list", stdout=(output := StringIO()))
    assert "videos" in output.getvalue()
    assert control.queues()[-1].waiting == 1
    assert [each.id for each in control.list_workflows(search="key:intro")] == [run.id]
