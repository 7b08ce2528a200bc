"""The filters of the run list use indexes instead of scanning the table."""

import re
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from django_durable import Status
from django_durable.admin.runs import changelist
from django_durable.admin.runs import filters as filters_module
from django_durable.database import sql
from django_durable.exceptions import StepRetriesExhausted
from django_durable.payloads.errors import describe
from tests.factories import WorkflowFactory
from tests.testapp.models import Customer, Order

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

LIST = "/admin/durable/workflowstatus/"
FEW = [status for status in Status if status != Status.SUCCESS]
MANY_SUCCEEDED = """
INSERT INTO durable_workflow_status
    (id, name, status, queue, priority, attempt, max_attempts, claims, created_at, updated_at, completed_at,
     input, serialization, attributes, headers, awaited)
SELECT 'old-' || n, 'a', 'SUCCESS', 'default', 0, 0, 1, 0, at, at, at, '[]', 'json', '{}', '{}', false
FROM generate_series(1, 20000) AS n, LATERAL (SELECT now() - n * interval '1 second' AS at) AS of_row
"""
ABOUT_AN_ORDER = "jsonb_build_object('durable.about', jsonb_build_array('testapp.order:' || n / 4))"
FIRST_STEPS = """
INSERT INTO durable_step_output (workflow_id, step, name, serialization, attempts, started_at, completed_at)
SELECT 'old-' || n, 1, 'a', 'json', 1, now(), now() FROM generate_series(1, 1000) AS n
"""  # An empty table of steps or events would rightly be scanned.
PROGRESS_EVENTS = """
INSERT INTO durable_event (workflow_id, key, value, serialization, updated_at)
SELECT 'old-' || n, 'progress', '1', 'json', now() FROM generate_series(1, 1000) AS n
"""


def plans_of_page(client, status, **filters):
    """What the database does for the statements on the big table that the page sends."""
    with CaptureQueriesContext(connection) as asked:
        assert client.get(LIST, {"status": status, **filters}).context["cl"].result_count == 1
    sent = [query["sql"] for query in asked]
    return (explain(text) for text in sent if 'FROM "durable_workflow_status"' in text)


def explain(statement):
    with connection.cursor() as cursor:
        cursor.execute("EXPLAIN (ANALYZE, COSTS OFF) " + statement.replace("%", "%%"))
        return "\n".join(line for (line,) in cursor.fetchall())


@pytest.mark.parametrize("status", FEW)
@pytest.mark.usefixtures("new_tables")
def test_a_rare_status_is_found_without_reading_all_rows(admin_client, status):
    for each in FEW:
        WorkflowFactory(status=each)
    with connection.cursor() as cursor:
        cursor.execute(MANY_SUCCEEDED)
        cursor.execute(FIRST_STEPS)
        cursor.execute(PROGRESS_EVENTS)
        cursor.execute("ANALYZE durable_workflow_status, durable_step_output, durable_event")
    plans = list(plans_of_page(admin_client, status))
    assert plans
    for plan in plans:
        assert "Seq Scan" not in plan, plan
        assert "durable_created" not in plan, plan


@pytest.mark.parametrize(
    ("rows", "params", "shown"),
    [(7, {}, 7), (25, {}, 25), (26, {}, 25), (26, {"p": "2"}, 1), (26, {"all": ""}, 26)],
)
def test_the_run_list_needs_only_one_search_query_to_find_and_count_its_runs(
    admin_client, rows, params, shown
):
    WorkflowFactory.create_batch(rows)
    with CaptureQueriesContext(connection) as asked:
        shows = admin_client.get(LIST, params).context["cl"]
        assert (len(shows.result_list), shows.result_count) == (shown, rows)
    sent = [query["sql"] for query in asked if 'FROM "durable_workflow_status"' in query["sql"]]
    assert len([text for text in sent if '"id" IN (' not in text]) == 1


@pytest.mark.usefixtures("new_tables")
def test_neither_the_overview_nor_the_list_of_retrying_runs_scans_the_whole_table(admin_client):
    WorkflowFactory(status=Status.DELAYED, attempt=1)
    with connection.cursor() as cursor:
        cursor.execute(MANY_SUCCEEDED)
        cursor.execute("ANALYZE durable_workflow_status")
        plans = list(plans_of_page(admin_client, "retrying"))
        params = {"most": 100, "start": timezone.now() - timedelta(days=1), "seconds": 3600, "periods": 24}
        for name in (
            "select_status_counts",
            "select_throughput",
            "select_queued_by_limit_key",
            "select_overdue_runs",
        ):
            cursor.execute(f"EXPLAIN {sql.load(name)}", params | {"paused": None, "read": 1000})
            plans.append("\n".join(line for (line,) in cursor.fetchall()))
    for plan in plans:
        assert "Seq Scan on durable_workflow_status" not in plan, plan
        assert "durable_created" not in plan, plan


@pytest.mark.usefixtures("new_tables")
def test_filtering_failed_runs_by_error_type_uses_an_index(admin_client):
    for cause in (KeyError, ValueError, OSError):
        WorkflowFactory.create_batch(30, status=Status.ERROR, error=describe(cause()))
    WorkflowFactory(status=Status.ERROR, error=describe(StepRetriesExhausted("call", [TimeoutError()])))
    with connection.cursor() as cursor:
        cursor.execute(MANY_SUCCEEDED)
        cursor.execute("ANALYZE durable_workflow_status")
    assert "durable_failed_cause" in next(plans_of_page(admin_client, Status.ERROR, error="TimeoutError"))


@pytest.mark.usefixtures("new_tables")
def test_finding_the_runs_about_a_model_instance_uses_an_index(admin_client):
    order = Order.objects.create(pk=7, customer=Customer.objects.create())
    with connection.cursor() as cursor:
        # Up to about 20,000 rows, reading an index by time is estimated to cost as little as ten lookups.
        cursor.execute(
            MANY_SUCCEEDED.replace("20000", "80000").replace("'{}', false", f"{ABOUT_AN_ORDER}, false")
        )
        # As autovacuum would. PostgreSQL avoids a GIN index while many of its entries are unsorted.
        cursor.execute("SELECT gin_clean_pending_list('durable_about')")
        cursor.execute("ANALYZE durable_workflow_status")
    uses = {
        "first": lambda: order.runs.first(),
        "count": lambda: order.runs.count() == 4,
        "active": lambda: not order.runs.active().exists(),
        "exists": lambda: Order.objects.get(Order.runs.exists(status="SUCCESS")),
        "panel": lambda: "old-28" in admin_client.get("/admin/testapp/order/7/change/").text,
        "list": lambda: "old-28" in admin_client.get(LIST, {"about": "testapp.order:7"}).text,
        "delete": order.delete,
    }
    for name, use in uses.items():
        with CaptureQueriesContext(connection) as asked:
            assert use(), name
        searches = [query["sql"] for query in asked if "? 'durable.about'" in query["sql"]]
        assert searches, name
        for plan in map(explain, searches):
            assert "durable_about" in plan, plan
            assert "Seq Scan on durable_workflow_status" not in plan, plan
            assert "durable_created" not in plan, plan


@pytest.mark.parametrize("term", ["text:nothing-like-it", "text:zq", "argument:number=5", "number=5", "zq"])
@pytest.mark.usefixtures("new_tables")
def test_a_search_of_payloads_reads_only_the_newest_runs(admin_client, monkeypatch, term):
    monkeypatch.setattr(changelist, "MAX_ROWS", 10)  # This tempts the planner to read all runs by age.
    with connection.cursor() as cursor:
        cursor.execute(MANY_SUCCEEDED.replace("20000", "50000"))
        cursor.execute("ANALYZE durable_workflow_status")
    with CaptureQueriesContext(connection) as asked:
        admin_client.get(LIST, {"q": term})
    plans = "\n".join(explain(query["sql"]) for query in asked if " ~* " in query["sql"])
    removed = sum(map(int, re.findall(r"Rows Removed by Filter: (\d+)", plans)))
    assert 0 < removed <= filters_module.MAX_SEARCHED + 1, plans


def test_the_index_of_unsuccessful_runs_excludes_active_and_successful_runs():
    with connection.cursor() as cursor:
        cursor.execute("SELECT indexdef FROM pg_indexes WHERE indexname = 'durable_unsuccessful'")
        ((definition,),) = cursor.fetchall()
    for status in (Status.SUCCESS, Status.PENDING, Status.ENQUEUED, Status.WAITING, Status.DELAYED):
        assert f"'{status}'" not in definition


class TestFilterWithFewMatches:
    """No index finds ended runs by them: the newest are looked through, and the page says how many."""

    @pytest.fixture(autouse=True)
    def _two_are_looked_through(self, monkeypatch):
        monkeypatch.setattr(filters_module, "MAX_SCANNED", 2)

    def rows(self, client, **filters):
        response = client.get(LIST, filters)
        return sorted(run.pk for run in response.context["cl"].result_list), response

    def old(self, days, **columns):
        return WorkflowFactory(created_at=Now() - timedelta(days=days), **columns)

    @pytest.mark.parametrize("column", ["queue", "name"])
    def test_a_filter_omits_old_finished_runs_and_offers_to_look_further_back(self, admin_client, column):
        for number, status in enumerate(FEW[:4]):
            self.old(90, id=f"waits-{number}", status=status, **{column: "rare"})
        self.old(90, id="hidden", **{column: "rare"})
        WorkflowFactory(id="newest", **{column: "rare"})
        WorkflowFactory()
        WorkflowFactory()
        shown, response = self.rows(admin_client, **{column: "rare"})
        assert shown == ["newest", "waits-0", "waits-1", "waits-2", "waits-3"]
        assert "Look further back" in response.content.decode()

    def test_the_look_further_back_link_finds_older_runs(self, admin_client):
        self.old(10, id="hidden", queue="rare")
        for _ in range(3):
            self.old(1)
        shown, response = self.rows(admin_client, queue="rare")
        assert shown == []
        further = admin_client.get(LIST + response.context["cl"].further_back)
        assert [run.pk for run in further.context["cl"].result_list] == ["hidden"]
        assert "Look further back" not in further.content.decode()

    def test_a_bulk_action_covers_only_the_period_that_the_list_searched(self, admin_client):
        self.old(10, status=Status.ERROR, queue="rare")
        for _ in range(3):
            WorkflowFactory(status=Status.ERROR, queue="rare")
        html = admin_client.get(f"{LIST}ask/retry/", {"queue": "rare", "status": "ERROR"}).content.decode()
        assert "Retry 3 runs" in html
        assert "created since" in html

    @pytest.mark.parametrize("query", ["error=KeyError", "q=KeyError", "error=KeyError&queue=default"])
    def test_a_bulk_action_filtered_by_error_covers_runs_of_any_age(self, admin_client, monkeypatch, query):
        monkeypatch.setattr(filters_module, "MAX_SEARCHED", 2)
        for days in range(5):
            self.old(30 * days, status=Status.ERROR, error=describe(KeyError()))
        assert "Retry 5 runs" in admin_client.get(f"{LIST}ask/retry/?{query}").text

    @pytest.mark.parametrize("since", ["yesterday", "2026-13-40T99:00:00Z", "2026-01-01T00:00:00"])
    def test_an_invalid_since_parameter_finds_no_runs(self, admin_client, since):
        WorkflowFactory(queue="rare")
        assert self.rows(admin_client, queue="rare", since=since)[0] == []

    def test_the_timed_out_tab_finds_an_old_run_despite_many_newer_cancelled_runs(
        self, admin_client, monkeypatch
    ):
        monkeypatch.setattr(filters_module, "MAX_SEARCHED", 2)
        monkeypatch.setattr(changelist, "MAX_ROWS", 2)
        past = timezone.now() - timedelta(days=9)
        self.old(10, id="late", status=Status.CANCELLED, deadline=past, completed_at=past)
        WorkflowFactory.create_batch(4, status=Status.CANCELLED)
        shown, response = self.rows(admin_client, status="timed_out")
        counts = {str(tab.label): str(tab.runs) for tab in response.context["cl"].tabs}
        assert (shown, counts["Timed out"], counts["Cancelled"]) == (["late"], "1", "2+")
