"""Builds the URLs of admin pages."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any
from urllib.parse import urlencode

from django.contrib.admin.utils import quote
from django.contrib.admin.views.main import ChangeList
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.safestring import SafeString

from django_durable.database import routing
from django_durable.models import WorkflowStatus

DATABASE = "database"  # the query parameter that names the database of a page
# A browser removes these segments from a path, even if they are percent-encoded. Django's `quote` never
# produces their replacements, because it escapes each underscore.
DOT_SEGMENTS = {".": "_2E", "..": "_2E_2E"}


def with_dots_restored(view: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap an admin view so that it understands the keys in the URLs that `Links` builds."""
    keys = {segment: key for key, segment in DOT_SEGMENTS.items()}

    @wraps(view)
    def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> Any:
        for name in kwargs.keys() & {"object_id", "key"}:
            kwargs[name] = keys.get(kwargs[name], kwargs[name])
        return view(request, *args, **kwargs)

    return wrapper


def with_query(address: str, query: str) -> str:
    """Append encoded parameters to an address, which may have some already."""
    return f"{address}{'&' if '?' in address else '?'}{query}"


class Links:
    """Builds URLs within the AdminSite named `site`; a project may have several."""

    def __init__(self, site: str) -> None:
        self.site = site
        self._lists: dict[str, str] = {}  # cached, because a page needs the same URLs many times

    def to(self, model: str, *keys: object, page: str = "", **query: object) -> str:
        """Return the URL of a change list, or of a row if a key is given; `query` adds parameters."""
        page = page or ("change" if keys else "changelist")
        name = f"admin:{WorkflowStatus._meta.app_label}_{model}_{page}"
        address = self._lists.get(name, "") if not keys else ""
        if not address:
            segments = [DOT_SEGMENTS.get(str(key)) or quote(str(key)) for key in keys]
            address = reverse(name, args=segments, current_app=self.site)
        if not keys:
            self._lists[name] = address
        if alias := routing.pinned():
            query = {**query, DATABASE: alias}
        return f"{address}?{urlencode(query)}" if query else address

    def runs(self, **filters: object) -> str:
        return self.to("workflowstatus", **filters)  # type: ignore[arg-type]

    def run(self, workflow_id: object) -> str:
        return self.to("workflowstatus", workflow_id)

    def link(self, model: str, key: object) -> SafeString:
        """Render a key as a link to its row."""
        return format_html('<a href="{}"><code>{}</code></a>', self.to(model, key), key)


class RowLinks(ChangeList):
    """A change list whose links also work for rows with the key `.` or `..`."""

    def url_for_result(self, result: Any) -> str:
        if result.pk in DOT_SEGMENTS:
            return Links(self.model_admin.admin_site.name).to(f"{self.opts.model_name}", result.pk)
        return super().url_for_result(result)


def back(request: HttpRequest, otherwise: str) -> str:
    """Return the URL in the form's `back` field if it is on this site, or else `otherwise`."""
    url = request.POST.get("back", "")
    is_here = url_has_allowed_host_and_scheme(url, {request.get_host()}, require_https=request.is_secure())
    return url if is_here else otherwise
