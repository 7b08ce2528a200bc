"""The page that compares the working times, waits and failures of a period with those of the one before."""

from typing import Any

from django.contrib.admin import AdminSite
from django.db import OperationalError, transaction
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _

from django_durable.admin.base import may, render_page, require, switch
from django_durable.admin.display import Links, render_name
from django_durable.admin.runs.filters import SPANS
from django_durable.database import routing, statements
from django_durable.database.errors import ErrorKind, classify_error
from django_durable.declarations import discovery
from django_durable.inspection.trends import (
    COLUMNS,
    LEGEND,
    format_figure,
    is_partial,
    list_caveats,
    list_notes,
)
from django_durable.runs.trends import PERIODS, collect_trends

TIMEOUT = 8000  # milliseconds for each of three queries; web servers often give up after 30 seconds
MAX_ROWS = 500  # of each table
# A figure is highlighted if it has grown by half, and by at least this much.
NOTABLE = {
    "runs": 20,
    "failure_share": 0.02,
    "working_total": 10,
    "working_median": 0.1,
    "working_p95": 0.1,
    "wait_median": 1,
    "wait_p95": 1,
}


def trends_view(request: HttpRequest, site: AdminSite) -> HttpResponse:
    require(request, "view_workflowstatus")
    discovery.import_available()
    period = request.GET["period"] if request.GET.get("period") in PERIODS else "day"
    context: dict[str, Any] = {
        "period": period,
        "periods": [(name, SPANS[name][1]) for name in PERIODS],
        "durable_databases": switch(f"{request.path}?period={period}"),
    }
    if (report := _collect_in_time(period, routing.current())) is not None:
        links = Links(site.name)
        tables = [_build_table(_("Tasks and workflows"), report["jobs"], "name", report, links)]
        if may(request, "view_queue"):
            tables.append(_build_table(_("Queues"), report["queues"], "queue", report, links))
        context |= {
            "columns": COLUMNS.values(),
            "tables": tables,
            "caveats": list(list_caveats(report)),
            "legend": LEGEND,
        }
    return render_page(request, site, "trends", _("Trends"), **context)


def _collect_in_time(period: str, using: str) -> dict[str, Any] | None:
    """Return the report, or None if a query takes too long."""
    try:
        with transaction.atomic(using):
            statements.fetch("set_statement_timeout", {"statement": str(TIMEOUT), "idle": None}, using)
            report = collect_trends(period, using)
            transaction.set_rollback(True, using)  # Otherwise the timeout would outlast a savepoint.
            return report
    except OperationalError as error:
        if classify_error(error) is not ErrorKind.TIME_LIMIT:
            raise
        return None


def _build_table(
    heading: str, rows: list[dict[str, Any]], by: str, report: dict[str, Any], links: Links
) -> tuple[str, list[dict[str, Any]], int]:
    """Return a table's heading, its rows, and the number of rows that were left out."""
    shown = [_build_row(row, by, report, links) for row in rows[:MAX_ROWS]]
    return heading, shown, len(rows) - len(shown)


def _build_row(row: dict[str, Any], by: str, report: dict[str, Any], links: Links) -> dict[str, Any]:
    """Return the template context for a job or a queue. `by` is the run list's filter for it."""

    def show(period: str, column: str) -> dict[str, str]:
        figures, edges = row[period], report[period]
        filters = {by: row["name"], "ended_after": edges["since"], "ended_before": edges["until"]}
        url = ""
        if column == "runs" and figures[column] != 0:
            url = links.runs(**filters)
        elif column == "failure_share" and figures["failures"]:
            url = links.runs(**filters, status=figures["failed_status"])
        elif column == "working_p95" and figures[column] is not None:
            url = links.run(figures["slowest"])
        return {"text": format_figure(figures, column, edges["one_in"]), "url": url}

    return {
        "name": render_name(row["name"]),
        "notes": list(list_notes(row, PERIODS[report["period"]])),
        "cells": [
            (label, show("current", column), show("previous", column), _has_grown(row, column))
            for column, label in COLUMNS.items()
        ],
    }


def _has_grown(row: dict[str, Any], column: str) -> bool:
    now, before = row["current"][column], row["previous"][column]
    if now is None or before is None or not row["previous"]["runs"] or is_partial(row["previous"], column):
        return False
    return bool(now >= max(1.5 * before, before + NOTABLE[column]))
