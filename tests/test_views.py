"""The progress, health and metrics views, and who may see their data."""

import json
from datetime import timedelta
from functools import partial

import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.contrib.auth.models import AnonymousUser, Permission, User
from django.core.exceptions import PermissionDenied
from django.db import connection
from django.db.models.functions import Now
from django.http import Http404
from django.middleware.gzip import GZipMiddleware
from django.template import Context, Template
from django.test import AsyncRequestFactory, RequestFactory
from django.urls import path

from django_durable import control, set_event, sleep, workflow
from django_durable.exceptions import InvalidOption
from django_durable.health import problems
from django_durable.models import Queue, WorkflowStatus
from django_durable.run_progress import RunProgress, progress_of
from django_durable.testing import adrain, drain, shift
from django_durable.views import HealthView, MetricsView, RunView
from tests.factories import ExecutorFactory
from tests.support.declarations import undeclare

pytestmark = pytest.mark.django_db
ACCEPTS_EVENTS = {"headers": {"Accept": "text/event-stream"}}


@pytest.fixture(scope="module", autouse=True)
def load():
    @workflow(name="viewed.load")
    def load(done):
        set_event("progress", done)
        sleep(timedelta(hours=1))

    yield load
    undeclare("viewed.load")


def anyone(request, run_id):
    return True


def test_the_run_view_returns_json_without_arguments_or_result(load):
    run = load.enqueue(0.25)
    drain()
    answer = RunView.as_view(may_see=anyone)(RequestFactory().get("/"), run_id=run.id)
    assert json.loads(answer.content) == {
        "id": run.id,
        "status": "WAITING",
        "label": "Waiting",
        "tone": "running",
        "ended": False,
        "share": 0.25,
        "percent": 25,
        "note": "",
    }
    assert answer["Cache-Control"] == "no-store"


def test_the_run_view_returns_404_without_the_permission_or_for_an_unknown_id(load):
    run, view, request = load.enqueue(0), RunView.as_view(), RequestFactory().get("/")
    request.user = User.objects.create_user("ada")
    with pytest.raises(Http404):
        view(request, run_id=run.id)
    request.user.user_permissions.add(Permission.objects.get(codename="view_workflowstatus"))
    request.user = User.objects.get(username="ada")
    assert view(request, run_id=run.id).status_code == 200
    for unknown in ("no such run", "\0"):
        with pytest.raises(Http404):
            view(request, run_id=unknown)


def test_under_wsgi_the_event_stream_has_one_event_and_a_retry_interval(load):
    run = load.enqueue("reading the file")
    drain()
    answer = RunView.as_view(may_see=anyone)(RequestFactory().get("/", **ACCEPTS_EVENTS), run_id=run.id)
    assert answer["Content-Type"] == "text/event-stream"
    retry, data = answer.content.decode().strip().split("\n")
    assert retry == "retry: 1000"
    assert json.loads(data.removeprefix("data: "))["note"] == "reading the file"


def test_under_asgi_the_response_streams_each_change_until_the_run_ends(load, monkeypatch):
    monkeypatch.setattr("django_durable.views.PAUSE", 0)
    run = load.enqueue(0.5)
    request = AsyncRequestFactory().get("/", **ACCEPTS_EVENTS)
    answer = RunView.as_view(may_see=anyone)(request, run_id=run.id)

    async def watch():
        seen = []
        async for chunk in answer:
            if chunk.startswith(b"data: "):
                seen.append(json.loads(chunk[6:])["status"])
                await adrain()
                await sync_to_async(shift)(timedelta(hours=2))
        return seen

    assert async_to_sync(watch)() == ["ENQUEUED", "WAITING", "SUCCESS"]


@pytest.mark.parametrize(
    ("done", "shown"),
    [(0.5, 'value="50"'), (1, 'value="100"'), ("reading", "reading"), ("<b>", "&lt;b&gt;"), (True, "max=")],
)
def test_the_template_tags_show_status_and_progress(load, done, shown):
    run = load.enqueue(done)
    drain()
    page = "{% load durable %}{% run_state run %}{% run_progress run '/runs/1' %}"
    html = Template(page).render(Context({"run": run}))
    assert html.count('data-tone="running">Waiting<') == 2
    assert 'data-run="/runs/1"' in html
    assert shown in html


def test_the_template_tags_show_a_message_for_a_deleted_run():
    page = Template("{% load durable %}{% run_progress 'gone' '/runs/gone' %}").render(Context())
    assert "Unknown" in page
    assert "data-run" not in page


def test_the_health_view_lists_problems_only_for_a_request_with_the_token(load):
    view = HealthView.as_view(token="secret", max_age=timedelta(minutes=5))
    request = RequestFactory().get("/")
    bearer = RequestFactory().get("/", headers={"Authorization": "Bearer secret"})
    assert (view(request).status_code, json.loads(view(request).content)) == (503, {"healthy": False})
    (problem,) = json.loads(view(bearer).content)["problems"]
    assert "run_queues" in problem
    ExecutorFactory()
    load.enqueue(0)
    assert (view(request).status_code, json.loads(view(request).content)) == (200, {"healthy": True})


def test_the_max_age_option_of_the_health_check_accepts_seconds_or_a_text(load):
    ExecutorFactory()
    load.enqueue(0)
    request = RequestFactory().get("/")
    assert HealthView.as_view(max_age=60)(request).status_code == 200
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(minutes=2))
    assert HealthView.as_view(max_age=60)(request).status_code == 503
    assert problems(max_age=600) == []
    assert problems(max_age="10m") == []
    with pytest.raises(InvalidOption, match="max_age: 'long' is not a duration"):
        problems(max_age="long")


def test_by_default_the_health_check_fails_once_a_run_has_been_queued_for_15_minutes(load):
    ExecutorFactory()
    load.enqueue(0)
    request = RequestFactory().get("/")
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(minutes=14))
    assert (HealthView.as_view()(request).status_code, len(problems())) == (200, 0)
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(minutes=16))
    assert (HealthView.as_view()(request).status_code, len(problems())) == (503, 1)
    assert HealthView.as_view(max_age=None)(request).status_code == 200


def test_the_health_check_reports_runs_that_are_queued_too_long_or_have_no_worker(load):
    ExecutorFactory(excluded_queues=["mail"])
    Queue.objects.set("mail")
    load.enqueue(0)
    load.using(queue="mail").enqueue(0)
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(minutes=6))
    (problem,) = problems()
    assert "'mail'" in problem
    assert len(problems(timedelta(minutes=5))) == 2
    control.pause("mail")
    assert problems(timedelta(minutes=7)) == []


def test_the_health_check_with_app_version_reports_workers_on_any_other_version():
    ExecutorFactory(app_version="1")
    ExecutorFactory(app_version="2")
    (problem,) = problems(app_version="2")
    assert "version 1" in problem
    (problem,) = problems(app_version="3")
    assert "1, 2" in problem
    assert problems() == []


def test_the_metrics_view_accepts_only_a_user_who_may_view_queues(django_user_model):
    pytest.importorskip("prometheus_client")
    view, request = MetricsView.as_view(), RequestFactory().get("/")
    request.user = django_user_model.objects.create_user("ada")
    with pytest.raises(PermissionDenied):
        view(request)
    request.user.user_permissions.add(Permission.objects.get(codename="view_queue"))
    request.user = django_user_model.objects.get()  # permissions are cached on the instance
    assert view(request).status_code == 200


def test_the_metrics_view_accepts_the_token_and_refuses_an_anonymous_user():
    pytest.importorskip("prometheus_client")
    view, request = MetricsView.as_view(token="secret"), RequestFactory().get("/")
    request.user = AnonymousUser()
    with pytest.raises(PermissionDenied):
        view(request)
    answer = view(RequestFactory().get("/", headers={"Authorization": "Bearer secret"}))
    assert b'durable_queue_waiting_runs{queue="default"} 0.0' in answer.content


@pytest.mark.django_db(transaction=True)
def test_the_event_stream_is_not_gzipped_and_closes_its_database_connection_between_events(load, monkeypatch):
    monkeypatch.setattr("django_durable.views.PAUSE", 0)
    run = load.enqueue(0.25)
    view = GZipMiddleware(partial(RunView.as_view(may_see=anyone), run_id=run.id))
    headers = {"Accept": "text/event-stream", "Accept-Encoding": "gzip"}
    response = view(AsyncRequestFactory().get("/", headers=headers))
    is_connected = sync_to_async(lambda: connection.connection is not None)

    async def read():
        async for event in response:
            assert event.startswith(b"data:")
            assert not await is_connected()
            if b"CANCELLED" not in event:
                await control.acancel(run)
        return event

    assert b"CANCELLED" in async_to_sync(read)()


@pytest.fixture
def monitored(settings, monkeypatch):
    """A site that wraps each request in a transaction."""

    class Urls:
        urlpatterns = (
            path("health", HealthView.as_view(token="secret")),
            path("metrics", MetricsView.as_view(token="secret")),
        )

    settings.ROOT_URLCONF = Urls
    monkeypatch.setitem(connection.settings_dict, "ATOMIC_REQUESTS", True)


def test_health_and_metrics_do_not_redirect_to_the_login_page(monitored, client, settings):
    settings.MIDDLEWARE = [*settings.MIDDLEWARE, "django.contrib.auth.middleware.LoginRequiredMiddleware"]
    assert client.get("/health").status_code == 503
    assert client.get("/metrics").status_code == 403
    assert client.get("/metrics", headers={"Authorization": "Bearer secret"}).status_code == 200


@pytest.mark.django_db(transaction=True)
def test_the_health_view_returns_503_during_a_database_outage_even_for_a_logged_in_user(
    monitored, admin_client, monkeypatch
):
    connection.close()
    with monkeypatch.context() as patch:
        patch.setitem(connection.settings_dict, "NAME", "no_such_database")
        response = admin_client.get("/health")
    assert (response.status_code, response.json()) == (503, {"healthy": False})


def test_progress_of_has_a_note_for_progress_in_words_and_is_none_for_an_unknown_run(load):
    run = load.enqueue("half way")
    drain()
    now = progress_of(run)
    assert isinstance(now, RunProgress)
    assert (now.note, now.share, now.percent) == ("half way", None, None)
    assert progress_of("nobody") is None


@pytest.mark.parametrize(
    "accepted", ["text/plain; version=0.0.4", "application/openmetrics-text; version=1.0.0"]
)
def test_the_metrics_have_the_format_that_the_scraper_accepts(accepted):
    pytest.importorskip("prometheus_client")
    request = RequestFactory().get("/", headers={"Authorization": "Bearer secret", "Accept": accepted})
    answer = MetricsView.as_view(token="secret")(request)
    assert answer["Content-Type"].startswith(accepted)
    assert b'durable_queue_paused{queue="default"} 0.0' in answer.content
