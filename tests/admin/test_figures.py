"""A count equals the list that it opens, and says so if it is cut short."""

import json
import re
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import connection
from django.db.models.functions import Now

from django_durable import Status, control, health, workflow
from django_durable.admin import overview
from django_durable.admin.runs import sidebar
from django_durable.health.survey import Survey
from django_durable.metrics import Fleet
from django_durable.payloads.errors import describe
from django_durable.runs import stats
from django_durable.testing import drain
from tests.admin.runs import back_off, run_in
from tests.factories import ExecutorFactory, QueueFactory, WorkflowFactory
from tests.support.commands import durable_limits
from tests.support.stopped_runs import stop_at_changed_arguments

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

FRONT = "/admin/durable/"
LIST = f"{FRONT}workflowstatus/"
MANY = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, error, priority, attempt, max_attempts, claims, created_at, updated_at,
    completed_at, input, serialization, attributes, headers, awaited
)
SELECT %(name)s || n, %(name)s, %(status)s, %(name)s, %(error)s, 0, 0, 1, 0, at, at, at, '[]', 'json', '{}',
    '{}', false
FROM generate_series(1, %(count)s) AS n, LATERAL (SELECT now() - %(ago)s * interval '1 minute' AS at) AS ended
"""


def insert_many(name, status, count, *, minutes_ago):
    """Insert finished runs of the workflow `name`, on a new queue of the same name."""
    QueueFactory(name=name)
    error = None if status == Status.SUCCESS else describe(ValueError())
    with connection.cursor() as cursor:
        cursor.execute(
            MANY, {"name": name, "status": status, "count": count, "ago": minutes_ago, "error": error}
        )


def read_overview(client):
    return client.get(FRONT).context["durable"]


def read_tabs(client, **filters):
    return {str(tab.label): str(tab.runs) for tab in client.get(LIST, filters).context["cl"].tabs}


def count_listed(client, address):
    return client.get(address).context["cl"].result_count


def call(*arguments):
    out = StringIO()
    call_command(*arguments, stdout=out)
    return out.getvalue()


def stick(keys, behind=1, **options):
    """Give each key a run that has failed and awaits its next attempt, and runs behind it."""

    def fail():
        raise ConnectionError

    head = workflow(name="figures.head", max_attempts=9, backoff=lambda attempt, error: 600)(fail)
    for key in keys:
        head.using(limit_key=key, ordered=True, **options).enqueue_many([((), {})] * (behind + 1))
    drain()


@pytest.mark.usefixtures("new_tables")
def test_a_large_cancel_does_not_hide_the_successes(admin_client):
    insert_many("mail", Status.SUCCESS, 1200, minutes_ago=9)
    insert_many("export", Status.CANCELLED, 21_000, minutes_ago=1)
    page = read_overview(admin_client)
    assert read_tabs(admin_client)["Succeeded"] == "1,000+"
    assert {tab.label: str(tab.runs) for tab in page["tabs"]}["Succeeded"] == "1,200"
    assert {queue.name: str(queue.finished) for queue in page["queues"]}["mail"] == "1,200"
    assert "1,200 succeeded" in call("durable_status")


@pytest.mark.usefixtures("new_tables")
def test_many_failures_of_one_job_do_not_hide_those_of_another(admin_client):
    insert_many("mail", Status.ERROR, 3, minutes_ago=9)
    insert_many("export", Status.ERROR, 11_000, minutes_ago=1)
    page = read_overview(admin_client)
    assert {row.name: str(row.count) for row in page["failures"]} == {"export": "10,000+", "mail": "3"}
    assert {queue.name: str(queue.failed) for queue in page["queues"]}["mail"] == "3"
    failures = json.loads(call("durable_status", "--format=json"))["failures"]
    assert [(each["times"], each["at_least"]) for each in failures] == [(11_000, False), (3, False)]


def test_a_count_that_has_reached_none_of_its_runs_is_not_shown_as_zero(admin_client, monkeypatch):
    for module in (overview, stats):
        monkeypatch.setattr(module, "MAX_READ", 5, raising=False)
    insert_many("mail", Status.SUCCESS, 3, minutes_ago=9)
    insert_many("export", Status.ERROR, 1100, minutes_ago=1)
    assert read_tabs(admin_client)["Succeeded"] == "?"
    assert read_tabs(admin_client, status=Status.SUCCESS)["Succeeded"] == "3"
    queues = {queue.name: queue for queue in read_overview(admin_client)["queues"]}
    assert (str(queues["mail"].finished), str(queues["export"].finished)) == ("?", "6+")
    assert 'class="durable-uncounted" width="150"' in queues["mail"].chart
    assert re.search(r"ValueError +1,100\+", call("durable_status"))


def test_failures_under_an_alias_are_grouped_with_those_under_the_current_name(admin_client):
    workflow(name="figures.new", aliases=["figures.old"])(lambda: None)
    for name in ("figures.new", "figures.old"):
        WorkflowFactory(name=name, status=Status.ERROR, error=describe(ValueError()))
    (row,) = read_overview(admin_client)["failures"]
    assert (row.name, row.error, row.count.number) == ("figures.new", "ValueError", 2)


@pytest.mark.parametrize("error", ["ConnectionError", "builtins:ConnectionError"])
def test_the_filter_for_an_error_finds_the_runs_that_are_retrying_because_of_it(admin_client, error):
    stick(["key"], behind=0)
    run_in(Status.WAITING, does=back_off)
    run_in(Status.ERROR, raised=ConnectionError())
    tabs = read_tabs(admin_client, error=error, counts=1)
    assert (tabs["Retrying"], tabs["Failed"]) == ("2", "1")
    assert count_listed(admin_client, f"{LIST}?status=retrying&error={error}") == 2
    assert count_listed(admin_client, f"{LIST}?status=retrying&error=KeyError") == 0
    assert sum(control.counts(status=["retrying", "failed"], error=error).values()) == 3


def test_a_stuck_key_links_to_the_runs_that_it_counts(admin_client):
    ExecutorFactory()
    stick(["customer:1", "customer:2"], behind=5)
    run_in(Status.DELAYED, limit_key="customer:1")
    rows = read_overview(admin_client)["problems"]
    assert [(row.runs.number, count_listed(admin_client, row.runs.url)) for row in rows] == [(5, 5)] * 2


def test_a_silent_worker_links_to_the_runs_that_it_counts(admin_client):
    run_in(Status.PENDING, worker=ExecutorFactory())
    for count in (1, 2):
        silent = ExecutorFactory(lease_expires_at=Now() - timedelta(seconds=1))
        for _ in range(count):
            run_in(Status.PENDING, worker=silent)
    rows = [row for row in read_overview(admin_client)["problems"] if row.problem.cause == "worker_silent"]
    assert sorted((row.runs.number, count_listed(admin_client, row.runs.url)) for row in rows) == [
        (1, 1),
        (2, 2),
    ]


@pytest.mark.parametrize(("keys", "named"), [(14, 14), (25, 25), (27, 25)])
def test_every_stuck_key_is_named_or_the_list_says_that_there_are_more(admin_client, keys, named):
    ExecutorFactory()
    stick([f"customer:{number}" for number in range(keys)])
    texts = admin_client.get(FRONT).text, call("durable_status"), "\n".join(health.problems(max_age=0))
    for text in texts:
        assert (text.count("stuck behind"), text.count("more of this kind")) == (named, keys > named)
    assert len(json.loads(durable_limits("list", "--format=json"))) == keys
    (stuck,) = [each for each in Fleet().collect() if each.name == "durable_limit_key_stuck_seconds"]
    assert len(stuck.samples) == keys


def test_queues_that_were_not_explained_are_not_said_to_wait_for_a_slot(admin_client):
    ExecutorFactory()
    for number in range(26):
        WorkflowFactory(status=Status.ENQUEUED, queue=QueueFactory(name=f"q{number:02}").name)
    control.pause("q25")
    last = call("durable_queues", "list").splitlines()[-1]
    assert (last.split()[0], "free worker slot" in last, "Only the first 25" in last) == ("q25", False, True)
    assert "Only the first 25" in admin_client.get(FRONT).text


def test_a_group_of_stopped_runs_is_marked_if_others_have_used_up_the_search():
    ExecutorFactory()
    stop_at_changed_arguments("greet", count=2, name="first")
    stop_at_changed_arguments("sign", count=3, name="second")
    assert [str(each.runs) for each in Survey("default", most=3).find_problems()] == ["2+", "2+"]


def test_the_sidebar_says_if_it_leaves_out_choices(admin_client, monkeypatch):
    monkeypatch.setattr(sidebar, "MAX_CHOICES", 2)
    for name in "abc":
        QueueFactory(name=name)
    assert "queue (first 2)" in admin_client.get(LIST).text
