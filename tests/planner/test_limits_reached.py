"""The description of the limits that stopped a claim."""

import pytest

from django_durable.planner.ordering import NAMED, StoppedBy

NOTHING = StoppedBy(queue_ended=False, slots=False, queue=False, partitions=(), limit_keys=())


@pytest.mark.parametrize(
    ("stopped", "words"),
    [
        ({"queue_ended": True, "queue": True}, ""),
        ({}, ""),
        ({"slots": True, "queue": True}, "the slots of the worker, the limits of the queue"),
        ({"partitions": (None, "a")}, "partitions none, 'a'"),
        ({"limit_keys": ("k",)}, "limit key 'k'"),
        ({"limit_keys": tuple("abcdefg")}, "limit keys 'a', 'b', 'c', 'd', 'e' and 2 more"),
    ],
)
def test_the_limits_that_stopped_a_claim_are_described_in_words(stopped, words):
    assert NAMED == 5
    assert NOTHING._replace(**stopped).in_words == words
