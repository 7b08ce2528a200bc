"""Calls a workflow function in a dry run, which replays its history and stops at the first new call."""

from typing import Any, cast

from django.utils.functional import cached_property

from django_durable.core import observed_calls
from django_durable.core.run import Run
from django_durable.declarations.registry import WorkflowDeclaration
from django_durable.exceptions import ArgumentsChanged, Superseded
from django_durable.runs.checkpoints import Checkpoint, StepNumber, StoredCheckpoint
from django_durable.runs.digests import Digest
from django_durable.runs.history import History
from django_durable.runs.marks import read_enqueued_name
from django_durable.runs.stops import ChangedCall
from django_durable.runs.tasks import BaseTaskDeclaration
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Receipt
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.calls.base import depth
from django_durable.workflows.concurrency.context import AsyncContext
from django_durable.workflows.concurrency.event_loop import call_on_new_loop
from django_durable.workflows.concurrency.fit import ConcurrentFit
from django_durable.workflows.concurrency.result_order import ResultOrder
from django_durable.workflows.modes import create_body
from django_durable.workflows.replay.arguments import Arguments
from django_durable.workflows.replay.fit import build_mismatch
from django_durable.workflows.replay.realignment import Realignment
from django_durable.workflows.replay.records import EndOfHistory
from django_durable.workflows.runtime.context import WorkflowContext, step_here
from django_durable.workflows.runtime.lines import find_current_line
from django_durable.workflows.runtime.queries import watch_connections
from django_durable.workflows.state.host import Host

# A dry run may have thousands of runs to check, and a false alarm there doesn't stop a real run. So it waits
# less for a replay that seems to have stalled.
STALL_POLLS = 10


def create_dry_body(declaration: WorkflowDeclaration, run: Run, history: History, using: str) -> Body | None:
    """Return the body for a dry run, or None for a task, whose function would do its work."""
    context_class = AsyncDryContext if declaration.is_async else DryContext
    body = create_body(declaration, run, history, DryHost(NoWriter(using)), context_class)
    context = body.context
    if context.is_task or (isinstance(declaration, BaseTaskDeclaration) and declaration.is_at_most_once(run)):
        return None
    context.atomic_depth = depth(using)
    # `inspection` makes the first two checks itself, in order to explain their results.
    context.rules = context.rules._replace(
        valid_start=False, no_skipped_calls=False, own_undos=False, complete_undos=False, warnings=False
    )
    return body


def call_dry(body: Body) -> Any:
    """Call the function, and return its result. Its queries run on this thread."""
    observed_calls.start()
    watch_connections()
    context = cast(DryContext, body.context)
    try:
        with step_here.set(None):  # Otherwise a dry run inside a step would execute the function's steps.
            context.result = call_on_new_loop(body.acall) if body.declaration.is_async else body.call()
    except BaseException as error:
        context.error = error
        raise
    return context.result


class NoWriter(Writer):
    """Ends the replay at an attempt to record a result, and drops notes such as the end of a timer.

    Any write with an effect follows a lookup in the history, which has already ended the replay.
    """

    writes_in_background = True

    def submit(self, *receipts: Receipt) -> None:
        for receipt in receipts:
            if isinstance(receipt.write, Checkpoint):
                raise EndOfHistory(receipt.write.step, receipt.write.name)
            receipt.finish([])


class DryHost(Host):
    watches_runs = True  # Nothing can cancel a dry run, so it has no need to look.


class DryContext(WorkflowContext):
    is_dry_run = True
    stopped_at: EndOfHistory | None = None
    result: Any = None  # what the function has returned
    error: BaseException | None = None  # or else raised
    realignment: Realignment | None = None  # set from the first call that isn't the recorded one
    digests: dict[int, Digest] | None = None  # If this is set, it collects a digest of each call by number.

    def __init__(self, run: Run, history: History, host: Host) -> None:
        super().__init__(run, history, host)
        self.mismatches: list[BaseException] = []  # those that it has gone past
        self.uncompared: list[ChangedCall] = []

    def check_arguments(self, number: StepNumber, name: str, called: str, arguments: Arguments) -> None:
        self._realign(number, name, called)
        super().check_arguments(number, name, called, arguments)
        if self.digests is not None:
            self.digests[number] = self.hasher.build_without_key(arguments)

    def note_change(self, error: ArgumentsChanged) -> None:
        self.mismatches.append(error)

    def note_uncompared(self, call: ChangedCall) -> None:
        self.uncompared.append(call)

    def find(self, number: int, name: str, called: str = "") -> StoredCheckpoint | None:
        self._realign(number, name, called or name)
        recorded = super().find(number, name, called)
        if recorded is None and number not in self.history:  # Otherwise it is recorded as cancelled.
            self.check_live_call(number, called or name)
        return recorded

    def find_patch(self, marker: str) -> StoredCheckpoint | None:
        if self.realignment is None:
            return super().find_patch(marker)
        found = self.realignment.find_patch(marker)
        if found is not None and found.name == marker:
            self.realignment.place(self.numbering.next, marker, marker)
        return found

    def _realign(self, number: int, name: str, called: str) -> None:
        """Go on after a call that isn't the recorded one, if the function makes one call after the other."""
        row = self.history.get(number)
        if self.realignment is None:
            if row is None or row.name == name or self.is_async or self.numbering.has_branches:
                return
            self._note_mismatch(row, called)
            self.realignment = Realignment(self.history, number)
            self.realignment.place(number, name, called)
        elif row is None and (following := self.realignment.find_next()) is not None:
            is_recorded = self.realignment.place(number, name, called)
            if not is_recorded:
                self._note_mismatch(following, called)

    def _note_mismatch(self, row: StoredCheckpoint, called: str) -> None:
        recorded = read_enqueued_name(row) or row.name
        self.mismatches.append(build_mismatch(self.run.id, row.step, recorded, called, find_current_line()))

    def check_live_call(self, number: int, name: str) -> None:
        end = EndOfHistory(number, name)
        self.stopped_at = self.stopped_at or end
        if not self.is_async:  # Each asyncio task continues until it reaches a new call of its own.
            self.stop.set(end)
        raise end

    def replays_next_call(self) -> bool:
        return True

    def is_progress_outdated(self) -> bool:
        return True

    def interrupt(self) -> None:
        """Reject further durable calls, and cancel the function if it is async."""
        self.stop.set(Superseded(self.fence))


class DryResultOrder(ResultOrder):
    """Delivers only what is recorded, however late it is now, and waits for no lock."""

    def __init__(self, *parts: Any) -> None:
        super().__init__(*parts)
        self.timers.expires_overdue = False
        self.wake_order.is_active = False

    def _list_shared_locks(self) -> list[Any]:
        return []


class AsyncDryContext(DryContext, AsyncContext):
    order_class = DryResultOrder

    @cached_property
    def fit(self) -> ConcurrentFit:
        fit = super().fit
        fit.stall_polls = STALL_POLLS
        return fit

    def may_stay(self) -> bool:
        return False

    def store_retry_state(self) -> None:
        pass

    def interrupt(self) -> None:
        super().interrupt()
        for task in list(self.branches.main):
            task.get_loop().call_soon_threadsafe(task.cancel)
