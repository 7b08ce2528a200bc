"""A test doesn't see the context variables of the tests before it."""

from contextvars import ContextVar

import pytest

from tests.conftest import MAX_PROCESSES

is_used = ContextVar("is_used", default=False)


@pytest.mark.parametrize("turn", range(MAX_PROCESSES + 1))  # At least two of them share a process.
def test_a_context_variable_does_not_outlive_its_test(turn):
    assert not is_used.get()
    is_used.set(True)
