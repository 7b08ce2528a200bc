"""The admin says what a hold on a limit key has done."""

import pytest

from django_durable import workflow
from django_durable.models import Limit
from django_durable.models.limit import read_holds
from tests.admin.rendered_forms import list_messages

pytestmark = pytest.mark.django_db


@pytest.fixture
def hold(admin_client):
    Limit.objects.set("stripe", concurrency=1)
    Limit.objects.set("user:*", pattern=True, concurrency=1)
    workflow(name="shop.sync", limit_key="erp")(lambda: None).enqueue()

    def post(key, duration="10m", page="hold"):
        data = {"key": key, "duration": duration}
        (message,) = list_messages(admin_client.post(f"/admin/durable/limit/{page}/", data, follow=True))
        return message

    return post


@pytest.mark.parametrize("key", ["stripe", " stripe\t", "user:7", "erp"])
def test_a_key_that_is_in_use_is_put_on_hold(hold, key):
    assert hold(key)[0] == "success"
    assert list(read_holds("default")) == [key.strip()]


@pytest.mark.parametrize(("key", "told"), [("strip", "check its spelling"), ("shop.sync", "pause it")])
def test_a_hold_that_may_stop_nothing_is_no_success(hold, key, told):
    level, text = hold(key)
    assert level == "warning"
    assert told in text


@pytest.mark.parametrize(
    ("key", "duration", "told"),
    [
        ("shop:*", "10m", "Enter one of its keys"),
        ("user:*", "10m", "Enter one of its keys"),
        (" ", "10m", "Enter a limit key"),
        ("stripe", "", "Enter a duration"),
        ("stripe", "0", "longer than zero"),
        ("stripe", "-5", "longer than zero"),
        ("stripe", "soon", "not a duration"),
    ],
)
def test_an_invalid_hold_is_refused(hold, key, duration, told):
    level, text = hold(key, duration)
    assert level == "error"
    assert told in text
    assert not read_holds("default")


def test_a_hold_can_be_extended_but_says_that_it_shortens_none(hold):
    hold("stripe", "1h")
    before = read_holds("default")
    level, text = hold("stripe", "5m")
    assert (level, read_holds("default")) == ("error", before)
    assert "already on hold" in text
    assert hold("stripe", "2h")[0] == "success"


def test_only_the_first_lift_of_a_hold_is_a_success(hold):
    hold("stripe")
    assert [hold("stripe", page="lift")[0] for _ in range(2)] == ["success", "error"]
