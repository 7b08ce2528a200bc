"""How durable_enqueue reads NAME=VALUE."""

from __future__ import annotations

from io import StringIO

import pytest
from django.core.management import call_command

from django_durable import workflow
from django_durable.testing import enqueued

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(
    ("argument", "value", "warns"),
    [
        ("text=1.10", "1.10", False),
        ("text=10115", "10115", False),
        ("text=True", "True", False),
        ("text=null", "null", False),
        ('text="quoted"', "quoted", False),
        ("optional=12E3", "12E3", False),
        ("optional=null", None, False),
        ("optional=None", "None", True),
        ('texts=["a"]', ["a"], False),
        ("other=7", 7, False),
        ("other=1.5", 1.5, False),
        ("other=ops", "ops", False),
        ("other=1.10", 1.1, True),
        ("other=12E3", 12000.0, True),
        ("other=01067", "01067", True),
        ("other=[1,2", "[1,2", True),
        ("other={'a':1}", "{'a':1}", True),
    ],
)
def test_durable_enqueue_parses_arguments_by_type_annotation_and_warns_about_ambiguous_ones(
    argument, value, warns
):
    @workflow(name="release")
    def release(text: str = "", optional: str | None = None, texts: list[str] | None = None, other=None): ...

    errors = StringIO()
    call_command("durable_enqueue", "release", argument, stdout=StringIO(), stderr=errors)
    assert enqueued(release)[0].kwargs == {argument.partition("=")[0]: value}
    assert bool(errors.getvalue()) == warns
