"""Remembers which model instances in a run's arguments were already deleted when the run started.

Using such an argument raises ReferenceLost in every replay. An instance that is deleted after the start keeps
its primary key, so that the run can still be replayed.
"""

from collections import defaultdict
from collections.abc import Sequence
from contextlib import nullcontext
from typing import Any

from django.core.exceptions import ValidationError
from django.db import ProgrammingError, connections, transaction

from django_durable.core.headers import LOST_ROWS_HEADER, Headers
from django_durable.models import WorkflowStatus
from django_durable.payloads.lazy_instances import Reference, get_unfetched
from django_durable.payloads.model_labels import get_model
from django_durable.payloads.model_rows import find_primary, name_key
from django_durable.workflows.calls.base import add_headers, outside_body
from django_durable.workflows.runtime.context import WorkflowContext


def mark_lost_rows(context: WorkflowContext, references: Sequence[Reference]) -> None:
    """Make every use of these arguments raise ReferenceLost if their rows were gone when the run started."""
    run = context.run
    restarts = run.headers.restarts  # continue_as_new() replaces the arguments.
    lost = run.headers.get_lost_rows(restarts)
    if not run.has_history:
        with outside_body(context):
            missing = _find_missing(references)
            if missing or lost:
                stored = WorkflowStatus.objects.using(context.using).filter(pk=run.id)
                headers, executor, error = stored.values_list("headers", "last_executor", "error").get()
                lost = Headers(headers).get_lost_rows(restarts)
                # An error that used no attempt comes from a worker that lacked the code to start the run.
                has_started = context.history or run.attempt or (executor is not None and error is None)
                if not has_started:
                    lost = missing
                    add_headers(context, {LOST_ROWS_HEADER: {str(restarts): lost}})
    # The header identifies the instances by position, because the arguments may be encrypted.
    for position in set(lost).intersection(range(len(references))):
        references[position].__dict__["_was_missing"] = True


def _find_missing(references: Sequence[Reference]) -> list[int]:
    """Return the positions of the references whose rows don't exist, without loading any instance."""
    tables: defaultdict[tuple[str, str], dict[int, Any]] = defaultdict(dict)
    for position, reference in enumerate(references):
        if (unfetched := get_unfetched(reference)) is not None:
            label, key, using = unfetched
            tables[label, using][position] = key
    missing: list[int] = []
    for (label, using), keys in tables.items():
        model = get_model(label, using)
        using = find_primary(model, using)
        rows = model._base_manager.using(using)
        try:
            keys = {position: name_key(rows.model, key)["pk"] for position, key in keys.items()}
            with transaction.atomic(using) if connections[using].in_atomic_block else nullcontext():
                if rows.filter(pk__in=list(keys.values())).count() < len(keys):
                    missing += (each for each, key in keys.items() if not rows.filter(pk=key).exists())
        except ProgrammingError, ValidationError:
            # The code may activate the table's tenant first. If not, it gets this error when it uses the row.
            missing += keys
    return missing
