"""The commands that change runs: cancel, fork, delete, postpone, edit, resume, retry and rewind.

Each command takes many ids and changes them in one statement. It skips runs that don't exist or whose status
doesn't allow the change. It raises an exception for such a run only if that was the only id given.

If a retry or a rewind drops the checkpoint of a child's failure, the child is retried from its own failed
step, and so are its children. Cancelled and parked children are not, because a person should decide that.
A trigger makes every restart skip a run whose steps are undone.
"""

from __future__ import annotations

import json
import logging
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import timedelta
from functools import partial
from itertools import islice
from typing import Any

from django.db import IntegrityError

from django_durable.core.options import Options
from django_durable.core.states import LABELS, TRANSITIONS, Status, sources
from django_durable.core.validators import LARGEST_INTEGER, check_identifier, check_integer
from django_durable.database import routing, statements
from django_durable.database.notifications import notify_workers
from django_durable.database.retry import run_in_transaction
from django_durable.exceptions import (
    Deduplicated,
    InvalidOption,
    TransitionRefused,
    WorkflowCancelled,
    WorkflowIDInUse,
    WorkflowNotFound,
)
from django_durable.exceptions.messages import excerpt, legible
from django_durable.models.history import Undo
from django_durable.models.transitions import announce, together
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.errors import beside, describe, root_cause
from django_durable.runs.checkpoints import FailureOrigin
from django_durable.runs.enqueue import with_call_hash
from django_durable.runs.ids import uuid7
from django_durable.runs.tasks import send_finished_on_commit
from django_durable.runs.waits import wake_waiters

LONGEST_ACTIVITY_TEXT = 1_000
PARENT_CANCELLED = "its parent was cancelled"

_attribution: ContextVar[Mapping[str, str | None]] = ContextVar("django_durable_attribution")

RUNS_PER_STATEMENT = 1000
DROPPED_STEPS = (
    "The retry of run %s discards steps that succeeded after the failure: %s. Their effects remain, and the "
    "steps before the failure are not repeated. If the discarded steps undid an earlier one, the run "
    "continues without its effect. Use @step(undo=...) instead"
)

UNDONE = "its steps are or will be undone. To start over, fork it from step 1 after the undo succeeds"
BEING_UNDONE = "its steps are being undone. Wait for the undo to end, or cancel it"
COPIES_UNDO = "the copy would keep step %d, which has an undo. Fork the run from that step or an earlier one"

logger = logging.getLogger("django_durable.outcomes")

Origins = Mapping[str, FailureOrigin | None]


@contextmanager
def acting_as(user: str, reason: str = "") -> Iterator[None]:
    """Attribute the activity that is recorded inside the block to this user, who may give a reason."""
    token = _attribution.set({"by": user, "reason": reason or None})
    try:
        yield
    finally:
        _attribution.reset(token)


def record_activity(entries: Mapping[str, Mapping[str, object]], using: str) -> None:
    """Append an entry to the activity of each run, by id. Every entry needs the key "event"."""
    if entries:
        attributed = [{**_attribution.get({}), **entry} for entry in entries.values()]
        texts = [
            json.dumps({key: _make_storable(value) for key, value in entry.items() if value is not None})
            for entry in attributed
        ]
        statements.change("update_activity", {"ids": list(entries), "entries": texts}, using)


def _make_storable(value: object) -> object:
    return value if isinstance(value, int) else legible(excerpt(str(value), LONGEST_ACTIVITY_TEXT))


def check_step(name: str, value: object) -> int:
    """Return the number of the first step to drop, or raise InvalidOption. None means to drop nothing."""
    return LARGEST_INTEGER if value is None else check_integer(name, value)


def storable_ids(ids: Sequence[str]) -> list[str]:
    return [each for each in ids if statements.is_storable(each)]


def change_status(
    verb: str, ids: Sequence[str], params: Mapping[str, object], statement: str, *, using: str
) -> list[str]:
    return [row[0] for row in change_runs(verb, ids, params, statement, using=using)]


def end_runs(ids: Sequence[str], error: str, using: str) -> list[str]:
    """Cancel the runs that have not ended, and wake their waiters. Call this in a transaction."""
    rows = change_runs(
        "cancel", ids, {"error": error}, "update_cancelled", using=using, raises_if_refused=False
    )
    ended = [row[0] for row in rows]
    wake_waiters(ended, using)
    if ended:
        notify_workers(using)  # A waiting run may have held a slot of a limit.
    return ended


def change_runs(
    verb: str,
    ids: Sequence[str],
    params: Mapping[str, object],
    statement: str,
    *,
    using: str,
    raises_if_refused: bool = True,
) -> list[tuple[Any, ...]]:
    given = {"ids": storable_ids(ids), "sources": sources(verb), **params}
    with together(using):
        changed = statements.fetch(statement, given, using)
        if verb in TRANSITIONS:
            announce(verb, [row[0] for row in changed], using)
    if raises_if_refused and len(ids) == 1 and not changed:
        raise explain_refusal(verb, ids[0], using)
    return changed


def explain_refusal(verb: str, workflow_id: str, using: str) -> Exception:
    rows = WorkflowStatus.objects.using(using).filter(pk=workflow_id)
    run = rows.only("status", "headers").first() if statements.is_storable(workflow_id) else None
    if run is None:
        return WorkflowNotFound(workflow_id)
    if run.status in sources(verb) and is_undone(run):
        return TransitionRefused(verb, workflow_id, run.status, BEING_UNDONE if verb == "delete" else UNDONE)
    reason = f"its status is {LABELS[Status(run.status)].lower()} ({run.status})"
    return TransitionRefused(verb, workflow_id, run.status, reason)


def list_follow_ups(run: WorkflowStatus) -> list[WorkflowStatus]:
    """Return the undo and the failure handlers that were enqueued for a run, oldest first."""
    ids = run.headers.get("follow_ups")
    if not isinstance(ids, list):
        return []
    runs = WorkflowStatus.objects.using(run._state.db).defer("input", "output", "error")
    found = runs.filter(headers__follows=run.pk).in_bulk(ids)
    return [found[each] for each in ids if each in found]


def is_undone(run: WorkflowStatus) -> bool:
    """Return whether an undo of the run's steps has been enqueued. Such a run cannot be restarted."""
    undo = run.headers.get("undo")
    is_marked = isinstance(undo, dict) and undo.get("run") == run.pk
    return is_marked and run.status in (Status.ERROR, Status.CANCELLED)


def cancel(
    ids: Sequence[str], *, reason: str = "", cascade: bool = False, using: str, own: str | None = None
) -> list[str]:
    """Cancel runs and return the changed ids. A running body stops at its next durable call.

    With `cascade`, all descendants are cancelled too, in separate transactions. If a crash interrupts this, a
    second call finishes the job. `own` is the id of the caller's own run. If that run is affected, its id is
    returned, but the caller must end it.
    """
    changed = _cancel(ids, reason, using, own)
    seen = set(ids)
    while cascade and (found := _find_descendants(ids, using) - seen):
        seen |= found
        changed += _cancel(sorted(found), reason or PARENT_CANCELLED, using, own)
    if len(ids) == 1 and not changed:
        raise explain_refusal("cancel", ids[0], using)
    return list(dict.fromkeys(changed))


def _find_descendants(ids: Sequence[str], using: str) -> set[str]:
    """Return the unfinished descendants of these runs.

    A cancelled run cannot start children, so cancelling the result and repeating the call eventually finds
    them all.
    """
    return {
        found
        for (found,) in statements.fetch("select_unfinished_children", {"ids": storable_ids(ids)}, using)
    }


def _cancel(ids: Sequence[str], reason: str, using: str, own: str | None) -> list[str]:
    error = describe(WorkflowCancelled(ids[0] if len(ids) == 1 else "", reason))
    others = [each for each in ids if each != own]
    changed = run_in_transaction(partial(end_runs, others, error, using), using)
    send_finished_on_commit(changed, using)
    return changed if own is None or own not in ids else [*changed, own]


def fork(
    ids: Sequence[str],
    *,
    from_step: int | None = 1,
    new_id: str | None = None,
    app_version: str | None = None,
    using: str,
) -> list[str]:
    """Enqueue copies that keep the history before `from_step` and continue from there. Return their ids."""
    first = check_step("from_step", from_step)
    check_identifier("workflow id", new_id, optional=True)
    check_identifier("app version", app_version, optional=True)
    if new_id is not None and len(ids) != 1:
        raise InvalidOption("new_id can be used only when forking a single run")
    storable = storable_ids(ids)
    copies = [new_id or uuid7() for _ in storable]
    given = {"ids": storable, "copies": copies, "app_version": app_version, "step": first}
    originals = dict(zip(copies, storable, strict=True))

    def write() -> list[str]:
        created = [copy for (copy,) in statements.fetch("insert_forks", given, using)]
        record_activity(
            {originals[copy]: {"event": "fork", "run": copy, "step": from_step} for copy in created}, using
        )
        return created

    created = run_in_transaction(write, using)
    if len(ids) == 1 and not created:
        raise _explain_failed_fork(ids[0], first, new_id, using)
    notify_workers(using)
    return created


def delete(ids: Sequence[str], *, using: str) -> list[str]:
    """Delete ended runs and their related rows. Return the deleted ids."""

    def write() -> list[str]:
        locked = change_status("delete", ids, {}, "lock_ended_runs", using=using)
        statements.change("delete_runs", {"ids": locked}, using)
        return locked

    return run_in_transaction(write, using)


def postpone(ids: Sequence[str], *, options: Options, using: str) -> list[str]:
    """Change the start time of runs that have not started, to `run_at` or to `delay` from now."""
    if options.delay is None and options.run_at is None:
        raise InvalidOption("pass either delay or run_at")
    times = {"delay": options.delay, "run_at": options.run_at}
    changed = run_in_transaction(
        lambda: change_status("postpone", ids, times, "update_start_time", using=using), using
    )
    if changed:
        notify_workers(using)
    return changed


def end_back_off(ids: Sequence[str], *, using: str) -> list[str]:
    """Make the next attempt of these runs, or of their failed steps, due now. Return the changed ids."""
    params = {"ids": storable_ids(ids)}
    rows = run_in_transaction(lambda: statements.fetch("update_back_off_ended", params, using), using)
    if rows:
        notify_workers(using)
    return [workflow_id for (workflow_id,) in rows]


def edit(ids: Sequence[str], *, priority: int | None, attributes: str | None, using: str) -> list[str]:
    """Change the priority of unfinished runs, or the attributes of any run. `attributes` is JSON."""
    verb = "reprioritise" if priority is not None else "annotate"
    columns = {"priority": priority, "attributes": attributes}
    changed = run_in_transaction(
        lambda: change_status(verb, ids, columns, "update_priority_or_attributes", using=using), using
    )
    if priority is not None and changed:
        notify_workers(using)
    return changed


def _explain_failed_fork(original: str, from_step: int, new_id: str | None, using: str) -> Exception:
    runs = WorkflowStatus.objects.using(using).only("status")
    run = runs.filter(pk=original).first() if statements.is_storable(original) else None
    if run is None:
        return WorkflowNotFound(original)
    if new_id is not None and runs.filter(pk=new_id).exists():
        return WorkflowIDInUse(new_id)
    kept = Undo.objects.using(using).filter(workflow=run, step__lt=from_step).order_by("step").first()
    return TransitionRefused("fork", original, run.status, COPIES_UNDO % kept.step if kept else BEING_UNDONE)


def read_origin(error: str | None) -> FailureOrigin | None:
    """Return the `FailureOrigin` that is stored with a run's error, or None."""
    return None if error is None else FailureOrigin.read(beside(error).get("origin"))


def reset_failed_steps(
    origins: Origins, using: str, *, delay: timedelta | None = None, is_rewind: bool = False
) -> None:
    """Drop the failed steps, and retry failed descendants after `delay`. The caller must lock the runs.

    If a run's origin is unknown, the failures after its last successful step are dropped. A retry warns about
    successful steps that it drops; a rewind drops them on purpose.
    """
    while origins:
        rows = [
            row
            for part in _split(origins)
            for row in statements.fetch("delete_history", _build_params(part), using)
        ]
        for workflow_id, names in rows:
            if names is not None and not is_rewind:
                extra = {"event": "dropped_steps", "workflow_id": workflow_id}
                logger.warning(DROPPED_STEPS, workflow_id, ", ".join(dict.fromkeys(names)), extra=extra)
        origins = _enqueue_again([child for child, names in rows if names is None], delay, using)
        is_rewind = False  # Descendants are always retried, even during a rewind.


def _split(origins: Origins) -> Iterator[Origins]:
    """Split the runs into batches that stay cheap even if PostgreSQL has no statistics."""
    left = iter(origins.items())
    while part := dict(islice(left, RUNS_PER_STATEMENT)):
        yield part


def _build_params(origins: Origins) -> dict[str, object]:
    failed = [(run, step) for run, origin in origins.items() if origin for step in origin.steps]
    return {
        "ids": list(origins),
        "steps": [None if origin is None else origin.then for origin in origins.values()],
        "failed_ids": [run for run, _ in failed],
        "failed_steps": [step for _, step in failed],
    }


def _enqueue_again(children: list[str], delay: timedelta | None, using: str) -> Origins:
    if not children:
        return {}
    params = {"ids": children, "queue": None, "of_parents": True, "sources": sources("retry")}
    rows = statements.fetch("update_enqueued_again", params, using)
    errors = _record_restarts("retry", rows, using)
    retried = list(errors)
    announce("retry", retried, using)
    if delay is not None and rows:
        later = {"ids": retried, "delay": delay, "run_at": None, "sources": sources("postpone")}
        statements.fetch("update_start_time", later, using)
        announce("postpone", retried, using)
    return {workflow_id: read_origin(error) for workflow_id, error in errors.items()}


def _record_restarts(verb: str, rows: Sequence[tuple[Any, ...]], using: str) -> dict[str, str | None]:
    """Keep what a restart erases in the activity of each run. Return the runs' previous errors by id."""
    entries = {}
    for workflow_id, error, status, started_at, ended_at in rows:
        entries[workflow_id] = {"event": verb, "started_at": started_at, "ended_at": ended_at}
        if status == Status.ERROR and error:
            cause = root_cause(error)
            entries[workflow_id] |= {"error": cause.type, "message": cause.message}
    record_activity(entries, using)
    return {row[0]: row[1] for row in rows}


def resume(ids: Sequence[str], *, queue: str | None = None, using: str) -> list[str]:
    """Enqueue cancelled, parked or queued runs again, and reset their counters and deadlines.

    If a run's deduplication id is in use in `queue`, raise Deduplicated and change nothing.
    """
    check_identifier("queue name", queue, optional=True)
    if queue is not None:
        routing.require_queue_in(using, queue, "A run cannot move between databases. Enqueue a new one.")
    try:
        return list(run_in_transaction(lambda: _requeue("resume", ids, queue, using), using))
    except IntegrityError:
        if queue is not None:
            _check_duplicates(ids, queue, using)
        raise


def _check_duplicates(ids: Sequence[str], queue: str, using: str) -> None:
    active = WorkflowStatus.objects.using(using).filter(deduplication_id__isnull=False)
    for runs, column in ((active, "deduplication_id"), (with_call_hash(active), "call_hash")):
        moved = runs.filter(pk__in=storable_ids(ids))
        held = dict(runs.filter(queue=queue).values_list(column, "id"))
        for workflow_id, key in moved.order_by("id").values_list("id", column):
            if held.setdefault(key, workflow_id) != workflow_id:
                raise Deduplicated(queue, key, held[key])


def retry(ids: Sequence[str], *, using: str) -> list[str]:
    """Enqueue failed runs to continue from the failed step, along with the children that made them fail."""

    def write() -> list[str]:
        ended = _requeue("retry", ids, None, using)
        reset_failed_steps({workflow_id: read_origin(error) for workflow_id, error in ended.items()}, using)
        return list(ended)

    return run_in_transaction(write, using)


def rewind(ids: Sequence[str], *, to_step: int | None, using: str) -> list[str]:
    """Enqueue ended runs again, and delete their history from `to_step` on so that those steps repeat."""
    first = check_step("to_step", to_step)

    def write() -> list[str]:
        changed = list(_requeue("rewind", ids, None, using))
        reset_failed_steps(dict.fromkeys(changed, FailureOrigin((), first)), using, is_rewind=True)
        return changed

    return run_in_transaction(write, using)


def _requeue(verb: str, ids: Sequence[str], queue: str | None, using: str) -> dict[str, str | None]:
    """Enqueue runs again. Return the changed ids, each with its previous error."""
    params = {"queue": queue, "of_parents": False}
    changed = _record_restarts(
        verb, change_runs(verb, ids, params, "update_enqueued_again", using=using), using
    )
    statements.fetch("update_delayed_until_free", {"ids": list(changed)}, using)
    notify_workers(using)
    return changed
