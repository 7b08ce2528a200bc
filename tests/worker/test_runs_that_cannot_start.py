"""A run with invalid arguments fails without affecting the others in its claim."""

import pytest

from django_durable import Status
from django_durable.models import WorkflowStatus
from tests.testapp.workflows import echo

DAMAGED = ["", "[]", "null", "{", '{"args": 1}', '{"args": [], "kwargs": []}', '"\\ud800"', "[" * 20_000]


@pytest.mark.parametrize("text", DAMAGED)
def test_a_run_with_corrupt_arguments_fails_without_affecting_others_in_its_claim(drain, text):
    runs = [echo.enqueue(number) for number in range(10)]
    WorkflowStatus.objects.filter(pk=runs[6].id).update(input=text)
    WorkflowStatus.objects.filter(pk=runs[2].id).update(name="gone.app")
    drain()
    others = [run for run in runs if run not in (runs[2], runs[6])]
    assert [run.result() for run in others] == [0, 1, 3, 4, 5, 7, 8, 9]
    assert runs[6].record.status == Status.ERROR
    assert runs[6].record.claim_token is None
    assert (runs[2].record.status, runs[2].record.claims) == (Status.DELAYED, 0)


def test_a_run_with_mismatched_arguments_fails_without_affecting_others_in_its_claim(drain):
    runs = [echo.enqueue(number) for number in range(10)]
    WorkflowStatus.objects.filter(pk=runs[4].id).update(input='[[1, 2, 3, 4, 5], {"no": 1}]')
    drain()
    assert [run.record.status for run in runs].count(Status.SUCCESS) == 9
    assert runs[4].record.status == Status.ERROR
