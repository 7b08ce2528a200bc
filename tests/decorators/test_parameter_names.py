"""A function's keyword arguments never clash with the package's own parameter names."""

import pytest
from asgiref.sync import async_to_sync

from django_durable import aenqueue_by_name, enqueue_by_name, step, workflow
from django_durable.exceptions import InvalidOption
from django_durable.testing import drain, shift

pytestmark = pytest.mark.django_db
NAMES = ["self", "name", "args", "kwargs", "function", "context", "id", "queue", "message", "key"]
GIVEN = {name: place for place, name in enumerate(NAMES)}


@step
def keep(**given):
    return given


@pytest.fixture(autouse=True)
def kept():
    @workflow(name="odd.names")
    def kept(**given):
        return keep(**given)

    @workflow(name="odd.async_names")
    async def akept(**given):
        return await keep.acall(**given)

    @workflow(name="odd.parent")
    def parent(**given):
        return kept(**given)

    return [kept, akept, parent]


def awaited(call):
    async def wait():
        return await call()

    return async_to_sync(wait)()


def test_every_way_to_call_a_function_accepts_any_keyword_name(kept):
    runs = [each.enqueue(**GIVEN) for each in kept]
    runs += kept[0].enqueue_many([((), GIVEN)])
    runs += [awaited(lambda: kept[0].aenqueue(**GIVEN)), kept[0].debounce("key", 1).enqueue(**GIVEN)]
    shift(1)
    drain()
    assert [run.result() for run in runs] == [GIVEN] * 6
    assert kept[0].call(**GIVEN) == GIVEN
    assert keep(**GIVEN) == GIVEN


def test_enqueue_by_name_accepts_any_keyword_name():
    runs = [enqueue_by_name("odd.names", **GIVEN), awaited(lambda: aenqueue_by_name("odd.names", **GIVEN))]
    drain()
    assert [run.result() for run in runs] == [GIVEN] * 2


@pytest.mark.parametrize("options", [3, {"queue": "other"}, "later", False])
def test_enqueue_by_name_refuses_an_options_keyword_of_the_wrong_type(options):
    with pytest.raises(InvalidOption, match="positionally"):
        enqueue_by_name("odd.names", options=options)
