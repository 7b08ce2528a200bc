"""A run is found under its aliases, and by its order's number at any age, with all that it has started."""

import html
import re
from io import StringIO

import pytest
from django.contrib.auth.models import Permission, User
from django.core.management import call_command
from django.db import connection

from django_durable import Status, control, step, workflow
from django_durable.admin.runs import filters
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, enqueued
from tests.admin.runs import altered, run_in

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

LIST = "/admin/durable/workflowstatus/"
NEWER_RUNS = """
INSERT INTO durable_workflow_status
    (id, name, status, queue, priority, attempt, max_attempts, claims, created_at, updated_at, completed_at,
     input, serialization, attributes, headers, awaited)
SELECT 'newer-' || translate(n::text, '0123456789', 'abcdefghij'),
    'other', 'SUCCESS', 'default', 0, 0, 1, 0, at, at, at, '[]', 'json',
    '{"plan": "free"}', '{}', false
FROM generate_series(1, 60) AS n, LATERAL (SELECT now() - n * interval '1 second' AS at) AS of_row
"""
SPELLINGS = [
    *("W-00045", " w-00045 ", "#W-00045", "# W-00045", '"W-00045"', "Order W-00045", "order #w-00045."),
    *("Order no. W-00045", "Order: W-00045", "order=301", " ORDER = 301 ", "Order 301", "order #301"),
    *("#301", "301", "number=w-00045", "ÄDA@example.com", "customer.email=äda@example.com"),
]


def find(client, **given):
    return sorted(run.pk for run in client.get(LIST, given).context["cl"].result_list)


def confirm(client, command, **given):
    client.post(client.get(f"{LIST}ask/{command}/", given).context["address"])


def hide_everything(value, **where):
    return "hidden"


class TestAliases:
    @pytest.fixture(autouse=True)
    def fulfil(self):
        renamed = workflow(name="shop.fulfil", aliases=["store.dispatch"])(lambda: None)
        renamed.using(id="new").enqueue()
        altered(renamed.using(id="old").enqueue().record, name="store.dispatch")
        run_in(Status.ENQUEUED, id="other")
        return renamed

    @pytest.mark.parametrize("name", ["shop.fulfil", "store.dispatch"])
    def test_either_name_selects_all_the_runs_of_a_workflow(self, admin_client, name):
        for given in ({"name": name}, {"q": name}, {"q": f"name:{name}"}, {"q": name[-5:].upper()}):
            assert find(admin_client, **given) == ["new", "old"], given
        assert sorted(run.id for run in control.list_workflows(name=name)) == ["new", "old"]
        assert [run.id for run in enqueued(name)] == ["new", "old"]

    def test_a_bulk_cancel_reaches_the_runs_under_an_alias(self, admin_client):
        confirm(admin_client, "cancel", name="shop.fulfil")
        assert find(admin_client, status="CANCELLED") == ["new", "old"]

    def test_the_overview_counts_the_failures_that_its_link_lists(self, admin_client):
        for name in ("shop.fulfil", "store.dispatch"):
            altered(run_in(Status.ERROR), name=name)
        ((address, count),) = re.findall(
            r'"Runs"><a href="(.*?)">(\d+)<', admin_client.get("/admin/durable/").text
        )
        assert admin_client.get(html.unescape(address)).context["cl"].result_count == int(count) == 2

    def test_the_command_reaches_the_runs_under_an_alias(self, admin_client):
        call_command("durable_runs", "cancel", "--name", "shop.fulfil", "--noinput", stdout=StringIO())
        assert find(admin_client, status="CANCELLED") == ["new", "old"]


@pytest.fixture
def family(monkeypatch):
    """The ids of an old order's runs: a child, a grandchild, an undo, and a failure handler with a child."""

    monkeypatch.setattr(filters, "MAX_SEARCHED", 50)

    @workflow(name="finding.deliver")
    def deliver():
        raise ConnectionError

    @workflow(name="finding.mail")
    def mail():
        deliver()

    @workflow(name="finding.apologize")
    def apologize(run):
        deliver.enqueue()

    release = step(name="finding.release")(lambda: None)
    reserve = step(name="finding.reserve", undo=release)(lambda: None)

    @workflow(name="finding.sell", on_failure=apologize)
    def sell():
        reserve()
        mail()

    attributes = {"order": 301, "number": "W-00045", "customer": {"email": "äda@example.com"}}
    sell.using(id="sale", attributes=attributes).enqueue()
    drain(raise_errors=False)
    ids = sorted(WorkflowStatus.objects.values_list("pk", flat=True))
    assert len(ids) == 6
    sell.using(id="neighbour", attributes={"order": 3010, "number": "W-000450"}).enqueue()
    drain(raise_errors=False)
    with connection.cursor() as cursor:
        cursor.execute("UPDATE durable_workflow_status SET created_at = created_at - interval '90 days'")
        cursor.execute(NEWER_RUNS)
    return ids


def test_an_old_order_and_all_its_runs_are_found_however_its_number_is_typed(admin_client, family):
    found = {term: find(admin_client, q=term) for term in SPELLINGS}
    assert found == dict.fromkeys(found, family)
    assert sorted(run.id for run in control.list_workflows(search="#w-00045")) == family


def test_other_words_before_a_plain_number_find_no_order(admin_client, family):
    assert find(admin_client, q="HTTP 301") == find(admin_client, q="status=301") == []
    assert find(admin_client, q="attribute:order=301") == ["sale"]


def test_a_bulk_command_selects_the_runs_that_the_search_lists(admin_client, family):
    given = {"q": "Order W-00045", "name": "finding.deliver", "status": "ERROR"}
    listed = find(admin_client, **given)
    assert len(listed) == 2
    confirm(admin_client, "retry", **given)
    assert find(admin_client, status="ENQUEUED") == listed


def test_a_number_is_found_despite_redaction_but_only_with_view_payload(client, family, settings):
    settings.DURABLE = {"REDACT": f"{__name__}.hide_everything"}
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.add(Permission.objects.get(codename="view_workflowstatus"))
    client.force_login(user)
    for term in (
        "W-00045",
        "order=301",
        "anywhere:W-00045",
        "unredacted:W-00045",
        "contains:anywhere:W-00045",
    ):
        assert find(client, q=term) == [], term
    user.user_permissions.add(Permission.objects.get(codename="view_payload"))
    assert find(client, q="W-00045") == family


def test_the_list_and_the_question_say_when_a_search_leaves_out_children(admin_client, family, monkeypatch):
    assert "too many matches" not in admin_client.get(LIST, {"q": "W-00045"}).text
    monkeypatch.setattr(filters, "MAX_FAMILY", 5)
    assert find(admin_client, q="W-00045") == ["sale"]
    for page in (LIST, f"{LIST}ask/fork/"):
        text = admin_client.get(page, {"q": "W-00045"}).text
        assert "too many matches" in text
        assert "at any age" not in text
    assert "Fork 1 run" in text


def test_a_common_value_is_searched_only_in_recent_runs_but_by_a_command_in_all(
    admin_client, family, monkeypatch
):
    monkeypatch.setattr(filters, "MAX_FAMILY", 50)
    assert "too many matches" in admin_client.get(LIST, {"q": "FREE"}).text
    assert len(control.list_workflows(search="FREE", limit=None)) == 60
