"""Fixtures for pytest: `durable_drain`, `durable_eager` and `durable_clock`."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from django_durable.testing.clock import Clock


@pytest.fixture
def durable_drain(db: None) -> Callable[..., int]:
    """Provide `django_durable.testing.drain`."""
    from django_durable.testing.draining import drain  # needs the models

    return drain


@pytest.fixture
def durable_eager(db: None) -> Iterator[None]:
    """Run the test inside `eager()`, so that each job is executed when it is enqueued."""
    from django_durable.testing.eager_mode import eager  # needs the models

    with eager():
        yield


@pytest.fixture
def durable_clock(db: None) -> Iterator[Clock]:
    """Run the test inside `freeze()`; advance time with `durable_clock.shift(...)`."""
    from django_durable.testing.clock import freeze  # needs the models

    with freeze() as clock:
        yield clock
