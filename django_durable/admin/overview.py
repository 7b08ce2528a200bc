"""The app's front page: problems that need attention, one row per queue, and recent failures."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from django.db.models import Q
from django.http import HttpRequest
from django.utils.functional import cached_property
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from django_durable.admin.base import may
from django_durable.admin.charts import HistogramBar, bars
from django_durable.admin.display import Links, length
from django_durable.admin.runs.actions import COMMANDS
from django_durable.admin.runs.filters import APPROVAL, SPANS, waits_for_approval
from django_durable.core.states import PARKED, Status
from django_durable.database import routing, statements
from django_durable.diagnostics.reasons import AbleWorkers, Cause, Reason
from django_durable.diagnostics.stats import (
    FailureGroup,
    FailureSummary,
    QueueAtWork,
    queues_at_work,
    recent_failures,
)
from django_durable.diagnostics.waiting import reasons_in_brief, why_queue_waits
from django_durable.models import WorkflowStatus

MOST_QUEUES = 100
MOST_COUNTED = 10_000  # Larger counts are shown as "10,000+".
MOST_EXPLAINED = 25  # queues for which the page explains why the first run waits
HOUR = 3600
BARS_PER_HOUR = 30  # bars per hour in the charts
MOST_GROUPS = 12  # groups of failures shown
REFRESH = (0, 5, 15, 60)  # seconds to choose from


@dataclass(frozen=True, slots=True)
class LinkedCount:
    """A count that links to the list of what it counts."""

    number: int
    url: str
    alarms: bool = False  # whether to highlight a nonzero count

    def __str__(self) -> str:
        return f"{MOST_COUNTED:,}+" if self.number > MOST_COUNTED else f"{self.number:,}"

    @property
    def link(self) -> SafeString:
        css_class = "durable-none" if not self.number else "durable-alarm" if self.alarms else ""
        return format_html('<a href="{}" class="{}">{}</a>', self.url, css_class, self)


@dataclass(frozen=True, slots=True, kw_only=True)
class Backlog:
    """The number of queued runs, and how long the oldest has waited."""

    waiting: LinkedCount
    waited: timedelta | None

    @property
    def oldest(self) -> str:
        return "" if self.waited is None else length(self.waited)


@dataclass(frozen=True, slots=True, kw_only=True)
class QueueRow(Backlog):
    name: str
    url: str
    unpause_url: str
    paused: bool
    oldest_url: str
    running: LinkedCount
    in_flight: LinkedCount
    limit: int | None
    workers: LinkedCount
    failed: LinkedCount
    chart: SafeString
    reasons: tuple[Reason, ...]

    @property
    def is_full(self) -> bool:
        return self.limit is not None and self.in_flight.number >= self.limit


@dataclass(frozen=True, slots=True, kw_only=True)
class FailureRow:
    """Failures of one workflow with one type of error."""

    name: str
    error: str
    count: LinkedCount
    ago: str
    last_url: str
    retry_url: str


def overview(request: HttpRequest) -> dict[str, Any]:
    """Build the page's context from the parts that the user has permission to view."""
    links = Links(getattr(request, "current_app", None) or "admin")
    shown: dict[str, Any] = {"refresh": _refresh(request), "choices": REFRESH, "links": links}
    if not may(request, "view_workflowstatus"):
        return shown
    page = Overview(links, routing.current())
    wanted = request.GET.get("failures", "")
    span = wanted if wanted in SPANS else "hour"
    shown |= {"failures": page.failures(span), "span": span, "spans": SPANS.items()}
    shown |= {"parked": page.parked(), "approvals": page.approvals(), "search_url": links.runs()}
    if may(request, COMMANDS["retry"].permission):
        shown["retry_url"] = links.to("workflowstatus", "retry", page="ask", status=Status.ERROR, ended=span)
    if may(request, "view_queue"):
        queues = page.queues()
        needs_you = [*page.missing(), *page.needing(queues)]
        shown |= {"queues": queues, "needs_you": needs_you, "more": len(queues) >= MOST_QUEUES}
        shown["may_pause"] = may(request, "pause_queue")
    return shown


def _refresh(request: HttpRequest) -> int:
    wanted = request.GET.get("refresh", "")
    return int(wanted) if wanted in map(str, REFRESH) else 0


def _chart_label(ends: Sequence[HistogramBar], *, is_cut: bool) -> str:
    words = {"ended": sum(part.ended for part in ends), "failed": sum(part.failed for part in ends)}
    if is_cut:  # So many runs ended that only the newest, across all queues, were counted.
        return _("Lately: %(ended)s ended, %(failed)s of them failed") % words
    return _("Last hour: %(ended)s ended, %(failed)s of them failed") % words


class Overview:
    """Loads the data for the page in a few statements, regardless of the number of queues."""

    def __init__(self, links: Links, using: str) -> None:
        self.links = links
        self.using = using
        self.is_cut = False

    @cached_property
    def _failed(self) -> FailureSummary:
        return recent_failures(self.using, MOST_COUNTED + 1)

    @cached_property
    def workers(self) -> AbleWorkers:
        return AbleWorkers(self.using)

    def queues(self) -> list[QueueRow]:
        found = queues_at_work(self.using, MOST_COUNTED + 1, queues=MOST_QUEUES)
        ends = self._ends()
        firsts = [queue.first for queue in found if queue.first is not None]
        reasons = reasons_in_brief(firsts[:MOST_EXPLAINED], self.using)
        return [self._row(queue, ends[queue.name], reasons.get(queue.first or "", ())) for queue in found]

    def needing(self, queues: Sequence[QueueRow]) -> list[tuple[Backlog, Reason]]:
        """Return the problems that need attention. "No worker is alive" appears only once for all queues."""
        found = [(queue, reason) for queue in queues for reason in queue.reasons if reason.needs_you]
        nobody = [reason for _queue, reason in found if reason.cause == Cause.NO_WORKER]
        if self.workers.alive or not nobody:
            return [*found]
        count = sum(queue.waiting.number for queue in queues)
        waiting = LinkedCount(count, self.links.runs(status=Status.ENQUEUED))
        waited = max(queue.waited for queue in queues if queue.waited is not None)
        others = [(queue, reason) for queue, reason in found if reason not in nobody]
        return [(Backlog(waiting=waiting, waited=waited), nobody[0]), *others]

    def missing(self) -> Iterator[tuple[Backlog, Reason]]:
        """Yield the backlog, and the reason for it, of each queue that has runs but does not exist."""
        params = {"queues": MOST_QUEUES, "most": MOST_COUNTED + 1}
        for name, count, waited in statements.fetch("select_runs_without_queue", params, self.using):
            waiting = LinkedCount(count, self.links.runs(status=Status.ENQUEUED, queue=name))
            for reason in why_queue_waits(name, self.using)[:1]:
                yield Backlog(waiting=waiting, waited=waited), reason

    def failures(self, span: str) -> list[FailureRow]:
        """Return the failures grouped by workflow and error type, most recent first."""
        within, _words = SPANS[span]
        found = self._failed if span == "hour" else recent_failures(self.using, MOST_COUNTED + 1, within)
        return [self._failure(alike, span) for alike in found.groups[:MOST_GROUPS]]

    def parked(self) -> LinkedCount:
        """Count the runs that were parked because their workers died too often."""
        return self._count(Q(status=PARKED), PARKED)

    def approvals(self) -> LinkedCount:
        """Count the runs whose agents wait for approval."""
        return self._count(waits_for_approval(), APPROVAL)

    def _count(self, condition: Q, status: str) -> LinkedCount:
        found = WorkflowStatus.objects.using(self.using).filter(condition).order_by()
        return LinkedCount(found[: MOST_COUNTED + 1].count(), self.links.runs(status=status))

    def _failure(self, failed: FailureGroup, span: str) -> FailureRow:
        name, error = failed.workflow, failed.error or ""
        alike = {"status": Status.ERROR, "ended": span, "name": name, "error": error}
        return FailureRow(
            name=name,
            error=error.rpartition(":")[2],
            count=LinkedCount(failed.times, self.links.runs(**alike)),
            ago=length(failed.ago),
            last_url=self.links.run(failed.last),
            retry_url=self.links.to("workflowstatus", "retry", page="ask", **alike),
        )

    def _row(self, queue: QueueAtWork, ends: list[HistogramBar], reasons: tuple[Reason, ...]) -> QueueRow:
        name, runs = queue.name, self.links.runs
        failed = self._failed.in_queue.get(name, 0)
        return QueueRow(
            name=name,
            url=self.links.to("queue", name),
            unpause_url=self.links.to("queue", name, page="unpause"),
            paused=queue.is_paused,
            waiting=LinkedCount(queue.waiting, runs(status=Status.ENQUEUED, queue=name)),
            waited=queue.waited,
            oldest_url=self.links.run(queue.oldest) if queue.oldest else "",
            running=LinkedCount(queue.running, runs(status=Status.PENDING, queue=name)),
            in_flight=LinkedCount(queue.in_flight, runs(status="in_flight", queue=name)),
            limit=queue.concurrency,
            workers=LinkedCount(len(self.workers.serving(name)), self.links.to("executor", serves=name)),
            failed=LinkedCount(failed, runs(status=Status.ERROR, queue=name, ended="hour"), alarms=True),
            chart=bars(ends, _chart_label(ends, is_cut=self.is_cut)),
            reasons=reasons,
        )

    def _ends(self) -> dict[str, list[HistogramBar]]:
        params = {"whole": HOUR, "seconds": HOUR / BARS_PER_HOUR, "most": MOST_COUNTED}
        ends: dict[str, list[HistogramBar]] = defaultdict(lambda: [HistogramBar(0, 0)] * BARS_PER_HOUR)
        found = statements.fetch("select_recent_ends", params, self.using)
        self.is_cut = sum(ended for _queue, _part, ended, _failed in found) >= MOST_COUNTED
        for queue, part, ended, failed in found:
            ends[queue][BARS_PER_HOUR - 1 - min(max(part, 0), BARS_PER_HOUR - 1)] = HistogramBar(
                ended, failed
            )
        return ends
