"""Fixtures for tests with several concurrent connections."""

from collections.abc import Iterator

import pytest

from tests.support.race import Race


@pytest.fixture
def race(transactional_db: None) -> Iterator[Race]:
    race = Race()
    yield race
    race.close()
