"""A limit with `pattern=True` applies to each matching key separately."""

import json
import time
from collections import Counter
from uuid import uuid4

import pytest
from django.core.management import CommandError
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from django_durable import Status, control, step, workflow
from django_durable.claims.claimer import Claimer
from django_durable.claims.rates import seconds_to_next_start
from django_durable.exceptions import InvalidLimit, InvalidOption
from django_durable.models import Limit, RateStart
from django_durable.models.limit import read_holds
from django_durable.planner.limits import QueueLimits
from django_durable.testing import drain, shift
from django_durable.worker.maintenance.retention import Pruner
from tests.benchmarks.data_sets import load_sleepers
from tests.claims.claimers import claimer_of
from tests.support.commands import durable_limits
from tests.support.queue_world import HERE, PEER, QueueWorld, Row, load_rows
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db, pytest.mark.rotating]

SCANS = "SELECT sum(seq_scan + idx_scan) FROM pg_stat_xact_user_tables"
ENTRIES_READ = """
SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid))::bigint
FROM pg_index WHERE indrelid = 'durable_workflow_status'::regclass
"""


def enqueue(*keys, each=4):
    return [echo.using(limit_key=key).enqueue(1) for key in keys for _ in range(each)]


def claim_by_key():
    return Counter(run.limit_key for run in claim_ready(slots=50))


def test_an_exact_limit_overrides_patterns_and_the_longest_pattern_wins():
    Limit.objects.set("c:*", max_running=1, pattern=True)
    Limit.objects.set("c:big:*", max_running=2, pattern=True)
    Limit.objects.set("c:big:7", max_running=None, max_starts=3, per=60)
    enqueue("c:1", "c:2", "c:*", "c:big:1", "c:big:7", "c", "C:1")
    assert claim_by_key() == {"c:1": 1, "c:2": 1, "c:*": 1, "c:big:1": 2, "c:big:7": 3, "c": 4, "C:1": 4}


def test_no_character_is_a_wildcard_except_the_star_in_a_pattern_limit():
    Limit.objects.set("a*", max_running=1, pattern=False)
    Limit.objects.set("%_\\*", max_running=1, pattern=True)
    enqueue("a*", "ab", "%_\\1", "xy\\1")
    assert claim_by_key() == {"a*": 1, "ab": 4, "%_\\1": 1, "xy\\1": 4}


@pytest.mark.parametrize("key", ["c", "c:*:d", "*c*"])
def test_a_pattern_must_have_exactly_one_star_at_its_end(key):
    with pytest.raises(InvalidLimit, match="must end with"):
        Limit.objects.set(key, max_running=1, pattern=True)


@pytest.mark.parametrize("key", ["customer:*", "*", "customer:*:api", "customer:{customer.pk}"])
def test_a_new_key_that_looks_like_a_pattern_must_say_whether_it_is_one(key, admin_client):
    with pytest.raises(InvalidLimit, match="set pattern to True"):
        Limit.objects.set(key, concurrency=1)
    with pytest.raises(CommandError, match="--no-pattern"):
        durable_limits("set", key, "--concurrency", "1")
    with pytest.raises(InvalidLimit, match="one of its keys"):
        Limit.objects.hold(key, 60)
    response = admin_client.post("/admin/durable/limit/add/", {"key": key, "max_running": 1})
    assert list(response.context["adminform"].form.errors) == ["pattern"]
    assert (Limit.objects.count(), read_holds("default")) == (0, {})
    Limit.objects.set(key, concurrency=1, pattern=False)
    assert Limit.objects.set(key, concurrency=2).pattern is False
    Limit.objects.hold(key, 60)
    assert list(read_holds("default")) == [key]


def test_the_admin_adds_a_pattern_and_edits_an_exact_key_with_a_star(admin_client):
    Limit.objects.set("a*", concurrency=1, pattern=False)
    admin_client.post("/admin/durable/limit/add/", {"key": "b*", "max_running": 1, "pattern": "on"})
    admin_client.post("/admin/durable/limit/a*/change/", {"max_running": 2})
    assert list(Limit.objects.values_list("key", "max_running", "pattern")) == [
        ("a*", 2, False),
        ("b*", 1, True),
    ]


def test_the_start_and_hold_methods_reject_pattern_limits():
    Limit.objects.set("c:*", max_running=1, pattern=True)
    with pytest.raises(InvalidOption, match="c:1"):
        echo.using(limit_key="c:1").start(1)
    with pytest.raises(InvalidLimit, match="one of its keys"):
        Limit.objects.hold("c:*", 60)


def test_pruning_keeps_the_start_times_that_a_pattern_rate_limit_still_counts():
    Limit.objects.set("c:*", max_starts=1, per=3600, pattern=True)
    enqueue("c:1", "c:2")
    assert drain() == 2
    shift(1800)
    Pruner("default", {}).run_once()
    stopped = Claimer(uuid4(), "default").claim("default", 5).stopped_by
    seconds = seconds_to_next_start("default", QueueLimits(), stopped, time.monotonic(), "default")
    assert seconds == pytest.approx(1800, abs=60)
    shift(2000)
    Pruner("default", {}).run_once()
    assert (RateStart.objects.count(), drain()) == (0, 2)


def test_steps_respect_a_pattern_limit_and_changes_to_it():
    call = step(name="call", limit_key="c:{customer}")(lambda customer: customer)
    body = workflow(name="calls")(lambda customer: call(customer))
    Limit.objects.set("c:*", max_starts=1, per=3600, pattern=True)
    runs = [body.enqueue(customer) for customer in (1, 1, 2)]
    drain()
    assert [run.status for run in runs] == [Status.SUCCESS, Status.WAITING, Status.SUCCESS]
    Limit.objects.set("c:*", max_starts=2)
    drain()
    assert runs[1].result() == 1


class TestDisplay:
    @pytest.fixture
    def queued(self):
        assert "each matching key" in durable_limits("set", "c:*", "--concurrency", "2", "--pattern")
        Limit.objects.set("c:9", max_running=3)
        runs = [*enqueue("c:1", each=1), *enqueue("c:9", "c:3", "c:2")]
        claim_by_key()
        return runs[-1]

    def test_the_usage_reported_for_a_pattern_limit_is_that_of_its_busiest_limit_key(self, queued):
        def get_usage(keys=None):
            return {
                use.key: (use.max_running, use.running, use.waiting) for use in Limit.objects.in_use(keys)
            }

        assert get_usage() == {"c:*": (2, 2, 4), "c:9": (3, 3, 1)}
        assert get_usage(["c:1", "c:2", "d"]) == {"c:1": (2, 1, 0), "c:2": (2, 2, 2)}

    def test_a_pattern_reports_only_the_keys_that_it_applies_to(self):
        for pattern, most in (("*", 1), ("c:*", 2), ("c:1*", 3), ("unused*", 1)):
            Limit.objects.set(pattern, rate_limit=most, rate_period=60, pattern=True)
        Limit.objects.set("c:19", rate_limit=4, rate_period=60)
        enqueue("d", "c:2", "c:11", "c:19")
        claim_by_key()
        usage = {use.key: (use.running, use.starts, use.waiting) for use in Limit.objects.in_use()}
        assert usage == {
            "*": (1, 1, 3),
            "c:*": (2, 2, 2),
            "c:1*": (3, 3, 1),
            "c:19": (4, 4, 0),
            "unused*": (0, 0, 0),
        }

    def test_the_usage_of_a_pattern_needs_no_lookup_for_each_key(self):
        Limit.objects.set("*", concurrency=2, pattern=True)
        Limit.objects.set("s*", concurrency=2, pattern=True)
        load_sleepers(1000, "limit_key")
        with connection.cursor() as cursor:
            (before,) = cursor.execute(SCANS).fetchone()
            assert {use.key: use.running for use in Limit.objects.in_use()} == {"*": 0, "s*": 1}
            (after,) = cursor.execute(SCANS).fetchone()
        assert after - before < 100

    def test_the_limits_command_marks_pattern_limits(self, queued):
        assert "c:*: a pattern" in durable_limits("list")
        listed = json.loads(durable_limits("list", "--format", "json"))
        assert {row["key"]: row.get("pattern") for row in listed} == {"c:*": True, "c:9": None}
        assert "limited by c:*" in durable_limits("clear", "c:9")

    def test_the_wait_reason_and_the_admin_show_the_usage_of_a_key_that_matches_a_pattern_limit(
        self, queued, admin_client
    ):
        (reason,) = [reason for reason in control.why_waiting(queued.id) if reason.cause == "limit_full"]
        assert (reason.limit_key, reason.used, reason.limit, len(reason.holders)) == ("c:2", 2, 2, 2)
        response = admin_client.get(reverse("admin:durable_limit_change", args=["c_3A2"]), follow=True)
        assert response.context["original"].key == "c:*"
        assert "2 of 2" in admin_client.get(reverse("admin:durable_limit_changelist")).content.decode()


@pytest.mark.slow
@pytest.mark.parametrize("fair", [False, True])
@pytest.mark.parametrize("pruned", [0, 3000])
@pytest.mark.usefixtures("new_tables")
def test_the_cost_of_a_claim_does_not_grow_with_the_backlog_behind_many_exhausted_limit_keys(
    fair, pruned, execute
):
    keys = [f"c:{number}" for number in range(1000)]
    running = {"status": Status.PENDING, "executor": PEER, "holds_slot": True}
    if pruned:  # The statistics show a nearly empty table, and the index of the runs in flight is large.
        load_rows(Row(f"old{seq}", seq, key=f"c:{seq % 7}", **running) for seq in range(pruned))
        for _ in range(10):
            execute("UPDATE durable_workflow_status SET claim_seq = nextval('durable_claim_seq')")
        execute("DELETE FROM durable_workflow_status WHERE seq > 3")
        execute("ANALYZE durable_workflow_status")
        execute("DELETE FROM durable_workflow_status")
    rows = [Row(f"r{seq}", seq, key=key, **running) for seq, key in enumerate(keys)]
    rows += [Row(f"free{seq}", 10**6 + seq, key=f"c:free{seq}") for seq in range(2)]
    world = QueueWorld(rows, {"fair": fair}, patterns={"c:*": {"max_running": 1}})
    world.load()

    def claim(backlog):
        load_rows(Row(f"w{seq}", 2000 + seq, key=keys[seq % len(keys)]) for seq in backlog)
        ((before,),) = execute(ENTRIES_READ)
        with CaptureQueriesContext(connection) as sent:
            (run,) = claimer_of(world).claim(HERE, 1).runs
        return run.id, len(sent), execute(ENTRIES_READ)[0][0] - before

    short, long = claim(range(4000)), claim(range(4000, 12_000))
    assert (short[0], long[0]) == ("free0", "free1")
    assert long[1] <= short[1] < 25
    assert 0 < long[2] < 1.1 * short[2]
