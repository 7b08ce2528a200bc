"""Keeps runs that take turns in their order when a command enqueues several of them again."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import batched
from typing import Any

from django_durable.core.headers import AFTER_HEADER, TURN_HEADER
from django_durable.database import statements
from django_durable.database.querysets import unindexed
from django_durable.database.statements import is_storable
from django_durable.models.queue import Turn
from django_durable.models.workflow import WorkflowStatus
from django_durable.runs.enqueue import ID_SEPARATOR, build_turn_key, with_call_hash
from django_durable.runs.ids import IDS_PER_QUERY


def sort_by_turn(ids: Sequence[str], using: str) -> list[str]:
    """Return the ids, with the runs of each ordered key in the order in which they were first enqueued.

    Those runs swap places only with each other, so all other runs keep the given order.
    """
    if len(ids) < 2:
        return list(ids)
    keys: dict[str, str] = {}
    ranks: dict[str, tuple[Any, ...]] = {}
    runs = WorkflowStatus.objects.using(using).filter(headers__has_key=TURN_HEADER).order_by()
    for batch in batched(ids, IDS_PER_QUERY):
        rows = runs.filter(pk__in=filter(is_storable, batch))
        for pk, key, created_at, parent_step in rows.values_list(
            "pk", f"headers__{TURN_HEADER}", "created_at", "parent_step"
        ):
            keys[pk] = key
            # The runs of one statement share their time. Their ids ascend, and child 2 precedes child 10.
            ranks[pk] = (created_at, parent_step or 0, len(pk), pk)
    lines: dict[str, list[str]] = defaultdict(list)
    for pk in sorted((each for each in ids if each in keys), key=ranks.__getitem__, reverse=True):
        lines[keys[pk]].append(pk)
    return [lines[keys[each]].pop() if each in keys else each for each in ids]


def reorder_turns(ids: Sequence[str], using: str) -> None:
    """Sort the places of ordered runs that this transaction has enqueued again in several statements."""
    # An undo or a failure handler has a negative position, which keeps it in front.
    turns = Turn.objects.using(using).filter(unindexed(state="waiting", position__gt=0), workflow_id__in=ids)
    places = list(turns.order_by("position").values_list("workflow_id", "key", "position"))
    in_order = sort_by_turn([run for run, _key, _position in places], using)
    for (previous, key, position), run in zip(places, in_order, strict=True):
        if run != previous:
            Turn.objects.using(using).filter(workflow_id=run, key=key).update(position=position)


def wait_for_duplicates(ids: Sequence[str], using: str) -> None:
    """Put runs that this transaction has restarted or copied behind any duplicate that takes no turn.

    Such a duplicate was enqueued while no run had a turn. It now exchanges its deduplication id for one.
    """
    runs = WorkflowStatus.objects.using(using).order_by()
    own = runs.filter(pk__in=ids, headers__has_key=TURN_HEADER).exclude(headers__has_key=AFTER_HEADER)
    by_queue: dict[str, set[str]] = defaultdict(set)
    for key in own.values_list(f"headers__{TURN_HEADER}", flat=True):
        line, _separator, deduplication_id = key.partition(ID_SEPARATOR)
        if deduplication_id:
            by_queue[line.partition(" ")[2]].add(deduplication_id)
    for queue, wanted in by_queue.items():
        live = runs.filter(queue=queue, deduplication_id__isnull=False).exclude(headers__has_key=TURN_HEADER)
        for rows, column in ((live, "deduplication_id"), (with_call_hash(live), "call_hash")):
            holders = rows.filter(**{f"{column}__in": wanted}).select_for_update(no_key=True)
            for holder, held in holders.values_list("pk", column):
                params = {"id": holder, "key": build_turn_key(queue, held)}
                statements.change("update_deduplication_id_freed", params, using)
