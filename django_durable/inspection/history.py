"""Reconstructs what a run did, and when, from the records that the engine keeps for replays.

One call can have several records, such as a child run's start and its result. Timestamps alone don't give the
duration of a wait, because a sleep is recorded when it begins, and any other wait when it ends.
"""

import re
from bisect import bisect_left, insort
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from enum import IntEnum
from functools import cached_property
from itertools import pairwise
from typing import Any, NamedTuple

from django.db.models import Case, OuterRef, Q, Subquery, TextField, When
from django.db.models.functions import JSONObject, Left
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.core.conf import settings
from django_durable.core.headers import TASK_HEADER, Headers
from django_durable.core.record_names import (
    BATCH_POSITION,
    CLOSE_STREAM,
    ENQUEUE_MANY,
    GET_EVENT,
    GIVEN_UP,
    PATCH,
    RECV,
    RESULT,
    RETRIES,
    SEND,
    SET_EVENT,
    SLEEP,
    TIMER_SUFFIX,
    TIMERS,
    WAIT_FIRST,
    WAITS,
    WRITE_STREAM,
)
from django_durable.core.run import FOR_SEVERAL, WaitTopic
from django_durable.core.states import PARKED, Status
from django_durable.database.statements import aware
from django_durable.inspection.payloads import Payload
from django_durable.models import Executor, Message, WorkflowStatus
from django_durable.models.history import Event, StepOutput, StepOutputQuerySet, is_call
from django_durable.payloads.serializer import convert_to_json
from django_durable.runs.checkpoints import BatchPosition
from django_durable.runs.history import FIRST_ATTEMPT_MARK
from django_durable.runs.reasons.waiting import has_missed_heartbeats
from django_durable.workflows.calls.events import PROGRESS
from django_durable.workflows.earlier.numbering import FIRST, WIDTH
from django_durable.workflows.replay import numbering

REQUEUES = frozenset({"retry", "resume", "rewind", "recover"})  # entries of the activity that queue the run

RECORDS_READ = 500  # in each direction from the step that a page shows
MAX_MEASURED = 10_000  # A run with more records than this has no working and waiting times.
LAST_STEP = numbering.LAST
UNIX_TIME = re.compile(r'(?:^|"until": ?)(\d{1,11}(?:\.\d+)?)(?![\d.e])')
TIME_CHARACTERS = 2_000  # The time is near the start of an output, at most after the name of a step.
# An annotation for runs: the start of the value that progress() last reported. See `read_percent()`.
REPORTED_PROGRESS = Subquery(
    Event.objects.filter(workflow_id=OuterRef("pk"), key=PROGRESS).values(
        reported=JSONObject(start=Left("value", 1000), tag="serialization")
    )
)

# For each magnitude of a duration, the smallest unit that is displayed.
ROUNDING = (
    (timedelta(days=1), timedelta(hours=1)),
    (timedelta(minutes=59), timedelta(minutes=1)),
    (timedelta(seconds=59), timedelta(seconds=1)),
)
TITLES = {
    SLEEP: gettext_lazy("Sleep"),
    RECV: gettext_lazy("Wait for message"),
    GET_EVENT: gettext_lazy("Wait for event"),
    RESULT: gettext_lazy("Wait for run"),
    WAIT_FIRST: gettext_lazy("Wait for first"),
    GIVEN_UP: gettext_lazy("Cancelled call"),
    ENQUEUE_MANY: gettext_lazy("Enqueue runs"),
    SEND: gettext_lazy("Send message"),
    SET_EVENT: gettext_lazy("Set event"),
    WRITE_STREAM: gettext_lazy("Write to stream"),
    CLOSE_STREAM: gettext_lazy("Close stream"),
}
EVENTS = {
    "cancel": gettext_lazy("Cancelled"),
    "retry": gettext_lazy("Retried"),
    "retry_now": gettext_lazy("Retried without waiting"),
    "resume": gettext_lazy("Resumed"),
    "rewind": gettext_lazy("Rewound"),
    "start_now": gettext_lazy("Started early"),
    "accept": gettext_lazy("Accepted the new arguments of %(step)s"),
    "fork": gettext_lazy("Forked from step %(step)s as"),
    "again": gettext_lazy("Started again with edited arguments as"),
    "edited": gettext_lazy("Started with the edited arguments of"),
    "send": gettext_lazy("Sent a message on topic '%(topic)s'"),
    "approve": gettext_lazy("Approved %(tool)s"),
    "reject": gettext_lazy("Rejected %(tool)s"),
    "recover": gettext_lazy("Queued again after losing its worker %(worker)s"),
    "interrupt": gettext_lazy("Interrupted by a shutdown, a pause or an outage"),
    "park": gettext_lazy("Quarantined after losing its worker %(worker)s"),
    "other_arguments": gettext_lazy(
        "Step %(step)s got the record of a call with other arguments, so work may have been skipped"
    ),
    "ended_early": gettext_lazy(
        "Ended without reaching step %(step)s of its history, so work may be missing"
    ),
}
# pydantic-ai names its steps after the agent, the toolset and the operation.
TOOL_CALL = re.compile(r"(?P<agent>.+?)__.+\.call_tool:(?P<tool>.+)")
MODEL_REQUEST = re.compile(r"(?P<agent>.+?)__model\.request(?:_stream)?(?:\..+)?")
AGENT_EVENTS = "__event_stream_handler"


class State(IntEnum):
    """What a run was doing during a period of time."""

    # Where periods overlap, the state with the highest value wins.
    OTHER = 0  # executing workflow code between calls
    SUSPENDED = 1  # away from a worker for a reason that was not recorded
    QUEUED = 2
    WAITING = 3
    WORKING = 4
    UNKNOWN = 5


class Period(NamedTuple):
    begin: datetime
    end: datetime
    state: State


class Record(NamedTuple):
    """The metadata of one recorded call in a run's history, without its result or error.

    `step` identifies the record, and `number` the call. `until` is when the call's sleep, timeout or retry
    delay ends.
    """

    step: int
    number: int
    name: str
    key: str | None
    child: str | None
    attempts: int
    failed: bool
    started_at: datetime
    completed_at: datetime
    until: datetime | None

    @property
    def branch(self) -> str:
        """The id of the asyncio task or `keyed()` block that made the call, or "" if there was none."""
        if self.key is not None:
            return self.key.rpartition(":")[0]
        return str(self.number // WIDTH) if self.number >= FIRST else ""


@dataclass(slots=True, kw_only=True)
class RunCall:
    """A step, sleep, wait or child run in a run's history. `end` is None if it hasn't finished."""

    number: int
    name: str  # the placeholder RETRIES while a step is being retried
    begin: datetime
    end: datetime | None = None
    record: Record | None = None  # the stored outcome; None for an unfinished step
    retries: Record | None = None
    until: datetime | None = None
    child: str | None = None
    topic: str | None = None
    is_first_attempt: bool = False

    @property
    def last_number(self) -> int:
        """The highest step number that this call occupies in the run's history."""
        # A child run may use a second number for its result. recv() and get_event() use one for the timeout.
        has_result = self.record is not None and self.record.number == self.number + 1
        return self.number + (has_result or self.name in (RECV, GET_EVENT))

    @property
    def failed(self) -> bool:
        return self.record is not None and self.record.failed and self.record.name != GIVEN_UP


class Durations(NamedTuple):
    """How long a run has spent queued, working and waiting.

    `working` and `waiting` are None if the history is too long to load.

    `unknown` is the time that the history doesn't account for:

    * before the last continue_as_new()
    * between the last recorded call and a cancellation
    * between the loss of a worker and the run's recovery
    """

    queued: timedelta | None
    working: timedelta | None
    waiting: timedelta | None
    unknown: timedelta | None
    total: timedelta


class Timeline:
    """A run's steps, sleeps, waits and child runs, with their timing, reconstructed for display."""

    def __init__(self, run: WorkflowStatus, using: str, *, around: int = 1, most: int | None = None) -> None:
        self.run, self.using, self._most = run, using, most or RECORDS_READ
        self.now, self.created_at = to_utc(run.clock), to_utc(run.created_at)
        self.end = to_utc(run.completed_at or run.clock)
        self.claimed_at = run.started_at and to_utc(run.started_at)
        self.activity, self.failed_attempts = _read_entries(run.activity), _read_entries(run.failed_attempts)
        # continue_as_new() deletes the history. A fork copies this header from its original.
        restarted_at = Headers(run.headers).restarted_at
        self.restarted_at = restarted_at if restarted_at and restarted_at > self.created_at else None
        # A long history is loaded only in part, on both sides of the step number `around`.
        calls = self.stored_steps.calls()
        before = self._read(calls.filter(step__lt=around).order_by("-step")) if around > 1 else []
        after = self._read(calls.filter(step__gte=around).order_by("step")) if around < LAST_STEP else []
        self.has_start, self.has_end = len(before) < self._most, len(after) < self._most
        first = 1 if self.has_start else before[-1].number
        last = LAST_STEP if self.has_end else after[-1].number
        has_only_begun = Q(attempts=0, output__contains=FIRST_ATTEMPT_MARK)
        retries = self._read(self.stored_steps.failed_attempts(first, last).exclude(has_only_begun))
        self.records = sorted([*before, *after, *retries], key=lambda record: record.number)
        self.calls: list[RunCall] = []
        self._periods: list[Period] = []
        self._ready_at: list[datetime] = []  # when a wait ended, so that the run needed a worker again
        self._reached: dict[str, datetime] = {}  # when the last call of each branch ended
        self.is_worker_silent = False
        self._build_calls()
        if run.status == Status.PENDING and self.has_end:
            self._add_running_steps()

    @property
    def stored_steps(self) -> StepOutputQuerySet:
        """All of the run's stored records, which include their results and errors."""
        return StepOutput.objects.using(self.using).filter(workflow_id=self.run.pk)

    @property
    def is_whole(self) -> bool:
        return self.has_start and self.has_end

    @cached_property
    def whole(self) -> Timeline:
        """A `Timeline` with all of the run's calls, or only the first ones if there are too many to load."""
        if self.is_whole:
            return self
        is_too_long = self.stored_steps[MAX_MEASURED:].exists()
        return Timeline(self.run, self.using, most=None if is_too_long else MAX_MEASURED + 1)

    def _read(self, wanted: StepOutputQuerySet) -> list[Record]:
        has_time = When(name__in=[SLEEP, RETRIES, *TIMERS], then=Left("output", TIME_CHARACTERS))
        rows = (
            wanted.with_numbers()
            .annotate(failed=Q(error__isnull=False), until=Case(has_time, output_field=TextField()))
            .values_list(*Record._fields)
        )
        return [
            Record._make((*columns, to_utc(started), to_utc(completed), _parse_unix_time(until)))
            for *columns, started, completed, until in rows[: self._most]
        ]

    def is_copied(self, call: RunCall | Record) -> bool:
        """Return whether the call's result was copied from another run, from which this one was forked."""
        begin = call.begin if isinstance(call, RunCall) else call.started_at
        return self.run.forked_from is not None and begin < self.created_at

    def _build_calls(self) -> None:
        by_number = {record.number: record for record in self.records if is_call(record.step)}
        attempts = {record.number: record for record in self.records if not is_call(record.step)}
        children: dict[str, RunCall] = {}
        for record in self.records:
            if record.name in TIMERS:
                if record.number - 1 not in by_number:
                    self._add_unfinished_wait(record)
            elif not is_call(record.step):
                if record.number not in by_number:
                    self._add_unfinished_step(record)
            elif record.name == SLEEP:
                self._add_sleep(record)
            elif record.name.startswith(BATCH_POSITION):
                self._add_batches(record)
            elif record.name in WAITS:
                call = self._build_wait(record, by_number.get(record.number + 1))
                if record.child in children:
                    children[record.child].record = record
                else:
                    self.calls.append(call)
            else:
                call = self._add_step(record, attempts.get(record.number))
                if record.child:
                    children[record.child] = call

    def _add_running_steps(self) -> None:
        """Add the steps that are still running to `self.calls`, according to the worker's last heartbeat."""
        if self.run.executor_id is None:
            return
        workers = Executor.objects.using(self.using).filter(pk=self.run.executor_id)
        if (worker := workers.values_list("heartbeat_at", "steps", named=True).first()) is None:
            return
        heartbeat_at = to_utc(worker.heartbeat_at)
        if has_missed_heartbeats(worker, self.run.clock):
            self.is_worker_silent = True
            self._periods.append(self._find_silence(heartbeat_at, self.end))
        for number, name, seconds in (worker.steps or {}).get(self.run.pk, ()):
            begin = heartbeat_at - timedelta(seconds=seconds)
            is_of_this_claim = self.claimed_at is not None and heartbeat_at >= self.claimed_at
            if is_of_this_claim and self.lacks_record(number):
                call = RunCall(number=number, name=name, begin=begin, is_first_attempt=True)
                insort(self.calls, call, key=lambda call: call.number)
                self._periods.append(Period(begin, self.end, State.WORKING))

    def _find_silence(self, heartbeat_at: datetime | None, end: datetime) -> Period:
        """Return the period from the worker's last sign of life until `end`."""
        signs = [heartbeat_at or end, *self._claims, *(record.completed_at for record in self.records)]
        return Period(max((sign for sign in signs if sign < end), default=end), end, State.UNKNOWN)

    def lacks_record(self, number: int) -> bool:
        """Return whether this step is known to have no recorded outcome and no failed attempt."""
        numbers = [record.number for record in self.records]
        # Nothing is known about the steps before the loaded part of a long history.
        return number not in numbers and (self.has_start or number > numbers[0])

    @property
    def fatal_step(self) -> str | None:
        """The name of the step that a quarantined run was in at its worker's last heartbeat, if known."""
        match self.activity[-1:]:
            case [{"event": "park", "step": [int(number), str(name), _]}] if self.lacks_record(number):
                return name
        return None

    @property
    def wait_topic(self) -> WaitTopic:
        """What a suspended or cancelled run was last waiting for."""
        if self.run.status not in (Status.WAITING, Status.CANCELLED):
            return WaitTopic()
        match self.run.topics:
            # A wait for an event may also end when the event's run does.
            case [event, end] if end.run and event.is_event_of(end.run):
                return event
            case [only] if self.run.status == Status.CANCELLED:
                return only
        return self.run.topic or (FOR_SEVERAL if self.run.topics else WaitTopic())

    def _find_begin(self, record: Record) -> datetime:
        """Estimate when a call with no recorded start began, from the end of the call before it."""
        reached = self._reached.get(record.branch) or self._reached.get("")
        if numbering.is_keyed(record.branch) and record.branch not in self._reached and self.calls:
            reached = self.calls[-1].begin  # Any task may have entered the block, as an agent's do.
        if record.started_at >= self.created_at:
            reached = max(reached or self.created_at, self._first_due)
        return min(reached or record.started_at, record.started_at)

    def _finish(self, record: Record, call: RunCall, state: State) -> RunCall:
        end = call.end or self.end
        self._reached[record.branch] = max(end, self._reached.get(record.branch, end))
        self._periods.append(Period(call.begin, end, state))
        return call

    def _add_step(self, record: Record, retries: Record | None) -> RunCall:
        # The record of a cancelled call covers its whole execution, and not just the call.
        begin = self._find_begin(record._replace(started_at=record.completed_at))
        call = RunCall(
            number=record.number,
            name=record.name,
            begin=max(begin, record.started_at) if record.name == GIVEN_UP else record.started_at,
            end=record.completed_at,
            record=record,
            retries=retries,
            child=record.child,
        )
        first_begin = None if retries is None else self._find_first_attempt(retries)
        self.calls.append(self._finish(record, call, State.WORKING))
        if retries is not None and first_begin is not None and retries.started_at < record.started_at:
            # The run was suspended between attempts, so the record covers only the last execution.
            call.begin = first_begin
            self._add_back_off(first_begin, retries, min(retries.until or self.end, record.started_at))
        return call

    def _add_batches(self, position: Record) -> None:
        begin, end = self._find_first_attempt(position), position.completed_at
        call = RunCall(number=position.number, name=position.name, begin=begin, end=end, record=position)
        self.calls.append(self._finish(position, call, State.WAITING))
        self._periods.append(Period(position.started_at, end, State.WORKING))

    def _add_unfinished_step(self, retries: Record) -> None:
        begin = self._find_first_attempt(retries)
        until = retries.until if retries.until and retries.until > retries.completed_at else None
        self.calls.append(
            RunCall(number=retries.number, name=RETRIES, begin=begin, retries=retries, until=until)
        )
        if until is not None:
            self._add_back_off(begin, retries, min(until, self.end))

    def _find_first_attempt(self, retries: Record) -> datetime:
        begin = self._find_begin(retries)
        return max([begin, *(claim for claim in self._claims if claim <= retries.started_at)])

    def _add_back_off(self, begin: datetime, retries: Record, until: datetime) -> None:
        until = max(until, retries.completed_at)
        self._periods.append(Period(begin, retries.started_at, State.WORKING))
        self._periods.append(Period(retries.started_at, until, State.WAITING))
        self._ready_at.append(until)

    def _add_sleep(self, record: Record) -> None:
        until = max(record.until or record.completed_at, record.started_at)
        end = until if until <= self.end else None
        call = RunCall(
            number=record.number, name=SLEEP, begin=record.started_at, end=end, record=record, until=until
        )
        self.calls.append(self._finish(record, call, State.WAITING))
        if end and (end - call.begin).total_seconds() > settings().suspend_after:
            self._ready_at.append(end)

    def _build_wait(self, record: Record, timer: Record | None) -> RunCall:
        if timer is not None and timer.name != record.name + TIMER_SUFFIX:
            timer = None
        begin = timer.started_at if timer else self._find_begin(record)
        topic, sent_at = (
            self._received.get(record.number, (None, None)) if record.name == RECV else (None, None)
        )
        until = timer and timer.until
        end = max(begin, min(record.completed_at, sent_at or until or record.completed_at))
        call = RunCall(
            number=record.number,
            name=record.name,
            begin=begin,
            end=end,
            record=record,
            until=until,
            child=record.child,
            topic=topic,
        )
        self._ready_at.append(end)
        self._finish(record, call, State.WAITING)
        self._reached[record.branch] = max(self._reached[record.branch], record.completed_at)
        return call

    def _add_unfinished_wait(self, timer: Record) -> None:
        name = timer.name.removesuffix(TIMER_SUFFIX)
        self.calls.append(
            RunCall(number=timer.number - 1, name=name, begin=timer.started_at, until=timer.until)
        )
        if self.run.status == Status.WAITING or self.run.completed_at:
            self._periods.append(Period(timer.started_at, self.end, State.WAITING))

    @cached_property
    def _received(self) -> dict[int, tuple[str, datetime]]:
        """Map the step number of each `recv()` call to the topic and send time of the message it received."""
        numbers = [record.number for record in self.records if record.name == RECV]
        messages = Message.objects.using(self.using).filter(
            workflow_id=self.run.pk, consumed_step__in=numbers
        )
        rows: Any = messages.values_list("consumed_step", "topic", "sent_at")
        return {number: (topic, to_utc(sent_at)) for number, topic, sent_at in rows}

    @cached_property
    def _claims(self) -> list[datetime]:
        """Return the times at which workers claimed the run, oldest first.

        The list may be incomplete, because claiming a run after a wait overwrites the previous claim's time.
        """
        earlier = [parse_time(entry.get("started_at")) for entry in (*self.activity, *self.failed_attempts)]
        return sorted(claim for claim in (*earlier, self.claimed_at, self.restarted_at) if claim)

    @cached_property
    def _seen_running(self) -> list[datetime]:
        own = [record.started_at for record in self.records if not self.is_copied(record)]
        return sorted([*own, *self._claims])

    @cached_property
    def _first_due(self) -> datetime:
        """Return when the run first became due, or when `continue_as_new()` last restarted it."""
        if self.restarted_at:
            return self.restarted_at
        if self.run.due_at is None:
            return self.created_at
        due = to_utc(self.run.due_at)
        is_first = not any(seen < due for seen in self._seen_running[:1])
        return max(due, self.created_at) if is_first else self.created_at

    @property
    def first_start(self) -> datetime | None:
        """Return when the run first started, or None if it has not, or if that is no longer known."""
        first = next((call for call in self.calls if not self.is_copied(call)), None)
        if not self.has_start or not self._seen_running or self.restarted_at:
            return None
        # If the run began with a wait that suspended it, the only claim on record is the one after the wait.
        is_lost = (
            first and first.name in WAITS and first.end and first.begin < first.end <= self._seen_running[0]
        )
        # The same goes for batches that paused, whose record starts later than they did.
        if first and first.name.startswith(BATCH_POSITION):
            is_lost = self._seen_running[0] not in self._claims
        return None if is_lost else self._seen_running[0]

    @property
    def last_progress(self) -> datetime:
        """Return the last time at which the run is known to have made progress."""
        # A sleep that is still in progress reaches to the end, but that is not progress.
        ends = [reached for reached in self._reached.values() if reached < self.end]
        return max([self._first_due, *ends, *(record.completed_at for record in self.records)])

    def measure(self) -> Durations:
        """Divide the time since the run was created into queueing, working and waiting."""
        total = self.end - self.created_at
        if not self.is_whole:
            first = self.first_start
            return Durations(first - self._first_due if first else None, None, None, None, total)
        spent = _add_up([*self._periods, *self._list_idle_periods()], self.created_at, self.end)
        working = spent[State.WORKING] + spent[State.OTHER]
        waiting = spent[State.WAITING] + spent[State.SUSPENDED]
        unknown = spent[State.UNKNOWN] if spent[State.UNKNOWN] >= timedelta(seconds=1) else None
        return Durations(spent[State.QUEUED], working, waiting, unknown, total)

    def _list_idle_periods(self) -> Iterator[Period]:
        """Yield the periods that no step or wait accounts for, such as the time that the run spent queued."""
        ready = [self._first_due, *self._ready_at]
        yield Period(self.created_at, self._first_due, State.UNKNOWN if self.restarted_at else State.WAITING)
        for entry in self.activity:
            at, stopped_at = parse_time(entry.get("at")), parse_time(entry.get("ended_at"))
            if at and str(entry.get("event")) in REQUEUES:
                ready.append(at)
                yield Period(stopped_at or at, at, State.WAITING)
            if at and entry.get("event") == "interrupt" and any(claim > at for claim in self._claims):
                ready.append(at)  # Without a later claim, the run went on in the same worker.
            if at and entry.get("event") == "recover":
                yield Period(parse_time(entry.get("started_at")) or at, at, State.WORKING)
                yield self._find_silence(parse_time(entry.get("heartbeat_at")), at)
        for attempt in self.failed_attempts:
            if ended_at := parse_time(attempt.get("ended_at") or attempt.get("started_at")):
                yield Period(
                    ended_at, self._find_next_start(ended_at + timedelta.resolution), State.SUSPENDED
                )
        if self.run.due_at:
            ready.append(to_utc(self.run.due_at))
        for instant in ready:
            yield Period(instant, self._find_next_start(instant), State.QUEUED)
        yield from self._list_last_periods()

    def _list_last_periods(self) -> Iterator[Period]:
        run, progress, changed_at = self.run, self.last_progress, to_utc(self.run.updated_at)
        if self.records and TASK_HEADER not in run.headers:
            # Only the last claim is known. Before it, any gap between two calls may be a wait for other code.
            since = min(
                (each.completed_at for each in self.records if not self.is_copied(each)), default=progress
            )
            yield Period(since, self.claimed_at or changed_at, State.SUSPENDED)
        elif self.records and self.claimed_at:
            yield Period(progress, self.claimed_at, State.SUSPENDED)
        if run.status == Status.ENQUEUED:
            yield Period(changed_at, self.end, State.QUEUED)
        elif run.status == Status.DELAYED:
            yield Period(
                min(changed_at, self.end) if self._seen_running else progress, self.end, State.WAITING
            )
        elif run.status == Status.WAITING:
            woken_at = min(to_utc(run.wake_at or run.clock), self.end)
            yield Period(max(progress, self.claimed_at or progress), woken_at, State.WAITING)
            yield Period(woken_at, self.end, State.QUEUED)
        elif run.status == Status.CANCELLED and not self._seen_running and run.seq is None:
            yield Period(progress, self.end, State.WAITING)  # It was delayed, and never reached the queue.
        elif run.status in (Status.CANCELLED, PARKED) and self._seen_running:
            # The run may have been working or waiting. A wait that is on record is the exception.
            waits = [period.end for period in self._periods if period.state == State.WAITING]
            yield Period(max([progress, self._seen_running[-1], *waits]), self.end, State.UNKNOWN)

    def _find_next_start(self, instant: datetime) -> datetime:
        position = bisect_left(self._seen_running, instant)
        return self._seen_running[position] if position < len(self._seen_running) else self.end


def describe_call(name: str) -> tuple[str, str]:
    """Return the (title, detail) to display for a recorded call, such as ("Patch", the patch's name)."""
    if name in TITLES:
        return str(TITLES[name]), ""
    if name.startswith(PATCH):
        return _("Patch"), name.removeprefix(PATCH)
    if name.startswith(BATCH_POSITION):
        return _("Batches"), name.removeprefix(BATCH_POSITION)
    if found := TOOL_CALL.fullmatch(name):
        return _("Tool %(tool)s") % {"tool": found["tool"]}, found["agent"]
    if found := MODEL_REQUEST.fullmatch(name):
        return _("Model request"), found["agent"]
    if name.endswith(AGENT_EVENTS):
        return _("Live events"), name.removesuffix(AGENT_EVENTS)
    return name, ""


def describe_event(entry: Mapping[str, Any]) -> str:
    """Return the display text for an entry in a run's activity log, such as "Retried".

    Some texts, such as "Forked from step 3 as", expect the caller to append the id of another run.
    """
    event = str(entry.get("event"))
    if event == "send" and not entry.get("topic"):
        return _("Sent a message")
    words = {key: entry.get(key) or "" for key in ("step", "topic", "tool", "worker")}
    if event == "fork" and not words["step"]:
        return _("Forked with its whole history as")
    return str(EVENTS[event] % words) if event in EVENTS else event


def parse_batch_position(output: Payload | None) -> BatchPosition | None:
    """Parse the stored progress of an `in_batches()` call. Return None if it is invalid."""
    state = output.parse() if output else None
    if isinstance(state, dict) and state.keys() == set(BatchPosition._fields):
        return BatchPosition(**state)
    return None


def read_percent(run: WorkflowStatus) -> int | None:
    """Return the percentage that a run has reported with progress(), or None, as after its success.

    `run` must be annotated with `progress=REPORTED_PROGRESS`.
    """
    progress = run.progress  # type: ignore[attr-defined]
    if not progress or run.status == Status.SUCCESS:
        return None
    return parse_percent(convert_to_json(progress["start"], progress["tag"]))


def parse_percent(reported: str | None) -> int | None:
    """Convert the fraction that `progress()` stored to a percentage. Return None for any other value."""
    try:
        percent = round(float(reported or "") * 100, 6)  # Rounding keeps 0.29 from becoming 28.
    except ValueError:
        return None
    return int(percent) if 0 <= percent <= 100 else None


def round_wait(span: timedelta) -> timedelta:
    """Round the duration of a sleep or timeout for display.

    Its start is recorded slightly late, so three days would otherwise be shown as "2 d 23 h".
    """
    unit = next((unit for least, unit in ROUNDING if span >= least), None)
    return span if unit is None else round(span / unit) * unit


def _add_up(periods: Sequence[Period], begin: datetime, end: datetime) -> dict[State, timedelta]:
    """Return how much of the time from `begin` to `end` was spent in each state."""
    changes = [(begin, State.OTHER, 1), (end, State.OTHER, 0)]
    for period in periods:
        left, right = max(period.begin, begin), min(period.end, end)
        if left < right:
            changes += [(left, period.state, 1), (right, period.state, -1)]
    spent = dict.fromkeys(State, timedelta())
    active: Counter[State] = Counter()
    for (instant, state, change), (until, _state, _change) in pairwise(sorted(changes)):
        active[state] += change
        spent[max(+active, default=State.OTHER)] += until - instant
    return spent


def to_utc(instant: datetime) -> datetime:
    return aware(instant).astimezone(UTC)


def parse_time(text: object) -> datetime | None:
    """Parse a time that PostgreSQL wrote into a JSON column. Return None for anything else."""
    try:
        return to_utc(datetime.fromisoformat(text)) if isinstance(text, str) else None
    except OverflowError, ValueError:
        return None


def _parse_unix_time(text: str | None) -> datetime | None:
    found = UNIX_TIME.search(text or "")
    return datetime.fromtimestamp(float(found[1]), UTC) if found else None


def _read_entries(column: object) -> list[dict[str, Any]]:
    """Return the dicts in a JSON column's list, ignoring any malformed data that an imported run may have."""
    return [entry for entry in column if isinstance(entry, dict)] if isinstance(column, list) else []
