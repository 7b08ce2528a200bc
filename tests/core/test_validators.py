"""Ids, keys, names and priorities are either accepted unchanged or rejected with a reason."""

import base64
import enum
import random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from django_durable.core.validators import check_identifier, check_priority
from django_durable.exceptions import InvalidIdentifier
from tests.payloads.stored import Quiet


def refusal(value, **options):
    with pytest.raises(InvalidIdentifier) as caught:
        check_identifier("limit key", value, **options)
    assert caught.value.kind == "limit key"
    assert str(caught.value) == f"limit key {caught.value.reason}"
    str(caught.value).encode("utf-8")
    return caught.value.reason


ODD_NAMES = [
    *(
        "a",
        "A",
        "None",
        "0",
        "01",
        "a-b",
        "a:b/c|d",
        "*",
        ",",
        "$1",
        "{0}",
        "\\",
        "select",
        "Foo Bar",
        '"a""b"',
    ),
    *("x'; DROP TABLE django_migrations;--", "a%sb", "%(x)s", r"a\'b", "<img src=x onerror=alert(1)>"),
    *("é", "e\u0301", "\u202eabc", "\u200fa", "👨\u200d👩\u200d👧", "😀" * 16, "é" * 32, "日本", "\ufeffa"),
]


@pytest.mark.parametrize("name", ODD_NAMES, ids=ascii)
def test_an_unusual_but_valid_name_is_returned_unchanged(name):
    assert check_identifier("queue name", name) is name


def test_similar_looking_names_stay_distinct():
    assert check_identifier("queue name", "\u00e9") != check_identifier("queue name", "e\u0301")


@pytest.mark.parametrize(
    "value", [0, 1, False, 1.5, b"a", ["a"], object(), Quiet()], ids=lambda value: type(value).__name__
)
def test_a_name_that_is_not_a_string_is_refused(value):
    assert f"of type {type(value).__name__}" in refusal(value)


def test_none_is_refused_unless_the_name_is_optional():
    assert "None" in refusal(None)
    assert check_identifier("limit key", None, optional=True) is None
    assert check_identifier("limit key", "a", optional=True) == "a"


class Queues(enum.StrEnum):
    MAIL = "mail"


class Safe(str):
    __slots__ = ()


def test_a_str_subclass_is_rejected_with_a_hint_to_convert_it():
    assert "pass .value" in refusal(Queues.MAIL)
    assert "pass str(value)" in refusal(Safe("mail"))


BLANKS = [
    " ",
    "\t",
    "\n",
    "   ",
    "\u00a0",
    "\u3000",
    "\u200b",
    "\u200d\ufeff",
    "\u2800",
    "\u3164",
    "\u034f",
    "\ufe0f\u180b",
    "\U000e0100",
    "\u2028",
    "\x00",
    "\x1f",
]


@pytest.mark.parametrize("value", BLANKS, ids=ascii)
def test_a_name_without_visible_characters_is_rejected(value):
    assert refusal(value).startswith("must contain a visible")
    assert refusal("", optional=True) == "must not be empty"


@pytest.mark.parametrize(
    ("value", "words"),
    [
        *(
            ("a\x00b", "control character at position 1"),
            ("a\nb", "control character"),
            ("\x1b[31m", "control"),
        ),
        *(
            ("a\u2028b", "line separator"),
            ("a\u2029b", "paragraph separator"),
            ("a\x85b", "control character"),
        ),
        *(
            ("a\ud800", "surrogate at position 1"),
            ("\udcff", "surrogate"),
            ("\udc00\ud800", "surrogate"),
        ),
    ],
    ids=ascii,
)
def test_a_control_character_is_rejected_with_its_position(value, words):
    assert words in refusal(value)


@pytest.mark.parametrize("value", [" a", "a ", "a\u3000", "\u00a0a"], ids=ascii)
def test_outer_white_space_is_refused(value):
    assert "whitespace" in refusal(value)


@pytest.mark.parametrize("size", [127, 128, 129, 255])
def test_a_name_of_the_maximum_length_is_accepted(size):
    name = incompressible(size)
    assert check_identifier("limit key", name) == name


@pytest.mark.parametrize("size", [256, 2705, 10**6])
def test_a_name_that_is_too_long_is_rejected_instead_of_truncated(size):
    assert f"{size} bytes" in refusal(incompressible(size))


def test_the_maximum_name_length_is_measured_in_bytes():
    assert check_identifier("limit key", "😀" * 63) == "😀" * 63
    assert "256 bytes" in refusal("😀" * 64)
    assert "5 bytes" in refusal("abcde", max_bytes=4)


def test_an_error_does_not_repeat_a_long_name_in_full():
    assert len(refusal("\x00" * 10**6)) < 300


@settings(max_examples=500)
@given(st.text(alphabet=st.characters(), max_size=300))
def test_any_string_is_either_accepted_unchanged_or_rejected(text):
    try:
        kept = check_identifier("workflow id", text)
    except InvalidIdentifier:
        return
    assert kept is text
    assert len(kept.encode("utf-8")) <= 255
    assert "\0" not in kept
    assert kept.strip() == kept != ""


@pytest.mark.parametrize("value", [-100, -1, 0, 1, 100])
def test_a_priority_in_range_is_accepted(value):
    assert check_priority(value) == value


@pytest.mark.parametrize(
    "value", [-101, 101, 40_000, 2**31, 10**5000, -(10**5000)], ids=lambda n: str(n.bit_length())
)
def test_a_priority_out_of_range_is_refused(value):
    with pytest.raises(InvalidIdentifier, match="-100 to 100"):
        check_priority(value)


@pytest.mark.parametrize(
    "value", [True, False, None, 1.0, "1", float("nan"), Quiet()], ids=lambda v: type(v).__name__
)
def test_a_priority_that_is_not_an_integer_is_refused(value):
    with pytest.raises(InvalidIdentifier, match="must be an integer"):
        check_priority(value)


def incompressible(size):
    return base64.b64encode(random.Random(size).randbytes(size)).decode("ascii")[:size]
