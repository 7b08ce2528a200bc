"""The names that the admin shows for statuses work in querysets and in the admin's URLs."""

import pytest

from django_durable import Status
from django_durable.admin.runs.filters import STATUS_NAMES
from django_durable.exceptions import InvalidOption
from django_durable.models import WorkflowStatus
from tests.admin.runs import run_in

pytestmark = pytest.mark.django_db

LIST = "/admin/durable/workflowstatus/"


def test_queryset_filters_accept_a_status_by_its_display_name_or_its_stored_value():
    failed, succeeded, queued = map(run_in, (Status.ERROR, Status.SUCCESS, Status.ENQUEUED))
    runs = WorkflowStatus.objects
    assert list(runs.filter(status="failed")) == list(runs.filter(status="ERROR")) == [failed]
    assert set(runs.filter(status__in=["Queued", Status.SUCCESS])) == {queued, succeeded}
    assert set(runs.exclude(status="succeeded")) == {failed, queued}
    assert not runs.filter(status="unknown")


@pytest.mark.parametrize("label", sorted(STATUS_NAMES.keys() - set(Status)))
def test_filtering_a_queryset_by_a_display_only_status_raises_invalid_option(label):
    for name in (label, str(STATUS_NAMES[label])):
        with pytest.raises(InvalidOption, match="not a stored status"):
            WorkflowStatus.objects.filter(status__in=["failed", name])


def test_the_list_can_be_filtered_by_every_displayed_status_name(admin_client):
    for value, name in STATUS_NAMES.items():
        response = admin_client.get(LIST, {"status": str(name).lower()}, follow=True)
        assert response.context["cl"].chosen.filters == {"status": value}


def test_filtering_by_status_name_keeps_the_other_filters(admin_client):
    failed = run_in(Status.ERROR, partition_key="acme")
    run_in(Status.ERROR)
    run_in(Status.SUCCESS, partition_key="acme")
    response = admin_client.get(LIST, {"status": "failed", "q": "partition:acme"}, follow=True)
    assert list(response.context["cl"].result_list) == [failed]
    assert "Retry" in dict(response.context["durable_commands"])
