"""A claimed run that never started gets its timeout and app version reset."""

from datetime import UTC, datetime

import pytest

from django_durable import Options, enqueue_by_name
from django_durable.testing import drain
from tests.support.worker_jobs import claim_ready, release
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("deadline", [None, datetime(2200, 1, 1, tzinfo=UTC)])
def test_releasing_a_run_resets_its_deadline_and_version_only_if_it_never_started(settings, deadline):
    started, unstarted = (echo.using(timeout=60, deadline=deadline).enqueue(1) for _ in range(2))
    settings.DURABLE = {"APP_VERSION": "1"}
    runs = claim_ready(2)
    release(runs, unstarted=runs[1:])
    assert (started.record.deadline, started.record.app_version) == (runs[0].deadline, "1")
    assert (unstarted.record.deadline, unstarted.record.app_version) == (deadline, None)


def test_a_run_does_not_get_the_app_version_of_a_worker_that_lacks_its_workflow(settings):
    run = enqueue_by_name("not.deployed.yet", options=Options(timeout=60))
    settings.DURABLE = {"APP_VERSION": "1"}
    drain()
    assert (run.status, run.record.deadline, run.record.app_version) == ("DELAYED", None, None)
