"""Double clicks, the Back button, and two people on one run."""

import time

import pytest

from django_durable.admin.runs.admin import RunAdmin
from django_durable.models import Message, WorkflowStatus
from tests.admin.browser.conftest import ADMIN, Hands
from tests.stages import only_if_thorough

pytestmark = pytest.mark.slow


def test_a_double_click_forks_once_and_going_back_forks_nothing(hands, monkeypatch):
    apply_command = RunAdmin.apply_command
    monkeypatch.setattr(RunAdmin, "apply_command", lambda *args: time.sleep(0.5) or apply_command(*args))
    hands.open(f"{ADMIN}workflowstatus/export-large/do/fork/")
    hands.page.get_by_role("button", name="Fork run").evaluate(
        "button => { button.click(); setTimeout(() => button.click(), 90); }"
    )
    hands.sees("1 run forked.")
    hands.sees("had already been submitted")
    copies = WorkflowStatus.objects.filter(forked_from="export-large")
    assert copies.get().pk in hands.page.url
    hands.page.go_back()
    assert copies.count() == 1


@only_if_thorough
def test_a_rejection_after_an_approval_says_that_it_came_too_late(hands):
    run = WorkflowStatus.objects.get(wait_topic__startswith="message approval ")
    other = Hands(hands.page.context.new_page(), hands.server).open_run(run.pk)
    # The second person acts before the page updates itself, which would remove the form.
    other.page.route(
        "**/*", lambda route: route.abort() if route.request.resource_type == "fetch" else route.fallback()
    )
    other.page.get_by_text("Reject…").click()
    hands.open_run(run.pk).click("button", "Approve")
    hands.sees("Approved refund")
    other.click("button", "Reject", exact=True)
    other.sees("this call has been answered already")
    assert Message.objects.get(workflow_id=run.pk).payload == "true"
