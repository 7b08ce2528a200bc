"""Adds a link to the overview page to the admin's menu."""

from typing import Any

from django.apps.registry import Apps
from django.contrib import admin
from django.db import models
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import path, reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin.base import ReadOnlyAdmin, may


class OverviewLink(models.Model):
    """Puts the overview into the admin's menu, which lists only models.

    It has its own registry, so it gets no table, migration or permissions.
    """

    id = models.IntegerField(primary_key=True)

    class Meta:
        apps = Apps()
        app_label = "durable"
        verbose_name = verbose_name_plural = gettext_lazy("overview")

    def __str__(self) -> str:
        return _("overview")


@admin.register(OverviewLink)
class OverviewAdmin(ReadOnlyAdmin):
    def has_view_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return may(request, "view_workflowstatus")

    @property
    def urls(self) -> list[Any]:
        view = self.admin_site.admin_view(self.changelist_view)
        return [path("", view, name="durable_overviewlink_changelist")]

    def changelist_view(self, request: HttpRequest, extra_context: Any = None) -> HttpResponse:
        return redirect(reverse("admin:app_list", args=["durable"], current_app=self.admin_site.name))
