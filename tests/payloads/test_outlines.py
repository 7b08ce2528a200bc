"""Which changes to a dataclass, a pydantic model or a path stop a replay."""

from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

import pydantic
import pytest

from django_durable import Status, recv, send, step, workflow
from django_durable.testing import drain
from tests.support.lenient_runs import begin_in_0_12

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@dataclass
class Price:
    amount: object
    currency: str = "EUR"
    cache: dict = field(default_factory=dict)


@dataclass
class PriceAfterDeploy(Price):
    tax: int = 0


class Quote(pydantic.BaseModel):
    amount: object
    currency: str = "EUR"


class QuoteAfterDeploy(Quote):
    tax: int = 0


both_releases = pytest.mark.parametrize("begin", [begin_in_0_12, lambda run: run], ids=["0.12.0", "current"])


def replay_with(first, second, begin):
    """Return the status of a run that has passed `first` to a step, after a replay has passed `second`."""
    values = [first]

    @workflow(name="outlines.body")
    def body():
        step(name="take")(lambda value: None)(values[-1])
        recv()

    run = begin(body.enqueue())
    drain()
    values.append(second)
    send(run, None)
    drain()
    return run.status


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (Price(1), Price(2)),
        (Price(1), Price(1, "USD")),
        (Price([Price(1)]), Price([Price(2)])),
        (Price(1, "USD"), PriceAfterDeploy(1, "USD", tax=7)),
        (Quote(amount=1), Quote(amount=2)),
        (Quote(amount=1), Quote(amount=1, currency="USD")),
        (Quote(amount=Quote(amount=1)), Quote(amount=Quote(amount=2))),
        (Path("/srv/a.pdf"), Path("/srv/b.pdf")),
    ],
    ids=repr,
)
@both_releases
def test_another_value_stops_the_run(first, second, begin):
    assert replay_with(first, second, begin) == Status.DELAYED


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (Price(1), PriceAfterDeploy(1)),
        (Quote(amount=1), QuoteAfterDeploy(amount=1)),
        (Quote(amount=1), Quote(amount=1, currency="EUR")),
        (Path("/srv/release-1/a.pdf"), Path("/srv/release-2/a.pdf")),
    ],
    ids=repr,
)
@both_releases
def test_a_harmless_difference_does_not(first, second, begin):
    assert replay_with(first, second, begin) == Status.SUCCESS


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (Price(1), Price(1, cache={"rate": 2})),
        (Price(datetime(2020, 1, 1, tzinfo=UTC)), Price(datetime(2021, 1, 1, tzinfo=UTC))),
    ],
    ids=repr,
)
@both_releases
def test_a_run_of_0_12_keeps_its_rough_comparison(first, second, begin):
    assert replay_with(first, second, begin) == (Status.SUCCESS if begin is begin_in_0_12 else Status.DELAYED)
