"""Annotations may use names that are imported only for type checking."""

from typing import TYPE_CHECKING

import pytest

from django_durable import step, workflow
from django_durable.testing import drain

if TYPE_CHECKING:
    from fractions import Fraction


@pytest.mark.django_db
def test_steps_and_workflows_do_not_evaluate_their_annotations():
    @step
    def double(number: Fraction) -> Fraction:
        return 2 * number

    @workflow(limit_key="number:{number}")
    def body(number: Fraction) -> Fraction:
        return double(number)

    run = body.enqueue(2)
    drain()
    assert run.result() == 4
