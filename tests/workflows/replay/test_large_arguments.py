"""Passing the same large data to many calls costs little, and every change in it is still noticed."""

from functools import partial

import pytest

from django_durable import control, recv, step
from django_durable.exceptions import UnsavedChanges
from django_durable.payloads import canonical
from django_durable.testing import drain
from tests.support.stopped_runs import deploy

pytestmark = pytest.mark.django_db


@step
def quote(prices, more=None):
    pass


def build_prices():
    return [{"sku": f"A-{number:040}", "tags": [number, 1.5, "new"]} for number in range(300)]


def begin(calls):
    run = deploy(lambda: [calls(), recv()]).enqueue()
    drain()
    return run


def test_a_replay_does_not_hash_the_same_data_for_each_call(monkeypatch):
    def quote_often(times):
        prices = build_prices()
        for _ in range(times):
            quote(prices)

    def count_hashes(times):
        run = begin(partial(quote_often, times))
        hashed.clear()
        assert control.replay(run).fits
        return len(hashed)

    hashed, sha256 = [], canonical.sha256
    monkeypatch.setattr(canonical, "sha256", lambda data: hashed.append(data) or sha256(data))
    assert count_hashes(20) < 4 * count_hashes(1)


def test_a_change_in_a_list_that_earlier_calls_have_passed_is_noticed():
    def quote_again(tag):
        prices = build_prices()
        for _ in range(5):
            quote(prices)
        prices[150]["tags"][2] = tag
        quote(prices)

    run = begin(partial(quote_again, "new"))
    deploy(lambda: [quote_again("old"), recv()])
    assert not control.replay(run).fits


@pytest.mark.parametrize("kind", ["plain", "cycle"])
def test_a_call_is_compared_in_the_same_way_whatever_an_earlier_call_has_passed(kind):
    def quote_again(is_repeated):
        prices = build_prices()
        if kind == "cycle":
            prices[0]["all"] = prices
        ignore = step(name="ignore", ignore_changes=[] if is_repeated else ["value"])(lambda value: None)
        for _ in range(5):
            ignore(prices)
        quote(prices, prices[0])

    run = begin(partial(quote_again, is_repeated=True))
    deploy(lambda: [quote_again(is_repeated=False), recv()])
    assert control.replay(run).fits


@pytest.mark.parametrize(
    "change",
    [
        lambda prices: prices[150]["tags"].reverse(),
        lambda prices: prices[150].update(price=prices[150].pop("tags")),
        lambda prices: prices[151]["tags"].insert(0, prices[150]["tags"].pop()),
    ],
    ids=["order", "key", "neighbour"],
)
def test_a_step_is_refused_if_it_only_moves_members_within_a_large_argument(change):
    deploy(lambda: step(name="move")(change)(build_prices())).enqueue()
    with pytest.raises(UnsavedChanges):
        drain(raise_errors=True)
