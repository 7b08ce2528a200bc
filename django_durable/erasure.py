"""Erases a person: deletes their row, and their runs as soon as no other work needs them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from datetime import timedelta
from functools import partial
from typing import Any, TypedDict

from django.core.exceptions import ObjectDoesNotExist
from django.db import models, router, transaction

from django_durable import api
from django_durable.core.states import ACTIVE
from django_durable.core.validators import invalid
from django_durable.database import routing
from django_durable.database.retry import run_in_transaction
from django_durable.decorators import step, workflow
from django_durable.exceptions import MalformedPayload, UnknownModel, WorkflowNotFound
from django_durable.models import Undo, WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.model_references import collect_references
from django_durable.payloads.row_keys import build_row_keys, expand_row_keys, parse_row_key
from django_durable.runs import deleted_rows
from django_durable.runs.conversion import iter_payload_rows
from django_durable.runs.personal import ERASE_WORKFLOW, Kept, PersonalRuns
from django_durable.workflows.calls.handle import AnyRun, Handle, get_addresses
from django_durable.workflows.runtime.context import check_outside_workflow, workflow_id

__all__ = ["Report", "erase"]

# An erasure wakes up when a run that it waits for ends. It also looks again after a pause, which doubles,
# because nothing tells it when a failed run is retried or deleted.
FIRST_PAUSE = timedelta(minutes=1).total_seconds()
LONGEST_PAUSE = timedelta(hours=1).total_seconds()
REASON = "a person that it is about was erased"


class Report(TypedDict):
    erased: int  # how many runs have been deleted
    kept: dict[str, str]  # the reason why each remaining run is kept, by its id
    row_deleted: bool


def erase(
    person: models.Model | str, *, runs: AnyRun | Iterable[AnyRun] = (), queue: str | None = None
) -> Handle[Report]:
    """Delete a person's row, cancel the runs about it, and enqueue a run that deletes those when it can.

    For a row that is already gone, pass a key such as "shop.person:7". `runs` adds runs that aren't about
    the row, such as Celery tasks.
    """
    check_outside_workflow("erase()")
    if not isinstance(person, models.Model | str):
        raise invalid("person", 'a saved model instance or a key such as "shop.person:7"', person)
    keys = [str(key) for key in build_row_keys(person, "person")]
    ids, caller = [run.id for run in get_addresses(runs)], workflow_id()
    row = None if isinstance(person, str) else person
    using = routing.current() if row is None else router.db_for_write(row._meta.model, instance=row)
    with transaction.atomic(routing.for_enqueue(queue)), transaction.atomic(using):
        if using in routing.aliases():
            _cancel(keys, ids, caller, using)
        is_deleted = row is None or _delete_unless_used(row, keys, ids)
        report = Report(erased=0, kept=dict.fromkeys(ids, Kept.UNFINISHED.value), row_deleted=is_deleted)
        job = erase_runs.using(queue=queue) if queue else erase_runs
        return job.enqueue(keys, using, caller, report)


@workflow(name=ERASE_WORKFLOW)
def erase_runs(
    keys: list[str], database: str, caller: str | None, report: Report, pause: float = FIRST_PAUSE
) -> Report:
    report, unfinished = _sweep(keys, database, caller, report)
    api.set_event("report", report)
    if report["row_deleted"] and not _list_pending(report):
        return report
    has_ended = False
    if unfinished:
        with suppress(WorkflowNotFound):  # It has been deleted in the meantime.
            has_ended = api.wait_first(*unfinished, timeout=pause) is not None
    else:
        api.sleep(pause)
    api.continue_as_new(keys, database, caller, report, pause if has_ended else min(2 * pause, LONGEST_PAUSE))


@step(name="erase")
def _sweep(keys: list[str], database: str, caller: str | None, report: Report) -> tuple[Report, list[str]]:
    """Erase what can be erased now. Return the new report, and the unfinished runs to wait for."""
    ids, erased, unfinished = _list_pending(report), report["erased"], []
    kept = {run: reason for run, reason in report["kept"].items() if run not in ids}
    is_deleted = report["row_deleted"] or all(
        _delete_unless_used(row, keys, ids) for row in _find_row(keys[0], database)
    )
    for using in routing.aliases():
        _cancel(keys, ids, caller, using)
        found, count = run_in_transaction(partial(_erase_in, keys, ids, using), using)
        erased += count
        kept |= {run: reason.value for run, reason in found.kept.items()}
        if using == routing.current():  # A run can wait only for runs in its own database.
            unfinished = _find_unfinished([*found.kept, *found.others], using)
    return Report(erased=erased, kept=kept, row_deleted=is_deleted), unfinished


def _erase_in(keys: Sequence[str], ids: Collection[str], using: str) -> tuple[PersonalRuns, int]:
    found = PersonalRuns(keys, ids, using)
    return found, found.erase()


def _list_pending(report: Report) -> list[str]:
    return [run for run, reason in report["kept"].items() if reason not in (Kept.SHARED, Kept.READER)]


def _find_unfinished(ids: Collection[str], using: str) -> list[str]:
    return list(
        WorkflowStatus.objects.using(using).filter(pk__in=ids, status__in=ACTIVE).values_list("pk", flat=True)
    )


def _cancel(keys: Sequence[str], ids: Collection[str], caller: str | None, using: str) -> None:
    found = PersonalRuns(keys, ids, using)
    deleted_rows.cancel_runs(models.Q(pk__in=found.runs.keys() - found.spared), REASON, using, caller)


def _find_row(key: str, using: str) -> Iterable[models.Model]:
    if (parsed := parse_row_key(key)) is None:
        raise UnknownModel(key.partition(":")[0])
    model, pk = parsed
    parts = len(model._meta.pk_fields)
    rows = model._base_manager.using(using).filter(pk=pk if parts == 1 else pk.split(",", parts - 1))
    return [row for row in rows if key in expand_row_keys(build_row_keys(row))]  # and not another tenant's


def _delete_unless_used(row: models.Model, keys: Sequence[str], ids: Collection[str]) -> bool:
    """Delete the row, unless an undo or someone else's run would fail without it."""
    for using in routing.aliases():
        found = PersonalRuns(keys, ids, using)
        if any(_is_deleted_with(each, found.keys, set()) for each in _list_used_rows(found)):
            return False
    # The delete may cascade to other rows, whose runs are cancelled by the same rules.
    with deleted_rows.sparing(lambda runs, using: PersonalRuns(keys, [*ids, *runs], using).spared):
        row.delete()
    return True


def _list_used_rows(found: PersonalRuns) -> list[Any]:
    """Return the instances in the payloads of the runs that continue, and of the undos that are still due."""
    continuing = _find_unfinished(found.spared | found.others, found.using)
    due = found.kept.keys() - found.spared
    payloads = [
        *(
            (getattr(row, columns[0]), row.serialization)
            for row, columns in iter_payload_rows(continuing, found.using)
        ),
        *Undo.objects.using(found.using).filter(workflow_id__in=due).values_list("input", "serialization"),
    ]
    with collect_references() as references:
        for text, tag in payloads:
            if text is not None and serializer.may_query(text, tag):
                with suppress(MalformedPayload):  # No run can use it.
                    serializer.decode(text, tag)
    return references


def _is_deleted_with(row: Any, keys: set[str], seen: set[str]) -> bool:
    """Return whether the row has one of these keys, or a delete would cascade to it from one that has."""
    own = set(build_row_keys(row))
    if own & keys or own <= seen:
        return bool(own & keys)
    seen |= own
    return any(_is_deleted_with(each, keys, seen) for each in _iter_owners(row))


def _iter_owners(row: Any) -> Iterator[models.Model]:
    with suppress(ObjectDoesNotExist):  # The row has been deleted already.
        for field in row._meta.concrete_fields:
            if (
                field.is_relation
                and field.remote_field.on_delete is models.CASCADE
                and (owner := getattr(row, field.name))
            ):
                yield owner
