"""Lets one admin show several databases.

A page has its database in its URL, and so has the target of each form. A POST goes by its URL alone, so
nothing that happens in another tab can send it to another database.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any
from urllib.parse import urlencode

from django.contrib.admin.utils import unquote
from django.http import Http404, HttpRequest, HttpResponseBadRequest, HttpResponseRedirect, QueryDict
from django.template.response import TemplateResponse
from django.utils.translation import gettext as _

from django_durable.admin.links import DATABASE, Links, with_query
from django_durable.database import routing
from django_durable.models import WorkflowStatus
from django_durable.workflows import database_of_run

LAST_SHOWN = "durable_database"  # a key of the session


def requested_database(request: HttpRequest) -> str:
    """Choose the database from the URL, else from the referring page, else from the session."""
    known, session = routing.aliases(), getattr(request, "session", {})
    alias = request.GET.get(DATABASE)
    if alias is None:
        linked_from = QueryDict(request.headers.get("Referer", "").partition("?")[2]).get(DATABASE)
        alias = str(next(each for each in (linked_from, session.get(LAST_SHOWN), known[0]) if each in known))
    if alias not in known:
        raise Http404(f"The database {alias!r} holds no queues.")
    if session.get(LAST_SHOWN) != alias:
        session[LAST_SHOWN] = alias
    return alias


def switch(address: str) -> dict[str, Any]:
    """Return the template context of the database switch, whose links lead to `address`."""
    choices = [(alias, with_query(address, urlencode({DATABASE: alias}))) for alias in routing.aliases()]
    return {"current": routing.current(), "choices": choices}


def in_requested_database(model_admin: Any, view: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a view of a ModelAdmin so that it reads and writes only the database that its URL names."""

    @wraps(view)
    def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> Any:
        if not routing.has_several() or not model_admin.admin_site.has_permission(request):
            return view(request, *args, **kwargs)
        if DATABASE not in request.GET:
            run_id = kwargs.get("object_id") if model_admin.model is WorkflowStatus else None
            return _redirect_or_refuse(request, run_id)
        alias = requested_database(request)
        list_url = Links(model_admin.admin_site.name).to(model_admin.opts.model_name)
        query: Any = request.GET.copy()
        del query[DATABASE]  # a change list would take it for a filter
        request.GET = query
        with routing.DatabaseScope(alias, pinned=True):
            response = view(request, *args, **kwargs)
            if isinstance(response, TemplateResponse):
                _render_with_switch(response, list_url)
        return response

    return wrapper


def _redirect_or_refuse(request: HttpRequest, run_id: str | None) -> Any:
    """Handle a URL without a database, as in Django's own links: guess one to read, refuse to write."""
    if request.method not in ("GET", "HEAD"):
        return HttpResponseBadRequest(
            _("This form names no database, so nothing was changed. Reload the page and try again.")
        )
    alias = requested_database(request)
    if run_id is not None:
        with routing.DatabaseScope(alias):
            alias = database_of_run.database_of(unquote(run_id))
    return HttpResponseRedirect(with_query(request.get_full_path(), urlencode({DATABASE: alias})))


def _render_with_switch(response: Any, list_url: str) -> None:
    """Add the switch and render while the database is pinned: templates run queries and build links."""
    context = response.context_data = response.context_data or {}
    context["durable_template"] = response.resolve_template(response.template_name).template.name
    context["durable_databases"] = switch(list_url)
    if context.get("form_url"):  # an empty one posts to the URL of the page
        context["form_url"] = with_query(context["form_url"], urlencode({DATABASE: routing.current()}))
    response.template_name = "admin/durable/with_database_switch.html"
    response.render()
