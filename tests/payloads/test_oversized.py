"""A value or a key that would be huge is refused without being expanded."""

from dataclasses import dataclass
from decimal import Decimal
from typing import NamedTuple

import pydantic
import pytest

from django_durable import step, workflow
from django_durable.exceptions import InvalidIdentifier, NotSerializable, PayloadTooLarge
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@dataclass
class Pair:
    left: object = None
    right: object = None


class Named(NamedTuple):
    left: object = ()
    right: object = ()


class Validated(pydantic.BaseModel):
    left: object
    right: object


def share(kind):
    value = 1
    for _ in range(60):
        value = kind(left=value, right=value)
    return value


@pytest.fixture(autouse=True)
def _small_limit(settings):
    settings.DURABLE = {**settings.DURABLE, "MAX_PAYLOAD": 100_000}


@pytest.mark.parametrize("kind", [Pair, Named, Validated, dict, frozendict])
@pytest.mark.parametrize("key", [None, "k:{value}", "k:{value!r:.9}"])
def test_shared_values_are_refused_as_an_argument_and_in_a_key(kind, key):
    with pytest.raises(PayloadTooLarge):
        workflow(limit_key=key)(lambda value: None).enqueue(share(kind))


@pytest.mark.parametrize("kind", [Pair, Named, Validated])
def test_shared_values_are_refused_for_an_undo(kind):
    reserve = step(undo=step(name="release")(lambda value: None))(lambda value: None)
    workflow(lambda: reserve(share(kind))).enqueue()
    with pytest.raises(PayloadTooLarge):
        drain(raise_errors=True)


def test_a_cycle_with_branches_is_reported_as_a_cycle():
    pair = Pair()
    pair.left = pair.right = pair
    with pytest.raises(NotSerializable, match="circular"):
        workflow(lambda value: None).enqueue(pair)


@pytest.mark.parametrize(
    ("key", "value"),
    [("{value:>9000000000}", 1), ("{value:.{value}f}", 9 * 10**9), ("{value:f}", Decimal("1e9000000000"))],
)
def test_a_format_that_would_make_a_huge_key_is_refused(key, value):
    with pytest.raises(InvalidIdentifier, match="format"):
        workflow(limit_key=key)(lambda value: None).enqueue(value)


@pytest.mark.parametrize("value", [bytes(200_000), range(7_000_000)], ids=["bytes", "range"])
def test_a_task_refuses_a_long_sequence_before_it_converts_it(settings, value):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks.jobs import save

    with pytest.raises(PayloadTooLarge):
        save.enqueue(value)
