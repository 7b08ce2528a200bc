"""Turns a run's history into the rows of its timeline: one for each step, sleep, wait and child."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any

from django.utils.safestring import SafeString
from django.utils.timezone import get_current_timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from django_durable.admin.display import Links, TimeFormat, explain, length, run_chip, short
from django_durable.admin.runs.timeline import TimelineBar, TimeRange, TimeScale, draw_timeline
from django_durable.core.record_names import (
    BATCH_POSITION,
    ENQUEUE_MANY,
    GET_EVENT,
    GIVEN_UP,
    RECV,
    RESULT,
    RETRIES,
    SLEEP,
    WAIT_FIRST,
    WAITS,
)
from django_durable.core.run import FOR_CHILDREN
from django_durable.core.states import PARKED, Status
from django_durable.database.statements import ClockTimestamp
from django_durable.inspection.history import (
    TITLES,
    Record,
    RunCall,
    Timeline,
    describe_call,
    parse_batch_position,
    round_wait,
    to_utc,
)
from django_durable.inspection.payloads import Payload, Retries, parse_retries
from django_durable.models import WorkflowStatus
from django_durable.payloads.errors import Failure
from django_durable.runs.reasons.causes import Reason, format_time
from django_durable.runs.reasons.waiting import describe_batch_position
from django_durable.runs.tasks import is_adapter_task

STEPS_PER_PAGE = 50
STEPS_BEFORE_FAILURE = 10  # how many rows a page shows above the failure at which it opens
TIMED_WAITS = (RECV, GET_EVENT, WAIT_FIRST)  # These return None when they time out.
LONGEST_RESULT = 2_000
LONGEST_ERROR = 100_000
LONGEST_RETRIES = 300_000

CHILD_COLUMNS = (
    *("id", "name", "status", "created_at", "started_at", "completed_at"),
    *("deadline", "timeout", "attempt"),
)


@dataclass(slots=True, kw_only=True)
class StepRow:
    """One row of a run's timeline table: a step, sleep, wait or child run.

    `number` is the step number. It is None for a final row that shows the run's state, such as "Queued".
    """

    number: int | None
    title: str
    kind: str  # "step", "wait", "child", or "call" for the package's other calls
    begin: datetime
    end: datetime | None
    last_number: int | None = None
    attempt_number: int | None = None  # shown instead of the step number for a task of an adapter
    name: str = ""  # the recorded name, or the id of a child
    detail: str = ""  # shown beside the title
    url: str = ""
    status: SafeString | str = ""  # of a child
    note: str = ""
    result: str | None = None
    failure: Failure | None = None
    attempts: int = 1
    retries: Retries | None = None
    next_attempt: datetime | None = None
    is_in_progress: bool = False
    is_copied: bool = False
    started: SafeString | str = ""
    day: date | None = None  # set if the row is the first of its day
    bars: list[TimelineBar] = field(default_factory=list)
    timeline: SafeString | str = ""
    commands: list[tuple[str, str]] = field(default_factory=list)  # labels and URLs

    @property
    def failures(self) -> int:
        """The number of the step's attempts that failed, including the last one if the step itself failed."""
        return max(self.retries.failures if self.retries else 0, self.attempts - (self.failure is None))

    @property
    def errors(self) -> list[tuple[int, Failure]]:
        earlier = self.retries.errors if self.retries else []
        is_listed = self.retries is not None and self.retries.failures >= self.attempts
        return earlier if is_listed or self.failure is None else [(self.attempts, self.failure), *earlier]

    @property
    def duration(self) -> str:
        if self.end is None:
            return ""
        span = self.end - self.begin
        return length(round_wait(span) if self.kind == "wait" and not self.is_in_progress else span)


@dataclass(frozen=True, slots=True, kw_only=True)
class StepPage:
    """One page of a run's timeline table.

    `earlier` and `later` are the step numbers at which the previous and the next page start.
    """

    rows: list[StepRow]
    earlier: int | None
    later: int | None
    is_shortened: bool

    @property
    def numbers(self) -> list[int]:
        return [row.number for row in self.rows if row.number]


def has_no_own_steps(timeline: Timeline) -> bool:
    """Return whether the project's code has neither called a step nor waited for anything in this run."""
    return is_adapter_task(timeline.run) or not (timeline.calls or timeline.wait_topic or timeline.fatal_step)


def find_position(timeline: Timeline, number: int) -> int:
    """Return the index in `timeline.calls` of the first call at or after step `number`.

    If that step recorded a child run's result, return the index of the call that started the child.
    """
    for position, call in enumerate(timeline.calls):
        if call.record is not None and call.record.step == number:
            return position
    return next((at for at, call in enumerate(timeline.calls) if call.number >= number), len(timeline.calls))


def find_start_near(timeline: Timeline, number: int) -> int:
    """Return the index in `timeline.calls` at which to start a page that shows step `number` in context."""
    position = find_position(timeline, number)
    return position - STEPS_BEFORE_FAILURE if position >= STEPS_PER_PAGE else 0


class Steps:
    """Builds the timeline rows for a run's steps, sleeps, waits and children, one page at a time.

    Stored results and errors are loaded only for the rows that are shown.
    """

    def __init__(
        self, timeline: Timeline, links: Links, reasons: Sequence[Reason] = (), *, with_payloads: bool
    ) -> None:
        self.timeline, self.run = timeline, timeline.run
        self.links, self.with_payloads = links, with_payloads
        self.reasons = reasons  # why the run is waiting
        self._reasons_of_children: dict[str, Sequence[Reason]] = {}

    def build_page(self, start: int, *, only_failed: bool = False) -> StepPage:
        """Return a page of timeline rows, beginning with the call at index `start`.

        If `start` is past the end, return the last page.
        """
        timeline = self.timeline
        calls = [call for call in timeline.calls if call.failed] if only_failed else timeline.calls
        if start >= len(calls):
            start = max(len(calls) - STEPS_PER_PAGE, 0)
        shown, rest = calls[start : start + STEPS_PER_PAGE], calls[start + STEPS_PER_PAGE :]
        rows = self.build_rows(shown)
        if not rest and timeline.has_end and not only_failed and (last := self._build_last_row(rows)):
            rows.append(last)
        numbers = [record.number for record in timeline.records]
        earlier = None if timeline.has_start else max(numbers[0] - STEPS_PER_PAGE, 1)
        later = None if timeline.has_end else numbers[-1] + 1
        return StepPage(
            rows=rows,
            earlier=calls[max(start - STEPS_PER_PAGE, 0)].number if start else earlier,
            later=rest[0].number if rest else later,
            is_shortened=self._draw(rows),
        )

    def build_rows(self, calls: Sequence[RunCall]) -> list[StepRow]:
        records = [call.record.step for call in calls if call.record]
        columns = {**Payload.columns("output", LONGEST_RESULT), **Payload.columns("error", LONGEST_ERROR)}
        payloads = self._read_payloads(records, columns)
        retried = [call.retries.step for call in calls if call.retries]
        payloads |= self._read_payloads(retried, Payload.columns("output", LONGEST_RETRIES))
        children = self._read_children([call.child for call in calls if call.child])
        return [self._build_row(call, payloads, children.get(call.child or "")) for call in calls]

    def _read_payloads(self, numbers: list[int], columns: dict[str, Any]) -> dict[int, Any]:
        steps = self.timeline.stored_steps.filter(step__in=numbers)
        rows: Any = steps.annotate(**columns).values_list("step", "serialization", *columns, named=True)
        return {row.step: row for row in rows}

    def _read_children(self, ids: list[str]) -> dict[str, WorkflowStatus]:
        runs = WorkflowStatus.objects.using(self.timeline.using).filter(pk__in=ids)
        children = list(runs.only(*CHILD_COLUMNS).annotate(clock=ClockTimestamp()))
        if waiting := [child for child in children if child.status in (Status.WAITING, Status.DELAYED)]:
            # Their chips say whether they are retrying.
            self._reasons_of_children |= explain(waiting, runs.db)
        return {child.pk: child for child in children}

    def _build_row(self, call: RunCall, payloads: dict[int, Any], child: WorkflowStatus | None) -> StepRow:
        title, detail = describe_call(call.name)
        is_wait = call.name == SLEEP or call.name in WAITS
        is_ours = call.name.startswith("durable.") and call.name != RETRIES
        row = StepRow(
            number=call.number,
            last_number=call.last_number,
            name=call.name,
            title=title,
            detail=call.topic or detail,
            kind="wait" if is_wait else "call" if is_ours else "step",
            begin=call.begin,
            end=call.end or self.timeline.end,
            attempts=call.record.attempts if call.record else 1,
            is_in_progress=call.end is None and self.run.completed_at is None,
            is_copied=self.timeline.is_copied(call),
        )
        if row.kind == "step" and is_adapter_task(self.run):
            row.attempt_number = call.number // 2 + 1  # Each retry takes a number for its delay.
        # The run may have been retried since its records were read, and then a payload is missing.
        if call.record and call.record.step in payloads:
            self._add_outcome(row, call, payloads[call.record.step])
        if call.retries:
            self._add_retries(row, call, call.retries, payloads.get(call.retries.step))
        if call.child:
            self._add_child(row, call, child)
        elif is_wait:
            self._add_wait(row, call)
        elif call.record and call.name.startswith(BATCH_POSITION):
            began, end = call.record.started_at, call.record.completed_at
            row.bars = [TimelineBar(row.begin, end, "wait"), TimelineBar(began, end, "work")]
        elif not row.bars:
            kind = "open" if call.is_first_attempt else "bad" if call.failed else "work"
            row.bars = [TimelineBar(row.begin, row.end or row.begin, kind)]
        return row

    def _add_outcome(self, row: StepRow, call: RunCall, payloads: Any) -> None:
        output, error = Payload.of(payloads, "output"), Payload.of(payloads, "error")
        name = call.record.name if call.record else call.name
        if output and (self.with_payloads or name in (ENQUEUE_MANY, *TIMED_WAITS)):
            output = output.decode()
        if name == GIVEN_UP:
            kept = output.parse() if output else None
            row.detail = str(kept.get("call", "")) if isinstance(kept, dict) else ""
            row.note = _("The run's own code cancelled this call.")
        elif error:
            row.failure = error.failure(self.run.name, name)
        elif name.startswith(BATCH_POSITION):
            row.note = describe_batch_position(position) if (position := parse_batch_position(output)) else ""
        elif name == ENQUEUE_MANY:
            row.url = self.links.runs(parent=self.run.pk)
            if output and isinstance(ids := output.parse(), list):
                row.note = ngettext("%(count)s run", "%(count)s runs", len(ids)) % {"count": len(ids)}
        elif output and output.beginning == "null":
            has_timed_out = call.until is not None and call.end == call.until and name in TIMED_WAITS
            row.note = _("Timed out") if has_timed_out else ""
        elif output and self.with_payloads and name != SLEEP and (name == RESULT or not call.child):
            row.result = output.format_output(self.run.name, name)

    def _add_retries(self, row: StepRow, call: RunCall, record: Record, payloads: Any) -> None:
        stored, known = payloads and Payload.of(payloads, "output"), call.name if call.record else None
        retries = parse_retries(stored, record.attempts, self.run.name, known)
        # A step that has only snoozed has this record too.
        row.retries, attempt, pause = (
            (retries, "bad", "retry") if retries.failures else (None, "work", "wait")
        )
        end, first_failure = row.end or call.begin, max(record.started_at, call.begin)
        row.bars = [TimelineBar(call.begin, first_failure, attempt)]
        if call.record is not None:
            # The last attempt began after the last back-off. The end of a short one is not recorded.
            resumed = min(max(call.record.started_at, record.completed_at), end)
            kind = "bad" if call.failed else "work"
            row.bars += [TimelineBar(first_failure, resumed, pause), TimelineBar(resumed, end, kind)]
            return
        row.title, row.detail = describe_call(retries.step or _("Step %(number)s") % {"number": call.number})
        row.name = retries.step or ""
        row.failure = retries.errors[0][1] if retries.errors else None
        row.attempts = retries.failures
        row.next_attempt = call.until
        is_running = self.run.status == Status.PENDING and (call.until is None or call.until <= end)
        resumed = max(record.completed_at, self.timeline.claimed_at or end) if is_running else end
        row.bars += [TimelineBar(first_failure, resumed, pause)]
        row.bars += [TimelineBar(resumed, end, "open")] if is_running else []
        if not retries.failures and call.until and not is_running:
            row.note = _("Snoozed until %(time)s") % {"time": format_time(call.until)}

    def _add_wait(self, row: StepRow, call: RunCall) -> None:
        if call.end is None and call.name == RECV:
            row.detail = self.timeline.wait_topic.mailbox or ""
        if call.end is None and call.until and call.until > self.timeline.end:
            text = _("Until %(time)s") if call.name == SLEEP else _("Times out at %(time)s")
            row.note = text % {"time": format_time(call.until)} if row.is_in_progress else _("Interrupted")
        row.bars = [TimelineBar(row.begin, row.end or row.begin, "waiting" if row.is_in_progress else "wait")]

    def _add_child(self, row: StepRow, call: RunCall, child: WorkflowStatus | None) -> None:
        row.kind = "child"
        result = call.record if call.record and call.record.name == RESULT else None
        if child is None:
            row.title, row.detail = _("Deleted run"), short(call.child or "")
            row.end = result.completed_at if result else None
            row.bars = [TimelineBar(row.begin, row.end or row.begin, "wait")]
            return
        row.title, row.name, row.url = child.name, child.pk, self.links.run(child.pk)
        suffix = child.pk.removeprefix(f"{self.run.pk}-")  # By default, a child's id extends its parent's.
        if suffix != str(call.number):
            row.detail = short(child.pk) if suffix == child.pk else f"…-{suffix}"
        row.status = run_chip(child, self._reasons_of_children.get(child.pk, ()))
        if call.name == RESULT and not row.is_copied:  # The call that started it is not in this row.
            row.begin = max(to_utc(child.created_at), self.timeline.created_at)
        end = to_utc(child.completed_at or child.clock)
        # If the child was retried after this run had taken its result, that is not part of this call.
        row.end = end = max(min(end, result.completed_at) if result else end, row.begin)
        row.is_in_progress = result is None and child.completed_at is None
        started = min(max(to_utc(child.started_at), row.begin), end) if child.started_at else end
        is_executing = child.status == Status.PENDING or not row.is_in_progress
        row.bars = [TimelineBar(row.begin, started if is_executing else end, "wait")]
        if is_executing and started < end:
            kind = "open" if row.is_in_progress else "bad" if child.status == Status.ERROR else "work"
            row.bars.append(TimelineBar(started, end, kind))

    def _build_last_row(self, rows: list[StepRow]) -> StepRow | None:
        """Return a timeline row for the run's current state, such as "Queued", if one is needed."""
        timeline, status = self.timeline, self.run.status
        begin = timeline.last_progress
        detail = timeline.wait_topic.mailbox or timeline.wait_topic.event or ""
        has_open_row = any(row.is_in_progress and row.kind != "child" for row in rows)
        have_calls_ended = all(call.end for call in timeline.calls)
        kind, bar, note = "wait", "waiting", ""
        if status == Status.PENDING and not has_open_row:
            title, kind, bar = _("Running"), "step", "open"
            begin = max(begin, timeline.claimed_at or begin)
            note = _("A step is recorded when it finishes.")
        elif status == Status.WAITING and not self.run.wait_topic:
            if has_open_row:
                return None
            woken_at = to_utc(self.run.wake_at or timeline.now)
            if woken_at <= timeline.now:
                title, begin = _("Queued"), max(begin, woken_at)
            else:  # A wait for a limit key and a pause between batches leave no record.
                detail = next((reason.limit_key for reason in self.reasons if reason.limit_key), "")
                title = _("Wait for limit key") if detail else _("Wait")
                note = _("Until %(time)s") % {"time": format_time(woken_at)}
                begin = max(begin, timeline.claimed_at or begin)
        elif status == Status.WAITING:
            if not (title := self._name_unrecorded_wait(rows) or ""):
                return None
            begin = begin if timeline.records else timeline.claimed_at or begin
        elif status == PARKED:
            title, kind, bar = _("Never finished"), "step", "bad"
            note = _("The run lost its worker here, in the next step or in the code between steps.")
            if timeline.fatal_step:
                title, note = describe_call(timeline.fatal_step)[0], title
        elif status == Status.CANCELLED and timeline.wait_topic and have_calls_ended:
            title, bar = self._name_unrecorded_wait([]) or "", "wait"
            note = _("The run was still waiting when it timed out or was cancelled.")
        elif status == Status.CANCELLED and rows and have_calls_ended:
            title, bar = _("Interrupted"), "wait"
            note = _("Nothing more had been recorded when the run was cancelled.")
        elif status in (Status.ENQUEUED, Status.DELAYED) and rows:
            title = _("Queued") if status == Status.ENQUEUED else _("Delayed")
            begin = max(begin, to_utc(self.run.updated_at))
        else:
            return None
        begin = min(begin, timeline.end)
        return StepRow(
            number=None,
            title=title,
            detail=detail,
            kind=kind,
            note=note,
            begin=begin,
            end=timeline.end,
            is_in_progress=self.run.completed_at is None,
            bars=[TimelineBar(begin, timeline.end, bar)],
        )

    def _name_unrecorded_wait(self, rows: list[StepRow]) -> str | None:
        topic = self.timeline.wait_topic
        pending = {row.name for row in rows if row.is_in_progress}
        if topic.run or topic == FOR_CHILDREN:
            has_row = any(row.is_in_progress and row.kind == "child" for row in rows) or RESULT in pending
            return None if has_row else _("Wait for runs")
        if topic.event or topic.mailbox is not None:
            name = GET_EVENT if topic.event else RECV
            return None if name in pending else str(TITLES[name])
        return None if pending else _("Wait")

    def _draw(self, rows: list[StepRow]) -> bool:
        """Draw the timeline of each row, and return whether idle periods were shortened."""
        times, zone = TimeFormat(), get_current_timezone()
        day = self.timeline.now.astimezone(zone).date()
        for row in rows:
            row.started = times.render_clock(row.begin)
            if (began := row.begin.astimezone(zone).date()) != day:
                row.day = day = began
        drawn = [row for row in rows if row.bars and not row.is_copied]
        bars = [bar for row in drawn for bar in row.bars]
        if not bars:
            return False
        whole = TimeRange(min(bar.begin for bar in bars), max(bar.end for bar in bars))
        scale = TimeScale(whole, [TimeRange(bar.begin, bar.end) for bar in bars if bar.is_busy])
        for row in drawn:
            row.timeline = draw_timeline(scale, row.bars)
        return bool(scale.cuts)
