"""The time for which a run has waited for other code doesn't count as work."""

import re
from datetime import timedelta

import pytest
from django.db.models import F

from django_durable import Status, control
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.testing import drain
from django_durable.worker.maintenance.timers import enqueue_delayed
from tests.support.stopped_runs import refuse_step

pytestmark = pytest.mark.django_db

STOPPED_FOR = timedelta(minutes=6)


@pytest.mark.parametrize("status", [Status.DELAYED, Status.WAITING, Status.SUCCESS])
def test_a_stopped_run_is_waiting_and_not_working(admin_client, status):
    run, _attempts, repair = refuse_step()
    WorkflowStatus.objects.update(created_at=F("created_at") - STOPPED_FOR)
    StepOutput.objects.update(**{name: F(name) - STOPPED_FOR for name in ("started_at", "completed_at")})
    if status == Status.WAITING:
        control.set_delay(run, delay=0)
        enqueue_delayed("default")
    elif status == Status.SUCCESS:
        repair()
        control.set_delay(run, delay=0)
        drain()
    assert run.status == status
    page = admin_client.get(f"/admin/durable/workflowstatus/{run.id}/change/").text
    times = dict(re.findall(r">(Working|Waiting)</dt>\s*<dd>([^<]*)", page))
    assert ("min" in times["Working"], times["Waiting"][:5]) == (False, "6 min")
