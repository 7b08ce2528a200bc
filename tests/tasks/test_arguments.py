"""A task accepts a QueryDict, and warns if that loses values."""

from __future__ import annotations

from http import HTTPStatus
from importlib import import_module

import pytest
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")
pytestmark = pytest.mark.django_db


@pytest.fixture(params=["DurableBackend", "ImmediateBackend"])
def echo(request, settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    task = import_module("tests.tasks.typed_jobs").echo
    settings.TASKS = {"default": {"BACKEND": f"django_durable.tasks.{request.param}"}}
    return task


@pytest.mark.parametrize(
    ("value", "stored", "warnings"),
    [
        (QueryDict("tag=a&tag=b&size=1&size=2"), {"tag": "b", "size": "2"}, 1),
        (MultiValueDict({"tag": [1, 2]}), {"tag": 2}, 1),
        ({"forms": (QueryDict("tag=a&tag=b"),)}, {"forms": [{"tag": "b"}]}, 1),
        (QueryDict("tag=a&size=1"), {"tag": "a", "size": "1"}, 0),
        (MultiValueDict({"tag": []}), {"tag": []}, 0),
        (dict(QueryDict("tag=a&tag=b").lists()), {"tag": ["a", "b"]}, 0),
    ],
)
def test_only_dropped_values_cause_a_warning(echo, caplog, value, stored, warnings):
    assert echo.enqueue(value).args == [stored]
    assert echo.enqueue(value=value).kwargs == {"value": stored}
    assert caplog.text.count("dict(data.lists())") == 2 * warnings


class Label(str):
    code = "required"


class Score(float):
    pass


def test_a_subclass_of_a_string_or_number_becomes_plain_unless_it_can_be_stored(echo):
    result = echo.enqueue({Label("name"): [Label("Required."), Score(0.5), HTTPStatus.OK]})
    ((key, values),) = result.args[0].items()
    assert [key, *values] == ["name", "Required.", 0.5, 200]
    assert list(map(type, [key, *values])) == [str, str, float, HTTPStatus]
