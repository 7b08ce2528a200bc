"""The search of the list finds a run by an id or its beginning, by its keys and by its attributes."""

from __future__ import annotations

import pytest

from django_durable import Status
from tests.admin.runs import run_in
from tests.factories import QueueFactory

pytestmark = pytest.mark.django_db

LIST = "/admin/durable/workflowstatus/"


@pytest.fixture
def _runs():
    QueueFactory(name="mail")
    run_in(Status.ENQUEUED, id="0199aa-1", queue="mail", deduplication_id="order-1")
    run_in(id="0199ab-2", partition_key="acme", attributes={"order": 4711, "customer": {"id": "7"}})
    run_in(id="0199ab-3", limit_key="acme", attributes={"order": "4712"})
    run_in(id="a=b", limit_key="stripe")


@pytest.mark.usefixtures("_runs")
@pytest.mark.parametrize(
    ("term", "found"),
    [
        ("0199aa-1", ["0199aa-1"]),
        ("0199a", ["0199aa-1", "0199ab-2", "0199ab-3"]),
        ("0199ab", ["0199ab-2", "0199ab-3"]),
        ("id:0199ab", ["0199ab-2", "0199ab-3"]),
        ("id:a=b", ["a=b"]),
        ("exact:0199ab", []),
        ("id:", []),
        ("prefix:", []),
        (" ", []),
        ("order-1", ["0199aa-1"]),
        ("acme", ["0199ab-2"]),
        ("limit:acme", ["0199ab-3"]),
        ("stripe", ["a=b"]),
        ("order=4711", ["0199ab-2"]),
        ("order=4712", ["0199ab-3"]),
        ("customer.id=7", ["0199ab-2"]),
        ("order=4713", []),
        ("a=b", ["a=b"]),
        ("0199%", []),
        ("_199aa-1", []),
        ("=", []),
    ],
)
def test_the_search_finds_runs_by_id_prefix_key_or_attribute(admin_client, term, found):
    runs = admin_client.get(LIST, {"q": term}).context["cl"].result_list
    assert sorted(run.pk for run in runs) == found
