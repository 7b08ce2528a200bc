"""Implements on_duplicate="follow" and "replace".

The runs of such a deduplication id take turns, as those of an ordered workflow do. Only a run that has not
started holds the id in its row, so the unique index allows one waiting run beside the one that executes.
See docs/adr/0011-turns.md.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from django_durable.core.options import Options
from django_durable.database import routing, statements
from django_durable.database.notifications import notify_workers
from django_durable.database.retry import run_in_transaction
from django_durable.exceptions import Deduplicated, WorkflowCancelled
from django_durable.models.queue import TURN_HEADER
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.errors import describe
from django_durable.runs import commands, enqueue
from django_durable.runs.enqueue import EnqueueResult
from django_durable.runs.tasks import send_finished_on_commit


def resolve_duplicate(
    insert: Callable[[], EnqueueResult],
    name: str,
    options: Options,
    given: str,
    *,
    headers: Mapping[str, Any],
    caller: str | None,
) -> EnqueueResult:
    """Call `insert`, and follow or replace the other runs of the deduplication id if the options say so.

    `caller` is the id of the run that makes the call. It is never cancelled; the new run waits for it.
    """
    if not options.follows_or_replaces:
        return insert()
    using, key = routing.for_enqueue(options.queue), enqueue.build_turn_headers(options)[TURN_HEADER]

    def write() -> EnqueueResult:
        while True:  # Each repetition means that another caller or a worker has made progress.
            try:
                run = insert()
            except Deduplicated as duplicate:
                if _lock_follower(duplicate, name, key, options, using):
                    params = enqueue.run_params(name, options, enqueue.NO_PARENT, headers)
                    params |= {"id": duplicate.workflow_id, "input": given}
                    statements.change("update_follower", params, using)
                    notify_workers(using)
                    return EnqueueResult(duplicate.workflow_id, None)
                continue
            if options.on_duplicate == "replace" and run.created_at is not None:
                _cancel_others(run.id, key, caller, using)
            return run

    return run_in_transaction(write, using)


def _lock_follower(duplicate: Deduplicated, name: str, key: str, options: Options, using: str) -> bool:
    """Lock the run that has the deduplication id. Return True if it can stand in for the new run.

    Otherwise free the id for the new run. Raise `duplicate` if the run is unrelated and must keep the id.
    """
    runs = WorkflowStatus.objects.using(using).filter(pk=duplicate.workflow_id)
    locked = runs.select_for_update(no_key=True).only(
        "name", "headers", "deduplication_id", "executor", "last_executor"
    )
    holder = locked.first()
    if holder is None or holder.deduplication_id is None:
        return False
    if holder.headers.get(TURN_HEADER, key) != key:
        raise duplicate
    if options.on_duplicate == "follow" and holder.executor_id is None and holder.last_executor is None:
        if enqueue.resolve_alias(holder.name) != enqueue.resolve_alias(name):
            raise duplicate
        return True
    statements.change("update_deduplication_id_freed", {"id": holder.pk, "key": key}, using)
    return False


def _cancel_others(new_id: str, key: str, caller: str | None, using: str) -> None:
    others = [each for each in enqueue.list_runs_in_turn(key, using) if each not in (new_id, caller)]
    if others:
        error = describe(WorkflowCancelled("", f"replaced by run {new_id}"))
        send_finished_on_commit(commands.end_runs(others, error, using), using)
