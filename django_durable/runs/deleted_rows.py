"""Cancels the runs that are linked to a row with `about=` when the application deletes that row."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from contextvars import ContextVar
from functools import partial

from django.db import connections, transaction
from django.db.models import Q

from django_durable.core.headers import FOLLOWS_HEADER, SHARED_HEADER
from django_durable.core.states import sources
from django_durable.database import routing
from django_durable.models.about import is_about
from django_durable.models.workflow import WorkflowStatus
from django_durable.runs import commands

MUST_FINISH = Q(headers__has_any_keys=[FOLLOWS_HEADER, SHARED_HEADER])

Spare = Callable[[set[str], str], set[str]]  # takes ids and their database, and returns those to leave alone

_spare: ContextVar[Spare | None] = ContextVar("durable_spared_runs", default=None)


def sparing(spare: Spare) -> AbstractContextManager[object]:
    """Within the block, exempt some runs from being cancelled when their `about=` row is deleted.

    `spare(ids, using)` receives the ids of the runs about to be cancelled, and returns those to leave alone.
    """
    return _spare.set(spare)


def cancel_runs_about(keys: Sequence[str], using: str, *, caller: str | None) -> None:
    """Cancel the runs that are linked to deleted rows. `keys` names the rows, as in "shop.order:7"."""
    reason = f"{keys[0]} was deleted" if len(keys) == 1 else "a row that it is about was deleted"
    # The keys include those of parent rows, unless the delete keeps them.
    condition = is_about(keys, parents=False)
    for alias in routing.aliases():
        if connections[alias].vendor != "postgresql":  # A project may run its tests on SQLite.
            continue
        # `caller` is the run that is deleting the rows, if any. No run in its tree of parents and children is
        # cancelled, because they may be waiting for each other.
        cancel = partial(cancel_runs, condition, reason, alias, caller, _spare.get())
        if alias == using:
            cancel()
        else:
            transaction.on_commit(cancel, using)


def cancel_runs(
    condition: Q, reason: str, using: str, caller: str | None, spare: Spare | None = None
) -> None:
    """Cancel the runs that match `condition`, except for those that must be allowed to finish.

    These runs are left alone:

    * Runs that undo steps or handle a failure, and their descendants.
    * Runs that have absorbed a duplicate call about other rows, and their descendants.
    * The run that is making this call (`caller`), and the rest of its tree of parents and children.
    * Runs whose ids the optional callback `spare` returns.
    """
    runs = WorkflowStatus.objects.using(using).filter(condition, status__in=sources("cancel"))
    seen: set[str] = set()
    # A run may start a child until it is cancelled, so look again afterwards.
    while found := dict(runs.values_list("pk", MUST_FINISH)):
        needed = {run for run, must_finish in found.items() if must_finish}
        ids = found.keys() - seen - needed
        if ids and (needed or caller is not None):
            ids -= _find_relatives(ids, needed, caller, using)
        if ids and spare is not None:
            ids -= spare(ids, using)
        if not ids:
            return
        seen |= ids
        # Children are about the rows of their parents too, so this has chosen among them already.
        commands.cancel(sorted(ids), reason=reason, cascade=False, using=using)


def _find_relatives(ids: set[str], ancestors: set[str], caller: str | None, using: str) -> set[str]:
    """Return the subset of `ids` that descend from one of `ancestors`, or are in the tree of `caller`."""
    parents: dict[str, str] = {}
    children = WorkflowStatus.objects.using(using).exclude(parent_id=None).values_list("pk", "parent_id")
    generation = ids if caller is None else {caller, *ids}
    while found := dict(children.filter(pk__in=generation)):
        parents |= found
        generation = set(found.values()) - parents.keys()
    if caller is not None:
        ancestors = ancestors | _get_lineage(caller, parents)
    return {run for run in ids if ancestors & _get_lineage(run, parents)}


def _get_lineage(run: str, parents: Mapping[str, str]) -> set[str]:
    """Return the ids of a run and all its ancestors.

    `parents` maps each run id to its parent's id. It may contain a cycle if an id has been reused.
    """
    lineage = set()
    while run not in lineage:
        lineage.add(run)
        run = parents.get(run, run)
    return lineage
