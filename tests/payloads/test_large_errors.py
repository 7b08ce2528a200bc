"""Any error is stored with bounded work. What fits comes back whole, and a note names what was left out."""

import sys
from collections import defaultdict
from dataclasses import dataclass, field
from types import SimpleNamespace

import pydantic
import pytest
from django.test import override_settings

from django_durable import Status, step, workflow
from django_durable.exceptions import StepRetriesExhausted, repetition
from django_durable.payloads import errors
from django_durable.payloads.error_state import TEXT
from django_durable.payloads.serializer import decode_error, encode_error
from django_durable.tasks import task
from django_durable.testing import drain
from tests.system.fuzzed_data.graphs import NODES, PLACES, SHAPES, Node, Registered, as_attribute, build_graph

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}


@dataclass(eq=False)
class Category:
    siblings: list = field(repr=False)


class Peer(pydantic.BaseModel):
    siblings: object = pydantic.Field(repr=False)


class Report(dict):
    """Like the ReturnDict of Django REST framework, this is pickled as a plain dict."""

    def __reduce__(self):
        return dict, (dict(self),)


def store(error):
    return decode_error(encode_error(error))


def build_tangle():
    return build_graph("dense", 30, NODES["dict"])


def count_calls(function, *args):
    calls = 0

    def count(*_):
        nonlocal calls
        calls += 1

    sys.setprofile(count)
    try:
        function(*args)
    finally:
        sys.setprofile(None)
    return calls


@pytest.mark.parametrize("convert", [list, tuple, set, dict.fromkeys])
def test_a_container_that_fits_comes_back_whole(convert):
    error = store(as_attribute(convert(range(60_000))))
    assert error.details == convert(range(60_000))
    assert not hasattr(error, "__notes__")


def test_a_list_that_does_not_fit_is_left_out_and_leaves_room_for_the_rest():
    error = as_attribute([str(number) * TEXT for number in range(5)])
    error.report = "x" * 100_000
    error = store(error)
    assert (hasattr(error, "details"), len(error.report)) == (False, 100_000)
    assert "details (list)" in error.__notes__[0]


def test_an_argument_that_does_not_fit_cannot_be_mistaken_for_a_list():
    error = store(ValueError([str(number) * TEXT for number in range(5)], 7))
    with pytest.raises(TypeError, match="is too large"):
        list(error.args[0])
    assert (error.args[1], "args[0] (list)" in error.__notes__[0]) == (7, True)


@pytest.mark.parametrize("character", ["x", b"x"])
def test_a_text_is_stored_whole_or_cannot_be_used(character):
    shared = SimpleNamespace()
    error = as_attribute([character * TEXT, character * (TEXT + 1), shared, shared])
    for _ in range(2):  # A workflow that doesn't catch the error stores it again.
        error = store(error)
        whole, left_out, first, second = error.details
        assert whole == character * TEXT
        assert first is second
        with pytest.raises(TypeError, match="is too large"):
            len(left_out)
        assert "part of details" in error.__notes__[0]


def test_the_errors_of_a_retried_step_come_back_whole():
    error = store(StepRetriesExhausted("pay", [as_attribute(list(range(6000)))] * 2))
    assert error.errors[-1].details == list(range(6000))


def test_a_registered_error_may_be_larger():
    error = store(Registered(rows := [str(number) * TEXT for number in range(5)]))
    assert (type(error), error.args[0]) == (Registered, rows)


@pytest.mark.parametrize("details", [Report(quantity=["required"]), defaultdict(list, quantity=["required"])])
def test_a_dict_that_cannot_be_rebuilt_with_its_class_keeps_its_items(details):
    assert store(as_attribute(details)).details == {"quantity": ["required"]}


def test_such_a_dict_does_not_crowd_out_the_value_that_holds_it():
    rows = Report(dict.fromkeys(range(4000), "x" * 200))
    assert store(as_attribute({"rows": rows, "code": 7})).details["code"] == 7


def test_a_tree_whose_nodes_know_their_parent_keeps_its_top():
    root = build_graph("tree with parents", 4, NODES["dict"])
    assert store(as_attribute(root)).details["links"][0]["links"][0]["name"] == "books"
    with pytest.raises(pydantic.ValidationError) as raised:
        pydantic.TypeAdapter(int).validate_python(root)
    assert type(store(raised.value)) is pydantic.ValidationError


def test_objects_that_share_a_large_value_are_kept():
    catalogue = SimpleNamespace(prices=list(range(1000)))
    lines = store(ValueError([SimpleNamespace(catalogue=catalogue) for _ in range(600)])).args[0]
    assert lines[599].catalogue == catalogue


def test_a_simple_cycle_can_be_followed():
    root = {"name": "all"}
    root["children"] = [{"name": "books", "parent": root}]
    assert store(ValueError(root)).args[0]["children"][0]["parent"]["name"] == "all"


def test_objects_that_refer_to_each_other_are_restored_with_their_references():
    root = Node([])
    root.links += [Node([root]) for _ in range(500)]
    restored = store(ValueError(root)).args[0]
    assert [each.links[0] for each in restored.links] == [restored] * 500


@pytest.mark.parametrize("kind", [Category, Peer])
def test_an_argument_is_kept_if_its_repr_leaves_out_the_references(kind):
    siblings = []
    siblings += [kind(siblings=siblings) for _ in range(12)]
    assert type(store(ValueError(siblings[0])).args[0]).__name__ == kind.__name__


def test_a_long_list_of_one_row_is_not_taken_for_a_circular_value():
    rows = [{"id": 1}] * 600_000
    error = ValueError(rows)
    store(error)
    assert error.args[0] is rows


def test_only_the_argument_that_cannot_be_printed_is_replaced():
    error = store(ValueError("duplicate", build_tangle(), {"line": 7}))
    assert (error.args[0], type(error.args[1]), error.args[2]) == ("duplicate", str, {"line": 7})
    assert "args[1]" in error.__notes__[0]


@pytest.mark.parametrize(("node", "place"), [("dict", "argument"), ("dataclass", "attribute")])
@pytest.mark.parametrize("shape", SHAPES)
def test_the_work_grows_no_faster_than_the_size(shape, node, place, monkeypatch):
    monkeypatch.setattr(repetition, "PRINTED_ALLOWANCE", 100_000)  # Counting the calls is slow.
    monkeypatch.setattr(errors, "SIZE_BUDGET", 512 * 1024)
    monkeypatch.setattr("django_durable.payloads.values.SMALL", 1000)  # Measure both before encoding them.
    small, large = (PLACES[place](build_graph(shape, size, NODES[node])) for size in (1000, 10_000))
    # An error that doesn't fit is written twice.
    assert count_calls(encode_error, large) < 2 * 11 * count_calls(encode_error, small)


@step(max_attempts=2, interval=0)
def import_in_a_step():
    raise ValueError("duplicate", build_tangle())


@workflow(name="large_errors.import")
def import_in_a_workflow():
    import_in_a_step()


with override_settings(TASKS=TASKS):

    @task(max_attempts=2, backoff=lambda attempt, error: 0)
    def import_in_a_task():
        raise ValueError("duplicate", build_tangle())


@pytest.mark.django_db
def test_a_circular_error_is_retried_logged_and_stored(caplog, settings):
    settings.TASKS = TASKS
    run, result = import_in_a_workflow.enqueue(), import_in_a_task.enqueue()
    drain()
    result.refresh()
    assert (run.status, result.status) == (Status.ERROR, "FAILED")
    assert caplog.text.count("duplicate") >= 4
