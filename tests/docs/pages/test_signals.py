from __future__ import annotations

from unittest.mock import Mock

import pytest

from django_durable import workflow
from django_durable.models import WorkflowStatus
from django_durable.signals import process_started, process_stopping, transition
from django_durable.testing import drain


@pytest.fixture
def page(load_page):
    page = load_page("guides/signals.md", models=Mock(), search=Mock())
    yield page
    transition.disconnect(page.record_failure, sender=WorkflowStatus)
    process_started.disconnect(page.connect_to_search)
    process_stopping.disconnect(page.disconnect_from_search)


@pytest.fixture
def divide():
    @workflow(name="shop.divide")
    def divide(by):
        return 1 / by

    return divide


def test_the_example_receiver_creates_an_incident_only_for_failed_runs(page, divide):
    divide.enqueue(1)
    failed = divide.enqueue(0)
    drain()
    page.Incident.objects.create.assert_called_once_with(run_id=failed.id, workflow="shop.divide")


def test_the_transition_signal_reports_the_verb_and_status_of_cancelled_and_finished_runs(
    db, divide, request
):
    heard = []

    def listen(run, verb, **kwargs):
        heard.append((verb, run.status))

    transition.connect(listen, sender=WorkflowStatus)
    request.addfinalizer(lambda: transition.disconnect(listen, sender=WorkflowStatus))
    divide.enqueue(1).cancel()
    divide.enqueue(1)
    divide.enqueue(0)
    drain()
    assert heard == [("cancel", "CANCELLED"), ("settle", "SUCCESS"), ("settle", "ERROR")]
