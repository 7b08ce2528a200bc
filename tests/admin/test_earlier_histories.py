"""The page of a run shows the histories that earlier releases recorded."""

import re
from unittest.mock import patch

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command
from django.urls import reverse
from django.utils.html import strip_tags

from django_durable.models import WorkflowStatus
from django_durable.schedules.declare import declared
from tests.releases.dumps import DUMPS, choose_dumps, restored
from tests.releases.stored_schedules import declare

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.fixture
def pages(dump, client, django_db_blocker):
    """The page of each stored run, by its id."""
    with django_db_blocker.unblock(), patch.dict(declared), restored(dump):
        declare()
        call_command("migrate", verbosity=0)
        client.force_login(User.objects.create_superuser("ann"))
        ids = WorkflowStatus.objects.values_list("pk", flat=True)
        yield {id: client.get(reverse("admin:durable_workflowstatus_change", args=[id])) for id in ids}


@pytest.mark.parametrize("dump", choose_dumps("0.1.0"))
def test_pages_of_runs_from_earlier_releases_show_readable_steps_instead_of_internal_records(dump, pages):
    for id, page in pages.items():
        text = strip_tags(page.text)
        assert not re.search(r"\b1[78]\d{8}\b|durable\.(sleep|re|enqueue)|workflow &#x27;&#x27;", text), id
    rows = {id: page.context["durable"]["steps"].rows for id, page in pages.items()}
    child, slept = (row for row in rows["time"] if row.number in (8, 9, 10))
    assert (child.kind, child.last_number, slept.title) == ("child", 9, "Sleep")
    assert slept.is_in_progress or slept.duration == "1 h"
    titles = [rows[id][-1].title for id in ("message", "timeout", "event")]
    assert titles == ["Wait for message", "Wait for message", "Wait for event"]
    (problem,) = pages["retry"].context["durable"]["problems"]
    assert problem.failure.type == "ConnectionError"
    assert (
        problem.title
        == (  # Before 0.3.0, a failed attempt was recorded without the name of its step.
            "Step 10 failed (attempt 1)" if dump in DUMPS[:2] else "Step later failed (attempt 1 of 2)"
        )
    )
