"""Sends the `transition` signal inside the transaction that changes a run's status."""

import logging
from collections.abc import Callable, Collection, Sequence
from functools import partial

from django.db import connections, transaction

from django_durable.core import compat
from django_durable.core.run import Run
from django_durable.database import statements
from django_durable.database.errors import is_connection_lost
from django_durable.database.locks import short_lock_waits
from django_durable.database.retry import bounded_transaction
from django_durable.exceptions import Refused
from django_durable.models.workflow import WorkflowStatus
from django_durable.signals import transition

MAX_REFUSALS = 20  # How many runs receivers may reject in one batch. Each rejection repeats the batch.

logger = logging.getLogger("django_durable.maintenance")


def skipping_refused_runs[R](act: Callable[[list[str]], R], using: str) -> R:
    """Call `act(ids_to_skip)` in a transaction, retrying without each run that a signal receiver rejects."""
    refused: list[str] = []
    while True:
        try:
            with bounded_transaction(using):
                return act(refused)
        except Refused as refusal:
            if len(refused) >= MAX_REFUSALS:
                raise
            refused.append(refusal.workflow_id)
            _log(refusal)


def _log(refusal: Refused) -> None:
    extra = {"event": "refused", "workflow_id": refusal.workflow_id, "verb": refusal.verb}
    logger.error("%s; the change will be retried later", refusal, exc_info=refusal, extra=extra)


SETTLE = "settle"
CLAIM = "claim"


def has_receivers() -> bool:
    return bool(transition.has_listeners(WorkflowStatus))


def announce(verb: str, ids: Collection[str], using: str) -> None:
    """Send `transition` for the runs changed in the open transaction.

    Raise Refused if a receiver raises an exception, so that the transaction rolls back.
    """
    if not ids or not has_receivers():
        return
    for run in WorkflowStatus.objects.using(using).filter(pk__in=ids).order_by("pk"):
        _send(run, verb, using)


def _send(run: WorkflowStatus | Run, verb: str, using: str) -> None:
    try:
        with short_lock_waits(None):
            transition.send(type(run), run=run, verb=verb)
        statements.check_transaction_intact("outcome" if verb == SETTLE else verb, using)
    except Exception as error:
        if is_connection_lost(error):
            raise
        raise Refused(run.id, verb) from error


def isolate_commit_hooks(using: str) -> None:
    """Make the open transaction's `on_commit()` callbacks log their errors instead of raising them.

    The callbacks belong to different runs. An error in one must not skip the others, or make the commit
    appear to have failed.
    """
    hooks = compat.get_commit_hooks(connections[using])
    hooks[:] = [(savepoints, partial(_call_commit_hook, hook), False) for savepoints, hook, _ in hooks]


def _call_commit_hook(hook: Callable[[], object]) -> None:
    try:
        hook()
    except Exception:
        logger.exception(
            "An on_commit() callback of a receiver of the signal 'transition' raised an exception"
        )


def announce_claims(runs: Sequence[Run], using: str) -> list[Run]:
    """Send `transition` for the runs claimed in the open transaction. Return those a receiver rejected."""
    refused: list[Run] = []
    groups: list[Sequence[Run]] = [runs] if runs and has_claim_receivers() else []
    while groups:
        group = groups.pop()
        try:
            with transaction.atomic(using=using):  # A savepoint for each run would cost two round trips.
                for run in group:
                    _send(run, CLAIM, using)
        except Refused as refusal:
            _log(refusal)
            index = [run.id for run in group].index(refusal.workflow_id)
            refused.append(group[index])
            groups += [rest for rest in (group[index + 1 :], group[:index]) if rest]
    return refused


def has_claim_receivers() -> bool:
    return bool(transition.has_listeners(Run))
