"""Pausing and resuming a workflow in the admin."""

from __future__ import annotations

import re
from html import unescape

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import Permission, User

from django_durable import control, workflow
from django_durable.testing import drain

pytestmark = pytest.mark.django_db

PAUSES = "/admin/durable/queue/pauses/"
PAGES = ["/admin/durable/", "/admin/durable/workflowstatus/run/change/"]
NAME = "shop/<sync> & more"


@pytest.fixture(autouse=True)
def run():
    workflow(name=NAME)(lambda: None).using(id="run").enqueue()


@pytest.mark.parametrize("page", [*PAGES, PAUSES])
def test_admin_pages_show_a_paused_workflow_with_a_button_to_resume_it(admin_client, page):
    assert PAUSES in admin_client.get(page).text
    admin_client.post(PAUSES, {"name": NAME})
    (resume,) = re.findall(rf'action="({PAUSES}\?resume[^"]+)"', admin_client.get(page).text)
    admin_client.get(unescape(resume))
    assert drain() == 0
    assert admin_client.post(unescape(resume), {"back": page}).url == page
    assert drain() == 1
    assert LogEntry.objects.filter(object_repr=NAME).count() == 2


@pytest.mark.parametrize("name", ["", "typo", "a\0b", "x" * 1000])
def test_pausing_an_unknown_workflow_is_rejected(admin_client, name):
    response = admin_client.post(PAUSES, {"name": name})
    assert [message.level_tag for message in response.context["messages"]] == ["error"]


def test_pausing_a_workflow_requires_the_permission_to_pause_queues(client):
    user = User.objects.create(username="viewer", is_staff=True)
    user.user_permissions.set(Permission.objects.filter(codename__startswith="view_"))
    client.force_login(user)
    assert client.post(PAUSES, {"name": NAME}).status_code == 403
    assert control.pause_workflows(NAME) == 1
    for page in PAGES:
        text = client.get(page).text
        assert "is paused" in text
        assert PAUSES not in text
