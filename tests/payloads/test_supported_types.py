"""Stored instances are rebuilt without their constructors, or rejected if their class no longer fits."""

import dataclasses
import enum
import sys
import types
from datetime import UTC, date, datetime
from decimal import Decimal
from uuid import UUID

import pytest

from django_durable.exceptions import InvalidOption, NotSerializable, PayloadUnreadable
from django_durable.payloads import classes, supported_types
from django_durable.payloads.classes import format_path, get_class_path, is_importable, type_name
from django_durable.payloads.serializer import decode, encode, json_serializer
from django_durable.payloads.supported_types import register_codec
from django_durable.payloads.values import tagged_leaf
from tests.payloads import stored
from tests.payloads.stored import Colour, Frozen, Money, Plain, Point, Right, Tagged

HERE = "tests.payloads.stored"


@pytest.fixture
def registry(monkeypatch):
    monkeypatch.setattr(supported_types, "FAMILIES", {})
    monkeypatch.setattr(supported_types, "BY_TAG", supported_types.BY_TAG.copy())
    monkeypatch.setattr("django_durable.payloads.values.BY_TAG", supported_types.BY_TAG)


def write(value):
    return encode(value, "it", "json")


def refusal(value):
    with pytest.raises(NotSerializable) as caught:
        write(value)
    return str(caught.value)


def unreadable(text):
    with pytest.raises(PayloadUnreadable) as caught:
        decode(text, "json")
    return str(caught.value)


def test_decoding_a_dataclass_does_not_call_its_constructor():
    kept = Frozen("x")
    object.__setattr__(kept, "key", "never")
    assert decode(write(kept), "json") == kept


def test_a_dataclass_made_through_its_generic_alias_is_restored():
    box = stored.Box[int](3)
    assert decode(write(box), "json") == box


@pytest.mark.parametrize(
    ("kind", "moment"),
    [("FakeDatetime", datetime(2030, 1, 1, 12, tzinfo=UTC)), ("FakeDate", date(2030, 1, 1))],
)
def test_a_freezegun_date_or_datetime_is_restored_as_the_real_type(kind, moment):
    held = type(kind, (type(moment),), {"__module__": "freezegun.api"})
    parts = moment.timetuple()[:3] if kind == "FakeDate" else (*moment.timetuple()[:6], 0, UTC)
    back = decode(write({"at": [held(*parts)]}), "json")["at"][0]
    assert (type(back), back) == (type(moment), moment)


def test_extra_dataclass_attributes_are_restored_and_cached_ones_are_recomputed():
    money = Money(Decimal("1.10"))
    vars(money)["note"] = "extra"
    assert money.doubled() == Decimal("2.20")
    back = decode(write(money), "json")
    assert (back, vars(back)["note"], back.doubled()) == (money, "extra", Decimal("2.20"))


def test_a_newly_added_field_gets_its_default_when_decoding():
    back = decode(f'{{"$":"dataclass","v":["{HERE}:Money",{{"amount":1}}]}}', "json")
    assert back == Money(1, "EUR", [])


def test_a_new_required_dataclass_field_is_reported_when_decoding():
    assert "new field 'amount'" in unreadable(f'{{"$":"dataclass","v":["{HERE}:Money",{{}}]}}')


def test_a_field_removed_from_a_slots_dataclass_is_reported_when_decoding():
    assert "gone" in unreadable(f'{{"$":"dataclass","v":["{HERE}:Frozen",{{"key":1,"gone":2}}]}}')


def test_a_dataclass_with_an_unset_field_cannot_be_serialized():
    money = Money(1)
    del money.amount
    assert "not set" in refusal([money])


def test_a_dataclass_that_is_also_a_dict_is_refused():
    assert "also a dict" in refusal(stored.Loaded())


def test_a_serialization_error_names_the_offending_dataclass_field():
    with pytest.raises(NotSerializable) as caught:
        write({"prices": [Money([1, object()])]})
    assert caught.value.path == "value['prices'][0].amount[1]"


def test_a_serialization_error_names_the_offending_named_tuple_field():
    with pytest.raises(NotSerializable) as caught:
        write(Point(1, object()))
    assert caught.value.path == "value.y"


def test_decoding_a_named_tuple_fills_a_newly_added_field_with_its_default():
    assert decode(f'{{"$":"namedtuple","v":["{HERE}:Point",{{"x":1}}]}}', "json") == Point(1, 0)


@pytest.mark.parametrize("values", ['{"y":1}', '{"x":1,"z":2}'])
def test_a_named_tuple_whose_fields_changed_cannot_be_read(values):
    assert "has the fields ['x', 'y']" in unreadable(f'{{"$":"namedtuple","v":["{HERE}:Point",{values}]}}')


def test_a_named_tuple_with_extra_instance_attributes_cannot_be_serialized():
    more = Tagged(1, 2)
    assert decode(write(more), "json") == more
    vars(more)["note"] = 1
    assert "attributes" in refusal(more)


def test_classes_that_another_process_cannot_import_are_refused(monkeypatch):
    @dataclasses.dataclass
    class Local:
        pass

    shade = enum.Enum("shade", "DARK")
    interactive = types.new_class("Interactive", exec_body=lambda names: names.update(__module__="__main__"))
    monkeypatch.setattr(sys.modules["__main__"], "Interactive", interactive, raising=False)
    assert "module level" in refusal(Local())
    assert "module level" in refusal(shade.DARK)
    assert not is_importable(interactive)


def test_an_enum_member_created_at_run_time_is_rejected():
    class Fluid(enum.Enum):
        A = 1

    member = object.__new__(Colour)
    member._name_, member._value_ = "MADE_UP", 7
    assert "not a named member" in refusal(member)


def test_a_combination_of_enum_flags_round_trips():
    assert decode(write(Right.READ | Right.WRITE), "json") is Right.READ | Right.WRITE


@pytest.mark.parametrize(
    ("tag", "kind"),
    [("enum", "Plain"), ("dataclass", "Plain"), ("namedtuple", "Plain"), ("namedtuple", "Colour")],
)
def test_decoding_fails_if_a_stored_class_is_no_longer_a_dataclass_enum_or_named_tuple(tag, kind):
    assert "is no longer a" in unreadable(f'{{"$":"{tag}","v":["{HERE}:{kind}",{{}}]}}')


@pytest.mark.parametrize(
    "path", [f"{HERE}:Gone", f"{HERE}:Money.Gone", f"{HERE}:MAX_BYTES.x", "os:system", "os"]
)
@pytest.mark.parametrize("tag", ["enum", "dataclass", "namedtuple"])
def test_decoding_fails_if_the_stored_class_path_does_not_name_a_class(tag, path):
    assert "cannot find" in unreadable(f'{{"$":"{tag}","v":["{path}",{{}}]}}')


@pytest.mark.parametrize("module", ["no.such.module", ".relative", "", "a\\u0000b"])
def test_decoding_fails_if_the_module_of_the_stored_class_cannot_be_imported(module):
    assert "cannot be imported" in unreadable(f'{{"$":"enum","v":["{module}:X","A"]}}')


def test_decoding_imports_the_module_of_a_stored_class_if_it_is_not_loaded_yet(monkeypatch, tmp_path):
    (tmp_path / "late_colours.py").write_text("import enum\nclass Late(enum.Enum):\n    A = 1\n")
    monkeypatch.syspath_prepend(tmp_path)
    assert "late_colours" not in sys.modules
    member = decode('{"$":"enum","v":["late_colours:Late","A"]}', "json")
    assert type(member).__name__ == "Late"
    monkeypatch.delitem(sys.modules, "late_colours")


@pytest.mark.parametrize(
    "text",
    [
        *(
            '{"$":"datetime"}',
            '{"$":"datetime","v":"2026-01-01","w":1}',
            '{"$":"nothing","v":1}',
            '{"$":[],"v":1}',
        ),
        *('{"$":"datetime","v":"yesterday"}', '{"$":"datetime","v":7}', '{"$":"decimal","v":"one"}'),
        *('{"$":"uuid","v":"x"}', '{"$":"uuid","v":1}', '{"$":"bytes","v":"*"}', '{"$":"timedelta","v":[1]}'),
        *('{"$":"set","v":[[]]}', '{"$":"dict","v":[1]}', '{"$":"int","v":"zz"}', '{"$":"enum","v":"x"}'),
        *('{"$":"timedelta","v":[999999999999,0,0]}', '{"$":"datetime","v":{"zone":"UTC"}}'),
        f'{{"$":"enum","v":["{HERE}:Colour","GREEN"]}}',
        f'{{"$":"enum","v":["{HERE}:Right",64]}}',
        '{"$":"datetime","v":{"iso":"2026-01-01","zone":"Mars/Olympus"}}',
    ],
)
def test_corrupt_data_raises_a_clear_error(text):
    assert "a stored payload cannot be read" in unreadable(f"[{text}]")


class Reference:
    def __init__(self, key):
        self.key = key

    def __eq__(self, other):
        return type(self) is type(other) and self.key == other.key

    def __hash__(self):
        return hash(self.key)


class Special(Reference):
    pass


def dump_reference(reference):
    if reference.key is None:
        raise ValueError("save it first")
    return {"key": reference.key}


def load_reference(data):
    if data["key"] == "damaged":
        raise PayloadUnreadable("row 7 is gone")
    return Special(data["key"])


def test_a_registered_codec_stores_a_type_and_its_subclasses(registry):
    register_codec("reference", Reference, dump_reference, load_reference)
    register_codec("reference", Reference, dump_reference, load_reference)
    assert decode(write((Special(UUID(int=1)), {"a": [Special(2)]})), "json") == (
        Special(UUID(int=1)),
        {"a": [Special(2)]},
    )
    assert "save it first" in refusal([Special(None)])
    assert unreadable('{"$":"reference","v":{"key":"damaged"}}').endswith("row 7 is gone")


def test_a_registered_codec_overrides_the_built_in_serialization(registry):
    register_codec("colour", Colour, lambda colour: colour.name, Colour.__getitem__)
    assert write(Colour.RED) == '{"$":"colour","v":"RED"}'
    assert decode(write(Colour.RED), "json") is Colour.RED


def test_an_unexpected_codec_error_is_reported_with_the_name_of_the_serializer(registry):
    register_codec("reference", Reference, lambda reference: reference.key.missing, load_reference)
    assert "serializer 'json' failed" in refusal(Reference(1))
    with pytest.raises(AttributeError):
        json_serializer.dumps(Reference(1))


def test_registering_a_duplicate_tag_or_type_is_rejected(registry):
    register_codec("reference", Reference, dump_reference, load_reference)
    with pytest.raises(InvalidOption, match="already used"):
        register_codec("reference", Special, dump_reference, load_reference)
    with pytest.raises(InvalidOption, match="already used"):
        register_codec("datetime", Plain, dump_reference, load_reference)
    with pytest.raises(InvalidOption, match="already stored as 'reference'"):
        register_codec("other", Reference, dump_reference, load_reference)
    with pytest.raises(InvalidOption, match="built-in"):
        register_codec("other", Decimal, dump_reference, load_reference)


def test_a_value_without_a_codec_raises_type_error():
    with pytest.raises(TypeError, match="object cannot be stored"):
        tagged_leaf(object())


def test_get_class_path_works_with_a_metaclass_that_hides_the_module():
    class Hiding(type):
        __module__ = property(lambda cls: 1 / 0)

    hidden = Hiding("Hidden", (), {"__module__": "far.away"})
    assert get_class_path(hidden) == "far.away:Hidden"
    assert type_name(ValueError) == "ValueError"
    assert format_path("shop.errors:Card.Declined") == "shop.errors.Card.Declined"
    assert not classes.is_dataclass(hidden)
