"""Gives another try to the children that a parent was still awaiting when it failed.

The parent's retry keeps such an "abandoned" child, and waits for it again. The same outage may fail the child
before or after that retry has begun, so the child is retried when the parent finds its failure.
"""

from collections.abc import Sequence
from functools import partial

from django_durable.core.record_names import ENQUEUE
from django_durable.core.states import ACTIVE, Status
from django_durable.database.retry import retry_on_outage
from django_durable.models.workflow import WorkflowStatus
from django_durable.runs import commands, refusals
from django_durable.runs.checkpoints import FailureOrigin
from django_durable.workflows.replay.numbering import LAST, get_record_key
from django_durable.workflows.runtime.context import WorkflowContext


def retry_abandoned(context: WorkflowContext, ids: Sequence[str]) -> None:
    """Retry these failed children, and note that they have had their try."""
    state = context.journal.retry_state
    state = state._replace(children=sorted(set(state.children).difference(ids)))
    context.journal.update_retry_state(state, partial(commands.retry_children, list(ids), context.using))


def drop_lost_children(context: WorkflowContext) -> bool:
    """Delete the start of each kept child that can't be retried, so that the call starts a new one.

    Such a child has been cancelled, quarantined, undone or deleted, or it has failed and belongs to the run
    from which this one was forked. Return whether there was any.
    """
    state = context.journal.retry_state
    recorded = set(map(get_record_key, context.history.values()))
    waiting = {child for child, key in state.replaceable.items() if key not in recorded}
    starts = {
        str(row.child): row.step
        for row in context.history.values()
        if row.name == ENQUEUE and row.child in waiting
    }
    if not starts:
        return False
    usable = retry_on_outage(partial(_find_usable, context, list(starts)), context.using)
    if lost := starts.keys() - usable:
        origin = FailureOrigin(tuple(starts[child] for child in lost), LAST)
        others = {child: key for child, key in state.replaceable.items() if child not in lost}
        context.journal.drop_steps(origin, state._replace(replaceable=others))
    return bool(lost)


def _find_usable(context: WorkflowContext, ids: list[str]) -> set[str]:
    """Return the children that have succeeded, are still working, or can be retried by this run."""
    found = refusals.find_refusals("retry", ids, context.using)
    usable = {child for child, refusal in found.items() if refusal in (Status.SUCCESS, *ACTIVE)}
    failed = [child for child, refusal in found.items() if refusal is None]
    parents = WorkflowStatus.objects.using(context.using).filter(pk__in=failed).values_list("pk", "parent_id")
    return usable | {child for child, parent in parents if parent == context.run.id}
