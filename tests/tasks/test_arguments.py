"""A task accepts a QueryDict, unless that would lose values."""

from collections import OrderedDict, deque
from http import HTTPStatus
from importlib import import_module

import pytest
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict

from django_durable.exceptions import NotSerializable

pytestmark = pytest.mark.django_db


@pytest.fixture(params=["DurableBackend", "ImmediateBackend"])
def echo(request, settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    task = import_module("tests.tasks.typed_jobs").echo
    settings.TASKS = {"default": {"BACKEND": f"django_durable.tasks.{request.param}"}}
    return task


@pytest.mark.parametrize(
    ("value", "stored"),
    [
        (QueryDict("tag=a&size=1"), {"tag": "a", "size": "1"}),
        (MultiValueDict({"tag": []}), {"tag": []}),
        (dict(QueryDict("tag=a&tag=b").lists()), {"tag": ["a", "b"]}),
    ],
)
def test_a_query_dict_with_single_values_becomes_a_dictionary(echo, value, stored):
    assert echo.enqueue(value).args == [stored]
    assert echo.enqueue(value=value).kwargs == {"value": stored}


@pytest.mark.parametrize(
    "value",
    [QueryDict("tag=a&tag=b"), MultiValueDict({"tag": [1, 2]}), {"forms": (QueryDict("tag=a&tag=b"),)}],
)
def test_a_query_dict_with_several_values_for_a_key_is_refused(echo, value):
    with pytest.raises(NotSerializable, match=r"\.lists\(\)"):
        echo.enqueue(value)


class Label(str):
    code = "required"


class Score(float):
    pass


def test_a_subclass_of_a_string_or_number_becomes_plain_unless_it_can_be_stored(echo):
    result = echo.enqueue({Label("name"): [Label("Required."), Score(0.5), HTTPStatus.OK]})
    ((key, values),) = result.args[0].items()
    assert [key, *values] == ["name", "Required.", 0.5, 200]
    assert list(map(type, [key, *values])) == [str, str, float, HTTPStatus]


def test_other_containers_are_converted_inside_plain_ones(echo):
    value = [1, {"a": (None, b"text"), b"b": OrderedDict(c=deque([1.5, [True]]))}]
    (stored,) = echo.enqueue(value).args
    assert stored == [1, {"a": [None, "text"], "b": {"c": [1.5, [True]]}}]
    assert type(stored[1]["b"]) is dict
