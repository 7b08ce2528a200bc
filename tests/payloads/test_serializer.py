"""A value is either restored unchanged, or rejected with a clear error before any query."""

import io
import json
import os
import socket
import sys
import tracemalloc
from collections import OrderedDict, defaultdict
from contextlib import closing
from datetime import datetime, timedelta, tzinfo
from decimal import Decimal

import httpx2
import pytest
import requests
from django.http import HttpRequest, HttpResponse, QueryDict
from hypothesis import example, given, settings

from django_durable.exceptions import NotSerializable, PayloadTooLarge, PayloadUnreadable
from django_durable.payloads import serializer
from django_durable.payloads.serializer import decode, decode_call, encode, encode_call, json_serializer
from django_durable.payloads.values import MAX_DEPTH
from tests.payloads import stored
from tests.payloads.stored import same
from tests.support.sizes import size

slow = settings(max_examples=size(150, thorough=400))


@pytest.fixture
def at_most(settings):
    """Set DURABLE['MAX_PAYLOAD']."""
    return lambda size: setattr(settings, "DURABLE", {"MAX_PAYLOAD": size})


def write(value):
    return encode(value, "the result", "json")


def refusal(value):
    with pytest.raises(NotSerializable) as caught:
        write(value)
    return caught.value


def nested(depth):
    value: list[object] = []
    for _ in range(depth - 1):
        value = [value]
    return value


@pytest.mark.slow
@slow
@given(stored.values)
def test_every_storable_value_is_restored_with_its_types(value):
    text = write(value)
    assert same(decode(text, "json"), value)
    json.loads(text, parse_constant=pytest.fail)  # NaN and Infinity are Python's own words
    assert "\0" not in text
    text.encode("utf-8")


@pytest.mark.slow
@slow
@given(stored.plain_values)
def test_plain_values_are_serialized_as_standard_json(value):
    assert write(value) == json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    assert same(decode(write(value), "json"), value)


@pytest.mark.parametrize("value", stored.EXAMPLES, ids=ascii)
def test_known_edge_case_values_are_restored_unchanged(value):
    assert same(decode(write(value), "json"), value)


@pytest.mark.slow
@settings(max_examples=100)
@given(stored.values, stored.values)
@example({"$": 1}, {"$": 2})
def test_args_and_kwargs_round_trip(first, second):
    text = encode_call((first, second), {"order": second, "$": first})
    args, kwargs = decode_call(text, "json")
    assert same(args, (first, second))
    assert same(kwargs, {"order": second, "$": first})


def test_a_non_utf8_file_name_round_trips():
    assert decode(write(os.fsdecode(b"\xff\x00caf\xe9")), "json") == os.fsdecode(b"\xff\x00caf\xe9")


def test_an_integer_too_long_for_json_round_trips():
    assert decode(write({"n": 10**140_000}), "json") == {"n": 10**140_000}


def test_an_object_that_appears_twice_is_restored_as_two_objects():
    shared = [1]
    first, second = decode(write([shared, shared]), "json")
    assert first == second
    assert first is not second


class Text(str):
    __slots__ = ()


class Number(float):
    pass


def foreign(*attributes):
    """As the libraries make them whose classes have these attributes."""
    return type("Foreign", (), dict.fromkeys(attributes))()


class Basket(list):  # type: ignore[type-arg]
    pass


@pytest.mark.parametrize(
    ("value", "hint"),
    [
        (Text("a"), "pass str(value)"),
        (Number(1.5), "pass float(value)"),
        (OrderedDict(a=1), "pass dict(value)"),
        (defaultdict(list), "pass dict(value)"),
        (Basket([1]), "pass list(value)"),
        (sys.version_info, "pass tuple(value)"),
        (type("Day", (datetime,), {})(2026, 1, 1), "plain date or datetime"),
        ((number for number in [1]), "read only once"),
        (io.BytesIO(), "save a file to a storage, and pass its name"),
        (memoryview(b"a"), "pass bytes(value)"),
        (range(3), "list(value)"),
        (len, "pass a name"),
        (stored.Plain, "pass a name"),
        (lambda: None, "pass a name"),
        (complex(1), "pass plain data"),
        (stored.Plain(), "pass plain data"),
        (stored.Quiet(), "pass plain data"),
        (object(), "pass plain data"),
        (foreign("__fspath__"), "pass str(value)"),
        (foreign("__array__", "tolist", "tobytes", "__iter__"), "pass value.tolist()"),
        (foreign("__array__", "to_dict", "__iter__"), "pass value.to_dict()"),
        (foreign("model_dump", "__iter__"), "pass value.model_dump()"),
        (requests.Response(), "value.status_code"),
        (httpx2.Response(200), "value.status_code"),
        (foreign("__attrs_attrs__"), "pass attrs.asdict(value)"),
    ],
    ids=lambda value: type(value).__name__,
)
def test_the_error_for_an_unsupported_type_suggests_what_to_pass_instead(value, hint):
    error = refusal([1, {"k": value}])
    assert error.path == "value[1]['k']"
    assert error.where == "the result"
    assert hint in str(error)
    assert type(value).__qualname__ in str(error)


def test_a_socket_cannot_be_serialized():
    with closing(socket.socket()) as connection:
        assert "belongs to one process" in str(refusal(connection))


def test_a_coroutine_cannot_be_serialized():
    async def body():
        pass

    waiting = body()
    assert "await it first" in str(refusal([waiting]))
    waiting.close()


class Noon(tzinfo):
    def utcoffset(self, moment):
        return timedelta(0)

    def dst(self, moment):
        return None

    def tzname(self, moment):
        return "noon"


def test_a_datetime_with_a_custom_tzinfo_class_is_rejected_with_a_hint_to_use_zoneinfo():
    error = refusal({"at": datetime(2026, 1, 1, tzinfo=Noon())})
    assert error.path == "value['at']"
    assert "zoneinfo" in error.hint


def test_a_serialization_error_displays_unusual_dict_keys_safely():
    class Key(stored.Quiet):
        pass

    assert "<" in refusal({Key(): object()}).path
    assert refusal({"k" * 100: object()}).path == f"value['{'k' * 36}...]"
    assert refusal({10**5000: object()}).path == "value[<int>]"
    assert refusal({"\ud800\0": object()}).path == r"value['\ud800\x00']"
    assert refusal({object(): 1}).path == "value.keys()[0]"


@pytest.mark.parametrize(
    "wrap",
    [list, tuple, stored.Money, lambda values: {1: values}],
    ids=["list", "tuple", "dataclass", "pairs"],
)
def test_a_circular_reference_is_refused_with_its_path(wrap):
    circle: list[object] = [1]
    circle.append(wrap([circle]))
    error = refusal({"k": circle})
    assert "circular" in error.hint
    assert "value['k']" in error.hint


def test_a_self_referencing_dict_cannot_be_serialized():
    circle: dict[str, object] = {}
    circle["me"] = circle
    assert refusal(circle).path == "value['me']"


def test_the_maximum_nesting_depth_round_trips_and_deeper_nesting_is_rejected():
    assert decode(write(nested(MAX_DEPTH)), "json") == nested(MAX_DEPTH)
    assert f"deeper than {MAX_DEPTH}" in str(refusal(nested(MAX_DEPTH + 1)))
    assert f"deeper than {MAX_DEPTH}" in str(refusal(nested(20_000)))


def test_a_value_with_too_many_items_is_rejected_even_if_they_are_all_the_same_object(monkeypatch):
    monkeypatch.setattr("django_durable.payloads.values.MAX_VALUES", 20_000)
    monkeypatch.setattr("django_durable.payloads.values.SMALL", 20_000)
    tangle: list[object] = []
    for _ in range(60):
        tangle = [tangle, tangle]
    for value in (tangle, (tangle,), [[0] * 1000] * 30, ([0] * 1000,) * 30):
        assert "more than" in str(refusal(value))


def test_the_payload_size_limit_counts_bytes_instead_of_characters(at_most):
    text = "é" * 100
    at_most(202)
    assert write(text) == f'"{text}"'
    at_most(201)
    with pytest.raises(PayloadTooLarge) as caught:
        encode(text, "the result of step 'charge'", "json")
    assert "step 'charge': at least 202 bytes" in str(caught.value)
    with pytest.raises(PayloadTooLarge):
        write("a" * 1000)


@pytest.mark.parametrize(
    ("args", "kwargs", "where", "path"),
    [
        (({"k": [0, 1, 2, object()]},), {}, "argument 1 ('order')", "args[0]['k'][3]"),
        ((1, object()), {}, "argument 2", "args[1]"),
        ((1,), {"order": (object(),)}, "argument 'order'", "kwargs['order'][0]"),
    ],
)
def test_the_error_for_an_unserializable_argument_identifies_it(args, kwargs, where, path):
    with pytest.raises(NotSerializable) as caught:
        encode_call(args, kwargs, names=["order"])
    assert (caught.value.where, caught.value.path) == (where, path)
    assert str(caught.value).startswith(f"{where} cannot be stored: {path} is of type object; ")


def test_arguments_that_are_too_large_together_are_refused(at_most):
    at_most(100)
    with pytest.raises(PayloadTooLarge) as caught:
        encode_call(("a" * 60, "b" * 60), {})
    assert caught.value.where == "the arguments"


@pytest.mark.parametrize(
    "text",
    [
        *("", "{", "nul", "[1,]", "\x00"),
        pytest.param("[" * 1_000_000, id="too deep"),
        "[" + "9" * 5000 + "]",
    ],
    ids=lambda text: ascii(text[:8]),
)
def test_decoding_invalid_json_raises_an_error(text):
    with pytest.raises(PayloadUnreadable):
        decode(text, "json")


@pytest.mark.parametrize(
    "text", ["1", "[]", "[[1],{}]", '{"args":1}', '{"kwargs":[]}', '{"args":[],"other":1}']
)
def test_decoding_malformed_arguments_raises_payload_unreadable(text):
    with pytest.raises(PayloadUnreadable):
        decode_call(text, "json")


@pytest.mark.parametrize("text", ["{}", '{"args":[]}', ' { "kwargs" : { } } '])
def test_missing_args_and_kwargs_decode_as_empty(text):
    assert decode_call(text, "json") == ((), {})


def test_a_unicode_escaped_type_tag_decodes_like_a_plain_one():
    assert (
        decode('{"\\u0024":"decimal","v":"1.10"}', "json")
        == decode('{"$":"decimal","v":"1.10"}', "json")
        == Decimal("1.10")
    )


@pytest.fixture
def use(monkeypatch):
    """Let this be the project's own serializer."""
    return lambda own: monkeypatch.setattr(serializer, "own", lambda: own)


class Foreign:
    tag = "foreign"

    def __init__(self, written="text", fault=None):
        self.written = written
        self.fault = fault

    def dumps(self, value, where):
        if self.fault and value != "fine":
            raise self.fault
        return self.written

    def loads(self, text):
        raise self.fault


@pytest.mark.parametrize("written", ["a\0b", "a\ud800"])
def test_a_serializer_whose_text_postgres_cannot_store_is_refused(use, written):
    use(Foreign(written))
    with pytest.raises(NotSerializable, match="'foreign' produced"):
        encode(1, "it", "foreign")


def test_a_serializer_error_identifies_the_serializer_and_the_argument(use):
    use(Foreign(fault=RuntimeError("cannot pickle")))
    with pytest.raises(NotSerializable, match="'foreign' failed: cannot pickle"):
        encode(1, "it", "foreign")
    with pytest.raises(NotSerializable) as caught:
        encode_call(("fine",), {"order": 1})
    assert caught.value.where == "argument 'order'"


def test_a_serializer_error_blames_the_arguments_as_a_whole_if_no_single_one_caused_it(use):
    class Whole(Foreign):
        def dumps(self, value, where):
            if isinstance(value, dict):
                raise ValueError("no dict")
            return ""

    use(Whole())
    with pytest.raises(NotSerializable) as caught:
        encode_call((1,), {})
    assert caught.value.where == "the arguments"


def test_decode_raises_payload_unreadable_for_a_serializer_error_but_reraises_a_connection_error(use):
    use(Foreign(fault=ValueError("bad")))
    with pytest.raises(PayloadUnreadable, match="'foreign' failed"):
        decode("x", "foreign")
    use(Foreign(fault=ConnectionError()))
    with pytest.raises(ConnectionError):
        decode("x", "foreign")


def test_a_serialization_error_uses_a_generic_name_for_an_unnamed_value():
    with pytest.raises(NotSerializable) as caught:
        json_serializer.dumps(object())
    assert caught.value.where == "value"


@pytest.mark.parametrize(
    ("value", "hint"),
    [
        (HttpRequest(), "request.user.pk"),
        (HttpRequest().headers, "dict(value)"),
        (QueryDict("a=1"), "value.dict()"),
        (HttpResponse(), "value.content"),
    ],
)
def test_objects_common_in_views_get_a_specific_serialization_hint(value, hint):
    assert hint in refusal(value).hint


@pytest.mark.parametrize("container", [list, tuple])
@pytest.mark.parametrize(
    "member",
    ["x" * 10**6, b"x" * 10**6, 1 << 4 * 10**6, {"x" * 10**6: 1}, Decimal("1" * 10**6)],
    ids=["str", "bytes", "int", "key", "decimal"],
)
def test_many_references_to_one_large_value_raise_payload_too_large_without_using_much_memory(
    container, member
):
    tracemalloc.start()
    try:
        with pytest.raises(PayloadTooLarge, match="the result"):
            write(container([member] * 2000))
        assert tracemalloc.get_traced_memory()[1] < 50 * 10**6
    finally:
        tracemalloc.stop()
