"""Combines the writes of many runs into one round trip to the database, and reads the results.

A batch never waits for a lock. Its first statements try to take every lock that the writes need. If a run
needs a row that is already locked, or this worker no longer owns the run, its id is added to a
transaction-local PostgreSQL setting. The remaining statements skip the runs listed there, so a batch applies
either all of a run's writes or none.
"""

import json
import logging
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from datetime import timedelta
from functools import partial
from typing import Any, cast

from django_durable.core.run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    Fence,
    NoLongerOwned,
    Quarantined,
    Released,
    Waiting,
)
from django_durable.core.states import PARKED, Status
from django_durable.database.statements import Rows, Statement, interval, plain_array, text_array, uuid_array
from django_durable.exceptions import Superseded, WorkflowNotFound
from django_durable.models.transitions import SETTLE
from django_durable.runs.checkpoints import Checkpoint, build_step_params
from django_durable.runs.enqueue import warn_about_missing_queue
from django_durable.runs.ownership import Witnesses, are_single_steps, build_check_params
from django_durable.runs.waits import Topic, build_suspend_params, build_wake_params
from django_durable.runs.writes import Change, Children, ChildrenRejected, CommitCheck, Ending, Receipt

STATUSES = {Completed: Status.SUCCESS, Failed: Status.ERROR, Cancelled: Status.CANCELLED, Quarantined: PARKED}
REVOKED = (
    "The database has failed over or restarted, and recent writes of run %r may be lost. "
    "The run will be replayed from its remaining records."
)

logger = logging.getLogger("django_durable.outages")

Pending = list[tuple[Receipt, Any]]  # receipts, each with its write or, for an ending, its outcome


def build_batches(
    receipts: Sequence[Receipt], witnesses: Witnesses, *, waits: bool = False
) -> Iterator[Batch]:
    """Yield the batches of SQL statements that perform these writes.

    Execute each batch and read its results before requesting the next.
    """
    # Try the faster CheckpointBatch first. What it fails to save goes to a MixedBatch, which can tell why.
    if all(type(receipt.write) is Checkpoint for receipt in receipts):
        batch = CheckpointBatch(receipts, witnesses)
        if batch.statements:
            yield batch
            receipts = [receipt for receipt in receipts if receipt not in batch.answers]
    if receipts:
        # With `waits`, the batch waits for a locked row instead of skipping the write, so that PostgreSQL can
        # detect a deadlock. This is for a single Checkpoint or Change in a transaction that is already open.
        yield MixedBatch(receipts, witnesses, waits=waits)


class Batch:
    """The SQL statements that perform a group of writes in one round trip.

    Execute `statements`, pass the resulting rows to `read()`, and call `confirm()` after the commit.
    """

    def __init__(self, receipts: Sequence[Receipt], witnesses: Witnesses) -> None:
        self.statements: list[Statement] = []
        self.answers: dict[Receipt, Any] = {}
        self.errors: dict[Receipt, BaseException] = {}  # A write that is in neither must be sent again.
        self.transitions: dict[str, list[str]] = {}  # the ids of the runs whose status changed, by verb
        # The number of runs that became ready, by queue. None counts those that no claim can take yet.
        self.ready: Counter[str | None] = Counter()
        self._witnesses = witnesses
        self._checked = witnesses.find([receipt.fence for receipt in receipts])
        self._checkpoints: Pending = []
        self._readers: list[tuple[int, Callable[[Rows], object]]] = []  # with the index of the statement

    def read(self, results: Sequence[Rows]) -> None:
        """Determine the result of each write from the rows that the statements returned."""
        for index, reader in self._readers:
            reader(results[index])
        self._readers.clear()  # The callbacks refer to this batch, so break the reference cycle.

    def confirm(self) -> None:
        """Remember the committed writes, so that the next batch can detect if a failover has lost them."""
        last_steps = {each.fence: write.step for each, write in self._checkpoints if each in self.answers}
        for fence, step in last_steps.items():
            self._witnesses.add_step(fence, step, self._checked.get(fence, ()))

    def _add(self, name: str, params: dict[str, Any], read: Callable[[Rows], object] | None = None) -> None:
        if read is not None:
            self._readers.append((len(self.statements), read))
        self.statements.append((name, params))

    def _insert_checkpoints(self, statement: str, tokens: str = "{}", previous: str = "{}") -> None:
        def read(rows: Rows) -> None:
            self.answers.update({self._checkpoints[index][0]: is_new for index, is_new in rows})

        if self._checkpoints:
            params = build_step_params([write for _, write in self._checkpoints])
            self._add(statement, {**params, "tokens": tokens, "previous": previous}, read)


class CheckpointBatch(Batch):
    """Saves the step results (checkpoints) of many runs with one SQL statement, faster than `MixedBatch`.

    If the results can't be saved this way, `statements` is empty and the caller must use a `MixedBatch`.
    """

    def __init__(self, receipts: Sequence[Receipt], witnesses: Witnesses) -> None:
        super().__init__(receipts, witnesses)
        # The statement can check that a run's previous step result has survived a failover, but it can't
        # check any other earlier write.
        if are_single_steps(self._checked):
            previous = [self._checked.get(receipt.fence) for receipt in receipts]
            self._checkpoints = [(receipt, receipt.write) for receipt in receipts]
            self._insert_checkpoints(
                "insert_steps_alone",
                tokens=uuid_array([receipt.fence.token for receipt in receipts]),
                previous=plain_array([found[0].step if found else None for found in previous]),
            )


class MixedBatch(Batch):
    """Sends any mix of writes, such as step results, new child runs and outcomes, in one round trip."""

    def __init__(self, receipts: Sequence[Receipt], witnesses: Witnesses, *, waits: bool) -> None:
        super().__init__(receipts, witnesses)
        self._skipped: set[str] = set()
        self._server = 0
        self._xid = 0
        # A superseded execution and its successor can't share a batch, as its writes are keyed by run id.
        self._fences = {receipt.fence.workflow_id: receipt.fence for receipt in reversed(receipts)}
        self._receipts = [each for each in receipts if self._fences[each.fence.workflow_id] == each.fence]
        kinds: defaultdict[object, Pending] = defaultdict(list)
        for receipt in self._receipts:
            write = receipt.write.outcome if type(receipt.write) is Ending else receipt.write
            kind = SETTLE if type(write) in STATUSES else type(write)
            kinds[kind].append((receipt, write))
        children = kinds[Children]
        changes = kinds[Change]
        outcomes = kinds[SETTLE]
        self._changes = changes
        self._checkpoints = [*((each, write.checkpoint) for each, write in children), *kinds[Checkpoint]]

        # The order matters. The first four may skip a run, so they precede its writes. That includes waking:
        # a write whose waiter is locked must not happen now, or the waiter would never learn of it.
        self._lock_writers(outcomes, waits)
        self._lock_receivers(changes)
        self._check_ids(children)
        self._wake(outcomes, changes, waits)
        # These write the results, messages and events that other runs may be waiting for.
        self._insert_children(children)
        self._insert_checkpoints("insert_steps")
        self._change([(receipt, change) for receipt, change in changes if not change.is_poll])
        self._settle(outcomes)
        # `_wake` has missed the runs that begin to wait now. So the suspension must see the writes above, and
        # leave out a run whose wait they have ended. That run's poll comes next, and finds the value.
        self._suspend(kinds[Waiting])
        self._change([(receipt, change) for receipt, change in changes if change.is_poll])
        # This must come first, because it needs the claim, and deferring or releasing a run clears that.
        self._uncount_starts([*kinds[Deferred], *kinds[Released]])
        self._defer(kinds[Deferred])
        self._release(kinds[Released])
        self._free(kinds[NoLongerOwned])

    def confirm(self) -> None:
        super().confirm()
        witnesses = self._witnesses
        checked = self._checked
        for receipt, change in self._changes:
            if receipt not in self.answers or change.commit_check is CommitCheck.NONE:
                continue
            if change.commit_check is CommitCheck.DELETION:
                witnesses.forget(receipt.fence)
            if change.commit_check is not CommitCheck.CHECKPOINT:
                witnesses.add_write(receipt.fence, self._server, self._xid, checked.get(receipt.fence, ()))
            elif self.answers[receipt]:
                witnesses.add_step(receipt.fence, change.params["step"], checked.get(receipt.fence, ()))

    def _answer(self, pending: Pending, answer: Any, verb: str | None = None) -> None:
        """Set the result of these writes to `answer`, except for those that the batch skipped."""
        written = [
            each for each, _ in pending if not self._skipped or each.fence.workflow_id not in self._skipped
        ]
        self.answers.update(dict.fromkeys(written, answer))
        if verb is not None:  # The writes changed the status of their runs, so `transition` must be sent.
            self.transitions.setdefault(verb, []).extend([each.fence.workflow_id for each in written])

    def _lock_writers(self, outcomes: Pending, waits: bool) -> None:
        fences = list(self._fences.values())

        def read(rows: Rows) -> None:
            skipped, superseded, revoked, self._server, xid, *_ = rows[0]
            self._skipped = set(skipped)
            self._xid = int(xid)
            lost = {*superseded, *revoked}
            for run in revoked:
                logger.warning(REVOKED, run, extra={"event": "commits_lost", "workflow_id": run})
            if not lost:
                return
            for receipt in self._receipts:
                if receipt.fence.workflow_id in lost:
                    self.errors[receipt] = Superseded(receipt.fence)

        expected = {
            fence: found for fence, found in self._checked.items() if self._fences[fence.workflow_id] == fence
        }
        params = build_check_params(expected, with_ages=waits)
        if waits:
            ((run, token),) = fences
            self._add("lock_own_run", {**params, "id": run, "token": token}, read)
        else:
            ending = {receipt.fence.workflow_id for receipt, _ in outcomes}
            ends = plain_array(["t" if run in ending else "f" for run in self._fences])
            self._add("lock_writers", {**params, **_build_fence_params(fences), "ends": ends}, read)

    def _lock_receivers(self, changes: Pending) -> None:
        messages = [(receipt, change, run) for receipt, change in changes for run in change.recipients]

        def read(rows: Rows) -> None:
            self._skipped = set(rows[0][0])
            for receipt, _, run in (messages[index] for index in rows[0][1]):
                self.errors.setdefault(receipt, WorkflowNotFound(run))

        if messages:
            params = {
                "writers": text_array(receipt.fence.workflow_id for receipt, _, _ in messages),
                "ids": text_array(run for _, _, run in messages),
                "has_keys": plain_array(bool(change.params["idempotency_key"]) for _, change, _ in messages),
            }
            self._add("lock_free_receivers", params, read)

    def _check_ids(self, children: Pending) -> None:
        runs = [(receipt, run) for receipt, write in children for run in write.runs]

        def read(rows: Rows) -> None:
            self._skipped = set(rows[0][0])
            first = {each.fence: each for each in reversed(self._receipts)} if rows[0][1] else {}
            for receipt, run in (runs[index] for index in rows[0][1]):
                if receipt is first[receipt.fence]:
                    self.errors[receipt] = ChildrenRejected(f"the id {run['id']!r} is taken")
                else:
                    # The earlier writes of the run were skipped too, and must commit before its body starts
                    # over. After a failure, the writer sends them one by one.
                    receipt.failures = 1

        if runs:
            params = {
                "ids": text_array(run["id"] for _, run in runs),
                "parents": text_array(run["parent"] for _, run in runs),
                "steps": plain_array(run["parent_step"] for _, run in runs),
            }
            self._add("select_taken_ids", params, read)

    def _wake(self, outcomes: Pending, changes: Pending, waits: bool) -> None:
        def read(rows: Rows) -> None:
            self._skipped = set(rows[0][0])
            self.ready.update(rows[0][1])

        topics = _list_topics(changes)
        if not (outcomes or topics):
            return
        params = build_wake_params((), [topic for _, topic in topics])
        if waits:
            self._add("update_woken", params, lambda rows: self.ready.update([None] * len(rows)))
        else:
            params["writers"] = text_array(writer for writer, _ in topics)
            self._add("update_woken_by_batch", params, read)

    def _insert_children(self, children: Pending) -> None:
        def read(rows: Rows) -> None:
            self.ready.update(queue if is_ready else None for queue, is_ready, _ in rows)
            for queue in {queue for queue, _, exists in rows if not exists}:
                warn_about_missing_queue(queue)

        runs = [run for _, write in children for run in write.runs]
        if runs:
            self._add(
                "insert_children", {"runs": json.dumps(runs, ensure_ascii=False, default=_format)}, read
            )

    def _change(self, changes: Pending) -> None:
        for receipt, change in changes:
            read = partial(self._answer, [(receipt, change)])
            if change.statement is None:
                self._readers.append((0, read))
            else:
                self._add(change.statement, {**change.params, "id": receipt.fence.workflow_id}, read)

    def _settle(self, outcomes: Pending) -> None:
        def read(rows: Rows) -> None:
            self._answer(outcomes, True, SETTLE)
            self.ready[None] += len(rows)

        if outcomes:
            endings = cast("list[Ending]", [receipt.write for receipt, _ in outcomes])
            params = {
                "ids": text_array([receipt.fence.workflow_id for receipt, _ in outcomes]),
                "statuses": text_array([STATUSES[type(outcome)] for _, outcome in outcomes]),
                "outputs": text_array([getattr(outcome, "output", None) for _, outcome in outcomes]),
                "errors": text_array([getattr(outcome, "error", None) for _, outcome in outcomes]),
                "seconds": plain_array([ending.measure_start() for ending in endings]),
            }
            self._add("update_outcomes", params, read)

    def _suspend(self, waits: Pending) -> None:
        def read(rows: Rows) -> None:
            suspended, over = map(set, rows[0])
            self._answer([pair for pair in waits if pair[0].fence.workflow_id in suspended], True, "suspend")
            for receipt, _ in waits:
                is_optional = isinstance(receipt.write, Ending) and receipt.write.is_optional
                run_id = receipt.fence.workflow_id
                if run_id not in suspended and (is_optional or run_id in over):
                    self._answer([(receipt, None)], False)

        if waits:
            params = build_suspend_params([(receipt.fence, outcome.wait) for receipt, outcome in waits])
            if not all(outcome.wait.is_sleep for _, outcome in waits):
                self._add("lock_waits", params)
            steps = plain_array(getattr(receipt.write, "step", None) for receipt, _ in waits)
            self._add("update_suspended", params | {"steps": steps}, read)

    def _uncount_starts(self, returned: Pending) -> None:
        """Stop counting runs toward rate limits if they were claimed but never started."""
        if fences := [receipt.fence for receipt, outcome in returned if outcome.is_unstarted]:
            self._add("delete_starts_taken_back", _build_fence_params(fences))

    def _defer(self, deferrals: Pending) -> None:
        def read(receipt: Receipt, rows: Rows) -> None:
            deferred = [(receipt, None)] if rows else []
            self._answer(deferred, True, "defer")

        for receipt, outcome in deferrals:
            params = {
                "id": receipt.fence.workflow_id,
                "token": receipt.fence.token,
                "delay": interval(timedelta(seconds=outcome.seconds)),
                "failures": outcome.failures,
                "forgiven": outcome.forgiven,
                "keeps_position": outcome.keeps_position,
                "keeps_limits": outcome.keeps_limits,
                "may_begin_again": outcome.may_begin_again,
                "unstarted": [receipt.fence.workflow_id] if outcome.is_unstarted else [],
                "error": outcome.error,
                "seconds": cast(Ending, receipt.write).measure_start(),
            }
            self._add("update_retry_later", params, partial(read, receipt))

    def _release(self, releases: Pending) -> None:
        def read(rows: Rows) -> None:
            released = {run for (run,) in rows}
            self._answer(
                [pair for pair in releases if pair[0].fence.workflow_id in released], True, "release"
            )
            self.ready[None] += len(released)

        if releases:
            unstarted = [receipt.fence.workflow_id for receipt, outcome in releases if outcome.is_unstarted]
            params = _build_fence_params([receipt.fence for receipt, _ in releases])
            self._add("update_released", params | {"unstarted": text_array(unstarted)}, read)

    def _free(self, lost: Pending) -> None:
        """Stop counting cancelled runs toward limits, now that their code has stopped executing."""

        def read(rows: Rows) -> None:
            locked = {Fence(*row) for row in rows}
            for receipt, _ in lost:
                self.errors.pop(receipt, None)
                if receipt.fence not in locked:
                    self.answers[receipt] = True
                    self.ready[None] += 1

        if lost:
            self._add(
                "update_no_longer_counted", _build_fence_params([receipt.fence for receipt, _ in lost]), read
            )


def _build_fence_params(fences: Sequence[Fence]) -> dict[str, Any]:
    ids, tokens = zip(*fences, strict=True)
    return {"ids": text_array(ids), "tokens": uuid_array(tokens)}


def _list_topics(changes: Pending) -> list[tuple[str, Topic]]:
    return [
        (receipt.fence.workflow_id, (recipient, change.topic))
        for receipt, change in changes
        if change.topic is not None
        for recipient in change.recipients or [None]
    ]


def _format(value: object) -> str:
    """Format a duration or a datetime for PostgreSQL."""
    return interval(value) if isinstance(value, timedelta) else str(value)
