"""Copies and deletes runs; changes their start time, priority and attributes."""

from __future__ import annotations

from collections.abc import Sequence

from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.database.transactions import in_transaction
from django_durable.exceptions import InvalidOption, WorkflowIDInUse, WorkflowNotFound
from django_durable.ids_and_keys import check_identifier
from django_durable.models.workflow import WorkflowStatus
from django_durable.options import Options
from django_durable.runs.guarded_update import change_status, check_step, storable_ids
from django_durable.runs.run_and_child_ids import uuid7


def fork(
    ids: Sequence[str],
    *,
    from_step: int | None = 1,
    new_id: str | None = None,
    app_version: str | None = None,
    using: str,
) -> list[str]:
    """Start copies that go on from `from_step` with the results recorded before it; returns their ids."""
    first = check_step("from_step", from_step)
    check_identifier("workflow id", new_id, optional=True)
    check_identifier("app version", app_version, optional=True)
    if new_id is not None and len(ids) != 1:
        raise InvalidOption("new_id names one copy, so it needs one original")
    storable = storable_ids(ids)
    copies = [new_id or uuid7() for _ in storable]
    given = {"ids": storable, "copies": copies, "app_version": app_version, "step": first}
    made = [copy for (copy,) in statements.fetch("insert_forks", given, using)]
    if len(ids) == 1 and not made:
        raise _refused_fork(ids[0], new_id, using)
    give_notice(using)
    return made


def delete(ids: Sequence[str], *, using: str) -> list[str]:
    """Delete ended runs and their related rows. Returns the deleted ids."""

    def write() -> list[str]:
        held = change_status("delete", ids, {}, "lock_ended_runs", using=using)
        statements.change("delete_runs", {"ids": held}, using)
        return held

    return in_transaction(write, using)


def postpone(ids: Sequence[str], *, options: Options, using: str) -> list[str]:
    """Let runs that have not started begin at another time: `delay` from now, or `run_at`."""
    if options.delay is None and options.run_at is None:
        raise InvalidOption("give delay or run_at")
    times = {"delay": options.delay, "run_at": options.run_at}
    changed = in_transaction(
        lambda: change_status("postpone", ids, times, "update_start_time", using=using), using
    )
    if changed:
        give_notice(using)
    return changed


def edit(ids: Sequence[str], *, priority: int | None, attributes: str | None, using: str) -> list[str]:
    """Change the priority of runs under way, or the attributes (JSON) of any."""
    verb = "reprioritise" if priority is not None else "annotate"
    columns = {"priority": priority, "attributes": attributes}
    changed = in_transaction(
        lambda: change_status(verb, ids, columns, "update_priority_or_attributes", using=using), using
    )
    if priority is not None and changed:
        give_notice(using)
    return changed


def _refused_fork(original: str, new_id: str | None, using: str) -> Exception:
    exists = (
        statements.is_storable(original) and WorkflowStatus.objects.using(using).filter(pk=original).exists()
    )
    return WorkflowIDInUse(new_id or "") if exists else WorkflowNotFound(original)
