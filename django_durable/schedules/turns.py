"""Gives every occurrence of a `unique` job a run, for `catch_up="all"` and for backfills.

Instead of being dropped as duplicates, these runs execute one at a time. See docs/adr/0011-turns.md.
"""

from collections.abc import Sequence
from functools import partial

from django_durable.core.headers import TURN_HEADER
from django_durable.core.options import Options
from django_durable.database import statements
from django_durable.database.retry import transaction
from django_durable.exceptions import Deduplicated
from django_durable.models import DEFAULT_QUEUE, WorkflowStatus
from django_durable.runs.enqueue import (
    ScheduledRun,
    build_turn_key,
    enqueue_scheduled,
    find_existing,
    identify_scheduled_call,
)
from django_durable.runs.ids import find_taken


def enqueue_in_turn(
    name: str, options: Options, runs: Sequence[ScheduledRun], serialization: str, using: str
) -> list[str]:
    """Enqueue runs that share a deduplication id behind its unfinished run. Return the new runs' ids."""
    taken = find_taken([run.id for run in runs], using)
    if not (runs := [run for run in runs if run.id not in taken]):
        return []
    first = runs[0]
    options, call_hash = identify_scheduled_call(name, options, first.input, serialization)
    key = build_turn_key(options.queue or DEFAULT_QUEUE, call_hash or str(options.deduplication_id))
    headers = {} if options.ordered else {TURN_HEADER: key}  # Ordered runs take turns already.
    enqueue = partial(enqueue_scheduled, name, serialization=serialization, using=using, headers=headers)
    rejecting = options.changed(on_duplicate="reject")
    with transaction(using):
        # The first run takes the deduplication id, so that no concurrent enqueue can overtake it.
        while not (ids := enqueue(options, [first])) and not options.ordered:
            try:
                if find_existing(name, first.id, rejecting, first.input, call_hash, using):
                    break
            except Deduplicated as duplicate:
                _give_turn(duplicate, key, using)
        if others := runs[len(ids) :]:
            ids += enqueue(options.changed(deduplication_id=None), others)
    return ids


def _give_turn(duplicate: Deduplicated, key: str, using: str) -> None:
    """Make a run exchange its deduplication id for a turn, unless it has ended or has another kind."""
    holders = WorkflowStatus.objects.using(using).filter(pk=duplicate.workflow_id)
    for holder in holders.select_for_update(no_key=True).only("deduplication_id", "headers"):
        if holder.headers.get(TURN_HEADER, key) != key:
            raise duplicate
        if holder.deduplication_id is not None:
            statements.change("update_deduplication_id_freed", {"id": holder.pk, "key": key}, using)
