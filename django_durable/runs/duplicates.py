"""Handles an enqueue whose id or deduplication id is taken."""

from __future__ import annotations

import logging
from typing import Any

from django.db import connections
from django.db.models import QuerySet, TextField
from django.db.models.fields.json import KeyTextTransform
from django.db.models.functions import Cast

from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.database.statements import ClockTimestamp
from django_durable.exceptions import ConflictingWorkflow, Deduplicated, WorkflowIDInUse
from django_durable.models.message import Message
from django_durable.models.workflow import WorkflowStatus
from django_durable.models.workflow_indexes import CALL_HEADER
from django_durable.options import Options
from django_durable.registry import workflows
from django_durable.statuses import ACTIVE

DROPPED_ARGUMENTS = "durable.dropped_arguments"  # the topic of messages that nobody receives
MOST_KEPT = 3  # sets of arguments kept per run; a repeated call adds none
KEPT_CHARACTERS = 20_000
OTHER_ARGUMENTS = (
    "workflow %r exists with other arguments, and keeps them; those of this call are dropped. Choose another "
    "id, or pass on_conflict='reject' to using() to get an error"
)

logger = logging.getLogger("django_durable.enqueue")


def find_existing(
    name: str,
    workflow_id: str,
    options: Options,
    queue: str,
    using: str,
    *,
    given: str,
    call_hash: str | None = None,
) -> str | None:
    """Return the id of the run that an insert conflicted with, or raise if the options reject that.

    Returns None if that run has ended since the insert. `call_hash` is the new run's CALL_HEADER.
    """
    runs = WorkflowStatus.objects.using(using)
    taken = runs.filter(pk=workflow_id).values_list("name", "input").first()
    if taken is not None:
        _check_same_id(name, taken[0], workflow_id, options)
        if taken[1] != given:
            _keep_dropped_arguments(workflow_id, given, using)
        return workflow_id
    live = runs.filter(queue=queue, deduplication_id__isnull=False, status__in=ACTIVE)
    holder: str | None = (
        live.filter(deduplication_id=options.deduplication_id).values_list("id", flat=True).first()
    )
    if holder is None and call_hash is not None:
        holder = with_call_hash(live).filter(call_hash=call_hash).values_list("id", flat=True).first()
    if holder is not None and options.on_duplicate == "reject":
        raise Deduplicated(queue, str(options.deduplication_id), holder)
    return holder


def with_call_hash(runs: QuerySet[WorkflowStatus]) -> QuerySet[Any]:
    """Keep the runs that have a CALL_HEADER, and annotate them with it as `call_hash`."""
    call_hash = Cast(KeyTextTransform(CALL_HEADER, "headers"), TextField())
    return runs.filter(headers__has_key=CALL_HEADER).annotate(call_hash=call_hash)


def hold_until_commit(workflow_id: str, using: str) -> None:
    """Keep a run that has not started from starting until the caller's transaction ends.

    The run stands in for a new one, so it must see what the caller has written.
    """
    if connections[using].get_autocommit():
        return
    if statements.fetch("lock_unstarted_run", {"id": workflow_id}, using):
        give_notice(using)  # workers skip the run while it is locked


def _own_name(name: str) -> str:
    """Resolve a workflow's former name to its current one, if the workflow is registered."""
    return workflows.get(name).name if name in workflows else name


def _check_same_id(name: str, taken: str, workflow_id: str, options: Options) -> None:
    if _own_name(name) != _own_name(taken):
        raise ConflictingWorkflow(workflow_id, taken, name)
    if options.on_conflict == "reject":
        raise WorkflowIDInUse(workflow_id)


def _keep_dropped_arguments(workflow_id: str, given: str, using: str) -> None:
    """Log that the run has other arguments, and keep these for the run's page in the admin."""
    logger.warning(OTHER_ARGUMENTS, workflow_id)
    messages = Message.objects.using(using).filter(workflow_id=workflow_id, topic=DROPPED_ARGUMENTS)
    known = list(messages.values_list("payload", flat=True)[:MOST_KEPT])
    if len(known) < MOST_KEPT and given[:KEPT_CHARACTERS] not in known:
        messages.create(
            workflow_id=workflow_id,
            topic=DROPPED_ARGUMENTS,
            payload=given[:KEPT_CHARACTERS],
            sent_at=ClockTimestamp(),
        )
