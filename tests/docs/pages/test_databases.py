"""The commands of this page run against a real second database in `test_command_blocks.py`."""

import pytest
from django.contrib.auth.models import User

from django_durable import step, workflow
from django_durable.models import WorkflowStatus
from django_durable.testing import drain

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    return load_page("integrating/databases.md")


def test_the_replica_router_uses_the_primary_in_jobs_and_for_runs(page, settings):
    @step
    def choose_database():
        return User.objects.all().db

    @workflow
    def job():
        return choose_database()

    settings.DATABASE_ROUTERS = ["shop.routers.ReplicaRouter"]
    run = job.enqueue()
    drain()
    assert run.result() == WorkflowStatus.objects.all().db == "default"
    assert User.objects.all().db == "replica"
