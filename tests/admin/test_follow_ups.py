"""The page of a run links to its follow-ups, and says which steps were undone."""

from __future__ import annotations

import pytest
from django.urls import reverse

from django_durable.testing import drain, fail_step
from tests.workflows.test_follow_ups import shop  # noqa: F401

pytestmark = pytest.mark.django_db


def page(run):
    return reverse("admin:durable_workflowstatus_change", args=[run.id])


def command(run, name):
    return reverse("admin:durable_workflowstatus_do", args=[run.id, name])


def test_a_run_and_its_follow_ups_link_to_each_other(admin_client, shop):  # noqa: F811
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


def test_a_cancel_warns_of_the_undo_and_a_refused_fork_is_explained(admin_client, shop):  # noqa: F811
    run = shop.buy.enqueue(7, "wait")
    drain()
    assert "cannot resume" in admin_client.get(command(run, "cancel")).text
    admin_client.post(command(run, "cancel"))
    response = admin_client.post(command(run, "fork"), follow=True)
    assert "A fork cannot" in response.text
    assert "has not been undone yet" in response.text
