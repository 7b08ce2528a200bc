"""Shows a model instance's related runs on its admin page, and links from runs back to their instances."""

from collections.abc import Sequence
from functools import cache
from typing import Any

from django.contrib.admin import AdminSite
from django.contrib.admin.utils import quote
from django.db import router
from django.db.models import Model
from django.http import HttpRequest, HttpResponse
from django.urls import reverse

from django_durable.admin.base import find_database_problem, hiding_keys, is_public_site
from django_durable.admin.display import Links, explain, moment, render_link, run_chip, short
from django_durable.database import routing
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.row_keys import build_row_keys, expand_row_keys, list_prefixes, parse_row_key
lazy from django_durable.models.about import is_about
lazy from django_durable.runs.caller_context import build_tenant_filter

MAX_SHOWN = 20  # runs


class RunsPanel:
    """A mixin for a project's ModelAdmin that lists the latest runs about an object on its change page.

    Only users who may view runs see the list. On a tenant's site, it has no links, and no runs of other
    tenants.
    """

    admin_site: AdminSite

    def render_change_form(
        self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any
    ) -> HttpResponse:
        response: Any = super().render_change_form(request, context, *args, **kwargs)  # type: ignore[misc]
        if context.get("original") is not None and _may_view_runs(self.admin_site, request):
            keys = build_row_keys(context["original"], is_strict=False)
            response.context_data |= {
                "durable_form_template": response.resolve_template(response.template_name).template,
                "durable_panels": [
                    _build_panel(self.admin_site, request, keys, db) for db in routing.aliases()
                ],
            }
            response.template_name = "admin/durable/with_runs_panel.html"
        return response  # type: ignore[no-any-return]


def _may_view_runs(site: AdminSite, request: HttpRequest) -> bool:
    if site.is_registered(WorkflowStatus) and is_public_site():
        return site.get_model_admin(WorkflowStatus).has_view_permission(request)
    return bool(request.user.has_perm("durable.view_workflowstatus"))


def _build_panel(site: AdminSite, request: HttpRequest, keys: Sequence[str], using: str) -> dict[str, Any]:
    """Return the template context that lists the latest runs about a model instance in one database."""
    if problem := find_database_problem():
        return {"problem": problem}
    run_admin = site.get_model_admin(WorkflowStatus) if site.is_registered(WorkflowStatus) else None
    links = Links(site.name) if run_admin and is_public_site() else None
    with routing.DatabaseScope(using, pinned=True):
        # A project's own admin for runs may hide some of them.
        visible = run_admin.get_queryset(request) if run_admin else WorkflowStatus.objects
        found = visible.using(using).filter(is_about(keys), build_tenant_filter())
        runs = list(found.defer("input", "output", "error").order_by("-created_at", "-id")[:MAX_SHOWN])
        with hiding_keys(request):
            reasons = explain(runs, using)
        return {
            "database": routing.pinned(),
            "url": links and links.runs(about=keys[-1]),
            "runs": [
                {
                    "name": run.name,
                    "id": short(run.pk),
                    "url": links and links.run(run.pk),
                    "status": run_chip(run, reasons[run.pk]),
                    "created": moment(run.created_at),
                    "finished": moment(run.completed_at),
                }
                for run in runs
            ],
        }


def link_to_row(site: AdminSite, request: HttpRequest, key: str) -> str:
    """Render a link to the admin page of the model instance with a key such as "shop.order:7".

    Return the plain key if the instance doesn't exist or the user may not view it.
    """
    model, pk = parse_row_key(key) or (None, "")
    if model is None or not site.is_registered(model):
        return key
    model_admin = site.get_model_admin(model)
    row = model_admin.get_object(request, pk)
    # Another tenant or database may have a row with the same primary key.
    if (
        row is None
        or key not in expand_row_keys(build_row_keys(row, is_strict=False))
        or not model_admin.has_view_or_change_permission(request, row)
    ):
        return key
    return render_link(_reverse_page(site, model, pk), row)


class RowPages:
    """Builds admin URLs from row keys such as "shop.order:7", without checking that the rows exist."""

    def __init__(self, site: AdminSite, request: HttpRequest) -> None:
        self.site, self.request = site, request
        self._list_prefixes = cache(self._list_visible_prefixes)

    def find_url(self, key: str) -> str | None:
        model, pk = parse_row_key(key) or (None, "")
        if model is None or not pk or key.removesuffix(pk) not in self._list_prefixes(model):
            return None
        return _reverse_page(self.site, model, pk)

    def _list_visible_prefixes(self, model: type[Model]) -> list[str]:
        """Return the prefixes, such as "shop.order:", with which runs refer to instances of this model.

        They depend on the current tenant and database. Return [] if the user may not view the model.
        """
        is_visible = self.site.is_registered(model) and self.site.get_model_admin(
            model
        ).has_view_or_change_permission(self.request)
        return list_prefixes(model, router.db_for_read(model)) if is_visible else []


def _reverse_page(site: AdminSite, model: type[Model], pk: str) -> str:
    page = f"admin:{model._meta.app_label}_{model._meta.model_name}_change"
    return reverse(page, args=[quote(pk)], current_app=site.name)
