"""The ModelAdmin options and columns of the list of runs."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.html import conditional_escape, format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext_lazy as _

from django_durable.admin.base import ReadOnlyAdmin, may
from django_durable.admin.display import render_name, short, with_query
from django_durable.admin.runs.pagination import BoundedPaginator
from django_durable.admin.runs.sidebar import RUN_FILTERS
from django_durable.core.states import EXTRA_ATTEMPT, RETRYING, SOURCES, find_status
from django_durable.models import WorkflowStatus

if TYPE_CHECKING:
    from django_durable.admin.runs.actions import RunCommand
    from django_durable.admin.runs.changelist import BoundedList, ListedRun


def _applies_to_list(command: RunCommand, status: str, search: str) -> bool:
    """Return whether a list with these filters can contain runs that the command applies to."""
    from django_durable.admin.runs.filters import STATUSES_OF_LABELS

    if command.name == "accept":
        return search.startswith("stopped:")
    if command.name == "retry_now":
        return status in (RETRYING, EXTRA_ATTEMPT)
    if command.name == "start_now" and status == RETRYING:
        return False  # "Retry now" covers these runs too.
    return not status or not SOURCES[command.verb].isdisjoint(STATUSES_OF_LABELS.get(status, [status]))


class RunListAdmin(ReadOnlyAdmin):
    """The part of RunAdmin that shows the list."""

    list_display = ["run", "status_label", "summary", "created", "button"]
    list_filter = RUN_FILTERS
    ordering = ["-created_at", "-id"]
    sortable_by = ["created", "finished"]
    search_fields = ["id"]
    paginator = BoundedPaginator
    list_per_page = 25  # kept small, because explaining why each run waits is expensive
    show_facets = admin.ShowFacets.NEVER
    change_list_template = "admin/durable/workflowstatus/change_list.html"

    def get_list_display(self, request: HttpRequest) -> Any:
        """Return the columns, with "finished" instead of "created" if the list is sorted by finish time."""
        from django_durable.admin.runs.filters import is_sorted_by_end

        time = "finished" if is_sorted_by_end(request.GET.dict()) else "created"
        return [time if column == "created" else column for column in self.list_display]

    def get_ordering(self, request: HttpRequest) -> Any:
        from django_durable.admin.runs.filters import is_sorted_by_end

        return ["-completed_at", "-id"] if is_sorted_by_end(request.GET.dict()) else self.ordering

    def lookup_allowed(self, lookup: str, value: str, request: HttpRequest | None = None) -> bool:
        """Allow only known filters, because lookups on a payload could reveal it character by character."""
        from django_durable.admin.runs.filters import FILTERS

        return lookup in FILTERS

    def get_changelist(self, request: HttpRequest, **kwargs: Any) -> type[BoundedList]:
        from django_durable.admin.runs.changelist import BoundedList

        return BoundedList

    def get_search_results(
        self, request: HttpRequest, queryset: QuerySet[Any], search_term: str
    ) -> tuple[QuerySet[Any], bool]:
        """Do nothing, because BoundedList applies the search as one of its filters."""
        return queryset, False

    def changelist_view(
        self, request: HttpRequest, extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Show the list of runs, with links that apply a command to all runs that match its filters.

        A URL with an alias of a status, such as `?status=failed`, redirects to the status's canonical value.
        """
        from django_durable.admin.runs.actions import COMMANDS

        given = request.GET.get("status", "")
        if (status := str(find_status(given) or given)) != given:
            query = request.GET.copy()
            query["status"] = status
            return HttpResponseRedirect(f"?{query.urlencode()}")
        response = super().changelist_view(request, extra_context)
        context = getattr(response, "context_data", None) or {}
        if "cl" in context and context["cl"].chosen.filters:
            context["durable_commands"] = [
                (command.label, self.question_url(request, command, context["cl"].shown_search))
                for command in COMMANDS.values()
                if may(request, command.permission)
                and _applies_to_list(command, status, context["cl"].shown_search)
            ]
        return response

    def question_url(self, request: HttpRequest, command: RunCommand, search: str | None) -> str:
        """Return the URL of the confirmation page for applying a command to this list.

        `search` is the search term as the list interpreted it, in the form `kind:text`.
        """
        filters = request.GET.copy()
        if search:
            filters["q"] = search
        address = self.links.to("workflowstatus", command.name, page="ask")
        return with_query(address, filters.urlencode())

    def complete_rows(self, request: HttpRequest, rows: list[Any]) -> None:
        from django_durable.admin.runs.changelist import ListRows

        ListRows(request, self.admin_site, self.using).complete(rows)

    @admin.display(description=_("run"))
    def run(self, run: WorkflowStatus) -> SafeString:
        markup = '{}<code class="durable-below" title="{}">{}</code>'
        return format_html(markup, render_name(run.name), run.id, short(run.id))

    @admin.display(description=_("status"))
    def status_label(self, run: ListedRun) -> str:
        return run.cells.state

    @admin.display(description=_("details"))
    def summary(self, run: ListedRun) -> SafeString:
        return SafeString(conditional_escape(run.cells.summary) + run.cells.context)

    @admin.display(description=_("created"), ordering="created_at")
    def created(self, run: ListedRun) -> str:
        return run.cells.time

    @admin.display(description=_("finished"), ordering="completed_at")
    def finished(self, run: ListedRun) -> str:
        return run.cells.time

    @admin.display(description=_("action"), empty_value="")
    def button(self, run: ListedRun) -> str:
        return run.cells.button
