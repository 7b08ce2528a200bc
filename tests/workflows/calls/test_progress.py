"""progress() and cancelled() also work in a workflow function, outside any step."""

from __future__ import annotations

import pytest

from django_durable import cancelled, control, progress, step, workflow, workflow_id
from django_durable.testing import drain
from django_durable.workflows.runtime.context import running_workflow

pytestmark = pytest.mark.django_db


@step
def pack():
    pass


def test_progress_reported_after_a_cancel_does_not_overwrite_the_earlier_progress():
    @workflow(name="test.export")
    def export():
        run_id = workflow_id()
        progress("before")
        with running_workflow(None):  # as if another process did it
            control.cancel(run_id)
        progress("after")

    run = export.enqueue()
    drain()
    assert control.events(run.id) == {"progress": "before"}


def test_a_workflow_that_reports_progress_and_checks_for_a_cancel_can_be_replayed():
    @workflow(name="test.order")
    def order():
        pack()
        progress("half way")
        if not cancelled():
            pack()

    run = order.enqueue()
    drain()
    assert control.replay(run.id).fits
