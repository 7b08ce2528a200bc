"""The page of a run links to its undo and failure handler, and shows which steps were undone."""

import pytest
from django.urls import reverse
from django.utils.html import strip_tags

from django_durable.testing import drain, fail_step
from tests.admin.forms import open_form
from tests.support.follow_ups import shop  # noqa: F401

pytestmark = pytest.mark.django_db


def page(run):
    return reverse("admin:durable_workflowstatus_change", args=[run.id])


def command(run, name):
    return reverse("admin:durable_workflowstatus_do", args=[run.id, name])


def test_the_pages_of_a_run_its_undo_and_its_failure_handler_link_to_each_other(admin_client, shop):  # noqa: F811
    with fail_step(shop.release, OSError):
        run = shop.buy.enqueue(7)
        drain()
    response = admin_client.get(page(run))
    assert "Step 2 (shop.charge) was undone by shop.refund" in response.text
    assert "Step 1 (shop.reserve) was not undone" in response.text
    assert "retry" not in [button.name for button in response.context["durable"]["buttons"]]
    for follow_up in run.follow_ups():
        assert page(follow_up) in response.text
        assert page(run) in admin_client.get(page(follow_up)).text


def test_the_admin_warns_that_cancelling_undoes_steps_and_then_refuses_to_fork_the_run(admin_client, shop):  # noqa: F811
    run = shop.buy.enqueue(7, "wait")
    drain()
    assert "cannot resume" in admin_client.get(command(run, "cancel")).text
    open_form(admin_client, command(run, "cancel"), "Cancel run").submit(admin_client)
    response = admin_client.post(command(run, "fork"), follow=True)
    assert "Its steps are being undone" in response.text
    assert "has not been undone yet" in response.text


def test_the_list_shows_the_undo_status_and_no_retry_button_for_a_run_that_has_an_undo(admin_client, shop):  # noqa: F811
    with fail_step(shop.refund, OSError):
        shop.buy.using(id="sale-1").enqueue(1)
        drain()
    shop.buy.using(id="sale-2").enqueue(2)
    drain()
    listed = admin_client.get(reverse("admin:durable_workflowstatus_changelist")).context["cl"].result_list
    rows = {run.pk: (strip_tags(run.cells.summary), run.cells.button) for run in listed}
    assert rows["sale-1"][0].startswith("Undo failed")
    assert rows["sale-2"][0].startswith("Undone")
    assert rows["sale-1"][1] == rows["sale-2"][1] == ""
    assert [("Retry" in button) for text, button in rows.values() if "Undo of sale-1" in text] == [True]
    assert any("Failure handler of sale-2" in text for text, _button in rows.values())
