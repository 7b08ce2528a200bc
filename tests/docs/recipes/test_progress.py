from __future__ import annotations

import pytest
from django.contrib.auth.models import User

from django_durable import get_event
from django_durable.run_progress import progress_of
from django_durable.testing import drain

WORKFLOWS = """
# shop/workflows.py
import csv

from django.contrib.auth.models import User

from django_durable import progress, step, workflow


@step(atomic=True)
def create_users(path):
    with open(path, newline="") as file:
        rows = list(csv.DictReader(file))
    for number, row in enumerate(rows, start=1):
        User.objects.get_or_create(username=row["username"])
        progress(number / len(rows))


@workflow
def import_rows(path):
    create_users(path)
"""
URLS = """
# shop/urls.py
from django.urls import path

from django_durable.views import RunView


def is_own_run(request, run_id):
    return run_id in request.session.get("runs", [])


urlpatterns = [
    path("runs/<str:run_id>/", RunView.as_view(may_see=is_own_run), name="run"),
]
"""


@pytest.fixture
def shop(load_code):
    return load_code(WORKFLOWS, URLS)


def test_an_import_reports_its_progress(shop, tmp_path):
    (tmp_path / "users.csv").write_text("username\nada\ngrace\n")
    run = shop.import_rows.enqueue(str(tmp_path / "users.csv"))
    assert progress_of(run).label == "Queued"
    drain()
    now = progress_of(run)
    assert (now.status, now.percent, now.ended) == ("SUCCESS", 100, True)
    assert (get_event(run.id, "progress"), User.objects.count()) == (1, 2)


def test_the_example_view_shows_a_run_only_if_its_id_is_in_the_users_session(shop, client, settings):
    settings.ROOT_URLCONF = "shop.urls"
    own, other = shop.import_rows.enqueue("a.csv"), shop.import_rows.enqueue("b.csv")
    session = client.session
    session["runs"] = [own.id]
    session.save()
    assert client.get(f"/runs/{own.id}/").json()["status"] == "ENQUEUED"
    assert client.get(f"/runs/{other.id}/").status_code == 404
