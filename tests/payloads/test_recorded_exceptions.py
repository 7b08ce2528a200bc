"""Any exception can be stored, and is restored with its own type where that is safe."""

import asyncio
import importlib
import json
import socket
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import psycopg
import pytest
from django.core.exceptions import ValidationError
from django.db import IntegrityError
from hypothesis import example, given, settings
from hypothesis import strategies as st

from django_durable import register_exception, workflow
from django_durable.exceptions import Fail, StepFailed, StepRetriesExhausted, UnexpectedStep
from django_durable.payloads.errors import (
    DEPTH,
    FRAMES,
    LISTED_TEXT_DIVISOR,
    MESSAGE,
    NOTES,
    RECORDED_TRACEBACK,
    SIZE_BUDGET,
    TRACEBACK,
    Failure,
    Purpose,
    describe,
    restore,
    summary,
)
from django_durable.payloads.serializer import decode, encode
from tests.payloads import broken, stored
from tests.payloads.stored import Quiet
from tests.support.sizes import size

pytestmark = pytest.mark.slow


def caught(error):
    """The same exception, after it was raised."""
    try:
        raise error
    except BaseException as raised:
        return raised


def again(error):
    return restore(describe(caught(error)))


def local_and_quiet():
    class Local(Quiet):
        pass

    return Local()


def causes(error):
    while error := error.__cause__:
        yield error


def plain(error):
    attributes = {name: value for name, value in vars(error).items() if name != RECORDED_TRACEBACK}
    return type(error), error.args, attributes


@pytest.mark.parametrize(
    "error",
    [
        *(ValueError("no"), KeyError("k"), Exception(), StopIteration(3), ZeroDivisionError(1, "two", None)),
        *(broken.Declined(402, "no money"), broken.Renamed(("a", {1})), IntegrityError("duplicate")),
        *(UnexpectedStep("w", 1, "a", "b"), StepFailed("shop.Gone", "why", "traceback")),
        *(ValidationError("bad", code="x", params={"a": 1}), psycopg.errors.UniqueViolation("twice")),
    ],
    ids=lambda error: type(error).__name__,
)
def test_a_restored_error_has_its_original_class_args_and_attributes(error):
    assert plain(again(error)) == plain(error)


@pytest.mark.parametrize(
    ("provoke", "attribute", "value"),
    [
        (lambda: Path("no/such/file").read_text(), "filename", "no/such/file"),
        (lambda: Path("no/such/file").read_text(), "errno", 2),
        (lambda: b"\xff".decode(), "object", b"\xff"),
        (lambda: next(iter([])), "value", None),
        (lambda: compile("a b", "file.py", "exec"), "filename", "file.py"),
        (lambda: __import__("no_such_module"), "name", "no_such_module"),
        (lambda: subprocess.run([sys.executable, "-c", "exit(3)"], check=True), "returncode", 3),
        (lambda: json.loads("{"), "pos", 1),
    ],
    ids=["file", "errno", "unicode", "iterator", "syntax", "import", "process", "json"],
)
def test_built_in_errors_are_restored_with_their_type_message_and_attributes(provoke, attribute, value):
    with pytest.raises(Exception) as raised:  # noqa: PT011 - the kind is checked below
        provoke()
    back = again(raised.value)
    assert type(back) is raised.type
    assert str(back) == str(raised.value)
    assert getattr(back, attribute) == value


@pytest.mark.parametrize("kind", [broken.Careful, broken.Brief, broken.Evasive, broken.Disguised])
def test_restoring_an_error_does_not_call_its_constructor(kind):
    error = kind(7, hint="x")
    made = broken.Careful.made
    assert plain(again(error)) == plain(error)
    assert broken.Careful.made == made


def test_exception_attributes_in_slots_are_restored():
    error = broken.OneSlot(7)
    error.extra = "e"
    back = again(error)
    assert (back.code, back.extra, hasattr(back, "never_set")) == (7, "e", False)


def test_an_error_inside_a_function_is_read_by_name_and_message():
    class Local(Exception):
        pass

    back = again(Local("why"))
    assert type(back) is StepFailed
    assert back.path.endswith("test_an_error_inside_a_function_is_read_by_name_and_message.<locals>.Local")
    assert back.message == "why"
    assert "raise error" in back.traceback


def test_an_unserializable_exception_argument_is_stored_as_text_with_a_note():
    with closing(socket.socket()) as connection:
        back = again(broken.Renamed("at", connection))
    place, text = back.args
    assert (type(back), place) == (broken.Renamed, "at")
    assert text.startswith("<socket.socket")
    assert "args[1] (socket.socket)" in back.__notes__[0]


def test_an_exception_argument_with_a_broken_repr_is_reported_by_its_type():
    assert again(ValueError(local_and_quiet())).args == ("a value of type Local",)


def test_an_unserializable_exception_attribute_is_dropped_and_named_in_a_note():
    error = broken.Declined(402, "no money")
    vars(error)["detail"] = map(str, [])
    back = again(error)
    assert (type(back), back.code, hasattr(back, "detail")) == (broken.Declined, 402, False)
    assert "detail (map)" in back.__notes__[0]


@pytest.mark.parametrize(
    "error", [KeyboardInterrupt(), SystemExit(2), GeneratorExit(), Fail("enough")], ids=repr
)
def test_exit_exceptions_are_restored_as_step_failed_outside_a_workflow(error):
    back = again(error)
    assert type(back) is StepFailed
    assert back.path.endswith(type(error).__name__)


@pytest.mark.parametrize(
    "error",
    [
        *(KeyboardInterrupt("stop"), SystemExit(2), GeneratorExit(), asyncio.CancelledError("by hand")),
        BaseExceptionGroup("ended", [KeyboardInterrupt(), ValueError(1)]),
    ],
    ids=repr,
)
def test_exit_exceptions_are_restored_with_their_own_type_in_a_workflow(error):
    back = restore(describe(error), Purpose.CATCH)
    assert (type(back), repr(back)) == (type(error), repr(error))


def test_an_exception_of_class_fail_is_restored_as_step_failed_even_in_a_workflow():
    assert type(restore(describe(Fail("enough")), Purpose.CATCH)) is StepFailed


def test_restoring_an_error_from_an_unloaded_module_imports_it(monkeypatch, tmp_path):
    (tmp_path / "late_errors.py").write_text("class Late(Exception):\n    pass\n")
    monkeypatch.syspath_prepend(tmp_path)
    late_errors = importlib.import_module("late_errors")
    text = describe(late_errors.Late("why"))
    assert type(restore(text)) is late_errors.Late
    monkeypatch.delitem(sys.modules, "late_errors")
    assert summary(text)[:2] == ("late_errors.Late", "why")
    assert "late_errors" not in sys.modules
    assert type(restore(text)) is sys.modules["late_errors"].Late


@pytest.mark.parametrize(
    "path", ["builtins:int", "os:system", "builtins:KeyboardInterrupt", "tests.payloads.broken:Gone", "x"]
)
def test_restoring_an_error_refuses_to_instantiate_anything_but_an_exception_class(path):
    text = json.dumps({"type": path, "message": "m", "called": True, "args": "[]", "state": {}})
    assert type(restore(text)) is StepFailed


def test_an_exception_whose_class_changed_incompatibly_is_restored_as_step_failed(monkeypatch):
    text = describe(broken.OneSlot(7))
    monkeypatch.setattr(broken, "OneSlot", broken.Group)
    assert summary(text).type == "tests.payloads.broken.OneSlot"
    assert type(restore(text)) is StepFailed


def test_causes_contexts_and_notes_are_restored():
    cause = broken.Declined(402, "no money")
    error = ValueError("outer")
    error.__cause__ = cause
    error.__context__ = KeyError("context")
    error.add_note("look here")
    vars(error)["__notes__"].append(7)
    back = again(error)
    assert plain(back.__cause__) == plain(cause)
    assert plain(back.__context__) == plain(KeyError("context"))
    assert (back.__notes__, back.__suppress_context__) == (["look here"], True)
    assert "no money" in summary(describe(error)).traceback


def test_a_limited_number_of_notes_is_restored():
    error = ValueError()
    for number in range(NOTES + 10):
        error.add_note(f"{number}")
    assert again(error).__notes__ == [f"{number}" for number in range(NOTES)]


def test_a_cycle_of_exception_causes_is_stored_without_repetition():
    error, other = ValueError("a"), KeyError("b")
    error.__cause__, other.__cause__ = other, error
    back = again(error)
    assert plain(back.__cause__) == plain(other)
    assert back.__cause__.__cause__ is None


def test_an_exception_group_is_restored_with_its_members():
    back = again(broken.Group("several", [ValueError(1), ExceptionGroup("inner", [broken.Declined(1, "x")])]))
    assert type(back) is broken.Group
    assert back.message == "several"
    first, inner = back.exceptions
    assert plain(first) == plain(ValueError(1))
    assert type(inner) is ExceptionGroup
    assert plain(inner.exceptions[0]) == plain(broken.Declined(1, "x"))


def test_an_exception_group_is_restored_with_its_attributes():
    group = broken.Group("several", [ValueError(1)])
    vars(group).update(code=7, left=map(str, []))
    back = again(group)
    assert (back.code, hasattr(back, "left")) == (7, False)
    assert "left (map)" in back.__notes__[0]


def test_an_oversized_exception_group_is_restored_as_step_failed():
    back = again(ExceptionGroup("many", [ValueError(n) for n in range(1000)]))
    assert type(back) is StepFailed
    assert "many (1000 sub-exceptions)" in back.message
    interrupted = again(BaseExceptionGroup("ended", [KeyboardInterrupt()]))
    assert type(interrupted) is StepFailed


def test_step_retries_exhausted_is_restored_with_the_errors_of_all_attempts():
    errors = [caught(broken.Declined(n, "no")) for n in range(100)]
    back = again(StepRetriesExhausted("charge", errors))
    assert type(back) is StepRetriesExhausted
    assert list(map(plain, back.errors)) == list(map(plain, errors))


def test_nested_errors_get_shorter_tracebacks_and_notes():
    long = broken.Renamed()
    long.add_note("a" * 10**6)
    (back,) = again(StepRetriesExhausted("charge", [caught(long)])).errors
    assert len(vars(back)[RECORDED_TRACEBACK]) < TRACEBACK // LISTED_TEXT_DIVISOR + 100
    assert len(back.__notes__[0]) < MESSAGE // LISTED_TEXT_DIVISOR + 100


def test_an_error_and_its_causes_share_one_size_budget():
    error = broken.Declined(1, "x")
    for _ in range(10):
        cause, error = error, broken.Declined(1, "x")
        error.detail = "a" * (SIZE_BUDGET * 2 // 5)
        error.__cause__ = cause
    text = describe(error)
    assert SIZE_BUDGET // 2 < len(text) < 2 * SIZE_BUDGET
    back = restore(text)
    nearest_first = [hasattr(error, "detail") for error in (back, *causes(back))]
    assert nearest_first == [True, True, *[False] * 8, True]  # the first of all took little room


def test_an_exception_can_be_serialized_inside_a_list():
    text = encode([1, broken.Declined(402, "no")], "it", "json")
    _, back = decode(text, "json")
    assert plain(back) == plain(broken.Declined(402, "no"))


@pytest.mark.parametrize("attribute", [True, False], ids=["attribute", "argument"])
def test_a_self_referencing_exception_can_be_stored(attribute):
    error = broken.Renamed()
    if attribute:
        vars(error)["me"] = error
    else:
        error.args = (error,)
    text = describe(error)
    assert len(text) < 10_000
    assert type(restore(text)) is broken.Renamed


def test_a_message_with_nul_surrogates_and_escapes_is_stored_and_readable():
    ugly = "\x00\ud800\udcff" + chr(0x1F600) + "\x1b[31m"
    text = describe(caught(ValueError(ugly)))
    text.encode("utf-8")
    assert "\0" not in text
    assert restore(text).args == (ugly,)
    seen = summary(text)
    assert seen.message == "\\x00\\ud800\\udcff\U0001f600\x1b[31m"
    assert "\\ud800" in seen.traceback


def test_a_huge_message_is_truncated_in_the_middle_and_the_error_keeps_its_type():
    text = describe(caught(ValueError("a" * 10**7 + "end")))
    assert len(text) < 2 * (MESSAGE + TRACEBACK)
    seen = summary(text)
    assert "characters omitted" in seen.message
    assert seen.message.endswith("end")
    assert len(seen.traceback) < TRACEBACK + 100
    assert type(restore(text)) is ValueError


def test_an_oversized_exception_argument_is_left_out_and_named_in_a_note():
    back = again(ValueError(["a" * 10**8]))
    assert (type(back), isinstance(back.args[0][0], str)) == (ValueError, False)
    assert "part of args[0] (list)" in back.__notes__[0]


def test_an_oversized_exception_attribute_is_reported_even_if_a_small_one_follows_it():
    error = ValueError()
    error.large, error.small = [str(number) * 10**6 for number in range(200)], 1
    assert "large (list)" in again(error).__notes__[0]


def test_credentials_in_a_list_of_headers_are_not_stored():
    back = again(ValueError([("Authorization", "Bearer 1"), ("Accept", "*/*"), ("bad token", "}")]))
    assert back.args[0] == [("Authorization", "********~masked~"), ("Accept", "*/*"), ("bad token", "}")]


def test_an_oversized_exception_attribute_is_named_in_a_note_on_the_restored_error():
    error = broken.Declined(1, "x")
    error.detail = "a" * SIZE_BUDGET
    assert "detail (str)" in again(error).__notes__[0]


@pytest.mark.parametrize("error", [broken.Broken(1), broken.Bytes(1)], ids=["raises", "bytes"])
def test_an_exception_whose_str_raises_can_be_stored(error):
    seen = summary(describe(caught(error)))
    assert seen.type == f"tests.payloads.broken.{type(error).__name__}"
    assert seen.message.startswith("<str() of this error raised ")
    assert type(error).__name__ in seen.traceback
    assert type(again(error)) is type(error)


def test_an_exception_that_raises_on_inspection_is_stored_as_its_type_and_message():
    text = describe(broken.Unapproachable("why"))
    assert summary(text) == (
        "tests.payloads.broken.Unapproachable",
        "why",
        "<describing this error raised RuntimeError>",
    )
    assert type(restore(text)) is StepFailed


def test_a_traceback_that_cannot_be_rendered_is_stored_as_a_placeholder_naming_the_failure(monkeypatch):
    monkeypatch.setattr("traceback.TracebackException.format", lambda self: 1 / 0)
    assert (
        summary(describe(ValueError("why"))).traceback
        == "<no traceback: rendering it raised ZeroDivisionError>"
    )


def test_an_exception_from_a_deep_recursion_can_be_stored():
    def down(depth):
        return down(depth - 1) + 1 if depth else 1 / 0

    limit = sys.getrecursionlimit()
    sys.setrecursionlimit(20_000)
    try:
        with pytest.raises(ZeroDivisionError) as raised:
            down(10_000)
    finally:
        sys.setrecursionlimit(limit)
    text = describe(raised.value)
    assert len(text) < 100_000
    assert "division by zero" in summary(text).traceback


def test_a_traceback_shows_the_innermost_frames():
    def even(depth):
        return odd(depth - 1) if depth else 1 / 0

    def odd(depth):
        return even(depth - 1)

    with pytest.raises(ZeroDivisionError) as raised:
        even(500)
    seen = summary(describe(raised.value)).traceback
    assert seen.count(", in ") == FRAMES
    assert "1 / 0" in seen


def test_an_exception_can_be_stored_near_the_recursion_limit():
    def down(found):
        try:
            return down(found)
        except RecursionError as error:
            if len(found) < 40:
                found.append(describe(error))
            raise

    found: list[str] = []
    with pytest.raises(RecursionError):
        down(found)
    assert {summary(text).type for text in found} == {"RecursionError"}


def test_a_chain_of_ten_thousand_causes_can_be_stored():
    error = ValueError(0)
    for number in range(10_000):
        error, error.__cause__ = ValueError(number), error
    text = describe(error)
    assert len(text) < 200_000
    back = restore(text)
    assert type(back) is ValueError
    assert len(list(causes(back))) == DEPTH


def test_a_restored_error_that_is_raised_again_is_stored_with_both_tracebacks():
    first = describe(caught(ValueError("why")))
    second = describe(caught(restore(first)))
    assert summary(second).traceback.startswith(summary(first).traceback)
    assert "raised again" in summary(second).traceback


def test_a_restored_error_that_is_stored_again_without_being_raised_keeps_its_traceback():
    first = describe(caught(ValueError("why")))
    assert summary(describe(restore(first))).traceback == summary(first).traceback


@pytest.mark.parametrize(
    "text",
    [
        *("", "{", "[]", "7", '"text"', "null", '{"type":3}', '{"message":"m"}', "[" * 100_000, "\ud800"),
        *('{"type":"builtins:ValueError","args":"[","called":false,"state":{}}', '{"type":"a:b","cause":5}'),
        *(
            '{"type":"builtins:ValueError","notes":7}',
            '{"type":"builtins:ValueError","message":5,"traceback":[]}',
        ),
        *(
            '{"type":"builtins:ExceptionGroup","members":[]}',
            '{"type":"builtins:ExceptionGroup","members":5}',
        ),
    ],
    ids=lambda text: ascii(text[:40]),
)
def test_error_text_in_an_unknown_format_is_restored_as_step_failed(text):
    assert isinstance(summary(text), Failure)
    assert type(restore(text)) is StepFailed


def test_a_stored_error_that_is_not_json_is_restored_with_its_text_as_the_message():
    assert summary("disk full") == ("unknown", "disk full", "")
    assert str(restore("disk full")) == "unknown: disk full"


@settings(max_examples=size(100, thorough=300))
@example(message=stored.Kind.CARD, note="")
@given(message=st.one_of(stored.values_in_errors, stored.texts), note=stored.texts)
def test_every_error_with_storable_arguments_is_restored(message, note):
    error = broken.Renamed(message)
    error.add_note(note)
    text = describe(error)
    text.encode("utf-8")
    back = restore(text)
    assert type(back) is broken.Renamed
    assert stored.same(back.args, (message,))


def test_a_cause_whose_class_is_missing_is_restored_as_step_failed():
    class Local(Exception):
        pass

    error = ValueError("outer")
    error.__cause__ = Local("inner")
    back = again(error)
    assert (type(back), type(back.__cause__), back.__cause__.message) == (ValueError, StepFailed, "inner")


class Sealed(Exception):
    """Keeps its code in a function, which can't be stored."""

    def __init__(self, code):
        super().__init__("sealed")
        self.read = lambda: code


@pytest.mark.django_db
def test_the_result_of_a_run_raises_a_registered_exception_with_its_value(drain):
    register_exception(Sealed, dump=lambda error: error.read(), load=Sealed)

    @workflow(name="sealed")
    def fails():
        raise Sealed(404)

    run = fails.enqueue()
    drain()
    with pytest.raises(Sealed) as raised:
        run.result()
    assert raised.value.read() == 404
