"""Invalid input is rejected before any query, so the caller's transaction stays usable."""

import math
import re
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from asgiref.sync import async_to_sync
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext

from django_durable import Options, enqueue_by_name, step, workflow
from django_durable.exceptions import (
    DuplicateDeclaration,
    InvalidIdentifier,
    InvalidOption,
    NotSerializable,
    PayloadTooLarge,
)
from django_durable.models import Queue, WorkflowStatus
from tests.testapp.workflows import echo, two_steps

pytestmark = pytest.mark.django_db


def refused(kind, call, *parts):
    """The call raises `kind` with these parts in its message, sends nothing, and the transaction goes on."""
    with transaction.atomic():
        with CaptureQueriesContext(connection) as sent, pytest.raises(kind) as raised:
            call()
        told = str(raised.value)
        assert [query["sql"] for query in sent.captured_queries] == []
        assert all(part in told for part in parts), told
        assert len(told) < 500
        told.encode()
        echo.using(id="after").enqueue()
    assert list(WorkflowStatus.objects.values_list("id", flat=True)) == ["after"]


UNKNOWN = {
    "piority": "did you mean 'priority'?",
    "deduplication": "did you mean 'deduplication_id'?",
    "zzz": "known options:",
}


@pytest.mark.parametrize("name", UNKNOWN)
def test_an_unknown_option_is_reported_with_the_closest_match(name):
    refused(InvalidOption, lambda: echo.using(**{name: 1}).enqueue(), repr(name), UNKNOWN[name])


NAMES = {
    "id": "run id",
    "queue": "queue name",
    "partition_key": "partition_key",
    "limit_key": "limit_key",
    "deduplication_id": "deduplication_id",
    "app_version": "app version",
}


@pytest.mark.parametrize("option", NAMES)
@pytest.mark.parametrize("value", ["", 0, "a\udcffb"], ids=ascii)
def test_an_invalid_name_is_refused_with_an_error_that_says_which_kind_of_name_it_is(option, value):
    refused(InvalidIdentifier, lambda: echo.using(**{option: value}).enqueue(), NAMES[option])


@pytest.mark.parametrize("option", NAMES)
def test_a_name_of_255_bytes_is_stored_whole(option):
    echo.using(**{option: "x" * 255}).enqueue()
    assert WorkflowStatus.objects.values_list(option, flat=True).get() == "x" * 255


@pytest.mark.parametrize("value", ["", " "])
def test_every_way_to_enqueue_refuses_a_blank_id_or_name(value):
    for call in (
        lambda: echo.using(id=value),
        lambda: Options(id=value),
        lambda: enqueue_by_name(value),
        lambda: echo.using(queue=value).enqueue_many([((), {})]),
        lambda: async_to_sync(echo.using(id="a").using(id=value).aenqueue)(),
    ):
        with pytest.raises(InvalidIdentifier):
            call()
    assert not WorkflowStatus.objects.exists()


class Silent:
    def __repr__(self):
        raise RuntimeError("no text")


looped: list[Any] = []
looped.append(looped)
deep: list[Any] = []
for _ in range(5000):
    deep = [deep]
LENGTHS: list[Any] = [-1, math.nan, math.inf, -math.inf, True, "soon", [], Decimal(1), Silent()]
LENGTHS += [timedelta.max, timedelta(-1), 10**400, 10**5000]
INSTANTS: list[Any] = [
    datetime(2026, 1, 1),
    datetime.max,
    datetime.max.replace(tzinfo=UTC),
    datetime.min.replace(tzinfo=UTC),
    date(2026, 1, 1),
    "2026-01-01T00:00:00Z",
    "2016-12-31T23:59:60Z",
    timedelta(1),
    0,
    1.5,
    math.nan,
    10**5000,
    Silent(),
]
NONSENSE: dict[str, list[Any]] = {
    "priority": [101, -101, 10**9, 10**5000, 1.0, math.nan, True, "1", []],
    "max_attempts": [0, -1, 10**10, 10**5000, 1.5, True, "3", Silent()],
    "delay": LENGTHS,
    "expires_in": [-1],
    "timeout": [-1],
    "run_at": INSTANTS,
    "expires_at": [datetime(2026, 1, 1)],
    "deadline": [datetime(2026, 1, 1)],
    "attributes": [
        [],
        "a",
        Silent(),
        {1: "a"},
        {"a": [{1: "a", "1": "b"}]},
        {"a": looped},
        {"a": object()},
        {"a": math.nan},
        {"a": "\x00"},
        {"a\x00": 1},
        {"a": "\ud800"},
        {"a": 10**140_000},
        {"a": datetime(2026, 1, 1, tzinfo=UTC)},
    ],
    "on_conflict": ["replace", None, []],
    "on_duplicate": ["replace", None, []],
}


@pytest.mark.parametrize(
    ("option", "position"), [(option, n) for option, values in NONSENSE.items() for n in range(len(values))]
)
def test_the_error_for_an_invalid_value_includes_the_option_name(option, position):
    value = NONSENSE[option][position]
    refused((InvalidOption, InvalidIdentifier), lambda: echo.using(**{option: value}).enqueue(), option)


def test_attributes_nested_too_deep_or_too_large_are_refused():
    nested: dict[str, Any] = {}
    for _ in range(5000):
        nested = {"a": nested}
    refused(InvalidOption, lambda: echo.using(attributes=nested).enqueue(), "attributes")
    large = echo.using(attributes={"a": "x" * (9 << 20)})
    refused(PayloadTooLarge, large.enqueue, "attributes", str(8 << 20))


def test_attributes_containing_the_literal_text_of_a_nul_escape_are_stored_unchanged():
    attributes = {"a": r"\u0000", "b": "\\\\u0000", r"\u0000": 1}
    echo.using(attributes=attributes).enqueue()
    assert WorkflowStatus.objects.get().attributes == attributes


@pytest.mark.parametrize(("one", "other"), [("delay", "run_at"), ("expires_in", "expires_at")])
def test_relative_and_absolute_forms_of_a_time_option_are_mutually_exclusive(one, other):
    instant = datetime(2100, 1, 1, tzinfo=UTC)
    refused(InvalidOption, lambda: echo.using(**{one: 5, other: instant}).enqueue(), one, other)


def test_enqueue_many_rejects_an_id_or_deduplication_id():
    for option in ("id", "deduplication_id"):
        with pytest.raises(InvalidOption, match=option):
            echo.using(**{option: "a"}).enqueue_many([((), {})])
    assert not WorkflowStatus.objects.exists()


@pytest.mark.parametrize(
    "value",
    [object(), Silent(), looped, deep, lambda: None, iter("ab"), Path, re.compile("a"), complex(1, 2)],
    ids=lambda value: type(value).__name__,
)
def test_the_error_for_an_unserializable_argument_includes_its_path(value):
    refused(NotSerializable, lambda: echo.enqueue(1, value), "argument 2")
    WorkflowStatus.objects.all().delete()
    refused(
        NotSerializable,
        lambda: echo.enqueue(order={"lines": [1, value]}),
        "argument 'order'",
        "kwargs['order']",
    )


def test_the_error_for_an_oversized_argument_states_the_size_limit(settings):
    settings.DURABLE = {"MAX_PAYLOAD": 1000}
    refused(PayloadTooLarge, lambda: echo.enqueue("x" * 1000), "the arguments", "1000")


def test_arguments_that_do_not_match_the_signature_are_rejected_at_enqueue():
    wrong: Any = two_steps
    for call in (
        lambda: wrong.enqueue(1),
        lambda: wrong.enqueue(nothing=1),
        lambda: two_steps.enqueue_many([((), {}), ((1,), {})]),
        lambda: async_to_sync(wrong.aenqueue)(1),
    ):
        with pytest.raises(TypeError, match=re.escape("'testapp.two_steps'")):
            call()
    assert not WorkflowStatus.objects.exists()


@pytest.mark.parametrize(
    "options",
    [
        {"name": ""},
        {"name": "\x00"},
        {"aliases": [" "]},
        {"queue": ""},
        {"max_attempts": 0},
        {"priority": 1000},
        {"timeout": -1},
        {"backoff": 0},
        {"retry_on": "ValueError"},
    ],
    ids=str,
)
def test_the_workflow_decorator_refuses_invalid_options(options):
    with pytest.raises((InvalidOption, InvalidIdentifier)):
        workflow(**options)(lambda: None)


@pytest.mark.parametrize(
    "options",
    [
        {"name": ""},
        {"max_attempts": 0},
        {"interval": -1},
        {"timeout": 0},
        {"backoff": math.nan},
        {"retry_on": 1},
    ],
    ids=str,
)
def test_the_step_decorator_refuses_invalid_options(options):
    with pytest.raises((InvalidOption, InvalidIdentifier)):
        step(**options)(lambda: None)


def test_a_duplicate_workflow_name_is_rejected_with_both_locations():
    with pytest.raises(DuplicateDeclaration, match=r"testapp\.echo.*testapp\.workflows"):
        workflow(name="testapp.echo")(lambda: None)
    with pytest.raises(DuplicateDeclaration):
        workflow(name="other", aliases=["testapp.echo"])(lambda: None)


def test_an_unserializable_variadic_argument_is_identified_by_position():
    @workflow(name="names.many")
    def many(a, *rest, b=None): ...

    with pytest.raises(NotSerializable, match=r"^argument 3 cannot"):
        many.enqueue(1, 2, object())
    with pytest.raises(NotSerializable, match=r"^argument 1 \('a'\) cannot"):
        many.enqueue(object(), 2)


@pytest.mark.parametrize("calls", [[1, 2], "ab", [((1,), {}), ((1,),)]])
def test_enqueue_many_reports_the_index_of_an_item_that_is_not_an_args_and_kwargs_pair(calls):
    with pytest.raises(InvalidOption, match=r"pair .* call [01]"):
        echo.enqueue_many(calls)
    assert not WorkflowStatus.objects.exists()


@pytest.mark.parametrize(
    ("call", "error"),
    [
        (((), {"wrong": 1}), TypeError),
        ((("acme", object()), {}), NotSerializable),
        ((("\x00", 1), {}), InvalidIdentifier),
    ],
    ids=["parameter", "argument", "key"],
)
def test_enqueue_many_reports_the_index_of_an_invalid_call(call, error):
    @workflow(name="per_customer", partition_key="{customer}")
    def per_customer(customer, order):
        pass

    with pytest.raises(error, match=r"call 2\b"):
        per_customer.enqueue_many([(("acme", 1), {}), (("acme", 2), {}), call])
    assert not WorkflowStatus.objects.exists()


def test_an_enqueue_on_a_deleted_queue_logs_a_warning(caplog):
    queue = Queue.objects.create(name="fleeting")
    echo.using(queue="fleeting").enqueue()
    assert not caplog.records
    queue.delete()
    echo.using(queue="fleeting").enqueue()
    assert "'fleeting' does not exist yet" in caplog.text
