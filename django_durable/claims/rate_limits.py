"""Counts starts under rate limits, and computes when the next run may start."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta

from django.db import transaction

from django_durable.claimed_run import Fence
from django_durable.database import statements
from django_durable.database.transactions import read_committed
from django_durable.models import Limit
from django_durable.queues.limits import SEPARATOR, QueueLimits, limit_bucket, partition_bucket, queue_bucket
from django_durable.queues.limits_reached import StoppedBy

MOST = 100  # partitions and keys checked, in queue order; the rest are retried after the queue's interval


def seconds_to_next_start(
    queue: str, limits: QueueLimits, stopped: StoppedBy, ago: float, using: str
) -> float | None:
    """Return the seconds until a rate limit that stopped a claim allows a start; None if none stopped it.

    The claim began `ago` seconds ago. The result is 0 or less if capacity has become free since then.
    """
    rates = _rates(queue, limits, stopped)
    keys = stopped.limit_keys[:MOST]
    if not (rates or keys):
        return None
    params = {
        "buckets": [bucket for bucket, _, _ in rates],
        "starts": [starts for _, starts, _ in rates],
        "seconds": [period.total_seconds() for _, _, period in rates],
        "keys": SEPARATOR.join(keys),
        "ago": ago,
    }
    ((seconds,),) = statements.fetch("select_next_start_time", params, using)
    return None if seconds is None else float(seconds)


def _rates(queue: str, limits: QueueLimits, stopped: StoppedBy) -> list[tuple[str, int, timedelta]]:
    rates = []
    if stopped.queue and (rate := limits.of_queue.rate):
        rates.append((queue_bucket(queue), *rate))
    if rate := limits.of_partition.rate:
        rates += [(partition_bucket(queue, name), *rate) for name in stopped.partitions[:MOST]]
    return rates


def take_start(key: str, using: str) -> float | None:
    """Count one start against the rate limit of a key, and return 0.

    If the limit is full, return the seconds until it allows a start. If the key has no rate limit, return
    None.
    """
    with read_committed(using), transaction.atomic(using=using):
        limits = Limit.objects.using(using).select_for_update(no_key=True)
        if limits.filter(pk=key, max_starts__isnull=False).first() is None:
            return None
        params = {"buckets": [], "starts": [], "seconds": [], "keys": key, "ago": 0.0}
        ((seconds,),) = statements.fetch("select_next_start_time", params, using)
        if seconds is None:
            statements.change("insert_starts", {"buckets": [limit_bucket(key)]}, using)
        return float(seconds or 0)


def uncount_starts(fences: Sequence[Fence], using: str) -> None:
    """Delete the starts counted for these claims; call it first in the transaction that undoes them."""
    if fences:
        params = {
            "ids": [fence.workflow_id for fence in fences],
            "tokens": [fence.token for fence in fences],
        }
        statements.change("delete_starts_taken_back", params, using)
