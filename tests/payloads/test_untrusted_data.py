"""Reading a payload or a form field never executes code that it names."""

import json
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path
from types import SimpleNamespace

import pytest

from django_durable import Status, register_exception, step, workflow
from django_durable.models import WorkflowStatus
from django_durable.payloads import error_state
from django_durable.payloads.serializer import decode, decode_error, encode_error
from django_durable.testing import drain
from tests.payloads import broken
from tests.payloads.stored import Kind

CALLS = []


class Trap:
    """Notes every way in which pickle would run its code."""

    def __new__(cls, *args):
        CALLS.append("__new__")
        return super().__new__(cls)

    def __reduce__(self):
        return Trap, ()

    def __setstate__(self, state):
        CALLS.append("__setstate__")

    def __setitem__(self, key, value):
        CALLS.append("__setitem__")

    def __del__(self):
        CALLS.append("__del__")

    def append(self, item):
        CALLS.append("append")


class TrapError(Exception):
    def __init__(self, code):
        CALLS.append("__init__")

    hook = property(fset=lambda error, value: CALLS.append("setter"))


@dataclass
class TrapData:
    hook = property(fset=lambda data, value: CALLS.append("setter"))


class Order:
    def __init__(self, number):
        self.number, self.same = number, self

    def label(self):
        return f"order {self.number}"


class Rejected(Exception):
    def __str__(self):
        return self.args[0].label()


def tagged(record):
    return {"$": "error", "v": json.dumps({"message": "why", **record})}


def holding(part):
    whole = {"class": "builtins:ValueError", "args": [part], "state": {}}
    return tagged({"type": "builtins:ValueError", "whole": whole})


def trap(*, call):
    filling = {"state": {"dict": [["a", 1]]}, "items": [1], "pairs": [[1, 2]]}
    return {"class": f"{__name__}:Trap", "call": call, "new": [], **filling}


ERROR = f"{__name__}:TrapError"
FORGED = {
    "called class": holding(trap(call=True)),
    "created object": holding(trap(call=False)),
    "object as an error": holding({"class": f"{__name__}:Trap", "args": [], "state": {}}),
    "property": tagged({"type": ERROR, "whole": {"class": ERROR, "args": [], "state": {"hook": 1}}}),
    "first format": tagged({"type": ERROR, "called": True, "args": "[1]", "state": {"hook": "1"}}),
    "dataclass": {"$": "dataclass", "v": [f"{__name__}:TrapData", {"hook": 1}]},
}


@workflow(name="data.ignore")
def ignore(value=None):
    return None


@pytest.mark.django_db
@pytest.mark.parametrize("kind", FORGED)
def test_a_forged_input_payload_executes_no_code(kind):
    run = ignore.enqueue()
    WorkflowStatus.objects.filter(pk=run.id).update(input=json.dumps({"args": [FORGED[kind]]}))
    drain()
    # An error's class is never replaced, so these arguments can't be read.
    assert run.status == (Status.DELAYED if kind == "object as an error" else Status.SUCCESS)
    assert CALLS == []


def held_again(value):
    return decode_error(encode_error(ValueError(value)), in_body=True).args[0]


@pytest.mark.parametrize(
    "value",
    [
        *(OrderedDict(a=1), Counter("aab"), deque([1], maxlen=2), SimpleNamespace(a=Path("b"))),
        *({Path("a")}, Fraction(1, 3), range(3)),
    ],
    ids=repr,
)
def test_standard_containers_in_an_error_keep_their_type(value):
    back = held_again(value)
    assert (type(back), back) == (type(value), value)


def test_a_defaultdict_in_an_error_is_restored_as_an_equal_dict():
    assert held_again(defaultdict(list, a=[1])) == {"a": [1]}


@pytest.mark.django_db
def test_an_unserializable_object_in_a_step_error_keeps_its_attributes_and_message():
    seen = []

    @step
    def reject():
        raise Rejected(Order(7))

    @workflow(name="data.rejected")
    def body():
        try:
            reject()
        except Rejected as error:
            (order,) = error.args
            seen.append((order.number, order.same is order, hasattr(order, "label")))
            raise

    run = body.enqueue()
    drain(replay=False)
    assert seen == [(7, True, False)]
    assert json.loads(run.record.error)["message"] == "order 7"
    with pytest.raises(Rejected) as raised:
        run.result()
    assert raised.value.args[0].number == 7


def test_register_exception_also_applies_to_errors_stored_before_the_registration(monkeypatch):
    monkeypatch.setattr(error_state, "REGISTERED", {})
    earlier = encode_error(ValueError(Order(7)))
    register_exception(Order, lambda order: order.number, Order)
    assert decode_error(earlier).args[0].label() == held_again(Order(7)).label() == "order 7"


def test_errors_stored_by_the_first_release_keep_their_attributes():
    def restored(path, *args):
        record = {"type": path, "message": "code 7", "called": True, "args": json.dumps(args), "state": {}}
        return decode_error(json.dumps(record))

    brief = restored("tests.payloads.broken:Brief", 7)
    assert (type(brief), brief.code, str(brief)) == (broken.Brief, 7, "code 7")
    assert restored("json.decoder:JSONDecodeError", "bad", "\n{", 2).lineno == 2


def test_an_error_whose_class_is_missing_is_restored_as_an_instance_of_all_its_base_classes():
    class Local(ValueError, broken.Renamed):
        pass

    back = decode_error(encode_error(Local()), in_body=True)
    assert isinstance(back, ValueError)
    assert isinstance(back, broken.Renamed)


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("value", "is_accepted"),
    [
        ({"$": "date", "v": "2027-01-01"}, True),
        ({"$": "enum", "v": ["tests.payloads.stored:Kind", "CARD"]}, True),
        ({"$": "enum", "v": ["http:HTTPStatus", "OK"]}, False),
        ({"$": "tuple", "v": [{"$": "text.safe", "v": "<script>"}]}, False),
        ({"$": "model", "v": ["auth.User", 1, "default"]}, False),
        (FORGED["called class"], False),
    ],
    ids=["plain", "same class", "other class", "html", "row", "error"],
)
def test_the_form_for_rerunning_a_workflow_accepts_only_plain_values_or_the_original_arguments(
    admin_client, value, is_accepted
):
    run = ignore.enqueue(Kind.CARD)
    page = f"/admin/durable/workflowstatus/{run.id}/again/"
    admin_client.post(page, {"arguments": json.dumps({"args": [value]})})
    new = [decode(row.input, "json")["args"] for row in WorkflowStatus.objects.exclude(pk=run.id)]
    assert new == ([[decode(json.dumps(value), "json")]] if is_accepted else [])


@pytest.mark.django_db
def test_a_deeply_nested_exception_group_is_recorded_as_the_error_of_the_run():
    @workflow(name="data.nested")
    def body():
        errors = ConnectionError(0)
        for number in range(1, 1500):
            errors = ExceptionGroup("no address answers", [errors, ConnectionError(number)])
        raise errors

    run = body.enqueue()
    drain()
    assert run.status == Status.ERROR
    assert "no address answers" in run.record.error
