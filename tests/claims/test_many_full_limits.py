"""A claim finds and skips full limit keys and partitions, however many there are."""

from typing import Any
from uuid import UUID

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from django_durable import Status
from django_durable.claims import usage
from django_durable.claims.in_flight import InFlight
from django_durable.claims.numbers import OldestInFlight
from django_durable.models import Limit, WorkflowStatus
from django_durable.planner.limits import QueueLimits, limit_bucket
from tests.claims.claimers import claimer_of
from tests.support.queue_world import ELSEWHERE, HERE, ME, PEER, PERIOD, QueueWorld, Row, load_rows
from tests.support.samples import STRANGE
from tests.support.sent_statements import texts

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def running(name: str | None, seq: int, *, of_key: bool = True, executor: UUID = PEER, **more: Any) -> Row:
    bucket = {"key": name} if of_key else {"partition": name}
    given = {"status": Status.PENDING, "executor": executor, "holds_slot": True, **more}
    return Row(f"r{seq}", seq, **bucket, **given)


def full_keys(oldest: OldestInFlight | None = None) -> list[str]:
    return sorted(usage.full_keys(oldest or OldestInFlight(), "default"))


def times(part: str, sent: CaptureQueriesContext) -> int:
    return sum(text.count(part) for text in texts(sent.captured_queries))


class TestKeys:
    def test_exhausted_limit_keys_are_found_whatever_characters_they_contain(self):
        rows = [running(key, seq) for seq, key in enumerate(STRANGE)]
        keys = {name: {"max_running": 1} for key in STRANGE for name in (key, f"{key}!")}
        QueueWorld(rows, keys=keys).load()
        known = OldestInFlight()
        assert full_keys(known) == sorted(STRANGE)
        assert full_keys(known) == sorted(STRANGE)

    def test_a_limit_key_is_full_when_its_concurrency_or_its_rate_is_used_up(self):
        keys = {
            "runs": {"max_running": 2},
            "has room": {"max_running": 2},
            "waits": {"max_running": 1},
            "left its slot": {"max_running": 1},
            "started": {"max_starts": 2, "window": PERIOD},
            "started long ago": {"max_starts": 1, "window": PERIOD},
            "both, runs": {"max_running": 1, "max_starts": 9, "window": PERIOD},
            "both, started": {"max_running": 9, "max_starts": 1, "window": PERIOD},
        }
        rows = [
            running("runs", 1),
            running("runs", 2, queue=ELSEWHERE),
            running("has room", 3),
            running("waits", 4, status=Status.WAITING, executor=None),
            running("left its slot", 5, status=Status.WAITING, executor=None, holds_slot=False),
            running("both, runs", 6),
            running("of no limit", 7),
        ]
        starts = [("started", 1), ("started", 30), ("started long ago", PERIOD + 5), ("both, started", 1)]
        QueueWorld(rows, keys=keys, starts=[(limit_bucket(key), age) for key, age in starts]).load()
        assert full_keys() == ["both, runs", "both, started", "runs", "started", "waits"]

    def test_no_limit_key_is_reported_as_full_if_there_are_no_limits_or_no_active_runs(self):
        assert full_keys() == []
        QueueWorld(keys={"a": {"max_running": 1}}).load()
        assert full_keys() == []

    def test_the_query_for_full_limit_keys_skips_rows_older_than_the_cached_oldest_claim(self):
        QueueWorld([running("a", 1), running("a", 2)], keys={"a": {"max_running": 2}}).load()
        first, second = WorkflowStatus.objects.order_by("claim_seq").values_list("claim_seq", flat=True)
        oldest = OldestInFlight()
        oldest.record_poll(second, frozenset())
        full_keys(oldest)
        assert oldest.get(limit_bucket("a")) == first
        WorkflowStatus.objects.filter(claim_seq=first).update(claim_seq=second - 1 + second)
        oldest.record(limit_bucket("a"), second)
        assert full_keys(oldest) == ["a"]
        oldest.record_poll(3 * second, frozenset())
        oldest.record(limit_bucket("a"), 3 * second)
        assert full_keys(oldest) == []

    def test_a_claim_respects_all_limits_when_there_are_more_limit_keys_than_one_query_checks(
        self, monkeypatch
    ):
        monkeypatch.setattr(usage, "MAX_LIMITS", 20)
        names = [f"full{number:02}" for number in range(40)]
        rows = [running(key, 100 + seq) for seq, key in enumerate(names)]
        rows += [Row(f"w{seq}", seq, key=key) for seq, key in enumerate([*names, "zfree", "zfree"], 1)]
        world = QueueWorld(rows, keys={key: {"max_running": 1} for key in [*names, "zfree"]}, slots=1)
        world.load()
        assert full_keys() == names[:20]
        assert [run.id for run in claimer_of(world).claim(HERE, 1).runs] == ["w41"] == world.expected()

    def test_the_query_for_full_limit_keys_has_a_bounded_size_however_many_keys_are_cached(self, monkeypatch):
        monkeypatch.setattr(usage, "MAX_LIMITS", 2)
        QueueWorld([running("b", 1)], keys={key: {"max_running": 1} for key in "abc"}).load()
        known = OldestInFlight()
        for key in "cbdafe":
            known.record(limit_bucket(key), 7)
        with CaptureQueriesContext(connection) as sent:
            assert full_keys(known) == ["b"]
        assert times("'a\x1fb'", sent) == 1

    @pytest.mark.parametrize("fair", [False, True])
    def test_a_claim_finds_many_exhausted_limit_keys_with_one_query_and_skips_their_runs(self, fair):
        names = [f"full{number:02}" for number in range(60)]
        rows = [running(key, 9000 + seq) for seq, key in enumerate(names)]
        rows += [Row(f"w{seq}", seq, key=names[seq % 60]) for seq in range(1, 3000)]
        rows += [Row(f"free{seq}", 5000 + seq, key="free") for seq in range(3)]
        keys = {key: {"max_running": 1} for key in [*names, "free"]}
        world = QueueWorld(rows, {"fair": fair}, keys={**keys, "free": {"max_running": 2}}, slots=5)
        world.load()
        with CaptureQueriesContext(connection) as sent:
            claims = claimer_of(world).claim(HERE, world.slots)
        assert [run.id for run in claims.runs] == ["free0", "free1"] == world.expected()
        assert times("WHERE capacity.free <= 0", sent) == 1
        assert times("AS given (key, oldest)", sent) == 2  # the keys of the first window, and the free one
        assert claims.stopped_by is not None
        assert not claims.stopped_by.queue_ended

    def test_the_next_claim_takes_runs_of_limit_keys_that_have_capacity_again(self):
        names = [f"full{number:02}" for number in range(25)]
        rows = [running(key, 9000 + seq) for seq, key in enumerate(names)]
        rows += [Row(f"w{seq}", seq, key=key) for seq, key in enumerate(names, 1)]
        world = QueueWorld(rows, keys={key: {"max_running": 1} for key in names})
        world.load()
        claimer = claimer_of(world)
        assert claimer.claim(HERE, 5).runs == []
        Limit.objects.filter(key="full07").update(max_running=2)
        WorkflowStatus.objects.filter(id="r9003").update(limit_key=None)
        assert [run.id for run in claimer.claim(HERE, 5).runs] == ["w4", "w8"]


class TestPartitions:
    def named(self, **limits: int) -> set[str | None]:
        in_flight = InFlight(HERE, QueueLimits(**limits), ME, OldestInFlight())
        usage.UsageCounter(in_flight, 1, using="default")
        return set(in_flight.list_full_partitions())

    def test_full_partitions_are_found_whatever_their_names_including_the_null_partition(self):
        names = [None, *STRANGE]
        load_rows([running(name, seq, of_key=False) for seq, name in enumerate(names)])
        assert self.named(partition_concurrency=1) == set(names)
        assert self.named(partition_concurrency=2) == set()

    def test_the_null_partition_is_found_when_it_is_the_only_full_one(self):
        load_rows([running(None, 1, of_key=False)])
        assert self.named(partition_concurrency=1) == {None}

    def test_a_partition_is_full_when_it_reaches_its_global_or_its_per_worker_concurrency(self):
        load_rows(
            [
                running("mine", 1, of_key=False, executor=ME),
                running("theirs", 2, of_key=False),
                running("both", 3, of_key=False, executor=ME),
                running("both", 4, of_key=False),
                running("elsewhere", 5, of_key=False, queue=ELSEWHERE),
                running("elsewhere", 6, of_key=False, queue=ELSEWHERE),
            ]
        )
        assert self.named(partition_concurrency=2) == {"both"}
        assert self.named(partition_worker_concurrency=1) == {"mine", "both"}
        assert self.named(partition_concurrency=2, partition_worker_concurrency=1) == {"mine", "both"}
        assert self.named(concurrency=1, partition_rate_limit=1) == set()

    def test_a_claim_finds_many_full_partitions_with_one_query_and_respects_other_limits(self):
        names = [None, *(f"full{number:02}" for number in range(60))]
        rows = [running(name, 9000 + seq, of_key=False) for seq, name in enumerate(names)]
        rows += [Row(f"w{seq}", seq, partition=names[seq % 61]) for seq in range(1, 2000)]
        rows += [Row(f"free{seq}", 5000 + seq, partition=f"free{seq % 4}", key="k") for seq in range(12)]
        limits = {"concurrency": 70, "worker_concurrency": 6, "partition_concurrency": 1}
        world = QueueWorld(rows, limits, keys={"k": {"max_running": 3}}, slots=8)
        world.load()
        with CaptureQueriesContext(connection) as sent:
            claims = claimer_of(world).claim(HERE, world.slots)
        assert [run.id for run in claims.runs] == ["free0", "free1", "free2"] == world.expected()
        assert times("WITH TIES", sent) == 1
