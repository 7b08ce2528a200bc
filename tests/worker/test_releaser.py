"""How a worker frees the place of a run that was ended from outside."""

from __future__ import annotations

import pytest

from django_durable.models import WorkflowStatus
from django_durable.worker.services.writer import Releaser
from tests.race import Side
from tests.testapp.workflows import echo
from tests.worker_jobs import claim_ready

pytestmark = pytest.mark.django_db(transaction=True)


def test_the_place_of_a_cancelled_run_whose_row_others_hold_is_freed_later():
    handle = echo.enqueue()
    (run,) = claim_ready(1)
    handle.cancel()
    releaser, other = Releaser("default"), Side()
    try:
        other.begin()
        other.do(WorkflowStatus.objects.select_for_update().get, pk=run.id)
        releaser.free_place(run)
        assert releaser.tick() <= 0.5
        assert releaser.backlog == 1
        other.rollback()
        releaser.tick()
    finally:
        other.close()
    assert releaser.backlog == 0
    assert WorkflowStatus.objects.get(pk=run.id).claim_seq is None
