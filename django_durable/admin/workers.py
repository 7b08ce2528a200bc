"""The admin for worker processes, which shows whether their leases are still valid."""

from __future__ import annotations

from typing import Any

from django.contrib import admin
from django.db.models import OuterRef, Q, QuerySet
from django.http import HttpRequest
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from django_durable.admin.base import ReadOnlyAdmin
from django_durable.admin.display import Links, chip, length, moment
from django_durable.admin.runs.changelist import MOST_CHOICES
from django_durable.core.states import Status
from django_durable.database import routing, statements
from django_durable.database.statements import ClockTimestamp
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.models.base import counted

COLUMNS = ("process", "state", "running", "serves", "app_version", "up_for", "heartbeat")
READ_ONLY = _(
    "A worker reports these values itself. To change them, restart run_queues with other options. "
    "To hold back work, pause a queue."
)


class ServesFilter(admin.SimpleListFilter):
    """Filters workers by a queue that they serve."""

    title = _("queue")
    parameter_name = "serves"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        names = Queue.objects.using(routing.current()).values_list("name", flat=True)[:MOST_CHOICES]
        return [(name, name) for name in names]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        queue = self.value()
        if queue is None:
            return queryset
        if not statements.is_storable(queue):
            return queryset.none()
        serving = queryset.filter(Q(queues=[]) | Q(queues__contains=[queue]), is_worker=True)
        return serving.exclude(excluded_queues__contains=[queue])


@admin.register(Executor)
class ExecutorAdmin(ReadOnlyAdmin):
    list_display = COLUMNS
    fieldsets = [(None, {"fields": ["id", *COLUMNS], "description": READ_ONLY})]
    ordering = ["-started_at", "id"]
    list_filter = [ServesFilter]
    show_facets = admin.ShowFacets.NEVER

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        runs = WorkflowStatus.objects.filter(executor=OuterRef("pk"), status=Status.PENDING)
        facts = {"clock": ClockTimestamp(), "runs_now": counted(runs, "executor")}
        executors: QuerySet[Any] = super().get_queryset(request).annotate(**facts)
        return executors

    @admin.display(description=_("running"))
    def running(self, executor: Any) -> SafeString:
        address = Links(self.admin_site.name).runs(executor=executor.pk, status=Status.PENDING)
        return format_html('<a href="{}">{}</a>', address, executor.runs_now)

    @admin.display(description=_("process"))
    def process(self, executor: Executor) -> str:
        return str(executor)

    @admin.display(description=_("state"))
    def state(self, executor: Any) -> SafeString:
        return (
            chip(gettext("Alive"), "good")
            if executor.lease_expires_at > executor.clock
            else chip(gettext("Lost"), "bad")
        )

    @admin.display(description=_("queues"))
    def serves(self, executor: Executor) -> str:
        if not executor.is_worker:
            return "start()"
        if executor.excluded_queues and not executor.queues:
            return gettext("all but %(queues)s") % {"queues": ", ".join(map(str, executor.excluded_queues))}
        return ", ".join(map(str, filter(executor.serves, executor.queues))) or gettext("all")

    @admin.display(description=_("up for"))
    def up_for(self, executor: Any) -> SafeString | str:
        return moment(executor.started_at, length(executor.clock - executor.started_at))

    @admin.display(description=_("last heartbeat"))
    def heartbeat(self, executor: Any) -> SafeString | str:
        return moment(
            executor.heartbeat_at,
            gettext("%(time)s ago") % {"time": length(executor.clock - executor.heartbeat_at)},
        )
