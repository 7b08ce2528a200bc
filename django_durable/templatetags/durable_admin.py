"""A template tag that provides the data for the app's admin index page. Django's view has no hook for it."""

from __future__ import annotations

from typing import Any

from django import template

from django_durable.admin.base import requested_database, switch
from django_durable.admin.display import DATABASE
from django_durable.admin.overview import overview
from django_durable.database import routing

register = template.Library()


@register.simple_tag(takes_context=True)
def durable_overview(context: dict[str, Any]) -> dict[str, Any]:
    """Return the parts of the overview page that the user has permission to view."""
    request = context["request"]
    if not routing.has_several():
        return overview(request) | {"database": None}
    alias = requested_database(request)
    with routing.DatabaseScope(alias, pinned=True):
        shown = overview(request) | {"database": alias, "databases": switch(request.path)}
    if DATABASE not in request.GET:
        # The URL names no database, so a refresh could load the buttons of one that another tab chose.
        shown["refresh"] = 0
    return shown
