"""Ordered runs that wait behind one that makes no progress are reported, with their key."""

import json
import re
from datetime import UTC, datetime, timedelta
from io import StringIO

import pytest
from django.contrib.auth.models import Group
from django.core.management import CommandError, call_command
from django.db import connection
from django.db.models import F

from django_durable import Snooze, Status, control, gather, health, recv, schedules, sleep, step, workflow
from django_durable.database import sql
from django_durable.health.survey import MAX_AGE, Survey
from django_durable.metrics import Fleet
from django_durable.models import WorkflowStatus
from django_durable.models.queue import Turn
from django_durable.runs.lines import find_stuck_lines
from django_durable.runs.stats import MAX_EXPLAINED
from django_durable.testing import drain, shift
from django_durable.worker.maintenance.timers import enqueue_delayed
from django_durable.worker.maintenance.turns import pass_turns
from tests.factories import ExecutorFactory
from tests.support.stopped_runs import declare_with_undo
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

KEY = "endpoint:7"
ORDERED = {"limit_key": KEY, "ordered": True}
DAY = 86_400


@pytest.fixture(autouse=True)
def _worker():
    ExecutorFactory()


def fail():
    raise ConnectionError


def snooze():
    raise Snooze(60)


post = step(name="lines.post", max_attempts=1000, interval=60, max_interval=60)(fail)
poll = step(name="lines.poll")(snooze)
refund = step(name="lines.refund", max_attempts=1000, interval=60, max_interval=60)(lambda: fail())
charge = step(name="lines.charge", undo=refund)(lambda: None)


def declare(function, name="head", **options):
    return workflow(name=f"lines.{name}", **options)(function)


def line_up(head, behind=3, **options):
    """Enqueue `head` with runs behind it, and execute whatever can start."""
    first = head.using(**ORDERED, **options).enqueue()
    echo.using(**ORDERED).enqueue_many([((number,), {}) for number in range(behind)])
    drain()
    return first


def age(seconds):
    """Let time pass, also for the times that the test tools leave alone."""
    shift(seconds)
    WorkflowStatus.objects.update(updated_at=F("updated_at") - timedelta(seconds=seconds))
    Turn.objects.update(granted_at=F("granted_at") - timedelta(seconds=seconds))


def find_lines():
    return find_stuck_lines("default", MAX_AGE, 10)


def list_stuck(max_age=600):
    return [problem for problem in health.problems(max_age=max_age) if "stuck behind" in problem]


def manage(*arguments):
    output = StringIO()
    call_command(*arguments, stdout=output)
    return output.getvalue()


def awaiting_one(function=lambda: post()):
    child = declare(function, "child")
    return declare(lambda: child.enqueue().result())


def awaiting_several():
    child = declare(lambda: post(), "child")
    return declare(lambda: gather(child.enqueue(), child.enqueue()))


def deadlocked():
    child = declare(lambda: echo.using(**ORDERED).enqueue(1).result(), "child")
    return declare(lambda: child.enqueue().result())


STUCK = {
    "failing step": lambda: declare(lambda: post()),
    "snoozing step": lambda: declare(lambda: poll()),
    "failing workflow": lambda: declare(fail, max_attempts=1000, backoff=lambda attempt, error: 60),
    "snoozing workflow": lambda: declare(snooze),
    "broken rule": lambda: declare_with_undo(Group.objects.count),
    "failing undo": lambda: declare(lambda: [charge(), fail()]),
    "failing child": awaiting_one,
    "failing children": awaiting_several,
    "deadlock": deadlocked,
    "missing queue": lambda: declare(lambda: None).using(queue="nowhere"),
}


@pytest.mark.parametrize("build", STUCK.values(), ids=STUCK)
def test_a_stuck_line_fails_the_health_check_after_max_age(build):
    line_up(build())
    assert list_stuck() == []
    for _ in range(3):  # Further attempts are no progress.
        age(300)
        drain()
    (problem,) = list_stuck()
    assert f"key '{KEY}'" in problem
    assert "for 15 min" in problem
    assert list_stuck(max_age=1000) == list_stuck(max_age=None) == []


@pytest.mark.parametrize("head", ["failing workflow", "snoozing workflow"])
def test_a_line_stays_stuck_while_its_first_run_is_queued_for_another_attempt(head):
    line_up(STUCK[head]())
    age(900)
    enqueue_delayed("default")
    assert len(list_stuck()) == 1


def test_a_run_that_hangs_holds_up_its_line():
    seen = []

    @step(name="lines.hang")
    def hang():
        seen.append(len(find_lines()))
        age(1000)
        seen.append(len(find_lines()))

    line_up(declare(lambda: hang()))
    assert seen == [0, 1]


def test_every_report_names_the_key_and_the_time(admin_client):
    head = line_up(declare(lambda: post()), behind=30)
    assert KEY in manage("durable_status")
    assert health.problems(deep=True) == []
    age(3 * 3600)
    drain()
    # The time that this test really takes passes too, and the reports show it to the second.
    told = rf"ordered runs of key '{KEY}' have been stuck behind run '{head.id}' for 3 h( \d+ s)?\."
    cause = re.escape("Step lines.post failed (attempt 2 of 1000): ConnectionError.")
    assert re.search(f"{told} {cause} 30 runs", manage("durable_status"))
    (problem,) = json.loads(manage("durable_status", "--format=json"))["problems"]
    assert (problem["limit_key"], problem["runs"]) == (KEY, 30)
    with pytest.raises(CommandError, match=told):
        manage("durable_health")
    assert re.search(told, manage("durable_limits", "list"))
    (row,) = json.loads(manage("durable_limits", "list", KEY, "--format=json"))
    (sample,) = next(each for each in Fleet().collect() if "stuck" in each.name).samples
    assert sample.labels == {"limit_key": KEY}
    assert [row["stuck_seconds"], sample.value] == pytest.approx([3 * 3600] * 2, abs=60)
    (shown,) = admin_client.get("/admin/durable/").context["durable"]["problems"]
    assert re.search(told, shown.problem.text)
    assert admin_client.get(shown.runs.url).context["cl"].result_count == 30
    head.cancel()
    drain()
    assert Survey("default").find_problems() == []


FINE = {
    "delay": lambda: declare(lambda: None).using(delay=DAY),
    "sleep": lambda: declare(lambda: sleep(DAY)),
    "message": lambda: declare(lambda: recv("approval")),
    "sleeping child": lambda: awaiting_one(lambda: sleep(DAY)),
}


@pytest.mark.parametrize("build", FINE.values(), ids=FINE)
def test_a_wait_that_the_project_has_asked_for_is_no_problem(build):
    line_up(build())
    age(DAY / 2)
    assert Survey("default").find_problems() == []


@pytest.mark.parametrize("build", [FINE["delay"], FINE["sleep"]], ids=["delay", "sleep"])
def test_the_end_of_a_long_wait_is_no_problem(build):
    line_up(build())
    age(DAY + 1)
    assert find_lines() == []
    enqueue_delayed("default")
    assert find_lines() == []


def test_a_wait_for_a_message_after_a_delay_is_no_problem():
    head = line_up(FINE["message"](), delay=60)
    age(61)
    drain()
    age(DAY)
    assert (head.status, find_lines()) == (Status.WAITING, [])


@pytest.mark.parametrize("kind", ["queue", "workflow"])
def test_a_paused_line_is_not_stuck(kind):
    line_up(declare(lambda: post()))
    control.pause("default") if kind == "queue" else control.pause_workflows("lines.head")
    age(DAY)
    assert list_stuck() == []


def test_a_failing_run_holds_up_nothing_unless_a_run_behind_it_is_due():
    line_up(declare(lambda: post()), behind=0)
    age(3600)
    assert find_lines() == []
    echo.using(**ORDERED, delay=DAY).enqueue(1)
    age(3600)
    drain()
    assert find_lines() == []


def test_a_long_line_is_fine_as_long_as_it_moves():
    once = step(name="lines.once", max_attempts=2, interval=400)(fail)
    runs = declare(lambda: once()).using(**ORDERED).enqueue_many([((), {})] * 6)
    drain()
    for _ in range(4):
        age(401)
        drain()
        assert list_stuck() == []
    assert [run.status for run in runs[3:]] == [Status.FAILED, Status.WAITING, Status.DELAYED]


def test_a_schedule_whose_occurrences_pile_up_is_named_but_a_run_that_follows_is_not():
    job = declare(lambda: post(), schedulable=True)
    schedules.set("daily", job.using(deduplication_id="daily"), every=DAY, catch_up="all")
    now = datetime.now(UTC)
    assert schedules.backfill("daily", now - timedelta(days=3), now) == 3
    for _ in range(2):
        job.using(deduplication_id="other", on_duplicate="follow").enqueue()
        drain()
    assert list_stuck() == []
    age(601)
    drain()
    [problem] = list_stuck()
    assert "the runs of schedule 'daily' have been stuck behind run 'sched-" in problem
    assert find_lines() == []


def test_the_lines_that_have_been_stuck_the_longest_are_named():
    head = declare(lambda: post())
    keys = [f"endpoint:{number}" for number in range(MAX_EXPLAINED + 2, 0, -1)]
    for key in keys:
        head.using(limit_key=key, ordered=True).enqueue_many([((), {})] * 2)
        drain()
    assert [problem.limit_key for problem in Survey("default").find_problems()] == keys[:MAX_EXPLAINED]


@pytest.mark.parametrize("keys", [1, 500])
def test_the_search_reads_a_bounded_number_of_rows(keys):
    deliver = declare(lambda key: None, limit_key="endpoint:{key}", ordered=True)
    deliver.enqueue_many([((number % keys,), {}) for number in range(1000)])
    while pass_turns("default"):
        pass
    params = {"most": 20, "lines": 10, "patience": timedelta(0), "paused": None, "prefix": "limit "}
    with connection.cursor() as cursor:
        cursor.execute(sql.load("set_plans_and_timeouts"))
        cursor.execute(sql.load("set_sorts_forbidden"))
        cursor.execute(f"EXPLAIN (ANALYZE, FORMAT JSON) {sql.load('select_stuck_lines')}", params)
        plan = cursor.fetchone()[0][0]["Plan"]

    def count_rows(node):
        own = (node["Actual Rows"] + node.get("Rows Removed by Filter", 0)) * node["Actual Loops"]
        return max([own, *map(count_rows, node.get("Plans", ()))])

    assert plan["Actual Rows"] == min(keys, 10)
    assert count_rows(plan) <= 60
