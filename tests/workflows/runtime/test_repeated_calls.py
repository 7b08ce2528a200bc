"""A call that has passed in a workflow function is checked again if its arguments can make it an effect."""

import logging
import random
import time

import pytest

from django_durable import workflow
from django_durable.exceptions import NeedsStep
from django_durable.testing import drain
from django_durable.workflows.runtime import own_calls

pytestmark = pytest.mark.django_db


def pick(generator):
    return generator.choice([1, 2])


def read_clock():
    return time.time()


class Clock:
    def __str__(self):
        return str(read_clock())


def use_hash(harmless):
    hash(1 if harmless else "a")


def use_generator(harmless):
    pick(random.Random(1) if harmless else random.SystemRandom())


def create_generator(harmless):
    random.Random(1) if harmless else random.Random()


def use_local_time(harmless):
    time.localtime(0) if harmless else time.localtime()


def log_then_read_clock(harmless):
    logging.getLogger(__name__).error("%s", Clock()) if harmless else read_clock()


@pytest.mark.parametrize(
    "call", [use_hash, use_generator, create_generator, use_local_time, log_then_read_clock]
)
def test_an_effect_is_refused_after_a_harmless_call_of_the_same_function(call):
    passed = []

    @workflow
    def twice():
        for harmless in (True, False):
            call(harmless)
            passed.append(harmless)

    twice.enqueue()
    with pytest.raises(NeedsStep):
        drain(raise_errors=True)
    assert passed == [True]


def double(number):
    return int(abs(number)) * 2


def test_the_calls_in_a_loop_are_examined_only_once(monkeypatch):
    examined, find_effect = [], own_calls._find_effect
    monkeypatch.setattr(own_calls, "_find_effect", lambda *call: examined.append(call) or find_effect(*call))
    run = workflow(name="total")(lambda: sum([double(number) for number in range(1000)])).enqueue()
    drain()
    assert run.result(0) == 999_000
    assert len(examined) < 50
