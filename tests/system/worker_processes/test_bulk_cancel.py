"""A bulk cancel in the admin, beside a worker that is claiming the same runs."""

import pytest
from django.db import connection

from django_durable import Status
from django_durable.models import WorkflowStatus
from tests.admin.forms import open_form, told
from tests.support.waiting import until
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

COUNT = 12_000  # more than a question counts, and many batches


def test_no_waiting_run_starts_while_a_cancel_is_under_way(admin_client, start):
    echo.enqueue_many([((number,), {}) for number in range(COUNT)])
    form = open_form(admin_client, f"/admin/durable/workflowstatus/ask/cancel/?name={echo.name}", "Cancel")
    runs, waiting = WorkflowStatus.objects.all(), []

    def note_waiting_runs(execute, sql, params, many, context):
        if not waiting and "status = 'CANCELLED'" in sql:  # The first batch is being cancelled.
            waiting.extend(runs.filter(status=Status.ENQUEUED).values_list("pk", flat=True))
        return execute(sql, params, many, context)

    start()
    until(runs.filter(status=Status.SUCCESS).exists)
    with connection.execute_wrapper(note_waiting_runs):
        assert told(form.submit(admin_client))[0].endswith("runs cancelled.")
    assert len(waiting) > 2000
    assert set(runs.filter(pk__in=waiting).values_list("status", "started_at")) == {(Status.CANCELLED, None)}
