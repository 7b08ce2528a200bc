"""A task that a replay would lead astray is warned in its first execution, and other tasks aren't."""

from __future__ import annotations

import linecache
import re
from uuid import uuid4

import pytest

from django_durable import control, step
from django_durable.testing import drain
from tests.testapp.models import Ledger

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")
pytestmark = pytest.mark.django_db


@step
def book(pk):
    Ledger.objects.filter(pk=pk).update(amount=0)


@pytest.fixture
def warned(enqueue_task, caplog):
    """Execute a function as a task, and return the source lines that the warnings name."""
    Ledger.objects.bulk_create(Ledger(step=uuid4().hex) for _ in range(3))

    def warned(function):
        run = enqueue_task(function)
        drain(raise_errors=True)
        assert run.status == "SUCCESS"
        messages = [each.getMessage() for each in caplog.records if each.name == "django_durable.bodies"]
        places = [re.search(r"\((\S+):(\d+)\)", message).groups() for message in messages]
        return [linecache.getline(path, int(line)).strip() for path, line in places]

    return warned


def over_a_queryset(attempt):
    for row in Ledger.objects.filter(amount=1):
        book(row.pk)


def over_an_iterator(attempt):
    for row in Ledger.objects.filter(amount=1).iterator():
        book(row.pk)


def over_a_list(attempt):
    Ledger.objects.count()
    ids = list(Ledger.objects.values_list("pk", flat=True))
    return [book(pk) for pk in ids]


def until_none_is_left(attempt):
    while row := Ledger.objects.filter(amount=1).first():
        book(row.pk)


def over_runs(attempt):
    for run in control.list_workflows() * 2:
        book(run.priority)


async def asynchronously(attempt):
    async for row in Ledger.objects.filter(amount=1):
        await book.acall(row.pk)


@pytest.mark.parametrize(
    ("function", "line"),
    [
        (over_a_queryset, "for row in"),
        (over_an_iterator, "for row in"),
        (over_a_list, "ids ="),
        (until_none_is_left, "while row"),
        (over_runs, "for run in"),
        (asynchronously, "async for row in"),
    ],
)
def test_a_step_for_each_row_of_a_query_causes_one_warning_that_names_the_query(warned, function, line):
    [found] = warned(function)
    assert found.startswith(line)


def looks_up_one_row(attempt):
    row = Ledger.objects.first()
    for _ in range(3):
        book(row.pk)


def looks_up_a_list(attempt):
    first, second, _ = Ledger.objects.all()
    book(first.pk)
    book(second.pk)


def has_no_steps(attempt):
    for row in Ledger.objects.all():
        row.save()


@pytest.mark.parametrize("function", [looks_up_one_row, looks_up_a_list, has_no_steps])
def test_a_lookup_before_the_steps_and_a_loop_without_steps_cause_no_warning(warned, function):
    assert warned(function) == []
