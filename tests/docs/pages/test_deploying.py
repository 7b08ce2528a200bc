"""docs/production/deploying.md. Its files for process managers are tested in test_command_blocks.py."""

from datetime import timedelta

import pytest
from django.db.models.functions import Now

from django_durable.core.states import Status
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory, WorkflowFactory
from tests.support.commands import call_confirmed
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    return load_page("production/deploying.md")


def test_failures_are_kept_for_longer_than_successes(page, settings):
    settings.DURABLE = page.DURABLE
    echo.enqueue(7)
    drain()
    WorkflowFactory(status=Status.FAILED)
    for days, kept in ((6, {Status.SUCCEEDED, Status.FAILED}), (2, {Status.FAILED}), (23, set())):
        shift(timedelta(days=days))
        call_confirmed("durable_prune")
        assert {run.status for run in WorkflowStatus.objects.all()} == kept


def test_the_health_check_needs_a_worker_and_ignores_failed_runs(page, settings, client):
    settings.ROOT_URLCONF = page
    assert client.get("/health/queues").status_code == 503
    ExecutorFactory(is_worker=True)
    WorkflowFactory(status=Status.FAILED)
    assert client.get("/health/queues").status_code == 200


@pytest.mark.parametrize(("minutes", "status"), [(9, 200), (11, 503)])
def test_the_health_check_fails_once_a_run_is_late(page, settings, client, minutes, status):
    settings.ROOT_URLCONF = page
    echo.enqueue(7)
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(minutes=minutes))
    ExecutorFactory(is_worker=True)
    assert client.get("/health/queues").status_code == status
