"""The tab "Trends" and `durable_workflows trends`, on stored runs with known times."""

import re
import struct
from contextlib import closing
from datetime import UTC, datetime, timedelta
from html import unescape
from io import BytesIO
from zoneinfo import ZoneInfo

import pytest
from django.contrib.auth.models import Permission, User
from django.core.management import CommandError, load_command_class
from django.db import connection
from django.db.models import F
from django.urls import reverse
from django.utils import timezone

from django_durable import Status, workflow
from django_durable.admin.runs import trends as trends_page
from django_durable.models import WorkflowStatus
from django_durable.runs import trends as trends_module
from tests.factories import StepFactory, WorkflowFactory
from tests.support.commands import read_trends, trends
from tests.support.reads import record_reads

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

HOUR = 60 * 60
PAGE = "/admin/durable/workflowstatus/trends/"
MANY = """
INSERT INTO durable_workflow_status (
    id, name, schedule_name, status, queue, priority, attempt, max_attempts, claims, created_at, updated_at,
    started_at, completed_at, input, serialization, attributes, headers, awaited
)
SELECT %(name)s || n, %(name)s, %(schedule)s, 'SUCCESS', 'default', 0, 0, 1, 0, at - interval '3 s', at,
    at - interval '1 s', at, '[]', 'json', '{}', '{}', false
FROM generate_series(1, %(count)s) AS n, LATERAL (SELECT now() - n * interval '10 ms' AS at) AS of_row
"""
# The schedules' occurrences are spread evenly over their interval.
SCHEDULED = """
INSERT INTO durable_workflow_status (
    id, name, schedule_name, status, queue, priority, attempt, max_attempts, claims, created_at, updated_at,
    started_at, completed_at, input, serialization, attributes, headers, awaited
)
SELECT schedule || '-' || n, 'shop.sync', schedule, 'SUCCESS', %(queue)s, 0, 0, 1, 0, at - work, at,
    at - work, at, '[]', 'json', '{}', '{}', false
FROM generate_series(1, %(count)s) AS number, generate_series(1, %(runs)s) AS n, LATERAL (
    SELECT %(prefix)s || number AS schedule, %(work)s::interval AS work,
        now() - (n - (number - 0.5) / %(count)s) * %(every)s::interval AS at
) AS of_row
"""


@pytest.fixture
def few_counted(monkeypatch):
    """A period is counted from a sample as soon as it is timed from one."""
    monkeypatch.setattr(trends_module, "MAX_COUNTED", 1)


@pytest.fixture
def small_sample(monkeypatch):
    # If the command were imported later, it would keep the small sample as its default.
    load_command_class("django_durable", "durable_workflows")
    monkeypatch.setattr(trends_module, "SAMPLE", 500)


def finished(name="shop.job", *, ago=60, work=1, wait=2, **columns):
    end = datetime.now(UTC) - timedelta(seconds=ago)
    start = end - timedelta(seconds=work)
    times = {"created_at": start - timedelta(seconds=wait), "started_at": start, "completed_at": end}
    attempt = int(columns.get("status") == Status.ERROR)
    return WorkflowFactory(name=name, attempt=attempt, **times, **columns)


def insert_many(name, count, schedule=None):
    with connection.cursor() as cursor:
        cursor.execute(MANY, {"name": name, "count": count, "schedule": schedule})


def insert_schedules(prefix, *, queue="default", work="1 s", **sizes):
    with connection.cursor() as cursor:
        cursor.execute(SCHEDULED, {"prefix": prefix, "queue": queue, "work": work, **sizes})


def get_jobs(*arguments):
    return {row["name"]: row for row in read_trends(*arguments)["jobs"]}


def get_links(client, name):
    """Return the addresses that the cells of a job's row link to, by column."""
    html = client.get(PAGE).text
    row = next(row for row in html.split("<tr>") if f"name={name}&" in row)
    cells = re.findall(r'<td data-label="([^"]+)">\s*<a href="([^"]+)"', row)
    return {label: unescape(address) for label, address in cells}


def test_each_period_has_the_figures_of_the_runs_that_finished_in_it():
    runs = [finished(work=seconds, wait=10 * seconds) for seconds in range(1, 21)]
    finished(ago=25 * HOUR, work=7, status=Status.ERROR)
    finished(ago=49 * HOUR)
    finished("shop.nightly", work=2 * HOUR, queue="reports")
    WorkflowFactory(name="shop.unfinished", status=Status.ENQUEUED)
    report = read_trends()
    assert [row["name"] for row in report["jobs"]] == ["shop.nightly", "shop.job"]
    assert [row["name"] for row in report["queues"]] == ["reports", "default"]
    assert report["jobs"][1]["current"] == {
        "runs": 20,
        "is_complete": True,
        "failures": 0,
        "failure_share": 0,
        "failed_status": None,
        "slowest": runs[-1].id,
        "is_timed_by_sample": False,
        "working_runs": 20,
        "working_total": 210,
        "working_median": 10,
        "working_p95": 19,
        "working_is_upper_bound": False,
        "wait_runs": 20,
        "wait_median": 100,
        "wait_p95": 190,
    }
    before = report["jobs"][1]["previous"]
    assert (before["runs"], before["failure_share"], before["working_total"]) == (1, 1, 7)
    assert get_jobs("--period=hour")["shop.job"]["previous"]["runs"] == 0
    assert get_jobs("--period=week")["shop.job"]["current"]["runs"] == 22


def test_timeouts_and_quarantines_are_failures_but_cancellations_are_not():
    finished(status=Status.CANCELLED, deadline=datetime.now(UTC) - timedelta(hours=1))
    finished(status=Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED)
    finished(status=Status.CANCELLED)
    finished()
    figures = get_jobs()["shop.job"]["current"]
    assert (figures["runs"], figures["failure_share"], figures["working_runs"]) == (4, 0.5, 1)
    assert "1.0 s+" in trends()
    assert "25%" in trends()


def test_steps_that_overlap_count_once():
    run = finished(work=100)
    for begin, end in [(0, 10), (5, 20), (50, 51)]:
        times = [run.started_at + timedelta(seconds=each) for each in (begin, end)]
        StepFactory(workflow=run, started_at=times[0], completed_at=times[1])
    assert get_jobs()["shop.job"]["current"]["working_total"] == 21


def test_the_work_of_a_short_task_that_starts_with_a_step_is_an_estimate():
    run = finished(work=0.03, headers={"task": {}})
    StepFactory(workflow=run, started_at=run.started_at, completed_at=run.started_at)
    assert get_jobs()["shop.job"]["current"]["working_is_upper_bound"]
    assert "≈ 30 ms" in trends()


@pytest.mark.parametrize("by", ["keep", "retention"])
def test_failures_that_outlive_the_successes_do_not_pass_for_all_runs(settings, by):
    workflow(name="shop.job", keep=timedelta(hours=1) if by == "keep" else None)(lambda: None)
    settings.DURABLE = {"RETENTION": {"SUCCESS": timedelta(hours=1)} if by == "retention" else {}}
    headers = {"keep": HOUR} if by == "keep" else {}
    finished(headers=headers)
    for hours in (2, 30):
        finished(ago=hours * HOUR, status=Status.ERROR, headers=headers)
    report = read_trends()
    (row,) = report["jobs"]
    assert HOUR in (report["retention"], report["keep"].get("shop.job"))
    assert (row["kept_for"], row["current"]["runs"], row["current"]["failure_share"]) == (HOUR, 1, 0)
    assert (row["current"]["is_complete"], row["previous"]["failure_share"]) == (False, None)
    assert "1+" in trends()


def test_a_queue_is_marked_if_keep_has_deleted_all_runs_of_one_of_its_jobs():
    workflow(name="shop.ping", keep=timedelta(minutes=1))(lambda: None)
    finished(status=Status.ERROR)
    (row,) = read_trends()["queues"]
    assert (row["kept_for"], row["current"]["is_complete"]) == (60, False)
    assert "≈ 100%" in trends()


@pytest.mark.parametrize("zone", ["America/Chicago", "Asia/Tokyo"])
def test_the_periods_end_now_in_a_project_without_time_zone_support(settings, zone):
    insert_many("shop.busy", 30)
    finished(schedule_name="nightly", work=1000)
    settings.TIME_ZONE, settings.USE_TZ = zone, False
    report = read_trends("--period=hour", "--sample=1")
    for time in (report["current"]["until"], report["oldest_success"]):
        assert abs(datetime.fromisoformat(time) - datetime.now(UTC)) < timedelta(minutes=30)
    assert (report["jobs"][0]["name"], report["jobs"][0]["current"]["runs"]) == ("shop.job", 1)


@pytest.mark.usefixtures("new_tables", "few_counted")
def test_a_sample_is_marked_and_includes_scheduled_runs_but_gives_no_figures_for_rare_jobs():
    insert_many("shop.busy", 3000)
    insert_many("shop.minutely", 300, schedule="minutely")
    insert_many("shop.rare", 10)
    insert_many("shop.nightly", 3)  # Someone has also started it by hand.
    for ago in (60, 25 * HOUR):
        finished("shop.nightly", ago=ago, work=5 * HOUR, schedule_name="nightly")
    report, jobs = read_trends("--sample=500"), get_jobs("--sample=500")
    assert (report["current"]["one_in"], report["previous"]["one_in"]) == (7, 1)
    assert jobs["shop.busy"]["current"]["runs"] == pytest.approx(3000, rel=0.3)
    assert jobs["shop.busy"]["current"]["working_total"] == pytest.approx(
        jobs["shop.busy"]["current"]["runs"]
    )
    assert jobs["shop.minutely"]["current"]["runs"] == 300
    assert "shop.rare" not in jobs or jobs["shop.rare"]["current"]["runs"] is None
    assert next(iter(jobs)) == "shop.nightly"
    for period in ("current", "previous"):
        assert jobs["shop.nightly"][period]["working_total"] == 5 * HOUR
    assert get_jobs("--sample=500", "--period=hour")["shop.nightly"]["current"]["runs"] == 1
    assert report["queues"][0]["current"]["runs"] == pytest.approx(3314, rel=0.3)
    assert "≈ 5 h" in trends("--sample=500")
    assert "rare jobs" in trends("--sample=500")


@pytest.mark.usefixtures("new_tables", "few_counted", "small_sample")
def test_only_the_busiest_schedules_are_sampled_if_there_are_too_many_scheduled_runs():
    insert_many("shop.poll", 4000, schedule="poll")
    insert_many("shop.hourly", 24, schedule="hourly")
    jobs = get_jobs("--sample=500")
    assert jobs["shop.hourly"]["current"]["runs"] == 24
    assert jobs["shop.poll"]["current"]["runs"] == pytest.approx(4000, rel=0.3)
    assert jobs["shop.poll"]["current"]["runs"] % 9 == 0  # Each run that was read stands for nine.


@pytest.mark.usefixtures("new_tables", "few_counted", "small_sample")
def test_similar_schedules_share_a_sample_that_leaves_out_other_queues_and_rare_occurrences():
    insert_schedules("customer", count=100, runs=48, every="1 hour")
    insert_schedules("urgent", count=2, runs=48, every="1 hour", queue="urgent")
    insert_schedules("full", count=1, runs=9, every="1 day", work="5 hours")
    report = read_trends("--sample=500")
    queues = {row["name"]: row["current"] for row in report["queues"]}
    assert report["current"]["one_in"] == 12  # The other two kinds leave 402 of the 500 runs to 4,800.
    assert queues["urgent"]["runs"] == 48
    assert queues["default"]["runs"] == pytest.approx(2400, rel=0.2)
    assert queues["default"]["working_total"] == pytest.approx(
        queues["default"]["runs"] - 1 + 5 * HOUR, rel=0.3
    )


@pytest.mark.usefixtures("new_tables", "few_counted", "small_sample")
def test_runs_before_the_periods_do_not_thin_out_the_sample_of_daily_schedules():
    insert_many("shop.busy", 1000)
    insert_schedules("customer", count=480, runs=6, every="1 day")
    assert get_jobs("--sample=500", "--period=hour")["shop.sync"]["current"]["runs"] == 20


@pytest.mark.usefixtures("new_tables", "few_counted", "small_sample")
def test_a_burst_in_one_period_does_not_thin_out_the_schedules_of_the_other():
    insert_many("shop.busy", 1000)
    insert_schedules("early", count=2000, runs=1, every="1 hour")
    WorkflowStatus.objects.filter(name="shop.sync").update(
        **{column: F(column) - timedelta(days=1) for column in ("created_at", "started_at", "completed_at")}
    )
    insert_schedules("late", count=5, runs=1, every="1 hour")
    job = get_jobs("--sample=500")["shop.sync"]
    assert (job["previous"]["runs"], job["current"]["runs"]) == (pytest.approx(2000, rel=0.2), 5)


@pytest.mark.usefixtures("new_tables", "few_counted")
def test_the_sample_is_chosen_through_indexes():
    insert_many("shop.busy", 20_000)
    finished(schedule_name="nightly")
    with connection.cursor() as cursor:
        cursor.execute("ANALYZE durable_workflow_status")
    with record_reads() as reads:
        report = read_trends("--sample=200")
    assert report["current"]["one_in"] == pytest.approx(100, rel=0.3)
    assert report["queues"][0]["current"]["runs"] == pytest.approx(20_000, rel=0.4)
    assert {name for rows, name, _ in reads if rows > 1000} == {"durable_settled"}
    assert read_trends()["current"]["one_in"] == 5


def fail_every(name, nth):
    ids = WorkflowStatus.objects.filter(name=name).order_by("completed_at").values_list("pk", flat=True)
    WorkflowStatus.objects.filter(pk__in=list(ids)[::nth]).update(status=Status.ERROR, error="{}", attempt=1)


@pytest.mark.usefixtures("new_tables")
def test_a_busy_job_does_not_crowd_out_the_others(admin_client):
    for name, count in (("busy", 27_000), ("flaky", 200), ("broken", 120)):
        insert_many(name, count)
    fail_every("flaky", 20)
    fail_every("broken", 1)
    for _ in range(12):
        finished("slowed", work=2)
        finished("slowed", work=0.1, ago=1.5 * HOUR)
    jobs = get_jobs("--period=hour")
    found = {name: (row["current"]["runs"], row["current"]["failure_share"]) for name, row in jobs.items()}
    assert found == {"busy": (27_000, 0), "flaky": (200, 0.05), "broken": (120, 1), "slowed": (12, 0)}
    assert [jobs["slowed"][key]["working_median"] for key in ("previous", "current")] == [0.1, 2]
    assert jobs["busy"]["current"]["working_total"] == pytest.approx(27_000)
    rows = admin_client.get(PAGE, {"period": "hour"}).text.split("<tr>")
    (slowed,), (busy,) = ([row for row in rows if f"name={name}&" in row] for name in ("slowed", "busy"))
    assert ("▲" in slowed, "≈ 2" in slowed, "≈ 1.0 s" in busy, ">27,000<" in busy) == (
        True,
        False,
        True,
        True,
    )


@pytest.mark.usefixtures("new_tables")
def test_failures_are_counted_in_full_if_the_successes_are_counted_from_a_sample():
    for name, count in (("busy", 20_000), ("rare", 30), ("cancelled", 5000)):
        insert_many(name, count)
    WorkflowStatus.objects.filter(name="cancelled").update(status=Status.CANCELLED, error="{}")
    fail_every("busy", 200)
    fail_every("rare", 10)
    jobs = {name: row["current"] for name, row in get_jobs("--sample=25").items()}
    assert (jobs["busy"]["failures"], jobs["rare"]["failures"]) == (100, 3)
    assert jobs["busy"]["failure_share"] == pytest.approx(0.005, rel=0.3)
    # Too few of its successes were read to give a share, or a median that isn't that of its failures.
    assert (jobs["rare"]["failure_share"], jobs["rare"]["working_median"]) == (None, None)
    assert re.search(r"rare +≈ 3\+ +3 runs", trends("--sample=25"))


def test_a_median_is_not_given_if_most_runs_cannot_be_timed():
    late = {"status": Status.CANCELLED, "deadline": datetime.now(UTC) - timedelta(hours=1)}
    for name, columns in (("slow", late), ("unwanted", {"status": Status.CANCELLED})):
        finished(name)
        for _ in range(3):
            finished(name, **columns)
    medians = {name: row["current"]["working_median"] for name, row in get_jobs().items()}
    assert medians == {"slow": None, "unwanted": 1}
    assert "≈ 1.0 s" in trends()


def test_a_renamed_job_is_compared_with_its_runs_under_the_old_name():
    workflow(name="shop.new", aliases=["shop.job"])(lambda: None)
    finished("shop.new", work=5)
    finished(ago=25 * HOUR)
    (row,) = read_trends()["jobs"]
    assert (row["name"], row["previous"]["working_median"], row["current"]["working_median"]) == (
        "shop.new",
        1,
        5,
    )


def test_the_page_says_how_many_rows_it_leaves_out(admin_client, monkeypatch):
    monkeypatch.setattr(trends_page, "MAX_ROWS", 1, raising=False)
    for name in "abc":
        finished(name)
    assert "2 more rows" in admin_client.get(PAGE).text


@pytest.mark.parametrize("shift", [1, -1], ids=["spring", "autumn"])
def test_weeks_have_the_same_length_across_a_change_of_the_clocks(admin_client, monkeypatch, shift):
    now = datetime.now(UTC)
    zone = zone_that_changes(now - timedelta(days=3), hours=shift)
    monkeypatch.setattr(timezone, "get_default_timezone", lambda: zone)
    assert timezone.localtime(now).utcoffset() == timedelta(hours=shift)
    for hours in range(3 * 168):
        status = Status.ERROR if hours % 8 == 0 else Status.SUCCESS
        finished(ago=(hours + 0.5) * HOUR, work=3 if hours < 168 else 1, status=status)
    row = get_jobs("--period=week")["shop.job"]
    for key, work in (("current", 3), ("previous", 1)):
        assert (row[key]["runs"], row[key]["failure_share"], row[key]["working_median"]) == (168, 1 / 8, work)
    html = admin_client.get(PAGE, {"period": "week"}).text
    links = re.findall(r'href="([^"]*name=shop.job[^"]*)"', html)
    listed = [admin_client.get(unescape(link)).context["cl"].result_count for link in links]
    assert (listed, "▲" in html) == ([168, 168, 21, 21], True)
    throughput, _failures = admin_client.get("/admin/durable/?failures=week").context["durable"]["charts"]
    bars = re.findall(r'href="([^"]*)".*?: (\d+)</title>', throughput.bars)
    assert {count for _link, count in bars[:-1]} == {"3"}
    for link, _count in bars[29:35]:  # those around the change
        assert admin_client.get(unescape(link)).context["cl"].result_count == 3


def zone_that_changes(at, hours):
    """Return a time zone that is UTC until `at`, and `hours` ahead of it afterwards."""
    header = struct.pack(">4s16x6l", b"TZif", 0, 0, 0, 1, 2, 4)
    data = struct.pack(">lBlBBlBB4s", int(at.timestamp()), 1, 0, 0, 0, hours * HOUR, 0, 0, b"LOC")
    return ZoneInfo.from_file(BytesIO(header + data), key="Local")


def test_the_command_handles_an_empty_table_and_rejects_an_empty_sample():
    assert read_trends()["jobs"] == []
    assert "No runs" in trends()
    with pytest.raises(CommandError, match="--sample"):
        trends("--sample=0")


def test_figures_link_to_their_runs(admin_client):
    slowest = finished(work=9, id="a/b?c")
    failed = finished(status=Status.ERROR)
    finished(ago=25 * HOUR)
    finished("shop.other")
    links = get_links(admin_client, "shop.job")

    def list_runs(column):
        return {run.id for run in admin_client.get(links[column]).context["cl"].result_list}

    assert list_runs("Runs") == {slowest.id, failed.id}
    assert list_runs("Failed") == {failed.id}
    assert admin_client.get(links["p95 work"]).context["original"].id == slowest.id


@pytest.mark.parametrize(
    ("before", "now", "is_marked"), [(10, 16, True), (10, 14, False), (0.01, 0.05, False)]
)
def test_a_figure_is_highlighted_if_it_has_grown_by_half_and_noticeably(admin_client, before, now, is_marked):
    finished(work=now)
    finished(work=before, ago=25 * HOUR)
    assert ("▲" in admin_client.get(PAGE).text) == is_marked


def test_names_stay_text(admin_client):
    finished("<script>\x1b[2J", queue="<img src=x>")
    html = admin_client.get(PAGE, {"period": "<b>"}).text
    assert "&lt;script&gt;" in html
    assert not re.search("<script>\x1b|<img src=x|<b>", html)
    assert "\x1b" not in trends()


@pytest.mark.parametrize(
    "granted", [[], ["view_queue"], ["view_workflowstatus"], ["view_workflowstatus", "view_queue"]]
)
def test_the_page_and_its_queues_need_their_permissions(client, granted):
    finished(queue="payroll")
    assert client.get(PAGE).status_code == 302
    user = User.objects.create_user("ann", is_staff=True)
    user.user_permissions.set(Permission.objects.filter(codename__in=granted))
    client.force_login(user)
    response = client.get(PAGE)
    may_view = "view_workflowstatus" in granted
    assert response.status_code == (200 if may_view else 403)
    assert ("payroll" in response.text) == (len(granted) == 2)
    assert (PAGE in client.get(reverse("admin:app_list", args=["durable"])).text) == may_view


def test_a_query_that_takes_too_long_gives_a_message_and_leaves_the_transaction_usable(
    admin_client, monkeypatch
):
    monkeypatch.setattr(trends_page, "TIMEOUT", 200)
    with closing(connection.copy()) as other, other.cursor() as cursor:
        cursor.execute("BEGIN; LOCK durable_step_output")
        for _ in range(2):  # A query is prepared at its second use, which also waits for the lock.
            response = admin_client.get(PAGE)
            assert response.status_code == 200
            assert "durable_workflows trends" in response.text
    monkeypatch.undo()
    assert "No runs" in admin_client.get(PAGE).text
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT current_setting('statement_timeout'), current_setting('durable.statement_timeout')"
        )
        assert cursor.fetchone() == ("0", "")
