"""The list of runs, which stays fast on large tables."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from itertools import islice
from typing import TYPE_CHECKING, Any

from django.contrib import admin
from django.contrib.admin.options import IncorrectLookupParameters
from django.contrib.admin.views.main import ORDER_VAR
from django.core.paginator import Paginator
from django.db.models import F, Func, QuerySet, TextField
from django.db.models.functions import Left
from django.http import HttpRequest, HttpResponse
from django.utils.functional import cached_property
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.timezone import now
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from django_durable.admin.base import ReadOnlyAdmin, may
from django_durable.admin.display import (
    WORDS,
    Links,
    RowLinks,
    explain,
    length,
    moment,
    run_chip,
    short,
    with_query,
)
from django_durable.admin.runs.actions import COMMANDS, RunCommand
from django_durable.admin.runs.filters import APPROVAL, BY_END, FILTERS, IN_FLIGHT, SPANS, ChosenRuns, instant
from django_durable.admin.runs.steps import first_starts
from django_durable.core.states import Status
from django_durable.database import routing
from django_durable.exceptions.messages import legible
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.fields import ErrorType
from django_durable.payloads.redaction import redacts
from django_durable.registry import workflows

READ = 4000  # characters read from a recorded error
MESSAGE_CHARACTERS = 120  # characters shown of its message
# Each row has a button for the first of these commands that the run's status allows.
OFFERED = ("retry", "resume", "start_now", "cancel")


if TYPE_CHECKING:
    Pages = Paginator[Any]
else:
    Pages = Paginator

# The maximum number of rows that pagination can reach. Users filter the list to find the others.
MOST_ROWS = 1_000
MOST_CHOICES = 100
FURTHER = 20  # Each click on the link to older runs multiplies the time range by this factor.


class BoundedPaginator(Pages):
    """A paginator that counts up to MOST_ROWS, and skips the count if all rows fit on one page."""

    @cached_property
    def first(self) -> list[Any]:
        """The rows of the first page, plus one extra row if there is a second page."""
        rows: Any = self.object_list
        return list(rows[: self.per_page + 1])

    @cached_property
    def counted(self) -> int:
        if len(self.first) <= self.per_page:
            return len(self.first)
        rows: Any = self.object_list
        return int(rows.order_by().values("pk")[: MOST_ROWS + 1].count())

    @cached_property
    def count(self) -> int:
        return min(self.counted, MOST_ROWS)

    @property
    def is_capped(self) -> bool:
        return self.counted > MOST_ROWS


class BoundedList(RowLinks):
    """A change list that reuses the paginator's rows, because finding a rare value can take a full scan."""

    def get_ordering(self, request: HttpRequest, queryset: QuerySet[Any]) -> list[Any]:
        """Sort unsuccessful runs by their end time by default."""
        if self.params.get(ORDER_VAR) is None and request.GET.get("status") in BY_END:
            return ["-completed_at", "-pk"]
        return super().get_ordering(request, queryset)

    def get_filters_params(self, params: Any = None) -> Any:
        """Leave out `since`, which is set by a link above the list and is not a sidebar filter."""
        found = super().get_filters_params(params)
        found.pop("since", None)
        return found

    def get_queryset(self, request: HttpRequest, *args: Any, **kwargs: Any) -> QuerySet[Any]:
        """Filter through ChosenRuns, so that the list and bulk commands select the same runs."""
        if any("__" in name and "\0" in value for name, value in request.GET.items()):
            raise IncorrectLookupParameters  # PostgreSQL rejects NUL, so treat this as an invalid lookup.
        rows: QuerySet[Any] = super().get_queryset(request, *args, **kwargs)
        chosen = ChosenRuns.of(request.GET, now(), rows.db)
        self.since = instant(chosen.filters.get("since", ""))
        self.shown_search = chosen.filters.get("q", "")
        return chosen.of_these(rows)

    @property
    def scanned_back_to(self) -> datetime | None:
        """The earliest creation time that was searched for ended runs, or None if no run is older."""
        runs = WorkflowStatus.objects.using(self.queryset.db)
        return self.since if self.since and runs.filter(created_at__lt=self.since).exists() else None

    @property
    def further_back(self) -> str:
        """The query string of this list with a longer time range for ended runs."""
        at = now()
        since = at - FURTHER * (at - (self.since or at))
        return str(self.get_query_string({"since": since.isoformat()}))

    def get_results(self, request: HttpRequest) -> None:
        super().get_results(request)
        paginator: Any = self.paginator
        if self.page_num == 1 and not (self.show_all and self.can_show_all):
            self.result_list = paginator.first[: self.list_per_page]
        self.result_list = list(self.result_list)
        admin: Any = self.model_admin
        admin.complete_rows(request, self.result_list)


class RunFilter(admin.SimpleListFilter):
    """Offers the choices of a filter. BoundedList applies the filter, and accepts other values too."""

    offered: Callable[[], Iterable[tuple[str, Any]]] | None = None

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, Any]]:
        """Return the choices, or only the current value if there would be too many to offer."""
        value = self.value()
        set_to = [] if value is None else [(value, value)]
        return set_to if self.offered is None else list(islice(self.offered(), MOST_CHOICES))

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        return queryset

    def has_output(self) -> bool:
        return bool(self.lookup_choices) or self.value() is not None


def _statuses() -> Iterable[tuple[str, Any]]:
    return [
        *WORDS.items(),
        (APPROVAL, _("Waits for approval")),
        (IN_FLIGHT, _("Keeps a place in the limits")),
    ]


def _spans() -> Iterable[tuple[str, Any]]:
    return ((span, words) for span, (_length, words) in SPANS.items())


def _queues() -> Iterable[tuple[str, Any]]:
    names = Queue.objects.using(routing.current()).values_list("name", flat=True)
    return ((name, name) for name in names[:MOST_CHOICES])


def _filter(name: str, title: Any, offered: Any = None) -> type[RunFilter]:
    of_one = {"parameter_name": name, "title": title, "offered": offered and staticmethod(offered)}
    return type(f"{name.capitalize()}Filter", (RunFilter,), of_one)


RUN_FILTERS: list[Any] = [
    _filter("status", _("status"), _statuses),
    _filter("created", _("creation"), _spans),
    _filter("ended", _("end"), _spans),
    _filter("queue", _("queue"), _queues),
    _filter("name", _("workflow"), lambda: sorted((each.name, each.name) for each in workflows)),
    _filter("version", _("version")),
    _filter("error", _("error")),
    _filter("schedule", _("schedule")),
    _filter("parent", _("parent")),
    _filter("executor", _("worker")),
]


class ErrorMessage(Func):
    """Extracts the first message from a recorded error, still escaped as JSON."""

    template = r"""substring(%(expressions)s FROM '"message": ?"((?:[^"\\]|\\.)*)')"""
    output_field = TextField()


class ListRows:
    """Loads the extra data for all rows of a page at once."""

    def __init__(self, request: HttpRequest, links: Links, using: str) -> None:
        self.request, self.links, self.using = request, links, using
        self.commands = [COMMANDS[name] for name in OFFERED if may(request, COMMANDS[name].permission)]

    def complete(self, runs: Sequence[Any]) -> None:
        """Set `reasons`, `first_start`, `error_summary` and `button` on each run."""
        explain(runs, self.using)
        starts = first_starts(runs, self.using)
        errors = self._errors([run.pk for run in runs if run.status == Status.ERROR])
        for run in runs:
            run.first_start = starts.get(run.pk)
            run.error_summary = errors.get(run.pk, "")
            run.button = self._button(run)

    def _errors(self, failed: Sequence[str]) -> dict[str, SafeString]:
        if not failed:
            return {}
        rows = WorkflowStatus.objects.using(self.using).filter(pk__in=failed)
        error = Left(F("error"), READ)
        found = rows.annotate(kind=ErrorType(error), message=ErrorMessage(error)).values_list(
            "pk", "kind", "message"
        )
        may_see = may(self.request, "view_payload") and not redacts()
        return {pk: _error_summary(kind or "", message if may_see else None) for pk, kind, message in found}

    def _button(self, run: Any) -> SafeString | str:
        """Render a button that posts the list's form to the command's URL, which redirects back."""
        command = next((command for command in self.commands if command.allows(run.status)), None)
        if command is None:
            return ""
        address = self.links.to(
            "workflowstatus", run.pk, command.name, page="do", list=self.request.GET.urlencode()
        )
        return format_html(
            '<button class="durable-button durable-small" formaction="{}" aria-label="{} {}">{}</button>',
            address,
            command.label,
            run.pk,
            command.label,
        )


def why(run: Any) -> SafeString | str:
    """Render the first reason why the run waits, or its error."""
    if not run.reasons:
        return (
            gettext("It starts when a worker has a free slot.")
            if run.status == Status.ENQUEUED
            else run.error_summary
        )
    return format_html_join(
        "",
        '<span class="durable-reason{}">{}</span>',
        ((" durable-alarm" if reason.needs_you else "", reason.text) for reason in run.reasons[:1]),
    )


def _error_summary(kind: str, message: str | None) -> SafeString:
    name = kind.rpartition(":")[2]
    if not message:
        return format_html("<strong>{}</strong>", name)
    try:
        text = json.loads(f'"{message}"')
    except ValueError:  # The message was truncated inside an escape sequence.
        text = message
    return format_html("<strong>{}</strong> {}", name, legible(text[:MESSAGE_CHARACTERS]))


class RunListAdmin(ReadOnlyAdmin):
    """The part of RunAdmin that shows the list."""

    list_display = ["run", "status_label", "why", "button", "age"]
    list_filter = RUN_FILTERS
    ordering = ["-created_at", "-id"]
    sortable_by = ["age"]
    search_fields = ["id"]
    search_help_text = _("An id or its beginning, a key, or an attribute: order=4711")
    paginator = BoundedPaginator
    list_per_page = 25  # kept small, because explaining why each run waits is expensive
    show_facets = admin.ShowFacets.NEVER

    def lookup_allowed(self, lookup: str, value: str, request: HttpRequest | None = None) -> bool:
        """Allow only known filters, because lookups on a payload could reveal it character by character."""
        return lookup in FILTERS

    def get_changelist(self, request: HttpRequest, **kwargs: Any) -> type[BoundedList]:
        return BoundedList

    def get_search_results(
        self, request: HttpRequest, queryset: QuerySet[Any], search_term: str
    ) -> tuple[QuerySet[Any], bool]:
        """Do nothing, because BoundedList applies the search as one of its filters."""
        return queryset, False

    def changelist_view(
        self, request: HttpRequest, extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Add links to the commands that can be applied to all listed runs."""
        response = super().changelist_view(request, extra_context)
        context = getattr(response, "context_data", None) or {}
        if "cl" in context:
            context["durable_commands"] = [
                (command.label, self.question_url(request, command, context["cl"].shown_search))
                for command in COMMANDS.values()
                if may(request, command.permission) and command.fits_list(request.GET.get("status"))
            ]
        return response

    def question_url(self, request: HttpRequest, command: RunCommand, search: str | None) -> str:
        """Return the URL of the confirmation page for applying a command to this list.

        `search` is the search term as the list interpreted it, in the form `kind:text`.
        """
        filters = request.GET.copy()
        if search:
            filters["q"] = search
        address = Links(self.admin_site.name).to("workflowstatus", command.name, page="ask")
        return with_query(address, filters.urlencode())

    def complete_rows(self, request: HttpRequest, runs: list[Any]) -> None:
        ListRows(request, Links(self.admin_site.name), self.using).complete(runs)

    @admin.display(description=_("run"))
    def run(self, run: WorkflowStatus) -> SafeString:
        below = '{}<span class="durable-below">{}</span><code class="durable-below" title="{}">{}</code>'
        return format_html(below, run.name, run.queue, run.id, short(run.id))

    @admin.display(description=_("age"), ordering="created_at")
    def age(self, run: Any) -> SafeString:
        """Show how long ago the run was created, and how long it took from its first start."""
        age = moment(run.created_at, length(run.clock - run.created_at))
        if run.first_start is None:
            return format_html("{}", age)
        took = length((run.completed_at or run.clock) - run.first_start)
        return format_html(
            '{}<span class="durable-below">{}</span>', age, gettext("took %(time)s") % {"time": took}
        )

    @admin.display(description=_("why"), empty_value="")
    def why(self, run: Any) -> SafeString | str:
        return why(run)

    @admin.display(description="", empty_value="")
    def button(self, run: Any) -> SafeString | str:
        return run.button  # type: ignore[no-any-return]

    @admin.display(description=_("status"))
    def status_label(self, run: Any) -> SafeString:
        return run_chip(run)
