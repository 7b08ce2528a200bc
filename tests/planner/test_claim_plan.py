"""Examples of how the planner picks runs, asks for more rows and reports full limits."""

import pytest

from django_durable.planner.capacity import END, HEAD, Candidate, FreeCapacity, PartitionCapacity, Position
from django_durable.planner.plan import Planner
from tests.planner.worlds import count_passes


def row(line: int, key: str | None = None, partition: str | None = None, rank: int = 0) -> Candidate:
    return Candidate(f"w{line}", rank, line, partition, key)


def rows_of(*keys: str) -> list[Candidate]:
    return [row(line, key) for line, key in enumerate(keys)]


def planned(planner: Planner) -> list[str]:
    return [candidate.id for candidate in planner.plan]


class TestFinalPlan:
    def test_a_plan_is_not_final_before_any_rows_are_read(self):
        planner = Planner(FreeCapacity(1))
        assert (planner.is_final, planner.plan, planner.request_cursor()) == (False, [], HEAD)

    @pytest.mark.parametrize(
        "capacity", [FreeCapacity(0), FreeCapacity(3, queue=0), FreeCapacity(3, queue=-2)]
    )
    def test_a_plan_is_final_immediately_when_there_is_no_capacity(self, capacity):
        assert Planner(capacity).is_final

    def test_a_plan_is_final_immediately_when_all_partitions_are_full(self):
        assert Planner(
            FreeCapacity(3, partition=PartitionCapacity(worker=0), partitions={"a": PartitionCapacity(0)})
        ).is_final

    def test_a_plan_in_default_order_is_final_once_its_slots_are_filled(self):
        planner = Planner(FreeCapacity(2))
        planner.read(rows_of("a", "a", "b"), ended=False)
        assert (planner.is_final, planned(planner)) == (True, ["w0", "w1"])

    def test_the_plan_for_a_fair_queue_is_final_once_every_slot_goes_to_a_different_limit_key(self):
        planner = Planner(FreeCapacity(2), fair=True)
        planner.read(rows_of("a", "a", "b"), ended=False)
        assert (planner.is_final, planned(planner)) == (True, ["w0", "w2"])

    def test_the_plan_for_a_fair_queue_is_not_final_while_all_its_rows_have_the_same_limit_key(self):
        planner = Planner(FreeCapacity(2), fair=True)
        planner.read(rows_of("a", "a"), ended=False)
        assert not planner.is_final
        planner.read([row(9, "b")], ended=False)
        assert (planner.is_final, planned(planner)) == (True, ["w0", "w9"])

    def test_a_full_plan_for_a_fair_queue_is_final_once_a_lower_priority_row_is_read(self):
        planner = Planner(FreeCapacity(2), fair=True)
        planner.read([row(1, "a", rank=-1), row(2, "a", rank=-1), row(3, "a")], ended=False)
        assert planner.is_final

    def test_the_cursor_advances_to_the_last_scanned_position(self):
        planner = Planner(FreeCapacity(2, keys={"a": 0}))
        planner.read([row(1, "b")], ended=False, reached=(0, 9))
        assert (planner.is_final, planner.request_cursor()) == (False, (0, 9))

    def test_each_read_window_is_twice_as_large_as_the_previous_one(self):
        planner = Planner(FreeCapacity(20))
        sizes = [planner.window]
        for line in range(2):
            planner.read([row(line)], ended=False)
            sizes.append(planner.window)
        assert sizes == [80, 160, 320]


class TestExclusions:
    def test_a_limit_key_that_is_already_full_is_excluded_from_the_first_read(self):
        assert Planner(FreeCapacity(1, keys={"a": 0, "b": 1})).exclusions == (["a"], [], [])

    def test_without_fairness_a_limit_key_is_no_longer_read_once_the_plan_uses_all_its_capacity(self):
        planner = Planner(FreeCapacity(3, keys={"a": 1}))
        planner.read(rows_of("a", "a"), ended=False)
        assert planner.exclusions.keys == ["a"]

    def test_a_fair_queue_gives_the_last_slot_of_a_limit_key_to_a_later_row_in_an_idle_partition(self):
        planner = Planner(FreeCapacity(3, keys={"k": 1}), fair=True, busy={"p:a": 1})
        planner.read([row(1, "k", "a")], ended=False)
        assert planner.exclusions.keys == []
        planner.read([row(2, "k", "b")], ended=True)
        assert planned(planner) == ["w2"]

    def test_with_fairness_a_limit_key_is_no_longer_read_once_the_plan_has_enough_of_its_rows(self):
        planner = Planner(FreeCapacity(3, keys={"k": 1}), fair=True, busy={"k:k": 1})
        planner.read(rows_of("k", "k"), ended=False)
        assert planner.exclusions == ([], [], ["k:k"])

    def test_the_null_partition_is_excluded_from_later_reads_once_it_is_full(self):
        planner = Planner(FreeCapacity(3, partition=PartitionCapacity(1)))
        planner.read([row(1), row(2, "k"), row(3, None, "a")], ended=False)
        assert (planned(planner), planner.exclusions.partitions) == (["w1", "w3"], [None, "a"])

    def test_reads_of_a_fair_queue_exclude_limit_keys_that_are_too_busy_to_be_picked(self):
        planner = Planner(FreeCapacity(2), fair=True, busy={"k:a": 1, "k:b": 1, "k:unmet": 1, "k:far": 5})
        planner.read(rows_of("a", "b", "a"), ended=False)
        assert not planner.is_final
        assert set(planner.exclusions.groups) == {"k:a", "k:b", "k:unmet", "k:far"}

    def test_an_excluded_limit_key_is_read_again_when_it_gains_capacity(self):
        planner = Planner(FreeCapacity(2, keys={"a": 0}))
        planner.read(rows_of("b", "c"), ended=False)
        assert planner.is_final
        planner.recount(FreeCapacity(2, keys={"a": 1}), {})
        assert (planner.is_final, planner.request_cursor(), planner.exclusions.keys) == (False, HEAD, [])
        planner.read([row(-1, "a"), *rows_of("b", "c")], ended=False)
        assert (planner.is_final, planned(planner), count_passes(planner)) == (True, ["w-1", "w0"], 2)

    def test_the_queue_is_read_again_from_the_start_if_a_limit_key_regains_capacity_during_a_read(self):
        planner = Planner(FreeCapacity(2, keys={"a": 0}))
        planner.read([row(5, "b")], ended=False)
        assert planner.request_cursor() == (0, 5)
        planner.recount(FreeCapacity(1, keys={"a": 1}), {})
        assert not planner.is_final
        planner.read([row(6, "b")], ended=False)
        assert planner.request_cursor() == HEAD


class TestLocking:
    def test_a_row_locked_by_another_claim_is_skipped_but_counts_toward_its_limit(self):
        planner = Planner(FreeCapacity(1, keys={"a": 2}))
        planner.read(rows_of("a", "a", "a", "b"), ended=True)
        planner.contended(["w0"])
        assert planner.to_lock == ["w1"]
        planner.contended(["w1"])
        assert planner.to_lock == ["w3"]

    def test_a_deleted_row_frees_its_capacity_for_the_next_row(self):
        planner = Planner(FreeCapacity(1, keys={"a": 1}))
        planner.read(rows_of("a", "a"), ended=True)
        planner.gone(["w0"])
        assert planner.to_lock == ["w1"]

    def test_a_deleted_row_stays_out_of_the_plan_if_it_is_read_again(self):
        planner = Planner(FreeCapacity(1))
        planner.read(rows_of("a", "b"), ended=False)
        planner.gone(["w0"])
        planner.read(rows_of("a", "b"), ended=True)
        assert planned(planner) == ["w1"]

    def test_deleting_a_row_outside_the_plan_does_not_change_the_plan(self):
        planner = Planner(FreeCapacity(1, keys={"a": 0}))
        planner.read(rows_of("a", "b"), ended=True)
        planner.gone(["w0", "w9"])
        planner.gone(["w0"])
        assert planned(planner) == ["w1"]

    def test_a_row_that_this_claim_has_locked_stays_in_the_plan_and_is_not_locked_again(self):
        planner = Planner(FreeCapacity(2))
        planner.read(rows_of("a", "b"), ended=True)
        planner.taken(["w0"])
        assert (planned(planner), planner.to_lock) == (["w0", "w1"], ["w1"])

    def test_the_plan_is_recomputed_in_queue_order_after_one_of_its_rows_is_deleted(self):
        planner = Planner(FreeCapacity(3, keys={"j": 1}, partition=PartitionCapacity(1)))
        planner.read([row(1, "k", "a"), row(2, "j", "a"), row(3, "j", "b")], ended=True)
        assert planned(planner) == ["w1", "w3"]
        planner.taken(["w3"])
        planner.gone(["w1"])
        assert planned(planner) == ["w2"]

    def test_skipped_rows_are_read_again_if_another_claim_has_locked_a_planned_row(self):
        planner = Planner(FreeCapacity(2), fair=True, busy={"k:a": 0, "k:b": 1})
        planner.read([row(1, "a"), row(2, "b")], ended=False)
        assert set(planner.exclusions.groups) >= {"k:a", "k:b"}
        planner.read([], ended=True)
        assert (planner.is_final, planned(planner)) == (True, ["w1", "w2"])
        planner.contended(["w2"])
        assert (planner.is_final, planner.request_cursor()) == (False, (0, 2))
        planner.read([row(3, "b")], ended=True)
        assert (planner.is_final, planned(planner)) == (True, ["w1", "w3"])


class TestGroupListing:
    def test_a_plan_is_final_without_reading_rows_if_every_limit_key_in_the_queue_is_full(self):
        planner = Planner(FreeCapacity(5, keys={"a": 0, "b": 0}))
        planner.directory({"k:a": (0, 1), "k:b": (0, 2)})
        assert (planner.is_final, planner.request_groups()) == (True, [])

    def test_a_plan_is_final_once_the_queue_is_known_to_be_empty(self):
        planner = Planner(FreeCapacity(5))
        planner.directory({})
        assert planner.is_final

    def test_the_plan_for_a_fair_queue_is_final_once_all_limit_keys_are_known_to_be_equally_busy(self):
        keys = [f"t{number}" for number in range(400)]
        planner = Planner(FreeCapacity(20), fair=True, busy={f"k:{key}": 1 for key in keys})
        planner.read(rows_of(*keys[:80]), ended=False)
        assert not planner.is_final
        planner.directory({f"k:{key}": (0, line) for line, key in enumerate(keys)})
        assert (planner.is_final, len(planner.plan)) == (True, 20)

    def test_the_planner_reads_the_least_busy_limit_key_first_and_skips_keys_that_are_too_busy(self):
        planner = Planner(FreeCapacity(3), fair=True, busy={"k:b": 1, "k:c": 2, "k:d": 3})
        planner.read(rows_of("a", "a", "a", "a"), ended=False)
        places: dict[str, Position] = {
            "k:a": (0, 0),
            "k:b": (0, 30),
            "k:c": (0, 20),
            "k:d": (0, 10),
            "k:e": (0, 40),
        }
        planner.directory(places)
        assert [seek.group for seek in planner.request_groups()] == ["k:e", "k:b"]
        assert [seek.after for seek in planner.request_groups()] == [(0, 39), (0, 29)]

    def test_each_read_of_a_fairness_group_continues_after_the_last_row_of_the_previous_read(self):
        planner = Planner(FreeCapacity(4))
        planner.directory({"": (0, 1)})
        planner.read_group("", [row(1), row(2)], ended=False)
        assert planner.request_groups()[0].after == (0, 2)
        planner.read_group("", [row(3)], ended=True)
        assert (planner.is_final, planned(planner)) == (True, ["w1", "w2", "w3"])

    def test_a_partition_is_read_again_from_the_start_if_a_limit_key_regains_capacity_during_a_read(self):
        planner = Planner(FreeCapacity(2, keys={"k": 0}))
        planner.directory({"p:a": (0, 1)})
        seek = planner.request_groups()[0]
        planner.recount(FreeCapacity(2, keys={"k": 1}), {})
        assert not planner.is_final
        planner.read_group(seek.group, [row(7, None, "a")], ended=True)
        assert [seek.after for seek in planner.request_groups()] == [(0, 0)]
        planner.read_group(seek.group, [], ended=False)
        assert [seek.after for seek in planner.request_groups()] == [(0, 0)]

    def test_reading_the_rows_of_one_limit_key_before_the_keys_are_listed_raises_an_error(self):
        with pytest.raises(ValueError, match="'k:a' was read on its own"):
            Planner(FreeCapacity(1)).read_group("k:a", [], ended=True)

    def test_a_partition_is_read_again_when_a_full_limit_key_regains_capacity(self):
        """The key was left out of windows far behind the group, and of the group from its own place on."""
        busy = {"p:a": 1, "p:b": 1, "p:c": 1}
        planner = Planner(FreeCapacity(4, queue=2), fair=True, busy=busy)
        planner.read([row(1, None, "b"), row(2, None, "c")], ended=False)
        assert set(planner.exclusions.groups) >= {"p:a", "p:b", "p:c"}
        planner.read([row(10, None, "d")], ended=False)
        planner.recount(FreeCapacity(4, queue=2, keys={"k": 0}), busy)
        planner.directory({"p:a": (0, 4), "p:b": (0, 1), "p:c": (0, 2), "p:d": (0, 10)})
        planner.gone(["w1", "w2", "w10"])
        for group in ("p:b", "p:c", "p:d"):
            planner.read_group(group, [], ended=True)
        assert [(seek.group, seek.after) for seek in planner.request_groups()] == [("p:a", (0, 3))]
        assert planner.exclusions.keys == ["k"]
        planner.read_group("p:a", [row(5, None, "a")], ended=True)
        assert (planner.is_final, planned(planner)) == (True, ["w5"])
        planner.recount(FreeCapacity(4, queue=2, keys={"k": 1}), busy)
        assert next(seek.after for seek in planner.request_groups() if seek.group == "p:a") <= (0, 3)


class TestStoppedBy:
    def stop(self, capacity: FreeCapacity, rows: list[Candidate], ended: bool = True) -> dict[str, object]:
        planner = Planner(capacity)
        planner.read(rows, ended)
        return {name: value for name, value in planner.stopped_by._asdict().items() if value}

    def test_a_claim_with_spare_capacity_stops_at_the_end_of_the_queue(self):
        assert self.stop(FreeCapacity(3), rows_of("a")) == {"queue_ended": True}

    def test_a_claim_stops_when_the_worker_has_no_free_slot(self):
        assert self.stop(FreeCapacity(1), rows_of("a", "b")) == {"slots": True}

    def test_a_claim_stops_when_the_queue_has_no_capacity(self):
        assert self.stop(FreeCapacity(3, queue=1), rows_of("a", "b")) == {"queue": True}

    def test_exhausted_limit_keys_are_reported_in_the_order_of_their_waiting_rows(self):
        capacity = FreeCapacity(9, keys={"a": 0, "b": 1, "c": 0, "d": 1})
        assert self.stop(capacity, rows_of("c", "b", "b", "a", "d")) == {"limit_keys": ("c", "b", "a")}

    def test_full_partitions_are_reported_including_the_null_partition(self):
        capacity = FreeCapacity(9, partition=PartitionCapacity(1))
        rows = [row(1), row(2), row(3, None, "a"), row(4, None, "a"), row(5, None, "b")]
        assert self.stop(capacity, rows) == {"partitions": (None, "a")}

    def test_an_exhausted_limit_key_is_reported_even_if_none_of_its_rows_were_read(self):
        planner = Planner(FreeCapacity(9, keys={"a": 0}))
        planner.directory({"k:a": (0, 1)})
        assert planner.stopped_by.limit_keys == ("a",)
        assert not planner.stopped_by.queue_ended

    def test_the_end_of_the_queue_is_not_reported_if_a_full_limit_key_was_skipped(self):
        planner = Planner(FreeCapacity(9, keys={"a": 0}))
        planner.read([], ended=True)
        assert (planner.is_final, planner.request_cursor(), planner.stopped_by.queue_ended) == (
            True,
            END,
            False,
        )
