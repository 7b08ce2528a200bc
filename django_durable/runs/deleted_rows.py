"""Cancels the runs that are about rows which the application deletes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial

from django.db import transaction

from django_durable.core.states import sources
from django_durable.database import routing
from django_durable.exceptions import TransitionRefused, WorkflowNotFound
from django_durable.models.about import is_about
from django_durable.models.workflow import WorkflowStatus
from django_durable.runs import commands


def cancel_runs_about(keys: Sequence[str], using: str, *, caller: str | None) -> None:
    """Cancel runs in the open transaction on `using`, and those in other databases once it has committed.

    `caller` is the run that deletes the rows. It continues, and so do its ancestors, which may be waiting
    for it.
    """
    for alias in routing.aliases():
        cancel = partial(_cancel, keys, alias, caller)
        if alias == using:
            cancel()
        else:
            transaction.on_commit(cancel, using)


def _cancel(keys: Sequence[str], using: str, caller: str | None) -> None:
    reason = f"{keys[0]} was deleted" if len(keys) == 1 else "a row that it is about was deleted"
    runs = WorkflowStatus.objects.using(using).filter(is_about(keys), status__in=sources("cancel"))
    seen = set(_list_lineage(caller, using))
    # A run may start a child until it is cancelled, so look again afterwards.
    while found := dict(runs.values_list("pk", "headers__follows")):
        # Undos and failure handlers clean up, so they have to finish, and so do their children.
        follow_ups = [run for run, follows in found.items() if follows is not None]
        ids = found.keys() - seen - set(follow_ups)
        if ids and follow_ups:
            ids -= commands.find_descendants(follow_ups, using)
        if not ids:
            return
        seen |= ids
        with suppress(TransitionRefused, WorkflowNotFound):  # The only run has ended in the meantime.
            commands.cancel(sorted(ids), reason=reason, using=using)


def _list_lineage(run: str | None, using: str) -> Iterator[str]:
    """Yield a run and its ancestors. A reused id can make a run its own ancestor."""
    parents, seen = WorkflowStatus.objects.using(using).values_list("parent_id", flat=True), set()
    while run is not None and run not in seen:
        yield run
        seen.add(run)
        run = parents.filter(pk=run).first()
