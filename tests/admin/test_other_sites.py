"""The admin pages work on a custom AdminSite, in German, and with django-unfold."""

import re
import subprocess
import sys

import pytest
from django.contrib.auth.models import User
from django.db import connection
from django.db.models.functions import Now
from django.urls import reverse
from django.utils import translation

from django_durable import Status
from django_durable.models import Queue
from tests.admin import unfold_pages
from tests.admin.runs import run_in
from tests.factories import QueueFactory

pytestmark = pytest.mark.slow


@pytest.mark.django_db
@pytest.mark.urls("tests.admin.two_sites")
def test_pages_of_another_admin_site_never_link_to_the_default_site(admin_client):
    QueueFactory(name="mail", paused_at=Now())
    run = run_in(Status.ENQUEUED, queue="mail")
    question = "workflowstatus/ask/cancel/?queue=mail"
    for page in (
        "",
        "workflowstatus/",
        "workflowstatus/trends/",
        f"workflowstatus/{run.pk}/change/",
        question,
    ):
        response = admin_client.get(f"/ops/durable/{page}")
        assert response.status_code == 200
        assert re.findall(r'(?:href|action)="(/admin/[^"]*)"', response.content.decode()) == []


@pytest.mark.django_db
def test_the_admin_is_translated_into_german(admin_client, settings):
    settings.MIDDLEWARE = [*settings.MIDDLEWARE, "django.middleware.locale.LocaleMiddleware"]
    run = run_in(Status.ENQUEUED)
    address = reverse("admin:durable_workflowstatus_change", args=[run.pk])
    with translation.override("en"):  # the middleware leaves its language to the thread
        html = admin_client.get(address, headers={"accept-language": "de"}).content.decode()
    assert "Handlungsbedarf" in html
    assert "Kein Worker ist aktiv." in html


@pytest.mark.django_db(transaction=True)
def test_each_page_opens_under_django_unfold(db):
    pytest.importorskip("unfold", reason="needs the package django-unfold")
    Queue.objects.get_or_create(name="default")
    User.objects.create_superuser("admin")
    run_in(Status.ENQUEUED, id="run")
    command = [sys.executable, "-m", "tests.admin.unfold_pages", connection.settings_dict["NAME"]]
    told = subprocess.run(command, capture_output=True, text=True, check=True, timeout=60)
    assert told.stdout.splitlines() == [f"200 True True {page}" for page in unfold_pages.PAGES]
