"""The checks of the random asyncio programs find the faults that they are for, and no others."""

import pytest

from tests.support.shrinking import Shrinker, walk
from tests.testapp.asyncio_workflows import Entry, Execution
from tests.workflows.replay.asyncio_checks import find_faults
from tests.workflows.replay.asyncio_programs import FAMILIES, FLAGS, generate

BOOK = "atomic_step#1"


def list_kinds(*executions, rows=()):
    """Judge executions that are given as lines, such as "a returns". Each call returns its own label."""
    entries = []
    for number, lines in enumerate(executions, 1):
        for line in lines:
            label, _, event = line.partition(" ")
            entries.append(Entry("" if event == "executes" else str(number), event, label, label))
    return [fault.kind for fault in find_faults(entries, rows)]


def test_a_replay_must_keep_the_order_across_tasks():
    assert list_kinds(["a returns", "b returns"], ["b returns", "a returns"]) == ["a replay differs"]


def test_a_replay_may_stop_early_only_if_it_is_killed():
    first = ["a returns", "b returns"]
    assert list_kinds(first, ["a returns"], first) == []
    assert list_kinds(first, ["a returns", "main is suspended"]) == ["a replay differs"]
    assert list_kinds(first, ["a returns"], ["a returns", "c returns"]) == ["a replay differs"]


def test_the_teardown_is_no_part_of_a_trace():
    first = ["a is called", "b is cancelled", "a is suspended", "main is cancelled"]
    assert list_kinds(first, ["a is called", "a returns"]) == []


def test_ordinary_code_must_not_continue_after_a_suspension():
    assert list_kinds(["a is suspended", "b is called"]) == ["code continues after a suspension"]


def test_a_step_may_execute_again_only_until_its_result_is_seen():
    assert list_kinds(["a executes"], ["a executes", "a returns"]) == []
    assert list_kinds(["a returns"], ["a executes"]) == ["a step executes after its result was seen"]


def test_a_result_must_belong_to_its_call():
    (fault,) = find_faults([Entry("1", "returns", "a", "b")], [])
    assert fault.kind == "a call gets another's result"


@pytest.mark.parametrize(("event", "count"), [("returns", 1), ("raises", 0), ("is cancelled", 0)])
def test_an_atomic_step_has_a_row_only_if_it_returns(event, count):
    execution = [f"{BOOK} {event}", "main ends"]
    assert list_kinds(execution, rows=[BOOK] * count) == []
    assert list_kinds(execution, rows=[BOOK] * (1 - count)) == ["an atomic step has the wrong effect"]


def test_a_retry_may_repeat_only_the_atomic_steps_that_began_after_the_failure():
    call, failure, retry = f"{BOOK} is called", "a fails the run", [f"{BOOK} returns"]
    assert list_kinds([failure, call], retry, rows=[BOOK] * 2) == []
    assert list_kinds([call, failure], retry, rows=[BOOK] * 2) == ["an atomic step is booked twice"]


def test_a_seed_always_gives_the_same_program_with_distinct_ids():
    for family in FAMILIES:
        program = generate(7, family)
        ids = [node["id"] for node in walk(program)]
        assert program == generate(7, family)
        assert len(ids) == len(set(ids))


def test_each_kind_of_node_can_be_executed():
    kinds = {node["kind"] for seed in range(100) for node in walk(generate(seed))}
    assert kinds >= {kind for family in FAMILIES.values() for kind in family.kinds}
    assert kinds <= vars(Execution).keys()


def test_each_reduction_is_smaller_so_that_shrinking_ends():
    shrinker = Shrinker()
    shrinker.flags = FLAGS
    for program in map(generate, range(5)):
        assert max(map(shrinker.measure, shrinker.list_reductions(program))) < shrinker.measure(program)
