"""Computes when a rate limit allows the next start, and records or deletes starts outside of a claim.

During a claim, `claims.usage` counts the starts together with the runs in flight.
"""

from __future__ import annotations

from collections.abc import Sequence

from django_durable.core.run import Fence
from django_durable.database import statements
from django_durable.database.retry import transaction
from django_durable.models import Limit
from django_durable.planner.limits import SEPARATOR, QueueLimits, limit_bucket, rates_by_bucket
from django_durable.planner.ordering import StoppedBy

# Only this many partitions and keys are checked, in queue order. The rest wait for the queue's polling
# interval.
MOST_CHECKED = 100


def seconds_to_next_start(
    queue: str, limits: QueueLimits, stopped: StoppedBy, ago: float, using: str
) -> float | None:
    """Return the seconds until a rate limit that stopped a claim allows a start; None if none stopped it.

    The claim began `ago` seconds ago. The result is 0 or less if capacity has become free since then.
    """
    rates = rates_by_bucket(queue, limits, stopped.partitions[:MOST_CHECKED], of_queue=stopped.queue)
    keys = stopped.limit_keys[:MOST_CHECKED]
    if not (rates or keys):
        return None
    params = {
        "buckets": [bucket for bucket, _ in rates],
        "starts": [rate.limit for _, rate in rates],
        "seconds": [rate.period.total_seconds() for _, rate in rates],
        "keys": SEPARATOR.join(keys),
        "ago": ago,
    }
    ((seconds,),) = statements.fetch("select_next_start_time", params, using)
    return None if seconds is None else float(seconds)


def take_start(key: str, using: str) -> float | None:
    """Count one start against the rate limit of a key, and return 0.

    If the limit is full, return the seconds until it allows a start. If the key has no rate limit, return
    None.
    """
    with transaction(using):
        limit = Limit.objects.using(using).with_rate().select_for_update(no_key=True).filter(pk=key).first()
        if limit is None:
            return None
        params = {"buckets": [], "starts": [], "seconds": [], "keys": key, "ago": 0.0}
        ((seconds,),) = statements.fetch("select_next_start_time", params, using)
        if seconds is None:
            statements.change("insert_starts", {"buckets": [limit_bucket(key)]}, using)
        return float(seconds or 0)


def uncount_starts(fences: Sequence[Fence], using: str) -> None:
    """Delete the starts counted for these claims. Call this first in the transaction that undoes them."""
    if fences:
        params = {
            "ids": [fence.workflow_id for fence in fences],
            "tokens": [fence.token for fence in fences],
        }
        statements.change("delete_starts_taken_back", params, using)
