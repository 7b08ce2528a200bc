"""Fixtures for pytest: `durable_drain`, `durable_eager` and `durable_clock`."""

from collections.abc import Callable, Iterator

import pytest

# pytest reads every name of a plugin, which would resolve a lazy import before Django is set up.
from django_durable import testing


@pytest.fixture
def durable_drain(db: None) -> Callable[..., int]:
    """Provide `django_durable.testing.drain`."""
    return testing.drain


@pytest.fixture
def durable_eager(db: None) -> Iterator[None]:
    """Run the test inside `eager()`, so that each job is executed when it is enqueued."""
    with testing.eager():
        yield


@pytest.fixture
def durable_clock(db: None) -> Iterator[testing.Clock]:
    """Run the test inside `freeze()`; advance time with `durable_clock.shift(...)`."""
    with testing.freeze() as clock:
        yield clock
