"""Views for the project's URLconf: a run's progress, a health check and Prometheus metrics."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from datetime import timedelta
from secrets import compare_digest
from typing import Any

from asgiref.sync import sync_to_async
from django.contrib.auth.decorators import login_not_required
from django.core.exceptions import PermissionDenied
from django.core.handlers.asgi import ASGIRequest
from django.db import Error, connections, transaction
from django.http import (
    Http404,
    HttpRequest,
    HttpResponse,
    HttpResponseBase,
    JsonResponse,
    StreamingHttpResponse,
)
from django.views.generic import View
lazy from prometheus_client import CollectorRegistry
lazy from prometheus_client.exposition import choose_encoder

from django_durable import health
from django_durable.database import tenants
from django_durable.database.connections import close_unless_in_transaction
from django_durable.health.survey import MAX_AGE
from django_durable.run_progress import RunProgress, progress_of

MaySee = Callable[[HttpRequest, str], bool]

PAUSE = 1.0  # seconds between two polls of a run
# After this many polls without a change, repeat the event, so that proxies and the page see that it is alive.
KEEPALIVE_POLLS = 15
EVENTS = "text/event-stream"
# These keep nginx from buffering a stream, and GZipMiddleware from compressing it.
UNBUFFERED = {"X-Accel-Buffering": "no", "Content-Encoding": "identity"}


def may_view_runs(request: HttpRequest, run_id: str) -> bool:
    """Return whether the user has the admin's permission to view runs."""
    return _has_permission(request, "durable.view_workflowstatus")


def _has_permission(request: HttpRequest, permission: str) -> bool:
    """Return whether the user has a permission. It covers all tenants, so only the public site grants it."""
    user = getattr(request, "user", None)
    return user is not None and tenants.get_schema() is None and user.has_perm(permission)


class RunView(View):
    """Returns a run's progress as JSON, or as server-sent events for a browser's EventSource.

    By default, the user needs the permission to view runs. To decide for yourself, pass a function
    `may_see(request, run_id)` to `as_view()`. A request that is denied gets the same 404 as one for a run
    that does not exist. On a tenant's site, only such a function grants access, and never to the runs of
    other tenants.

    Under ASGI, the response stays open until the run ends, and holds no connection between reads. Under WSGI,
    each response has one event, and the browser asks again after a second.

    Example::

        urlpatterns = [path("runs/<path:run_id>/", RunView.as_view())]
    """

    http_method_names = ["get", "head", "options"]
    may_see: MaySee = staticmethod(may_view_runs)

    def get(self, request: HttpRequest, run_id: str) -> HttpResponseBase:
        progress = progress_of(run_id) if self.may_see(request, run_id) else None
        if progress is None:
            raise Http404("No run matches the given id.")
        if not request.accepts("application/json") and request.accepts(EVENTS):
            response = self._send_events(request, progress)
        else:
            response = JsonResponse(progress.as_json())
        response.headers["Cache-Control"] = "no-store"
        return response

    def _send_events(self, request: HttpRequest, progress: RunProgress) -> HttpResponseBase:
        """Stream events under ASGI.

        Under WSGI, a stream would occupy a thread, so send a single event and let the browser reconnect.
        """
        if isinstance(request, ASGIRequest):
            return StreamingHttpResponse(follow(progress), content_type=EVENTS, headers=UNBUFFERED)
        return HttpResponse(f"retry: {int(PAUSE * 1000)}\n{_format_event(progress)}", content_type=EVENTS)


async def follow(progress: RunProgress) -> AsyncIterator[str]:
    """Yield the current progress as an event, then each change until the run ends."""
    await sync_to_async(close_unless_in_transaction)()  # A stream may last for days.
    yield _format_event(progress)
    polls = 0
    while not progress.ended:
        await asyncio.sleep(PAUSE)
        polls += 1
        now = await sync_to_async(_poll)(progress.id)
        if now is None:
            return
        if now != progress or polls == KEEPALIVE_POLLS:
            progress, polls = now, 0
            yield _format_event(progress)


def _poll(run_id: str) -> RunProgress | None:
    try:
        return progress_of(run_id)
    finally:
        close_unless_in_transaction()


def _format_event(progress: RunProgress) -> str:
    return f"data: {json.dumps(progress.as_json())}\n\n"


class GuardedView(View):
    """A base view that authorizes requests by bearer token, or by the user's permission to view queues."""

    http_method_names = ["get", "head", "options"]
    token: str | None = None

    @classmethod
    def as_view(cls, **initkwargs: Any) -> Callable[..., HttpResponseBase]:
        """Return the view function, exempt from LoginRequiredMiddleware and ATOMIC_REQUESTS.

        The view must respond even if the client isn't logged in or the database is down.
        """
        view = login_not_required(super().as_view(**initkwargs))
        for alias in connections:
            view = transaction.non_atomic_requests(alias)(view)
        return view

    def may_see(self, request: HttpRequest) -> bool:
        given = request.headers.get("Authorization", "")
        if self.token and compare_digest(given.encode(), f"Bearer {self.token}".encode()):
            return True
        return _has_permission(request, "durable.view_queue")


class HealthView(GuardedView):
    """Responds with status 200 if the queues are healthy, and with 503 otherwise.

    The body is JSON such as `{"healthy": true}`. Only authorized requests also see the `problems`.
    `as_view()` takes `token`, as for `MetricsView`, and `max_age` and `app_version`, as for
    `health.problems()`.

    This view and `MetricsView` are exempt from `LoginRequiredMiddleware` and `ATOMIC_REQUESTS`.

    Example::

        urlpatterns = [path("health/", HealthView.as_view(max_age=300))]
    """

    max_age: timedelta | float | str | None = MAX_AGE  # how long a run may stay queued
    app_version: str | None = None  # the version that all workers must have

    def get(self, request: HttpRequest) -> JsonResponse:
        problems = health.problems(self.max_age, self.app_version)
        body: dict[str, Any] = {"healthy": not problems}
        # Loading a session or a user needs the database, whose outage may be the problem to report.
        with suppress(Error):
            if problems and self.may_see(request):
                body["problems"] = problems
        return JsonResponse(body, status=503 if problems else 200, headers={"Cache-Control": "no-store"})


class MetricsView(GuardedView):
    """Returns the metrics of all queues in a format that the scraper accepts. Requires prometheus-client.

    A request must come from a user who may view queues, or have the header `Authorization: Bearer <token>`
    with the `token` that you pass to `as_view()`.
    """

    def get(self, request: HttpRequest) -> HttpResponse:
        if not self.may_see(request):
            raise PermissionDenied("Metrics require the token or the permission to view queues.")
        from django_durable.metrics import Fleet

        registry = CollectorRegistry(auto_describe=False)
        registry.register(Fleet())
        encode, content_type = choose_encoder(request.headers.get("Accept", ""))
        return HttpResponse(encode(registry), content_type=content_type, headers={"Vary": "Accept"})
