"""Shows a run's steps page by page, with their results, a timeline and child runs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from django.db.models import F, Q, QuerySet, Sum
from django.utils.safestring import SafeString

from django_durable.admin.charts import TimelineBar, TimeRange, TimeScale, timeline
from django_durable.admin.display import Links, length, second, status_chip
from django_durable.admin.runs.payloads import Payload
from django_durable.core.states import Status
from django_durable.database.statements import ClockTimestamp
from django_durable.models import WorkflowStatus
from django_durable.models.history import StepOutput
from django_durable.payloads.errors import Failure

STEPS_PER_PAGE = 50  # rows on a page
LONGEST_RESULT = 2_000
LONGEST_ERROR = 100_000
WAITS = frozenset(
    {"durable.sleep", "durable.recv", "durable.get_event", "durable.result", "durable.wait_first"}
)


@dataclass(frozen=True, slots=True, kw_only=True)
class ChildRow:
    """A run that a step started or awaited."""

    url: str
    name: str
    state: SafeString
    bar: SafeString


@dataclass(frozen=True, slots=True, kw_only=True)
class StepRow:
    """One recorded step. `result` is None if the step failed or the user may not see it."""

    number: int
    name: str
    result: str | None
    failure: Failure | None
    child: ChildRow | None
    child_id: str | None
    attempts: int
    began: SafeString | str
    duration: str
    bar: SafeString
    is_wait: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class StepPage:
    """One page of a run's steps. `unfinished` is the timeline bar for a run that has not ended."""

    rows: list[StepRow]
    number: int
    has_more: bool
    failed: int
    cut: str
    unfinished: SafeString | str


class Steps:
    """Reads the steps of one run for its page."""

    def __init__(self, run: Any, using: str, links: Links, *, with_results: bool) -> None:
        self.run, self.using, self.links, self.with_results = run, using, links, with_results

    def page(self, number: int, *, only_failed: bool = False) -> StepPage:
        """Return page `number`, starting at 1, with a count of the failed steps for the link to them."""
        recorded = StepOutput.objects.using(self.using).filter(workflow_id=self.run.pk, step__gt=0)
        failed = recorded.filter(error__isnull=False)
        columns = {**Payload.columns("output", LONGEST_RESULT), **Payload.columns("error", LONGEST_ERROR)}
        wanted = (failed if only_failed else recorded).order_by("step").defer("output", "error")
        start = (number - 1) * STEPS_PER_PAGE
        found: list[Any] = list(wanted.annotate(**columns)[start : start + STEPS_PER_PAGE + 1])
        steps, has_more = found[:STEPS_PER_PAGE], len(found) > STEPS_PER_PAGE
        whole = self._whole(steps, is_last=not has_more)
        children = self._children(steps)
        at_work = [TimeRange(step.started_at, step.completed_at) for step in steps if not _waits(step)]
        at_work += [
            TimeRange(child.started_at, child.completed_at or child.clock)
            for child in children.values()
            if child.started_at and child.status != Status.WAITING
        ]
        scale = TimeScale(whole, at_work)
        return StepPage(
            rows=[self._row(step, scale, children.get(step.child)) for step in steps],
            number=number,
            has_more=has_more,
            failed=failed.count() if len(found) > 1 else 0,
            cut=length(sum((gap.end - gap.begin for gap in scale.cuts), timedelta())) if scale.cuts else "",
            unfinished=self._unfinished(steps, scale) if not has_more and not only_failed else "",
        )

    def _whole(self, steps: Sequence[Any], *, is_last: bool) -> TimeRange:
        """Return the time range of these steps. On the last page of an unfinished run, it extends to now."""
        instants = [instant for step in steps for instant in (step.started_at, step.completed_at)]
        if is_last and self.run.completed_at is None:
            instants.append(self.run.clock)
        return (
            TimeRange(min(instants), max(instants)) if instants else TimeRange(self.run.clock, self.run.clock)
        )

    def _unfinished(self, steps: Sequence[Any], scale: TimeScale) -> SafeString | str:
        """Draw the time since the last checkpoint, dashed because nothing is recorded about it yet."""
        if self.run.completed_at is not None or not steps:
            return ""
        since = max(step.completed_at for step in steps)
        return _bar(scale, since, self.run.clock, "open")

    def _children(self, steps: Sequence[Any]) -> dict[str, Any]:
        ids = {step.child for step in steps if step.child}
        if not ids:
            return {}
        runs: QuerySet[Any] = WorkflowStatus.objects.using(self.using).filter(pk__in=ids)
        few = runs.only("id", "name", "status", "created_at", "started_at", "completed_at")
        return {run.pk: run for run in few.annotate(clock=ClockTimestamp())}

    def _row(self, step: Any, scale: TimeScale, child: Any) -> StepRow:
        output, error = Payload.of(step, "output"), Payload.of(step, "error")
        workflow = self.run.name
        kind = "bad" if error else "wait" if _waits(step) else "work"
        return StepRow(
            number=step.step,
            name=step.name,
            result=output.text(workflow, "output", step.name) if output and self.with_results else None,
            failure=error.failure(workflow, step.name) if error else None,
            child=None if child is None else self._child(child, scale),
            child_id=step.child,
            attempts=step.attempts,
            began=second(step.started_at),
            duration=length(step.completed_at - step.started_at),
            bar=_bar(scale, step.started_at, step.completed_at, kind),
            is_wait=_waits(step),
        )

    def _child(self, run: Any, scale: TimeScale) -> ChildRow:
        end = run.completed_at or run.clock
        begin = min(run.started_at or end, end)
        return ChildRow(
            url=self.links.run(run.pk),
            name=run.name,
            state=status_chip(run.status),
            bar=timeline(
                scale,
                [
                    TimelineBar(run.created_at, begin, "wait"),
                    TimelineBar(begin, end, "work" if run.completed_at else "open"),
                ],
            ),
        )


def _bar(scale: TimeScale, begin: datetime, end: datetime, kind: str) -> SafeString:
    return timeline(scale, [TimelineBar(begin, end, kind)])


def _waits(step: Any) -> bool:
    return step.name in WAITS or bool(step.child)


def time_of(run: Any, using: str) -> tuple[timedelta, timedelta] | None:
    """Return how long a run took from its first start, and how much of that time it was not waiting.

    Return None if the run has not started. This reads the run's steps, because its own row has only the time
    of the last claim.
    """
    began = first_starts([run], using).get(run.pk)
    if began is None:
        return None
    whole = (run.completed_at or run.clock) - began
    waits = (
        StepOutput.objects.using(using)
        .filter(workflow_id=run.pk)
        .filter(Q(name__in=WAITS) | Q(child__isnull=False))
    )
    waited = waits.aggregate(sum=Sum(F("completed_at") - F("started_at")))["sum"] or timedelta()
    return whole, max(whole - waited, timedelta())


def first_starts(runs: Sequence[Any], using: str) -> dict[str, datetime]:
    """Return when each run first started: the time of its first step, or else of its last claim."""
    firsts = StepOutput.objects.using(using).filter(workflow_id__in=[run.pk for run in runs], step=1)
    starts = dict(firsts.values_list("workflow_id", "started_at"))
    taken_up = {run.pk: run.started_at for run in runs if run.started_at is not None}
    return taken_up | {pk: min(start, taken_up.get(pk, start)) for pk, start in starts.items()}
