"""The filters that the list of runs offers in its sidebar."""

from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any
from urllib.parse import quote_plus

from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from django_durable.admin.display import render_name
from django_durable.core.states import Status
from django_durable.database import routing, statements
from django_durable.runs.stats import list_failure_causes
lazy from django_durable.admin.runs.filters import SPANS
lazy from django_durable.inspection.payload_search import list_workflow_names

MAX_CHOICES = 100
INTERNAL = ("celery.", "django_durable.", "durable.")  # how the names of built-in workflows begin


class RunFilter(admin.SimpleListFilter):
    """A sidebar filter of the run list that only displays choices. BoundedList does the filtering."""

    offered: Callable[[HttpRequest], Iterable[tuple[str, Any]]] | None = None

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, Any]]:
        """Return the filter's choices, adding the value from the URL if it isn't one of them."""
        choices = [] if self.offered is None else list(islice(self.offered(request), MAX_CHOICES + 1))
        if len(choices) > MAX_CHOICES:
            del choices[MAX_CHOICES:]
            self.title = gettext("%(filter)s (first %(count)s)") % {
                "filter": self.title,
                "count": MAX_CHOICES,
            }
        value = self.value()
        return choices if value is None or value in dict(choices) else [*choices, (value, value)]

    def choices(self, changelist: Any) -> Iterator[Any]:
        """Yield the sidebar's choices as Django does, but encode the shared query parameters only once."""
        yield next(super().choices(changelist))  # "All"
        others = changelist.get_query_string({self.parameter_name: None})
        start, current = f"{others}{'' if others == '?' else '&'}{self.parameter_name}=", self.value()
        for value, label in self.lookup_choices:
            yield {"selected": value == current, "query_string": start + quote_plus(value), "display": label}

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        return queryset


def _list_spans(request: HttpRequest) -> Iterable[tuple[str, Any]]:
    return ((span, words) for span, (_length, words) in SPANS.items())


def _list_queues(request: HttpRequest) -> Iterable[tuple[str, Any]]:
    rows = statements.fetch("select_queue_names", {"most": MAX_CHOICES + 1}, routing.current())
    return ((name, name) for (name,) in rows)


def list_names() -> list[str]:
    """Return the names of all workflows and tasks, the project's own first."""
    return sorted(list_workflow_names(), key=lambda name: (name.startswith(INTERNAL), name))


def _list_workflows(request: HttpRequest) -> Iterable[tuple[str, Any]]:
    return ((name, render_name(name)) for name in list_names())


def _list_errors(request: HttpRequest) -> Iterable[tuple[str, Any]]:
    is_failed = request.GET.get("status") == Status.ERROR
    names = list_failure_causes(routing.current(), MAX_CHOICES + 1) if is_failed else []
    return ((name, render_name(name)) for name in names)


def _build_filter(name: str, title: Any, offered: Any = None) -> type[RunFilter]:
    attributes = {"parameter_name": name, "title": title, "offered": offered and staticmethod(offered)}
    return type(f"{name.capitalize()}Filter", (RunFilter,), attributes)


RUN_FILTERS: list[Any] = [
    _build_filter("error", _("error"), _list_errors),
    _build_filter("level", _("level"), lambda request: [("top", gettext("top-level runs"))]),
    _build_filter("interrupted", _("interruption"), lambda request: [("1", gettext("interrupted runs"))]),
    _build_filter("queue", _("queue"), _list_queues),
    _build_filter("name", _("workflow"), _list_workflows),
    _build_filter("ended", _("time finished"), _list_spans),
    _build_filter("created", _("time created"), _list_spans),
    _build_filter("version", _("version")),
    _build_filter("schedule", _("schedule")),
    _build_filter("parent", _("parent")),
    _build_filter("about", _("row")),
    _build_filter("executor", _("worker")),
]
