"""The admin, `durable_runs` and `control` select the same runs."""

import json
import shlex
from datetime import UTC, datetime, timedelta
from io import StringIO
from uuid import UUID

import pytest
from django.core.management import CommandError
from django.utils import timezone

from django_durable import Options, Status, control, enqueue_by_name, workflow
from django_durable.admin.runs import bulk
from django_durable.core.states import ALL_STATUSES
from django_durable.exceptions import InvalidOption
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.testing import drain
from tests.admin.runs import PARKED, altered, back_off, claim, run_in
from tests.factories import ExecutorFactory, QueueFactory
from tests.support.commands import call_confirmed
from tests.support.worker_jobs import execute_claimed

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

WORKER = "0199aabb-6ff5-7566-a24f-26cc39516950"
PAST = datetime(2020, 3, 1, 9, 30, tzinfo=UTC)
LATER = PAST + timedelta(seconds=1)
ShopError = type("Declined", (Exception,), {"__module__": "shop"})
BankError = type("Declined", (Exception,), {"__module__": "bank"})


def command(line):
    out = StringIO()
    call_confirmed("durable_runs", *shlex.split(line), stdout=out, stderr=StringIO())
    return out.getvalue()


def in_terminal(options):
    return {run["id"] for run in json.loads(command(f"list --format json --limit 100 {options}"))}


def in_control(**filters):
    return {run.id for run in control.list_workflows(**filters)}


@pytest.fixture
def select(admin_client):
    """Return a function that makes one selection in all three places, and returns the ids they agree on."""

    def select(query, options, **filters):
        page = admin_client.get("/admin/durable/workflowstatus/", query, follow=True)
        shown = {run.pk for run in page.context["cl"].result_list}
        assert in_terminal(options) == shown, options
        assert in_control(**filters) == shown, filters
        return shown

    return select


@pytest.fixture
def search(select):
    return lambda term: select({"q": term}, shlex.quote(f"--search={term}"), search=term)


@pytest.fixture
def _attributes():
    for id, attributes in {
        "number": {"order": 4711, "paid": True},
        "string": {"order": "4711", "paid": "true"},
        "nested": {"customer": {"id": 7, "name": "Ada"}},
        "dotted": {"customer.id": 7},
        "other": {"order": 47.5, "tags": ["a", "b"], "note": None},
    }.items():
        run_in(Status.ENQUEUED, id=id, attributes=attributes)


@pytest.fixture
def _errors():
    run_in(Status.ERROR, id="shop", raised=ShopError("no funds"), attributes={"order": 1})
    run_in(Status.ERROR, id="bank", raised=BankError("closed"), attributes={"order": 1})
    run_in(Status.ERROR, id="down", raised=ConnectionError("no answer"))
    run_in(Status.WAITING, id="retrying", does=back_off)


def test_every_name_of_a_status_selects_the_same_runs(select):
    enqueue_by_name("gone.away")
    drain()
    for status in Status:
        run_in(status, id=status.value, topic="news")
    run_in(Status.WAITING, does=back_off)
    run_in(Status.WAITING, id="extra", does=back_off)  # Only a worker would grant the extra attempt.
    records = StepOutput.objects.filter(workflow_id="extra", step__lt=0)
    records.update(output=records.get().output.replace('"why": null', '"why": "full_disk"'))
    run_in(Status.WAITING, id="asks", topic="approval 1")
    for _ in range(2):
        enqueue_by_name("admin.job", options=Options(limit_key="account", ordered=True))
    altered(run_in(Status.CANCELLED), deadline=PAST)
    altered(run_in(Status.ERROR), name=UNDO_WORKFLOW)
    names = [*ALL_STATUSES, *ALL_STATUSES.values(), "Missing code"]
    found = {name: select({"status": name}, f"--status '{name}'", status=name) for name in names}
    assert [name for name, ids in found.items() if not ids] == []
    assert found["quarantined"] == {PARKED}
    assert found["extra-attempt"] == {"extra"}
    assert found["waiting-for-approval"] == {"asks"}
    assert {"PENDING", "WAITING"} <= found["counts-toward-limits"]


def test_an_unknown_status_is_rejected_with_the_names_to_choose_from():
    with pytest.raises(CommandError, match="missing-code"):
        command("cancel --status stuck")
    with pytest.raises(InvalidOption, match="missing-code"):
        control.list_workflows(status="stuck")


@pytest.mark.usefixtures("_attributes")
def test_a_search_for_an_attribute_selects_the_same_runs(search):
    expected = {
        "order=4711": {"number", "string"},
        "order = 4711": {"number", "string"},
        'order="4711"': {"string"},
        "order=47.50": {"other"},
        "order=NaN": set(),
        "paid=true": {"number", "string"},
        "customer.id=7": {"nested"},
        "customer.name=Ada": {"nested"},
        'tags=["b"]': {"other"},
        "note=null": {"other"},
    }
    assert {term: search(f"attribute:{term}") for term in expected} == expected
    expected["customer.id=7"].add("dotted")  # The list shows a key with a dot in it like this.
    assert {term: search(term) for term in expected} == expected


@pytest.mark.usefixtures("_errors")
def test_every_kind_of_search_selects_the_same_runs(search):
    QueueFactory(name="mail")
    pay = workflow(name="shop.pay")(lambda invoice: None)
    pay.using(id="pay-1", queue="mail", deduplication_id="once", partition_key="acme").enqueue(77)
    pay.using(id="pay-2", limit_key="stripe", about="testapp.order:7").enqueue("Zürich")
    terms = {
        ("pay-1", "id:pay-1", "exact:pay-1", "once", "key:once", "acme", "partition:acme"): {"pay-1"},
        ("mail", "queue:mail", "invoice=77", "argument:invoice=77"): {"pay-1"},
        ("stripe", "limit:stripe", "Zürich", "testapp.Order:07", "about:testapp.order:7"): {"pay-2"},
        ("pay-", "prefix:pay", "shop.pay", "name:shop.pay", "contains:ay-"): {"pay-1", "pay-2"},
        ("Declined", "error:Declined", "anywhere:order=1"): {"shop", "bank"},
        ("error:shop:Declined", "no funds", "text:funds"): {"shop"},
        (" ", "text:", "prefix:", "contains: ", "anywhere:", "=", "nul\0"): set(),
    }
    expected = {term: ids for group, ids in terms.items() for term in group}
    assert {term: search(term) for term in expected} == expected


@pytest.mark.usefixtures("_errors")
def test_no_search_reads_payloads_in_a_project_that_redacts_them(search, settings):
    settings.DURABLE = {"REDACT": f"{__name__}.hide"}
    assert search("no funds") == search("text:no funds") == set()
    assert search("order=1") == {"shop", "bank"}


def hide(value, **where):
    return "hidden"


@pytest.mark.usefixtures("_errors")
def test_an_error_selects_the_same_runs(select):
    assert select({"error": "Declined"}, "--error Declined", error="Declined") == {"shop", "bank"}
    query = {"error": "shop:Declined", "q": "order=1"}
    options = "--search error:shop:Declined --search order=1"
    assert select(query, options, error="shop:Declined", search="order=1") == {"shop"}


@pytest.mark.usefixtures("_errors")
def test_a_search_among_retrying_runs_also_matches_the_failing_step_and_its_error(select):
    for term in ("ConnectionError", "error:ConnectionError", "call_carrier"):
        query = {"status": "retrying", "q": term}
        assert select(query, f"--status retrying --search {term}", status="retrying", search=term) == {
            "retrying"
        }
    assert in_terminal("--status retrying,failed --search ConnectionError") == {"retrying", "down"}


def test_the_other_filters_select_the_same_runs(select):
    worker = ExecutorFactory(pk=UUID(WORKER))
    run_in(Status.PENDING, id="top", name="shop.pay", queue="mail", worker=worker, about="testapp.order:7")
    altered(run_in(id="child"), parent_id="top", app_version="v2", schedule_name="nightly")
    altered(run_in(id="follow-up"), headers={"follows": "child"})
    for query, options, filters, ids in [
        ({"name": "shop.pay"}, "--name shop.pay", {"name": "shop.pay"}, {"top"}),
        ({"queue": "mail"}, "--queue mail", {"queue": "mail"}, {"top"}),
        ({"version": "v2"}, "--app-version v2", {"app_version": "v2"}, {"child"}),
        ({"schedule": "nightly"}, "--schedule nightly", {"schedule": "nightly"}, {"child"}),
        ({"parent": "top"}, "--parent top", {"parent": "top"}, {"child"}),
        ({"level": "top"}, "--level top", {"is_top_level": True}, {"top"}),
        ({"executor": WORKER}, f"--executor {WORKER}", {"executor": WORKER}, {"top"}),
        ({"executor": "nobody"}, "--executor nobody", {"executor": "nobody"}, set()),
        ({"about": "testapp.order:7"}, "--about testapp.order:7", {"about": "testapp.order:7"}, {"top"}),
    ]:
        assert select(query, options, **filters) == ids


def test_times_select_the_same_runs(select, settings):
    settings.TIME_ZONE = "Europe/Berlin"
    altered(run_in(id="old"), created_at=PAST, completed_at=LATER)
    run_in(id="new")
    past, later = "2020-03-01T10:30", "2020-03-01T10:30:01"
    hour_ago = timezone.now() - timedelta(hours=1)
    for query, options, filters, ids in [
        ({"created_after": past}, f"--since {past}", {"created_after": PAST}, {"old", "new"}),
        ({"created_before": past}, f"--until {past}", {"created_before": PAST}, set()),
        ({"created_before": later}, f"--until {later}", {"created_before": LATER}, {"old"}),
        (
            {"ended_after": later},
            f"--finished-since {later}",
            {"completed_after": LATER},
            {"old", "new"},
        ),
        ({"ended_before": later}, f"--finished-until {later}", {"completed_before": LATER}, set()),
        ({"created": "hour"}, "--since 1h", {"created_after": hour_ago}, {"new"}),
        ({"ended": "hour"}, "--finished-since 1h", {"completed_after": hour_ago}, {"new"}),
    ]:
        assert select(query, options, **filters) == ids


@pytest.mark.usefixtures("_attributes")
@pytest.mark.parametrize(
    ("options", "ids"),
    [
        ("--search order=4711", {"number", "string"}),
        ("--search order=4711 --search attribute:order=47.5", set()),
        ("--search ''", set()),
        ("--level top", {"number", "string", "nested", "dotted", "other"}),
        ("--attribute order=4711", {"number"}),
        ("""--attribute 'order="4711"'""", {"string"}),
        ("--attribute paid=true", {"number"}),
        ("--attribute customer.id=7", {"dotted"}),
        ("--attribute 'order = 4711'", set()),
    ],
)
def test_cancel_changes_the_runs_that_list_shows(options, ids):
    assert in_terminal(options) == ids
    command(f"cancel {options}")
    assert in_control(status="cancelled") == ids


@pytest.mark.usefixtures("_attributes", "_errors")
def test_the_admins_rules_do_not_change_the_other_ways_to_select_runs():
    assert in_control(attributes={"order": 4711}) == {"number"}
    assert in_control(attributes={"customer.id": 7}) == {"dotted"}
    assert in_control(attributes={}) == in_control()
    assert in_control(search=[]) == in_control(error=[]) == set()
    assert in_terminal("--error shop:Declined") == {"shop", "bank"}
    assert not WorkflowStatus.objects.filter(status__in=["error", "enqueued"])


@pytest.mark.usefixtures("_attributes")
def test_a_stored_bulk_action_selects_by_the_admins_rules():
    filters = {"status": "ENQUEUED", "q": "attribute:customer.id=7", "level": "top", "created": "hour"}
    change = bulk.change_runs.enqueue("cancel", filters, timezone.now(), "ada", 1)
    execute_claimed(claim(change.record, ExecutorFactory().pk))
    assert in_control(status="cancelled") == {"nested"}


@pytest.mark.usefixtures("_attributes")
def test_a_bulk_action_accepts_a_recent_period_without_time_zone_support(admin_client, settings):
    settings.USE_TZ = False
    page = admin_client.get("/admin/durable/workflowstatus/ask/cancel/", {"created": "day"})
    assert page.context["allowed"] == 5


def test_a_limit_key_and_a_partition_key_select_the_same_runs_in_the_command_and_in_control():
    pay = workflow(name="shop.pay")(lambda: None)
    pay.using(id="limited", limit_key="acme").enqueue()
    pay.using(id="partitioned", partition_key="acme").enqueue()
    assert in_terminal("--limit-key acme") == in_control(limit_key="acme") == {"limited"}
    assert in_terminal("--partition-key acme") == in_control(partition_key="acme") == {"partitioned"}
