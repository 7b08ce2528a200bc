"""Restarts runs: resumes a cancelled run, retries from the failed step, or rewinds to an earlier step.

If a restart drops the checkpoint of a child's failure, the child is retried from its own failed step, and so
are its children. Cancelled and parked children are not restarted, because a person should make that decision.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator, Mapping, Sequence
from datetime import timedelta
from itertools import islice
from typing import Any

from django.db import IntegrityError

from django_durable.core.states import Status, sources
from django_durable.core.validators import check_identifier
from django_durable.database import routing, statements
from django_durable.database.notifications import notify_workers
from django_durable.database.retry import run_in_transaction
from django_durable.exceptions import Deduplicated
from django_durable.models.transitions import announce
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.errors import beside, root_cause
from django_durable.runs.checkpoints import FailureOrigin
from django_durable.runs.commands import change_runs, check_step, record_activity, storable_ids
from django_durable.runs.enqueue import with_call_hash

RUNS_A_STATEMENT = 1000
DROPPED_STEPS = (
    "The retry of run %s discards steps that succeeded after the failure: %s. Their effects remain, and the "
    "steps before the failure are not repeated. If the discarded steps undid an earlier one, the run "
    "continues without its effect. Instead, retry the failing step itself, and raise Fail after compensating"
)

logger = logging.getLogger("django_durable.outcomes")

Origins = Mapping[str, FailureOrigin | None]


def origin_in(error: str | None) -> FailureOrigin | None:
    """Return the `FailureOrigin` that is stored with a run's error, or None."""
    return None if error is None else FailureOrigin.read(beside(error).get("origin"))


def go_on(origins: Origins, using: str, *, delay: timedelta | None = None, is_rewind: bool = False) -> None:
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
    while part := dict(islice(left, RUNS_A_STATEMENT)):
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
    return {workflow_id: origin_in(error) for workflow_id, error in errors.items()}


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
            _refuse_duplicates(ids, queue, using)
        raise


def _refuse_duplicates(ids: Sequence[str], queue: str, using: str) -> None:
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
        go_on({workflow_id: origin_in(error) for workflow_id, error in ended.items()}, using)
        return list(ended)

    return run_in_transaction(write, using)


def rewind(ids: Sequence[str], *, to_step: int | None, using: str) -> list[str]:
    """Enqueue ended runs again, and delete their history from `to_step` on so that those steps repeat."""
    first = check_step("to_step", to_step)

    def write() -> list[str]:
        changed = list(_requeue("rewind", ids, None, using))
        go_on(dict.fromkeys(changed, FailureOrigin((), first)), using, is_rewind=True)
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
