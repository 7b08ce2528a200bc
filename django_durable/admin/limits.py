"""The admin for limits, which runs of any queue share by their limit key."""

from __future__ import annotations

from typing import Any, cast

from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest
from django.utils.safestring import SafeString
from django.utils.translation import gettext_lazy

from django_durable.admin.base import DurableAdmin
from django_durable.admin.display import NOTHING, chip
from django_durable.durations import in_words
from django_durable.models import Limit
from django_durable.models.limit import LimitQuerySet


@admin.register(Limit)
class LimitAdmin(DurableAdmin):
    list_display = ["key", "running", "starts"]
    search_fields = ["key"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        return cast("LimitQuerySet", super().get_queryset(request)).with_usage()

    def get_readonly_fields(self, request: HttpRequest, obj: Limit | None = None) -> Any:
        return () if obj is None else ("key",)

    @admin.display(description=gettext_lazy("running"), ordering="running")
    def running(self, limit: Any) -> SafeString | str:
        return _use(limit.running, limit.max_running)

    @admin.display(description=gettext_lazy("starts"), ordering="starts")
    def starts(self, limit: Any) -> SafeString | str:
        rate = limit.as_limits.rate
        return NOTHING if rate is None else _use(limit.starts, rate.limit, f" in {in_words(rate.period)}")


def _use(now: int, most: int | None, within: str = "") -> SafeString | str:
    if most is None:
        return str(now)
    words = f"{now} of {most}{within}"
    return chip(words, "busy") if now >= most else words
