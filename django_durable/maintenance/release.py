"""Returns runs that a worker will not finish to their position in the queue, as if never claimed."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from django_durable.claimed_run import Run
from django_durable.claims.rate_limits import uncount_starts
from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.models.transition_signal import announce, skipping_refused_runs


def release(runs: Sequence[Run], using: str, unstarted: Collection[Run] = ()) -> set[str]:
    """Requeue the runs without counting their claims; return the ids of those the worker still owned.

    The starts of the `unstarted` runs no longer count toward rate limits either.
    """
    if not runs:
        return set()
    return skipping_refused_runs(lambda refused: _release(runs, refused, unstarted, using), using)


def _release(
    runs: Sequence[Run], refused: Collection[str], unstarted: Collection[Run], using: str
) -> set[str]:
    given = [run for run in runs if run.id not in refused]
    uncount_starts([run.fence for run in unstarted if run.id not in refused], using)
    params = {
        "ids": [run.id for run in given],
        "tokens": [run.token for run in given],
        "unstarted": [run.id for run in unstarted],
    }
    released = {workflow_id for (workflow_id,) in statements.fetch("update_released", params, using)}
    announce("release", released, using)
    if released:
        give_notice(using)
    return released
