"""The pages of queues and limits keep what was typed, and cope with unusual names."""

import pytest

from django_durable.models import Limit, Queue
from tests.admin.browser.conftest import ADMIN

pytestmark = [pytest.mark.slow, pytest.mark.rotating("browser")]


@pytest.mark.parametrize(
    ("page", "button", "done"),
    [("queue", "Pause", "is paused"), ("limit", "Lift hold", "Lifted the hold")],
)
def test_a_button_above_a_form_keeps_what_was_typed_below_it(hands, page, button, done):
    Queue.objects.set("letters", concurrency=5)
    Limit.objects.set("letters", concurrency=5)
    Limit.objects.hold("letters", 600)
    field = hands.open(f"{ADMIN}{page}/letters/change/").page.get_by_label("Concurrency:", exact=True)
    field.fill("2")
    hands.click("button", button, exact=True)
    hands.sees(done)
    hands.page.wait_for_load_state()
    assert field.input_value() == "2"
    hands.click("button", "Save", exact=True)
    hands.sees("was changed successfully")
    assert {Queue.objects.get(pk="letters").concurrency, Limit.objects.get(pk="letters").max_running} == {
        2,
        5,
    }


def test_a_long_key_leaves_the_other_columns_in_view(hands):
    Limit.objects.set("k" * 120, concurrency=1)
    results = hands.open(f"{ADMIN}limit/").page.locator(".results")
    assert results.evaluate("list => list.scrollWidth <= list.clientWidth")


@pytest.mark.parametrize("name", ["..", "."])
def test_a_queue_that_is_named_like_a_relative_path_can_be_managed(hands, name):
    hands.open(f"{ADMIN}queue/add/").page.get_by_label("Name:").fill(name)
    hands.click("button", "Save and continue editing")
    hands.click("button", "Pause", exact=True)
    hands.sees(f"Queue '{name}' is paused")
    hands.click("link", "History")
    hands.sees("Paused.")
    hands.click("link", name, ".breadcrumbs", exact=True)
    hands.click("button", "Save", exact=True)
    hands.click("link", name, ".messagelist", exact=True)
    hands.sees(f"Queue {name}")
    hands.open(f"{ADMIN}queue/?q=.").click("link", name, "#result_list", exact=True)
    hands.click("button", "Delete")
    hands.click("button", "Yes")
    hands.sees("was deleted successfully")
    assert not Queue.objects.filter(name=name).exists()
